# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: files, links, directories and locks of a host."""

from __future__ import annotations

import contextlib
import dataclasses
import errno
import fcntl
import glob
import hashlib
import json
import os
import shutil
import stat
import time
from collections.abc import Iterable, Iterator
from typing import Any

from .._timestamp import format_timestamp
from . import _host, _users

STATE_DIRECTORY = "/var/lib/quorate"
"""Holds records of what the collection created on this host, and backup copies."""

LOCK_DIRECTORY = "/run"
"""Emptied at boot, so no lock survives a reboot."""
BLOCK_SIZE = 1 << 20
MIN_CACHEABLE_AGE_NS = 50_000_000
"""The kernel's timestamps are coarse. A younger file could change again and keep its ctime."""


@dataclasses.dataclass(frozen=True)
class FileState:
    """Digest and attributes of a file.

    Attributes:
        digest: SHA-256 of the content, in hexadecimal. For a symbolic link, C(link:) and its target.
        mode: permission bits as four octal digits, such as C(0600).
        owner: name of the owner, or the UID if it has no name.
        group: name of the group, or the GID if it has no name.
        changed: time of the last change of content or attributes (ctime), in seconds since the epoch.
    """

    digest: str
    mode: str
    owner: str
    group: str
    changed: float


class DigestCache:
    """Cache of the SHA-256 of files. An entry is valid while inode, size, mtime and ctime of the file are unchanged.

    No change can keep all four, unless the clock is set back: the kernel itself sets ctime.
    """

    def __init__(self, path: str = STATE_DIRECTORY + "/digests.json") -> None:
        self._path = path
        self._entries: dict[str, list[Any]] = {}
        self._dirty = False

    def load(self) -> DigestCache:
        stored = read_json(self._path)
        self._entries = stored if isinstance(stored, dict) else {}
        return self

    def get_digest(self, path: str) -> str:
        """Return the SHA-256 of a file, which is read only if it has changed."""
        status = os.stat(path)
        key = _build_cache_key(status)
        entry = self._entries.get(path)
        if entry and entry[:4] == key:
            return str(entry[4])
        digest = hash_file(path)
        if time.time_ns() - status.st_ctime_ns > MIN_CACHEABLE_AGE_NS:
            self._entries[path] = [*key, digest]
            self._dirty = True
        return digest

    def remember(self, path: str, digest: str) -> None:
        """Cache a digest that was computed while the file was written."""
        key = _build_cache_key(os.stat(path))
        self._entries[path] = [*key, digest]
        self._dirty = True

    def save(self) -> None:
        if self._dirty:
            self._entries = {path: entry for path, entry in self._entries.items() if os.path.exists(path)}
            # Processes save without a lock, so each needs its own temporary file.
            write_json(self._path, self._entries, temporary_name=f".digests.{os.getpid()}.new")
            self._dirty = False


def _build_cache_key(status: os.stat_result) -> list[int]:
    return [status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns]


def hash_file(path: str) -> str:
    """Return the SHA-256 of a file in hexadecimal."""
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        for block in iter(lambda: file.read(BLOCK_SIZE), b""):
            digest.update(block)
    return digest.hexdigest()


def read_file_state(path: str, digests: DigestCache | None = None) -> FileState | None:
    """Return the state of a regular file or symbolic link; None if there is none. Any other type is an error."""
    try:
        status = os.lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    if stat.S_ISLNK(status.st_mode):
        digest = "link:" + os.readlink(path)
        mode = "0777"
    elif stat.S_ISREG(status.st_mode):
        digest = digests.get_digest(path) if digests else hash_file(path)
        mode = f"{stat.S_IMODE(status.st_mode):04o}"
    else:
        raise _host.HostError(f"{path} must be a regular file, but it is something else. Move it away and run again.")
    return FileState(
        digest=digest,
        mode=mode,
        owner=_users.get_user_name(status.st_uid),
        group=_users.get_group_name(status.st_gid),
        changed=status.st_ctime,
    )


