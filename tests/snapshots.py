"""Writes snapshots of etcd without etcd. etcdutl restores them, and API servers read their encrypted values."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _encryption,
    _objects,
    _snapshot,
)

EMPTY_BUCKETS = (
    b"alarm",
    b"auth",
    b"authRoles",
    b"authUsers",
    b"cluster",
    b"lease",
    b"members",
    b"members_removed",
    b"meta",
)


def encrypted(plain: bytes, key: Mapping[str, Any]) -> bytes:
    """A value as an API server stores it. The key is an entry of keys.json, or of the EncryptionConfiguration: it has a name and a secret."""
    return _encryption.encrypt(plain, _encryption.EncryptionKey.from_entry(key))


def stored_object(data: Mapping[str, str], *, kind: str = "", immutable: bool = False) -> bytes:
    """A ConfigMap, or a Secret of a type, as an API server encodes it. It has no metadata."""
    entries = [(2, _protobuf.encode_message([(1, name.encode()), (2, value.encode())])) for name, value in data.items()]
    return _objects.PREFIX + _protobuf.encode_message(
        [(1, b""), (2, _protobuf.encode_message([*entries, (3, kind.encode()), (5, int(immutable))]))]
    )


def with_networks(field: int, *networks: str) -> bytes:
    """A Node or a ServiceCIDR that has only these networks in a field of its spec."""
    spec = _protobuf.encode_message((field, network.encode()) for network in networks)
    return _objects.PREFIX + _protobuf.encode_message([(2, _protobuf.encode_message([(2, spec)]))])


def node_with_version(kubelet: bytes) -> bytes:
    """A Node that has only status.nodeInfo.kubeletVersion."""
    message = kubelet
    for field in (7, 7, 3, 2):
        message = _protobuf.encode_message([(field, message)])
    return _objects.PREFIX + message


def lease(renewed: int) -> bytes:
    """A Lease that has only spec.renewTime."""
    message = _protobuf.encode_message([(1, renewed)])
    for field in (4, 2, 2):
        message = _protobuf.encode_message([(field, message)])
    return _objects.PREFIX + message


def created(seconds: int) -> bytes:
    """An object that has only metadata.creationTimestamp."""
    message = _protobuf.encode_message([(1, seconds)])
    for field in (8, 1, 2):
        message = _protobuf.encode_message([(field, message)])
    return _objects.PREFIX + message


def write(
    path: Path, writes: Mapping[str, bytes] | Iterable[tuple[str, bytes | None]], *, first_revision: int = 2
) -> Path:
    """A snapshot after these writes, each a path and its content. None deletes the path. The records of all revisions stay in the file."""
    records = []
    for revision, (name, content) in enumerate(
        writes.items() if isinstance(writes, Mapping) else writes, start=first_revision
    ):
        key = revision.to_bytes(8, "big") + b"_" + bytes(8)
        if content is None:
            records.append((key + _snapshot.TOMBSTONE, _protobuf.encode_message([(1, name.encode())])))
        else:
            records.append(
                (
                    key,
                    _protobuf.encode_message([(1, name.encode()), (2, revision), (3, revision), (4, 1), (5, content)]),
                )
            )
    _snapshot.write(path, [(_snapshot.RECORDS_BUCKET, records), *((name, []) for name in EMPTY_BUCKETS)])
    return path
