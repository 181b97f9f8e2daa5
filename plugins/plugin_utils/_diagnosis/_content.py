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

from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _observe, _redaction
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._diagnosis._answers import Answer
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _upgrade

MOST_HOSTS = 20
"""So many hosts in trouble are read. More of them likely have the same cause."""
MOST_REASONS = 50
LONGEST_REASON = 20_000

_CONTROL = re.compile(r"\x1b\[[\d;]{0,20}m|[\x00-\x08\x0b-\x1f\x7f-\x9f]")
"""They could change what the terminal of a reader shows."""

MEANINGS = {
    "status.json": "what is broken, as the playbook status reports it",
    "plan.md": "what site would change",
    "plan.json": "the same with all hosts",
    "history.txt": "the last runs",
    "versions.json": "versions on the control node, in the inventory and on the hosts",
    "units.json": "the state of the units of all hosts",
}


def in_trouble(report: Mapping[str, Any], *, control_plane: Sequence[str]) -> list[str]:
    """The hosts whose journals may have a cause, the likeliest first. C(report) is the data of status.json, or empty.

    Findings take turns, so that one with thousands of hosts does not hide the others.
    """
    findings = report.get("findings", ())
    ranked = sorted(
        (one["state"] != "broken", turn, name) for one in findings for turn, name in enumerate(one["hosts"])
    )
    named = [name for _is_warning, _turn, name in ranked]
    if report and report["state"] != "broken":
        return list(dict.fromkeys(named))
    first = MOST_HOSTS - min(len(control_plane), MOST_HOSTS // 2)
    return list(dict.fromkeys([*[*dict.fromkeys(named)][:first], *control_plane, *named]))


def versions(observations: Mapping[str, Observation]) -> list[dict[str, Any]]:
    """Hosts with the same versions share an entry."""
    return _grouped(
        {
            name: {
                "platform": {key: value for key, value in one["platform"].items() if key != "hostname"},
                "components": _upgrade.running_versions(one),
            }
            for name, one in observations.items()
        }
    )


def unit_states(observations: Mapping[str, Observation]) -> list[dict[str, Any]]:
    """Likewise for the states of their units."""
    return _grouped(
        {
            name: {"units": {unit: found["unit"]["active"] for unit, found in one["components"].items()}}
            for name, one in observations.items()
        }
    )


def _grouped(of_hosts: Mapping[str, Mapping[str, Any]]) -> list[dict[str, Any]]:
    groups: dict[str, list[str]] = {}
    for name, value in of_hosts.items():
        groups.setdefault(json.dumps(value, sort_keys=True), []).append(name)
    return [
        {**json.loads(value), "hosts": names}
        for value, names in sorted(groups.items(), key=lambda group: len(group[1]))
    ]


@dataclasses.dataclass
class Archive:
    """Every text passes the redactor on its way in."""

    redactor: _redaction.Redactor
    files: dict[str, bytes] = dataclasses.field(default_factory=dict)
    hosts: list[str] = dataclasses.field(default_factory=list)
    gaps: dict[tuple[str, str], list[str]] = dataclasses.field(default_factory=dict)

    def add_text(self, path: str, text: str) -> None:
        redacted = self.redactor.text(text)
        shown = _CONTROL.sub("", redacted)
        # Control characters may have split a secret.
        self.files[path] = (shown if shown == redacted else self.redactor.text(shown)).encode("utf-8", "replace")

    def add_data(self, path: str, data: Any) -> None:
        self.files[path] = (json.dumps(self.redacted(data), indent=1) + "\n").encode()

    def add_host(self, name: str, answer: Answer, *, units: Collection[str]) -> None:
        """Only the inventory and C(units) decide paths. The journals of other units share a file."""
        folder, others = f"hosts/{urllib.parse.quote(name, safe='').replace('..', '%2E%2E')}", []
        for unit, text in answer.journals.items():
            if unit == _observe.KERNEL or unit in units:
                self.add_text(f"{folder}/{unit}.log", text)
            else:
                others.append(f"### {unit}\n{text}")
        if others:
            self.add_text(f"{folder}/others.log", "\n".join(others))
        if answer.units:
            self.add_text(f"{folder}/units.txt", answer.units)
            self.hosts.append(name)
        for problem in answer.problems:
            self.lacks("units or journals", problem, [name])

    def lacks(self, what: str, why: str, hosts: Iterable[str] = ()) -> None:
        """Note what could not be had. Hosts with the same reason share a line."""
        self.gaps.setdefault((what, one_line(self.redactor.text(why[:LONGEST_REASON]))), []).extend(hosts)

    def redacted(self, data: Any) -> Any:
        seen: dict[str, str] = {}

        def walk(value: Any) -> Any:
            if isinstance(value, Mapping):
                return {walk(key): walk(item) for key, item in value.items()}
            if isinstance(value, (list, tuple)):
                return [walk(item) for item in value]
            if isinstance(value, str) and value not in seen:
                seen[value] = self.redactor.text(value)
            return seen[value] if isinstance(value, str) else value

        return walk(data)

    def summary(self) -> list[str]:
        """What the archive has, and what it lacks."""
        has = {path: meaning for path, meaning in MEANINGS.items() if path in self.files}
        if self.hosts:
            has["hosts/"] = f"units and recent journals of {show_hosts(self.hosts, most=MOST_HOSTS)}"
        gaps = [
            f"  {what}{f' of {show_hosts(hosts)}' * bool(hosts)}: {why}" for (what, why), hosts in self.gaps.items()
        ]
        return [
            *(f"  {path:<15}{meaning}" for path, meaning in has.items()),
            *(["It lacks:", *gaps[:MOST_REASONS]] if gaps else []),
            *([f"  and {len(gaps) - MOST_REASONS} more"] if gaps[MOST_REASONS:] else []),
        ]

    def packed(self, folder: str, *, now: float) -> bytes:
        """The files in one folder, as tar.gz."""
        content = io.BytesIO()
        with tarfile.open(fileobj=content, mode="w:gz", compresslevel=6) as archive:
            for path, data in sorted(self.files.items()):
                entry = tarfile.TarInfo(f"{folder}/{path}")
                entry.size, entry.mtime, entry.mode = len(data), int(now), 0o600
                archive.addfile(entry, io.BytesIO(data))
        return content.getvalue()
