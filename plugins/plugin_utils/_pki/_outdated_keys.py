# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out that pki_directory is a copy from before a rotation, or from the middle of one.

A run with it would bring back keys and CAs that were dropped, and could make Secrets unreadable. C(refuse_foreign) notices only newer CAs.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _host_files, _rotation, _x509

Observation = Mapping[str, Any]

BUNDLES = {"kubernetes": _host_files.KUBERNETES_CA, "etcd": _host_files.ETCD_CA, "front_proxy": _host_files.FRONT_PROXY_CA}


def refuse(store: _authority.AuthorityStore, masters: Mapping[str, Observation]) -> None:
    """Fail if all running masters are ahead of the directory. If only some differ, they are the outdated ones, and the run repairs them."""
    installed = {name: one for name, one in masters.items() if _digest_on_host(one, _host_files.SIGNING_KEY)}
    if not installed:
        return
    keys = [store.read_key(name) for name in (_authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY)]
    signing = [_digest(_x509.private_pem(key).decode()) for key in keys if key]
    encrypting = [key["name"] for key in (*store.encryption_entries(), *store.encryption_entries(_authority.FORMER_ENCRYPTION_KEYS))]
    found = [list(_ahead(store, one, signing=signing, encrypting=encrypting)) for one in installed.values()]
    if all(found):
        raise _authority.AuthorityError(
            f"Nothing was changed. {store.directory} is older than the cluster: on {', '.join(installed)}, {' and '.join(found[0])}. Bring back "
            "the folder as the last rotation has left it, or from the newest archive of the playbook backup. If --limit leaves out masters, run "
            "without it. To go back to these keys on purpose, restore a snapshot of their time."
        )


def _ahead(
    store: _authority.AuthorityStore, master: Observation, *, signing: Collection[str], encrypting: Collection[str]
) -> Iterator[str]:
    """What a master has that is newer. C(signing) and C(encrypting) are the digests and names of the keys that the directory knows."""
    digest = _digest_on_host(master, _host_files.SIGNING_KEY)
    # If the two copies on a master differ, one of them is only damaged.
    if digest not in signing and digest == _digest_on_host(master, _host_files.CONTROLLER_SIGNING_KEY):
        yield "another key signs tokens"
    names = ((master.get("components") or {}).get(_host_files.API_SERVER) or {}).get("named_keys")
    if names and names[0] not in encrypting:
        yield "another key encrypts Secrets"
    for name, stage in _rotation.unfinished(store).items():
        if stage == _rotation.USE and _has_dropped(store, master, name):
            yield f"the rotation of {name} is finished"


def _has_dropped(store: _authority.AuthorityStore, master: Observation, name: str) -> bool:
    """Whether a master accepts only the new CA or key, while the directory accepts the old one too."""
    if name in BUNDLES:
        former = store.certificates(f"{name}/{_authority.FORMER}")
        path, wanted = BUNDLES[name], store.trusted(name)
        dropped = _x509.bundle_pem([entry for entry in store.trusted_certificates(name) if entry not in former])
    elif name == _rotation.SERVICE_ACCOUNT and (key := store.read_key(_authority.SIGNING_KEY)):
        path, wanted, dropped = _host_files.PUBLIC_KEYS, store.service_account_trusted(), _x509.public_pem(key.public_key())
    else:
        return False
    return dropped != wanted and _digest_on_host(master, path) == _digest(dropped)


def _digest_on_host(observation: Observation, path: str) -> str:
    return str(((observation.get("files") or {}).get(path) or {}).get("digest", ""))


def _digest(content: str) -> str:
    return hashlib.sha256(content.encode()).hexdigest()