def read_file(path: str, limit: int = -1) -> bytes | None:
    """Return the content of a file, or its first `limit` bytes; None if there is no such file."""
    try:
        with open(path, "rb") as file:
            return file.read(limit)
    except (FileNotFoundError, NotADirectoryError, ProcessLookupError):
        # Reading a file of /proc raises ProcessLookupError if the process ends at the same time.
        return None
    except OSError as error:
        raise _host.HostError(f"Reading {path} failed: {error.strerror}.") from error


def read_text(path: str, limit: int = -1) -> str:
    """Read a file like L(read_file), as UTF-8 with other bytes replaced. The text is empty if there is no such file."""
    return (read_file(path, limit) or b"").decode("utf-8", "replace")


def write_file(
    path: str, content: bytes, *, mode: str = "0644", owner: str = "root", group: str = "root", temporary_name: str = ""
) -> None:
    """Write a file atomically: after a crash it has either the old or the new content.

    It never has looser permissions than C(mode).
    C(temporary_name) is the name of the temporary file in the same directory. Callers that may write concurrently need
    different names.
    """
    directory = os.path.dirname(path)
    uid = _users.get_user_id(owner)
    gid = _users.get_group_id(group)
    # The default name is always the same, so the next run overwrites a secret that a killed run left there.
    temporary = os.path.join(directory, temporary_name or f".{os.path.basename(path)}.new")
    try:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(temporary)
        descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW, 0o600)
        with open(descriptor, "wb") as file:
            file.write(content)
            os.fchown(file.fileno(), uid, gid)
            os.fchmod(file.fileno(), int(mode, 8))
            file.flush()
            os.fsync(file.fileno())
        os.rename(temporary, path)
        sync_directory(directory)
    except OSError as error:
        with contextlib.suppress(OSError):
            os.unlink(temporary)
        raise _host.HostError(
            f"Writing {path} failed: {error.strerror}. The old content, if any, is unchanged."
        ) from error


def write_blocks(path: str, blocks: Iterable[bytes], *, mode: str = "0644") -> str:
    """Write a large file, owned by root, block by block.

    Returns its SHA-256. Not atomic: write to a temporary name, then call rename_file.
    """
    digest = hashlib.sha256()
    try:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600)
        with open(descriptor, "wb") as file:
            for block in blocks:
                digest.update(block)
                file.write(block)
            os.fchown(file.fileno(), 0, 0)
            os.fchmod(file.fileno(), int(mode, 8))
            file.flush()
            os.fsync(file.fileno())
    except OSError as error:
        raise _host.HostError(f"Writing {path} failed: {error.strerror or error}.") from error
    return digest.hexdigest()


def read_blocks(path: str, *, offset: int = 0, length: int) -> Iterator[bytes]:
    """Read a part of a file, block by block."""
    try:
        with open(path, "rb") as file:
            file.seek(offset)
            while length > 0:
                block = file.read(min(length, BLOCK_SIZE))
                if not block:
                    raise _host.HostError(f"{path} is shorter than it should be. It was cut off; run again.")
                length -= len(block)
                yield block
    except OSError as error:
        raise _host.HostError(f"Reading {path} failed: {error.strerror}. Run again.") from error


def rename_file(path: str, target: str) -> None:
    """Rename a file and replace the target if it exists.

    The caller has to call sync_directory after the last rename.
    """
    try:
        os.rename(path, target)
    except OSError as error:
        raise _host.HostError(f"Renaming {path} to {target} failed: {error.strerror}.") from error


def read_link_state(path: str) -> str | None:
    """Return C(link:TARGET) for a symbolic link, C(other) for any other file, and None for a missing path."""
    try:
        return f"link:{os.readlink(path)}"
    except (FileNotFoundError, NotADirectoryError):
        return None
    except OSError:
        return "other"


def make_link(path: str, target: str) -> None:
    """Create a symbolic link, or replace an existing one atomically."""
    temporary = os.path.join(os.path.dirname(path), f".{os.path.basename(path)}.new")
    try:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(temporary)
        os.symlink(target, temporary)
        os.rename(temporary, path)
    except OSError as error:
        raise _host.HostError(f"Linking {path} to {target} failed: {error.strerror}.") from error


