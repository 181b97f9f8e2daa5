"""The TLS ports of a host follow its settings."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _ports

TOPOLOGY = {"hosts": {"w1": {"kinds": ["node"], "address": "192.0.2.11"}}, "api": {"port": 6443}}
CERTIFICATE = "/etc/kubernetes/kubelet/serving.crt"


@pytest.mark.parametrize(("config", "port"), [({}, 10250), ({"port": None}, 10250), ({"port": 20250}, 20250)])
def test_kubelet_is_asked_on_its_configured_port(config, port):
    ports = _ports.list_tls_ports(TOPOLOGY, host="w1", certificates=[CERTIFICATE], kubelet_config=config)
    assert ports == {f"192.0.2.11:{port}": CERTIFICATE}
