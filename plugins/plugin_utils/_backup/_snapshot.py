# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the values in a snapshot of etcd, and writes a copy with other values.

It needs no etcd binary.

etcd stores each write as a record under its revision. Only the last record of a path counts, and none if that is a
tombstone.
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

RECORDS_BUCKET = b"key"
"""The bucket with the records."""
PATH_FIELD = 1
CONTENT_FIELD = 5

TOMBSTONE = b"t"
_REVISION_BYTES = 17

_RESOURCE = re.compile(r"/registry/(services/[^/]+|[^/]*\.[^/]*/[^/]+|[^/]+)")


class SnapshotError(Exception):
    """The snapshot cannot be read, or its copy cannot be written."""


@dataclasses.dataclass(frozen=True)
class StoredValue:
    """What etcd has under a path, such as C(/registry/secrets/default/password)."""

    path: str
    content: bytes = dataclasses.field(repr=False)

    @property
    def resource(self) -> str:
        """The resource, such as C(secrets) or C(example.com/widgets). Empty if it is no Kubernetes object."""
        match = _RESOURCE.match(self.path)
        return match[1] if match else ""


@dataclasses.dataclass(frozen=True)
class RequiredKey:
    """A key that values of a snapshot need.

    Attributes:
        provider: C(secretbox), unless the API servers had an encryption configuration of the user.
        name: the name of the key.
        resources: the number of values that it encrypts, by resource.
        sample: one of these values: the smallest Secret, or the smallest value if there is no Secret.
    """

    provider: str
    name: str
    resources: Mapping[str, int]
    sample: StoredValue


def read_values(path: Path) -> Iterator[StoredValue]:
    """Yield the values that etcd has after a restore, in the order in which they were written.

    The checksum of the file is not verified.
    """
    with _open_database(path) as database:
        for _revision, _record, value in _read_live_records(database):
            if value.path:
                yield value


def list_required_keys(stored_values: Iterable[StoredValue]) -> list[RequiredKey]:
    """List the keys that encrypt values of Kubernetes, sorted by provider and name."""
    counts: dict[tuple[str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    samples: dict[tuple[str, str], StoredValue] = {}
    for value in stored_values:
        key = _encryption.parse_prefix(value.content)
        if not key or not value.resource:
            continue
        counts[key][value.resource] += 1
        if key not in samples or _rank_sample(value) < _rank_sample(samples[key]):
            samples[key] = value

    required_keys = []
    for key in sorted(counts):
        provider, name = key
        resources = dict(sorted(counts[key].items()))
        required_keys.append(RequiredKey(provider, name, resources=resources, sample=samples[key]))
    return required_keys


def _rank_sample(value: StoredValue) -> tuple[bool, int]:
    """Return a sort key that prefers Secrets, and then small values."""
    return value.resource != "secrets", len(value.content)


def copy(source: Path, target: Path, *, change: Callable[[StoredValue], bytes | None]) -> None:
    """Copy a snapshot without its former revisions. C(change) returns each new content, or None to leave it out."""
    with _open_database(source) as database:

        def read_bucket(name: bytes) -> Iterator[_bolt.Item]:
            if name == RECORDS_BUCKET:
                return _change_records(database, change)
            return database.read_items(name)

        buckets = ((name, read_bucket(name)) for name in database.list_buckets())
        write(target, buckets)


def _change_records(database: _bolt.Database, change: Callable[[StoredValue], bytes | None]) -> Iterator[_bolt.Item]:
    for revision, record, value in _read_live_records(database):
        content = change(value)
        if content == value.content:
            yield revision, record
        elif content is not None:
            fields = dict(_protobuf.parse_fields(record))
            fields[CONTENT_FIELD] = content
            yield revision, _protobuf.encode_message(sorted(fields.items()))


def write(path: Path, buckets: Iterable[tuple[bytes, Iterable[_bolt.Item]]]) -> None:
    """Write a database, and its checksum after it, as etcdctl does. Only the owner can read the file."""
    try:
        with open(path, "w+b", opener=lambda name, flags: os.open(name, flags, _local.FILE_MODE)) as file:
            _bolt.write(file, buckets)
            file.seek(0)
            checksum = hashlib.file_digest(file, "sha256").digest()
            file.write(checksum)
    except OSError as error:
        raise SnapshotError(f"{path} cannot be written on the control node: {error.strerror}.") from None


@contextlib.contextmanager
def _open_database(path: Path) -> Iterator[_bolt.Database]:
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


def _read_live_records(database: _bolt.Database) -> Iterator[tuple[bytes, bytes, StoredValue]]:
    """Yield the revision, the record and the value of each path that exists.

    An earlier restore has left a record with an empty path.
    """
    last_revisions = {}
    for revision, record in database.read_items(RECORDS_BUCKET):
        last_revisions[_protobuf.read_field(record, PATH_FIELD)] = revision
    live_revisions = {revision for revision in last_revisions.values() if revision[_REVISION_BYTES:] != TOMBSTONE}

    for revision, record in database.read_items(RECORDS_BUCKET):
        if revision in live_revisions:
            path = _protobuf.read_field(record, PATH_FIELD).decode(errors="replace")
            content = _protobuf.read_field(record, CONTENT_FIELD)
            yield revision, record, StoredValue(path, content)
