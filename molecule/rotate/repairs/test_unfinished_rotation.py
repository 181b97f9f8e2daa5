"""Repair a cluster after a rotation that has passed all its stages without restarting anything."""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from tests.cluster.etcd import cluster_id, member_ids
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, environment, run_playbook

pytestmark = [pytest.mark.usefixtures("healthy_cluster"), pytest.mark.release]

CA_NAMES = ("kubernetes", "etcd", "front_proxy")


def rotate_without_restarts(inventory: Path, copy: Path) -> None:
    shutil.copytree(inventory / "pki", copy)
    settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    rotation = _rotation.Rotation(_authority.AuthorityStore(str(copy)), settings)
    for stage in _rotation.STAGES:
        rotation.carry_out(CA_NAMES, stage)
    rotation.end(CA_NAMES)
    command = [
        "ansible-playbook",
        f"--inventory={inventory}",
        f"--extra-vars=rotated_pki={copy}",
        str(Path(__file__).with_name("install_certificates.yml")),
    ]
    done = subprocess.run(
        command, env=environment(), stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr


def ca_files(inventory: Path) -> Mapping[str, bytes]:
    return {
        f"{name}/{file}": (inventory / "pki" / name / file).read_bytes()
        for name in CA_NAMES[:2]
        for file in ("ca.crt", "trusted.crt")
    }


def test_cluster_whose_certificates_are_ahead_of_etcd_is_repaired(
    inventory: Path, hosts: Mapping[str, Host], kubectl: Callable[..., str], etcdctl: Callable[..., str], tmp_path: Path
) -> None:
    kubectl("create", "secret", "generic", "before-repair", "--from-literal=a=kept")
    members = (cluster_id(etcdctl, "m1"), member_ids(etcdctl, "m1"))
    rotate_without_restarts(inventory, tmp_path / "pki")
    new_cas = ca_files(inventory)
    with pytest.raises(AssertionError):
        etcdctl("m1", "endpoint", "health", "--command-timeout=3s")
    status = run_playbook("status", inventory=inventory).flat_output
    assert "a rotation has replaced the CA etcd without restarting etcd on m1, m2, m3" in status
    assert "quorate.kubernetes.rotate_ca" in status

    assert_ok(run_playbook("rotate_ca", "--extra-vars=rotate_ignore_outdated_clients=true", inventory=inventory))

    assert ca_files(inventory) == new_cas
    assert not (inventory / "pki/rotation.json").exists()
    assert run_command(hosts["m2"], "cat /etc/etcd/pki/server.crt").count("BEGIN CERTIFICATE") == 1
    assert (cluster_id(etcdctl, "m1"), member_ids(etcdctl, "m1")) == members
    assert json.loads(kubectl("get", "secret", "before-repair", "--output=json"))["data"] == {"a": "a2VwdA=="}
    kubectl("delete", "secret", "before-repair")
    kubectl("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=10s")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
