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
    states = _units.read_unit_states(iter(names))
    assert called.read_text().splitlines()[-4:] == names
    assert list(states) == names
    running, exited, failed, absent = (states[name] for name in names)
    assert (running.loaded, running.active, running.enabled, running.static, running.pid) == (
        True,
        "active",
        True,
        False,
        58,
    )
    assert running.invocation == "ea4350e1ad3f4fca8a2ae7b3af924f31"
    assert running.activated == pytest.approx(time.time() - time.monotonic() + 4029.895788, abs=60)
    assert (exited.active, exited.enabled, exited.static, exited.pid) == ("active", True, True, 0)
    assert (failed.active, failed.enabled, failed.reload_needed) == ("failed", False, False)
    assert (absent.loaded, absent.active, absent.enabled, absent.static, absent.invocation) == (
        False,
        "inactive",
        False,
        False,
        "",
    )
    assert absent.activated == 0
    assert [state.ended for state in (running, exited, failed, absent)] == [False, False, True, True]


def test_running_services(programs: Callable[[str, str], Path]) -> None:
    programs("systemctl", r"printf 'inactive\nactivating\nfailed\n'; exit 3")
    assert _units.find_running_services(["absent", "starting", "crashed"]) == ["starting"]


def test_running_services_without_systemd(programs: Callable[[str, str], Path]) -> None:
    programs("systemctl", "echo 'Failed to connect to bus' >&2; exit 1")
    with pytest.raises(_host.HostError, match="Failed to connect to bus"):
        _units.find_running_services(["etcd"])


def test_no_call_of_systemctl_without_units(programs: Callable[[str, str], Path]) -> None:
    called = programs("systemctl", "exit 1")
    assert _units.read_unit_states([]) == {}
    assert _units.find_running_services([]) == []
    assert not called.exists()


def test_failure_of_systemctl_is_an_error(programs: Callable[[str, str], Path]) -> None:
    programs("systemctl", "echo 'Unit x.service has a bad unit setting.' >&2; exit 1")
    with pytest.raises(
        HostError, match=r"'systemctl restart x.service' failed with exit code 1: Unit x.service has a bad"
    ):
        _units.systemctl("restart", "x.service")


def install_journal(programs: Callable[[str, str], Path], entries: list[dict], *, state: str) -> Path:
    """An entry without a time has just been written."""
    programs("systemctl", "\n".join(f"echo {one}" for one in state.split()))
    lines = (json.dumps({"__REALTIME_TIMESTAMP": str(int(time.time() * 1e6)), **entry}) for entry in entries)
    return programs("journalctl", "cat <<'END'\n" + "\n".join(lines) + "\nEND")


def of_start(invocation: str, *messages: str, age: float = 0) -> list[dict]:
    stamp = str(int((time.time() - age) * 1e6))
    return [
        {"MESSAGE": message, "_SYSTEMD_INVOCATION_ID": invocation, "__REALTIME_TIMESTAMP": stamp}
        for message in messages
    ]


def test_journal_has_bytes_and_lines_without_an_invocation(programs: Callable[[str, str], Path]) -> None:
    entries = [
        *of_start("a", "one"),
        {"MESSAGE": [116, 119, 255], "INVOCATION_ID": "a"},
        {"MESSAGE": "three"},
        {"MESSAGE": "Restarting", "SYSLOG_IDENTIFIER": "quorate", "_SYSTEMD_INVOCATION_ID": "ssh"},
    ]
    called = install_journal(programs, entries, state="MainPID=7 NRestarts=0")
    assert _units.explain_failure("x.service") == "one\ntw\ufffd\nthree"
    words = called.read_text().split()
    assert words[words.index("--unit") + 1] == "x.service"


@pytest.mark.parametrize(
    ("state", "last", "age", "expected"),
    [
        pytest.param("ActiveState=activating NRestarts=5", "again", 0, "panic: old", id="restarted by systemd"),
        pytest.param("ActiveState=activating NRestarts=5", "panic: new", 0, "panic: new", id="failed again"),
        pytest.param(
            "ActiveState=inactive NRestarts=5", "again", 900, "panic: old", id="stopped before it could fail again"
        ),
        pytest.param("ActiveState=activating NRestarts=5", "again", 900, "again", id="runs since long"),
        pytest.param("ActiveState=activating NRestarts=0", "again", 0, "again", id="started by a command"),
    ],
)
def test_journal_of_the_start_that_has_failed(
    programs: Callable[[str, str], Path], state: str, last: str, age: float, expected: str
) -> None:
    install_journal(programs, [*of_start("a", "panic: old", age=age + 1), *of_start("b", last, age=age)], state=state)
    assert _units.explain_failure("x.service") == expected


@pytest.mark.parametrize(("restarts", "expected"), [(2, "panic: old"), (1, "second")])
def test_cause_of_an_earlier_automatic_restart_counts(
    programs: Callable[[str, str], Path], restarts: int, expected: str
) -> None:
    entries = [*of_start("a", "panic: old"), *of_start("b", "second"), *of_start("c", "third")]
    install_journal(programs, entries, state=f"ActiveState=failed NRestarts={restarts}")
    assert _units.explain_failure("x.service") == expected


def test_journal_before_the_start_does_not_count(programs: Callable[[str, str], Path]) -> None:
    install_journal(programs, of_start("a", "panic: old", age=60), state="ActiveState=failed")
    assert _units.explain_failure("x.service", since=time.time() - 30) == ""


def test_journal_is_empty_without_journalctl(monkeypatch: pytest.MonkeyPatch) -> None:
    def missing(*_words: object, **_options: object) -> None:
        raise HostError("There is no program journalctl on this host.")

    monkeypatch.setattr(_host, "run", missing)
    assert _units.explain_failure("x.service") == ""
