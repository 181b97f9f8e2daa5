"""The drop-ins for software of the distribution reach the running hosts of a cluster."""

from __future__ import annotations

import pytest

from tests.bench.played.cluster import Cluster

HOSTS = ("e1", "m1", "w0001")


def list_drop_ins(host):
    return sorted(path for path in host.state["files"] if "/90-quorate" in path or "/apparmor.d/" in path)


@pytest.mark.long
def test_their_arrival_restarts_and_drains_nothing(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.groups["etcd"] = {}
    cluster.add("etcd", "e1")
    cluster.add_workers(1)
    cluster.playbook("site").ok()
    written = {}
    for host in map(cluster.host, HOSTS):
        written[host.name] = list_drop_ins(host)
        assert any("needrestart" in path for path in written[host.name])
        for path in written[host.name]:
            del host.state["files"][path]
        host.save()

    actions: set[str] = set()
    cluster.watch = lambda _host, _module, _arguments, answer: actions.update(answer.get("actions", {}).values())
    run = cluster.playbook("site", "--extra-vars=workers_drain=true").ok()
    assert actions == {"update"}
    assert not any(arguments.get("state") == "drained" for _host, _module, arguments in run.calls)
    assert {name: list_drop_ins(cluster.host(name)) for name in HOSTS} == written
