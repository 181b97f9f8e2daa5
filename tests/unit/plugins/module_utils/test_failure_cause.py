"""The cause in the output of a program that has failed. The files are real output."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _failure_cause

JOURNALS = Path(__file__).parent / "fixtures/journals"
EXITED = "x.service: Main process exited, code=exited, status=2/INVALIDARGUMENT"


@pytest.mark.parametrize(
    ("name", "cause"),
    [
        ("etcd-3.7/database-header-zeroed", "panic: failed to open database: invalid database"),
        ("etcd-3.7/database-truncated", "fatal error: fault (in go.etcd.io/bbolt/internal/common.(*Page).FastCheck)"),
        ("etcd-3.7/port-in-use", "bind: address already in use"),
        ("etcd-3.7/unknown-flag", "flag provided but not defined: -no-such"),
        ("etcd-3.7/bad-value", 'invalid value "soon" for flag -heartbeat-interval'),
        ("containerd-config", "containerd: failed to unmarshal TOML at row 1"),
        ("flanneld-flag", "flag provided but not defined: -no-such"),
        ("kube-apiserver-flag", "Error: unknown flag: --no-such"),
        ("kubelet-config", "KubeletConfiguration.maxPods of type int32"),
        ("node_exporter-flag", "unknown long flag '--no-such'"),
    ],
)
def test_only_the_cause_and_the_exit_are_shown(name: str, cause: str) -> None:
    lines = ["Starting x.service...", *(JOURNALS / f"{name}.txt").read_text().splitlines(), *["noise"] * 30, EXITED]
    first, last = _failure_cause.build_excerpt(lines).splitlines()
    assert cause in first
    assert last == EXITED


@pytest.mark.parametrize(
    "cause",
    [
        'F1230 12:00:00.000000       7 hooks.go:204] PostStartHook "x" failed',
        'time="2026-12-30T12:00:00Z" level=fatal msg="validating runtime config"',
        "[ALERT]    (7) : Binding [/etc/x.cfg:9] for frontend api: cannot bind socket",
        "x.service: Failed at step EXEC spawning /opt/x: No such file or directory",
        "x.service: Failed to load environment files: No such file or directory",
        "x.service: A process of this unit has been killed by the OOM killer.",
        "PermissionError: [Errno 13] Permission denied: '/etc/x'",
    ],
)
def test_other_kinds_of_fatal_lines(cause: str) -> None:
    assert _failure_cause.build_excerpt(["noise", cause, *["noise"] * 30]) == cause


def test_without_a_fatal_line_errors_and_the_end_are_shown_but_no_trace() -> None:
    error, last = "E1230 12:00:00.000000 7 main.go:1] no lease", [f"line {number}" for number in range(15)]
    lines = [error, *["noise"] * 30, *last, "goroutine 1 [running]:", *["main.main()"] * 50, EXITED]
    assert _failure_cause.build_excerpt(lines).splitlines() == [error, *last, EXITED]


def test_odd_lines_are_shown_safely() -> None:
    assert _failure_cause.build_excerpt(["{no json", "{}", "a\x1b[2Jb", "x" * 5000]).splitlines() == [
        "{no json",
        "{}",
        "a[2Jb",
        "x" * 797 + "...",
    ]
