"""systemd units of a host, and their journal."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import HostError

FIXTURES = Path(__file__).parents[1] / "fixtures"


@pytest.fixture
def programs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str, str], Path]:
    """Install fake programs in PATH. Each writes its arguments to a file, one per line."""
    folder = tmp_path / "bin"
    folder.mkdir()
    monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")

    def install(name: str, script: str) -> Path:
        program, called = folder / name, tmp_path / f"{name}.called"
        program.write_text(f'#!/bin/sh\nprintf "%s\\n" "$@" >{called}\n{script}\n')
        program.chmod(0o755)
        return called

    return install


def test_unit_states(programs: Callable[[str, str], Path]) -> None:
    """The output was recorded from systemd. Its properties are not in the order of the request."""
    called = programs("systemctl", f"cat {FIXTURES / 'systemctl_show.txt'}")
    names = ["ssh.service", "systemd-sysctl.service", "it-failed.service", "it-none.service"]
    states = _units.unit_states(iter(names))
    assert called.read_text().splitlines()[-4:] == names
    assert list(states) == names
    running, exited, failed, absent = (states[name] for name in names)
    assert (running.loaded, running.active, running.enabled, running.static, running.pid) == (True, "active", True, False, 58)
    assert running.invocation == "ea4350e1ad3f4fca8a2ae7b3af924f31"
    assert running.activated == pytest.approx(time.time() - time.monotonic() + 4029.895788, abs=60)
    assert (exited.active, exited.enabled, exited.static, exited.pid) == ("active", True, True, 0)
    assert (failed.active, failed.enabled, failed.reload_needed) == ("failed", False, False)
    assert (absent.loaded, absent.active, absent.enabled, absent.static, absent.invocation) == (False, "inactive", False, False, "")
    assert absent.activated == 0
    assert [state.ended for state in (running, exited, failed, absent)] == [False, False, True, True]


def test_running_services(programs: Callable[[str, str], Path]) -> None:
    programs("systemctl", r"printf 'inactive\nactivating\nfailed\n'; exit 3")
    assert _units.running_services(["absent", "starting", "crashed"]) == ["starting"]


def test_running_services_without_systemd(programs: Callable[[str, str], Path]) -> None:
    programs("systemctl", "echo 'Failed to connect to bus' >&2; exit 1")
    with pytest.raises(_host.HostError, match="Failed to connect to bus"):
        _units.running_services(["etcd"])


def test_no_call_of_systemctl_without_units(programs: Callable[[str, str], Path]) -> None:
    called = programs("systemctl", "exit 1")
    assert _units.unit_states([]) == {}
    assert _units.running_services([]) == []
    assert not called.exists()


def test_failure_of_systemctl_is_an_error(programs: Callable[[str, str], Path]) -> None:
    programs("systemctl", "echo 'Unit x.service has a bad unit setting.' >&2; exit 1")
    with pytest.raises(HostError, match=r"'systemctl restart x.service' failed with exit code 1: Unit x.service has a bad"):
        _units.systemctl("restart", "x.service")


def test_journal_tail(programs: Callable[[str, str], Path]) -> None:
    entries = [{"MESSAGE": "one", "_SYSTEMD_INVOCATION_ID": "a"}, {"MESSAGE": [116, 119, 255], "INVOCATION_ID": "a"}, {"MESSAGE": "three"}]
    called = programs("journalctl", "\n".join(f"echo '{json.dumps(entry)}'" for entry in entries))
    programs("systemctl", "echo MainPID=7; echo InvocationID=a; echo NRestarts=0")
    assert _units.journal_tail("x.service", lines=2) == "tw\ufffd\nthree"
    words = called.read_text().split()
    assert words[words.index("--unit") + 1] == "x.service"


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        pytest.param("MainPID=7; echo InvocationID=b; echo NRestarts=5", "why\nit ended", id="restarted"),
        pytest.param("MainPID=0; echo InvocationID=b; echo NRestarts=5", "why\nit ended\nagain", id="waiting for an automatic restart"),
        pytest.param("MainPID=7; echo InvocationID=b; echo NRestarts=0", "why\nit ended\nagain", id="started once"),
    ],
)
def test_journal_of_a_crashing_unit(programs: Callable[[str, str], Path], state: str, expected: str) -> None:
    """Lines of the current start are left out, because they do not explain the crash before it."""
    entries = [("why", "_SYSTEMD_INVOCATION_ID", "a"), ("it ended", "INVOCATION_ID", "a"), ("again", "_SYSTEMD_INVOCATION_ID", "b")]
    programs("journalctl", "\n".join(f"echo '{json.dumps({'MESSAGE': text, field: start})}'" for text, field, start in entries))
    programs("systemctl", f"echo {state}")
    assert _units.journal_tail("x.service") == expected


@pytest.mark.parametrize(
    ("first", "then"),
    [
        pytest.param("MainPID=7; echo InvocationID=b", "MainPID=0; echo InvocationID=b", id="unit stopped while its journal was read"),
        pytest.param("MainPID=0; echo InvocationID=a", "MainPID=0; echo InvocationID=b", id="unit started and stopped"),
        pytest.param("MainPID=0; echo InvocationID=a", "MainPID=7; echo InvocationID=b", id="unit started"),
    ],
)
def test_journal_without_a_start_during_the_read(programs: Callable[[str, str], Path], tmp_path: Path, first: str, then: str) -> None:
    entries = [("why", "_SYSTEMD_INVOCATION_ID", "a"), ("it ended", "INVOCATION_ID", "a"), ("again", "_SYSTEMD_INVOCATION_ID", "b")]
    programs("journalctl", "\n".join(f"echo '{json.dumps({'MESSAGE': text, field: start})}'" for text, field, start in entries))
    called = tmp_path / "called"
    programs("systemctl", f"echo NRestarts=5; if [ -e {called} ]; then echo {then}; else : >{called}; echo {first}; fi")
    assert _units.journal_tail("x.service") == "why\nit ended"


def test_journal_tail_is_empty_without_journalctl(monkeypatch: pytest.MonkeyPatch) -> None:
    def missing(*_words: object, **_options: object) -> None:
        raise HostError("There is no program journalctl on this host.")

    monkeypatch.setattr(_host, "run", missing)
    assert _units.journal_tail("x.service") == ""
