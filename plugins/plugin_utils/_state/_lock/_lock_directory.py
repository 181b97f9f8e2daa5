# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files through which the tasks of a run and its lock renewers communicate.

The directory exists on the control node while the run has claims. It lies in the temporary directory of the run, so
Ansible deletes it at the latest when it ends.
"""

from __future__ import annotations

import dataclasses
import json
import os
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..._common._run_files import _journal, _run_folder
from . import _claim


@dataclasses.dataclass(frozen=True)
class Offer:
    """Records of the cluster that the renewers are to send to their hosts.

    Attributes:
        document: The signed records.
        replaces_foreign: Whether they may replace a document that the keys of this run have not signed.
    """

    document: str
    replaces_foreign: bool


@dataclasses.dataclass(frozen=True)
class LockDirectory:
    """The state of the lock of one run."""

    path: Path

    @property
    def progress_file(self) -> Path:
        """A file with one line of JSON for where the run begins in the journal, and one for how it has ended.

        The renewers release their claims when it is deleted.
        """
        return self.path / "progress"

    def get_renewer_file(self, host: str) -> Path:
        """Return the file that the renewer of a host keeps locked while it lives."""
        return self.path / f"{_claim.hash_name(host)}.renewer"

    def begin(self, claim: _claim.Claim, *, hosts: Sequence[str]) -> None:
        """Store the claim, and the hosts that are asked to grant it. A later call may name other hosts."""
        self.path.mkdir(exist_ok=True)
        if not self.progress_file.exists():
            self._append_progress({"since": _journal.get_position()})
        self._write("claim", {"claim": dataclasses.asdict(claim), "hosts": list(hosts)})

    def read_claim(self) -> _claim.Claim | None:
        """Return the claim of this run, or None if it has not asked for the lock, or has released it."""
        stored = self._read("claim")
        return _claim.Claim(**stored["claim"]) if stored else None

    def read_hosts(self) -> list[str]:
        return list(self._read("claim").get("hosts", ()))

    def finish(self, *, absent: Sequence[str], has_window_ended: bool = False) -> None:
        """Tell the history that the run has come to its end, without these hosts."""
        self._append_progress({"absent": list(absent), "has_window_ended": has_window_ended})

    def offer(self, document: str, *, replaces_foreign: bool) -> None:
        """Have the renewers send the records of the cluster."""
        self._write("offer", dataclasses.asdict(Offer(document, replaces_foreign)))

    def read_offer(self) -> Offer | None:
        stored = self._read("offer")
        return Offer(**stored) if stored else None

    def read_offer_time(self) -> int:
        """Return a number that changes with each offer, or 0 if there is none."""
        try:
            return (self.path / "offer").stat().st_mtime_ns
        except FileNotFoundError:
            return 0

    def mark_offer_seen(self, host: str, offer_time: int, *, is_stored: bool = False) -> None:
        self._write(f"{_claim.hash_name(host)}.saw", {"time": offer_time, "is_stored": is_stored})

    def has_seen_offer(self, host: str) -> bool:
        """Return whether the renewer of a host has dealt with the latest offer."""
        seen = self._read(f"{_claim.hash_name(host)}.saw")
        return seen.get("time") == self.read_offer_time()

    def has_stored_offer(self, host: str) -> bool:
        """Return whether a host has the records of the latest offer."""
        seen = self._read(f"{_claim.hash_name(host)}.saw")
        return seen.get("time") == self.read_offer_time() and bool(seen["is_stored"])

    def is_offer_safe(self) -> bool:
        """Return whether most hosts have the latest offer, or all that answer. A run reads the records of as many."""
        hosts = self.read_hosts()
        storing = {host for host in hosts if self.has_stored_offer(host)}
        return 2 * len(storing) > len(hosts) or (bool(storing) and storing.issuperset(self.find_held_hosts()))

    def save_answer(self, host: str, answer: _claim.Answer, *, asked_at: float) -> None:
        """Store the answer of a host. A lost connection does not end an earlier grant, but another holder does."""
        name = _claim.hash_name(host)
        if not answer.error:
            granted_at = asked_at
        elif answer.holder:
            granted_at = 0
        else:
            granted_at = self._read(name).get("granted", 0)
        self._write(name, {"granted": granted_at, "cause": answer.error})

    def find_missing_claims(self) -> dict[str, str]:
        """Return the hosts whose claim the run cannot rely on now, each with the reason."""
        answers = {host: self._read(_claim.hash_name(host)) for host in self.read_hosts()}
        missing = {}
        for host, answer in answers.items():
            # The monotonic clock would stand still while a laptop sleeps.
            age = time.time() - answer.get("granted", 0)
            if not 0 <= age < _claim.TRUSTED_SECONDS:
                missing[host] = answer.get("cause") or "the lock was not renewed"
        return missing

    def find_held_hosts(self) -> set[str]:
        """Return the hosts whose claim the run can rely on now."""
        return set(self.read_hosts()).difference(self.find_missing_claims())

    def _append_progress(self, entry: dict[str, Any]) -> None:
        with self.progress_file.open("ab", buffering=0) as file:
            file.write(json.dumps(entry).encode() + b"\n")

    def _read(self, name: str) -> dict[str, Any]:
        try:
            return dict(json.loads((self.path / name).read_text("utf-8")))
        except FileNotFoundError:
            return {}

    def _write(self, name: str, content: dict[str, Any]) -> None:
        temporary = self.path / f"{name}.{os.getpid()}"
        temporary.write_text(json.dumps(content), "utf-8")
        temporary.replace(self.path / name)


def get_current() -> LockDirectory:
    """Return the lock directory of this run. It need not exist."""
    return LockDirectory(_run_folder.path("lock"))
