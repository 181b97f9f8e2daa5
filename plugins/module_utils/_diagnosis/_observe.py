# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the units and journals of a host, and redacts the secrets that only this host knows."""

from __future__ import annotations

import datetime
import glob
import json
import os
import re
import shlex
import time
from collections.abc import Iterable, Iterator
from typing import Any

from .. import _redaction
from .._components._observe import RECORDS
from .._host import _files, _host

KERNEL = "kernel"
MAX_JOURNAL_BYTES = 256 * 1024
MAX_UNIT_BYTES = 32 * 1024
MAX_SECRET_BYTES = 64 * 1024
MAX_SECRETS = 2000
MAX_UNITS = 30
COMMAND_SECONDS = 20
TOTAL_SECONDS = 120

MOUNTED_SECRETS = (
    "/var/lib/kubelet/pods/*/volumes/kubernetes.io~secret/*/*",
    "/var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/*/*",
)
PUBLIC_FILES = ("ca.crt", "namespace", "tls.crt")

_PROPERTIES = "Id,LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,ExecMainStatus,ExecMainStartTimestamp,NeedDaemonReload"
_ENVIRONMENT = re.compile(r"^[ \t#;]*(Environment|SetCredential\w*)[ \t]*=((?:.*\\\n)*.*)", re.MULTILINE)
_ENVIRONMENT_FILE = re.compile(r"^[ \t]*EnvironmentFile[ \t]*=[ \t]*-?(/.*\S)", re.MULTILINE)
_HARMLESS_VARIABLE = re.compile(r"PATH|NODE_NAME|NO_PROXY|ETCD_INITIAL_\w+|QUORATE_\w+|LANG|LC_\w+", re.IGNORECASE)


class _CommandRunner:
    """Runs commands within a total time limit, and collects their errors instead of raising them."""

    def __init__(self) -> None:
        self.problems: list[str] = []
        self._deadline = time.monotonic() + TOTAL_SECONDS

    def run(self, *command: str) -> str:
        # With a huge journal on a slow disk, the other units still get their turn.
        timeout = COMMAND_SECONDS if time.monotonic() < self._deadline else 1
        try:
            return _host.run(command, timeout=timeout).out
        except _host.HostError as error:
            self.problems.append(str(error))
            return ""


def observe(names: Iterable[str], *, lines: int) -> dict[str, Any]:
    """Return the results of the module units_info, for the named units and all installed components."""
    runner = _CommandRunner()
    states = _read_unit_states(runner, names)
    unit_files = {name: runner.run("systemctl", "cat", "--", f"{name}.service") for name in list(states)[:MAX_UNITS]}
    redactor = _build_redactor(unit_files.values(), problems=runner.problems)

    # The journal of a unit that somebody has deleted tells why it is gone.
    journal_units = list(dict.fromkeys([*states, *names]))
    journals = _read_journals(runner, journal_units[:MAX_UNITS], lines=lines)

    failed_units = runner.run("systemctl", "list-units", "--failed", "--plain", "--no-legend")
    sections = [f"### Failed units\n{failed_units}"]
    for name, unit_file in unit_files.items():
        sections.append(f"### {name}\n{states[name].strip()}\n\n{mask_environment(unit_file)}")

    # Redact before truncating, because a cut could leave a part of a secret.
    return {
        "units": "\n".join(redactor.redact(section)[:MAX_UNIT_BYTES] for section in sections),
        "journals": {name: keep_last_lines(redactor.redact(text)) for name, text in journals.items() if text},
        "problems": [redactor.redact(problem) for problem in runner.problems],
    }


def _read_unit_states(runner: _CommandRunner, names: Iterable[str]) -> dict[str, str]:
    """Return the output of C(systemctl show) for each unit that exists."""
    record_files = sorted(_files.list_directory(RECORDS))
    installed = [name.removesuffix(".json") for name in record_files if name.endswith(".json")]
    services = [f"{name}.service" for name in dict.fromkeys([*names, *installed])]
    output = runner.run("systemctl", "show", f"--property={_PROPERTIES}", "--", *services)
    states = {}
    for block in output.split("\n\n"):
        match = re.search(r"(?m)^Id=(.+)\.service$", block)
        if match and "LoadState=not-found" not in block:
            states[match[1]] = block
    return states


def _build_redactor(unit_files: Iterable[str], *, problems: list[str]) -> _redaction.Redactor:
    """Return a redactor for the secrets of the units and pods. Append to C(problems) if there are too many."""
    mounted = _read_mounted_secrets()
    if len(mounted) > MAX_SECRETS:
        problems.append(
            f"The Secrets of its pods have {len(mounted)} lines. Only the {MAX_SECRETS} shortest were searched for."
        )
    secrets = mounted[:MAX_SECRETS]
    for unit_file in unit_files:
        secrets.extend(find_environment_secrets(unit_file))
    return _redaction.Redactor(secrets)


