"""Turn the encryption of Secrets off, and on again."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.etcd import encryption_keys_in_use
from tests.cluster.playbook import assert_ok, run_playbook

pytestmark = [pytest.mark.usefixtures("healthy_cluster"), pytest.mark.release]


def apply_encryption(inventory: Path, *, is_on: bool) -> None:
    setting = f"--extra-vars={json.dumps({'masters_encryption': is_on})}"
    assert_ok(run_playbook("site", setting, inventory=inventory))
    assert_ok(run_playbook("rotate_keys", setting, "--extra-vars=rotate_only=encryption", inventory=inventory))


def test_stored_secret_is_decrypted_and_encrypted_again(
    inventory: Path, kubectl: Callable[..., str], etcdctl: Callable[..., str]
) -> None:
    kubectl("create", "secret", "generic", "kept", "--from-literal=a=kept")
    apply_encryption(inventory, is_on=False)
    assert encryption_keys_in_use(etcdctl, "m1") == set()
    apply_encryption(inventory, is_on=True)
    assert len(encryption_keys_in_use(etcdctl, "m1")) == 1
    assert json.loads(kubectl("get", "secret", "kept", "--output=json"))["data"] == {"a": "a2VwdA=="}
    kubectl("delete", "secret", "kept")
