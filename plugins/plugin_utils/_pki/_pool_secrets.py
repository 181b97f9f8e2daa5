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
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import is_label
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki._model import POOLS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Pool
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _x509

RECORD = "/etc/kubernetes/pool-approver/pools.json"


def token(store: _authority.AuthorityStore, pool: str, version: int) -> str:
    """The bootstrap token of a pool. Its ID stays, so a new version replaces the Secret of the former one."""
    key = store.read_key(_authority.TOKEN_KEY)
    if key is None:
        raise _authority.AuthorityError(
            f"There is no {store.path(_authority.TOKEN_KEY)}. Run the playbook site first, which prepares the pools."
        )
    secret = hmac.digest(_x509.private_pem(key), f"{pool} {version}".encode(), "sha256")
    return f"{token_id(pool)}.{_letters(secret)[:16]}"


def token_id(pool: str) -> str:
    return _letters(hashlib.sha256(pool.encode()).digest())[:6]


def _letters(data: bytes) -> str:
    return base64.b32encode(data).decode().lower()


def signer(store: _authority.AuthorityStore) -> str:
    """The certificate with which the controller managers sign, as PEM. They refuse a file with more than one."""
    return _x509.bundle_pem(store.certificates(f"{POOLS}/{_authority.CERTIFICATE}")[:1])


def kubelet_bundle(store: _authority.AuthorityStore) -> str:
    """The CAs of the certificates of all kubelets."""
    return store.trusted("kubernetes") + store.trusted(POOLS)


def token_key(store: _authority.AuthorityStore) -> str:
    """Digest of the key that tokens are derived from. Empty if there is none."""
    key = store.read_key(_authority.TOKEN_KEY)
    return _x509.public_digest(key.public_key()) if key else ""


def record(store: _authority.AuthorityStore, pools: Mapping[str, Pool]) -> str:
    """The content of C(RECORD). It has no secrets."""
    content = {
        "token_versions": {name: int(pool["token_version"]) for name, pool in pools.items()},
        "token_key": token_key(store),
        "trusted": [_x509.fingerprint(one) for one in store.trusted_certificates(POOLS)],
    }
    return json.dumps(content, indent=2, sort_keys=True) + "\n"


def recorded(observation: Observation) -> dict[str, Any]:
    """The record of a master; empty if it has none, or a damaged one."""
    try:
        found = json.loads((observation.get("contents") or {}).get(RECORD) or "")
        versions = {name: int(version) for name, version in found["token_versions"].items() if is_label(name)}
        return {
            "token_versions": versions,
            "token_key": str(found["token_key"]),
            "trusted": [str(one) for one in found["trusted"]],
        }
    except (ValueError, KeyError, TypeError, AttributeError, OverflowError, RecursionError):
        return {}
