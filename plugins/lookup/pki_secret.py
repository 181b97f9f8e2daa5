# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: pki_secret
short_description: Read a secret of the cluster on the control node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads secrets that the API servers need, so that they do not have to be stored in facts.
  - M(quorate.kubernetes.authorities) creates them.
  - In check mode, a placeholder is returned for a secret that does not exist yet.
options:
  _terms:
    description:
      - V(service_account_key) is the key that signs service account tokens, as PEM.
      - V(encryption_keys) is the list of keys that encrypt Secrets in etcd, each with C(name) and C(secret). The first one encrypts new data.
      - V(pool_authority_key) is the key with which the controller managers sign the certificates of the nodes of pools, as PEM.
      - V(upload_key) is the key with which etcd members encrypt the snapshots that they upload. It is empty if there is none yet.
    type: list
    elements: str
    choices: [service_account_key, encryption_keys, pool_authority_key, upload_key]
    required: true
  pki_directory:
    description:
      - Directory of the CAs on the control node.
    type: path
    required: true
  passphrase:
    description:
      - Decrypts the secrets if they are encrypted.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Read the key that signs tokens
  ansible.builtin.copy:
    content: "{{ lookup('quorate.kubernetes.pki_secret', 'service_account_key', pki_directory=pki_directory, passphrase=pki_passphrase) }}"
    dest: /etc/hello/signing.key
    mode: "0600"
  no_log: true

- name: Count the keys that encrypt Secrets
  ansible.builtin.debug:
    msg: "{{ lookup('quorate.kubernetes.pki_secret', 'encryption_keys', pki_directory=pki_directory) | length }}"
"""

RETURN = r"""
_raw:
  description:
    - One entry for each term.
    - For V(encryption_keys), C(lookup) returns the list of keys itself.
  type: list
  elements: raw
"""

import base64
from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common import _local
from ..plugin_utils._common._formats import _x509
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._state._pki import _authority, _snapshot_keys

TERMS = {
    "service_account_key": _authority.SIGNING_KEY,
    "encryption_keys": _authority.ENCRYPTION_KEYS,
    "pool_authority_key": "pools/ca.key",
    "upload_key": _authority.SNAPSHOT_KEYS,
}
# In check mode, templates need values before the secrets exist.
PLACEHOLDERS: dict[str, Any] = {
    "service_account_key": "not made yet",
    "pool_authority_key": "not made yet",
    "encryption_keys": [{"name": "not-made-yet", "secret": base64.b64encode(bytes(32)).decode()}],
}


class LookupModule(LookupBase):
    """Reads secrets of the cluster by name."""

    def run(self, terms: list[str], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(var_options=variables, direct=kwargs)
        store = _authority.AuthorityStore(self.get_option("pki_directory"), self.get_option("passphrase"))
        variables = variables or {}
        check_mode = bool(variables.get("ansible_check_mode")) or _journal.get_phase(variables) != _journal.APPLY
        return [self._read_secret(store, term, check_mode=check_mode) for term in terms]

    def _read_secret(self, store: _authority.AuthorityStore, term: str, *, check_mode: bool) -> Any:
        if term not in TERMS:
            raise AnsibleLookupError(f"There is no secret {term}. Choose among {', '.join(TERMS)}.")
        try:
            if term == "upload_key":
                generations = _snapshot_keys.read(store.directory, self.get_option("passphrase"))
                return generations[-1].members if generations else ""
            if check_mode and _local.read(store.path(TERMS[term])) is None:
                return PLACEHOLDERS[term]
            if term == "pool_authority_key":
                _certificate, key = store.load_signer("pools")
                return _x509.dump_private_key(key).decode()
            if term == "service_account_key":
                return store.read_service_account_key()
            return store.read_encryption_keys()
        except (_authority.AuthorityError, _x509.X509Error, _local.LocalError) as error:
            raise AnsibleLookupError(str(error)) from None
