# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the files of a remote with rclone, on the control node."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _options, _rclone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote._rclone import RemoteError, Unavailable

__all__ = ["Remote", "RemoteError", "Unavailable"]

LIMITS = ("--contimeout=10s", "--timeout=60s", "--retries=2", "--low-level-retries=2")
"""By default rclone tries a remote that is down for many minutes."""

NO_FOLDER = 3
PART = ".part"

HINTS = {
    "didn't find section": "A name before a colon is a remote of your rclone.conf. Otherwise write BUCKET/FOLDER, and set cluster_remote_settings",
    "knownhosts: key": "Compare the host keys with known_hosts_file. Older versions of rclone need all types there, as ssh-keyscan prints them",
    "AccessDenied": "The key has to list, read, write and delete there. For the credentials of the machine or its environment, set env_auth",
}
"""What to do, by a part of the error."""


@dataclasses.dataclass(frozen=True)
class Remote:
    """A folder that rclone reaches.

    Attributes:
        path: the folder. Without settings it is as rclone takes it, such as C(name:bucket/folder) or an absolute path.
        settings: the options of a backend of rclone, with its C(type).
    """

    path: str
    settings: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)

    def review(self) -> tuple[list[Problem], list[str]]:
        """Mistakes in the path and the settings, and warnings. The remote is not contacted."""
        if found := list(_options.path_problems(self.path, self._texts)):
            return found, []
        _rclone.check_version()
        backends, given = _rclone.backends() if self.settings else [], [name for name, value in os.environ.items() if value]
        found = list(_options.problems(self._texts, path=self.path, backends=backends, environment=given))
        return found, [] if found else list(_options.warnings(self._texts, backends=backends, environment=given))

    def names(self) -> list[str]:
        """The paths of all files, sorted."""
        if not (self.settings or ":" in self.path or os.path.isabs(self.path)):
            raise RemoteError(f"Without cluster_remote_settings, {self.path} has to be an absolute path, or NAME:PATH of your rclone.conf.")
        return sorted(
            self._run("lsf", "--recursive", "--max-depth=2", "--files-only", self._at("")).decode("utf-8", "replace").splitlines()
        )

    def read(self, name: str) -> bytes:
        return self._run("cat", self._at(name))

    def read_folder(self, folder: str) -> dict[str, bytes]:
        """The content of all files of a folder, by path. One call of rclone is faster than one for each file."""
        with tempfile.TemporaryDirectory() as copy:
            self._run("copy", "--max-depth=1", f"--exclude=*{PART}", self._at(folder), copy)
            return {f"{folder}/{path.name}": path.read_bytes() for path in Path(copy).iterdir()}

    def download(self, name: str, path: Path) -> None:
        self._run("copyto", "--ignore-times", self._at(name), str(path))

    def upload(self, path: Path, name: str) -> None:
        """Store a file. It gets its name after it was read back, so a file with a final name is whole."""
        part = self._at(name + PART)
        try:
            self._run("copyto", "--ignore-times", str(path), part)
            if self._run("hashsum", "sha256", "--download", part).split()[:1] != [_files.sha256_of(str(path)).encode()]:
                raise RemoteError(f"{self.path} has returned other bytes for {name} than it was sent.")
            self._run("moveto", part, self._at(name))
        except RemoteError:
            with contextlib.suppress(RemoteError):
                self._run("deletefile", part)
            raise

    def write(self, name: str, content: bytes) -> None:
        with tempfile.NamedTemporaryFile() as file:
            file.write(content)
            file.flush()
            self.upload(Path(file.name), name)

    def delete(self, name: str) -> None:
        self._run("deletefile", self._at(name))

    def _at(self, name: str) -> str:
        return os.path.join(f"quorate:{self.path}" if self.settings else self.path, name)

    @property
    def _texts(self) -> dict[str, str]:
        return _options.as_text(self.settings)

    def _run(self, verb: str, *words: str) -> bytes:
        done = _rclone.run(
            [verb, "--quiet", "--ask-password=false", *LIMITS, *words], variables=_rclone.environment(self.path, self._texts)
        )
        if done.returncode == NO_FOLDER and verb == "lsf":
            raise Unavailable(f"The bucket or directory {self.path} does not exist. Create or mount it, or correct cluster_remote.")
        if done.returncode:
            raise Unavailable(f"'rclone {verb}' has failed for {self.path}: {self._cause(done.stderr.decode('utf-8', 'replace'))}.")
        return done.stdout

    def _cause(self, errors: str) -> str:
        # The last entry of its log, which may have several lines.
        cause = re.split(r"(?m)^\d{4}/\d\d/\d\d [\d:]{8} ", errors)[-1]
        hints = [hint for part, hint in HINTS.items() if part in cause]
        for name, value in self._texts.items():
            if _options.SECRET.search(name) and value:
                cause = cause.replace(value, "(secret)")
        return ". ".join([one_line(cause).rstrip("."), *hints])
