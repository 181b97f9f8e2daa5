"""Hosts with new addresses, on played hosts."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.bench.played.cluster import Cluster
from tests.bench.played.etcd import EVENTS, OBJECTS

pytestmark = pytest.mark.long

FROM_MEMBERS = ("--extra-vars=restore_from=members", "--extra-vars=restore_confirmed=kubernetes")


def list_hosts_with_ended_pods(calls: list[tuple[str, str, dict]]) -> list[str]:
    return sorted(name for name, module, _arguments in calls if module == "host_reset")


def test_command_that_site_names_moves_a_majority(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.variables["cluster_events_store"] = "separate"
    moved_worker, _other_worker = cluster.add_workers(2)
    cluster.playbook("site").ok()
    store = cluster.host("m1").store()
    store.values["/last-write"] = b"kept"
    store.save()
    cluster.move({"m2": "198.18.1.2", "m3": "198.18.1.3", moved_worker: "198.18.1.4"})

    refused = cluster.playbook("site")
    assert (refused.code != 0, refused.changed) == (True, [])
    assert "restore_from=members" in refused.output, refused.output[-2000:]
    cluster.playbook("restore", *FROM_MEMBERS, "--check").ok()
    assert cluster.host(moved_worker).runs("kubelet")

    run = cluster.playbook("restore", *FROM_MEMBERS).ok()
    assert list_hosts_with_ended_pods(run.calls) == ["m2", "m3", moved_worker]
    assert [len(cluster.host("m2").store(instance).ready()) for instance in (OBJECTS, EVENTS)] == [3, 3]
    assert cluster.host("m2").store().values["/last-write"] == b"kept"
    assert cluster.playbook("site").ok().changed == []
