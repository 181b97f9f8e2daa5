"""The data of containerd and of etcd move to other directories."""

from __future__ import annotations

import pytest

from tests.cluster.etcd import endpoint_status
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook, smoke_test_results

pytestmark = pytest.mark.usefixtures("healthy_cluster")


@pytest.fixture
def second_disk(hosts, inventory):
    """A tmpfs stands for it, because overlayfs does not work on the root of a container."""
    run_command(hosts["w2"], "mkdir /data && mount -t tmpfs disk /data")
    yield
    assert_ok(run_playbook("site", "--limit=w2", "--extra-vars=container_runtime_rebuild=w2", inventory=inventory))
    run_command(hosts["w2"], "umount /data && rm -r /data /var/lib/containerd/*.backup-*")


@pytest.mark.usefixtures("second_disk")
def test_pods_run_from_the_new_directory_of_containerd(editing_reader, hosts):
    # The variable of the host replaces that of the lab, which containers need.
    of_lab = "plugins: {io.containerd.cri.v1.runtime: {restrict_oom_score_adj: true}}"
    editing_reader.replacing({"{root: ": f"{{{of_lab}, root: "}).follow("move-runtime-data")
    smoke_test = editing_reader.follow("smoke-test")
    assert set(smoke_test_results(smoke_test)) == {"passed"}
    assert run_command(hosts["w2"], "ls /data/containerd/io.containerd.snapshotter.v1.*/snapshots").split()
    assert run_command(hosts["w2"], "ls -d /var/lib/containerd/containerd.backup-*")


def test_member_keeps_its_identity_in_the_new_directory(editing_reader, hosts, etcdctl, inventory):
    before = endpoint_status(etcdctl, "m3")["header"]["member_id"]
    editing_reader.follow_on(hosts["m3"], "move-etcd-data")
    try:
        editing_reader.follow("use-etcd-data")
        assert endpoint_status(etcdctl, "m3")["header"]["member_id"] == before
        assert "/srv/etcd/member/snap/db" in run_command(hosts["m3"], "ls -l /proc/$(pidof etcd)/fd")
    finally:
        run_command(hosts["m3"], "systemctl stop etcd && mv -T /srv/etcd /var/lib/etcd")
        assert_ok(run_playbook("site", inventory=inventory))


def test_member_keeps_its_identity_with_the_log_in_another_directory(editing_reader, hosts, etcdctl, inventory):
    before = endpoint_status(etcdctl, "m3")["header"]["member_id"]
    editing_reader.follow_on(hosts["m3"], "move-etcd-log")
    try:
        editing_reader.follow("use-etcd-log")
        assert endpoint_status(etcdctl, "m3")["header"]["member_id"] == before
        assert "/srv/etcd-log/wal/" in run_command(hosts["m3"], "ls -l /proc/$(pidof etcd)/fd")
    finally:
        run_command(hosts["m3"], "systemctl stop etcd && mv -T /srv/etcd-log/wal /var/lib/etcd/member/wal")
        assert_ok(run_playbook("site", inventory=inventory))
