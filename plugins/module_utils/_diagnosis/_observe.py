# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the units and journals of a host, and takes out the secrets that only this host knows."""

from __future__ import annotations

import datetime
import glob
import itertools
import json
import os
import re
import shlex
import time
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._observe import RECORDS
from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _redaction
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host

KERNEL = "kernel"
JOURNAL_BYTES = 256 * 1024
UNIT_BYTES = 32 * 1024
SECRET_BYTES = 64 * 1024
MOST_SECRETS = 2000
MOST_UNITS = 30
COMMAND_SECONDS = 20
SECONDS = 120

MOUNTED_SECRETS = (
    "/var/lib/kubelet/pods/*/volumes/kubernetes.io~secret/*/*",
    "/var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/*/*",
)
NO_SECRETS = ("ca.crt", "namespace", "tls.crt")

_PROPERTIES = "Id,LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,ExecMainStatus,ExecMainStartTimestamp,NeedDaemonReload"
_ENVIRONMENT = re.compile(r"^[ \t#;]*(Environment|SetCredential\w*)[ \t]*=((?:.*\\\n)*.*)", re.MULTILINE)
_ENVIRONMENT_FILE = re.compile(r"^[ \t]*EnvironmentFile[ \t]*=[ \t]*-?(/.*\S)", re.MULTILINE)
_HARMLESS_VARIABLE = re.compile(r"PATH|NODE_NAME|NO_PROXY|ETCD_INITIAL_\w+|QUORATE_\w+|LANG|LC_\w+", re.IGNORECASE)


def observe(names: Iterable[str], *, lines: int) -> dict[str, Any]:
    """The results of the module units_info."""
    problems: list[str] = []
    end = time.monotonic() + SECONDS

    def output(*command: str) -> str:
        try:
            # With a huge journal on a slow disk, the other units still get their turn.
            return _host.run(command, timeout=COMMAND_SECONDS if time.monotonic() < end else 1).out
        except _host.HostError as error:
            problems.append(str(error))
            return ""

    recorded = (name.removesuffix(".json") for name in sorted(_files.names_in(RECORDS)) if name.endswith(".json"))
    shown = output(
        "systemctl",
        "show",
        f"--property={_PROPERTIES}",
        "--",
        *(f"{name}.service" for name in dict.fromkeys([*names, *recorded])),
    )
    states = {
        found[1]: one
        for one in shown.split("\n\n")
        if "LoadState=not-found" not in one and (found := re.search(r"(?m)^Id=(.+)\.service$", one))
    }
    # The journal of a unit that somebody has deleted tells why it is gone.
    journaled = [*dict.fromkeys([*states, *names])][:MOST_UNITS]
    texts = {name: output("systemctl", "cat", "--", f"{name}.service") for name in [*states][:MOST_UNITS]}
    mounted = _mounted_secrets()
    redactor = _redaction.Redactor(itertools.chain(*map(environment_secrets, texts.values()), mounted[:MOST_SECRETS]))
    if mounted[MOST_SECRETS:]:
        problems.append(
            f"The Secrets of its pods have {len(mounted)} lines. Only the {MOST_SECRETS} shortest were searched for."
        )
    options = (
        f"--lines={lines}",
        "--no-pager",
        "--quiet",
        "--output=json",
        "--output-fields=MESSAGE,SYSLOG_IDENTIFIER,CONTAINER_ID",
    )
    selectors = {
        KERNEL: ("_TRANSPORT=kernel", "--priority=warning"),
        **{name: (f"--unit={name}.service",) for name in journaled},
    }
    journals = {
        name: newest(journal_text(output("journalctl", *options, *selector)), 2 * JOURNAL_BYTES)
        for name, selector in selectors.items()
    }
    units = [
        f"### Failed units\n{output('systemctl', 'list-units', '--failed', '--plain', '--no-legend')}",
        *(f"### {name}\n{states[name].strip()}\n\n{without_environment(text)}" for name, text in texts.items()),
    ]
    # Secrets first, because a cut could leave a part of one.
    return {
        "units": "\n".join(redactor.text(text)[:UNIT_BYTES] for text in units),
        "journals": {name: newest(redactor.text(text)) for name, text in journals.items() if text},
        "problems": [redactor.text(problem) for problem in problems],
    }


