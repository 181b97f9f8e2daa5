"""The unit pod-source-check with a real systemd. tests/integration/network/test_source_check.py tries its rules."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _sandbox
from tests.cluster.wait import wait_until
from tests.integration.network.pod_firewall import SOURCE_CHECK_SCRIPT, render_source_check

NAME = "pod-source-check"
GATEWAY, OWN, ROUTED, MAC = "10.244.0.1", "10.244.0.2", "10.244.0.77", "02:00:00:00:00:02"
RESULT = {
    "containerId": "router",
    "cniArgs": [["K8S_POD_NAMESPACE", "vpn"], ["K8S_POD_NAME", "router"]],
    "result": {
        "interfaces": [{"name": "cni0"}, {"name": "veth00000002"}, {"name": "eth0", "mac": MAC, "sandbox": "router"}],
        "ips": [{"address": f"{OWN}/24"}],
    },
}


def define(*exempt):
    script = SOURCE_CHECK_SCRIPT
    files = [
        {"path": f"/etc/kubernetes/{NAME}/rules.nft", "content": render_source_check("rules.nft")},
        {"path": f"/usr/local/lib/quorate/{script.name}", "content": f"{{{{ lookup('file', '{script}') }}}}"},
    ]
    unit = render_source_check("service", exempt=exempt, sandbox=_sandbox.COMMON)
    return {"name": NAME, "unit": unit, "files": files}


def answers(host, source):
    return "yes" in host.ssh(f"ip netns exec router ping -c 1 -W 1 -I {source} {GATEWAY} && echo yes", check=False)


@pytest.fixture
def router(host):
    """A pod that keeps sending from an address that is not its own."""
    host.ssh(
        f"set -e; ip link add cni0 up type bridge; ip address add {GATEWAY}/24 dev cni0; ip netns add router;"
        f"ip link add veth00000002 up master cni0 type veth peer name eth0 address {MAC} netns router;"
        f"for address in {OWN} {ROUTED}; do ip -netns router address add $address/24 dev eth0; done;"
        "ip -netns router link set eth0 up;"
        f"systemd-run --collect --unit=router ip netns exec router ping -I {ROUTED} {GATEWAY}"
    )
    host.write("/var/lib/cni/results/cbr0-router-eth0", json.dumps(RESULT))
    yield
    host.converge({"name": NAME, "state": "absent"})
    host.ssh("systemctl stop router; ip link delete veth00000002; ip netns delete router; ip link delete cni0")
    host.ssh("rm -r /var/lib/cni")
    assert NAME not in host.ssh("nft list tables")


@pytest.mark.usefixtures("router")
def test_unit_starts_only_if_no_pod_loses_traffic(host):
    refused = host.apply(define())
    assert refused.code != 0
    assert "The pod vpn/router has sent" in refused.last["msg"]
    assert "flannel_exempt_namespaces" in refused.last["msg"]
    assert answers(host, ROUTED)
    assert host.ssh(f"nft list tables | grep {NAME}; find /etc/systemd /var/lib -type f -name '{NAME}*'; true") == ""

    host.converge(define("vpn"))
    assert answers(host, ROUTED)
    assert host.ssh("cat /sys/class/net/cni0/bridge/group_fwd_mask") == "0x4000"

    host.ssh("systemctl stop router")
    host.converge(define())
    assert (answers(host, OWN), answers(host, ROUTED)) == (True, False)
    host.ssh("nft flush ruleset")
    wait_until("the table is back", lambda: OWN in host.ssh("nft list ruleset"), within=30)
    assert host.unit(NAME, "NRestarts") == ("0",)
