# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the tasks and the keepers of a run share on the control node.

The folder exists while the run has claims. It lies in the temporary folder of the run, so Ansible deletes it at the latest when it ends.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _claim


@dataclasses.dataclass(frozen=True)
class Folder:
    """The files of the lock of a run."""

    path: Path

    @property
    def course(self) -> Path:
        """Where the run begins in the journal, and how it has ended, a line of JSON each. The keepers release their claims when it is deleted."""
        return self.path / "course"

    def keeper(self, host: str) -> Path:
        """The keeper of a host holds a lock on this file while it lives."""
        return self.path / f"{_claim.digest(host)}.keeper"

    def begin(self, claim: _claim.Claim, *, hosts: Sequence[str]) -> None:
        self.path.mkdir(exist_ok=True)
        if not self.course.exists():
            self._append({"since": _journal.get_position()})
        self._write("claim", {"claim": dataclasses.asdict(claim), "hosts": list(hosts)})

    def claim(self) -> _claim.Claim | None:
        """None if this run has not asked for the lock, or has released it."""
        found = self._read("claim")
        return _claim.Claim(**found["claim"]) if found else None

    def hosts(self) -> list[str]:
        return list(self._read("claim").get("hosts", ()))

    def finish(self, *, absent: Sequence[str]) -> None:
        """Tell the history that the run has come to its end, without these hosts."""
        self._append({"absent": list(absent)})

    def offer(self, document: str, *, replaces_foreign: bool) -> None:
        """Have the keepers send the records of the cluster."""
        self._write("offer", {"document": document, "replaces_foreign": replaces_foreign})

    def offered(self) -> dict[str, Any]:
        return self._read("offer")

    def offer_time(self) -> int:
        """Changes with each offer."""
        with contextlib.suppress(FileNotFoundError):
            return (self.path / "offer").stat().st_mtime_ns
        return 0

    def saw_offer(self, host: str, offer_time: int) -> None:
        self._write(f"{_claim.digest(host)}.saw", {"time": offer_time})

    def has_seen_offer(self, host: str) -> bool:
        return self._read(f"{_claim.digest(host)}.saw").get("time") == self.offer_time()

    def answered(self, host: str, answer: _claim.Answer, *, asked: float) -> None:
        """Keep the answer of a host. A lost connection does not end an earlier grant, but another holder does."""
        name = _claim.digest(host)
        granted = asked if not answer.cause else 0 if answer.holder else self._read(name).get("granted", 0)
        self._write(name, {"granted": granted, "cause": answer.cause})

    def missing(self) -> dict[str, str]:
        """The hosts whose claim the run cannot rely on now, and why."""
        found = {host: self._read(_claim.digest(host)) for host in self.hosts()}
        # Not the monotonic clock, which stands still while a laptop sleeps.
        lapsed = {host: one for host, one in found.items() if not 0 <= time.time() - one.get("granted", 0) < _claim.TRUSTED_SECONDS}
        return {host: one.get("cause") or "the claim was not renewed" for host, one in lapsed.items()}

    def held(self) -> set[str]:
        return set(self.hosts()).difference(self.missing())

    def _append(self, entry: dict[str, Any]) -> None:
        with self.course.open("ab", buffering=0) as file:
            file.write(json.dumps(entry).encode() + b"\n")

    def _read(self, name: str) -> dict[str, Any]:
        try:
            return dict(json.loads((self.path / name).read_text("utf-8")))
        except FileNotFoundError:
            return {}

    def _write(self, name: str, content: dict[str, Any]) -> None:
        (temporary := self.path / f"{name}.{os.getpid()}").write_text(json.dumps(content), "utf-8")
        temporary.replace(self.path / name)


def of_this_run() -> Folder:
    return Folder(_run_folder.path("lock"))
