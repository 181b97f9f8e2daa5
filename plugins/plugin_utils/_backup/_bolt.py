# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes files of bbolt, the database of etcd, as far as etcd uses it: buckets are not nested.

A file consists of pages. The first two name the root of a B+ tree whose values are buckets, and each bucket is such a tree too. Only pages that
these trees reach count. Free pages still have the data of former transactions.
"""

from __future__ import annotations

import dataclasses
import mmap
import struct
from collections.abc import Iterable, Iterator
from typing import BinaryIO

Item = tuple[bytes, bytes]

_MAGIC, _VERSION = 0xED0CDAED, 2
_BRANCH, _LEAF, _META, _FREELIST = 0x01, 0x02, 0x04, 0x10
_IS_BUCKET = 0x01
_PAGE_SIZES = tuple(1 << power for power in range(12, 17))

_PAGE = struct.Struct("<QHHI")
"""Number, type, count of elements, and count of the further pages that they fill."""
_META_FIELDS = struct.Struct("<IIIIQQQQQ")
"""Magic number, version, page size, flags, root, sequence, list of free pages, count of pages, and transaction. A checksum follows."""
_BRANCH_ELEMENT = struct.Struct("<IIQ")
"""Distance to the key, its length, and the page of the child."""
_LEAF_ELEMENT = struct.Struct("<IIII")
"""Flags, distance to the key, its length, and the length of the value that follows it."""
_BUCKET = struct.Struct("<QQ")
"""Root and sequence. If the root is 0, the only page of the bucket follows."""
_ELEMENT_BYTES = 16


class BoltError(Exception):
    """The file is no database of bbolt, or it is damaged."""


@dataclasses.dataclass(frozen=True)
class _Meta:
    transaction: int
    page_size: int
    root: int
    pages: int


class Database:
    """The buckets of a file. Nothing in it is trusted."""

    def __init__(self, data: bytes | mmap.mmap) -> None:
        self._data = data
        self._meta = _newest_meta(data)

    def buckets(self) -> list[bytes]:
        return [name for name, _value in self._tree(self._meta.root, flags=_IS_BUCKET)]

    def items(self, bucket: bytes) -> Iterator[Item]:
        """The keys and values of a bucket, sorted by key."""
        header = dict(self._tree(self._meta.root, flags=_IS_BUCKET)).get(bucket)
        if header is None or len(header) < _BUCKET.size:
            raise BoltError(f"it has no bucket {bucket.decode(errors='replace')}")
        root, _sequence = _BUCKET.unpack_from(header)
        return self._tree(root, flags=0) if root else iter(_leaf(header[_BUCKET.size :], flags=0))

    def _tree(self, root: int, *, flags: int) -> Iterator[Item]:
        waiting, seen, last = [root], set(), b""
        while waiting:
            number = waiting.pop()
            if number in seen:
                raise BoltError(f"page {number} is used twice")
            seen.add(number)
            page = self._page(number)
            if _PAGE.unpack_from(page)[1] == _BRANCH:
                waiting += reversed([child for _distance, _length, child in _elements(page, _BRANCH_ELEMENT)])
                continue
            for key, value in _leaf(page, flags=flags):
                if key <= last:
                    raise BoltError(f"the keys of page {number} are not in order")
                last = key
                yield key, value

    def _page(self, number: int) -> bytes:
        size, pages = self._meta.page_size, self._meta.pages
        if not 2 <= number < pages:
            raise BoltError(f"it has no page {number}")
        own, _type, _count, further = _PAGE.unpack_from(self._data, number * size)
        if own != number or number + further >= pages:
            raise BoltError(f"the header of page {number} is wrong")
        return self._data[number * size : (number + further + 1) * size]


def _newest_meta(data: bytes | mmap.mmap) -> _Meta:
    first = _meta_at(data, 0)
    others = (_meta_at(data, size) for size in ([first.page_size] if first else _PAGE_SIZES))
    meta = max(filter(None, [first, *others]), key=lambda one: one.transaction, default=None)
    if meta is None:
        raise BoltError("it does not begin like an etcd database")
    if meta.pages * meta.page_size > len(data):
        raise BoltError("it was cut off")
    return meta


def _meta_at(data: bytes | mmap.mmap, offset: int) -> _Meta | None:
    start = offset + _PAGE.size
    end = start + _META_FIELDS.size
    fields = data[start:end]
    if data[end : end + 8] != _checksum(fields):
        return None
    magic, version, page_size, _flags, root, _sequence, _free, pages, transaction = _META_FIELDS.unpack(fields)
    return (
        _Meta(transaction, page_size, root, pages)
        if (magic, version) == (_MAGIC, _VERSION) and page_size in _PAGE_SIZES
        else None
    )


def _checksum(fields: bytes) -> bytes:
    """FNV-1a with 64 bits."""
    value = 0xCBF29CE484222325
    for byte in fields:
        value = (value ^ byte) * 0x100000001B3 % (1 << 64)
    return value.to_bytes(8, "little")


def _elements(page: bytes, element: struct.Struct) -> Iterator[tuple[int, ...]]:
    end = _PAGE.size + _PAGE.unpack_from(page)[2] * _ELEMENT_BYTES
    if end > len(page):
        raise BoltError("a page has more elements than room")
    return element.iter_unpack(page[_PAGE.size : end])


def _leaf(page: bytes, *, flags: int) -> list[Item]:
    if len(page) < _PAGE.size or _PAGE.unpack_from(page)[1] != _LEAF:
        raise BoltError("a page has the wrong type")
    items = []
    for index, (own_flags, distance, key_length, value_length) in enumerate(_elements(page, _LEAF_ELEMENT)):
        key = _PAGE.size + index * _ELEMENT_BYTES + distance
        value = key + key_length
        if own_flags != flags or value + value_length > len(page):
            raise BoltError("an element of a page is wrong")
        items.append((page[key:value], page[value : value + value_length]))
    return items


def write(file: BinaryIO, buckets: Iterable[tuple[bytes, Iterable[Item]]]) -> None:
    """Write a database into an empty file. The items of each bucket have to be sorted by key. The same items always result in the same bytes."""
    writer = _Writer(file)
    roots = {name: _BUCKET.pack(writer.tree(items, flags=0), 0) for name, items in buckets}
    writer.finish(root=writer.tree(sorted(roots.items()), flags=_IS_BUCKET))


class _Writer:
    """Appends pages, each child before its parent. Only the first key of each leaf stays in memory."""

    PAGE_SIZE = _PAGE_SIZES[0]

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        self._pages = 2

    def tree(self, items: Iterable[Item], *, flags: int) -> int:
        """Write a tree, and return the page of its root."""
        level = [(group[0][0], self._leaf(group, flags=flags)) for group in self._groups(items)] or [
            (b"", self._leaf([], flags=flags))
        ]
        while len(level) > 1:
            # bbolt needs at least two children in each branch, so they are shared evenly.
            most = max(3, (self.PAGE_SIZE - _PAGE.size) // (_ELEMENT_BYTES + max(len(key) for key, _page in level)))
            count = -(-len(level) // most)
            groups = [level[len(level) * index // count : len(level) * (index + 1) // count] for index in range(count)]
            level = [(group[0][0], self._branch(group)) for group in groups]
        return level[0][1]

    def finish(self, *, root: int) -> None:
        free = self._append(_FREELIST, 0, b"")
        self._file.seek(0)
        for number in (0, 1):
            fields = _META_FIELDS.pack(_MAGIC, _VERSION, self.PAGE_SIZE, 0, root, 0, free, self._pages, number)
            self._file.write(
                (_PAGE.pack(number, _META, 0, 0) + fields + _checksum(fields)).ljust(self.PAGE_SIZE, b"\0")
            )

    def _groups(self, items: Iterable[Item]) -> Iterator[list[Item]]:
        """Items that fill a page. Large ones share their pages too, because a page for each would waste up to half of the quota of etcd."""
        group: list[Item] = []
        used = _PAGE.size
        for key, value in items:
            size = _ELEMENT_BYTES + len(key) + len(value)
            room = (self.PAGE_SIZE - used) % self.PAGE_SIZE
            if group and size > room and room * 8 <= used:
                yield group
                group, used = [], _PAGE.size
            group.append((key, value))
            used += size
        if group:
            yield group

    def _leaf(self, items: list[Item], *, flags: int) -> int:
        elements, distance = [], len(items) * _ELEMENT_BYTES
        for key, value in items:
            elements.append(_LEAF_ELEMENT.pack(flags, distance, len(key), len(value)))
            distance += len(key) + len(value) - _ELEMENT_BYTES
        return self._append(_LEAF, len(items), b"".join([*elements, *(key + value for key, value in items)]))

    def _branch(self, children: list[tuple[bytes, int]]) -> int:
        elements, distance = [], len(children) * _ELEMENT_BYTES
        for key, page in children:
            elements.append(_BRANCH_ELEMENT.pack(distance, len(key), page))
            distance += len(key) - _ELEMENT_BYTES
        return self._append(_BRANCH, len(children), b"".join([*elements, *(key for key, _page in children)]))

    def _append(self, kind: int, count: int, body: bytes) -> int:
        number, pages = self._pages, -(-(_PAGE.size + len(body)) // self.PAGE_SIZE)
        self._file.seek(number * self.PAGE_SIZE)
        self._file.write((_PAGE.pack(number, kind, count, pages - 1) + body).ljust(pages * self.PAGE_SIZE, b"\0"))
        self._pages += pages
        return number