def set_attributes(path: str, *, mode: str, owner: str, group: str) -> None:
    """Set owner, group and mode of an existing file or directory."""
    try:
        os.chown(path, _users.get_user_id(owner), _users.get_group_id(group))
        os.chmod(path, int(mode, 8))
    except OSError as error:
        raise _host.HostError(f"Setting owner and mode of {path} failed: {error.strerror}.") from error


def read_directory_state(path: str) -> tuple[str, str, str] | None:
    """Return the mode, owner and group of a directory; None if there is none."""
    try:
        status = os.stat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    if not stat.S_ISDIR(status.st_mode):
        raise _host.HostError(f"{path} must be a directory, but it is a file. Move it away and run again.")
    return (
        f"{stat.S_IMODE(status.st_mode):04o}",
        _users.get_user_name(status.st_uid),
        _users.get_group_name(status.st_gid),
    )


def make_directory(path: str, *, mode: str = "0755", owner: str = "root", group: str = "root") -> None:
    """Create a directory, or set mode and owner of an existing one.

    Missing parents are created with mode 0755, owned by root.
    """
    # Creating the target could put the data on the system disk, while the disk that the link means is not mounted.
    if os.path.islink(path) and not os.path.exists(path):
        raise _host.HostError(
            f"{path} is a link to {os.readlink(path)}, which does not exist. "
            "Mount its disk, or create it, and run again."
        )
    try:
        parent = os.path.dirname(path)
        if not os.path.isdir(parent):
            make_directory(parent)
        if not os.path.isdir(path):
            os.mkdir(path, 0o700)
        set_attributes(path, mode=mode, owner=owner, group=group)
    except OSError as error:
        raise _host.HostError(f"Making the directory {path} failed: {error.strerror}.") from error


def make_parent_directory(path: str) -> None:
    """Create the parent directory of a file if it is missing."""
    if not os.path.isdir(os.path.dirname(path)):
        make_directory(os.path.dirname(path))


def remove_file(path: str) -> None:
    """Remove a file that the collection wrote. A missing file is not an error."""
    try:
        os.unlink(path)
        sync_directory(os.path.dirname(path))
    except (FileNotFoundError, NotADirectoryError):
        return
    except OSError as error:
        raise _host.HostError(f"Removing {path} failed: {error.strerror}.") from error


def remove_old_files(directory: str, pattern: str, *, seconds: float) -> None:
    """Remove files of the collection that are older than `seconds`, such as leftovers of a killed run."""
    for path in glob.glob(os.path.join(glob.escape(directory), pattern)):
        with contextlib.suppress(FileNotFoundError):
            if os.stat(path).st_mtime < time.time() - seconds:
                os.unlink(path)


def list_directory(path: str) -> list[str]:
    """Return the sorted names in a directory; empty if it does not exist.

    C(lost+found) belongs to the file system, and is left out.
    """
    try:
        return sorted(name for name in os.listdir(path) if name != "lost+found")
    except (FileNotFoundError, NotADirectoryError):
        return []


def list_without_backups(path: str) -> list[str]:
    """Return the names in a directory, without the backup copies that L(back_up) has made inside it."""
    return [name for name in list_directory(path) if not name.startswith(f"{os.path.basename(path)}.backup-")]


def is_link_or_mount_point(path: str) -> bool:
    """Whether a directory is a link or a mount point. It has to stay, or the next data would be on another disk."""
    return os.path.isdir(path) and (os.path.islink(path) or os.path.ismount(path))


def back_up(path: str) -> str | None:
    """Rename a file or directory to a backup copy in the same directory.

    Returns the new path; None if there was nothing to rename.
    A link to a directory and a mount point stay, and their content is moved to a directory inside them.
    The collection never deletes backup copies: only the user knows when they are no longer needed.
    """
    if not os.path.lexists(path):
        return None
    try:
        return _back_up_content(path) if is_link_or_mount_point(path) else _back_up_beside(path)
    except OSError as error:
        raise _host.HostError(
            f"Renaming {path} to a backup copy failed: {error.strerror}. Nothing was deleted."
        ) from error


