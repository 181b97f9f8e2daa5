"""Ports that another program has taken."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _ports

API = {"port": 8443, "balanced": True, "local": "https://127.0.0.1:7443"}


@pytest.mark.parametrize(
    ("kinds", "address", "port", "expected"),
    [
        pytest.param(
            "master node", "127.0.0.1", 8443, ["kube-apiserver"], id="the API server listens on all addresses"
        ),
        pytest.param(
            "master node", _ports.ALL_ADDRESSES, 6443, [], id="the default port, which the inventory has changed"
        ),
        pytest.param("worker node", _ports.ALL_ADDRESSES, 8443, [], id="no master"),
        pytest.param("worker node", _ports.ALL_ADDRESSES, 7443, ["api-load-balancer"], id="load balancer"),
        pytest.param("etcd", "192.0.2.1", 2380, ["etcd"], id="peer port"),
        pytest.param("etcd", "192.0.2.2", 2380, [], id="on another address"),
        pytest.param("worker node", _ports.ALL_ADDRESSES, 9100, [], id="an exporter of the company"),
        pytest.param(
            "worker node node_metrics",
            _ports.ALL_ADDRESSES,
            9100,
            ["node-exporter", "metrics-proxy"],
            id="two exporters",
        ),
        pytest.param("worker node", _ports.ALL_ADDRESSES, 10249, [], id="moved"),
        pytest.param("worker node node_metrics", "192.0.2.1", 11249, ["metrics-proxy"], id="the proxy moves with it"),
        pytest.param("worker node", _ports.ALL_ADDRESSES, 10250, [], id="by its component"),
        pytest.param("worker node", _ports.ALL_ADDRESSES, 8472, [], id="with another protocol"),
    ],
)
def test_taken(kinds, address, port, expected):
    expects = {"moved_ports": [10249], "moved_metrics": {"kube-proxy": "http://127.0.0.1:11249/metrics"}}
    host = {"kinds": kinds.split(), "address": "192.0.2.1", "expects": expects}
    taken = _ports.find_taken(
        _ports.list_host_ports(host, API), [{"protocol": "tcp", "address": address, "port": port}], started={"kubelet"}
    )
    assert [one.component for one in taken] == expected
