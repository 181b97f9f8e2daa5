"""Replace CAs whose keys are lost."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import pytest

from tests.cluster.api import connect
from tests.cluster.playbook import assert_ok, run_playbook

pytestmark = [pytest.mark.usefixtures("healthy_cluster"), pytest.mark.release]

WITHOUT_KEY = ("etcd", "front_proxy")


def read_ca_certificates(inventory: Path) -> Mapping[str, bytes]:
    return {path.parent.name: path.read_bytes() for path in (inventory / "pki").glob("*/ca.crt")}


def test_only_the_cas_without_keys_are_replaced(inventory: Path) -> None:
    before = read_ca_certificates(inventory)
    for name in WITHOUT_KEY:
        (inventory / f"pki/{name}/ca.key").unlink()
    assert_ok(run_playbook("rotate_ca", f"--extra-vars=rotate_only={','.join(WITHOUT_KEY)}", inventory=inventory))
    after = read_ca_certificates(inventory)
    assert {ca for ca in before if before[ca] != after[ca]} == set(WITHOUT_KEY)
    assert connect(inventory / "admin.kubeconfig").get("/api/v1/nodes")
