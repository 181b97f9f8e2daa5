"""The filters upgrade_summary and failure_report, with variables of hosts."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.filter import failure_report, upgrade_summary

TOPOLOGY: dict[str, Any] = {
    "run": "7",
    "hosts": {"m1": {}, "w1": {}},
    "masters": ["m1"],
    "versions": {"kubernetes": "1.37.1", "etcd": "3.7.3"},
}


def host(name: str, *, version: str = "1.36.4", run: str = "7", **variables: Any) -> dict[str, Any]:
    unit = {"program": f"/opt/quorate/kubernetes/{version}/kubelet", "active": "active"}
    observation = {
        "run": run,
        "platform": {"hostname": f"{name}.example.com"},
        "components": {"kubelet": {"unit": unit}},
    }
    return {"ansible_facts": {"host_observation": {**observation, **variables.pop("observed", {})}}, **variables}


def test_summary() -> None:
    hosts = {"m1": host("m1"), "w1": host("w1", observed={"restarts": {"kubelet": {"at": 5.0, "seconds": 1.5}}})}
    result = upgrade_summary.upgrade_summary(TOPOLOGY, hosts)
    assert result["restarts"] == [{"host": "w1", "component": "kubelet", "at": 5.0, "seconds": 1.5}]
    assert result["lines"] == ["kubelet: restarted on w1; not ready for 1.5 s at most (w1), 1 at a time"]


def test_failure_report_ends_with_the_command_to_resume_with() -> None:
    hosts = {"m1": {"cluster_topology": TOPOLOGY, "ansible_failed_result": {"msg": "no room"}}}
    text = failure_report.failure_report(["m1"], hosts)
    assert "m1: no room" in text
    assert "restarted" not in text
    assert text.splitlines()[-1].startswith("  ansible-playbook")


def test_failure_report_has_the_cause_of_a_failed_loop() -> None:
    result = {"msg": "One or more items failed", "results": [{"msg": "fine"}, {"msg": "no room", "failed": True}]}
    hosts = {"m1": {"cluster_topology": TOPOLOGY, "ansible_failed_result": result}}
    assert "m1: no room" in failure_report.failure_report(["m1"], hosts)


def test_failure_report_lists_earlier_restarts() -> None:
    failed: dict[str, Any] = {"cluster_topology": TOPOLOGY, "ansible_failed_result": {"msg": "no room"}}
    hosts = {
        "m1": host("m1", observed={"restarts": {"kubelet": {"at": 5.0, "seconds": 1.5}}}),
        "w1": host("w1", **failed),
    }
    assert (
        "\n  kubelet: restarted on m1; not ready for 1.5 s at most (m1), 1 at a time\n"
        in failure_report.failure_report(["w1"], hosts)
    )
