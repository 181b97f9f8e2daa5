# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the values in a snapshot of etcd, and writes a copy with other values. It needs no program of etcd.

etcd stores each write as a record under its revision. Only the last record of a path counts, and none if that is a tombstone.
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import hashlib
import mmap
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _bolt, _encryption, _protobuf

RECORDS = b"key"
"""The bucket with the records."""
PATH_FIELD, CONTENT_FIELD = 1, 5
TOMBSTONE = b"t"
_REVISION_BYTES = 17

_RESOURCE = re.compile(r"/registry/(services/[^/]+|[^/]*\.[^/]*/[^/]+|[^/]+)")


class SnapshotError(Exception):
    """The snapshot cannot be read, or its copy cannot be written."""


@dataclasses.dataclass(frozen=True)
class Value:
    """What etcd has under a path, such as C(/registry/secrets/default/password)."""

    path: str
    content: bytes = dataclasses.field(repr=False)

    @property
    def resource(self) -> str:
        """Such as C(secrets) or C(example.com/widgets). Empty if the value is not of Kubernetes."""
        found = _RESOURCE.match(self.path)
        return found[1] if found else ""


@dataclasses.dataclass(frozen=True)
class Need:
    """A key that values of a snapshot need.

    Attributes:
        provider: C(secretbox), unless the API servers had an encryption configuration of the user.
        name: of the key.
        resources: the number of values that it encrypts, by resource.
        sample: one of these values: the smallest Secret, or the smallest value if there is no Secret.
    """

    provider: str
    name: str
    resources: Mapping[str, int]
    sample: Value


def values(path: Path) -> Iterator[Value]:
    """The values that etcd has after a restore, in the order in which they were written. The checksum of the file is not verified."""
    with _opened(path) as database:
        yield from (value for _revision, _record, value in _live(database) if value.path)


def needs(found: Iterable[Value]) -> list[Need]:
    """The keys that encrypt values of Kubernetes, sorted by name."""
    counts: dict[tuple[str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    samples: dict[tuple[str, str], Value] = {}
    for value in found:
        if (key := _encryption.encrypted_by(value.content)) and value.resource:
            counts[key][value.resource] += 1
            samples[key] = min(
                samples.get(key, value), value, key=lambda one: (one.resource != "secrets", len(one.content))
            )
    return [Need(*key, resources=dict(sorted(counts[key].items())), sample=samples[key]) for key in sorted(counts)]


def copy(source: Path, target: Path, *, change: Callable[[Value], bytes | None]) -> None:
    """Write a snapshot without former revisions. C(change) returns the content of each value, or None to leave it out."""

    def records(database: _bolt.Database) -> Iterator[_bolt.Item]:
        for revision, record, value in _live(database):
            content = change(value)
            if content == value.content:
                yield revision, record
            elif content is not None:
                fields = {**dict(_protobuf.fields(record)), CONTENT_FIELD: content}
                yield revision, _protobuf.message_of(sorted(fields.items()))

    with _opened(source) as database:
        write(
            target,
            ((name, records(database) if name == RECORDS else database.items(name)) for name in database.buckets()),
        )


def write(path: Path, buckets: Iterable[tuple[bytes, Iterable[_bolt.Item]]]) -> None:
    """Write a database, and its checksum after it, as etcdctl does. Only the owner can read the file."""
    try:
        with open(path, "w+b", opener=lambda name, flags: os.open(name, flags, _local.FILE_MODE)) as file:
            _bolt.write(file, buckets)
            file.seek(0)
            file.write(hashlib.file_digest(file, "sha256").digest())
    except OSError as error:
        raise SnapshotError(f"{path} cannot be written on the control node: {error.strerror}.") from None


@contextlib.contextmanager
def _opened(path: Path) -> Iterator[_bolt.Database]:
    try:
        with path.open("rb") as file:
            if not os.fstat(file.fileno()).st_size:
                raise _bolt.BoltError("it is empty")
            with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
                yield _bolt.Database(data)
    except OSError as error:
        raise SnapshotError(f"The snapshot {path} cannot be read on the control node: {error.strerror}.") from None
    except (_bolt.BoltError, _protobuf.ProtobufError) as error:
        raise SnapshotError(f"{path} is damaged, or is no etcd snapshot: {error}. Use another snapshot.") from None


def _live(database: _bolt.Database) -> Iterator[tuple[bytes, bytes, Value]]:
    """The revision, the record and the value of each path that exists. An earlier restore has left a record with an empty path."""
    last = {_protobuf.one_of(record, PATH_FIELD): revision for revision, record in database.items(RECORDS)}
    live = {revision for revision in last.values() if revision[_REVISION_BYTES:] != TOMBSTONE}
    for revision, record in database.items(RECORDS):
        if revision in live:
            path = _protobuf.one_of(record, PATH_FIELD).decode(errors="replace")
            yield revision, record, Value(path, _protobuf.one_of(record, CONTENT_FIELD))
