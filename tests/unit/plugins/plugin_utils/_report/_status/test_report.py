"""The report as data, and as text for a terminal."""

from __future__ import annotations

import dataclasses
import json
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._command import Commands
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _report, _text
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import (
    CertificateExpiry,
    DrillState,
    StatusSettings,
    SystemWorkload,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._timers import Timers

from .examples import DAY, NOW, UNREACHABLE, facts

BROKEN: dict[str, Any] = {
    "workers": 12,
    "hosts": {"m3": UNREACHABLE, "w4": {"certificates": (CertificateExpiry("kubelet", NOW + 21.5 * DAY),)}},
    "members": {"m3": {"healthy": False}},
    "servers": {"m3": "no answer"},
    "nodes": {"m3": {"ready": False, "since": NOW - 7500}},
}


def text(**changes: Any) -> list[str]:
    return [line for _state, line in _text.format_lines(_report.build_report(facts(**changes)), commands=Commands())]


def test_healthy_cluster_needs_five_lines() -> None:
    assert text(drill=DrillState(NOW - DAY, "20270114T000000Z.db", NOW - DAY), timers=Timers("renew", "save")) == [
        "HEALTHY  production  1.37.1  3 masters, 3 workers",
        "√ API, etcd, nodes, network, DNS, admission, workloads, load balancers, certificates, keys, backups, versions, hosts, inventory",
        "  Certificates: valid until 2027-08-03 08:00 UTC; the timer renew renews them",
        "  Backups: the timer save makes them",
        "  Last passed drill: 2027-01-14 08:00 UTC, with 20270114T000000Z.db",
    ]


@pytest.mark.parametrize(
    ("drill", "days", "expected"),
    [
        pytest.param(DrillState(), 30, [], id="none"),
        pytest.param(DrillState(NOW - 29 * DAY, "a.db", NOW - 29 * DAY), 30, [], id="passed"),
        pytest.param(
            DrillState(NOW - 31 * DAY, "a.db", NOW - 31 * DAY), 30, ["no drill has passed for 31 days"], id="old"
        ),
        pytest.param(DrillState(NOW - 31 * DAY, "a.db", NOW - 31 * DAY), 0, [], id="old, without a limit"),
        pytest.param(
            DrillState(NOW - DAY, "a.db", NOW - 60),
            0,
            ["the last drill has failed, or has not ended"],
            id="failed after a pass",
        ),
        pytest.param(
            DrillState(begun=NOW - 60), 30, ["the last drill has failed, or has not ended"], id="the first has failed"
        ),
    ],
)
def test_drill_warns_only_if_it_has_failed_or_is_old(drill: DrillState, days: int, expected: list[str]) -> None:
    report = _report.build_report(facts(drill=drill, settings=StatusSettings(drill_days=days)))
    assert [one["what"] for one in report["findings"]] == expected
    assert report["state"] == report["categories"]["backups"] == ("warning" if expected else "healthy")
    assert (report["last_passed_drill"] or {}).get("snapshot", "") == drill.snapshot


def test_problems_come_with_commands() -> None:
    assert text(**BROKEN)[1:] == [
        f"{_text.SYMBOLS['broken']} etcd          m3 is unreachable; no further member may fail (for 2 h)",
        "                try: ansible m3 -m shell -a 'systemctl --failed'",
        "‼ certificates  w4: the certificate of kubelet expires in 21 days",
        "                try: ansible-playbook quorate.kubernetes.renew_certificates",
        "√ admission, workloads, backups, inventory",
        "? not checked: network, DNS, load balancers, keys, versions; the units and files on m3",
        "  Certificates: valid until 2027-02-05 20:00 UTC; no timer on this control node renews them: "
        "ansible-playbook quorate.kubernetes.schedule_renewal --become",
        "  Backups: this control node makes none by itself. To schedule them: ansible-playbook quorate.kubernetes.schedule_backup --become",
        "  Last passed drill: none is known. To test the latest backup: ansible-playbook quorate.kubernetes.drill",
    ]


def test_data_is_stable() -> None:
    """Programs of users read status.json. roles/status/README.md#the-format-of-statusjson lists its keys."""
    report = json.loads(json.dumps(_report.build_report(facts(**BROKEN)), allow_nan=False))
    assert report["state"] == "broken"
    assert report["findings"][0] == {
        "check": "hosts",
        "state": "broken",
        "category": "etcd",
        "also": ["api", "nodes"],
        "what": "m3 is unreachable; no further member may fail",
        "hosts": ["m3"],
        "since": "2027-01-15T05:55:00Z",
        "command": "ansible m3 -m shell -a 'systemctl --failed'",
    }
    hosts = {host["name"]: host for host in report["hosts"]}
    assert hosts["m1"] == {
        "name": "m1",
        "zone": "a",
        "roles": ["etcd", "master"],
        "state": "healthy",
        "version": "1.37.1",
        "leads_etcd": True,
    }
    assert (hosts["m3"]["state"], hosts["w4"]["state"]) == ("broken", "warning")
    assert (report["etcd"]["leader"], report["etcd"]["may_fail"], len(report["etcd"]["members"])) == ("m1", 0, 3)
    assert report["next_certificate"] == {"expires": "2027-02-05T20:00:00Z", "host": "w4", "component": "kubelet"}
    assert report["last_snapshot"] == "2027-01-15T07:00:00Z"
    assert report["timers"] == {"renewal": None, "backup": None, "upload": None}


@pytest.mark.parametrize(
    ("seconds", "words"),
    [
        pytest.param(59, "", id="less than a minute"),
        pytest.param(5400, "for 90 min", id="minutes"),
        pytest.param(26 * 3600, "for 26 h", id="hours"),
        pytest.param(9 * DAY, "for 9 days", id="days"),
        pytest.param(-5, "", id="clock of a host ahead"),
    ],
)
def test_duration(seconds: float, words: str) -> None:
    report = {"time": _report._format_timestamp(NOW)}
    assert _text.format_duration(report, _report._format_timestamp(NOW - seconds)) == words
    assert _text.format_duration(report, None) == ""


def test_add_on_of_the_inventory_that_is_not_installed():
    """Headlamp of an earlier release has a Deployment, but no record."""
    wanted = {"addons": ["headlamp", "storage", "shop"]}
    api = {
        "addon_records": ("storage",),
        "addons": (SystemWorkload("Deployment", "coredns"), SystemWorkload("Deployment", "headlamp")),
    }
    [found] = _report.build_report(facts(wanted=wanted, api=api))["findings"]
    assert (found["state"], found["category"], found["what"]) == (
        "warning",
        "addons",
        "in the inventory, but not installed: shop",
    )
    assert found["command"].endswith("quorate.kubernetes.site")
    assert "not installed" not in str(
        _report.build_report(facts(wanted=wanted, api={**api, "unread": ("the records",)}))
    )


@pytest.mark.parametrize(
    ("kubeconfig", "command"), [("", "kubectl"), ("my dir/admin", "kubectl --kubeconfig='my dir/admin'")]
)
def test_kubectl_gets_the_kubeconfig_unless_the_shell_has_it(kubeconfig, command) -> None:
    cordoned = facts(nodes={"w1": {"cordoned": True}})
    settings = dataclasses.replace(cordoned.settings, kubeconfig=kubeconfig)
    [finding] = _report.build_report(dataclasses.replace(cordoned, settings=settings))["findings"]
    assert finding["command"] == f"{command} uncordon w1"


def test_stopped_component_is_answered_with_site() -> None:
    [finding] = _report.build_report(facts(hosts={"w1": {"units": {"kubelet": "inactive"}}}))["findings"][:1]
    assert finding["command"] == "ansible-playbook quorate.kubernetes.site"
