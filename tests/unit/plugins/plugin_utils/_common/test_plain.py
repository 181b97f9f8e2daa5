"""Removal of the tags that Ansible attaches to data."""

from __future__ import annotations

import yaml
from ansible._internal._datatag._tags import VaultedValue
from ansible.parsing.yaml.dumper import AnsibleDumper

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._plain import to_plain


def test_decrypted_value_is_dumped_without_its_vault_tag() -> None:
    value = {"a": [VaultedValue(ciphertext="$ANSIBLE_VAULT;1.1;AES256\n00").tag("secret"), 1, True, None]}
    assert "vault" in yaml.dump(value, Dumper=AnsibleDumper)
    assert yaml.dump(to_plain(value), Dumper=AnsibleDumper, default_flow_style=True) == "{a: [secret, 1, true, null]}\n"
