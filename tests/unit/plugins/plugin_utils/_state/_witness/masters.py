"""What masters say that have got the CAs and keys of a directory."""

from __future__ import annotations

import datetime
import hashlib

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _pool_secrets,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _host_report, _pki_summary

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
POOLS = {"web": {"token_version": 2}}
KEY = _x509.make_key("ecdsa-p256").public_key()
AS_EXPECTED = {"is_current": True, "others": []}


def make(folder, *, pools=True):
    store = _authority.AuthorityStore(str(folder))
    _authority_apply.AuthorityMaker(store, SETTINGS, pools=pools).carry_out()
    return store


def keys(folder):
    return _pki_summary.summarize(_authority.AuthorityStore(str(folder)))


def answer(folder, **changes):
    """The result of the module on a healthy master."""
    store = _authority.AuthorityStore(str(folder))
    bundles = {name: store.read_trusted(name) for name in _host_report.CERTIFICATES} | {
        "service_account": store.read_service_account_public_keys()
    }
    contents = {_host_report.BUNDLES[name]: bundle for name, bundle in bundles.items()}
    for name, path in _host_report.CERTIFICATES.items():
        contents[path] = store.sign(name, _x509.Subject("master"), public_key=KEY, life=datetime.timedelta(days=1))
    return {
        "components": ["etcd", "kube-apiserver"],
        "contents": {
            **contents,
            _pool_secrets.RECORD: _pool_secrets.render_record(store, POOLS) if store.exists("pools") else "",
        },
        "digests": dict.fromkeys(
            _host_report.SIGNING_KEYS, hashlib.sha256(store.read_service_account_key().encode()).hexdigest()
        ),
        "encryption_keys": [key["name"] for key in store.read_encryption_keys()],
        "members": AS_EXPECTED,
        "masters": AS_EXPECTED,
        "endpoints": [],
        "nodes": [],
        **changes,
    }


def masters(folder, names=("m1", "m2", "m3"), **changes):
    said = answer(folder, **changes)
    return [_host_report.parse(name, said) for name in names]
