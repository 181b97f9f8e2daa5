"""The record of a run, and the report of several."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _claim, _history

HOLDER = {"user": "anna", "machine": "laptop", "playbook": "site", "since": "09:15", "limit": "", "commit": "0123abc"}
RESTART = [
    {"host": "m1", "planned": {"etcd": "changed: etcd.service"}},
    {"host": "m1", "changed": "components"},
    {"host": "m1", "restarted": {"etcd": "changed: flag --a"}},
]
BEGIN = ["09:15 site, by anna on laptop, commit 0123abc", "  changed components on m1", "  restarted etcd on m1 (changed: flag --a)"]


def record(events, *, run="1", over=True, now="09:20"):
    return _history.record(_claim.Claim(run, HOLDER), events, over=over, now=now)


def test_run_without_changes_has_no_record():
    assert record([{"host": "m1", "planned": {}}, {"host": "m1", "failed": "etcd_quorum"}, {"absent": []}]) is None


@pytest.mark.parametrize(
    ("events", "over", "end"),
    [
        ([{"absent": []}], True, ["  finished at 09:20"]),
        ([{"host": "w1", "failed": "node"}, {"absent": ["w1"]}], True, ["  finished at 09:20, without w1"]),
        ([{"host": "m2", "failed": "node"}], True, ["  failed or was interrupted at 09:20; the last failure was node on m2"]),
        ([], False, ["  has no end: it still runs, or its control node was lost after 09:20"]),
        (
            [{"host": "m2", "planned": {"etcd": "changed: etcd.service"}}],
            True,
            ["  restarted etcd on m2 (changed: etcd.service)", "  failed or was interrupted at 09:20"],
        ),
    ],
)
def test_report_says_how_a_run_has_ended(events, over, end):
    assert _history.lines([record([*RESTART, *events], over=over)]) == [*BEGIN, *end]


def test_last_copy_of_each_of_the_newest_runs_counts():
    done = record([*RESTART, {"absent": []}], run="3")
    copies = [done, record(RESTART, run="3", over=False), record(RESTART, run="1"), record(RESTART, run="2")]
    assert [(one["run"], one["state"]) for one in _history.merged(copies, most=2)] == [("2", "failed"), ("3", "finished")]


def test_records_of_a_host_are_not_trusted():
    good = record(RESTART)
    found = _history.merged(["text", {}, {**good, "run": "2", "changes": [1]}, {**good, "user": "a\n\x1bb", "later": 1}], most=5)
    assert _history.lines(found)[0] == "09:15 site, by a b on laptop, commit 0123abc"
    assert len(found) == 1
