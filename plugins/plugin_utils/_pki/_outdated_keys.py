# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out that pki_directory is a copy from before a rotation, or from the middle of one.

A run with it would bring back keys and CAs that were dropped, and could make Secrets unreadable. C(refuse_foreign) notices only newer CAs.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _host_files, _rotation, _x509

Observation = Mapping[str, Any]

BUNDLES = {"kubernetes": _host_files.KUBERNETES_CA, "etcd": _host_files.ETCD_CA, "front_proxy": _host_files.FRONT_PROXY_CA}


def refuse(store: _authority.AuthorityStore, masters: Mapping[str, Observation]) -> None:
    """Fail if all running masters are ahead of the directory. If only some differ, they are the outdated ones, and the run repairs them.

    Missing files prove nothing here. The module authorities reports them.
    """
    installed = {name: one for name, one in masters.items() if _digest_on_host(one, _host_files.SIGNING_KEY)}
    if not installed:
        return
    stages = _rotation.unfinished(store)
    dropped = {name: found for name, stage in stages.items() if stage != _rotation.DROP and (found := _after_the_drop(store, name))}
    signing = _newer_signing_keys(store, installed.values())
    encrypting = _newer_encryption_keys(store, installed.values(), adding=stages.get(_rotation.ENCRYPTION) == _rotation.ADD)

    def ahead(master: Observation) -> Iterator[str]:
        if _signing_key(master) in signing:
            yield "another key signs tokens"
        if _encryption_key(master) in encrypting:
            yield "another key encrypts Secrets"
        for name, (path, content) in dropped.items():
            if _digest_on_host(master, path) == _digest(content):
                yield f"the rotation of {name} is finished"

    reasons = [list(ahead(one)) for one in installed.values()]
    if all(reasons):
        raise _authority.AuthorityError(
            f"Nothing was changed. {store.directory} is older than the cluster: on {', '.join(installed)}, {' and '.join(reasons[0])}. Bring back "
            "the folder as the last rotation has left it, or from the newest archive of the playbook backup. If --limit leaves out masters, run "
            "without it. To go back to these keys on purpose, restore a snapshot of their time."
        )


def refuse_earlier_stage(store: _authority.AuthorityStore, recorded: Mapping[str, Mapping[str, str]], *, record: str) -> None:
    """Fail if the cluster has recorded a stage of a rotation that the directory has not reached. Hosts may not show it yet."""
    own = _rotation.progress(store) if recorded else {}
    for name, one in recorded.items():
        only_added = one["stage"] != _rotation.ADD and own.get(name) == {**one, "stage": _rotation.ADD}
        if only_added or one["new"] not in _rotation.identities(store, name):
            raise _authority.AuthorityError(
                f"Nothing was changed. {store.directory} is older than the cluster: the rotation of {name} is at the stage {one['stage']}. "
                f"Bring back the folder as that rotation has left it. If it is lost, delete {record} on all masters and members of etcd."
            )


def _newer_signing_keys(store: _authority.AuthorityStore, masters: Iterable[Observation]) -> set[str]:
    """Digests of the keys on masters with which the directory has never signed. The former key is read only if needed, because it may be damaged."""
    found = set(filter(None, map(_signing_key, masters))) if store.read(_authority.SIGNING_KEY) else set()
    for name in (_authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY):
        if found and (key := store.read_key(name)):
            found.discard(_digest(_x509.private_pem(key).decode()))
    return found


def _newer_encryption_keys(store: _authority.AuthorityStore, masters: Iterable[Observation], *, adding: bool) -> set[str]:
    """Names of the keys on masters with which the directory has never encrypted. After the stage C(add) it knows the new key, but does not use it."""
    found = set(filter(None, map(_encryption_key, masters))) if store.read(_authority.ENCRYPTION_KEYS) else set()
    if found:
        found -= {key["name"] for key in store.encryption_entries()[: 1 if adding else None]}
    if found:
        found -= {key["name"] for key in store.encryption_entries(_authority.FORMER_ENCRYPTION_KEYS)}
    return found


def _after_the_drop(store: _authority.AuthorityStore, name: str) -> Optional[tuple[str, str]]:
    """Path and content of the file with which a master accepts only the new CA or key. None if the directory accepts no other one either."""
    if name in BUNDLES:
        signing = store.certificates(f"{name}/{_authority.CERTIFICATE}")[:1]
        new = store.certificates(f"{name}/{_authority.NEXT_CERTIFICATE}")[:1] or signing
        old = [*signing, *store.certificates(f"{name}/{_authority.FORMER}")]
        further = [entry for entry in store.trusted_certificates(name) if entry not in (*new, *old)]
        path, wanted, dropped = BUNDLES[name], store.trusted(name), _x509.bundle_pem([*new, *further])
    elif name == _rotation.SERVICE_ACCOUNT and (
        key := store.read_key(_authority.NEXT_SIGNING_KEY) or store.read_key(_authority.SIGNING_KEY)
    ):
        path, wanted, dropped = _host_files.PUBLIC_KEYS, store.service_account_trusted(), _x509.public_pem(key.public_key())
    else:
        return None
    return None if dropped == wanted else (path, dropped)


def _signing_key(master: Observation) -> str:
    """Digest of the key that signs tokens. Empty if the two copies on a master differ, because one of them is only damaged."""
    digest = _digest_on_host(master, _host_files.SIGNING_KEY)
    return digest if digest == _digest_on_host(master, _host_files.CONTROLLER_SIGNING_KEY) else ""


def _encryption_key(master: Observation) -> str:
    names = ((master.get("components") or {}).get(_host_files.API_SERVER) or {}).get("named_keys")
    return str(names[0]) if names else ""


def _digest_on_host(observation: Observation, path: str) -> str:
    return str(((observation.get("files") or {}).get(path) or {}).get("digest", ""))


def _digest(content: str) -> str:
    return hashlib.sha256(content.encode()).hexdigest()
