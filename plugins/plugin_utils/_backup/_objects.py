# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and changes objects in the form in which API servers store them.

That is a prefix and an envelope in Protocol Buffers, which has the object. What is stored in another form has no data here.
"""

from __future__ import annotations

import ipaddress
import re

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _protobuf

Network = ipaddress.IPv4Network | ipaddress.IPv6Network

PREFIX = b"k8s\0"
_OBJECT = 2
_DATA, _TYPE, _IMMUTABLE = 2, 3, 5
_NAME, _VALUE = 1, 2
_SPEC = 2
SERVICE_CIDRS, POD_CIDRS = 1, 7
"""Fields in the spec of a ServiceCIDR, and of a Node."""

_CERTIFICATE = re.compile(rb"-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\\\s]+)-----END CERTIFICATE-----")


def data(stored: bytes) -> dict[str, bytes]:
    entries = _protobuf.all_of(_object(stored), _DATA)
    return {
        _protobuf.one_of(entry, _NAME).decode(errors="replace"): _protobuf.one_of(entry, _VALUE) for entry in entries
    }


def type_of(secret: bytes) -> str:
    return _protobuf.one_of(_object(secret), _TYPE).decode(errors="replace")


def is_immutable(secret: bytes) -> bool:
    return bool(dict(_protobuf.fields(_object(secret))).get(_IMMUTABLE))


def networks(stored: bytes, field: int) -> list[Network]:
    """The networks in a field of the spec. A damaged object has none."""
    spec = _protobuf.one_of(_object(stored), _SPEC)
    try:
        return [ipaddress.ip_network(text.decode(), strict=False) for text in _protobuf.all_of(spec, field)]
    except ValueError:
        return []


def without(stored: bytes, name: str) -> bytes:
    """The object without an entry of its data."""
    entries = [
        entry for entry in _protobuf.all_of(_object(stored), _DATA) if _protobuf.one_of(entry, _NAME) == name.encode()
    ]
    changed = _protobuf.message_of(
        field for field in _protobuf.fields(_object(stored)) if field[0] != _DATA or field[1] not in entries
    )
    envelope = {**dict(_protobuf.fields(stored.removeprefix(PREFIX))), _OBJECT: changed}
    return PREFIX + _protobuf.message_of(envelope.items())


def certificates(content: bytes) -> set[bytes]:
    """The base64 of each PEM certificate anywhere in the content, also inside of JSON."""
    return {re.sub(rb"\\n|\s", b"", body) for body in _CERTIFICATE.findall(content)}


def _object(stored: bytes) -> bytes:
    try:
        found = _protobuf.one_of(stored.removeprefix(PREFIX), _OBJECT) if stored.startswith(PREFIX) else b""
        for entry in _protobuf.all_of(found, _DATA):
            _protobuf.one_of(entry, _NAME)
    except _protobuf.ProtobufError:
        return b""  # One damaged object must not prevent a restore.
    return found
