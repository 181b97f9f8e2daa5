# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: shares the results of requests between the hosts of one run.

Ansible handles each host in a separate process, so the results are kept in files.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
from collections.abc import Callable, Iterator
from typing import Any, TypeVar, cast

from ....module_utils._artifacts._plan import ArtifactError
from . import _cache

Result = TypeVar("Result")


class RequestCache:
    """Caches the results and the failures of requests for the duration of one run.

    Args:
        directory: a directory that is deleted when the run ends.
        host: the host that asks.
    """

    def __init__(self, directory: str, *, host: str) -> None:
        self._store = _cache.ArtifactCache(directory)
        self._host = host

    def fetch_once(self, key: str, fetch: Callable[[], Result]) -> Result:
        """Return the result for a key. Only the first host fetches it. It must be serializable as JSON."""
        with self.share_failure(key):
            entry = self._read(key)
            if "answer" not in entry:
                entry = {"answer": fetch()}
                self._write(key, entry)
            return cast("Result", entry["answer"])

    @contextlib.contextmanager
    def share_failure(self, key: str) -> Iterator[None]:
        """Run a block, unless it has failed for another host.

        Otherwise every host would wait for all retries, one host after the other.
        The host that met the failure may try again, as it does in a task with C(until).
        """
        with self._store.locked(key):
            entry = self._read(key)
            if "error" in entry:
                if entry["host"] != self._host:
                    raise ArtifactError(entry["error"])
                self._write(key, {})
            try:
                yield
            except ArtifactError as error:
                self._write(key, {"error": str(error), "host": self._host})
                raise

    def _get_path(self, key: str) -> str:
        return self._store.path("answers", hashlib.sha256(key.encode()).hexdigest())

    def _read(self, key: str) -> dict[str, Any]:
        try:
            with open(self._get_path(key), encoding="utf-8") as file:
                return dict(json.load(file))
        except FileNotFoundError:
            return {}

    def _write(self, key: str, entry: dict[str, Any]) -> None:
        _cache.write_text(self._get_path(key), json.dumps(entry))
