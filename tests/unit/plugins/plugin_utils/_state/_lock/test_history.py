"""The record of a run, and the report of several."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _builtin_modules, _step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim, _history
from tests import tasks

HOLDER = {"user": "anna", "machine": "laptop", "playbook": "site", "since": "09:15", "limit": "", "commit": "0123abc"}


def note(host, module="components", *, reason="", **state):
    changes = [_journal.Change(host, "component", "etcd", "restart", reason=reason)] if reason else []
    return host + module, _journal.Task(host=host, module=module, **state), changes


RESTART = [note("m1", reason="changed: etcd.service"), note("m1", reason="changed: flag --a", has_changed=True)]
BEGIN = [
    "09:15 site, by anna on laptop, commit 0123abc",
    "  changed components on m1",
    "  restarted etcd on m1 (changed: flag --a)",
]


def record(notes, *, absent=None, run="1", over=True, now="09:20"):
    (found := _history.RunRecorder()).read(notes)
    found.absent = absent
    return found.build_record(_claim.Claim(run, HOLDER), over=over, now=now)


@pytest.mark.parametrize(
    "notes",
    [
        pytest.param([note("m1"), note("m1", "etcd_quorum", has_failed=True)], id="failure"),
        pytest.param([note("m1", reason="changed: etcd.service"), note("m1")], id="restart that the host did not need"),
        pytest.param([note("m1", reason="changed: etcd.service", has_changed=True, is_check=True)], id="preview"),
        pytest.param([note("m1", "kubeconfig", has_changed=True, is_local=True)], id="file of the control node"),
    ],
)
def test_run_without_changes_has_no_record(notes):
    assert record(notes, absent=[]) is None


@pytest.mark.parametrize(
    ("notes", "state", "end"),
    [
        ([], {"absent": []}, ["  finished at 09:20"]),
        ([note("w1", "node", has_failed=True)], {"absent": ["w1"]}, ["  finished at 09:20, without w1"]),
        (
            [note("m2", "node", has_failed=True)],
            {},
            ["  failed or was interrupted at 09:20; the last failure was in the module node on m2"],
        ),
        ([], {"over": False}, ["  has not finished: it still runs, or its control node was lost after 09:20"]),
        (
            [note("m2", reason="changed: etcd.service")],
            {},
            ["  restarted etcd on m2 (changed: etcd.service)", "  failed or was interrupted at 09:20"],
        ),
    ],
)
def test_report_says_how_a_run_has_ended(notes, state, end):
    assert _history.format_report([record([*RESTART, *notes], **state)]) == [*BEGIN, *end]


def test_last_copy_of_each_of_the_newest_runs_counts():
    done = record(RESTART, absent=[], run="3")
    copies = [done, record(RESTART, run="3", over=False), record(RESTART, run="1"), record(RESTART, run="2")]
    assert [(one["run"], one["state"]) for one in _history.merge_records(copies, limit=2)] == [
        ("2", "failed"),
        ("3", "finished"),
    ]


def test_records_of_a_host_are_not_trusted():
    good = record(RESTART)
    found = _history.merge_records(
        ["text", {}, {**good, "run": "2", "changes": [1]}, {**good, "user": "a\n\x1bb", "later": 1}], limit=5
    )
    assert _history.format_report(found)[0] == "09:15 site, by a b on laptop, commit 0123abc"
    assert len(found) == 1


def test_modules_with_the_same_effect_share_a_line_and_unknown_ones_are_listed():
    changes = {"lineinfile": ["m1"], "file": ["m1", "m2"], "later_thing": ["m3"]}
    lines = _history.format_report([{**record(RESTART), "changes": changes}])
    assert lines[1:3] == ["  changed files on m1, m2", "  changed later thing on m3"]


def test_each_phrase_belongs_to_a_module_or_a_step():
    modules = {path.stem for path in tasks.ROOT.glob("plugins/modules/*.py")}
    steps = {_step.get_name(path.name) for path in tasks.ROOT.glob("plugins/plugin_utils/**/_*_step.py")}
    assert set(_history._PHRASES) <= {*modules, *steps, *_builtin_modules.WITH_ACTION, *_builtin_modules.WITHOUT_ACTION}


def test_run_is_listed_before_its_first_change_and_stays_if_a_module_is_interrupted():
    assert record([], over=False)["state"] == "running"
    waiting = [note("w2", "node", is_waiting=True)]
    assert "node on w2" in _history.format_report([record(waiting)])[-1]
    assert record([*waiting, note("w2", "node")]) is None
