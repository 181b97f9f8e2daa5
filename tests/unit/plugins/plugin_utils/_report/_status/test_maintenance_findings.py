"""What status says while a host is out for maintenance."""

from __future__ import annotations

import dataclasses

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state

from .examples import UNREACHABLE, facts

OFF = {
    "members": {"m2": {"healthy": False}},
    "servers": {"m2": "no answer"},
    "nodes": {"m2": {"ready": False, "cordoned": True}},
}


def run_checks(**changes):
    found = facts(wanted={"maintenance": {"m2": "2026-11-21T12:00:00Z"}}, **changes)
    observed = {name: host for name, host in found.hosts.items() if name != "m2"}
    return _findings.run_checks(dataclasses.replace(found, hosts=observed))


def test_master_that_is_off_is_one_warning():
    [finding] = run_checks(**OFF)
    assert (get_state(finding), finding.hosts, finding.since) == ("warning", ("m2",), 1795262400)
    assert finding.what == "m2 is out for maintenance since 2026-11-21 12:00 UTC; no further member may fail"
    assert finding.remedy.endswith("quorate.kubernetes.maintenance -e maintenance_bring_back=m2")


def test_node_that_takes_pods_is_named():
    [finding] = run_checks()
    assert "its node takes pods" in finding.what


def test_another_host_is_still_broken():
    nodes = {**OFF["nodes"], "w1": {"ready": False}}
    findings = run_checks(**{**OFF, "nodes": nodes}, hosts={"w1": UNREACHABLE})
    assert [(get_state(finding), finding.hosts) for finding in findings] == [("broken", ("w1",)), ("warning", ("m2",))]


def test_member_that_is_out_must_stay_on_while_another_is_down():
    findings = run_checks(members={"m3": {"healthy": False}})
    [finding] = [one for one in findings if one.hosts == ("m2",)]
    assert (get_state(finding), "must stay on" in finding.what) == ("broken", True)


def test_master_that_is_out_must_stay_on_while_it_has_the_last_api_server():
    findings = run_checks(servers={"m1": "no answer", "m3": "no answer"})
    [finding] = [one for one in findings if one.hosts == ("m2",)]
    assert (get_state(finding), "must stay on" in finding.what) == ("broken", True)
