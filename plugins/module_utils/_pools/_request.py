# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the certificate signing requests of the nodes of pools.

The approver does not parse a request. It builds the only one that the claim allows, and compares the bytes. So it
cannot read a request differently from the controller manager, which signs it. The API server has checked the signature.
The formats are those of RFC 2986 and RFC 5280.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import ipaddress
import textwrap
from collections.abc import Mapping
from typing import Any, Optional

from .. import _names
from .._kubernetes import _client
from . import _model

PATH = _client.SIGNING_REQUESTS.path()
POOL_LABEL = "quorate.io/pool"

CLIENT = "client"
SERVER = "server"
SIGNERS = {CLIENT: "kubernetes.io/kube-apiserver-client-kubelet", SERVER: "kubernetes.io/kubelet-serving"}

# Tags of DER.
_INTEGER = 0x02
_BIT_STRING = 0x03
_OCTET_STRING = 0x04
_OBJECT_IDENTIFIER = 0x06
_UTF8_STRING = 0x0C
_SEQUENCE = 0x30
_SET = 0x31
_ATTRIBUTES = 0xA0
_DNS_NAME = 0x82
_IP_ADDRESS = 0x87

# Object identifiers, already encoded.
_COMMON_NAME = "550403"
_ORGANIZATION = "55040a"
_ALTERNATIVE_NAMES = "551d11"
_EXTENSION_REQUEST = "2a864886f70d01090e"
_ECDSA_WITH_SHA256 = "2a8648ce3d040302"

# A public key on the curve P-256, up to its point.
_KEY_PREFIX = bytes.fromhex("3059301306072a8648ce3d020106082a8648ce3d03010703420004")
_KEY_LENGTH = 91
_MAX_SIGNATURE_LENGTH = 72


@dataclasses.dataclass(frozen=True)
class NodeClaim:
    """The identity that a machine asks for. C(key) is its public key in DER, and C(usage) is C(CLIENT) or C(SERVER)."""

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
        """Whether a Node was created for this machine."""
        return all(_model.get_label(node, key) == value for key, value in self.labels.items())


def _encode_der(tag: int, *parts: bytes) -> bytes:
    """Encode a value as tag, length and content."""
    body = b"".join(parts)
    if len(body) < 0x80:
        return bytes([tag, len(body)]) + body
    # The long form first says how many bytes the length has.
    length_size = (len(body).bit_length() + 7) // 8
    return bytes([tag, 0x80 | length_size]) + len(body).to_bytes(length_size, "big") + body


def _encode_with_oid(identifier: str, *values: bytes) -> bytes:
    return _encode_der(_SEQUENCE, _encode_der(_OBJECT_IDENTIFIER, bytes.fromhex(identifier)), *values)


def _encode_subject_part(identifier: str, text: str) -> bytes:
    value = _encode_der(_UTF8_STRING, text.encode())
    return _encode_der(_SET, _encode_with_oid(identifier, value))


def _encode_extension_request(claim: NodeClaim) -> bytes:
    """Encode the request for the name and the address of a node as subject alternative names."""
    dns_name = _encode_der(_DNS_NAME, claim.name.encode())
    ip_address = _encode_der(_IP_ADDRESS, ipaddress.IPv4Address(claim.address).packed)
    names = _encode_der(_SEQUENCE, dns_name, ip_address)
    extension = _encode_with_oid(_ALTERNATIVE_NAMES, _encode_der(_OCTET_STRING, names))
    extensions = _encode_der(_SEQUENCE, extension)
    return _encode_with_oid(_EXTENSION_REQUEST, _encode_der(_SET, extensions))


def encode_request_info(claim: NodeClaim) -> bytes:
    """Encode the CertificationRequestInfo, which is the part of the request that the key signs."""
    version = _encode_der(_INTEGER, b"\0")
    organization = _encode_subject_part(_ORGANIZATION, "system:nodes")
    common_name = _encode_subject_part(_COMMON_NAME, claim.user)
    subject = _encode_der(_SEQUENCE, organization, common_name)
    extension_request = _encode_extension_request(claim)
    attributes = _encode_der(_ATTRIBUTES, extension_request if claim.usage == SERVER else b"")
    return _encode_der(_SEQUENCE, version, subject, claim.key, attributes)


def _build_spec(claim: NodeClaim, signature: bytes) -> dict[str, Any]:
    algorithm = _encode_with_oid(_ECDSA_WITH_SHA256)
    der = _encode_der(_SEQUENCE, encode_request_info(claim), algorithm, _encode_der(_BIT_STRING, b"\0", signature))
    body = textwrap.fill(_encode_base64(der), 64)
    pem = f"-----BEGIN CERTIFICATE REQUEST-----\n{body}\n-----END CERTIFICATE REQUEST-----\n"
    return {
        "signerName": SIGNERS[claim.usage],
        "usages": ["digital signature", f"{claim.usage} auth"],
        "request": _encode_base64(pem.encode()),
    }


def _encode_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def build_signing_request(claim: NodeClaim, signature: bytes) -> dict[str, Any]:
    """Build the CertificateSigningRequest. C(signature) is that of L(encode_request_info)."""
    claimed = {
        "name": claim.name,
        "address": claim.address,
        "key": _encode_base64(claim.key),
        "signature": _encode_base64(signature),
    }
    return {
        "apiVersion": "certificates.k8s.io/v1",
        "kind": "CertificateSigningRequest",
        "metadata": {
            "generateName": f"{claim.name}-{claim.usage}-",
            "labels": {POOL_LABEL: claim.pool},
            "annotations": {f"quorate.io/{name}": value for name, value in claimed.items()},
        },
        "spec": _build_spec(claim, signature),
    }


def parse_claim(request: Mapping[str, Any]) -> Optional[NodeClaim]:
    """Return what a request claims, or None unless its spec is exactly what L(build_signing_request) makes of that."""
    name = _model.get_annotation(request, "quorate.io/name")
    address = _model.get_annotation(request, "quorate.io/address")
    usages = [usage for usage, signer in SIGNERS.items() if signer == request["spec"].get("signerName")]
    try:
        key = base64.b64decode(_model.get_annotation(request, "quorate.io/key"), validate=True)
        signature = base64.b64decode(_model.get_annotation(request, "quorate.io/signature"), validate=True)
    except ValueError:
        return None
    is_p256_key = len(key) == _KEY_LENGTH and key.startswith(_KEY_PREFIX)
    if not usages or not is_p256_key or len(signature) > _MAX_SIGNATURE_LENGTH:
        return None
    if check_node_name(name) or _names.check_host_address(address):
        return None
    claim = NodeClaim(_model.get_label(request, POOL_LABEL), name, address, key, usages[0])
    expected_spec = _build_spec(claim, signature)
    if any(request["spec"].get(field) != value for field, value in expected_spec.items()):
        return None
    return claim


def check_node_name(name: str) -> str:
    """Return why a node cannot have this name, or an empty string.

    The ban of an expelled node would miss a name that is changed when it is converted to a node name.
    """
    if _names.is_domain(name) and _names.to_node_name(name) == name:
        return ""
    return f"is not a DNS name in lower case with at most {_names.MAX_NODE_NAME_LENGTH} characters"
