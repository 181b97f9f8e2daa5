# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the keys of a kubeadm cluster into pki_directory.

The next run would create whatever a partial import lacks. So the directory is filled under another name, and then renamed.
"""

from __future__ import annotations

import dataclasses
import os
import shutil
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _answer,
    _keys,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _scale,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

STAGING = ".importing"


@dataclasses.dataclass(frozen=True, repr=False)
class Keys:
    """The certificates and the private keys by their names in pki_directory, and the encryption keys."""

    certificates: Mapping[str, str]
    private: Mapping[str, _x509.PrivateKey]
    encryption: Sequence[Mapping[str, str]]


def verified(files: Mapping[str, str], answer: Mapping[str, Any]) -> Keys:
    """The keys in the files of a master. They must fit its answer to the survey, on which all masters have agreed."""
    certificates, private = {}, {_authority.SIGNING_KEY: _x509.read_private_key(files[_survey_model.TOKEN_KEY].encode())}
    public = _x509.public_pem(private[_authority.SIGNING_KEY].public_key())
    fits = {_survey_model.TOKEN_KEY: public.split() == answer["public"][_survey_model.TOKEN_PUBLIC_KEY].split()}
    for authority, name in _survey_model.AUTHORITIES.items():
        bundle, key = _x509.read_bundle(answer["public"][f"{name}.crt"]), _x509.read_private_key(files[f"{name}.key"].encode())
        certificates[f"{authority}/{_authority.CERTIFICATE}"], private[f"{authority}/{_authority.KEY}"] = _x509.bundle_pem(bundle), key
        fits[f"{name}.key"] = _x509.public_digest(key.public_key()) == _x509.public_digest(bundle[0].public_key())
    encryption = _keys.secretbox_keys(_answer.document(files[_survey_model.ENCRYPTION], "The EncryptionConfiguration"))
    surveyed = _keys.secretbox_keys(answer["pods"][API_SERVER]["files"].get(_survey_model.ENCRYPTION))
    fits["the encryption keys"] = [{"name": one["name"], "digest": _answer.key_digest(one["secret"])} for one in encryption] == surveyed
    if wrong := [name for name, holds in fits.items() if not holds]:
        raise _authority.AuthorityError(
            f"The master has keys that the cluster does not use: {', '.join(wrong)}. Nothing was imported. Copy them from another master."
        )
    return Keys(certificates, private, encryption)


def is_imported(store: _authority.AuthorityStore, keys: Keys) -> bool:
    """False if the directory is missing or empty. Raises if it has anything but these keys."""
    if not (os.path.exists(store.directory) and os.listdir(store.directory)):
        return False
    other = [name for name, text in keys.certificates.items() if _x509.bundle_pem(store.certificates(name)) != text]
    for name, key in keys.private.items():
        stored = store.read_key(name)
        if stored is None or _x509.public_digest(stored.public_key()) != _x509.public_digest(key.public_key()):
            other.append(name)
    if store.read(_authority.ENCRYPTION_KEYS) is None or (keys.encryption and store.encryption_keys() != keys.encryption):
        other.append(_authority.ENCRYPTION_KEYS)
    if other:
        raise _authority.AuthorityError(
            f"{store.directory} is not empty, and its {other[0]} is missing or not that of this cluster. Nothing was changed. "
            "The directory may belong to another cluster: move it away, or choose another pki_directory."
        )
    return True


def scale(topology: Topology) -> _scale.Scale:
    """Of the defaults of new clusters, an adopted one gets those that its workloads cannot notice."""
    size, without_pools = topology["scale"]["size"], topology["scale"]["without_pools"]
    return _scale.Scale(size, without_pools, snapshots=True, local_etcd=True, pool_checks=True, dns_port=_scale.DNS_PORT)


def write(directory: str, keys: Keys, *, passphrase: str, record: _scale.Scale) -> None:
    target, default = os.path.realpath(directory), _expressions.known().default
    store = _authority.AuthorityStore(target + STAGING, passphrase)
    maker = _authority_apply.AuthorityMaker(
        store, _authority_apply.Settings(passphrase, default("pki_authority_days"), default("pki_key_type"))
    )
    # A killed run has left it. The masters still have all its keys.
    shutil.rmtree(store.directory, ignore_errors=True)
    try:
        _local.make_private_directory(store.directory)
        for name in (*keys.private, _authority.ENCRYPTION_KEYS):
            _local.make_private_directory(os.path.dirname(store.path(name)))
        for name, text in keys.certificates.items():
            maker.write(name, text.encode())
        for name, key in keys.private.items():
            maker.write(name, _x509.private_pem(key, passphrase))
        if keys.encryption:
            # The key that encrypts has to be the newest, or a rotation would switch to another one.
            now = int(time.time())
            maker.write_encryption_keys([{**one, "created": now - age} for age, one in enumerate(keys.encryption)])
        maker.write(_scale.FILE, _scale.render(record))
        maker.carry_out()
        maker.check()
        if problem := next(store.problems(), ""):
            raise _authority.AuthorityError(problem)
        os.rename(store.directory, target)
        _files.sync_directory(os.path.dirname(target))
    except OSError as error:
        raise _local.LocalError(f"Importing the keys into {target} failed: {error.strerror}. It must not be a mount point.") from error
    finally:
        shutil.rmtree(store.directory, ignore_errors=True)
