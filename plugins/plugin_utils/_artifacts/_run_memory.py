# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: shares the answers of servers between the hosts of one run, which Ansible handles in separate processes."""

from __future__ import annotations

import contextlib
import hashlib
import json
from collections.abc import Callable, Iterator
from typing import Any, TypeVar, cast

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _cache

Answer = TypeVar("Answer")


class RunMemory:
    """What the hosts of a run have asked servers so far.

    Args:
        directory: a directory that is deleted when the run ends.
        host: the host that asks.
    """

    def __init__(self, directory: str, *, host: str) -> None:
        self._store = _cache.Cache(directory)
        self._host = host

    def once(self, question: str, ask: Callable[[], Answer]) -> Answer:
        """The answer to a question. Only the first host asks. The answer has to be JSON."""
        with self.sharing_failure(question):
            known = self._read(question)
            if "answer" not in known:
                known = {"answer": ask()}
                self._write(question, known)
            return cast("Answer", known["answer"])

    @contextlib.contextmanager
    def sharing_failure(self, question: str) -> Iterator[None]:
        """Run a block, unless it has failed for another host. Otherwise every host would wait for all retries, one host after the other.

        The host that met the failure may try again, as it does in a task with C(until).
        """
        with self._store.locked(question):
            known = self._read(question)
            if "error" in known:
                if known["host"] != self._host:
                    raise ArtifactError(known["error"])
                self._write(question, {})
            try:
                yield
            except ArtifactError as error:
                self._write(question, {"error": str(error), "host": self._host})
                raise

    def _path(self, question: str) -> str:
        return self._store.path("answers", hashlib.sha256(question.encode()).hexdigest())

    def _read(self, question: str) -> dict[str, Any]:
        try:
            with open(self._path(question), encoding="utf-8") as file:
                return dict(json.load(file))
        except FileNotFoundError:
            return {}

    def _write(self, question: str, known: dict[str, Any]) -> None:
        _cache.write_text(self._path(question), json.dumps(known))
