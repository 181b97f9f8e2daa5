# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds programs and image archives that lack their end. It needs no digest, because both state their size."""

from __future__ import annotations

import io
import struct
import tarfile
from typing import IO

# 64 bits and little endian, as on amd64 and arm64. See elf(5).
_ELF = b"\x7fELF\x02\x01"
_ELF_HEADER = struct.Struct("<32xQQ6xHHHH2x")
_ELF_SEGMENT = struct.Struct("<8xQ16xQ16x")
_ELF_SECTION = struct.Struct("<4xI16xQQ24x")
_NOT_IN_THE_FILE = 8


def is_whole(file: IO[bytes]) -> bool | None:
    """Whether a file is as long as its headers say; None if the file does not show it."""
    size = file.seek(0, io.SEEK_END)
    file.seek(0)
    start = file.read(tarfile.BLOCKSIZE)
    if start.startswith(_ELF):
        return _is_whole_program(file, size)
    if start[257:262] == b"ustar":
        return _is_whole_archive(file, size)
    return None


def _is_whole_program(file: IO[bytes], size: int) -> bool:
    def read(layout: struct.Struct, offset: int) -> tuple[int, ...]:
        file.seek(min(offset, size))
        return layout.unpack(file.read(layout.size))

    try:
        segments_at, sections_at, segment_size, segments, section_size, sections = read(_ELF_HEADER, 0)
        ends = [sum(read(_ELF_SEGMENT, segments_at + number * segment_size)) for number in range(segments)]
        table = [read(_ELF_SECTION, sections_at + number * section_size) for number in range(sections)]
    except struct.error:
        return False
    ends += [offset + length for kind, offset, length in table if kind != _NOT_IN_THE_FILE]
    return all(end <= size for end in ends)


def _is_whole_archive(file: IO[bytes], size: int) -> bool | None:
    file.seek(0)
    try:
        with tarfile.open(fileobj=file, mode="r:") as archive:
            archive.getmembers()
            # A block of zeros follows the last member, but not every tool writes it.
            return None if archive.offset == size else archive.offset + tarfile.BLOCKSIZE <= size
    except tarfile.TarError:
        return False
