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
import functools
import hashlib
import itertools
import mmap
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from ....module_utils import _protobuf
from ..._common import _local
from . import _bolt, _encryption

RECORDS_BUCKET = b"key"
"""The bucket with the records."""
PATH_FIELD = 1
CONTENT_FIELD = 5

TOMBSTONE = b"t"
_REVISION_BYTES = 17
_SPARE_SAMPLES = 8

_RESOURCE = re.compile(r"/registry/(services/[^/]+|[^/]*\.[^/]*/[^/]+|[^/]+)")


class SnapshotError(Exception):
    """The snapshot cannot be read, or its copy cannot be written."""


@dataclasses.dataclass(frozen=True)
class StoredValue:
    """What etcd has under a path, such as C(/registry/secrets/default/password)."""

    path: str
    content: bytes = dataclasses.field(repr=False)

    @functools.cached_property
    def resource(self) -> str:
        """The resource, such as C(secrets) or C(example.com/widgets). Empty if it is not a Kubernetes object."""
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
        spare_samples: the first of these values. They identify the key if the sample is damaged.
    """

    provider: str
    name: str
    resources: Mapping[str, int]
    sample: StoredValue
    spare_samples: Sequence[StoredValue] = ()


Change = Callable[[StoredValue], bytes | None]
"""Returns the new content of a value, or None to leave it out."""

OnProgress = Callable[[float], None] | None
"""Gets the fraction of the values that were read."""


def read_values(path: Path, *, progress: OnProgress = None) -> Iterator[StoredValue]:
    """Yield the values that etcd has after a restore, in the order in which they were written.

    The checksum of the file is not verified.
    """
    with open_database(path) as database:
        for _revision, record in _read_records(database, _find_live_revisions(database), progress):
            value = _parse_record(record)
            if value.path:
                yield value


def list_required_keys(stored_values: Iterable[StoredValue]) -> list[RequiredKey]:
    """List the keys that encrypt values of Kubernetes, sorted by provider and name."""
    counts: dict[tuple[str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    samples: dict[tuple[str, str], StoredValue] = {}
    spares: dict[tuple[str, str], list[StoredValue]] = collections.defaultdict(list)
    for value in stored_values:
        key = _encryption.parse_prefix(value.content)
        if not key or not value.resource:
            continue
        counts[key][value.resource] += 1
        if key not in samples or _rank_sample(value) < _rank_sample(samples[key]):
            samples[key] = value
        if len(spares[key]) < _SPARE_SAMPLES:
            spares[key].append(value)

    required_keys = []
    for key in sorted(counts):
        provider, name = key
        resources = dict(sorted(counts[key].items()))
        required_keys.append(RequiredKey(provider, name, resources, sample=samples[key], spare_samples=spares[key]))
    return required_keys


def _rank_sample(value: StoredValue) -> tuple[bool, int]:
    """Return a sort key that prefers Secrets, and then small values."""
    return value.resource != "secrets", len(value.content)


def copy(
    source: Path,
    target: Path,
    *,
    change: Change,
    progress: OnProgress = None,
    add: Callable[[], Mapping[str, bytes]] = dict,
) -> None:
    """Copy a snapshot with changed values, and without its former revisions.

    C(add) is called after the last change. It returns further contents by their paths, which replace existing ones.
    """
    with open_database(source) as database:
        records = _read_records(database, _find_live_revisions(database), progress)
        _write_copy(database, target, itertools.chain(_change_records(records, change), _add_records(database, add)))


def _add_records(database: _bolt.Database, add: Callable[[], Mapping[str, bytes]]) -> Iterator[_bolt.Item]:
    values = add()
    if not values:
        return
    last = max((revision for revision, _record in database.read_items(RECORDS_BUCKET)), default=b"")
    for revision, (path, content) in enumerate(values.items(), start=int.from_bytes(last[:8], "big") + 1):
        # The fields between are the revisions of its creation and its last change, and the number of its writes.
        fields: list[_protobuf.Field] = [
            (PATH_FIELD, path.encode()),
            (2, revision),
            (3, revision),
            (4, 1),
            (CONTENT_FIELD, content),
        ]
        yield revision.to_bytes(8, "big") + b"_" + bytes(8), _protobuf.encode_message(fields)


def copy_if_changed(source: Path, target: Path, *, change: Change, progress: OnProgress = None) -> bool:
    """Do what L(copy) does, but only if a value changes. Return whether one has. C(change) gets each value once."""
    with open_database(source) as database:
        revisions = _find_live_revisions(database)
        records = _read_records(database, revisions, progress)
        for index, item in enumerate(records):
            replacement = list(_change_records([item], change))
            if replacement != [item]:
                before = itertools.islice(_read_records(database, revisions), index)
                after = _change_records(records, change)
                _write_copy(database, target, itertools.chain(before, replacement, after))
                return True
    return False


def _change_records(records: Iterable[_bolt.Item], change: Change) -> Iterator[_bolt.Item]:
    for revision, record in records:
        value = _parse_record(record)
        content = change(value)
        if content == value.content:
            yield revision, record
        elif content is not None:
            fields = dict(_protobuf.parse_fields(record))
            fields[CONTENT_FIELD] = content
            yield revision, _protobuf.encode_message(sorted(fields.items()))


def _write_copy(database: _bolt.Database, target: Path, records: Iterator[_bolt.Item]) -> None:
    buckets = {name: database.read_items(name) for name in database.list_buckets()}
    buckets[RECORDS_BUCKET] = records
    write(target, buckets.items())


def write(path: Path, buckets: Iterable[tuple[bytes, Iterable[_bolt.Item]]]) -> None:
    """Write a database, and its checksum after it, as etcdctl does. Only the owner can read the file."""
    try:
        with open(path, "w+b", opener=lambda name, flags: os.open(name, flags, _local.FILE_MODE)) as file:
            _bolt.write(file, buckets)
            file.seek(0)
            checksum = hashlib.file_digest(file, "sha256").digest()
            file.write(checksum)
    except OSError as error:
        raise SnapshotError(
            f"{path} cannot be written on the control node: {error.strerror}. "
            "Make room for a copy of the snapshot, or set ANSIBLE_LOCAL_TEMP to another directory."
        ) from None


@contextlib.contextmanager
def open_database(path: Path) -> Iterator[_bolt.Database]:
    try:
        with path.open("rb") as file:
            if not os.fstat(file.fileno()).st_size:
                raise _bolt.BoltError("it is empty")
            with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
                yield _bolt.Database(data)
    except OSError as error:
        raise SnapshotError(f"The snapshot {path} cannot be read on the control node: {error.strerror}.") from None
    except (_bolt.BoltError, _protobuf.ProtobufError) as error:
        raise SnapshotError(f"{path} is damaged, or is not an etcd snapshot: {error}. Use another snapshot.") from None


def _find_live_revisions(database: _bolt.Database) -> set[bytes]:
    """Return the last revision of each path that exists."""
    last_revisions = {}
    for revision, record in database.read_items(RECORDS_BUCKET):
        # etcd writes the path first, so the rest of the record need not be parsed.
        paths = (value for number, value in _protobuf.parse_fields(record) if number == PATH_FIELD)
        last_revisions[next(paths, b"")] = revision
    return {revision for revision in last_revisions.values() if revision[_REVISION_BYTES:] != TOMBSTONE}


def _read_records(database: _bolt.Database, revisions: set[bytes], progress: OnProgress = None) -> Iterator[_bolt.Item]:
    count = 0
    for revision, record in database.read_items(RECORDS_BUCKET):
        if revision in revisions:
            yield revision, record
            count += 1
            if progress:
                progress(count / len(revisions))


def _parse_record(record: bytes) -> StoredValue:
    """Return the value in a record. An earlier restore has left one with an empty path."""
    fields = {number: value for number, value in _protobuf.parse_fields(record) if isinstance(value, bytes)}
    path = fields.get(PATH_FIELD, b"").decode(errors="replace")
    return StoredValue(path, fields.get(CONTENT_FIELD, b""))
