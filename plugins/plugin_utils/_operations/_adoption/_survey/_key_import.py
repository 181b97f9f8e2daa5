# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the keys of a kubeadm cluster into pki_directory."""

from __future__ import annotations

import dataclasses
import os
import time
from collections.abc import Mapping, Sequence
from typing import Any

from .....module_utils._adoption import _survey_model
from .....module_utils._adoption._survey_model import API_SERVER
from ...._common import _local
from ...._common._facts._cluster_topology import Topology
from ...._common._formats import _x509
from ...._settings._sizes import _initial_defaults
from ...._settings._variables import _expressions
from ...._state._pki import _authority, _authority_apply, _staging
from . import _answer, _keys


@dataclasses.dataclass(frozen=True, repr=False)
class ClusterKeys:
    """The certificates and the private keys by their names in pki_directory, and the encryption keys."""

    certificates: Mapping[str, str]
    private: Mapping[str, _x509.PrivateKey]
    encryption: Sequence[Mapping[str, str]]


def load_keys(files: Mapping[str, str], answer: Mapping[str, Any]) -> ClusterKeys:
    """Parse the key files of a master. They must match its answer to the survey, on which all masters have agreed."""
    mismatches = []
    signing_key = _x509.read_private_key(files[_survey_model.TOKEN_KEY].encode())
    public_key = _x509.dump_public_key(signing_key.public_key())
    if public_key.split() != answer["public"][_survey_model.TOKEN_PUBLIC_KEY].split():
        mismatches.append(_survey_model.TOKEN_KEY)

    certificates = {}
    private_keys = {_authority.SIGNING_KEY: signing_key}
    for ca, kubeadm_name in _survey_model.AUTHORITIES.items():
        bundle = _x509.read_bundle(answer["public"][f"{kubeadm_name}.crt"])
        ca_key = _x509.read_private_key(files[f"{kubeadm_name}.key"].encode())
        certificates[f"{ca}/{_authority.CERTIFICATE}"] = _x509.dump_bundle(bundle)
        private_keys[f"{ca}/{_authority.KEY}"] = ca_key
        if _x509.hash_public_key(ca_key.public_key()) != _x509.hash_public_key(bundle[0].public_key()):
            mismatches.append(f"{kubeadm_name}.key")

    config = _answer.parse_document(files[_survey_model.ENCRYPTION], "The EncryptionConfiguration")
    encryption_keys = _keys.get_secretbox_keys(config)
    surveyed_digests = _keys.get_secretbox_keys(answer["pods"][API_SERVER]["files"].get(_survey_model.ENCRYPTION))
    digests = [{"name": key["name"], "digest": _answer.hash_encryption_key(key["secret"])} for key in encryption_keys]
    if digests != surveyed_digests:
        mismatches.append("the encryption keys")

    if mismatches:
        raise _authority.AuthorityError(
            f"The master has keys that the cluster does not use: {', '.join(mismatches)}. "
            "Nothing was imported. Copy them from another master."
        )
    return ClusterKeys(certificates, private_keys, encryption_keys)


def is_imported(store: _authority.AuthorityStore, keys: ClusterKeys) -> bool:
    """Tell whether the store has these keys. Raise C(AuthorityError) if it lacks one of them but is not empty."""
    if not os.path.exists(store.directory) or not os.listdir(store.directory):
        return False
    mismatches = []
    for name, pem in keys.certificates.items():
        if _x509.dump_bundle(store.read_certificates(name)) != pem:
            mismatches.append(name)
    for name, key in keys.private.items():
        stored = store.read_key(name)
        if stored is None or _x509.hash_public_key(stored.public_key()) != _x509.hash_public_key(key.public_key()):
            mismatches.append(name)
    lacks_encryption_keys = store.read(_authority.ENCRYPTION_KEYS) is None
    if lacks_encryption_keys or (keys.encryption and store.read_encryption_keys() != keys.encryption):
        mismatches.append(_authority.ENCRYPTION_KEYS)
    if mismatches:
        raise _authority.AuthorityError(
            f"{store.directory} is not empty, and its {mismatches[0]} is missing or not that of this cluster. "
            "Nothing was changed. "
            "The directory may belong to another cluster: move it away, or choose another pki_directory."
        )
    return True


def build_initial_defaults(topology: Topology) -> _initial_defaults.InitialDefaults:
    """Give an adopted cluster those defaults of new clusters that its workloads cannot notice."""
    scale = topology["scale"]
    return _initial_defaults.InitialDefaults(
        scale["size"],
        scale["without_pools"],
        pool_checks=True,
        dns_port=_initial_defaults.DNS_PORT,
    )


def write(directory: str, keys: ClusterKeys, *, passphrase: str, record: _initial_defaults.InitialDefaults) -> None:
    """Create a complete pki_directory with these keys, or leave it as it is."""
    with _staging.create_store(directory, passphrase) as store:
        _fill_store(store, keys, passphrase=passphrase, record=record)


def _fill_store(
    store: _authority.AuthorityStore, keys: ClusterKeys, *, passphrase: str, record: _initial_defaults.InitialDefaults
) -> None:
    """Write the keys into a new store, create what kubeadm does not have, and check the result."""
    known = _expressions.load_declared_variables()
    settings = _authority_apply.AuthoritySettings(
        passphrase, known.get_default("pki_authority_days"), known.get_default("pki_key_type")
    )
    maker = _authority_apply.AuthorityMaker(store, settings)

    for name in (*keys.private, _authority.ENCRYPTION_KEYS):
        _local.make_private_directory(os.path.dirname(store.path(name)))
    for name, pem in keys.certificates.items():
        maker.write(name, pem.encode())
    for name, private_key in keys.private.items():
        maker.write(name, _x509.dump_private_key(private_key, passphrase))
    if keys.encryption:
        # The key that encrypts has to be the newest, or a rotation would switch to another one.
        now = int(time.time())
        maker.write_encryption_keys([{**key, "created": now - age} for age, key in enumerate(keys.encryption)])
    maker.write(_initial_defaults.FILE, _initial_defaults.render(record))

    maker.carry_out()
    maker.check()
