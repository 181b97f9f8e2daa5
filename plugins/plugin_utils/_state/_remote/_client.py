# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the files of the backup storage with rclone, on the control node."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import json
import os
import re
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ....module_utils._host import _files
from ....module_utils._problem import Problem, to_one_line
from ..._common import _local
from . import _options, _rclone
from ._rclone import StorageError, Unavailable

__all__ = ["BackupStorage", "StorageError", "Unavailable"]

LIMITS = ("--contimeout=10s", "--timeout=60s", "--retries=2", "--low-level-retries=2")
"""By default, rclone tries a storage that is down for many minutes."""

MAX_DIRECTORY_BYTES = 1 << 30
"""Enough for 10,000 archives of pki."""

EXIT_DIRECTORY_NOT_FOUND = 3
PARTIAL_SUFFIX = ".part"
MEMBERS_DIRECTORY = "members"
LOG_TIMESTAMP = re.compile(r"(?m)^\d{4}/\d\d/\d\d [\d:]{8} ")

HINTS = {
    "didn't find section": (
        "A name before a colon is a remote of your rclone.conf. "
        "Otherwise write BUCKET/DIRECTORY, and set cluster_remote_settings"
    ),
    "knownhosts: key": (
        f"Compare the host keys with known_hosts_file, which is {_rclone.KNOWN_HOSTS} by default. "
        "Older versions of rclone need all types there, as ssh-keyscan prints them"
    ),
    "known_hosts_file": f"Add the host keys of the server to that file, which is {_rclone.KNOWN_HOSTS} by default",
    "failed to authenticate decrypted block": "The file is damaged, or somebody has replaced it",
    "ransfer limit reached": f"Its archives have more than {MAX_DIRECTORY_BYTES >> 30} GiB. Move foreign files out",
    "AccessDenied": (
        "The key has to list, read, write and delete there. "
        "For the credentials of the machine or its environment, set env_auth"
    ),
}
"""Advice for the user, by a part of the error message of rclone."""