def without_environment(unit: str) -> str:
    """The text of a unit with only the names of its environment variables."""

    def masked(found: re.Match[str]) -> str:
        names = [name for name, _value in _assignments(found[2])] if found[1] == "Environment" else []
        return found[0][: found.start(2) - found.start()] + (
            " ".join(f"{name}={_redaction.MASK}" for name in names) or _redaction.MASK * bool(found[2])
        )

    return _ENVIRONMENT.sub(masked, unit)


def environment_secrets(unit: str) -> Iterator[str]:
    """The values in the environment of a unit that may be secret, also those in its files. A program may log them."""
    pairs = [pair for found in _ENVIRONMENT.finditer(unit) for pair in _assignments(found[2].replace("%%", "%"))]
    for path in (path for pattern in _ENVIRONMENT_FILE.findall(unit) for path in glob.glob(pattern)):
        lines = (line.partition("=") for line in _read(path).splitlines())
        pairs += [(name.strip(), value.strip().strip("\"'")) for name, _equals, value in lines]
    for name, value in pairs:
        yield from _redaction.logins(value)
        is_plain = len(value) < _redaction.SHORTEST_PART or value.startswith("/") or "://" in value
        if not _HARMLESS_VARIABLE.fullmatch(name) and (_redaction.is_secret_name(name) or not is_plain):
            yield value


def journal_text(output: str) -> str:
    """Lines from the JSON of journalctl, which has null for a field of more than 4096 bytes."""
    found = []
    for line in output.split("\n"):
        try:
            entry = json.loads(line)
            moment = datetime.datetime.fromtimestamp(int(entry["__REALTIME_TIMESTAMP"]) / 1e6, tz=datetime.timezone.utc)
        except (KeyError, TypeError, ValueError):
            continue
        # Docker can write the output of containers into its own journal.
        if "CONTAINER_ID" not in entry:
            found.append(
                f"{moment.isoformat(timespec='milliseconds')} {entry.get('SYSLOG_IDENTIFIER') or '-'}: {_message(entry.get('MESSAGE'))}\n"
            )
    return "".join(found)


def newest(text: str, most: int = JOURNAL_BYTES) -> str:
    """The last whole lines that fit."""
    return text if len(text) <= most else text[-most:].partition("\n")[2]


def _message(value: Any) -> str:
    if value is None:
        return "(a message of more than 4096 bytes)"
    is_bytes = isinstance(value, list) and all(isinstance(one, int) for one in value)
    return bytes(value).decode("utf-8", "replace") if is_bytes else str(value)


def _assignments(text: str) -> Sequence[tuple[str, str]]:
    try:
        words = shlex.split(text.replace("\\\n", " "))
    except ValueError:
        words = text.replace('"', " ").split()
    return [(found[1], found[2]) for word in words if (found := re.fullmatch(r"([A-Za-z_]\w*)=(.*)", word, re.DOTALL))]


def _mounted_secrets() -> list[str]:
    """The lines of the Secrets and tokens in the pods of this node."""
    paths = (
        path for pattern in MOUNTED_SECRETS for path in glob.glob(pattern) if os.path.basename(path) not in NO_SECRETS
    )
    # Keys and tokens are known by their form. Projected volumes also have the names of pods and nodes.
    texts = (
        text
        for path in paths
        if "~secret/" in path or _redaction.is_secret_name(os.path.basename(path))
        for text in [_read(path)]
    )
    lines = (line.strip() for text in texts if not text.startswith(("-----BEGIN", "eyJ")) for line in text.splitlines())
    return sorted({line for line in lines if len(line) >= _redaction.SHORTEST_PART}, key=len)


def _read(path: str) -> str:
    try:
        return (_files.read_file(path, SECRET_BYTES) or b"").decode("utf-8", "replace") if os.path.isfile(path) else ""
    except _host.HostError:
        return ""
