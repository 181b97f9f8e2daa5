"""Repair of real members whose CA was replaced on disk while they kept running."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)

from .harness import NEWER, OLDER, Cluster, Host, continuous_writes, wait_until

NAMES = ("m1", "m2", "m3")
SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")


class Pki:
    """The CAs of the collection, installed as the certificates of a test cluster."""

    def __init__(self, directory: Path, cluster: Cluster) -> None:
        self._store = _authority.AuthorityStore(str(directory))
        self._cluster = cluster
        _authority_apply.AuthorityMaker(self._store, SETTINGS).carry_out()
        self._rotation = _rotation.Rotation(self._store, SETTINGS)
        self._keys = {name: _x509.make_key("ecdsa-p256") for name in (*NAMES, "operator")}
        self._addresses = {name: (cluster.host(name).address, "127.0.0.1") for name in NAMES}
        for name, key in self._keys.items():
            (cluster.authority.folder / f"{name}.key").write_bytes(_x509.dump_private_key(key))
        self._install()

    def rotate(self, *stages: str) -> None:
        for stage in stages:
            assert self._rotation.carry_out(["etcd"], stage)
            self._install()

    def repair(self) -> None:
        step = self._rotation.plan_repair("etcd", self._store.read_certificates("etcd/former.crt")[0])
        assert step
        step.do()
        self._install()

    def _install(self) -> None:
        files = {"ca": self._store.read_trusted("etcd")}
        for name, key in self._keys.items():
            subject = _x509.Subject(name, addresses=self._addresses.get(name, ()), usages=("server", "client"))
            files[name] = self._store.sign(
                "etcd", subject, public_key=key.public_key(), life=datetime.timedelta(days=1)
            )
        for name, content in files.items():
            new = self._cluster.authority.folder / "new"
            new.write_text(content, encoding="ascii")
            new.replace(new.with_name(f"{name}.crt"))


def ahead(cluster: Cluster, folder: Path, *, version: str = NEWER) -> tuple[Pki, list[Host]]:
    """A cluster with one key, after all stages of a rotation and without a restart."""
    for name in NAMES:
        cluster.host(name, version=version)
    pki = Pki(folder / "authorities", cluster)
    hosts = cluster.bootstrap(*NAMES)
    cluster.etcdctl("put", "before", "kept")
    pki.rotate(*_rotation.STAGES)
    return pki, hosts


def restart_in_turn(cluster: Cluster, hosts: list[Host]) -> None:
    """Restart members with the checks of the playbooks."""
    for host in hosts:
        allowed = cluster.module(
            "etcd_quorum", action="restart", name=host.name, via=host, transfer_leadership=True, wait=60
        )
        assert allowed["allowed"], allowed
        host.stop()
        host.start()
        confirmed = cluster.module("etcd_quorum", action="confirm", name=host.name, via=host, wait=60)
        assert confirmed["allowed"], confirmed


def assert_repaired(cluster: Cluster, pki: Pki) -> None:
    pki.rotate("drop")
    assert [member["healthy"] for member in cluster.module("etcd_info")["members"]] == [True] * 3
    assert cluster.etcdctl("get", "before", "--print-value-only").strip() == "kept"


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_members_restart_one_at_a_time_and_lose_no_write(cluster: Cluster, tmp_path: Path, version: str) -> None:
    pki, hosts = ahead(cluster, tmp_path, version=version)
    refused = cluster.module("etcd_quorum", action="restart", name="m1", wait=0)
    assert refused["failed"]
    assert "run the playbook rotate_ca" in refused["msg"]
    pki.repair()
    with continuous_writes(cluster):
        restart_in_turn(cluster, hosts)
    assert_repaired(cluster, pki)


def test_no_member_is_restarted_while_another_is_down(cluster: Cluster, tmp_path: Path) -> None:
    pki, hosts = ahead(cluster, tmp_path)
    hosts[2].stop()
    pki.repair()
    wait_until(lambda: cluster.is_ready(hosts[0]) and cluster.is_ready(hosts[1]), "the other two have a quorum")
    refused = cluster.module("etcd_quorum", action="restart", name="m1", wait=0)
    assert refused["failed"]
    assert (refused["counts"]["healthy"], refused["counts"]["healthy_after"]) == (2, 1)
    hosts[2].start()
    restart_in_turn(cluster, hosts[:2])
    assert_repaired(cluster, pki)


def test_member_that_was_restarted_too_early_is_accepted_again(cluster: Cluster, tmp_path: Path) -> None:
    pki, hosts = ahead(cluster, tmp_path)
    hosts[0].stop()
    hosts[0].start()
    wait_until(lambda: "unknown authority" in hosts[1].log, "the others reject the restarted member")
    pki.repair()
    restart_in_turn(cluster, hosts[1:])
    assert_repaired(cluster, pki)


def test_members_that_are_down_are_no_reason_to_rotate(cluster: Cluster) -> None:
    for host in cluster.bootstrap(*NAMES):
        host.stop()
    assert "rotate_ca" not in cluster.module("etcd_quorum", action="restart", name="m1", wait=0)["msg"]