def _back_up_beside(path: str) -> str:
    target = choose_backup_path(path, folder=os.path.dirname(path))
    try:
        os.rename(path, target)
    except OSError as error:
        # A bind mount within one file system does not look like a mount point, but cannot be renamed either.
        if error.errno != errno.EBUSY:
            raise
        return _back_up_content(path)
    sync_directory(os.path.dirname(path))
    return target


def _back_up_content(path: str) -> str:
    target = choose_backup_path(path, folder=path)
    os.mkdir(target, 0o700)
    for name in list_without_backups(path):
        os.rename(os.path.join(path, name), os.path.join(target, name))
    sync_directory(path)
    return target


def choose_backup_path(path: str, *, folder: str) -> str:
    """Return an unused path in the directory C(folder) for a backup copy of C(path)."""
    preferred = os.path.join(folder, f"{os.path.basename(path)}.backup-{format_timestamp()}")
    target = preferred
    number = 0
    while os.path.lexists(target):
        number += 1
        target = f"{preferred}-{number}"
    return target


def sync_directory(path: str) -> None:
    """Flush a directory to disk, so that new and renamed files survive a loss of power."""
    handle = os.open(path, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def read_json(path: str) -> Any:
    """Parse a JSON file of the collection; None if it is missing or damaged. Callers then create it again."""
    content = read_file(path)
    try:
        return None if content is None else json.loads(content)
    except ValueError:
        return None


def write_json(path: str, value: Any, *, mode: str = "0600", temporary_name: str = "") -> None:
    """Write a JSON file atomically. A missing directory is created for root alone."""
    directory = os.path.dirname(path)
    if not os.path.isdir(directory):
        make_directory(directory, mode="0700")
    text = json.dumps(value, sort_keys=True, indent=1) + "\n"
    write_file(path, text.encode(), mode=mode, temporary_name=temporary_name)


def get_free_bytes(path: str) -> int:
    """Return the free space of the file system of a path. The path itself need not exist."""
    return shutil.disk_usage(find_existing_ancestor(path)).free


def is_on_sd_card(path: str, sysfs: str = "/sys") -> bool:
    """Whether the file system of a path is on an SD card.

    The path itself need not exist. False for other flash memory, such as eMMC.
    """
    device = os.stat(find_existing_ancestor(path)).st_dev
    block = os.path.realpath(f"{sysfs}/dev/block/{os.major(device)}:{os.minor(device)}")
    # The kernel has a disk as DEVICE/block/DISK/PARTITION, and the type of a card as DEVICE/type.
    try:
        with open(block.rpartition("/block/")[0] + "/type", encoding="utf-8") as file:
            return file.read().strip() == "SD"
    except OSError:
        return False


def find_existing_ancestor(path: str) -> str:
    while not os.path.exists(path):
        path = os.path.dirname(path)
    return path


@contextlib.contextmanager
def hold_lock(name: str, *, timeout: float = 60.0) -> Iterator[None]:
    """Hold a lock of this host, so that concurrent runs do not change the same thing."""
    path = f"{LOCK_DIRECTORY}/quorate-{name}.lock"
    with open(path, "a+", encoding="utf-8") as file:
        if not _host.wait_until(lambda: try_lock(file), timeout=timeout):
            file.seek(0)
            holder = file.read().strip() or "unknown holder"
            raise _host.HostError(f"Another run holds {path} ({holder}). Wait for it or stop it.")
        file.seek(0)
        file.truncate()
        file.write(f"process {os.getpid()} since {time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())}\n")
        file.flush()
        yield


def try_lock(file: Any) -> bool:
    """Lock an open file, unless another process holds its lock."""
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def probe(path: str) -> str:
    """Classify a path as C(absent), C(empty) or C(filled). Only a directory can be empty."""
    if not os.path.exists(path):
        return "absent"
    if os.path.isdir(path) and not list_without_backups(path):
        return "empty"
    return "filled"
