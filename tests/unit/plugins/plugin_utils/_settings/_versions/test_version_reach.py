"""A version that the user asks for reaches the hosts, or the run says where it does not."""

from __future__ import annotations

import itertools

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _new_versions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _version_reach, _versions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _version_record
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory

GROUPS = {"masters": ["m1"], "workers": ["w1", "w2"]}
ALL = ("m1", "w1", "w2")
RUNTIME = "container_runtime_name"
DOCKER = {RUNTIME: "docker"}
MIXED = {"hosts": {"w1": DOCKER, "w2": {RUNTIME: "crio"}}}
NEW_RUNC = {"cluster_versions": {"runc": "9.0.0"}}
OWN_IMAGE = {"addons_coredns_image": "registry.example.com/coredns:v1.0.0"}
POOL = {"cluster_pools": {"web": {"network": "10.0.1.0/24", "maximum": 5}}}


@pytest.fixture
def reach(tmp_path):
    def build(*, record="", pool_runtime="", **settings):
        (tmp_path / _versions.FILE).write_text(record)
        found = inventory(GROUPS, **{RUNTIME: "containerd", **settings})
        found, problems = _version_record.with_versions(found, directory=str(tmp_path), upgrades=True, hosts=ALL)
        assert problems == []
        pool_kinds = [["node", "worker", pool_runtime]] if pool_runtime else []
        return _version_reach.Reach(found, _topology.build_topology(found, pool_kinds=pool_kinds), pool_kinds)

    return build


@pytest.mark.parametrize(
    ("package", "settings", "limit", "cause", "remedy"),
    [
        ("runc", DOCKER, ALL, "docker brings its own runc to m1, w1, w2", "upgrade docker"),
        ("runc", {RUNTIME: "crio"}, ALL, "crio brings its own crun to m1, w1, w2", "upgrade crio"),
        ("containerd", DOCKER, ALL, "docker brings its own containerd", "upgrade docker"),
        ("cri_tools", {RUNTIME: "crio"}, ALL, "crio brings its own crictl", "upgrade crio"),
        ("runc", MIXED, ["w1"], "docker brings its own runc to w1", "upgrade docker"),
        ("docker", {}, ALL, "does not use it", "containerd, runc"),
        ("traefik", {}, ALL, "does not use it", "containerd, runc"),
        ("flannel", {"cluster_network": "none"}, ALL, "does not use it", "containerd, runc"),
        ("etcd", {}, ["w1"], "outside of the limit", "--limit"),
        ("coredns", OWN_IMAGE, ALL, "addons_coredns_image", "addons_coredns_image"),
        ("coredns", {"addons_coredns": False}, ALL, "addons_coredns is false", "CoreDNS"),
    ],
    ids=str,
)
def test_upgrade_that_reaches_no_host_is_refused(reach, package, settings, limit, cause, remedy):
    [problem] = reach(upgrade_only=[package], **settings).check_upgrade_only(limit)
    assert cause in problem.what
    assert remedy in problem.remedy


@pytest.mark.parametrize(
    "settings",
    [
        pytest.param({**DOCKER}, id="all packages"),
        pytest.param({"upgrade_only": ["runc"], **MIXED}, id="one host"),
        pytest.param({"upgrade_only": ["runc", "docker"], **DOCKER}, id="one of the packages"),
        pytest.param({"upgrade_only": ["runc"], "pool_runtime": "containerd", **POOL, **DOCKER}, id="a pool"),
        pytest.param({"upgrade_only": ["runc"], **POOL, **DOCKER}, id="a pool whose runtime is not known yet"),
        pytest.param({"upgrade_only": ["traefik"], "addons_ingress": True}, id="an add-on"),
    ],
)
def test_upgrade_that_reaches_something_goes_on(reach, settings):
    assert reach(**settings).check_upgrade_only(ALL) == []


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        pytest.param({"upgrade_only": ["runc"]}, [], id="all nodes get it"),
        pytest.param({"upgrade_only": ["runc"], **MIXED}, ["crun to w2.", "runc to w1."], id="upgrade_only"),
        pytest.param({"upgrade_only": ["docker", "runc"], **MIXED}, ["crun to w2."], id="with the other package"),
        pytest.param({"upgrade_only": ["crio", "docker"], **MIXED}, [], id="a runtime"),
        pytest.param({**NEW_RUNC, **MIXED, "record": "runc 1.0.0"}, ["crun to w2.", "runc to w1."], id="new version"),
        pytest.param({**NEW_RUNC, **MIXED, "record": "runc 9.0.0"}, [], id="version of an earlier run"),
        pytest.param({**NEW_RUNC, **DOCKER, "record": "runc 9.0.0"}, ["to m1, w1, w2."], id="former runtime"),
        pytest.param({**NEW_RUNC, **POOL, "pool_runtime": "docker"}, ["machines of a pool"], id="pool"),
        pytest.param({"cluster_versions": {"traefik": "9.0.0"}}, [], id="nothing runs in its place"),
        pytest.param({"cluster_versions": {"coredns": "9.0.0"}, **OWN_IMAGE}, ["addons_coredns_image"], id="image"),
        pytest.param({"cluster_versions": {"coredns": "1.0.0"}, **OWN_IMAGE}, [], id="image of that version"),
    ],
)
def test_run_says_what_keeps_its_old_version(reach, settings, expected):
    lines = reach(**settings).describe_gaps(upgrades=True)
    assert len(lines) == len(expected), lines
    assert all(words in line for words, line in zip(expected, lines, strict=True)), lines


def test_site_ignores_upgrade_only(reach):
    assert reach(upgrade_only=["runc"], **MIXED).describe_gaps(upgrades=False) == []


@pytest.mark.parametrize(
    "settings", [{"cluster_versions": {"runc": "9.0.0", "traefik": "9.0.0"}}, {"upgrade_only": ["runc", "traefik"]}]
)
def test_preflight_notes_a_package_that_nothing_uses(reach, settings):
    facts = PreflightFacts(reach(**settings).topology, {}, applies_inventory=True, upgrades=True)
    [note] = _new_versions.check(facts)
    assert ("traefik" in note.what, "runc" in note.what) == (True, False)


def test_each_binary_of_two_packages_is_known():
    files = {name: set(package["files"]) for name, package in _component_table.build_artifact_table().items()}
    for pair in itertools.combinations(_version.PACKAGES, 2):
        if files[pair[0]] & files[pair[1]]:
            assert any(other in _version_reach.BUNDLED.get(one, {}) for one, other in (pair, pair[::-1])), pair
    for runtimes in _version_reach.BUNDLED.values():
        assert all(binary in files[runtime] for runtime, binary in runtimes.items())
