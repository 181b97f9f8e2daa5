"""What a run prints about its stages, about long tasks, and at its end."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _contact
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._contact_causes import ContactFailure
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _run_report
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._run_report import Failure, Started

ETCD = "/playbooks/stages/etcd.yml"
NODES = "/playbooks/stages/nodes.yml"
HEAL = "/playbooks/heal.yml"
DRAIN = [Started(task="Drain the node", host="w1", at=100.0), Started(task="Drain the node", host="w2", at=103.0)]
OTHER = Started(task="Restart etcd", host="m1", at=90.0)
MASTERS = ("m1", "m2", "m3")
NEXT = "Next: remove the cause, then run the same command again."


@pytest.mark.parametrize(
    ("paths", "stages"),
    [
        pytest.param([], [], id="no plays"),
        pytest.param([ETCD, ETCD, NODES], ["[1/2]", "[1/2]", "[2/2]"], id="one stage for a file of stages"),
        pytest.param([HEAL, HEAL], ["[1/2]", "[2/2]"], id="one stage for each play of a playbook"),
        pytest.param([NODES, ETCD, NODES], ["[1/3]", "[2/3]", "[3/3]"], id="never goes back"),
    ],
)
def test_stages(paths: list[str], stages: list[str]) -> None:
    assert [str(stage) for stage in _run_report.number_stages(paths)] == stages


@pytest.mark.parametrize(
    ("hosts", "done", "total", "line"),
    [
        pytest.param(MASTERS, 0, 3, "Restart: m1, m2, m3 (after 1 min 5 s)", id="all hosts together"),
        pytest.param(["m2"], 1, 3, "Restart, 2 of 3: m2 (after 1 min 5 s)", id="one at a time"),
        pytest.param(["w4", "w5"], 3, 9, "Restart, 4-5 of 9: w4, w5 (after 1 min 5 s)", id="batch"),
        pytest.param(
            [f"w{number}" for number in range(1, 10)],
            0,
            9,
            "Restart: w1, w2, w3, w4 and 5 more (after 1 min 5 s)",
            id="many hosts",
        ),
    ],
)
def test_start_of_a_play(hosts: Sequence[str], done: int, total: int, line: str) -> None:
    assert _run_report.describe_start("Restart", hosts=hosts, done=done, total=total, seconds=65.2) == line


@pytest.mark.parametrize(
    ("running", "since", "now", "lines"),
    [
        pytest.param([], 100.0, 200.0, [], id="no running task"),
        pytest.param(DRAIN, 110.0, 119.9, [], id="before the interval"),
        pytest.param(
            DRAIN,
            119.0,
            121.0,
            ["Still running after 21 s on w1, w2: Drain the node"],
            id="one line for all hosts of a task",
        ),
        pytest.param(DRAIN, 121.0, 122.0, [], id="already reported"),
        pytest.param(
            DRAIN, 139.0, 141.0, ["Still running after 41 s on w1, w2: Drain the node"], id="after another interval"
        ),
        pytest.param(
            [*DRAIN, OTHER],
            109.0,
            121.0,
            ["Still running after 21 s on w1, w2: Drain the node", "Still running after 31 s on m1: Restart etcd"],
            id="two tasks",
        ),
        pytest.param(DRAIN, 50.0, 101.0, [], id="started recently"),
    ],
)
def test_long_tasks(running: list[Started], since: float, now: float, lines: list[str]) -> None:
    assert _run_report.describe_long_tasks(running, since=since, now=now, interval=20.0) == lines


@pytest.mark.parametrize(
    ("result", "message"),
    [
        pytest.param({"msg": "no space"}, "no space", id="task"),
        pytest.param(
            {"msg": "All items", "results": [{"msg": "fine"}, {"msg": "no space", "failed": True}]},
            "no space",
            id="first failed item",
        ),
        pytest.param(
            {"msg": "All items", "results": [{"msg": "no route", "unreachable": True}]},
            "no route",
            id="unreachable item",
        ),
        pytest.param({"msg": "exit code 1", "stderr": "no space"}, "exit code 1\nno space", id="command"),
        pytest.param({"censored": "hidden by no_log"}, "hidden by no_log", id="secret"),
        pytest.param({"msg": "", "results": "none"}, "There is no message.", id="nothing"),
    ],
)
def test_message(result: Mapping[str, Any], message: str) -> None:
    assert _run_report.extract_message(result) == message


@pytest.mark.parametrize(
    ("done", "failures", "lines"),
    [
        pytest.param(
            ["  m1: restart etcd"],
            [
                Failure("m2", "Restart etcd", "It did not become ready.\n\tlast line\x1b[2J\r\n"),
                Failure("m3", "Other", "Another"),
            ],
            [
                'The run failed after 2 s on m2, in the task "Restart etcd":',
                "  It did not become ready.",
                "          last line[2J",
                'It also failed on m3, in the task "Other":',
                "  Another",
                "Changes before the failure:",
                "  m1: restart etcd",
                NEXT,
            ],
            id="first message without control characters",
        ),
        pytest.param(
            [],
            [Failure("m2", "Check", "\n".join(map(str, range(30))))],
            [
                'The run failed after 2 s on m2, in the task "Check":',
                *(f"  {number}" for number in range(10)),
                "  (10 more lines, which -v shows)",
                *(f"  {number}" for number in range(20, 30)),
                NEXT,
            ],
            id="long message",
        ),
    ],
)
def test_summary_of_a_failed_run(done: list[str], failures: list[Failure], lines: list[str]) -> None:
    assert _run_report.summarize(done, failures, seconds=2.0, check=False) == lines


@pytest.mark.parametrize(
    ("seconds", "words"),
    [
        pytest.param(59.4, "59 s", id="seconds"),
        pytest.param(59.6, "1 min 0 s", id="minutes"),
        pytest.param(3725.0, "1 h 2 min", id="hours"),
    ],
)
def test_duration(seconds: float, words: str) -> None:
    assert _run_report.format_duration(seconds) == words


@pytest.mark.parametrize(
    ("action", "result", "command"),
    [
        ("rotation", {"ended": ["encryption"]}, "run the playbook backup"),
        ("rotation", {"ended": []}, "run the same command again"),
        ("quorate.kubernetes.restored_nodes", {}, "run the playbook site"),
        ("quorate.kubernetes.components", {"ended": ["claimed by a host"]}, "run the same command again"),
    ],
)
def test_command_that_has_done_its_work_is_not_repeated_after_a_failure(
    action: str, result: Mapping[str, Any], command: str
) -> None:
    then = _run_report.suggest_next_step(action, result)
    assert (
        f"then {command}"
        in _run_report.summarize([], [Failure("m1", "Later", "failed")], seconds=1, check=False, then=then)[-1]
    )


@pytest.mark.parametrize("remedy", ["Add -e reset_force=true", "Run the playbook upgrade."])
def test_refusal_ends_with_its_own_remedy(remedy: str) -> None:
    refusal = Failure(host="m1", task="Check", message=f"Nothing was changed.\n{remedy}", has_remedy=True)
    assert _run_report.summarize([], [refusal], seconds=2, check=False)[-1].strip() == remedy


def test_unreachable_host_does_not_hide_the_refusal_that_it_has_caused() -> None:
    lost = Failure(host="m3", task="Observe", message="Connection timed out", is_unreachable=True)
    refusal = Failure(host="m1", task="Check", message="Start m3, or remove it.", has_remedy=True)
    lines = _run_report.summarize([], [lost, refusal], seconds=2, check=False)
    assert lost.host in lines[0]
    assert lost.message in lines[0]
    assert lines[-1].strip() == refusal.message


def test_list_of_changes_is_followed_by_a_step_that_does_not_contradict_the_remedy() -> None:
    failure = Failure(host="m1", task="Check", message="Run the playbook upgrade.", has_remedy=True)
    last = _run_report.summarize(["  m1: restart etcd"], [failure], seconds=2, check=False)[-1]
    assert last.startswith("Next: ")
    assert last != NEXT


@pytest.mark.parametrize(
    ("action", "result", "expected"),
    [
        pytest.param("quorate.kubernetes.preflight", {"msg": "text"}, True, id="module of the collection"),
        pytest.param("ansible.builtin.assert", {"msg": "text"}, True, id="assertion"),
        pytest.param("ansible.builtin.package", {"msg": "text"}, False, id="other module"),
        pytest.param("quorate.kubernetes.builtin", {"msg": "text"}, False, id="wrapper of another module"),
        pytest.param("quorate.kubernetes.witness", {"results": [{"unreachable": True, "msg": "ssh"}]}, False, id="SSH"),
        pytest.param("quorate.kubernetes.node", {"msg": "text", "module_stderr": ""}, False, id="module did not run"),
        pytest.param("quorate.kubernetes.node", {"censored": "no_log"}, False, id="hidden"),
    ],
)
def test_which_messages_have_a_remedy(action: str, result: Mapping[str, Any], expected: bool) -> None:
    assert _run_report.has_remedy(action, result) is expected


NEW_KEY = ContactFailure("its key is new", "Accept it", "ssh m3 true")
REPORT = _contact.format_report({"m3": NEW_KEY})
DENIED = Failure("m3", "Observe", f"Task failed: {NEW_KEY}", is_unreachable=True)
AGAIN = "Next: remove the cause, then run the same command again."


@pytest.mark.parametrize(
    ("others", "finished", "end"),
    [
        pytest.param([], False, [*REPORT, AGAIN], id="the only failure"),
        pytest.param([], True, [*REPORT, AGAIN], id="left out"),
        pytest.param(
            [Failure("m3", "Check", "\n".join([*["Refused."] * 30, *REPORT]), has_remedy=True)],
            False,
            ["  Refused.", *REPORT],
            id="long refusal that it has caused",
        ),
        pytest.param([Failure("m1", "Restart", "Not ready.")], False, ["  Not ready.", AGAIN], id="other failure"),
    ],
)
def test_summary_has_the_problems_of_the_first_contact_once(
    others: list[Failure], finished: bool, end: list[str]
) -> None:
    lines = _run_report.summarize(
        [], [DENIED, *others], seconds=2, check=False, finished=finished, contact_failures={"m3": NEW_KEY}
    )
    assert lines[-len(end) :] == end
    assert "\n".join(lines).count(NEW_KEY.command) == 1
