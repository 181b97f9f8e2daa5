# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: detects truncated binaries and image archives by the sizes in their headers."""

from __future__ import annotations

import io
import struct
import tarfile
from typing import IO

# 64 bits and little endian, as on amd64 and arm64. See elf(5).
_ELF_MAGIC = b"\x7fELF\x02\x01"
_ELF_HEADER = struct.Struct("<32xQQ6xHHHH2x")
_ELF_SEGMENT = struct.Struct("<8xQ16xQ16x")
_ELF_SECTION = struct.Struct("<4xI16xQQ24x")
_SHT_NOBITS = 8  # the type of a section that takes no space in the file


def is_complete(file: IO[bytes]) -> bool | None:
    """Whether a file is as long as its headers say; None if the file does not show it."""
    size = file.seek(0, io.SEEK_END)
    file.seek(0)
    start = file.read(tarfile.BLOCKSIZE)
    if start.startswith(_ELF_MAGIC):
        return _is_complete_elf(file, size)
    if start[257:262] == b"ustar":
        return _is_complete_tar(file, size)
    return None


def _is_complete_elf(file: IO[bytes], size: int) -> bool:
    def read(layout: struct.Struct, offset: int) -> tuple[int, ...]:
        file.seek(min(offset, size))
        return layout.unpack(file.read(layout.size))

    end_offsets = []
    try:
        segment_table, section_table, segment_size, segment_count, section_size, section_count = read(_ELF_HEADER, 0)
        for index in range(segment_count):
            offset, length = read(_ELF_SEGMENT, segment_table + index * segment_size)
            end_offsets.append(offset + length)
        for index in range(section_count):
            section_type, offset, length = read(_ELF_SECTION, section_table + index * section_size)
            if section_type != _SHT_NOBITS:
                end_offsets.append(offset + length)
    except struct.error:
        return False
    return all(end <= size for end in end_offsets)


def _is_complete_tar(file: IO[bytes], size: int) -> bool | None:
    file.seek(0)
    try:
        with tarfile.open(fileobj=file, mode="r:") as archive:
            archive.getmembers()
            # A block of zeros follows the last member, but not every tool writes it.
            if archive.offset == size:
                return None
            return archive.offset + tarfile.BLOCKSIZE <= size
    except tarfile.TarError:
        return False
