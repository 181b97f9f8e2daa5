# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: systemd units of a host, and their journal."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import socket
import time
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from .. import _failure_cause
from . import _host, _processes

# Journal fields with the invocation ID of a unit: the first in messages of systemd about it, the second in messages of
# the unit.
_INVOCATION_FIELDS = ("INVOCATION_ID", "_SYSTEMD_INVOCATION_ID")

MAX_JOURNAL_LINES = 10000
"""After a fatal error, Go prints the stacks of all goroutines."""
YOUNG_SECONDS = 120.0
"""A process that has run for longer has got past the error of the one before."""

JOURNAL_SOCKET = "/run/systemd/journal/socket"
ENABLED_TIMERS = "/etc/systemd/system/timers.target.wants"

STOPPED_STATES = ("inactive", "failed")
_STATIC_STATES = ("static", "generated", "indirect")
_UNIT_PROPERTIES = (
    "LoadState,ActiveState,UnitFileState,MainPID,InvocationID,NeedDaemonReload,ActiveEnterTimestampMonotonic,NRestarts"
)


@dataclasses.dataclass(frozen=True)
class UnitState:
    """State of a systemd unit.

    Attributes:
        loaded: whether systemd has loaded a unit file for it.
        active: ActiveState, such as C(active), C(activating), C(failed), C(inactive).
        enabled: whether systemd starts it at boot.
        static: whether it cannot be enabled or disabled directly: its UnitFileState is C(static), C(generated) or
            C(indirect).
        pid: ID of the main process; 0 if there is none.
        invocation: invocation ID of the last start; empty if the unit was never started.
        reload_needed: whether unit files changed since the last C(daemon-reload).
        activated: when the unit became active, in seconds since the epoch; 0 if it never did.
        restarts: how often systemd restarted the unit automatically since it was last started by a command.
    """

    loaded: bool
    active: str
    enabled: bool
    static: bool
    pid: int
    invocation: str
    reload_needed: bool
    activated: float
    restarts: int

    @property
    def ended(self) -> bool:
        """Whether the unit has stopped completely, and is neither starting nor stopping."""
        return self.active in STOPPED_STATES


def read_unit_states(units: Iterable[str]) -> dict[str, UnitState]:
    """Return the states of several units by name, from one call of systemctl."""
    names = list(units)
    if not names:
        return {}
    output = _host.run(["systemctl", "show", "--property", _UNIT_PROPERTIES, *names]).out
    boot_time = time.time() - time.monotonic()
    states = {}
    for name, block in zip(names, output.strip().split("\n\n")):
        properties = dict(line.split("=", 1) for line in block.splitlines() if "=" in line)
        activated_microseconds = int(properties.get("ActiveEnterTimestampMonotonic") or 0)
        states[name] = UnitState(
            loaded=properties.get("LoadState") == "loaded",
            active=properties.get("ActiveState", "inactive"),
            enabled=properties.get("UnitFileState") in ("enabled", "enabled-runtime", "alias", *_STATIC_STATES),
            static=properties.get("UnitFileState") in _STATIC_STATES,
            pid=int(properties.get("MainPID") or 0),
            invocation=properties.get("InvocationID", ""),
            reload_needed=properties.get("NeedDaemonReload") == "yes",
            activated=boot_time + activated_microseconds / 1e6 if activated_microseconds else 0.0,
            restarts=int(properties.get("NRestarts") or 0),
        )
    return states


def read_timer_commands(directory: str = ENABLED_TIMERS) -> dict[str, str]:
    """Return the property ExecStart of the service of each timer that is enabled and runs, by their common name.

    systemd tells it to any user, also if only root may read the unit.
    """
    enabled = sorted(path.stem for path in Path(directory).glob("*.timer") if not path.stem.endswith("@"))
    states = read_unit_states(f"{name}.timer" for name in enabled)
    running = [timer.removesuffix(".timer") for timer, state in states.items() if state.active == "active"]
    return read_service_commands(running)


def read_service_commands(names: Sequence[str]) -> dict[str, str]:
    """Return the property ExecStart of each service, by its name without the extension."""
    if not names:
        return {}
    # With Id, a service without a command has a block too.
    output = _host.run(["systemctl", "show", "--property", "Id,ExecStart", *(f"{name}.service" for name in names)]).out
    return dict(zip(names, output.strip().split("\n\n")))


def find_running_services(names: Sequence[str]) -> list[str]:
    """Return the services that have not stopped. It takes a third of the time of L(read_unit_states)."""
    if not names:
        return []
    # The exit code is not 0 if no service is active.
    result = _host.run(["systemctl", "is-active", *(f"{name}.service" for name in names)], check=False)
    states = result.out.split()
    if len(states) != len(names):
        raise _host.HostError(f"systemctl cannot read the state of services: {result.err.strip()}")
    return [name for name, state in zip(names, states) if state not in STOPPED_STATES]


def systemctl(*arguments: str, timeout: float = 180.0) -> None:
    _host.run(["systemctl", *arguments], timeout=timeout)


