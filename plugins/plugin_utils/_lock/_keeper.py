# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the keeper, a process of the control node that renews one claim while its run lives, and then releases it.

It also brings the records of the cluster to its host.
It is forked from the task that has taken the claim, so it reaches the host with the connection and the privileges of the inventory.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
import time
from collections.abc import Callable, Iterator
from typing import IO

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _claim, _folder, _history, _run_lock

POLL_SECONDS = 0.05
PROCESS_POLL_SECONDS = 0.5

Ask = Callable[[bytes], _claim.Answer]
"""Has the host run a script."""
Alone = Callable[[], contextlib.AbstractContextManager[None]]
"""A block in which the host can be asked, although Ansible has ended."""
Join = Callable[[str, str], str]
"""Makes one document of that which the run offers, and that which the host has."""


class Keeper:
    """Keeps the claim on one host."""

    def __init__(self, claim: _claim.Claim, *, host: str, folder: _folder.Folder, ask: Ask, join: Join, records: str | None) -> None:
        """C(records) is the document that the host has. It is None if the keys of this run have not signed it."""
        self._claim, self._host, self._folder, self._ask, self._join = claim, host, folder, ask, join
        self._records, self._offer_time = records, 0
        self._terminated, self._history = False, _history.Run()

    def start(self, *, process: int, alone: Alone = contextlib.nullcontext) -> None:
        """Start the keeper for the run with this process ID."""
        started = _run_lock.started(process)
        # These files stay open, because their folders are deleted before the last record is sent.
        with (
            self._folder.course.open("rb") as course,
            _journal.ensure_file().open("rb") as journal,
            self._folder.keeper(self._host).open("wb") as alive,
        ):
            fcntl.flock(alive, fcntl.LOCK_EX)
            if os.fork():
                return
            try:
                self._detach()
                self._keep(course, journal, runs=lambda: _run_lock.still_runs(process, since=started))
                with alone():
                    self._ask(_claim.script(self._claim, "release", record=self._record(course, journal, over=True)))
            finally:
                # Never return into the task.
                os._exit(0)

    def _detach(self) -> None:
        """Outlive Ctrl-C, and hold no terminal or pipe of the run open."""
        os.setsid()
        signal.signal(signal.SIGTERM, self._terminate)
        nothing = os.open(os.devnull, os.O_RDWR)
        for descriptor in range(3):
            os.dup2(nothing, descriptor)

    def _terminate(self, *_signal: object) -> None:
        self._terminated = True

    def _keep(self, course: IO[bytes], journal: IO[bytes], *, runs: Callable[[], bool]) -> None:
        journal.seek(json.loads(course.readline())["since"])
        while self._sleep(course, runs=runs):
            asked, document = time.time(), self._new_document()
            # Only runs on workers share a host with other runs.
            former, record = self._records if self._claim.workers else None, self._record(course, journal, over=False)
            answer = self._ask(_claim.script(self._claim, "renew", record=record, document=document, former=former))
            if answer.records == _claim.SAVED:
                self._records = document
            elif answer.records and answer.records != self._records:
                # Another run has stored its records first. So the offer counts as new.
                self._records, self._offer_time = answer.records, 0
            with contextlib.suppress(OSError):  # the run may have ended meanwhile
                self._folder.answered(self._host, answer, asked=asked)
                self._folder.saw_offer(self._host, self._offer_time)

    def _new_document(self) -> str:
        """What the run offers, unless the host has it already."""
        self._offer_time, offer = self._folder.offer_time(), self._folder.offered()
        if not offer or (self._records is None and not offer["replaces_foreign"]):
            return ""
        document = self._join(offer["document"], self._records) if self._claim.workers and self._records else str(offer["document"])
        return document if document != self._records else ""

    def _sleep(self, course: IO[bytes], *, runs: Callable[[], bool]) -> bool:
        """Wait for the next renewal, or for new records. Returns False as soon as the run is over."""
        began = looked = time.monotonic()
        while not self._terminated and os.fstat(course.fileno()).st_nlink and self._folder.course.exists():
            if self._folder.offer_time() != self._offer_time:
                if self._new_document():
                    return True
                with contextlib.suppress(OSError):
                    self._folder.saw_offer(self._host, self._offer_time)
            if time.monotonic() - looked >= PROCESS_POLL_SECONDS:
                looked = time.monotonic()
                if not runs():
                    break
                if looked - began >= _claim.RENEWAL_SECONDS:
                    return True
            time.sleep(POLL_SECONDS)
        return False

    def _record(self, course: IO[bytes], journal: IO[bytes], *, over: bool) -> dict[str, object] | None:
        self._history.read(_journal.parse(_whole_lines(journal)))
        for line in _whole_lines(course):
            self._history.absent = json.loads(line)["absent"]
        return self._history.record(self._claim, over=over, now=_run_lock.now())


def _whole_lines(file: IO[bytes]) -> Iterator[bytes]:
    """The lines that were added since the last call. One that is being written is left for the next call."""
    while (line := file.readline()).endswith(b"\n"):
        yield line
    file.seek(-len(line), os.SEEK_CUR)
