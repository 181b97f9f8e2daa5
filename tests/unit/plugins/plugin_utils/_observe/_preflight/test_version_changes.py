"""Which changes of versions are left to the playbook upgrade, and the command that makes them."""

from __future__ import annotations

import shlex

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _runc_versions
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL, VERSIONS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._command import Commands
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _version_changes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import (
    CommandLine,
    PreflightFacts,
    VersionChange,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _upgrade_scope
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._playbook import Playbook
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _trial

RUNNING = _component_table.versions("1.36")
NEXT_MINOR = _component_table.versions("1.37")["kubernetes"]
KINDS = ["containerd", "etcd", "master", "network_policy", "node", "node_logs", "node_metrics"]
ADDONS = {"coredns", "metrics_server", *_component_table.get_addon_packages()}
NO_TRIAL = {"request": "", "version": "", "emulated": "", "refusals": []}


def raise_patch(package):
    return {package: f"{RUNNING[package].rpartition('.')[0]}.99"}


def observe(kinds=KINDS, **components):
    """A host with the running versions. C(components) names others."""
    packages = _component_table.get_component_packages()
    programs = {
        name: f"/opt/quorate/{packages[name]}/{components.get(name, RUNNING[packages[name]])}/{name}"
        for name in _component_table.list_host_components(kinds)
        if name in packages
    }
    plugins = {"bridge": "cni_plugins", "flannel": "flannel_cni"}
    links = {
        f"/opt/cni/bin/{name}": f"link:/opt/quorate/{package}/{RUNNING[package]}/{name}"
        for name, package in plugins.items()
    }
    return {
        "components": {name: {"unit": {"program": program}} for name, program in programs.items()},
        "artifacts": links,
        "runc_versions": [RUNNING["runc"]],
    }


def build_topology(wanted, *, kinds=KINDS, recorded=None, trial=None):
    return {
        "hosts": {"m1": {"kinds": kinds}},
        "versions": {**RUNNING, **wanted},
        "recorded_versions": {**RUNNING, **(recorded or {})},
        "named_versions": list(wanted),
        "packages": list(RUNNING),
        "pools": {"web": {}},
        "trial": {**NO_TRIAL, **(trial or {})},
    }


def find_options(topology, observation=None, *, line=None, **facts):
    """Return the options of the printed command, or None if the run is not refused."""
    facts = {
        "keep_versions": ["m1"],
        "command_line": CommandLine(**{"commands": Commands(["-i", "hosts.yml"]), **(line or {})}),
        **facts,
    }
    findings = list(_version_changes.check(PreflightFacts(topology, {"m1": observation or observe()}, **facts)))
    if not findings:
        return None
    words = shlex.split(findings[0].what.splitlines()[-1])
    assert words[:4] == ["ansible-playbook", "-i", "hosts.yml", "quorate.kubernetes.upgrade"]
    return [word for word in words[4:] if word != "-e"]


@pytest.mark.parametrize("package", sorted(RUNNING))
def test_each_package_of_a_host_is_left_to_upgrade(package):
    runtime = {"crio": "crio", "docker": "docker", "cri_dockerd": "docker"}.get(package, "containerd")
    kinds = [runtime, *KINDS[1:]]
    options = find_options(build_topology(raise_patch(package), kinds=kinds), observe(kinds))
    assert options == (None if package in ADDONS else [f"upgrade_only={package}"])


@pytest.mark.parametrize("package", ["kubernetes", "etcd", "runc"])
def test_installed_binaries_of_an_interrupted_upgrade_do_not_count(package):
    wanted = raise_patch(package)
    observation = observe()
    observation["artifacts"][f"/opt/quorate/{package}/{wanted[package]}/binary"] = "digest"
    assert find_options(build_topology(wanted, recorded=wanted), observation) == [f"upgrade_only={package}"]


def test_component_that_comes_or_goes_is_no_change():
    without_metrics = KINDS[:-1]
    assert find_options(build_topology(raise_patch("node_exporter")), observe(without_metrics)) is None
    assert find_options(build_topology(raise_patch("node_exporter"), kinds=without_metrics)) is None
    assert find_options(build_topology(raise_patch("runc"), kinds=["crio", *KINDS[1:]])) is None


@pytest.mark.parametrize("program", ["", "/usr/local/mine/1.2.3/kubelet"], ids=["damaged unit", "own template"])
def test_what_no_upgrade_would_change_is_not_refused(program):
    wanted = raise_patch("cni_plugins")
    observation = observe()
    observation["components"]["kubelet"]["unit"]["program"] = program
    observation["artifacts"][f"/opt/quorate/cni_plugins/{wanted['cni_plugins']}/bridge"] = "digest"
    observation["runc_versions"] = _runc_versions.find_in_texts(
        [f"PATH=/opt/quorate/runc/{RUNNING['runc']}:/bin", 'BinaryName = "/opt/mine/runc/1.0.0/runc"']
    )
    assert find_options(build_topology(wanted), observation) is None


@pytest.mark.parametrize(
    ("trial", "running"),
    [
        ({"request": _trial.BEGIN, "version": NEXT_MINOR}, RUNNING["kubernetes"]),
        ({"request": _trial.ROLLBACK}, NEXT_MINOR),
    ],
    ids=["begin", "rollback"],
)
def test_trial_frees_only_the_control_plane(trial, running):
    observation = observe(**dict.fromkeys(_trial.COMPONENTS, running))
    trial = {**trial, "emulated": "1.36"}
    assert find_options(build_topology({}, trial=trial), observation, upgrades=True) is None
    assert find_options(build_topology({}, trial=trial), observation) is not None
    for package in ("containerd", "etcd"):
        assert find_options(build_topology(raise_patch(package), trial=trial), observation, upgrades=True) is not None


def test_rebuilt_runtime_frees_the_node_but_not_its_control_plane():
    assert find_options(build_topology(raise_patch("containerd")), rebuilds_runtime=["m1"]) is None
    assert find_options(build_topology(raise_patch("etcd")), rebuilds_runtime=["m1"]) == ["upgrade_only=etcd"]


@pytest.mark.parametrize(
    ("wanted", "line", "options"),
    [
        pytest.param({"runc": "9.9.9"}, {"limit": "all:!w2"}, ["--limit", "all:!w2", "upgrade_only=runc"], id="limit"),
        pytest.param({"pause": "9.9"}, {"limit": "w1"}, ["upgrade_only=pause"], id="limit that records nothing"),
        pytest.param({"kubernetes": NEXT_MINOR}, {"limit": "w1"}, [], id="minor version"),
        pytest.param(
            {"kubernetes": NEXT_MINOR, "runc": "9.9.9"},
            {"variable_names": ["cluster_version", "cluster_versions", "pki_passphrase"]},
            [f"cluster_version={NEXT_MINOR}", '{"cluster_versions": {"runc": "9.9.9"}}'],
            id="extra variables",
        ),
    ],
)
def test_command_asks_for_what_the_run_was_asked_for(wanted, line, options):
    assert find_options(build_topology(wanted), line=line) == options


@pytest.mark.parametrize(("server", "limit"), [(RUNNING["kubernetes"], []), (NEXT_MINOR, ["--limit", "m1"])])
def test_command_keeps_its_limit_only_if_the_other_api_servers_are_upgraded(server, limit):
    wanted = {"kubernetes": NEXT_MINOR}
    change = VersionChange({}, {"servers": {"m2": {"version": server}}}, {}, minor=False)
    options = find_options(build_topology(wanted, recorded=wanted), line={"limit": "m1"}, version_change=change)
    assert options == [*limit, "upgrade_only=kubernetes"]


@pytest.mark.parametrize(
    ("version", "running", "options"),
    [
        pytest.param(NEXT_MINOR, NEXT_MINOR, None, id="running"),
        pytest.param(NEXT_MINOR, RUNNING["kubernetes"], [f"upgrade_trial={NEXT_MINOR}"], id="half begun"),
        pytest.param("", NEXT_MINOR, ["upgrade_trial=rollback"], id="half rolled back"),
        pytest.param("", RUNNING["kubernetes"], None, id="rolled back"),
    ],
)
def test_unfinished_step_of_a_trial_is_repeated(version, running, options):
    topology = build_topology({}, trial={"version": version, "emulated": "1.36"})
    assert find_options(topology, observe(**dict.fromkeys(_trial.COMPONENTS, running))) == options


@pytest.mark.parametrize(
    ("node", "recorded", "package"),
    [
        pytest.param({"annotations": {VERSIONS: "runc/1.0.0 coredns/1.0.0"}}, {}, "runc", id="reported"),
        pytest.param({"version": "v1.36.0"}, {}, "kubernetes", id="kubelet"),
        pytest.param({}, {"docker": "1.0.0"}, "docker", id="agent that reports none"),
        pytest.param({"version": "v1.36.0", "ready": False}, {}, "", id="not ready"),
        pytest.param({"version": "v1.36.0", "labels": {}}, {}, "", id="in no pool"),
        pytest.param({}, {}, "", id="up to date"),
    ],
)
def test_nodes_of_pools_keep_their_versions(node, recorded, package):
    usual = {"ready": True, "labels": {POOL: "web"}, "annotations": {}, "version": f"v{RUNNING['kubernetes']}"}
    nodes = [{"name": "web-1", **usual, **node}]
    options = find_options(build_topology({}, recorded=recorded), pool_nodes=nodes, line={"limit": "masters"})
    assert options == ([f"upgrade_only={package}"] if package else None)


@pytest.mark.parametrize(
    ("playbook", "spares", "hosts"),
    [
        pytest.param({"name": "site"}, [], ["m1"], id="site"),
        pytest.param({"needs_all_hosts": True}, [], ["m1"], id="rotation"),
        pytest.param({"upgrades": True, "drains": True}, [], [], id="upgrade"),
        pytest.param({"replaces_etcd": True}, [], [], id="restore"),
        pytest.param({"brings_back": "m1"}, [], [], id="maintenance"),
        pytest.param({}, ["m1"], [], id="heal"),
    ],
)
def test_only_running_hosts_keep_their_versions(playbook, spares, hosts):
    observations = {"m1": observe(), "empty": {"components": {}}, "half": {"components": {"containerd": {}}}}
    plan = _model.Plan(
        cluster=_model.ClusterHosts(playbook=Playbook(**playbook)),
        survey=_model.Survey(to_compare=list(observations)),
        replacement=_model.Replacement(spares=spares),
    )
    topology = {"hosts": {name: {"kinds": KINDS} for name in observations}}
    assert _upgrade_scope.list_hosts_that_keep_versions(plan, topology, observations) == hosts
