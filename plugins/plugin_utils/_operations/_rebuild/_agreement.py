# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the CAs and keys on which all masters agree.

Their files may differ, because the control node may have been lost within a stage of a rotation. But a rotation uses
nothing before all hosts accept it. So masters agree if each accepts what any of them uses, and no master alone can
bring in a CA or a signing key.
"""

from __future__ import annotations

import base64
import dataclasses
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, TypeVar

import yaml

from ....module_utils import _pem
from ....module_utils._pki import _model
from ....module_utils._problem import show_hosts
from ..._common._formats import _x509
from ..._state._pki import _host_files, _pool_secrets
from ..._state._pki._authority import AuthorityError
from ..._state._witness._host_report import BUNDLES, CERTIFICATES, list_pem_ids
from ._master_files import POOL_KEY, REQUIRED, MasterFiles

if TYPE_CHECKING:
    from cryptography import x509

Value = TypeVar("Value")

ENCRYPTION_KEY_BYTES = 32
SET_ASIDE = (
    "Correct the inventory if it mixes two clusters. "
    "For a master that is empty, damaged or compromised, see docs/recover.md#a-host-is-lost-too."
)


@dataclasses.dataclass(frozen=True, repr=False)
class Authority:
    """A CA. C(chain) begins with the one that has signed last. C(others) are trusted too, because of a rotation."""

    chain: Sequence[x509.Certificate]
    others: Sequence[x509.Certificate]
    key: _x509.PrivateKey | None = None


@dataclasses.dataclass(frozen=True, repr=False)
class ClusterKeys:
    """What the masters have of pki.

    Attributes:
        authorities: the CAs, by name.
        signing_keys: the keys with which masters sign tokens, the newest first.
        public_keys: those that verify tokens, as PEM and the newest last.
        encryption_keys: the secret of each key by its name. The first one encrypts.
        spare_encryption_keys: those that only a few masters have. No value in etcd needs them, but a snapshot may.
    """

    authorities: Mapping[str, Authority]
    signing_keys: Sequence[_x509.PrivateKey]
    public_keys: Sequence[str]
    encryption_keys: Mapping[str, str]
    spare_encryption_keys: Mapping[str, str]


def find_keys(masters: Sequence[MasterFiles]) -> ClusterKeys:
    """Return the CAs and keys of the cluster. Fail if a master lacks them, or if the masters disagree."""
    for master in masters:
        if missing := [path for path in REQUIRED if not master.read(path)]:
            raise AuthorityError(f"{master.host} lacks {missing[0]}. {SET_ASIDE}")
    authorities = {name: _find_authority(masters, name) for name in _model.AUTHORITIES}
    if pool_masters := [master for master in masters if master.read(_host_files.POOL_SIGNER)]:
        authorities[_model.POOLS] = _find_pool_authority(masters, pool_masters)
    signing_keys, public_keys = _find_signing_keys(masters)
    encryption_keys, spare_keys = _find_encryption_keys(masters)
    return ClusterKeys(authorities, signing_keys, public_keys, encryption_keys, spare_keys)


def _parse_each(masters: Iterable[MasterFiles], path: str, parse: Callable[[str], Value]) -> dict[str, Value]:
    """Parse one file of each master. The error leaves out the cause, which may quote a key."""
    values = {}
    for master in masters:
        try:
            values[master.host] = parse(master.read(path))
        except (_x509.X509Error, yaml.YAMLError, AttributeError, LookupError, RecursionError, TypeError, ValueError):
            raise AuthorityError(f"{path} on {master.host} is damaged. {SET_ASIDE}") from None
    return values


def _require_agreement(what: str, *, used: Mapping[str, object], accepted: Mapping[str, Sequence[object]]) -> None:
    """Fail unless each master accepts what any master uses."""
    for host, value in used.items():
        if refusing := [other for other, values in accepted.items() if value not in values]:
            raise AuthorityError(
                f"The masters disagree: {host} uses {what} that is unknown on {show_hosts(refusing)}. {SET_ASIDE}"
            )


def _select_common(lists: Iterable[Sequence[Value]]) -> list[Value]:
    first, *others = lists
    return [value for value in first if all(value in other for other in others)]


def _find_authority(masters: Sequence[MasterFiles], name: str) -> Authority:
    bundles = _parse_each(masters, BUNDLES[name], _x509.read_bundle)
    chains = _parse_each(masters, CERTIFICATES[name], _x509.read_bundle)
    # The anchor may be a root above the CA, which the certificate then brings along.
    issuers = {host: _x509.find_ancestors(chain[0], [*bundles[host], *chain[1:]]) for host, chain in chains.items()}
    anchors = {host: next((ca for ca in chain if ca in bundles[host]), None) for host, chain in issuers.items()}
    _require_agreement(f"a CA {name}", used=anchors, accepted=bundles)

    signer = max((chain[0] for chain in issuers.values()), key=lambda ca: ca.not_valid_before_utc)
    trusted = _select_common(bundles.values())
    sent = [certificate for chain in chains.values() for certificate in chain[1:]]
    ancestors = _x509.find_ancestors(signer, [*_read_roots(masters), *trusted, *sent])
    return Authority([signer, *ancestors], others=[ca for ca in trusted if ca != signer])


def _read_roots(masters: Sequence[MasterFiles]) -> list[x509.Certificate]:
    """Hosts have only the chain of the Kubernetes CA up to its root, which the other CAs usually share."""
    having = [master for master in masters if master.read(_host_files.KUBERNETES_CHAIN)]
    chains = _parse_each(having, _host_files.KUBERNETES_CHAIN, _x509.read_bundle)
    return _select_common(chains.values()) if chains else []


def _find_pool_authority(masters: Sequence[MasterFiles], pool_masters: Sequence[MasterFiles]) -> Authority:
    signers = _parse_each(pool_masters, _host_files.POOL_SIGNER, lambda text: _x509.read_bundle(text)[0])
    bundles = _parse_each(masters, _host_files.KUBELET_CA, lambda text: _x509.read_bundle(text) if text else [])
    _require_agreement(f"a CA {_model.POOLS}", used=signers, accepted=bundles)
    host = max(signers, key=lambda name: signers[name].not_valid_before_utc)
    key = _parse_each(pool_masters, POOL_KEY, lambda text: _x509.read_private_key(text.encode()))[host]
    if not _x509.is_key_of(key, signers[host]):
        raise AuthorityError(f"{POOL_KEY} on {host} is damaged. {SET_ASIDE}")
    # The bundle also has the Kubernetes CA. The record says which are those of pools.
    recorded = {ca for master in masters for ca in read_pool_record(master).get("trusted", ())}
    common = [ca for ca in _select_common(bundles.values()) if _x509.fingerprint(ca) in recorded]
    return Authority([signers[host]], others=[ca for ca in common if ca != signers[host]], key=key)


def read_pool_record(master: MasterFiles) -> _pool_secrets.PoolSecretsRecord:
    return _pool_secrets.parse_record({"contents": dict(master.contents)})


def _find_signing_keys(masters: Sequence[MasterFiles]) -> tuple[list[_x509.PrivateKey], list[str]]:
    keys = _parse_each(masters, _host_files.SIGNING_KEY, lambda text: _x509.read_private_key(text.encode()))
    used = {host: _x509.hash_public_key(key.public_key()) for host, key in keys.items()}
    bundles = _parse_each(masters, _host_files.PUBLIC_KEYS, _split_public_keys)
    _require_agreement("a signing key", used=used, accepted={host: list(pems) for host, pems in bundles.items()})

    common = _select_common([list(pems) for pems in bundles.values()])
    in_use = [key_id for key_id in common if key_id in used.values()]
    by_id = {used[host]: key for host, key in keys.items()}
    # A later key was added by a rotation, and is lost. It has signed nothing.
    needed = common[: common.index(in_use[-1]) + 1]
    pems = bundles[masters[0].host]
    return [by_id[key_id] for key_id in reversed(in_use)], [pems[key_id] for key_id in needed]


def _split_public_keys(bundle: str) -> dict[str, str]:
    """Return each public key as PEM, by its ID."""
    pems = [f"{block.text}\n" for block in _pem.find_blocks(bundle, _pem.PUBLIC_KEY)]
    return {list_pem_ids(pem)[0]: pem for pem in pems}


def _find_encryption_keys(masters: Sequence[MasterFiles]) -> tuple[dict[str, str], dict[str, str]]:
    lists = _parse_each(masters, _host_files.ENCRYPTION_CONFIG, _parse_encryption_keys)
    _require_agreement("an encryption key", used={host: keys[0] for host, keys in lists.items()}, accepted=lists)
    every = [key for keys in lists.values() for key in keys]
    if len(dict(every)) != len(set(every)):
        raise AuthorityError(f"The masters disagree: they have different encryption keys of one name. {SET_ASIDE}")
    # One master must not be able to hide a key that Secrets need.
    needed = dict(key for key in every if 2 * every.count(key) >= len(masters))
    return needed, {name: secret for name, secret in every if name not in needed}


def _parse_encryption_keys(config: str) -> list[tuple[str, str]]:
    """Return the name and secret of each key in an EncryptionConfiguration. All its entries have the same."""
    providers = yaml.safe_load(config)["resources"][0]["providers"]
    [keys] = [provider["secretbox"]["keys"] for provider in providers if "secretbox" in provider]
    pairs = [(key["name"], key["secret"]) for key in keys]
    for name, secret in pairs:
        if not name.isprintable() or len(base64.b64decode(secret, validate=True)) != ENCRYPTION_KEY_BYTES:
            raise ValueError("not a key")
    if not pairs:
        raise ValueError("no key")
    return list(dict.fromkeys(pairs))