def apply_oom_score(unit: str) -> None:
    """Give the processes of a running unit the OOMScoreAdjust that systemd would set only at the next start."""
    output = _host.run(["systemctl", "show", "--property=MainPID,OOMScoreAdjust", unit]).out
    properties = dict(line.split("=", 1) for line in output.splitlines())
    main_pid = int(properties["MainPID"])
    if not main_pid:
        return
    for pid in _processes.list_cgroup(main_pid):
        # A process may have ended, and a host that is a container may not lower the score. systemd ignores that too.
        with contextlib.suppress(OSError):
            score = Path(f"/proc/{pid}/oom_score_adj")
            # Any other score was chosen on purpose, such as by a container runtime for its shims.
            if int(score.read_text(encoding="ascii")) == 0:
                score.write_text(properties["OOMScoreAdjust"], encoding="ascii")


def write_to_journal(unit: str, message: str) -> None:
    """Write a line that C(journalctl --unit) shows for a unit. A host without a journal is not an error."""
    fields = {
        "MESSAGE": " ".join(message.split()),
        "PRIORITY": "5",
        "SYSLOG_IDENTIFIER": "quorate",
        "OBJECT_SYSTEMD_UNIT": unit,
    }
    datagram = "".join(f"{name}={value}\n" for name, value in fields.items())
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        journal.settimeout(1)
        journal.sendto(datagram.encode(), JOURNAL_SOCKET)


@dataclasses.dataclass
class InvocationLog:
    """The journal lines of one invocation (one start) of a unit.

    The times are those of the first and the last line, in seconds since the epoch.
    """

    lines: list[str] = dataclasses.field(default_factory=list)
    began: float = 0.0
    ended: float = 0.0


def read_failed_invocation(unit: str, state: UnitState, *, since: float = 0.0) -> InvocationLog:
    """Return the log of the invocation that shows why a unit fails.

    If systemd has just restarted the unit, that is an earlier invocation, until the new process has failed too.
    """
    invocations = _read_invocations(unit, since)
    if not invocations:
        return InvocationLog()
    latest = invocations[-1]
    earlier = invocations[:-1]
    ran_until = latest.ended if state.ended else time.time()
    was_just_restarted = state.restarts and ran_until - latest.began < YOUNG_SECONDS
    if not earlier or not was_just_restarted or _failure_cause.find_causes(latest.lines):
        return latest

    # The rate limit of journald drops the output of later starts, if each one prints long stack traces.
    for invocation in reversed(earlier[-state.restarts :]):
        is_recent = latest.began - invocation.ended < YOUNG_SECONDS
        if is_recent and _failure_cause.find_causes(invocation.lines):
            return dataclasses.replace(invocation, ended=latest.ended)
    return dataclasses.replace(earlier[-1], ended=latest.ended)


def explain_failure(unit: str, *, since: float = 0.0) -> str:
    """Return the lines of a unit's journal that show why it has failed. Empty without a journal."""
    try:
        state = read_unit_states([unit])[unit]
        invocation = read_failed_invocation(unit, state, since=since)
    except _host.HostError:
        return ""
    return _failure_cause.build_excerpt(invocation.lines)


def _read_invocations(unit: str, since: float) -> list[InvocationLog]:
    """Read the journal of a unit, and group its lines by invocation, the oldest first."""
    fields = ",".join(("MESSAGE", "SYSLOG_IDENTIFIER", *_INVOCATION_FIELDS))
    # Without --all, journalctl leaves out long messages, such as a JSON line with a stack trace.
    options = [
        "--all",
        "--lines",
        str(MAX_JOURNAL_LINES),
        "--no-pager",
        "--output",
        "json",
        f"--output-fields={fields}",
    ]
    output = _host.run(["journalctl", "--unit", unit, *options], check=False).out

    invocations: dict[str, InvocationLog] = {}
    invocation_id = ""
    for line in output.split("\n"):
        with contextlib.suppress(ValueError):
            entry = json.loads(line)
            timestamp = int(entry.get("__REALTIME_TIMESTAMP") or 0) / 1e6
            if timestamp < since or entry.get("SYSLOG_IDENTIFIER") in ("quorate", "systemd-coredump"):
                continue
            invocation_id = _get_invocation_id(entry, default=invocation_id)
            invocation = invocations.setdefault(invocation_id, InvocationLog(began=timestamp))
            invocation.lines.append(_decode_message(entry))
            invocation.ended = timestamp
    return list(invocations.values())


def _get_invocation_id(entry: Mapping[str, Any], *, default: str) -> str:
    for field in _INVOCATION_FIELDS:
        if entry.get(field):
            return str(entry[field])
    return default


def _decode_message(entry: Mapping[str, Any]) -> str:
    text = entry.get("MESSAGE") or ""
    # journalctl prints messages that are not plain text as a list of bytes.
    return bytes(text).decode("utf-8", "replace") if isinstance(text, list) else str(text)
