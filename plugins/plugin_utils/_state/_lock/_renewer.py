# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a background process that renews one claim while its run lives, and then releases it.

It also sends the records of the cluster to its host. It is forked on the control node from the task that has taken the
claim, so it reaches the host with the connection and the privileges of the inventory.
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

from ..._common import _ansible
from ..._common._run_files import _journal
from . import _claim, _history, _lock_directory, _run_lock

POLL_SECONDS = 0.05
PROCESS_POLL_SECONDS = 0.5


class LockRenewer:
    """Keeps the claim on one host alive.

    Args:
        claim: The claim that the host has granted.
        host: The name of the host in the inventory.
        directory: The files that are shared with the tasks of the run.
        run_script: Runs a script of C(_claim) on the host.
        merge: Merges the document that the run offers with the one that the host has.
        records: The document that the host has, or None if the keys of this run have not signed it.
    """

    def __init__(
        self,
        claim: _claim.Claim,
        *,
        host: str,
        directory: _lock_directory.LockDirectory,
        run_script: Callable[[bytes], _claim.Answer],
        merge: Callable[[str, str], str],
        records: str | None,
    ) -> None:
        self._claim = claim
        self._host = host
        self._directory = directory
        self._run_script = run_script
        self._merge = merge
        self._host_document = records
        self._offer_time = 0
        self._terminated = False
        self._recorder = _history.RunRecorder()

    def start(
        self,
        *,
        process: int,
        release_context: Callable[[], contextlib.AbstractContextManager[None]] = contextlib.nullcontext,
    ) -> None:
        """Fork the renewer, and return at once.

        Args:
            process: The process ID of the run.
            release_context: Opens a block in which the host can be reached, although Ansible has ended.
        """
        start_time = _run_lock.read_start_time(process)
        # These files stay open, because their directories are deleted before the last record is sent.
        with (
            self._directory.progress_file.open("rb") as progress,
            _journal.ensure_file().open("rb") as journal,
            self._directory.get_renewer_file(self._host).open("wb") as renewer_file,
        ):
            fcntl.flock(renewer_file, fcntl.LOCK_EX)
            if not _ansible.fork_task():
                return
            try:
                self._detach()
                beginning = json.loads(progress.readline())
                journal.seek(beginning["since"])
                while self._wait_for_work(progress, process=process, start_time=start_time):
                    self._renew(progress, journal)
                with release_context():
                    record = self._build_record(progress, journal, over=True)
                    has_finished = self._recorder.absent is not None
                    self._run_script(
                        _claim.build_script(self._claim, "release", record=record, has_finished=has_finished)
                    )
            finally:
                # Never return into the task.
                os._exit(0)

    def _detach(self) -> None:
        """Outlive Ctrl-C, and hold no terminal or pipe of the run open."""
        os.setsid()
        signal.signal(signal.SIGTERM, self._handle_sigterm)
        devnull = os.open(os.devnull, os.O_RDWR)
        for descriptor in range(3):
            os.dup2(devnull, descriptor)

    def _handle_sigterm(self, *_signal: object) -> None:
        self._terminated = True

    def _renew(self, progress: IO[bytes], journal: IO[bytes]) -> None:
        """Renew the claim once, and send the history record and any new document with it."""
        asked_at = time.time()
        document = self._take_offer()
        # Only runs on workers share a host with other runs.
        former = self._host_document if self._claim.workers else None
        record = self._build_record(progress, journal, over=False)
        script = _claim.build_script(self._claim, "renew", record=record, document=document, former=former)
        answer = self._run_script(script)
        if answer.records == _claim.SAVED:
            self._host_document = document
        elif answer.records and answer.records != self._host_document:
            # Another run has stored its records first. So the offer counts as new.
            self._host_document = answer.records
            self._offer_time = 0
        with contextlib.suppress(OSError):  # The run may have ended meanwhile.
            self._directory.save_answer(self._host, answer, asked_at=asked_at)
            self._mark_offer_seen(is_pending=document not in ("", self._host_document))

    def _mark_offer_seen(self, *, is_pending: bool) -> None:
        keeps_foreign_records = self._host_document is None
        is_stored = not is_pending and not keeps_foreign_records
        self._directory.mark_offer_seen(self._host, self._offer_time, is_stored=is_stored)

    def _take_offer(self) -> str:
        """Read the latest offer. Return the document to send, or an empty text if the host is to keep its own."""
        self._offer_time = self._directory.read_offer_time()
        offer = self._directory.read_offer()
        if offer is None:
            return ""
        if self._host_document is None and not offer.replaces_foreign:
            return ""
        document = offer.document
        if self._claim.workers and self._host_document:
            document = self._merge(document, self._host_document)
        return document if document != self._host_document else ""

    def _wait_for_work(self, progress: IO[bytes], *, process: int, start_time: str) -> bool:
        """Wait for the next renewal, or for new records. Return False as soon as the run is over."""
        began_at = time.monotonic()
        checked_at = began_at
        while not self._terminated and not self._is_released(progress):
            if self._directory.read_offer_time() != self._offer_time:
                if self._take_offer():
                    return True
                with contextlib.suppress(OSError):
                    self._mark_offer_seen(is_pending=False)
            if time.monotonic() - checked_at >= PROCESS_POLL_SECONDS:
                checked_at = time.monotonic()
                if not _run_lock.is_running(process, start_time=start_time):
                    return False
                if checked_at - began_at >= _claim.RENEWAL_SECONDS:
                    return True
            time.sleep(POLL_SECONDS)
        return False

    def _is_released(self, progress: IO[bytes]) -> bool:
        """Return whether the progress file was deleted, also if a new one has taken its place."""
        return os.fstat(progress.fileno()).st_nlink == 0 or not self._directory.progress_file.exists()

    def _build_record(self, progress: IO[bytes], journal: IO[bytes], *, over: bool) -> dict[str, object] | None:
        self._recorder.read(_journal.parse(_read_new_lines(journal)))
        for line in _read_new_lines(progress):
            ending = json.loads(line)
            self._recorder.absent = ending["absent"]
            self._recorder.has_window_ended = ending["has_window_ended"]
        return self._recorder.build_record(self._claim, over=over, now=_run_lock.format_now())


def _read_new_lines(file: IO[bytes]) -> Iterator[bytes]:
    """Yield the lines that were added since the last call. One that is being written is left for the next call."""
    line = file.readline()
    while line.endswith(b"\n"):
        yield line
        line = file.readline()
    file.seek(-len(line), os.SEEK_CUR)
