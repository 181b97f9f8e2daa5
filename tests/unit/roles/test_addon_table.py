"""The row of a built-in add-on is its whole declaration. These tests name each place that disagrees with it."""

from __future__ import annotations

import functools
import re

import pytest
import yaml
from ansible.template import trust_as_template

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CHECKS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import BUILT_IN
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _further_images
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values._variable_rules import HOST_PATHS
from tests.unit.plugins.plugin_utils._settings.test_topology import fact
from tests.unit.roles.test_addons import ROLES, objects, templar

DEFAULTS = yaml.safe_load((ROLES / "addons/defaults/main.yml").read_text(encoding="utf-8"))
# The speaker of MetalLB serves its metrics on this port by default, so its template does not name it.
IMPLICIT_PORTS = {"load-balancer": {9120}}

for_each_addon = pytest.mark.parametrize("addon", BUILT_IN.values(), ids=list(BUILT_IN))


@functools.cache
def render(name):
    """Render an add-on. Each declared image and directory has the name of its variable as its value."""
    addon = BUILT_IN[name]
    settings = {variable: variable for variable in (*addon.images, *addon.directories)}
    return objects(DEFAULTS[addon.template], cluster_topology=fact(), **settings)


def find_values(tree, key):
    """Yield the values of a key at any depth, also in the YAML files of a ConfigMap."""
    if isinstance(tree, list):
        for item in tree:
            yield from find_values(item, key)
    elif isinstance(tree, dict):
        for name, value in tree.items():
            if name == key:
                yield value
            elif name.endswith(".yaml"):
                yield from find_values(yaml.safe_load(value), key)
            else:
                yield from find_values(value, key)


def find_host_ports(tree):
    ports = set(find_values(tree, "hostPort"))
    for pod in find_values(tree, "template"):
        if pod["spec"].get("hostNetwork"):
            ports.update(find_values(pod, "containerPort"))
            ports.update(port for port in find_values(pod, "port") if isinstance(port, int))
    return ports


def test_each_template_belongs_to_an_addon():
    templates = {path.name for path in ROLES.glob("addons/templates/*.yml.j2")}
    declared = {DEFAULTS[addon.template] for addon in BUILT_IN.values()}
    assert templates - declared == {DEFAULTS["addons_access_template"]}


def test_each_variable_for_an_image_or_a_directory_belongs_to_an_addon():
    variables = {name for name in DEFAULTS if name.endswith(("_image", "_directory"))}
    declared = {"addons_pki_directory"}
    for addon in BUILT_IN.values():
        declared.update(addon.images, addon.directories)
    assert variables == declared


@for_each_addon
def test_template_has_exactly_the_declared_images(addon):
    assert set(find_values(render(addon.name), "image")) == set(addon.images)


@for_each_addon
def test_each_image_gets_into_a_bundle(addon):
    variables = {**DEFAULTS, addon.switch: True}
    inventory = Inventory({"masters": ["m1"]}, {"m1": variables}, {}, {})
    further = _further_images.build_packages(_further_images.list_references(inventory))
    for variable, package in addon.images.items():
        if package:
            assert package in fact()["images"]
            assert f"cluster_topology.images.{package}[" in DEFAULTS[variable]
        else:
            assert DEFAULTS[variable] in [image["registry"] for image in further.values()]


@for_each_addon
def test_template_has_the_names_that_the_images_of_a_bundle_get(addon):
    """An image from an archive has no digest of a registry, so a pod that names one would have to pull it."""
    inventory = Inventory({"masters": ["m1"]}, {"m1": {**DEFAULTS, addon.switch: True}}, {}, {})
    further = _further_images.build_packages(_further_images.list_references(inventory))
    topology = {**fact(), "further_images": further}
    imported = {image["archives"] for image in (*topology["images"].values(), *further.values())}
    by_kind = objects(DEFAULTS[addon.template], cluster_topology=topology, artifacts_bundle="/bundle")
    assert set(find_values(by_kind, "image")) <= imported


@for_each_addon
def test_template_takes_exactly_the_declared_host_ports(addon):
    by_kind = render(addon.name)
    assert find_host_ports(by_kind) | IMPLICIT_PORTS.get(addon.name, set()) == set(addon.host_ports)
    if addon.host_ports:
        # The preflight names the product, and tells from a DaemonSet in the record that the add-on runs already.
        assert addon.product
        assert addon.is_recorded
        assert "DaemonSet" in by_kind


@for_each_addon
def test_manual_has_the_host_ports(addon):
    lines = (ROLES.parent / "docs/reference/ports.md").read_text(encoding="utf-8").splitlines()
    text = " ".join(line for line in lines if addon.switch in line)
    assert set(addon.host_ports) <= {int(number) for number in re.findall(r"\d+", text)}


@for_each_addon
def test_template_mounts_exactly_the_declared_paths(addon):
    mounted = {volume["path"] for volume in find_values(render(addon.name), "hostPath")}
    assert mounted - set(addon.directories) == set(addon.host_paths)


@for_each_addon
def test_copy_of_a_cluster_starts_the_pods_of_each_workload(addon):
    by_kind = render(addon.name)
    workloads = [one["metadata"] for kind in ("DaemonSet", "Deployment") for one in by_kind.get(kind, [])]
    assert workloads
    assert {f"{one['namespace']}/{one['name']}-" for one in workloads} <= set(addon.pods)


@for_each_addon
def test_copy_of_a_cluster_knows_the_account_of_the_pods_that_use_their_node(addon):
    by_kind = render(addon.name)
    uses_node = any(find_values(by_kind, "hostNetwork")) or addon.host_paths or addon.directories
    assert bool(addon.node_account) == bool(uses_node)
    accounts = [f"{one['metadata']['namespace']}/{one['metadata']['name']}" for one in by_kind["ServiceAccount"]]
    assert addon.node_account in ("", *accounts)


@for_each_addon
def test_directories_are_checked_like_other_paths_of_hosts(addon):
    assert set(addon.directories) <= set(HOST_PATHS)


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ({}, False),
        ({"addons_metrics_server": True}, True),
        ({"addons_headlamp": True}, True),
        ({"addons_headlamp": True, "addons_metrics_server": False}, False),
    ],
)
def test_role_and_topology_agree_that_the_dashboard_brings_metrics_server(settings, expected):
    assert templar(**settings).evaluate_expression(trust_as_template("addons_metrics_server")) == expected
    topology = fact(**settings, addons_headlamp_image=DEFAULTS["addons_headlamp_image"])
    assert ("metrics_server" in topology["hosts"]["m1"]["kinds"]) == expected


def test_component_table_has_exactly_the_declared_kinds_and_packages():
    addons = [addon for addon in BUILT_IN.values() if addon.kind]
    assert {addon.kind for addon in addons} == set(_component_table.ADDONS)
    declared = {}
    for addon in addons:
        assert addon.switch == f"addons_{addon.kind}"
        packages = [package for package in addon.images.values() if package]
        declared.update(dict.fromkeys([*packages, *addon.definitions], addon.kind))
    assert _component_table.get_addon_packages() == declared


def test_each_addon_has_a_smoke_test():
    """The check of an add-on is named like its kind. Only the check of CoreDNS, dns, runs in every cluster."""
    without_check = {addon.name for addon in BUILT_IN.values() if addon.kind not in CHECKS}
    assert without_check == {"coredns", "headlamp", "metrics-server"}
