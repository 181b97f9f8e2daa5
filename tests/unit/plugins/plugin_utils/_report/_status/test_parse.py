"""Results from hosts, which may be compromised, become facts of known types."""

from __future__ import annotations

import json
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _model, _parse
from tests import observations

from .examples import facts

NASTY = "a\x1b[2J\u202eb\n\t'; rm -rf / #"


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        pytest.param("one\n  line", "one line", id="white space"),
        pytest.param(NASTY, "a[2Jb '; rm -rf / #", id="control characters"),
        pytest.param("x" * 999, "x" * 297 + "...", id="long"),
        pytest.param(["x"], "", id="no text"),
    ],
)
def test_text(value: Any, expected: str) -> None:
    assert _parse.sanitize_text(value) == expected


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        pytest.param("w1.example.com", "w1.example.com", id="usual name"),
        pytest.param("--server=evil", "serverevil", id="option"),
        pytest.param("{{ lookup('pipe', 'id') }}", "lookuppipeid", id="template"),
        pytest.param("$(id)`id`;id", "idididid"[:6], id="shell"),
        pytest.param("", "unnamed", id="empty"),
        pytest.param(None, "unnamed", id="no text"),
    ],
)
def test_names_are_safe_in_commands(value: Any, expected: str) -> None:
    assert _parse.sanitize_name(value) == expected


ANYTHING: list[Any] = [None, 1, "x", [], {}, [1], {"a": 1}, NASTY, 10**400, float("nan")]


@pytest.mark.parametrize("value", ANYTHING, ids=repr)
def test_any_result_is_accepted(value: Any) -> None:
    """No result of a host makes the report fail."""
    keys = ("servers", "nodes", "addons", "unread", "members", "alarms", "quorum", "msg", "cause")
    for result in (value, {**dict.fromkeys(keys, value), "reachable": True}):
        assert isinstance(_parse.parse_api(result, hosts={}), _model.ApiState)
        assert isinstance(_parse.parse_etcd(result), _model.EtcdState)
        assert _parse.parse_host(result, plugin="flannel", wanted={}).problem
    entry = dict.fromkeys(
        ("name", "ready", "reason", "since", "version", "kind", "healthy", "database_size", "database_quota", "alarm"),
        value,
    )
    result = {
        "servers": {"m1": entry},
        "nodes": [entry],
        "addons": [entry],
        "reachable": True,
        "members": [entry],
        "alarms": [entry],
    }
    json.dumps(
        [_parse.parse_api(result, hosts={}).servers["m1"].version, _parse.parse_etcd(result).members[0].size],
        allow_nan=False,
    )


def test_results_of_modules() -> None:
    api = _parse.parse_api(
        {
            "servers": {"m1": {"version": "1.37.1", "cause": ""}, "m2": {"version": "", "cause": "no answer"}},
            "nodes": [
                {
                    "name": "w1",
                    "ready": False,
                    "reason": "x",
                    "since": "2027-01-15T08:00:00Z",
                    "version": "v1.37.1",
                    "cordoned": True,
                }
            ],
            "addons": [{"kind": "DaemonSet", "name": "agent", "reason": ""}],
            "unread": ["pods: forbidden"],
        },
        hosts={},
    )
    assert api.is_ready
    assert api.servers["m2"] == _model.ApiServerState("", "no answer")
    assert api.nodes == {
        "w1": _model.NodeState(ready=False, reason="x", since=1_800_000_000.0, version="1.37.1", cordoned=True)
    }
    assert (api.addons, api.unread) == ((_model.SystemWorkload("DaemonSet", "agent"),), ("pods: forbidden",))
    member = {
        "name": "m1",
        "healthy": True,
        "leader": True,
        "version": "3.7.3",
        "database_size": 5,
        "database_quota": 10,
    }
    etcd = _parse.parse_etcd(
        {"reachable": True, "members": [member], "alarms": [{"alarm": "NOSPACE"}], "quorum": {"spare": 1}}
    )
    assert etcd.members == (_model.MemberState("m1", leader=True, version="3.7.3", size=5.0, quota=10.0),)
    assert (etcd.leader, etcd.alarms, etcd.spare) == ("m1", ("NOSPACE",), 1)


