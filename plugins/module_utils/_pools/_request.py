# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the certificate signing requests of the nodes of pools.

The approver does not parse a request. It builds the only one that the claim allows, and compares the bytes. So it cannot read a request differently
from the controller manager, which signs it. The API server has checked the signature. The formats are those of RFC 2986 and RFC 5280.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import ipaddress
import textwrap
from collections.abc import Mapping
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils import _names
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model

PATH = _client.SIGNING_REQUESTS.path()
POOL_LABEL = "quorate.io/pool"

CLIENT, SERVER = "client", "server"
SIGNERS = {CLIENT: "kubernetes.io/kube-apiserver-client-kubelet", SERVER: "kubernetes.io/kubelet-serving"}

_INTEGER, _BITS, _OCTETS, _IDENTIFIER, _TEXT, _SEQUENCE, _SET, _ATTRIBUTES, _DNS, _IP = (
    2,
    3,
    4,
    6,
    12,
    0x30,
    0x31,
    0xA0,
    0x82,
    0x87,
)
_COMMON_NAME, _ORGANIZATION, _ALTERNATIVE_NAMES = "550403", "55040a", "551d11"
_EXTENSION_REQUEST, _ECDSA_WITH_SHA256 = "2a864886f70d01090e", "2a8648ce3d040302"
# A public key on the curve P-256, up to its point.
_KEY_PREFIX, _KEY_LENGTH = bytes.fromhex("3059301306072a8648ce3d020106082a8648ce3d03010703420004"), 91
_LONGEST_SIGNATURE = 72


@dataclasses.dataclass(frozen=True)
class Claim:
    """Who a machine wants to be. C(key) is its public key in DER, and C(usage) is C(CLIENT) or C(SERVER)."""

    pool: str
    name: str
    address: str
    key: bytes
    usage: str = CLIENT

    @property
    def user(self) -> str:
        return f"system:node:{self.name}"

    @property
    def labels(self) -> dict[str, str]:
        """The labels that tie a Node to this machine. The value of a label has at most 63 characters."""
        return {
            _model.POOL: self.pool,
            _model.ADDRESS: self.address,
            _model.KEY: hashlib.sha256(self.key).hexdigest()[:62],
        }

    def owns(self, node: _model.Node) -> bool:
        return all(_model.label(node, key) == value for key, value in self.labels.items())


def _field(tag: int, *parts: bytes) -> bytes:
    content = b"".join(parts)
    length = len(content).to_bytes((len(content).bit_length() + 7) // 8 or 1, "big")
    return bytes([tag, *([0x80 | len(length)] if len(content) > 0x7F else [])]) + length + content


def _typed(identifier: str, *values: bytes) -> bytes:
    return _field(_SEQUENCE, _field(_IDENTIFIER, bytes.fromhex(identifier)), *values)


def content(claim: Claim) -> bytes:
    """The part of the request that the key signs."""
    subject = (
        _field(_SET, _typed(kind, _field(_TEXT, text.encode())))
        for kind, text in ((_ORGANIZATION, "system:nodes"), (_COMMON_NAME, claim.user))
    )
    names = _field(
        _SEQUENCE, _field(_DNS, claim.name.encode()), _field(_IP, ipaddress.IPv4Address(claim.address).packed)
    )
    extensions = _typed(
        _EXTENSION_REQUEST, _field(_SET, _field(_SEQUENCE, _typed(_ALTERNATIVE_NAMES, _field(_OCTETS, names))))
    )
    attributes = _field(_ATTRIBUTES, extensions if claim.usage == SERVER else b"")
    return _field(_SEQUENCE, _field(_INTEGER, b"\0"), _field(_SEQUENCE, *subject), claim.key, attributes)


def _spec(claim: Claim, signature: bytes) -> dict[str, Any]:
    whole = _field(_SEQUENCE, content(claim), _typed(_ECDSA_WITH_SHA256), _field(_BITS, b"\0", signature))
    lines = [
        "-----BEGIN CERTIFICATE REQUEST-----",
        *textwrap.wrap(_encoded(whole), 64),
        "-----END CERTIFICATE REQUEST-----",
        "",
    ]
    return {
        "signerName": SIGNERS[claim.usage],
        "usages": ["digital signature", f"{claim.usage} auth"],
        "request": _encoded("\n".join(lines).encode()),
    }


def _encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


def signing_request(claim: Claim, signature: bytes) -> dict[str, Any]:
    """The object for the API. C(signature) is that of L(content)."""
    claimed = {
        "name": claim.name,
        "address": claim.address,
        "key": _encoded(claim.key),
        "signature": _encoded(signature),
    }
    return {
        "apiVersion": "certificates.k8s.io/v1",
        "kind": "CertificateSigningRequest",
        "metadata": {
            "generateName": f"{claim.name}-{claim.usage}-",
            "labels": {POOL_LABEL: claim.pool},
            "annotations": {f"quorate.io/{name}": value for name, value in claimed.items()},
        },
        "spec": _spec(claim, signature),
    }


def claim_of(request: Mapping[str, Any]) -> Optional[Claim]:
    """What an object claims. None unless it asks for exactly this, as L(signing_request) would."""
    name, address, key, signature = (
        _model.annotation(request, f"quorate.io/{part}") for part in ("name", "address", "key", "signature")
    )
    usage = next((usage for usage, signer in SIGNERS.items() if signer == request["spec"].get("signerName")), "")
    try:
        claim = Claim(_model.label(request, POOL_LABEL), name, address, base64.b64decode(key, validate=True), usage)
        signed = base64.b64decode(signature, validate=True)
    except ValueError:
        return None
    is_key = len(claim.key) == _KEY_LENGTH and claim.key.startswith(_KEY_PREFIX)
    if (
        not usage
        or not is_key
        or len(signed) > _LONGEST_SIGNATURE
        or name_problem(name)
        or _names.address_problem(address)
    ):
        return None
    return claim if all(request["spec"].get(field) == value for field, value in _spec(claim, signed).items()) else None


def name_problem(name: str) -> str:
    """Why a node cannot have this name. The denial of an expelled node would miss a name that L(_names.node_name) changes."""
    if _names.is_domain(name) and _names.node_name(name) == name:
        return ""
    return f"is no DNS name in lower case with at most {_names.NAME_LENGTH} characters"
