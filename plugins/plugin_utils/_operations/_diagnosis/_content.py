# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which hosts the playbook diagnose reads, and the files of its archive."""

from __future__ import annotations

import dataclasses
import io
import json
import re
import tarfile
import urllib.parse
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ....module_utils import _redaction
from ....module_utils._diagnosis import _observe
from ....module_utils._host_observation import Observation
from ....module_utils._problem import show_hosts, to_one_line
from ..._common._run_files import _vaulted
from ..._observe._preflight import _upgrade
from ._answers import UnitsReport

MAX_HOSTS = 20
"""So many hosts in trouble are read. More of them likely have the same cause."""
MAX_REASONS = 50
MAX_REASON_LENGTH = 20_000

_CONTROL_CHARACTERS = re.compile(r"\x1b\[[\d;]{0,20}m|[\x00-\x08\x0b-\x1f\x7f-\x9f]")
"""They could change what the terminal of a reader shows."""

FILE_DESCRIPTIONS = {
    "status.json": "what is broken, as the playbook status reports it",
    "plan.md": "what site would change",
    "plan.json": "the same with all hosts",
    "history.txt": "the last runs",
    "versions.json": "versions on the control node, in the inventory and on the hosts",
    "units.json": "the state of the units of all hosts",
}


def rank_suspect_hosts(report: Mapping[str, Any], *, control_plane: Sequence[str]) -> list[str]:
    """Return the hosts whose journals may show a cause, the likeliest first.

    C(report) is the data of status.json, or empty.
    """
    # Findings take turns, so that one with thousands of hosts does not hide the others.
    ranking = []
    for finding in report.get("findings", ()):
        is_warning = finding["state"] != "broken"
        for turn, name in enumerate(finding["hosts"]):
            ranking.append((is_warning, turn, name))
    affected = list(dict.fromkeys(name for _is_warning, _turn, name in sorted(ranking)))
    if report and report["state"] != "broken":
        return affected
    control_plane_places = min(len(control_plane), MAX_HOSTS // 2)
    most_affected = affected[: MAX_HOSTS - control_plane_places]
    return list(dict.fromkeys([*most_affected, *control_plane, *affected]))


def summarize_versions(observations: Mapping[str, Observation]) -> list[dict[str, Any]]:
    """Return the platforms and component versions. Hosts with the same ones share an entry."""
    entries = {}
    for name, observation in observations.items():
        platform = {key: value for key, value in observation["platform"].items() if key != "hostname"}
        entries[name] = {"platform": platform, "components": _upgrade.read_running_versions(observation)}
    return _group_equal_entries(entries)


def summarize_unit_states(observations: Mapping[str, Observation]) -> list[dict[str, Any]]:
    """Return the states of the units. Hosts with the same ones share an entry."""
    entries = {}
    for name, observation in observations.items():
        states = {unit: component["unit"]["active"] for unit, component in observation["components"].items()}
        entries[name] = {"units": states}
    return _group_equal_entries(entries)


def _group_equal_entries(entry_by_host: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return each distinct entry with its hosts, the rarest first."""
    hosts_by_json: dict[str, list[str]] = {}
    for name, entry in entry_by_host.items():
        hosts_by_json.setdefault(json.dumps(entry, sort_keys=True), []).append(name)
    groups = [{**json.loads(text), "hosts": hosts} for text, hosts in hosts_by_json.items()]
    return sorted(groups, key=lambda group: len(group["hosts"]))


@dataclasses.dataclass
class DiagnosisArchive:
    """Collects the files of the archive, and redacts every text that is added.

    C(gaps) has the affected hosts for each missing part and its reason.
    """

    redactor: _redaction.Redactor
    files: dict[str, bytes] = dataclasses.field(default_factory=dict)
    hosts: list[str] = dataclasses.field(default_factory=list)
    gaps: dict[tuple[str, str], list[str]] = dataclasses.field(default_factory=dict)

    def _redact(self, text: str) -> str:
        return self.redactor.redact(_vaulted.hide(text))

    def add_text(self, path: str, text: str) -> None:
        redacted = self._redact(text)
        printable = _CONTROL_CHARACTERS.sub("", redacted)
        # Control characters may have split a secret.
        if printable != redacted:
            printable = self._redact(printable)
        self.files[path] = printable.encode("utf-8", "replace")

    def add_data(self, path: str, data: Any) -> None:
        self.files[path] = (json.dumps(self.redact_data(data), indent=1) + "\n").encode()

    def add_host(self, name: str, report: UnitsReport, *, units: Collection[str]) -> None:
        """Add the units and journals of a host.

        Only the inventory and C(units) decide paths, never the host. The journals of other units share a file.
        """
        safe_name = urllib.parse.quote(name, safe="").replace("..", "%2E%2E")
        directory = f"hosts/{safe_name}"
        others = []
        for unit, text in report.journals.items():
            if unit == _observe.KERNEL or unit in units:
                self.add_text(f"{directory}/{unit}.log", text)
            else:
                others.append(f"### {unit}\n{text}")
        if others:
            self.add_text(f"{directory}/others.log", "\n".join(others))
        if report.units:
            self.add_text(f"{directory}/units.txt", report.units)
            self.hosts.append(name)
        for problem in report.problems:
            self.add_gap("units or journals", problem, [name])

    def add_gap(self, part: str, reason: str, hosts: Iterable[str] = ()) -> None:
        """Note that a part of the archive is missing. Hosts with the same reason share a line."""
        safe_reason = to_one_line(self._redact(reason[:MAX_REASON_LENGTH]))
        self.gaps.setdefault((part, safe_reason), []).extend(hosts)

    def redact_data(self, data: Any) -> Any:
        """Return a copy of nested data in which all strings are redacted."""
        cache: dict[str, str] = {}

        def redact(value: Any) -> Any:
            if isinstance(value, Mapping):
                return {redact(key): redact(item) for key, item in value.items()}
            if isinstance(value, (list, tuple)):
                return [redact(item) for item in value]
            if not isinstance(value, str):
                return value
            if value not in cache:
                cache[value] = self._redact(value)
            return cache[value]

        return redact(data)

    def summarize(self) -> list[str]:
        """Return lines that say what the archive has, and what it lacks."""
        contents = {path: description for path, description in FILE_DESCRIPTIONS.items() if path in self.files}
        if self.hosts:
            contents["hosts/"] = f"units and recent journals of {show_hosts(self.hosts, most=MAX_HOSTS)}"
        lines = [f"  {path:<15}{description}" for path, description in contents.items()]
        gaps = list(self.gaps.items())
        if gaps:
            lines.append("It lacks:")
        for (part, reason), hosts in gaps[:MAX_REASONS]:
            subject = f"{part} of {show_hosts(hosts)}" if hosts else part
            lines.append(f"  {subject}: {reason}")
        if len(gaps) > MAX_REASONS:
            lines.append(f"  and {len(gaps) - MAX_REASONS} more")
        return lines

    def pack(self, directory: str, *, now: float) -> bytes:
        """Return a tar.gz that has all files in one directory."""
        content = io.BytesIO()
        with tarfile.open(fileobj=content, mode="w:gz", compresslevel=6) as archive:
            for path, data in sorted(self.files.items()):
                entry = tarfile.TarInfo(f"{directory}/{path}")
                entry.size = len(data)
                entry.mtime = int(now)
                entry.mode = 0o600
                archive.addfile(entry, io.BytesIO(data))
        return content.getvalue()
