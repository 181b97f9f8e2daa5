"""The row of a component is its whole declaration. Each list that does not follow from it is compared with it here."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _copies
from ansible_collections.quorate.kubernetes.plugins.module_utils._component_table import COMPONENTS, ComponentRow
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _host_definition
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _ports
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions, _templates
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _expulsion_report

each_component = pytest.mark.parametrize("component", COMPONENTS, ids=lambda component: component.name)

# Only the collection has files at these paths, so the adoption of a cluster keeps no copy.
PRIVATE_PATHS = ("/etc/kubernetes/cluster.json", "/usr/local/lib/quorate")


@pytest.fixture(scope="module")
def role_variables() -> dict[str, Any]:
    variables = {}
    for role in _templates.ROLES.iterdir():
        variables.update(_expressions.load_role_variables(role.name))
    return variables


def collect_variables(value: Any, role_variables: dict[str, Any]) -> dict[str, Any]:
    """Return the variables that a value uses, directly or through others."""
    used = {}
    pending = _jinja.list_variables(value)
    while pending:
        name = pending.pop()
        if name in role_variables and name not in used:
            used[name] = role_variables[name]
            pending += _jinja.list_variables(used[name])
    return used


def find_mappings(value: Any, key: str) -> Iterator[dict[str, Any]]:
    """Yield the mappings with this key, at any depth."""
    if isinstance(value, dict):
        if key in value:
            yield value
        value = list(value.values())
    if isinstance(value, list):
        for item in value:
            yield from find_mappings(item, key)


def find_definitions(component: ComponentRow, variables: dict[str, Any]) -> list[dict[str, Any]]:
    return [entry for entry in find_mappings(variables, "unit_template") if entry.get("name") == component.name]


def list_parts(component: ComponentRow) -> list[str]:
    """List the parts of a definition that have to include a component."""
    if component.role == "etcd":
        return ["events" if component.name == "etcd-events" else "etcd"]
    parts = ["control_plane" if component.role == "masters" else "node"]
    # Hosts that only run etcd have the options too.
    if component.runs_on(_component_table.list_option_variables()):
        parts.append("options")
    return parts


@each_component
def test_the_definition_of_its_hosts_includes_it(component, role_variables):
    for part in list_parts(component):
        variable = _host_definition.PARTS[part].variable
        used = collect_variables(role_variables[variable], role_variables)
        is_included = find_definitions(component, used) if component.role else "node_standalone_components" in used
        assert is_included, f"Add {component.name} to the components of {variable}."


@each_component
def test_its_package_exists(component):
    assert component.package in [package.name for package in _component_table.PACKAGES]


@each_component
def test_its_credentials_are_the_secret_variables_that_it_uses(component, role_variables):
    used = collect_variables(find_definitions(component, role_variables), role_variables)
    specs = _expressions.load_declared_variables().specs
    secrets = {name for name in used if specs.get(name, {}).get("no_log")}
    # A passphrase stays on the control node.
    assert set(component.credentials) == {name for name in secrets if not name.endswith("_passphrase")}


@each_component
def test_an_expulsion_names_its_credentials(component):
    named = _expulsion_report.list_exposed_variables(component.kinds, has_pools=False)
    assert set(component.credentials) <= set(named)


def test_an_expulsion_names_the_key_with_which_members_upload():
    assert _expulsion_report.list_exposed_variables(["etcd"], has_pools=False) == []
    named = _expulsion_report.list_exposed_variables(["etcd", "etcd_upload"], has_pools=False)
    assert named == ["cluster_remote_member_settings"]


@each_component
def test_its_files_are_in_its_directory_or_known_to_the_adoption(component, role_variables):
    definitions = find_definitions(component, role_variables)
    used = collect_variables(definitions, role_variables)
    allowed = [component.directory, *_copies.SHARED, *PRIVATE_PATHS]
    for entry in find_mappings([definitions, used], "path"):
        is_file = entry.keys() & {"content", "secret", "template"}
        if is_file and entry["path"].startswith("/"):
            path = PurePosixPath(entry["path"])
            assert any(path.is_relative_to(place) for place in allowed), (
                f"Set config_directory of {component.name}, or add {path} to the paths in _adoption/_copies.py."
            )


@each_component
def test_the_preflight_checks_its_tls_ports(component):
    host = {"kinds": component.kinds, "address": "192.0.2.1", "expects": {"moved_ports": [], "moved_metrics": {}}}
    ports = _ports.list_host_ports(host, {"balanced": False, "port": 6443})
    checked = {port.number for port in ports if port.component == component.name}
    assert {port.number for port in component.tls_ports} <= checked
