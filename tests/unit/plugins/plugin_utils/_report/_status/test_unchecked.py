"""What status has not looked at is never healthy, and neither is a category whose fault has its cause elsewhere."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, Finding
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import ProbeResult, Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _page, _parse, _report
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import ApiServerState
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category

from .examples import DAY, MASTERS, NOW, UNREACHABLE, facts, host

NO_API = {"servers": dict.fromkeys(MASTERS, ApiServerState("", "unknown ca")), "nodes": {}, "addons": ()}
NO_MASTER = {"problem": "no master is reachable", "servers": {}, "nodes": {}, "addons": ()}
NO_ETCD = {"problem": "no certificate", "members": ()}
SINCE = "2027-01-15T07:00:00Z"
LOST = {"udp": "no answer", "tcp": ""}
NO_DNS = {
    "servers": ["10.96.0.10"],
    "wildcards": [],
    "name_servers": [],
    "name": "kubernetes",
    "host": LOST,
    "pods": LOST,
}
NO_FLANNEL = {"units": {**host(["node", "containerd"]).units, "flanneld": "failed"}}


def build(*, limit=None, **changes):
    cluster = facts(**changes)
    if limit:
        cluster = dataclasses.replace(cluster, hosts={name: cluster.hosts[name] for name in limit})
    return _report.build_report(cluster)


def list_healthy(report):
    return {category for category, state in report["categories"].items() if state == "healthy"}


def outdated(category):
    return (Finding(ERROR, "It is old", "Get the right pki", category=category),)


def found(**symptoms):
    return {"symptoms": {probe: ProbeResult((symptom,)) for probe, symptom in symptoms.items()}}


@pytest.mark.parametrize(
    ("changes", "category", "remedy"),
    [
        pytest.param(
            {"api": NO_API, "outdated": outdated(Category.OTHER_AUTHORITIES)},
            "api",
            "Get the right pki",
            id="other CAs",
        ),
        pytest.param({"api": NO_MASTER, "limit": ["w1"]}, "api", "--unit=kube-apiserver --lines=50'", id="limit"),
        pytest.param(
            {"api": NO_MASTER, "limit": ["w1"], "wanted": {"masters": ["m1"], "maintenance": {"m1": SINCE}}},
            "api",
            "--unit=kube-apiserver --lines=50'",
            id="the only master is off for maintenance",
        ),
        pytest.param(
            {"api": NO_API, "limit": ["w1"], "wanted": {"masters": ["m1"], "maintenance": {"m1": SINCE}}},
            "api",
            "--unit=kube-apiserver --lines=50'",
            id="its API server is stopped for maintenance",
        ),
        pytest.param({"api": {"unread": ("/api/v1/nodes: timed out",)}}, "nodes", "readyz?verbose'", id="list"),
        pytest.param(
            {"api": {"symptoms": {"dns": ProbeResult(failure="timed out")}}}, "dns", "readyz?verbose'", id="probe"
        ),
        pytest.param({"etcd": NO_ETCD}, "etcd", "--unit=etcd --lines=50'", id="etcd"),
    ],
)
def test_run_that_cannot_ask_fails_and_names_the_remedy(changes, category, remedy):
    report = build(**changes)
    [finding] = [one for one in report["findings"] if one["state"] == "broken"]
    assert report["state"] == "broken"
    assert finding["command"].endswith(remedy)
    assert category not in list_healthy(report)


def test_pki_that_cannot_sign_is_blamed_and_not_the_api_servers():
    api = _parse.parse_api({"failed": True, "msg": "the passphrase is wrong", "executions": 0}, hosts={})
    report = _report.build_report(dataclasses.replace(facts(), api=api))
    [finding] = report["findings"]
    assert (report["state"], finding["category"], report["categories"]["api"]) == ("broken", "keys", "unknown")
    assert "pki_passphrase" in finding["what"]
    assert {entry["state"] for entry in report["hosts"]} == {"unknown"}


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({"outdated": outdated(Category.LOST_CLUSTER)}, id="lost"),
        pytest.param({"hosts": {name: {"units": {}} for name in facts().hosts}}, id="not built"),
    ],
)
def test_nothing_is_healthy_without_a_cluster(changes):
    assert list_healthy(build(**changes)) == set()


@pytest.mark.parametrize(
    "changes", [{"limit": [*MASTERS, "w1", "w2"]}, {"hosts": {"w3": UNREACHABLE}}], ids=["limit", "no SSH"]
)
def test_host_that_was_not_observed_is_named(changes):
    report = build(**changes)
    assert report["state"] != "broken"
    assert list_healthy(report) == {"api", "etcd", "nodes", "admission", "workloads", "keys", "backups", "inventory"}
    assert [entry["name"] for entry in report["hosts"] if entry["state"] != "healthy"] == ["w3"]
    assert "not checked: network, DNS, load balancers, certificates, versions; the units and files on w3" in (
        _page.render_page(report)
    )


def test_cas_of_an_outdated_pki_are_not_those_of_the_cluster():
    assert build(outdated=outdated(Category.OLDER_KEYS))["categories"]["certificates"] == "unknown"


@pytest.mark.parametrize(
    "changes",
    [{"hosts": {"m1": {"policies": ("kube-system/dns",)}}}, {"hosts": {}, "limit": ["w1"]}],
    ids=["policy", "policies are unknown"],
)
def test_lookup_that_may_be_blocked_on_purpose_is_neither_a_fault_nor_healthy(changes):
    report = build(**{**changes, "hosts": {**changes["hosts"], "w1": {"dns": NO_DNS}}})
    assert report["categories"]["dns"] == "unknown"
    assert any(entry["what"].startswith("DNS on w1") for entry in report["unchecked"])


@pytest.mark.parametrize(
    ("changes", "category"),
    [
        pytest.param({"hosts": {"w1": {**NO_FLANNEL, "dns": NO_DNS}}}, "dns", id="DNS without a network"),
        pytest.param(
            {"hosts": {"w1": NO_FLANNEL}, "api": found(sandboxes=Symptom("a/b", "no address", True, node="w1"))},
            "workloads",
            id="sandboxes without a network",
        ),
        pytest.param(
            {"api": found(pod_creation=Symptom("m1", "no", True), controllers=Symptom("a/b", "a webhook fails"))},
            "workloads",
            id="pods that admission refuses",
        ),
        pytest.param(
            {"hosts": {"w1": {**NO_FLANNEL, "lost_address": "192.0.2.99"}}}, "network", id="flannel at a new address"
        ),
        pytest.param({"etcd": {"alarms": ("NOSPACE",)}}, "api", id="API that cannot write"),
    ],
)
def test_effect_has_no_finding_of_its_own_but_is_not_healthy(changes, category):
    report = build(**changes)
    assert [finding["category"] != category for finding in report["findings"]] == [True]
    assert report["categories"][category] in ("warning", "broken")


def test_what_is_down_for_maintenance_is_a_warning():
    report = build(
        limit=["m1", "m2", "w1", "w2", "w3"],
        wanted={"maintenance": {"m3": SINCE}},
        members={"m3": {"healthy": False}},
        servers={"m3": "no answer"},
        nodes={"m3": {"ready": False, "cordoned": True}},
    )
    others = {category: state for category, state in report["categories"].items() if state != "healthy"}
    assert (report["state"], others) == ("warning", dict.fromkeys(("api", "etcd", "nodes", "hosts"), "warning"))


NO_FILES = {"snapshot": 0.0, "hosts": {"m1": {"snapshot": NOW - 60}}}
NO_RECORDS = {"has_records": False, "backup": 0.0}


@pytest.mark.parametrize(
    ("changes", "state", "words"),
    [
        pytest.param({**NO_FILES, "backup": 0.0}, "warning", "there is no backup", id="there is none"),
        pytest.param(NO_FILES, "unknown", "not on this control node", id="a colleague has it"),
        pytest.param({"snapshot": NOW - DAY}, "unknown", "not on this control node", id="a colleague has a newer one"),
        pytest.param({**NO_FILES, **NO_RECORDS}, "warning", "this control node has no backup.", id="nobody tells"),
        pytest.param(
            {**NO_RECORDS, "snapshot_with_keys": NOW - 9 * DAY},
            "warning",
            "this control node has no backup of the last 9 days",
            id="nobody tells of a newer one",
        ),
        pytest.param({**NO_RECORDS, "snapshot_with_keys": NOW - DAY}, "unknown", "drills", id="only the files tell"),
    ],
)
def test_no_backup_here_is_not_no_backup_at_all(changes, state, words):
    report = build(**changes)
    entry = (report["findings"] or report["unchecked"])[0]
    assert (report["categories"]["backups"], words in entry["what"]) == (state, True), entry