@dataclasses.dataclass(frozen=True)
class BackupStorage:
    """A directory that rclone reaches. The names of files are paths below it.

    Attributes:
        path: The directory. Without settings, it is an absolute path or has the form C(name:bucket/directory).
        settings: The options of a backend of rclone, with its C(type).
        encryption: The variables of rclone that encrypt the content of files. See L(with_encryption).
    """

    path: str
    settings: Mapping[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    encryption: Mapping[str, str] = dataclasses.field(default_factory=dict, repr=False)

    def with_encryption(self, password: str, *, salt: str) -> BackupStorage:
        """Return the same directory through the backend crypt. It appends .bin to the name of each file."""
        variables = _rclone.build_crypt_environment(self._locate(""), password=password)
        variables[_options.format_remote_variable("password2", remote=_rclone.ENCRYPTED_REMOTE)] = _options.obscure(
            salt
        )
        return dataclasses.replace(self, encryption=variables)

    def validate(self) -> tuple[list[Problem], list[str]]:
        """Return the mistakes in the path and the settings, and warnings. The storage is not contacted."""
        settings = _options.normalize(self.settings)
        problems = list(_options.check_path(self.path, settings))
        if problems:
            return problems, []
        _rclone.check_version()
        backends = _rclone.list_backends() if self.settings else []
        environment = [name for name, value in os.environ.items() if value]
        problems = _options.check_settings(settings, path=self.path, backends=backends, environment=environment)
        if problems:
            return problems, []
        return [], list(_options.find_warnings(settings, backends=backends))

    def list_files(self) -> list[str]:
        """Return the names of the files that control nodes have written, sorted."""
        if not (self.settings or ":" in self.path or os.path.isabs(self.path)):
            raise StorageError(
                f"Without cluster_remote_settings, {self.path} has to be an absolute path, "
                "or NAME:PATH of your rclone.conf."
            )
        without_members = f"--exclude=/{MEMBERS_DIRECTORY}/**"
        listing = self._run("lsf", "--recursive", "--max-depth=2", "--files-only", without_members, self._locate(""))
        return sorted(listing.decode("utf-8", "replace").splitlines())

    def list_member_files(self) -> dict[str, float]:
        """Return the files that members have uploaded, each with its time. With S3, the server has set that time."""
        options = ("--recursive", "--max-depth=2", "--files-only", "--no-mimetype", "--use-server-modtime")
        entries = json.loads(self._run("lsjson", *options, self._locate(f"{MEMBERS_DIRECTORY}/")))
        return {f"{MEMBERS_DIRECTORY}/{entry['Path']}": _parse_time(entry.get("ModTime", "")) for entry in entries}

    def read(self, name: str) -> bytes:
        """Return an archive of keys or a record. Whoever can write to the storage may have made it larger."""
        content = self._run("cat", f"--count={_local.MAX_FILE_BYTES + 1}", self._locate(name))
        if len(content) > _local.MAX_FILE_BYTES:
            raise StorageError(
                f"{name} in {self.path} is larger than {_local.MAX_FILE_BYTES >> 20} MiB, "
                "so it is not a file of the cluster. Move it out of the storage."
            )
        return content

    def read_directory(self, directory: str) -> dict[str, bytes]:
        """Return the files of a directory by name, except those that L(read) refuses. It is faster than that."""
        limits = (f"--max-size={_local.MAX_FILE_BYTES}B", f"--max-transfer={MAX_DIRECTORY_BYTES}B")
        with tempfile.TemporaryDirectory() as copy:
            source = self._locate(f"{directory}/")
            self._run("copy", "--max-depth=1", f"--exclude=*{PARTIAL_SUFFIX}", *limits, source, copy)
            return {f"{directory}/{path.name}": path.read_bytes() for path in Path(copy).iterdir()}

    def download(self, name: str, path: Path) -> None:
        self._run("copyto", "--ignore-times", self._locate(name), str(path))

    def upload(self, path: Path, name: str) -> None:
        """Store a file. It gets its name after it was read back, so a file with a final name is whole."""
        partial = self._locate(name + PARTIAL_SUFFIX)
        try:
            self._run("copyto", "--ignore-times", str(path), partial)
            output = self._run("hashsum", "sha256", "--download", partial).split()
            expected = _files.hash_file(str(path)).encode()
            if not output or output[0] != expected:
                raise StorageError(f"{self.path} has returned other bytes for {name} than it was sent.")
        except StorageError:
            with contextlib.suppress(StorageError):
                self._run("deletefile", partial)
            raise
        self.finish_upload(name)

    def finish_upload(self, name: str) -> None:
        """Give a verified file its final name. rclone first deletes a file of that name, so this one stays on failure."""
        self._run("moveto", "--ignore-times", self._locate(name + PARTIAL_SUFFIX), self._locate(name))

    def write(self, name: str, content: bytes) -> None:
        with tempfile.NamedTemporaryFile() as file:
            file.write(content)
            file.flush()
            self.upload(Path(file.name), name)

    def delete(self, name: str) -> None:
        self._run("deletefile", self._locate(name))

    def _locate(self, name: str) -> str:
        """Return the path of a file for rclone. Settings define a remote with the name C(quorate).

        End a directory with a slash. Otherwise rclone first asks whether it is a file, which a key may not be allowed.
        """
        if self.encryption:
            return f"{_rclone.ENCRYPTED_REMOTE}:{name}"
        root = f"quorate:{self.path}" if self.settings else self.path
        return os.path.join(root, name)

    def _run(self, command: str, *arguments: str) -> bytes:
        environment = _rclone.build_environment(self.path, _options.normalize(self.settings))
        environment.update(self.encryption)
        result = _rclone.run([command, "--quiet", "--ask-password=false", *LIMITS, *arguments], environment=environment)
        if result.returncode == EXIT_DIRECTORY_NOT_FOUND and command == "lsf":
            raise Unavailable(
                f"The bucket or directory {self.path} does not exist. Create or mount it, or correct cluster_remote."
            )
        if result.returncode == EXIT_DIRECTORY_NOT_FOUND and command == "lsjson":
            return b"[]"
        if result.returncode:
            cause = self._describe_failure(result.stderr.decode("utf-8", "replace"))
            raise Unavailable(f"'rclone {command}' has failed for {self.path}: {cause}.")
        return result.stdout

    def _describe_failure(self, log: str) -> str:
        """Return the last entry of the log of rclone as one line, with hints and without secrets."""
        cause = LOG_TIMESTAMP.split(log)[-1]
        hints = [hint for symptom, hint in HINTS.items() if symptom in cause]
        for name, value in _options.normalize(self.settings).items():
            if _options.SECRET_OPTION.search(name) and value:
                cause = cause.replace(value, "(secret)")
        return ". ".join([to_one_line(cause).rstrip("."), *hints])


def _parse_time(text: str) -> float:
    """Convert a time of rclone to seconds since 1970. Some backends have none, and then it sets no limit."""
    try:
        return datetime.datetime.fromisoformat(text).timestamp()
    except ValueError:
        return float("inf")
