"""The summary at the end of a playbook."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files._journal import (
    CLUSTER,
    CONTROL_NODE,
    Change,
    Task,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _summary

FLAG = "changed: flag --v"
SYSTEM = ("w1", "system", "packages and firewall")


def component(host, name, action, **more):
    return Change(host, "component", name, action, **more)


def task(host, name, **more):
    return Change(host, "task", name, "module", task=Task(name=name), **more)


@pytest.mark.parametrize(
    ("changes", "given", "lines"),
    [
        pytest.param(
            [
                Change("w1", "certificate", "/a.crt", "renew"),
                *(component(host, "kubelet", "restart", reason=FLAG) for host in ("w2", "w1")),
            ],
            {},
            [f"w1, w2: restart kubelet ({FLAG})", "w1: renew certificate /a.crt"],
            id="hosts share a line, and restarts come first",
        ),
        pytest.param(
            [
                *(Change(host, "certificate", "/a.crt", "make") for host in ("m1", "m2")),
                *(component("m2", name, action) for name in ("etcd", "kubelet") for action in ("start", "update")),
            ],
            {"new": {"m2"}},
            ["m1: make certificate /a.crt", "m2 (new): start etcd, kubelet"],
            id="a new host is one line",
        ),
        pytest.param(
            [component("m1", "etcd", "restart"), component("m1", "flanneld", "start")],
            {"new": {"m1"}},
            ["m1: restart etcd", "m1: start flanneld"],
            id="an adopted host is not new",
        ),
        pytest.param(
            [component("m1", name, "restart") for name in ("kube-scheduler", "kube-controller-manager")],
            {},
            ["m1: restart kube-controller-manager, kube-scheduler"],
            id="the order of restarts does not depend on the leaders",
        ),
        pytest.param(
            [component("w1", "kubelet", "restart"), component("w1", "flanneld", "start")],
            {"new": {"w1"}},
            ["w1: restart kubelet", "w1: start flanneld"],
            id="an adopted host is not new",
        ),
        pytest.param(
            [task("w1", "Reset the host")],
            {"new": {"w1"}},
            ["w1: reset the host"],
            id="an empty host that is not built",
        ),
        pytest.param(
            [Change(CLUSTER, "object", f"Role {one}", "apply") for one in "abcd"],
            {},
            ["cluster: apply 4 objects"],
            id="many",
        ),
        pytest.param(
            [Change(CLUSTER, "authority", one, "cross_sign") for one in "ab"],
            {},
            ["cluster: cross sign CAs a, b"],
            id="CAs",
        ),
        pytest.param(
            [task(CONTROL_NODE, "Compare", details=["send it"])],
            {},
            ["control node: send it"],
            id="the plan of a local action",
        ),
        pytest.param(
            [task("w1", "Install", implied_by=[SYSTEM]), Change(*SYSTEM, "prepare")],
            {},
            ["w1: prepare packages and firewall"],
            id="means",
        ),
        pytest.param(
            [component("w1", "kubelet", "restart", reason="a\nm1: \x1b[2Jb")],
            {},
            ["w1: restart kubelet (a m1: [2Jb)"],
            id="lie",
        ),
    ],
)
def test_changes(changes, given, lines):
    assert _summary.format_summary(_summary.Run(changes, **given))[1:] == [f"  {line}" for line in lines]


def test_run_without_changes_is_one_line():
    assert _summary.format_summary(_summary.Run()) == ["No changes."]


def test_changes_of_a_failed_host_are_not_claimed():
    lines = _summary.format_summary(_summary.Run([component("w1", "kubelet", "start")], left_out=["w1"], lost=["w2"]))
    assert [line.rpartition(": ")[2] for line in lines] == [
        "No changes on the hosts that the run has compared.",
        "w1",
        "w2",
    ]


def test_only_restarts_have_a_downtime():
    changes = [component("m1", "etcd", "restart", downtime=(1.0, 2.5)), component("m1", "kubelet", "start")]
    assert _summary.format_summary(_summary.Run(changes))[-2:] == [
        "Downtime:",
        "  etcd: restarted on m1; not ready for 2.5 s at most (m1), 1 at a time",
    ]


def test_length_does_not_depend_on_the_hosts():
    hosts = [f"w{number}" for number in range(2000)]
    changes = [component(host, "kubelet", "restart", reason=f"changed: /{host}", downtime=(1.0, 1.0)) for host in hosts]
    changes += [Change(host, "file", f"/{host}", "write") for host in hosts]
    lines = _summary.format_summary(_summary.Run(changes))
    assert len(lines) < 50
    assert max(map(len, lines)) < 200
    assert lines[3].endswith("more: restart kubelet (various reasons)")


@pytest.mark.parametrize("file", ["record.yml", "finish.yml"])
def test_record_of_a_reboot_is_shown_only_if_nothing_else_has_changed(file):
    path = Path(__file__).resolve().parents[5] / "roles/reboot/tasks" / file
    name = yaml.safe_load(path.read_text())[-1]["name"]
    changes = [task("w1", name), task("w1", "Reboot the host"), task("w2", name)]
    assert _summary.format_changes(_summary.Run(changes)) == ["  w1: reboot the host", f"  w2: {name.lower()}"]


def test_bookkeeping_tasks_exist():
    files = Path(_summary.__file__).parents[3].glob("roles/reboot/tasks/*.yml")
    text = "".join(file.read_text() for file in files)
    assert [name for name in _summary.BOOKKEEPING_TASKS if f"name: {name}\n" not in text] == []


@pytest.mark.parametrize(
    ("change", "masters", "members", "is_down"),
    [
        pytest.param(component("m1", "kube-apiserver", "restart"), "m1", "e1 e2 e3", True, id="only API server"),
        pytest.param(component("m1", "kube-apiserver", "restart"), "m1 m2", "e1", False, id="one of two API servers"),
        pytest.param(component("m1", "kube-apiserver", "start"), "m1", "m1", False, id="new cluster"),
        pytest.param(component("m1", "kubelet", "restart"), "m1", "m1", False, id="kubelet"),
        pytest.param(component("e1", "etcd", "restart"), "m1 m2", "e1 e2", True, id="one of two members"),
        pytest.param(component("e1", "etcd", "restart"), "m1", "e1 e2 e3", False, id="one of three members"),
        pytest.param(task("m1", _summary.REBOOT_TASK), "m1", "e1 e2 e3", True, id="reboot of the only master"),
        pytest.param(task("w1", _summary.REBOOT_TASK), "m1", "m1", False, id="reboot of a worker"),
    ],
)
def test_preview_says_when_the_api_will_be_down(change, masters, members, is_down):
    run = _summary.Run([change], is_check=True, masters=masters.split(), members=members.split())
    assert any("API will be down" in line for line in _summary.format_summary(run)) == is_down


def test_reboot_is_the_task_that_the_summary_knows():
    tasks = (Path(__file__).resolve().parents[5] / "roles/reboot/tasks/reboot.yml").read_text()
    assert yaml.safe_load(tasks)[0]["block"][0]["name"] == _summary.REBOOT_TASK


def test_change_in_the_cluster_names_its_object():
    change = task(CLUSTER, "Give the user the role", details=["create the RoleBinding shop/anna for the role edit"])
    assert _summary.format_changes(_summary.Run([change])) == [f"  cluster: {change.details[0]}"]