@pytest.mark.parametrize(
    ("timer", "units"),
    [
        pytest.param("inactive", {"kubelet": "active"}, id="service of a timer"),
        pytest.param("activating", {"kubelet": "active"}, id="timer has just started it"),
        pytest.param("failed", {"kubelet": "active", "etcd-snapshot": "failed"}, id="failed service of a timer"),
    ],
)
def test_observation_of_a_host(timer: str, units: dict[str, str]) -> None:
    program = "/opt/quorate/kubernetes/1.37.1/kubelet"
    observed = {
        **observations.ordinary(),
        "components": {
            "kubelet": {"unit": {"active": "active", "static": False, "enabled": True, "program": program}},
            "etcd-snapshot": {"unit": {"active": timer, "static": True, "program": ""}},
        },
        "certificates": {
            "/etc/kubernetes/kubelet/client.crt": {"pem": "damaged"},
            "/etc/etcd/pki/peer.crt": {"pem": None},
        },
        "files": {
            "/etc/kubernetes/kube-apiserver/encryption.yaml": {"digest": "1"},
            "/etc/kubernetes/kube-apiserver/service-account.key": None,
        },
        "reboot": {"reasons": ["kernel"], "planned": False, "rebooted": False, "boot": "1"},
        "space": {"/opt": 7.0, "/etc": 9.0},
        "clock_skew": 1.5,
        "etcd": {"free": 5.0, "snapshot": "20270115T080000Z.db"},
    }
    host = _parse.parse_host({"ansible_facts": {"host_observation": observed}}, plugin="flannel", wanted={})
    assert host == _model.HostState(
        units=units,
        versions={"kubelet": "1.37.1"},
        certificates=(_model.CertificateExpiry("etcd", 0.0), _model.CertificateExpiry("kubelet", 0.0)),
        keys={"encryption": "1"},
        reboot=("kernel",),
        clock_skew=1.5,
        free=5.0,
        snapshot=1_800_000_000.0,
        addresses=("127.0.0.1",),
        lacks_etcd_data=True,
    )


def test_unreachable_host() -> None:
    host = _parse.parse_host({"unreachable": True, "msg": "No route\nto host"}, plugin="flannel", wanted={})
    assert host == _model.HostState(problem="No route to host", unreachable=True)


def test_example_is_healthy() -> None:
    assert facts().api.is_ready


def test_nodes_have_their_name_of_the_inventory() -> None:
    result = {"servers": {}, "nodes": [{"name": "worker-1"}, {"name": "other"}]}
    assert list(_parse.parse_api(result, hosts={"worker-1": "Worker_1"}).nodes) == ["Worker_1", "other"]


def test_what_was_taken_from_a_host() -> None:
    unit = {"active": "active", "static": False, "enabled": False, "program": ""}
    observed = {
        **observations.ordinary("192.0.2.1", cni={"path": "/etc/cni/net.d/05-other.conf", "types": ["bridge"]}),
        "components": {
            "flanneld": {
                "unit": unit,
                "altered": ["/etc/a", "/etc/b"],
                "drift": ["the interface\x1b is down"],
                "effects": {"the interface\x1b is down": _effects.CUT_OFF},
            }
        },
        "files": {"/etc/a": None, "/etc/b": {"digest": "1"}},
        "missing_artifacts": ["/opt/c", "/opt/former/c"],
        "pod_network": {"subnet": "10.244.1.0/24", "stale": "", "silent": ["10.244.2.0/24"], "confined": False},
        "certificates": {},
        "reboot": None,
        "space": {},
    }
    host = _parse.parse_host(
        {"ansible_facts": {"host_observation": observed}},
        plugin="flannel",
        wanted={"address": "192.0.2.1", "kinds": ["node"], "expects": {"programs_directory": "/opt"}},
        binary_directories=["/opt"],
    )
    assert (host.drift, host.subnet, host.silent) == (
        (("flanneld", ("the interface is down", _effects.CUT_OFF)),),
        "10.244.1.0/24",
        ("10.244.2.0/24",),
    )
    assert [one.split()[:3] for one in host.damage] == [
        ["/etc/a", "is", "missing"],
        ["/etc/b", "was", "changed"],
        ["flanneld", "is", "disabled,"],
        ["/opt/c", "is", "missing"],
    ]
    assert ["05-other.conf" in one for one in host.obstacles] == [True]
