"""The step preflight: errors of single hosts, and of the whole cluster."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import NODE_SETTINGS
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, Finding
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _checks, _preflight_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network._network import SETTINGS_FILE
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._playbook import Playbook
from tests import observations, tasks

REQUIREMENTS = {
    "clock_skew": 5,
    "free_space": 0,
    "features": [],
    "cgroup_v1": False,
    "firewall_configured": False,
    "allows_selinux": False,
}
HOST = {"address": "192.0.2.1", "lacks_address": False, "requirements": REQUIREMENTS, "expects": observations.EXPECTS}
DEFAULT = _version.DEFAULT_VERSIONS["1.37"].kubernetes
TOPOLOGY: dict[str, Any] = {
    "run": "7",
    "is_new": False,
    "addons": [],
    "implies_host_ports": False,
    "network": observations.NETWORK,
    "hosts": {
        "m1": {**HOST, "name": "m1", "kinds": ["master", "node"]},
        "w1": {**HOST, "name": "w1", "kinds": ["node", "worker"]},
    },
    "api": {"port": 6443, "balanced": False, "virtual_address": ""},
    "fixed_settings": {"cluster_domain": "cluster.local"},
    "masters": ["m1"],
    "nodes": ["m1", "w1"],
    "pools": {},
    "versions": {"kubernetes": DEFAULT, "etcd": "3.7.3"},
}


def host(name: str, *, version: str = "1.36.4", run: str = "7", **variables: Any) -> dict[str, Any]:
    unit = {"program": f"/opt/quorate/kubernetes/{version}/kubelet", "active": "active", "process": True}
    observation = {
        "run": run,
        "platform": {"hostname": f"{name}.example.com"},
        "components": {"kubelet": {"unit": unit}},
    }
    return {"ansible_facts": {"host_observation": {**observation, **variables.pop("observed", {})}}, **variables}


def about_versions(
    hosts: dict[str, Any], *, minor: bool = False, topology: dict[str, Any] | None = None
) -> list[Finding]:
    topology = topology or TOPOLOGY
    return _checks.run_checks(
        PreflightFacts(topology, {}, version_change=_preflight_step.read_version_change(topology, hosts, minor=minor))
    )


def findings(hosts: dict[str, Any], **arguments: Any) -> list[str]:
    """The errors, without their first line."""
    return _checks.format_findings(about_versions(hosts, **arguments), ERROR)[1:]


def test_only_versions_observed_in_this_run_are_checked() -> None:
    found = findings({"m1": host("m1", version=DEFAULT), "w1": host("w1", version="1.33.1")})
    assert "kubelet 1.33.1" in found[0]
    assert found[-1] == f"kubelet 1.33.1 runs, {DEFAULT} is wanted (on w1)."
    other_run = {"m1": host("m1", version=DEFAULT), "w1": host("w1", version="1.33.1", run="6")}
    assert about_versions(other_run) == []


def test_registered_result_may_come_from_any_host() -> None:
    cluster = {"servers": {"m1": {"version": "1.36.4", "cause": ""}, "m2": {"version": "", "cause": "no answer"}}}
    hosts = {"m1": host("m1", upgrade_cluster={"skipped": True}), "w1": host("w1", upgrade_cluster=cluster)}
    assert findings(hosts, minor=True) == ["The API server of m2 is not ready: no answer"]


def test_node_is_found_under_its_name_in_kubernetes() -> None:
    topology = {**TOPOLOGY, "hosts": {"m1": {"kinds": ["master"]}, "Worker_1": {"kinds": ["worker"]}}}
    cluster = {
        "servers": {},
        "nodes": [{"name": "worker-1", "version": "v1.36.4", "ready": False, "reason": "NetworkNotReady"}],
    }
    hosts = {"m1": host("m1", upgrade_cluster=cluster), "Worker_1": host("w1")}
    assert findings(hosts, minor=True, topology=topology)[0].startswith("The node Worker_1 is not ready")


def test_versions_of_other_hosts_are_ignored_without_an_upgrade() -> None:
    nodes = [{"name": "w1", "version": f"v{DEFAULT}", "ready": False, "reason": "NetworkNotReady"}]
    cluster = {
        "servers": {},
        "nodes": [
            *nodes,
            {"name": "m1", "version": f"v{DEFAULT}", "ready": True},
            {"name": "w9", "version": "v1.30.0"},
        ],
    }
    hosts = {"m1": host("m1", version=DEFAULT, upgrade_cluster=cluster), "w1": host("w1", version=DEFAULT)}
    assert [line.partition(":")[0] for line in findings(hosts)] == ["The node w1 is not ready"]


OBSERVED: dict[str, Any] = {
    "platform": {"architecture": "amd64", "python": "3.11.2"},
    **observations.ordinary("192.0.2.1"),
    "certificates": {},
    "etcd": None,
    "clock_skew": 0.0,
    "unmanaged_services": [],
    "kernel": {"cgroup": 2, "modules": True, "features": {}, "memory": 4 << 30, "memory_cgroup": True},
    "contents": {
        SETTINGS_FILE: '{"cluster_domain": "cluster.local"}',
        NODE_SETTINGS: '{"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan"}}',
    },
}


NETWORK = {"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan"}}


def run(
    topology: Mapping[str, Any] | None = None,
    *,
    network: Mapping[str, Any] | None = None,
    w1: Mapping[str, Any] | None = None,
    other_version: bool = False,
    registered: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """The result for the hosts m1 and w1.

    Args:
        topology: changed parts of the topology.
        network: the wanted network of flannel, if it is not that of the cluster.
        w1: changed parts of the observation of w1.
        other_version: whether a host runs another version than the wanted one.
        registered: results of earlier tasks on w1.
    """
    task = mock.MagicMock(check_mode=False, async_val=0, diff=False, args={"flannel_network": dict(network or NETWORK)})
    action = tasks.load_step(_preflight_step, task)
    hosts = {"m1": host("m1", observed=OBSERVED), "w1": host("w1", observed={**OBSERVED, **(w1 or {})})}
    hosts["w1"].update(registered or {})
    variables = {
        "ansible_play_hosts": ["m1", "w1"],
        "cluster_topology": {**TOPOLOGY, **(topology or {})},
        "hostvars": hosts,
    }
    if other_version:
        _run_plan.save(_model.Plan(survey=_model.Survey(other_version=["w1"])))
    return dict(action.run(None, variables))


@pytest.mark.parametrize(
    ("topology", "network", "w1", "hosts", "problem"),
    [
        pytest.param({}, NETWORK, {"clock_skew": 9.0}, "w1", "Its clock is off by +9.0 s", id="unsuitable host"),
        pytest.param(
            {}, NETWORK, observations.built_as("w9", "192.0.2.1"), "w1", "It was built as w9", id="other name"
        ),
        pytest.param(
            {}, NETWORK, observations.ordinary("192.0.2.7"), "w1", "It has 192.0.2.7 (eth0)", id="other address"
        ),
        pytest.param(
            {},
            NETWORK,
            {"etcd": {"elsewhere": ["/var/lib/etcd"]}},
            "w1",
            "has its data in /var/lib/etcd",
            id="other directory",
        ),
        pytest.param(
            {"fixed_settings": {"cluster_domain": "b"}},
            NETWORK,
            {},
            "m1, w1",
            "would change cluster_domain from cluster.local to b",
            id="other domain",
        ),
        pytest.param(
            {},
            {"Network": "10.0.0.0/16"},
            {},
            "m1, w1",
            'would change Network from "10.244.0.0/16" to "10.0.0.0/16"',
            id="other network",
        ),
    ],
)
def test_errors_of_hosts(
    topology: dict[str, Any], network: dict[str, Any], w1: dict[str, Any], hosts: str, problem: str
) -> None:
    result = run(topology, network=network, w1=w1)
    assert result["failed"]
    first, line = result["msg"].splitlines()
    assert first == "The run stops because of these errors:"
    assert line.startswith(f"{hosts}: ")
    assert problem in line


@pytest.mark.parametrize(
    "contents",
    [
        pytest.param({}, id="new host"),
        pytest.param({SETTINGS_FILE: "{", NODE_SETTINGS: "{"}, id="damaged files"),
        pytest.param({SETTINGS_FILE: "5", NODE_SETTINGS: "5"}, id="files with other content"),
    ],
)
def test_missing_or_damaged_settings_are_not_compared(contents: dict[str, str]) -> None:
    result = run(
        {"fixed_settings": {"cluster_domain": "b"}}, network={"Network": "10.0.0.0/16"}, w1={"contents": contents}
    )
    assert [line.partition(":")[0] for line in result["msg"].splitlines()[1:]] == ["m1", "m1"]


def test_versions_are_compared_only_if_requested() -> None:
    assert not run().get("failed")
    assert f"1.36.4 runs, {DEFAULT} is wanted (on m1, w1)" in run(other_version=True)["msg"]


@pytest.mark.parametrize(("playbook", "stops"), [("site", True), ("upgrade", True), ("", False)])
def test_override_of_a_wanted_component_stops_only_the_playbooks_that_apply_the_inventory(
    playbook, stops, capsys
) -> None:
    _run_plan.save(_model.Plan(cluster=_model.ClusterHosts(playbook=Playbook(name=playbook))))
    result = run(
        w1={
            "overrides": {
                name: {"blocking": [f"/{name}.conf replaces it."], "settings": {}} for name in ("kubelet", "docker")
            }
        }
    )
    said = str(result) + capsys.readouterr().err
    assert (bool(result.get("failed")), "w1: /kubelet.conf replaces it." in said, "docker" in said) == (
        stops,
        True,
        False,
    )


@pytest.mark.parametrize(
    ("observed", "rebuilt", "takes_out", "advice"),
    [
        ({"root": "/var/lib/containerd"}, [], "", "container_runtime_rebuild"),
        ({"root-dir": "/data/kubelet"}, ["w1"], "", "the playbook remove"),
        ({"root": "/var/lib/containerd"}, ["w1"], "", ""),
        ({"root": "/var/lib/containerd"}, [], "w1", ""),
        ({"root": "/data/", "root-dir": "/var/lib/kubelet"}, [], "", ""),
        ({"data-root": "/var/lib/docker"}, [], "", ""),
    ],
)
def test_directory_with_the_data_of_pods_changes_only_with_a_rebuild(observed, rebuilt, takes_out, advice) -> None:
    cluster = _model.ClusterHosts(playbook=Playbook(takes_out=takes_out))
    _run_plan.save(_model.Plan(cluster=cluster, survey=_model.Survey(nodes_to_compare=["w1"], rebuild_runtime=rebuilt)))
    w1 = TOPOLOGY["hosts"]["w1"]
    expects = {**w1["expects"], "data_directories": {"root": "/data", "root-dir": "/var/lib/kubelet"}}
    result = run({"hosts": {**TOPOLOGY["hosts"], "w1": {**w1, "expects": expects}}}, w1={"data_directories": observed})
    assert bool(result.get("failed")) == bool(advice), result
    assert advice in result.get("msg", "")


@pytest.mark.parametrize("unread", [[], ["the pods"]])
def test_summary_points_to_warnings_about_an_upgrade(unread) -> None:
    _run_plan.save(_model.Plan(survey=_model.Survey(to_upgrade=["w1"])))
    risks = {"removed_apis": [], "releases": [], "refused_pods": [], "unread": unread}
    assert not run({"hooks": []}, registered={"__upgrade_risks": risks}).get("failed")
    assert len(list(_run_folder.read_entries(_run_folder.NEXT_STEPS))) == len(unread)
