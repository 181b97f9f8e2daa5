"""Preflight checks of an upgrade: allowed versions, health of the cluster, and warnings."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _upgrade

DEFAULT = _version.DEFAULT_VERSIONS["1.37"].kubernetes


def component(program: str) -> dict[str, dict[str, str]]:
    return {"unit": {"program": program}}


def test_running_versions_are_read_from_program_paths() -> None:
    observation = {
        "components": {
            "kubelet": component("/opt/quorate/kubernetes/1.36.4/kubelet"),
            "etcd": component("/srv/bin/etcd/3.6.16/etcd"),
            "api-load-balancer": component("/usr/sbin/haproxy"),
            "kube-proxy": component(""),
        }
    }
    assert _upgrade.read_running_versions(observation) == {"kubelet": "1.36.4", "etcd": "3.6.16"}


@pytest.mark.parametrize(
    "running",
    [
        pytest.param({}, id="no running components"),
        pytest.param({"m1": {"kube-apiserver": "1.37.1", "kubelet": "1.37.1", "etcd": "3.7.3"}}, id="same versions"),
        pytest.param({"m1": {"kube-apiserver": "1.37.0", "kubelet": "1.37.0", "etcd": "3.7.3"}}, id="patch release"),
        pytest.param(
            {"m1": {"kube-apiserver": "1.36.4", "kubelet": "1.36.4", "etcd": "3.6.16"}}, id="one minor version"
        ),
        pytest.param(
            {"m1": {"kube-apiserver": "1.37.1"}, "m2": {"kube-apiserver": "1.36.4"}}, id="interrupted upgrade"
        ),
        pytest.param(
            {"m1": {"kube-apiserver": "1.36.4"}, "w1": {"kubelet": "1.34.4"}}, id="kubelet three minor versions older"
        ),
    ],
)
def test_allowed_upgrades(running: dict[str, dict[str, str]]) -> None:
    assert _upgrade.check_version_rules(running, kubernetes="1.37.1", etcd="3.7.3") == []


@pytest.mark.parametrize(
    ("running", "words"),
    [
        pytest.param(
            {"m1": {"kube-apiserver": "1.35.4"}}, ["1.35.4 to 1.37.1 skips a minor", "(on m1)"], id="two minor versions"
        ),
        pytest.param(
            {"m1": {"kube-apiserver": "1.38.0"}, "m2": {"kube-apiserver": "1.38.0"}}, ["(on m1, m2)"], id="downgrade"
        ),
        pytest.param({"w1": {"kubelet": "1.38.0"}}, ["kubelet 1.38.0", "(on w1)"], id="newer kubelet"),
        pytest.param(
            {"w1": {"kubelet": "1.33.1"}}, ["kubelet 1.33.1", "(on w1)"], id="kubelet four minor versions older"
        ),
        pytest.param({"e1": {"etcd": "3.5.20"}}, ["3.5.20", "(on e1)"], id="etcd skips a minor version"),
        pytest.param({"e1": {"etcd": "3.6.1"}}, ["3.6.1", "(on e1)"], id="etcd below the minimum version"),
        pytest.param(
            {"m1": {"kube-apiserver": "1.35.4"}, "m2": {"kube-apiserver": "1.37.1"}},
            ["(on m1)"],
            id="masters with different versions",
        ),
    ],
)
def test_refused_upgrades(running: dict[str, dict[str, str]], words: list[str]) -> None:
    problems = "\n".join(_upgrade.check_version_rules(running, kubernetes="1.37.1", etcd="3.7.3"))
    assert [word for word in words if word not in problems] == []


@pytest.mark.parametrize(
    ("running", "words"),
    [
        pytest.param(
            {"m1": {"kube-apiserver": "1.36.4", "kube-controller-manager": "1.35.4"}},
            ["kube-controller-manager 1.35.4"],
            id="old controller manager",
        ),
        pytest.param({"w1": {"kubelet": "1.37.0", "kube-proxy": "1.33.1"}}, ["kube-proxy 1.33.1"], id="old kube-proxy"),
    ],
)
def test_versions_of_all_components_are_checked(running: dict[str, dict[str, str]], words: list[str]) -> None:
    problems = "\n".join(_upgrade.check_version_rules(running, kubernetes="1.37.1", etcd="3.7.3"))
    assert [word for word in words if word not in problems] == []


@pytest.mark.parametrize(
    ("absent", "refused"),
    [
        pytest.param({"m2"}, True, id="one master excluded"),
        pytest.param({"m2", "w1"}, False, id="one master and all nodes excluded"),
        pytest.param(set(), False, id="no host excluded"),
    ],
)
def test_nodes_are_not_upgraded_before_excluded_masters(absent: set[str], refused: bool) -> None:
    running = {"m2": {"kube-apiserver": "1.36.4"}, "w1": {"kubelet": "1.36.4"}}
    problems = _upgrade.check_version_rules(running, kubernetes="1.37.1", etcd="3.7.3", absent=absent)
    assert bool(problems) is refused
    assert all("(on m2)" in problem for problem in problems)


@pytest.mark.parametrize(
    ("running", "differs"),
    [
        pytest.param({}, False, id="no running components"),
        pytest.param({"kubelet": "1.37.1", "etcd": "3.7.3", "flanneld": "0.28.4"}, False, id="all up to date"),
        pytest.param({"kubelet": "1.37.0"}, True, id="patch release"),
        pytest.param({"kubelet": "1.37.1", "etcd": "3.6.16"}, True, id="etcd"),
        pytest.param({"kubelet": "1.37.1", "containerd": "2.4.1"}, True, id="containerd"),
        pytest.param({"kubelet": "1.37.1", "flanneld": "0.28.3"}, True, id="flannel"),
        pytest.param({"kubelet": "1.37.1", "coredns": "1.0.0"}, False, id="unknown component"),
    ],
)
def test_running_versions_differ_from_wanted_versions(running: dict[str, str], differs: bool) -> None:
    wanted = {"kubernetes": "1.37.1", "etcd": "3.7.3", "containerd": "2.4.2", "flannel": "0.28.4", "coredns": "1.15.0"}
    assert _upgrade.has_other_version(running, wanted) is differs


def test_only_wanted_packages_are_compared() -> None:
    assert not _upgrade.has_other_version({"kubelet": "1.36.4", "containerd": "2.4.1"}, {})
    assert not _upgrade.has_other_version(
        {"kubelet": "1.37.1", "containerd": "2.4.1"}, {"kubernetes": "1.37.1", "etcd": "3.7.3"}
    )


CLUSTER: dict[str, Any] = {
    "servers": {"m1": {"version": "1.36.4", "cause": ""}, "m2": {"version": "1.36.4", "cause": ""}},
    "nodes": [{"name": "w9", "version": "v1.36.4", "ready": True, "reason": ""}],
}
ETCD: dict[str, Any] = {
    "members": [{"name": "m1", "id": "1", "version": "3.6.16", "healthy": True, "cause": ""}],
    "alarms": [],
}


def test_other_minor_versions_are_reported_with_their_hosts() -> None:
    running = {
        "m1": {"kube-apiserver": "1.36.4", "etcd": "3.6.16", "containerd": "2.1.0"},
        "m2": {"kube-apiserver": "1.36.4", "etcd": "3.7.0"},
        "w1": {"kubelet": "1.37.0"},
    }
    assert _upgrade.describe_minor_changes(running, kubernetes="1.37.1", etcd="3.7.3") == [
        "etcd 3.6.16 runs, 3.7.3 is wanted (on m1).",
        "kube-apiserver 1.36.4 runs, 1.37.1 is wanted (on m1, m2).",
    ]


def test_versions_of_unobserved_hosts_come_from_the_cluster() -> None:
    versions = _upgrade.add_reported_versions({"m1": {"kube-apiserver": "1.37.1"}}, cluster=CLUSTER, etcd=ETCD)
    assert versions == {
        "m1": {"kube-apiserver": "1.37.1", "etcd": "3.6.16"},
        "m2": {"kube-apiserver": "1.36.4"},
        "w9": {"kubelet": "1.36.4"},
    }


def observed_unit(name: str, *, active: str = "active", replaced: str = "") -> dict[str, Any]:
    return {"components": {name: {"unit": {"active": active}, "replaced": replaced}}}


UNREACHABLE = {"version": "", "cause": "no answer"}
NOT_READY = {"name": "w1", "version": "v1.36.4", "ready": False, "reason": "kubelet stopped posting"}


@pytest.mark.parametrize(
    ("cluster", "etcd", "observations", "words"),
    [
        pytest.param(CLUSTER, ETCD, {}, [], id="healthy cluster"),
        pytest.param(
            {"servers": {"m1": UNREACHABLE}},
            {},
            {"m1": observed_unit("kube-apiserver")},
            ["API server of m1"],
            id="API server unreachable",
        ),
        pytest.param(
            {"servers": {"m1": UNREACHABLE}},
            {},
            {},
            ["API server of m1"],
            id="API server of an excluded host unreachable",
        ),
        pytest.param(
            {"servers": {"m1": UNREACHABLE}},
            {},
            {"m1": observed_unit("kube-apiserver", active="activating")},
            [],
            id="crashing API server, which the upgrade restarts",
        ),
        pytest.param(
            {"servers": {"m1": UNREACHABLE, "m2": UNREACHABLE}},
            {},
            {"m1": observed_unit("kube-apiserver", active="failed"), "m2": observed_unit("kube-apiserver")},
            ["API server of m1", "API server of m2"],
            id="two API servers unreachable",
        ),
        pytest.param({"nodes": [NOT_READY]}, {}, {"w1": observed_unit("kubelet")}, ["node w1"], id="node not ready"),
        pytest.param(
            {"nodes": [NOT_READY]},
            {},
            {"w1": observed_unit("kubelet", replaced="abc")},
            [],
            id="node not ready after an interrupted run",
        ),
        pytest.param(
            {"nodes": [NOT_READY]},
            {},
            {"w1": observed_unit("containerd", active="failed")},
            [],
            id="node not ready because containerd failed",
        ),
        pytest.param({"nodes": [NOT_READY]}, {}, {}, [], id="node of an excluded host not ready"),
        pytest.param(
            {},
            {"members": [{"name": "m1", "id": "1", "healthy": False, "cause": "no"}]},
            {"m1": observed_unit("etcd")},
            ["member m1"],
            id="unhealthy etcd member",
        ),
        pytest.param(
            {"servers": {"m1": UNREACHABLE}, "nodes": [NOT_READY | {"name": "m1"}]},
            {"members": [{"name": "m1", "id": "1", "healthy": False, "cause": "no"}]},
            {"m1": {"components": {}}},
            [],
            id="master that is empty again, which the upgrade installs",
        ),
        pytest.param({}, {"alarms": [{"alarm": "NOSPACE", "member": "1"}]}, {}, ["NOSPACE"], id="alarm of etcd"),
    ],
)
def test_health_problems(
    cluster: dict[str, Any], etcd: dict[str, Any], observations: dict[str, Any], words: list[str]
) -> None:
    result = _upgrade.check_health(cluster=cluster, etcd=etcd, observations=observations, upgrades=True)
    assert len(result) == len(words)
    assert [word for word, line in zip(words, result) if word not in line] == []


READY = {"name": "w2", "version": "v1.36.4", "ready": True, "reason": ""}


@pytest.mark.parametrize(
    ("nodes", "run", "upgrades", "refused"),
    [
        pytest.param([NOT_READY, READY], ["w1", "w2"], False, True, id="another node is ready"),
        pytest.param([NOT_READY, READY], ["w1"], False, False, id="run limited to this node"),
        pytest.param([NOT_READY], ["w1"], False, False, id="no node is ready"),
        pytest.param([NOT_READY], ["w1"], True, True, id="no node is ready, upgrade of Kubernetes or etcd"),
    ],
)
def test_node_that_is_not_ready_may_get_another_version_of_its_components(
    nodes: list[dict[str, Any]], run: list[str], *, upgrades: bool, refused: bool
) -> None:
    observations = {name: observed_unit("kubelet") for name in run}
    result = _upgrade.check_health(cluster={"nodes": nodes}, etcd={}, observations=observations, upgrades=upgrades)
    assert [line.partition(":")[0] for line in result] == (["The node w1 is not ready"] if refused else [])


@pytest.mark.parametrize(
    ("target", "active", "refused"),
    [
        pytest.param("3.6.16", "failed", True, id="downgrade with a stopped member"),
        pytest.param("3.6.16", "active", False, id="downgrade with all members running"),
        pytest.param("3.7.3", "failed", False, id="same version"),
    ],
)
def test_downgrade_of_etcd_needs_all_members(target: str, active: str, *, refused: bool) -> None:
    running = {"m1": {"etcd": "3.7.3"}, "m2": {"etcd": "3.7.3"}}
    result = _upgrade.check_etcd_downgrade(
        running, etcd=target, observations={"m1": observed_unit("etcd"), "m2": observed_unit("etcd", active=active)}
    )
    assert [line.split(",")[0] for line in result] == (["The etcd member on m2 does not run"] if refused else [])


@pytest.mark.parametrize(
    ("cluster", "words"),
    [
        pytest.param(
            {"deprecated": [{"api": "a/v1/b", "removed_release": "1.37"}]},
            ["which 1.37 no longer has"],
            id="API removed in the new version",
        ),
        pytest.param(
            {"deprecated": [{"api": "a/v1/b", "removed_release": "1.40"}]},
            ["which will be removed in 1.40"],
            id="API removed later",
        ),
        pytest.param(
            {"deprecated": [{"api": "a/v1/b", "removed_release": ""}]}, ["which is deprecated"], id="deprecated API"
        ),
        pytest.param(
            {"webhooks": ["gate of guard (Service a/b)"]}, ["webhook gate of guard"], id="fail-closed webhook"
        ),
        pytest.param(
            {"blocked_pods": [{"node": "w1", "pod": "a/b", "cause": "budget"}]},
            ["Pod a/b on w1"],
            id="exhausted PodDisruptionBudget",
        ),
        pytest.param(
            {"blocked_pods": [{"node": "w9", "pod": "a/b", "cause": "budget"}]},
            [],
            id="exhausted PodDisruptionBudget of another host",
        ),
        pytest.param({"unread": ["leaders: HTTP 403"]}, ["leaders: HTTP 403"], id="state that could not be read"),
        pytest.param({}, [], id="no warning"),
    ],
)
def test_warnings(cluster: dict[str, Any], words: list[str]) -> None:
    result = _upgrade.find_warnings(
        {"m1": {"etcd": "3.6.16"}}, kubernetes=DEFAULT, etcd="3.7.3", cluster=cluster, hosts={"w1"}
    )
    assert len(result) == len(words)
    assert [word for word, line in zip(words, result) if word not in line] == []


def test_warning_if_a_newer_patch_release_is_known() -> None:
    result = _upgrade.find_warnings({}, kubernetes="1.37.0", etcd="3.7.3", cluster={}, hosts=set())
    assert result == [f"Kubernetes 1.37.0 is older than {DEFAULT}, the default patch version of this collection."]


@pytest.mark.parametrize(
    ("problems", "other_minors", "expected"),
    [
        pytest.param([], [], [], id="no warning"),
        pytest.param(
            ["a."], [], ["The versions cannot change to Kubernetes 1.37.1 and etcd 3.7.3:", "a."], id="problem"
        ),
        pytest.param([], ["b."], ["The inventory wants another minor version", "b."], id="other minor version"),
        pytest.param(["a."], ["b."], ["The versions cannot change", "a.", "The inventory wants", "b."], id="both"),
    ],
)
def test_errors(problems: list[str], other_minors: list[str], expected: list[str]) -> None:
    result = _upgrade.format_errors(problems, other_minors, kubernetes="1.37.1", etcd="3.7.3")
    assert len(result) == len(expected)
    assert all(line.startswith(start) for line, start in zip(result, expected))


def events_member(state):
    return {"m1": {"components": {"etcd-events": {"unit": {"active": state}}}}}


@pytest.mark.parametrize(
    ("causes", "state", "wanted", "repairs"),
    [
        (["500", "500"], "active", False, True),
        (["500", "500"], "failed", True, True),
        (["500", "500"], "active", True, False),
        (["500", ""], "failed", False, False),
    ],
)
def test_lost_etcd_for_events_can_be_repaired_during_an_upgrade(causes, state, wanted, repairs):
    cluster = {"servers": {f"m{number}": {"cause": cause} for number, cause in enumerate(causes, 1)}}
    assert _upgrade.is_api_repair(cluster, events_member(state), wants_events=wanted) is repairs
    assert not _upgrade.is_api_repair(cluster, {"m1": {"components": {}}}, wants_events=wanted)


def test_etcd_for_events_changes_its_minor_version_like_the_other():
    running = {"m2": {"etcd": "3.6.16", "etcd-events": "3.7.3"}}
    (stopped,) = _upgrade.check_etcd_downgrade(running, etcd="3.6.16", observations=events_member("failed"))
    (other,) = _upgrade.describe_minor_changes(running, kubernetes="1.37.1", etcd="3.6.16")
    assert "etcd-events member on m1 does not run" in stopped
    assert "etcd-events 3.7.3 runs" in other
