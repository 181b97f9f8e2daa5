"""The table of components is consistent with the definitions in the roles."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._component_table import ComponentRow
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model as _components_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cluster_state
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _upgrade

ROLES = Path(__file__).resolve().parents[4] / "roles"
TABLE = "plugins/module_utils/_component_table.py"
COMPONENTS = [pytest.param(component, id=component.name) for component in _component_table.iter_components()]


def template_of(component: ComponentRow) -> Path:
    return ROLES / (component.role or "node") / f"templates/{component.name}.service.j2"


def test_each_service_is_in_the_table() -> None:
    """Oneshot units that run at boot are not in the table."""
    services = {
        path.name.removesuffix(".service.j2")
        for path in ROLES.glob("*/templates/*.service.j2")
        if "Restart=always" in path.read_text()
    }
    missing = services - {component.name for component in _component_table.iter_components()}
    assert not missing, (
        f"Add {', '.join(sorted(missing))} to {TABLE}. Version checks and the search for unmanaged services use it."
    )


@pytest.mark.parametrize("component", COMPONENTS)
def test_each_component_has_a_unit_template_with_its_user(component: ComponentRow) -> None:
    path = template_of(component)
    assert path.is_file(), f"Write the unit template {path}, or correct the entry {component.name} in {TABLE}."
    result = re.findall(r"^User=(.+)$", path.read_text(encoding="utf-8"), re.MULTILINE)
    assert result == ([component.user] if component.user else []), f"User= in {path} and user in {TABLE} differ."


@pytest.mark.parametrize("component", COMPONENTS)
def test_each_role_defines_its_components(component: ComponentRow) -> None:
    defining = {
        path.relative_to(ROLES).parts[0]
        for path in ROLES.glob("*/vars/**/*.yml")
        if re.search(rf"^  - name: {component.name}$", path.read_text(), re.MULTILINE)
    }
    assert defining == ({component.role} if component.role else set()), (
        f"The vars of one role define {component.name}, and {TABLE} names this role. A component without a role needs no definition."
    )


def test_names_are_used_once() -> None:
    for names in (
        [one.name for one in _component_table.iter_components()],
        [package.name for package in _component_table.PACKAGES],
    ):
        assert len(set(names)) == len(names)


def test_rules_name_components_of_the_table() -> None:
    """Other modules list components by name, and these names must exist in the table."""
    named = {*_upgrade.NODE_COMPONENTS, *_reset_plan.NODE_COMPONENTS, *_cluster_state.CONTROLLERS}
    assert named <= {component.name for component in _component_table.iter_components()}


@pytest.mark.parametrize(
    ("kinds", "included", "excluded"),
    [
        pytest.param(["etcd"], {"etcd"}, {"kubelet", "kube-apiserver"}, id="only etcd"),
        pytest.param(
            ["node", "containerd"],
            {"kubelet", "containerd"},
            {"etcd", "kube-apiserver", "crio", "node-exporter"},
            id="worker",
        ),
        pytest.param(
            ["node", "docker"], {"kubelet", "docker", "cri-dockerd"}, {"containerd", "crio"}, id="worker with Docker"
        ),
        pytest.param(["etcd_spare"], set(), {"etcd", "kubelet"}, id="spare"),
        pytest.param(["node_metrics"], {"node-exporter"}, {"kubelet"}, id="option"),
    ],
)
def test_components_of_a_host(kinds: list[str], included: set[str], excluded: set[str]) -> None:
    names = set(_component_table.list_host_components(kinds))
    assert included <= names
    assert not excluded & names


@pytest.mark.parametrize("option", _component_table.list_option_variables())
def test_each_option_is_disabled_by_default(option: str) -> None:
    defaults = yaml.safe_load((ROLES / "node/defaults/main.yml").read_text(encoding="utf-8"))
    assert defaults.get(option) is False, (
        f"Add '{option}: false' to roles/node/defaults/main.yml, and describe it in meta/argument_specs.yml."
    )


@pytest.mark.parametrize(
    ("kinds", "present", "templates", "expected"),
    [
        pytest.param(["node"], [], {}, [], id="option disabled"),
        pytest.param(
            ["node"], ["kubelet", "node-exporter"], {}, [("node-exporter", "absent", None)], id="option disabled later"
        ),
        pytest.param(
            ["node", "node_metrics"], [], {}, [("node-exporter", None, "node-exporter.service.j2")], id="option enabled"
        ),
        pytest.param(
            ["node", "node_metrics"],
            ["node-exporter"],
            {"node-exporter": "/mine.j2"},
            [("node-exporter", None, "/mine.j2")],
            id="other template",
        ),
    ],
)
def test_standalone_components(
    kinds: list[str], present: list[str], templates: dict[str, str], expected: list[tuple[Any, ...]]
) -> None:
    result = _standalone.build_definitions(kinds, present=present, templates=templates)
    # Other components may be added to the table.
    assert [
        (one["name"], one.get("state"), one.get("unit_template")) for one in result if one["name"] == "node-exporter"
    ] == expected


@pytest.mark.parametrize(
    ("kinds", "present", "former"),
    [
        pytest.param(["node", "containerd"], ["containerd", "kubelet"], [], id="unchanged"),
        pytest.param(["node", "crio"], ["containerd", "kubelet"], ["containerd"], id="changed"),
        pytest.param(
            ["node", "containerd"],
            ["cri-dockerd", "docker", "containerd"],
            ["docker", "cri-dockerd"],
            id="interrupted change",
        ),
        pytest.param(["node", "crio"], [], [], id="new node"),
    ],
)
def test_components_of_the_former_runtime_are_removed(kinds: list[str], present: list[str], former: list[str]) -> None:
    """Only those that the collection has installed: another Docker on the host stays."""
    assert _standalone.build_definitions(kinds, present=present, templates={}) == [
        {"name": name, "state": "absent"} for name in former
    ]


def test_entry_of_a_standalone_component_is_a_valid_definition() -> None:
    [result] = _standalone.build_definitions(["node_metrics"], present=[], templates={})
    definition = _components_model.parse({**result, "unit": "[Service]"})
    assert (definition.user, definition.ready.url) == ("node-exporter", "http://127.0.0.1:9100/metrics")
