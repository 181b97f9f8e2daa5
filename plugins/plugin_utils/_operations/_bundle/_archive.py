# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: writes the archive of a bundle. It is not compressed, so any tar reads it quickly."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import io
import json
import os
import stat
import tarfile
import tempfile
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import IO

from ..._define._artifacts import _bundle_contents
from ..._define._artifacts._bundle_contents import MANIFEST, SUMS, TOP_DIRECTORY, BundleError, BundleMetadata, Manifest

_PROGRESS_BYTES = 200_000_000


@dataclasses.dataclass(frozen=True)
class BundleFile:
    """A file on this machine, or its content, and the digest that it must have in the archive."""

    source: str | bytes
    digest: str
    is_executable: bool = False

    @classmethod
    def from_path(cls, path: str | Path) -> BundleFile:
        with open(path, "rb") as file:
            digest = _bundle_contents.hash_stream(file)
        is_executable = bool(os.stat(path).st_mode & stat.S_IXUSR)
        return cls(str(path), digest, is_executable=is_executable)

    @classmethod
    def from_bytes(cls, content: bytes) -> BundleFile:
        return cls(content, hashlib.sha256(content).hexdigest())

    def open(self) -> IO[bytes]:
        return io.BytesIO(self.source) if isinstance(self.source, bytes) else open(self.source, "rb")


def collect_files(directory: str | Path, *, prefix: str = "") -> dict[str, BundleFile]:
    """Return all files of a directory, by their names in the bundle."""
    return {
        prefix + path.relative_to(directory).as_posix(): BundleFile.from_path(path)
        for path in Path(directory).rglob("*")
        if path.is_file()
    }


def build_manifest(files: Mapping[str, BundleFile], metadata: BundleMetadata) -> Manifest:
    return {
        "format": _bundle_contents.FORMAT,
        **metadata,
        "files": {name: files[name].digest for name in sorted(files)},
    }


def check_destination(path: str) -> None:
    """Refuse to replace anything but a bundle, and a directory that cannot be written."""
    if not os.access(os.path.dirname(path), os.W_OK):
        raise BundleError(
            f"The directory of {path} does not exist, or you may not write to it. Create it, or set bundle_file."
        )
    if os.path.lexists(path):
        with contextlib.suppress(OSError), open(path, "rb") as file:
            if file.read(tarfile.BLOCKSIZE).startswith(f"{TOP_DIRECTORY}/{MANIFEST}\0".encode()):
                return
        raise BundleError(f"{path} exists, and is not a bundle archive. Move it away, or set bundle_file.")


def read_existing_manifest(path: str) -> Manifest | None:
    """Return the manifest of the archive, or None if it is missing or damaged."""
    try:
        return _bundle_contents.verify_bundle(path)[0]
    except BundleError:
        return None


def write(
    path: str, files: Mapping[str, BundleFile], *, metadata: BundleMetadata, progress: Callable[[str], None]
) -> None:
    """Write the archive. It gets its final name only after it was read back and verified."""
    unsafe = sorted(repr(name) for name in files if not _bundle_contents.is_safe_path(name))
    if unsafe:
        raise BundleError(f"A bundle cannot have files with these names: {', '.join(unsafe)}. Rename them.")
    new_manifest = build_manifest(files, metadata)
    text = json.dumps(new_manifest, indent=1).encode() + b"\n"
    sums = _bundle_contents.format_sums(new_manifest["files"], manifest=text)
    # A bundle is recognized by its first member, the manifest.
    members = {MANIFEST: BundleFile.from_bytes(text), SUMS: BundleFile.from_bytes(sums)}
    members.update(sorted(files.items()))
    directory, name = os.path.split(path)
    try:
        with tempfile.TemporaryDirectory(prefix=f".{name}.", dir=directory) as work_directory:
            partial = os.path.join(work_directory, name)
            with open(partial, "wb") as file:
                _pack(file, members, progress=progress)
                file.flush()
                os.fsync(file.fileno())
            progress("read the archive back")
            problems = list(_bundle_contents.find_damage(_bundle_contents.read_bundle(partial), new_manifest))
            if problems:
                raise BundleError(
                    f"{path} was not written, because files changed meanwhile:{_bundle_contents.format_problems(problems)}Run again."
                )
            os.replace(partial, path)
    except OSError as error:
        raise BundleError(
            f"Writing {path} failed: {error}. It is unchanged. Check that its disk has space, or set bundle_file."
        ) from error


def _pack(target: IO[bytes], files: Mapping[str, BundleFile], *, progress: Callable[[str], None]) -> None:
    reported_bytes = 0
    with tarfile.open(fileobj=target, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for number, (name, file) in enumerate(files.items(), 1):
            with file.open() as content:
                member = tarfile.TarInfo(f"{TOP_DIRECTORY}/{name}")
                member.size = content.seek(0, io.SEEK_END)
                member.mode = 0o755 if file.is_executable else 0o644
                member.mtime = int(time.time())
                content.seek(0)
                archive.addfile(member, content)
            if archive.offset - reported_bytes >= _PROGRESS_BYTES:
                reported_bytes = archive.offset
                progress(f"{number} of {len(files)} files are packed, {reported_bytes / 1e6:.0f} MB")
