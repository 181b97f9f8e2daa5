"""A run stops restarting played nodes once more of them have failed than upgrade_max_failures allows."""

from __future__ import annotations

import pytest

from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long


def test_run_goes_on_after_the_allowed_failure_and_stops_after_the_next(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    workers = cluster.add_workers(3)
    cluster.playbook("site").ok()
    cluster.variables |= {"workers_kubelet_flags": {"v": 3}, "upgrade_max_failures": 1}
    for name in workers[:2]:
        cluster.change(name, fails=["components"])
    run = cluster.playbook("site")
    assert run.code == 2, run.output[-3000:]
    assert [host for host, module, _given in run.calls if module == "components"] == ["m1", *workers[:2]]
    assert "2 failed and upgrade_max_failures is 1" in run.output
