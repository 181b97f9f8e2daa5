# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module host_reset, in check mode and in a real run."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _trust_store, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import (
    _host_reset,
    _reset_apply,
    _reset_observe,
    _reset_plan,
)
from ansible_collections.quorate.kubernetes.plugins.modules import host_reset


@pytest.fixture
def calls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, ...]]:
    """Calls that would change the host."""
    recorded: list[tuple[str, ...]] = []

    def remove(path: str) -> str:
        recorded.append(("remove", path))
        return f"{path} stays"

    monkeypatch.setattr(_files, "LOCK_DIRECTORY", str(tmp_path))
    monkeypatch.setattr(_units, "systemctl", lambda *words: recorded.append(("systemctl", *words)))
    monkeypatch.setattr(_host, "run", lambda words, **_options: recorded.append(tuple(words)))
    monkeypatch.setattr(_reset_apply, "stop", lambda unit: recorded.append(("stop", unit)))
    monkeypatch.setattr(_reset_apply, "REMOVALS", {"remove": remove})
    monkeypatch.setattr(_reset_apply, "back_up_data", lambda path: f"{path}.backup-now")
    monkeypatch.setattr(_reset_apply, "remove_records", lambda: recorded.append(("remove records",)))
    observed = _reset_plan.ResetObservation(
        units=(
            _reset_plan.ComponentUnit("etcd", running=True),
            _reset_plan.ComponentUnit("systemd-sysctl", own=False, running=True),
        ),
        files=("/etc/systemd/system/etcd.service",),
        data=("/var/lib/etcd",),
        records=True,
    )
    monkeypatch.setattr(_trust_store, "STORES", ())
    monkeypatch.setattr(_reset_observe, "observe", lambda _directories: observed)
    return recorded


def reset_with(*, apply: bool) -> tuple[_host_reset.HostReset, dict[str, Any]]:
    reset = _host_reset.HostReset(
        {"delete_data": False, "pods_only": False, "grace_period": 1.0, "runtime_directories": ["/var/lib/kubelet"]}
    )
    result: dict[str, Any] = {}
    host_reset.reset_host(reset, pods_only=False, apply=apply, result=result)
    return reset, result


def test_apply(calls: list[tuple[str, ...]], tmp_path: Path) -> None:
    reset, result = reset_with(apply=True)
    assert calls == [
        ("stop", "etcd.service"),
        ("remove", "/etc/systemd/system/etcd.service"),
        ("systemctl", "daemon-reload"),
        ("systemctl", "reset-failed", "etcd.service"),
        ("remove records",),
    ]
    assert reset.backed_up == {"/var/lib/etcd": "/var/lib/etcd.backup-now"}
    assert reset.warnings == ["/etc/systemd/system/etcd.service stays"]
    assert result["changed"] is True
    assert os.listdir(tmp_path) == [], "no lock file may remain"


def test_check_mode(calls: list[tuple[str, ...]], tmp_path: Path) -> None:
    _reset_module, applied = reset_with(apply=True)
    calls.clear()
    reset, predicted = reset_with(apply=False)
    assert calls == []
    assert reset.backed_up == {}
    assert os.listdir(tmp_path) == []
    assert predicted == applied, "check mode must predict the real run"
    assert predicted["diff"]["prepared"].splitlines() == predicted["plan"]


def test_pods_only_leaves_other_components_and_files(calls: list[tuple[str, ...]]) -> None:
    reset = _host_reset.HostReset(
        {"delete_data": False, "pods_only": True, "grace_period": 1.0, "runtime_directories": ["/var/lib/kubelet"]}
    )
    result: dict[str, Any] = {}
    host_reset.reset_host(reset, pods_only=True, apply=True, result=result)
    assert (calls, result["changed"]) == ([], False)


@pytest.mark.usefixtures("calls")
@pytest.mark.parametrize(
    ("pods_only", "apply", "applied"), [(False, True, True), (False, False, False), (True, True, False)]
)
def test_only_a_whole_reset_removes_the_trusted_cas(
    monkeypatch: pytest.MonkeyPatch, pods_only: bool, apply: bool, applied: bool
) -> None:
    monkeypatch.setattr(_trust_store, "converge", converge := mock.Mock(return_value=["remove the CA"]))
    reset = _host_reset.HostReset(
        {"delete_data": False, "pods_only": pods_only, "grace_period": 1.0, "runtime_directories": []}
    )
    result: dict[str, Any] = {}
    host_reset.reset_host(reset, pods_only=pods_only, apply=apply, result=result)
    assert ("remove the CA" in result["plan"]) is not pods_only
    assert (mock.call({}) in converge.mock_calls) is applied


def test_invalid_directory_fails_before_any_change(calls: list[tuple[str, ...]]) -> None:
    reset = _host_reset.HostReset(
        {"delete_data": False, "pods_only": False, "grace_period": 1.0, "runtime_directories": ["/var/lib"]}
    )
    with pytest.raises(_reset_plan.ResetError):
        host_reset.reset_host(reset, pods_only=False, apply=True, result={})
    assert calls == []
