# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the CA and the tokens of pools, and the record of them that each master keeps."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
from collections.abc import Mapping
from typing import TypedDict

from ....module_utils._host_observation import Observation
from ....module_utils._names import is_label
from ....module_utils._pki._model import POOLS
from ..._common import _local
from ..._common._facts._cluster_topology import Pool
from ..._common._formats import _x509
from . import _authority

RECORD = "/etc/kubernetes/pool-approver/pools.json"


class PoolSecretsRecord(TypedDict, total=False):
    """Which tokens and CAs of pools a master was last configured with."""

    token_versions: dict[str, int]  # by pool
    token_key: str  # digest of the key that tokens are derived from
    trusted: list[str]  # fingerprints of the CAs


def derive_token(store: _authority.AuthorityStore, pool: str, version: int) -> str:
    """Return the bootstrap token of a pool. Its ID stays, so a new version replaces the Secret of the former one."""
    key = store.read_key(_authority.TOKEN_KEY)
    if key is None:
        raise _authority.AuthorityError(
            f"There is no {store.path(_authority.TOKEN_KEY)}. Run the playbook site first, which prepares the pools."
        )
    secret = hmac.digest(_x509.dump_private_key(key), f"{pool} {version}".encode(), "sha256")
    return f"{derive_token_id(pool)}.{_encode_base32(secret)[:16]}"


def derive_token_id(pool: str) -> str:
    return _encode_base32(hashlib.sha256(pool.encode()).digest())[:6]


def _encode_base32(data: bytes) -> str:
    return base64.b32encode(data).decode().lower()


def read_signing_certificate(store: _authority.AuthorityStore) -> str:
    """Return the certificate with which the controller managers sign, as PEM. They refuse a file with more than one."""
    return _x509.dump_bundle(store.read_certificates(f"{POOLS}/{_authority.CERTIFICATE}")[:1])


def build_kubelet_bundle(store: _authority.AuthorityStore) -> str:
    """Return the CAs of the certificates of all kubelets."""
    return store.read_trusted("kubernetes") + store.read_trusted(POOLS)


def read_token_key_digest(store: _authority.AuthorityStore) -> str:
    """Return the digest of the key that tokens are derived from, or an empty string."""
    key = store.read_key(_authority.TOKEN_KEY)
    return _x509.hash_public_key(key.public_key()) if key else ""


def list_token_key_digests(store: _authority.AuthorityStore) -> list[str]:
    """Return the digests of the former token keys, the current one and the next one, in this order."""
    digests = _local.decode_text(store.read(_authority.TOKEN_KEY_HISTORY) or b"").split()
    current = read_token_key_digest(store)
    if current and current not in digests:
        digests.append(current)
    return digests


def render_record(store: _authority.AuthorityStore, pools: Mapping[str, Pool]) -> str:
    """Return the content of C(RECORD). It has no secrets."""
    content = {
        "token_versions": {name: int(pool["token_version"]) for name, pool in pools.items()},
        "token_key": read_token_key_digest(store),
        "trusted": [_x509.fingerprint(certificate) for certificate in store.read_trusted_certificates(POOLS)],
    }
    return json.dumps(content, indent=2, sort_keys=True) + "\n"


def parse_record(observation: Observation) -> PoolSecretsRecord:
    """Return the record of a master. The result is empty if it has none, or a damaged one."""
    try:
        contents = observation.get("contents") or {}
        text = contents.get(RECORD) or ""
        # Formats up to 5 have written single quotes with ansible-core 2.18.
        stored = json.loads(text.replace("'", '"'))
        versions = {name: int(version) for name, version in stored["token_versions"].items() if is_label(name)}
        return {
            "token_versions": versions,
            "token_key": str(stored["token_key"]),
            "trusted": [str(fingerprint) for fingerprint in stored["trusted"]],
        }
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError):
        return {}
