"""The settings that follow the size of a cluster."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _size_table


@pytest.mark.parametrize(("nodes", "size"), [(1, 100), (100, 100), (101, 200), (601, 1000), (9000, 5000)])
def test_size(nodes, size):
    assert _size_table.round_up_size(nodes) == size


def test_small_cluster_keeps_the_units_of_earlier_versions():
    assert {
        name: value
        for name, value in _size_table.compute_settings(size=100, without_pools=100, masters=3).items()
        if value
    } == {
        "addons_coredns_replicas": 2,
        "cluster_events_store": "shared",
        "etcd_quota_bytes": 2147483648,
        "load_balancer_check_interval": 1000,
        "masters_shutdown_delay": "3s",
    }


@pytest.mark.parametrize("size", _size_table.SIZES)
def test_load_balancers_notice_a_shutdown_in_time(size):
    found = _size_table.compute_settings(size=size, without_pools=size, masters=3)
    assert int(found["masters_shutdown_delay"].removesuffix("s")) * 1000 >= 2 * found["load_balancer_check_interval"]


def test_machines_that_may_not_exist_get_no_pods_of_dns():
    found = _size_table.compute_settings(size=2000, without_pools=100, masters=3)
    assert (found["addons_coredns_replicas"], found["masters_api_server_flags"]["goaway-chance"]) == (2, 0.001)
