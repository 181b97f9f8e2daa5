"""Workers change in batches. A change of settings uses the same procedure as a new version, which comes later."""

from __future__ import annotations

import functools

import pytest

from lab.versions import PREVIOUS
from tests.cluster.applications import MIN_AVAILABLE, ready_replicas
from tests.cluster.monitor import AvailabilityMonitor
from tests.cluster.node_states import list_cordoned, read_pod_capacities
from tests.cluster.playbook import assert_ok

pytestmark = pytest.mark.release

WORKERS = ["w1", "w2", "w3"]


@pytest.mark.usefixtures("budgeted_applications")
def test_workers_are_upgraded_in_batches_after_the_first(api, upgrade, variables):
    """Nodes that are drained together share the PodDisruptionBudget."""

    def is_schedulable(name):
        return name not in list_cordoned(api)

    config = {"workers_kubelet_config": {**variables["w1"]["workers_kubelet_config"], "maxPods": 90}}
    options = "--extra-vars=upgrade_batch=2 upgrade_drain=true"
    nodes = AvailabilityMonitor({name: functools.partial(is_schedulable, name) for name in WORKERS}, every=0.5)
    web = AvailabilityMonitor({"web": lambda: ready_replicas(api) >= MIN_AVAILABLE}, every=0.5)
    with nodes, web:
        assert_ok(upgrade(options, version=PREVIOUS["kubernetes"], **dict.fromkeys(WORKERS, config)))
    assert nodes.most_unavailable == ["w2", "w3"]
    assert (web.outages, web.most_unavailable) == ([], [])
    capacities = read_pod_capacities(api)
    assert {name: capacities[name] for name in WORKERS} == dict.fromkeys(WORKERS, 90)
    assert list_cordoned(api) == []
