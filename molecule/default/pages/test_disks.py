"""The data of containerd and of etcd move to other directories."""

from __future__ import annotations

import pytest

from tests.cluster.etcd import endpoint_status
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook, smoke_test_results
from tests.manual.reader import PLAYBOOK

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
    smoke_test = editing_reader.type(f"{PLAYBOOK}smoke_test --limit w2")
    assert "passed   Pods start" in smoke_test.output, smoke_test.last_lines
    # Some checks need a second node.
    assert set(smoke_test_results(smoke_test)) - {"skipped"} == {"passed"}
    assert run_command(hosts["w2"], "ls /data/containerd/io.containerd.snapshotter.v1.*/snapshots").split()
    assert run_command(hosts["w2"], "ls -d /var/lib/containerd/containerd.backup-*")


def test_member_keeps_its_identity_when_its_data_or_its_log_moves(editing_reader, hosts, etcdctl, inventory):
    host, before = hosts["m3"], endpoint_status(etcdctl, "m3")["header"]["member_id"]

    def assert_member_uses(path):
        assert endpoint_status(etcdctl, "m3")["header"]["member_id"] == before
        assert path in run_command(host, "ls -l /proc/$(pidof etcd)/fd")

    try:
        editing_reader.follow_on(host, "move-etcd-data")
        try:
            editing_reader.follow("use-etcd-data")
            assert_member_uses("/srv/etcd/member/snap/db")
        finally:
            run_command(host, "systemctl stop etcd && mv -T /srv/etcd /var/lib/etcd")

        editing_reader.follow_on(host, "move-etcd-log")
        try:
            # This replaces the variables of the host, so the run also takes the data directory back.
            editing_reader.follow("use-etcd-log")
            assert_member_uses("/srv/etcd-log/wal/")
        finally:
            run_command(host, "systemctl stop etcd && mv -T /srv/etcd-log/wal /var/lib/etcd/member/wal")
    finally:
        assert_ok(run_playbook("site", inventory=inventory))