def _read_journals(runner: _CommandRunner, units: Iterable[str], *, lines: int) -> dict[str, str]:
    """Return the warnings of the kernel, and the journal of each unit."""
    options = (
        f"--lines={lines}",
        "--no-pager",
        "--quiet",
        "--output=json",
        "--output-fields=MESSAGE,SYSLOG_IDENTIFIER,CONTAINER_ID",
    )
    selectors = {KERNEL: ["_TRANSPORT=kernel", "--priority=warning"]}
    for name in units:
        selectors[name] = [f"--unit={name}.service"]
    journals = {}
    for name, selector in selectors.items():
        output = runner.run("journalctl", *options, *selector)
        journals[name] = keep_last_lines(format_journal(output), 2 * MAX_JOURNAL_BYTES)
    return journals


def mask_environment(unit: str) -> str:
    """Return a unit file without its credentials and the values of its environment variables."""
    return _ENVIRONMENT.sub(_mask_directive, unit)


def _mask_directive(match: re.Match[str]) -> str:
    directive, value = match.groups()
    if not value:
        return match[0]
    prefix = match[0].removesuffix(value)
    assignments = _parse_assignments(value) if directive == "Environment" else []
    if not assignments:
        return prefix + _redaction.MASK
    return prefix + " ".join(f"{name}={_redaction.MASK}" for name, _value in assignments)


def find_environment_secrets(unit: str) -> Iterator[str]:
    """Yield the values in the environment of a unit that may be secret, because its process may log them."""
    for name, value in _read_environment(unit):
        yield from _redaction.find_url_credentials(value)
        if _HARMLESS_VARIABLE.fullmatch(name):
            continue
        looks_harmless = len(value) < _redaction.MIN_SUBSTRING_LENGTH or value.startswith("/") or "://" in value
        if _redaction.is_secret_name(name) or not looks_harmless:
            yield value


def _read_environment(unit: str) -> Iterator[tuple[str, str]]:
    """Yield the name and value of each variable in a unit file and in its environment files."""
    for match in _ENVIRONMENT.finditer(unit):
        yield from _parse_assignments(match[2].replace("%%", "%"))
    for pattern in _ENVIRONMENT_FILE.findall(unit):
        for path in glob.glob(pattern):
            for line in _read_text(path).splitlines():
                name, _equals, value = line.partition("=")
                yield name.strip(), value.strip().strip("\"'")


def format_journal(output: str) -> str:
    """Convert the JSON output of journalctl into log lines."""
    lines = []
    for line in output.split("\n"):
        try:
            entry = json.loads(line)
            seconds = int(entry["__REALTIME_TIMESTAMP"]) / 1e6
            logged_at = datetime.datetime.fromtimestamp(seconds, tz=datetime.timezone.utc)
        except (KeyError, TypeError, ValueError):
            continue
        # Docker can write the output of containers into its own journal.
        if "CONTAINER_ID" in entry:
            continue
        timestamp = logged_at.isoformat(timespec="milliseconds")
        source = entry.get("SYSLOG_IDENTIFIER") or "-"
        message = _decode_message(entry.get("MESSAGE"))
        lines.append(f"{timestamp} {source}: {message}\n")
    return "".join(lines)


def _decode_message(value: Any) -> str:
    """Decode a field of journalctl, which is null if it is too long, and a list of bytes if it is not printable."""
    if value is None:
        return "(a message of more than 4096 bytes)"
    if isinstance(value, list) and all(isinstance(item, int) for item in value):
        return bytes(value).decode("utf-8", "replace")
    return str(value)


def _parse_assignments(text: str) -> list[tuple[str, str]]:
    try:
        words = shlex.split(text.replace("\\\n", " "))
    except ValueError:
        words = text.replace('"', " ").split()
    matches = [re.fullmatch(r"([A-Za-z_]\w*)=(.*)", word, re.DOTALL) for word in words]
    return [(match[1], match[2]) for match in matches if match]


def _read_mounted_secrets() -> list[str]:
    """Return the lines of the Secrets in the pods of this node, the shortest first."""
    lines: set[str] = set()
    for path in _list_mounted_secret_files():
        text = _read_text(path)
        # The redactor recognizes keys and tokens by their form.
        if not text.startswith(("-----BEGIN", "eyJ")):
            lines.update(line.strip() for line in text.splitlines())
    long_lines = [line for line in lines if len(line) >= _redaction.MIN_SUBSTRING_LENGTH]
    return sorted(long_lines, key=len)


def _list_mounted_secret_files() -> Iterator[str]:
    for pattern in MOUNTED_SECRETS:
        for path in glob.glob(pattern):
            name = os.path.basename(path)
            if name in PUBLIC_FILES:
                continue
            # Projected volumes also have the names of pods and nodes.
            if "~secret/" in path or _redaction.is_secret_name(name):
                yield path


def keep_last_lines(text: str, max_length: int = MAX_JOURNAL_BYTES) -> str:
    """Return the last whole lines that fit into the length."""
    return text if len(text) <= max_length else text[-max_length:].partition("\n")[2]


def _read_text(path: str) -> str:
    if not os.path.isfile(path):
        return ""
    try:
        content = _files.read_file(path, MAX_SECRET_BYTES) or b""
    except _host.HostError:
        return ""
    return content.decode("utf-8", "replace")
