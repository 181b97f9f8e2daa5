# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and changes objects in the form in which API servers store them.

That is a prefix and an envelope in Protocol Buffers, which has the object. What is stored in another form has no data
here.
"""

from __future__ import annotations

import base64
import ipaddress
import re

from ....module_utils import _pem, _protobuf, _version

Network = ipaddress.IPv4Network | ipaddress.IPv6Network

PREFIX = b"k8s\0"
_OTHER_FORMS = (b"{", b"apiVersion:", b"\xd9\xd9\xf7")
"""How a Secret begins in JSON, YAML and CBOR. The flag storage-media-type of the API server chooses the form."""

# The number of the protobuf field of the envelope that holds the object.
_OBJECT_FIELD = 2

# The metadata of an object, its fields uid and ownerReferences, and the field uid of such a reference.
_METADATA_FIELD = 1
_UID_FIELD = 5
_OWNERS_FIELD = 13
_OWNER_UID_FIELD = 4

# Fields of a Secret. A ConfigMap has its data in the same field.
_DATA_FIELD = 2
_TYPE_FIELD = 3
_IMMUTABLE_FIELD = 5

# The other data of a ConfigMap.
_BINARY_DATA_FIELD = 3

# Fields of an entry of that data.
_NAME_FIELD = 1
_VALUE_FIELD = 2

# The spec of an object, and the networks in that of a ServiceCIDR and of a Node.
_SPEC_FIELD = 2
SERVICE_CIDRS_FIELD = 1
POD_CIDRS_FIELD = 7

# The nested fields status, nodeInfo and kubeletVersion of a Node.
_KUBELET_VERSION_FIELDS = (3, 7, 7)

# The nested fields spec and renewTime of a Lease, those of creationTimestamp, and the seconds of such a time.
_RENEW_TIME_FIELDS = (2, 4)
_CREATION_TIME_FIELDS = (_METADATA_FIELD, 8)
_SECONDS_FIELD = 1
_YEAR_10000 = 253402300800


def parse_data(stored: bytes) -> dict[str, bytes]:
    """Return the data of a Secret or ConfigMap."""
    entries = {}
    for entry in _protobuf.read_repeated_field(_unwrap(stored), _DATA_FIELD):
        name = _protobuf.read_field(entry, _NAME_FIELD).decode(errors="replace")
        entries[name] = _protobuf.read_field(entry, _VALUE_FIELD)
    return entries


def split_data(stored: bytes, *, is_secret: bool) -> tuple[bytes, dict[str, dict[str, str]]]:
    """Return a Secret or ConfigMap without its data, and the fields with this data as the API has them in JSON."""
    names = {_DATA_FIELD: "data"} if is_secret else {_DATA_FIELD: "data", _BINARY_DATA_FIELD: "binaryData"}
    kept_fields: list[_protobuf.Field] = []
    data: dict[str, dict[str, str]] = {}
    try:
        for number, entry in _protobuf.parse_fields(read_message(stored)):
            if number not in names or not isinstance(entry, bytes):
                kept_fields.append((number, entry))
                continue
            name = _protobuf.read_field(entry, _NAME_FIELD).decode(errors="replace")
            value = _protobuf.read_field(entry, _VALUE_FIELD)
            if is_secret or number == _BINARY_DATA_FIELD:
                value = base64.b64encode(value)
            data.setdefault(names[number], {})[name] = value.decode(errors="replace")
        return replace_message(stored, _protobuf.encode_message(kept_fields)), data
    except _protobuf.ProtobufError:
        return stored, {}


def is_damaged_secret(stored: bytes) -> bool:
    """Return whether API servers surely cannot decode a Secret."""
    return not stored.startswith(_OTHER_FORMS) and not _unwrap(stored)


def parse_secret_type(secret: bytes) -> str:
    return _protobuf.read_field(_unwrap(secret), _TYPE_FIELD).decode(errors="replace")


def is_immutable(secret: bytes) -> bool:
    fields = dict(_protobuf.parse_fields(_unwrap(secret)))
    return bool(fields.get(_IMMUTABLE_FIELD))


def parse_networks(stored: bytes, field: int) -> list[Network]:
    """Return the networks in a field of the spec. A damaged object has none."""
    spec = _protobuf.read_field(_unwrap(stored), _SPEC_FIELD)
    try:
        return [
            ipaddress.ip_network(text.decode(), strict=False) for text in _protobuf.read_repeated_field(spec, field)
        ]
    except ValueError:
        return []


def parse_kubelet_version(node: bytes) -> _version.Version | None:
    """Return the version that a Node reports, or None if it cannot be read."""
    value = _unwrap(node)
    try:
        for field in _KUBELET_VERSION_FIELDS:
            value = _protobuf.read_field(value, field)
        return _version.parse(value.decode())
    except (_protobuf.ProtobufError, _version.VersionError, ValueError):
        return None


def parse_renew_time(lease: bytes) -> int | None:
    """Return when a Lease was renewed, in seconds since 1970, or None if that cannot be read."""
    return _parse_time(lease, _RENEW_TIME_FIELDS)


def parse_creation_time(stored: bytes) -> int | None:
    """Return when an object was created, in seconds since 1970, or None if that cannot be read."""
    return _parse_time(stored, _CREATION_TIME_FIELDS)


def _parse_time(stored: bytes, fields: tuple[int, ...]) -> int | None:
    try:
        value = read_message(stored)
        for field in fields:
            value = _protobuf.read_field(value, field)
        seconds = dict(_protobuf.parse_fields(value)).get(_SECONDS_FIELD)
    except _protobuf.ProtobufError:
        return None
    return seconds if isinstance(seconds, int) and seconds < _YEAR_10000 else None


def parse_ownership(stored: bytes) -> tuple[str, list[str]]:
    """Return the UID of an object, and those of its owners. They are empty if the value cannot be read."""
    if not stored.startswith(PREFIX):
        return "", []
    try:
        message = _protobuf.read_field(stored.removeprefix(PREFIX), _OBJECT_FIELD)
        metadata = _protobuf.read_field(message, _METADATA_FIELD)
        references = _protobuf.read_repeated_field(metadata, _OWNERS_FIELD)
        owners = [_protobuf.read_field(reference, _OWNER_UID_FIELD).decode() for reference in references]
        return _protobuf.read_field(metadata, _UID_FIELD).decode(), owners
    except (_protobuf.ProtobufError, ValueError):
        return "", []


def remove_data_entry(stored: bytes, name: str) -> bytes:
    """Return a Secret or ConfigMap without one entry of its data."""
    kept_fields: list[_protobuf.Field] = []
    for number, value in _protobuf.parse_fields(_unwrap(stored)):
        if number == _DATA_FIELD and isinstance(value, bytes):
            entry_name = _protobuf.read_field(value, _NAME_FIELD)
            if entry_name == name.encode():
                continue
        kept_fields.append((number, value))
    return replace_message(stored, _protobuf.encode_message(kept_fields))


def read_message(stored: bytes) -> bytes:
    """Return the object in the envelope. Raise ProtobufError if the value is damaged, or has another form."""
    if not stored.startswith(PREFIX):
        raise _protobuf.ProtobufError("it has another form")
    return _protobuf.read_field(stored.removeprefix(PREFIX), _OBJECT_FIELD)


def replace_message(stored: bytes, message: bytes) -> bytes:
    """Return the envelope with another object."""
    envelope = dict(_protobuf.parse_fields(stored.removeprefix(PREFIX)))
    envelope[_OBJECT_FIELD] = message
    return PREFIX + _protobuf.encode_message(envelope.items())


def find_certificates(content: bytes) -> set[bytes]:
    """Return the base64 of each PEM certificate anywhere in the content, also inside of JSON."""
    bodies = [re.sub(r"\\n|\s", "", block.body) for block in _pem.find_blocks(content, _pem.CERTIFICATE)]
    # Documentation and scripts have other text between such lines.
    return {body.encode() for body in bodies if re.fullmatch(r"[A-Za-z0-9+/=\\]+", body)}


def _unwrap(stored: bytes) -> bytes:
    """Return the object in the envelope. It is empty if the value is damaged, or has another form."""
    if not stored.startswith(PREFIX):
        return b""
    try:
        message = _protobuf.read_field(stored.removeprefix(PREFIX), _OBJECT_FIELD)
        # Parse the entries once, so that damage shows here and not in a caller.
        for entry in _protobuf.read_repeated_field(message, _DATA_FIELD):
            _protobuf.read_field(entry, _NAME_FIELD)
    except _protobuf.ProtobufError:
        return b""  # One damaged object must not prevent a restore.
    return message
