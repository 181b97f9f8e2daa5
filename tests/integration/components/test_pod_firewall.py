"""The unit pod-firewall with a real systemd. tests/integration/network/test_pod_firewall.py tries its rules."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _sandbox
from tests.cluster.wait import wait_until
from tests.integration.network.pod_firewall import SCRIPT, render

RULES = "/etc/kubernetes/pod-firewall/rules.nft"
PEER = "198.51.100.7"


def define():
    files = [
        {"path": RULES, "content": render("rules.nft")},
        {"path": f"/usr/local/lib/quorate/{SCRIPT.name}", "content": f"{{{{ lookup('file', '{SCRIPT}') }}}}"},
    ]
    return {"name": "pod-firewall", "unit": render("service", sandbox=_sandbox.COMMON), "files": files}


@pytest.fixture
def protected(host):
    host.converge(define())
    yield host
    host.converge({"name": "pod-firewall", "state": "absent"})
    assert "pod-firewall" not in host.ssh("nft list tables")


def test_unit_follows_a_peer_and_restores_it_in_the_strict_sandbox(protected):
    protected.ssh("ip link add flannel.1 type vxlan id 1 dstport 8472")
    protected.ssh(f"bridge fdb add 02:00:00:00:00:07 dev flannel.1 dst {PEER} self permanent")
    wait_until("the peer is in the set", lambda: PEER in protected.ssh("nft list ruleset"), within=30)
    protected.ssh("nft flush ruleset")
    wait_until("the table is back", lambda: PEER in protected.ssh("nft list ruleset"), within=30)
    assert protected.ssh("systemctl show --value --property=NRestarts pod-firewall") == "0"
    protected.ssh("systemctl stop pod-firewall && ip link delete flannel.1")
    assert PEER in protected.ssh("nft list ruleset")


def test_kubelet_waits_for_as_long_as_the_rules_cannot_be_loaded(protected):
    protected.ssh(f"systemctl stop pod-firewall && mv {RULES} /run/")
    protected.ssh(
        "systemctl start --no-block pod-firewall && systemd-run --no-block --collect --unit=kubelet sleep 600"
    )
    wait_until("a failed attempt", lambda: "rules.nft" in protected.ssh("journalctl -u pod-firewall"), within=60)
    assert protected.ssh("systemctl is-active kubelet", check=False) == "inactive"
    protected.ssh(f"mv /run/rules.nft {RULES}")
    wait_until("kubelet starts", lambda: protected.ssh("systemctl is-active kubelet"), within=60)
    protected.ssh("systemctl stop kubelet")
