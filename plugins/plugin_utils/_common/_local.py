# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes private files on the control node."""

from __future__ import annotations

import codecs
import contextlib
import hashlib
import os
import re
import stat
import tempfile
from collections.abc import Iterator
from typing import Optional

from ...module_utils._host import _files, _host

DIRECTORY_MODE = 0o700
FILE_MODE = 0o600
MAX_FILE_BYTES = 64 << 20
"""An archive of pki has about 100 kB."""
LOCK_SECONDS = 60.0
TEMPORARY_FILES = ".*.new"
"""The pattern of the names that C(write_private) gives to files until they are complete."""


class LocalError(Exception):
    """A file on the control node could not be read or written."""


def read_limited(path: str | os.PathLike[str], *, limit: int = MAX_FILE_BYTES) -> bytes:
    """Read a file of the user, and refuse one that is too large. The caller handles OSError."""
    with open(path, "rb") as file:
        if os.fstat(file.fileno()).st_size > limit:
            raise LocalError(
                f"{path} is larger than {limit >> 20} MiB, so it is not a file of the cluster. Move it away."
            )
        return file.read()


def read(path: str) -> Optional[bytes]:
    """Read a key, a record or an archive of keys. Return None if it does not exist."""
    try:
        return read_limited(path)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise LocalError(f"Reading {path} on the control node failed: {error.strerror}.") from error


def decode_text(content: bytes) -> str:
    """Decode a file that a user may have saved in UTF-8 or UTF-16.

    The result has no byte order marks, and the line ends of Unix.
    """
    decoded = content.decode(_detect_encoding(content), "replace")
    decoded = re.sub(r"\r\n?", "\n", decoded)
    # Files that were joined have a mark in the middle.
    return re.sub(r"(?m)^\ufeff+", "", decoded)


def _detect_encoding(content: bytes) -> str:
    marks = {
        codecs.BOM_UTF32_LE: "utf-32",
        codecs.BOM_UTF32_BE: "utf-32",
        codecs.BOM_UTF16_LE: "utf-16",
        codecs.BOM_UTF16_BE: "utf-16",
    }
    for mark, encoding in marks.items():
        if content.startswith(mark):
            return encoding
    if content[:1] == b"\0":
        return "utf-16-be"
    if content[1:2] == b"\0":
        return "utf-16-le"
    return "utf-8"


def write_private(path: str, content: bytes) -> None:
    """Write a file that only its owner can ever read. After a crash, it has either its old or its new content."""
    temporary = ""
    try:
        handle, temporary = tempfile.mkstemp(prefix=".", suffix=".new", dir=os.path.dirname(path))
        with os.fdopen(handle, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, path)
        _files.sync_directory(os.path.dirname(path))
    except OSError as error:
        if temporary:
            with contextlib.suppress(OSError):
                os.unlink(temporary)
        raise LocalError(f"Writing {path} on the control node failed: {error.strerror}.") from error


def remove(path: str) -> None:
    """Delete a file, if it exists."""
    try:
        os.unlink(path)
    except FileNotFoundError:
        return
    except OSError as error:
        raise LocalError(f"Deleting {path} on the control node failed: {error.strerror}.") from error


def make_private_directory(path: str) -> bool:
    """Create a directory that only its owner can enter.

    Its parents get the default mode. Return False if it existed.
    """
    try:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        os.mkdir(path, DIRECTORY_MODE)
        os.chmod(path, DIRECTORY_MODE)
        return True
    except FileExistsError:
        return False
    except OSError as error:
        raise LocalError(f"Making the directory {path} on the control node failed: {error.strerror}.") from error


def get_mode(path: str) -> int:
    try:
        return stat.S_IMODE(os.stat(path).st_mode)
    except OSError as error:
        raise LocalError(f"Reading the mode of {path} on the control node failed: {error.strerror}.") from error


def set_mode(path: str, mode: int) -> None:
    try:
        os.chmod(path, mode)
    except OSError as error:
        raise LocalError(f"Setting the mode of {path} on the control node failed: {error.strerror}.") from error


@contextlib.contextmanager
def hold_lock(path: str) -> Iterator[None]:
    """Hold a lock file. Other processes of this run, and other runs, wait for it."""
    try:
        file = open(path, "a+", encoding="utf-8", opener=lambda name, flags: os.open(name, flags, FILE_MODE))  # noqa: SIM115
    except OSError as error:
        raise LocalError(f"Opening the lock {path} on the control node failed: {error.strerror}.") from error
    with file:
        if not _host.wait_until(lambda: _files.try_lock(file), timeout=LOCK_SECONDS, poll=0.05):
            file.seek(0)
            holder = file.read().strip() or "unknown"
            raise LocalError(f"Another run holds {path} (process {holder}). Wait for it or stop it.")
        file.seek(0)
        file.truncate()
        file.write(f"{os.getpid()}\n")
        file.flush()
        yield


def name_directory(directory: str) -> str:
    """Return a word of a cluster directory for people, and its digest. Installed timers depend on this result."""
    path = os.path.realpath(directory)
    word = os.path.basename(path.removesuffix("/inventory"))
    digest = hashlib.sha256(os.fsencode(path)).hexdigest()[:6]
    return "-".join([*re.findall(r"[A-Za-z0-9]+", word[:30]), digest])
