# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: explains why a run cannot log in to a host, use sudo there, or start Python.

A run goes on without such a host until a check refuses. So it remembers the failure, and repeats it in its last lines.
"""

from __future__ import annotations

import dataclasses
import hashlib
import re
from collections.abc import Collection, Mapping
from typing import Any

from ...module_utils._problem import show_hosts, to_one_line
from .._common._run_files import _run_folder
from . import _contact_causes, _ssh_login
from ._contact_causes import ContactFailure

FOLDER = "contact"
HEADING = "The run cannot use these hosts:"
MAX_SHOWN_CAUSES = 4
MAX_SHOWN_COMMANDS = 5

MAX_ERROR_LENGTH = 20_000
"""A host may return output of any length. The cause is at its end."""

LOST_ERROR = re.compile(r"Data could not be sent to remote host .*(Broken pipe|over SSH\.)|<error censored")
"""Ansible drops the output of ssh if that ends before it has got its input, or if the connection is censored."""

OLD_PYTHON = ("Ansible requires Python", "ansible-core requires a minimum of Python")
"""How Ansible's own code in a module refuses to run."""


def explain_error(error: str, connection: Any, *, host: str) -> ContactFailure | None:
    """Return the failure that an error of a connection shows, if it is a known one."""

    def read_login() -> _ssh_login.Login:
        return _ssh_login.read_login(connection) if connection.transport == "ssh" else _ssh_login.Login(host)

    return _contact_causes.explain(
        error[-MAX_ERROR_LENGTH:], read_login=read_login, misses_prompt=_misses_prompt(connection.become)
    )


def explain_result(result: Mapping[str, Any], connection: Any, *, host: str) -> ContactFailure | None:
    """Return why a module or a shell has not started, if that is known. What a module itself reports is left alone."""
    if not result.get("failed"):
        # A module, such as command, also returns changed.
        if not result.get("rc") or "changed" in result:
            return None
        output = f"{result.get('stdout', '')}\n{result.get('stderr', '')}"
    elif "module_stderr" in result:
        output = f"{result.get('module_stdout', '')}\n{result['module_stderr']}"
    elif str(result.get("msg")).startswith(OLD_PYTHON):
        output = str(result["msg"])
    else:
        return None
    if result.get("rc") == 1 and not output.strip() and _has_sudo_password(connection.become):
        # sudo quotes the command that it denies. Ansible takes this line for its marker of success, and drops it.
        output = "The user is not allowed to execute the command."
    return explain_error(output, connection, host=host)


def _has_sudo_password(become: Any) -> bool:
    return become is not None and become.name == "sudo" and bool(become.prompt)


def _misses_prompt(become: Any) -> bool:
    """Whether sudo gets a password, but Ansible would not know the prompt in the form that sudo-rs gives it."""
    if not _has_sudo_password(become):
        return False
    return not become.check_password_prompt(f"[sudo: {become.prompt}] Password: ".encode())


def shorten(message: str) -> str:
    """Return the error of a contact as a phrase. Of a known failure this is the cause, as the remedy comes later."""
    if message.startswith(_contact_causes.INTRODUCTION):
        message = message.removeprefix(_contact_causes.INTRODUCTION).partition(". ")[0]
    return to_one_line(message) or "it is unreachable"


def remember(host: str, failure: ContactFailure | None) -> None:
    """Store the outcome of the last contact with a host. Each host has a file, because tasks run in parallel."""
    name = _get_file_name(host)
    if failure:
        _run_folder.write(name, [host, dataclasses.asdict(failure)])
    else:
        _run_folder.path(name).unlink(missing_ok=True)


def read_failure(host: str) -> ContactFailure | None:
    entry = _run_folder.read(_get_file_name(host))
    return ContactFailure(**entry[1]) if entry else None


def read_failures(hosts: Collection[str] | None = None) -> dict[str, ContactFailure]:
    """Return the failure of each host whose last contact has failed for a known cause. By default, of all hosts."""
    failures = {}
    for path in _run_folder.path(FOLDER).glob("*"):
        # A file with a suffix is still being written.
        entry = None if path.suffix else _run_folder.read(f"{FOLDER}/{path.name}")
        if entry:
            host, fields = entry
            failures[host] = ContactFailure(**fields)
    return {host: failures[host] for host in sorted(failures) if hosts is None or host in hosts}


def _get_file_name(host: str) -> str:
    return f"{FOLDER}/{hashlib.sha256(host.encode()).hexdigest()}"


def format_report(failures: Mapping[str, ContactFailure]) -> list[str]:
    """Return the lines that name each cause with its hosts, its remedy and the commands."""
    hosts_by_cause: dict[str, list[str]] = {}
    for host, failure in failures.items():
        hosts_by_cause.setdefault(failure.cause, []).append(host)
    groups = list(hosts_by_cause.values())
    lines = [HEADING] if groups else []
    for hosts in groups[:MAX_SHOWN_CAUSES]:
        first = failures[hosts[0]]
        commands = list(dict.fromkeys(failures[host].command for host in hosts if failures[host].command))
        lines.append(f"  {show_hosts(hosts)}: {first.cause}.")
        lines.append(f"    {first.remedy}{':' if commands else '.'}")
        lines.extend(f"      {command}" for command in commands[:MAX_SHOWN_COMMANDS])
        if len(commands) > MAX_SHOWN_COMMANDS:
            lines.append(f"      and {len(commands) - MAX_SHOWN_COMMANDS} more. See docs/hosts.md#connect-with-ssh.")
    hidden_hosts = [host for hosts in groups[MAX_SHOWN_CAUSES:] for host in hosts]
    if hidden_hosts:
        lines.append(f"  {show_hosts(hidden_hosts)}: other causes, which -v shows.")
    return lines


def add_report(message: str) -> str:
    """Return the message of a refusal with the failures of this run at its end. They may be what has led to it."""
    return "\n".join([remove_report(message), *format_report(read_failures())])


def remove_report(message: str) -> str:
    return message.partition(f"\n{HEADING}")[0]
