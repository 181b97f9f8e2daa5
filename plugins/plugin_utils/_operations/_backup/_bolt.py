# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes files of bbolt, the database of etcd.

A restore writes such a file to replace or drop values of a snapshot.
Nested buckets are not supported, because etcd has none.

A file consists of pages. The first two name the root of a B+ tree whose values are buckets, and each bucket is such a
tree too. Pages outside these trees are ignored, because they still have the data of former transactions.
"""

from __future__ import annotations

import dataclasses
import math
import mmap
import struct
from collections.abc import Iterable, Iterator
from typing import BinaryIO

Item = tuple[bytes, bytes]
"""A key and its value."""

_MAGIC = 0xED0CDAED
_VERSION = 2

# Page types.
_BRANCH = 0x01
_LEAF = 0x02
_META = 0x04
_FREELIST = 0x10

_IS_BUCKET = 0x01
_PAGE_SIZES = tuple(1 << power for power in range(12, 17))

_PAGE_HEADER = struct.Struct("<QHHI")
"""Number, type, count of elements, and count of the overflow pages that they fill."""
_META_FIELDS = struct.Struct("<IIIIQQQQQ")
"""Magic number, version, page size, flags, root, sequence, list of free pages, count of pages, and transaction.

A checksum follows.
"""
_BRANCH_ELEMENT = struct.Struct("<IIQ")
"""Distance to the key, its length, and the page of the child."""
_LEAF_ELEMENT = struct.Struct("<IIII")
"""Flags, distance to the key, its length, and the length of the value that follows it."""
_BUCKET_HEADER = struct.Struct("<QQ")
"""Root and sequence. If the root is 0, the only page of the bucket follows."""
_ELEMENT_BYTES = 16


class BoltError(Exception):
    """The file is not a database of bbolt, or it is damaged."""


@dataclasses.dataclass(frozen=True)
class _Meta:
    """A meta page: the root page and the number of pages after a transaction."""

    transaction: int
    page_size: int
    root: int
    pages: int


class Database:
    """The buckets of a file. Nothing in it is trusted."""

    def __init__(self, data: bytes | mmap.mmap) -> None:
        self._data = data
        self._meta = _read_newest_meta(data)

    def list_buckets(self) -> list[bytes]:
        return [name for name, _value in self._walk_tree(self._meta.root, flags=_IS_BUCKET)]

    def read_items(self, bucket: bytes) -> Iterator[Item]:
        """Yield the keys and values of a bucket, sorted by key."""
        headers = dict(self._walk_tree(self._meta.root, flags=_IS_BUCKET))
        header = headers.get(bucket)
        if header is None or len(header) < _BUCKET_HEADER.size:
            raise BoltError(f"it has no bucket {bucket.decode(errors='replace')}")
        root, _sequence = _BUCKET_HEADER.unpack_from(header)
        if root:
            return self._walk_tree(root, flags=0)
        inline_page = header[_BUCKET_HEADER.size :]
        return iter(_parse_leaf(inline_page, flags=0))

    def _walk_tree(self, root: int, *, flags: int) -> Iterator[Item]:
        """Yield the items of a tree in order. Each has to have these flags."""
        stack = [root]
        visited = set()
        previous_key = b""
        while stack:
            number = stack.pop()
            if number in visited:
                raise BoltError(f"page {number} is used twice")
            visited.add(number)
            page = self._read_page(number)
            page_type = _PAGE_HEADER.unpack_from(page)[1]
            if page_type == _BRANCH:
                children = [child for _distance, _length, child in _unpack_elements(page, _BRANCH_ELEMENT)]
                stack += reversed(children)
                continue
            for key, value in _parse_leaf(page, flags=flags):
                if key <= previous_key:
                    raise BoltError(f"the keys of page {number} are not in order")
                previous_key = key
                yield key, value

    def _read_page(self, number: int) -> bytes:
        """Return a page together with its overflow pages."""
        size = self._meta.page_size
        pages = self._meta.pages
        if not 2 <= number < pages:
            raise BoltError(f"it has no page {number}")
        stored_number, _type, _count, overflow = _PAGE_HEADER.unpack_from(self._data, number * size)
        if stored_number != number or number + overflow >= pages:
            raise BoltError(f"the header of page {number} is wrong")
        return self._data[number * size : (number + overflow + 1) * size]


def _read_newest_meta(data: bytes | mmap.mmap) -> _Meta:
    first = _read_meta(data, 0)
    # If the first meta page is damaged, the page size is unknown, and so is the offset of the second one.
    offsets = [first.page_size] if first else _PAGE_SIZES
    candidates = [first]
    candidates.extend(_read_meta(data, offset) for offset in offsets)
    valid = [meta for meta in candidates if meta]
    if not valid:
        raise BoltError("it does not begin like an etcd database")
    newest = max(valid, key=lambda meta: meta.transaction)
    if newest.pages * newest.page_size > len(data):
        raise BoltError("it was cut off")
    return newest


def _read_meta(data: bytes | mmap.mmap, offset: int) -> _Meta | None:
    start = offset + _PAGE_HEADER.size
    end = start + _META_FIELDS.size
    fields = data[start:end]
    if data[end : end + 8] != _compute_checksum(fields):
        return None
    magic, version, page_size, _flags, root, _sequence, _free, pages, transaction = _META_FIELDS.unpack(fields)
    if magic != _MAGIC or version != _VERSION or page_size not in _PAGE_SIZES:
        return None
    return _Meta(transaction, page_size, root, pages)


def _compute_checksum(fields: bytes) -> bytes:
    """Compute FNV-1a with 64 bits."""
    value = 0xCBF29CE484222325
    for byte in fields:
        value = (value ^ byte) * 0x100000001B3 % (1 << 64)
    return value.to_bytes(8, "little")


def _unpack_elements(page: bytes, element: struct.Struct) -> Iterator[tuple[int, ...]]:
    count = _PAGE_HEADER.unpack_from(page)[2]
    end = _PAGE_HEADER.size + count * _ELEMENT_BYTES
    if end > len(page):
        raise BoltError("a page has more elements than room")
    return element.iter_unpack(page[_PAGE_HEADER.size : end])


def _parse_leaf(page: bytes, *, flags: int) -> list[Item]:
    if len(page) < _PAGE_HEADER.size or _PAGE_HEADER.unpack_from(page)[1] != _LEAF:
        raise BoltError("a page has the wrong type")
    items = []
    for index, (item_flags, distance, key_length, value_length) in enumerate(_unpack_elements(page, _LEAF_ELEMENT)):
        key_start = _PAGE_HEADER.size + index * _ELEMENT_BYTES + distance
        value_start = key_start + key_length
        value_end = value_start + value_length
        if item_flags != flags or value_end > len(page):
            raise BoltError("an element of a page is wrong")
        items.append((page[key_start:value_start], page[value_start:value_end]))
    return items


def write(file: BinaryIO, buckets: Iterable[tuple[bytes, Iterable[Item]]]) -> None:
    """Write a database into an empty file.

    The items of each bucket have to be sorted by key. The same items always result in the same bytes.
    """
    writer = _Writer(file)
    headers = {}
    for name, items in buckets:
        bucket_root = writer.write_tree(items, flags=0)
        headers[name] = _BUCKET_HEADER.pack(bucket_root, 0)
    root = writer.write_tree(sorted(headers.items()), flags=_IS_BUCKET)
    writer.finish(root=root)


class _Writer:
    """Appends pages, each child before its parent. Only the first key of each leaf stays in memory."""

    PAGE_SIZE = _PAGE_SIZES[0]

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        self._page_count = 2

    def write_tree(self, items: Iterable[Item], *, flags: int) -> int:
        """Write a tree, and return the page of its root."""
        level = []
        for group in self._group_into_leaves(items):
            first_key = group[0][0]
            level.append((first_key, self._write_leaf(group, flags=flags)))
        if not level:
            return self._write_leaf([], flags=flags)
        while len(level) > 1:
            level = self._write_parents(level)
        _first_key, root = level[0]
        return root

    def _write_parents(self, children: list[tuple[bytes, int]]) -> list[tuple[bytes, int]]:
        """Write the branches above one level of a tree. Each page of a level is given as its first key and number."""
        longest_key = max(len(key) for key, _number in children)
        max_children = max(3, (self.PAGE_SIZE - _PAGE_HEADER.size) // (_ELEMENT_BYTES + longest_key))
        branch_count = math.ceil(len(children) / max_children)
        parents = []
        # bbolt needs at least two children in each branch, so they are shared evenly.
        for index in range(branch_count):
            start = len(children) * index // branch_count
            end = len(children) * (index + 1) // branch_count
            first_key = children[start][0]
            parents.append((first_key, self._write_branch(children[start:end])))
        return parents

    def finish(self, *, root: int) -> None:
        """Write an empty list of free pages, and both meta pages."""
        freelist = self._append_page(_FREELIST, 0, b"")
        self._file.seek(0)
        for number in (0, 1):
            # The number of a meta page is also its transaction ID.
            fields = _META_FIELDS.pack(_MAGIC, _VERSION, self.PAGE_SIZE, 0, root, 0, freelist, self._page_count, number)
            page = _PAGE_HEADER.pack(number, _META, 0, 0) + fields + _compute_checksum(fields)
            self._file.write(page.ljust(self.PAGE_SIZE, b"\0"))

    def _group_into_leaves(self, items: Iterable[Item]) -> Iterator[list[Item]]:
        """Yield the items of each leaf. A leaf ends when the next item does not fit, and its padding is at most 1/8.

        Large items share their pages too, because a page for each would waste up to half of the quota of etcd.
        """
        group: list[Item] = []
        used = _PAGE_HEADER.size
        for key, value in items:
            size = _ELEMENT_BYTES + len(key) + len(value)
            room = (self.PAGE_SIZE - used) % self.PAGE_SIZE
            if group and size > room and room * 8 <= used:
                yield group
                group = []
                used = _PAGE_HEADER.size
            group.append((key, value))
            used += size
        if group:
            yield group

    def _write_leaf(self, items: list[Item], *, flags: int) -> int:
        parts = []
        distance = len(items) * _ELEMENT_BYTES
        for key, value in items:
            parts.append(_LEAF_ELEMENT.pack(flags, distance, len(key), len(value)))
            distance += len(key) + len(value) - _ELEMENT_BYTES
        parts.extend(key + value for key, value in items)
        return self._append_page(_LEAF, len(items), b"".join(parts))

    def _write_branch(self, children: list[tuple[bytes, int]]) -> int:
        parts = []
        distance = len(children) * _ELEMENT_BYTES
        for key, page in children:
            parts.append(_BRANCH_ELEMENT.pack(distance, len(key), page))
            distance += len(key) - _ELEMENT_BYTES
        parts.extend(key for key, _number in children)
        return self._append_page(_BRANCH, len(children), b"".join(parts))

    def _append_page(self, page_type: int, count: int, body: bytes) -> int:
        """Append a page with the overflow pages that it needs, and return its number."""
        number = self._page_count
        pages = math.ceil((_PAGE_HEADER.size + len(body)) / self.PAGE_SIZE)
        page = _PAGE_HEADER.pack(number, page_type, count, pages - 1) + body
        self._file.seek(number * self.PAGE_SIZE)
        self._file.write(page.ljust(pages * self.PAGE_SIZE, b"\0"))
        self._page_count += pages
        return number
