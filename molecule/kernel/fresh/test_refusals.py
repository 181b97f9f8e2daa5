"""What the preflight says about the worker before it is prepared."""

from __future__ import annotations

import json

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_unchanged, run_playbook

BOOLEANS = "haproxy_bind_all_tcp_ports=on haproxy_connect_all_tcp_ports=on"


def test_iptables_and_enforcing_mode_without_its_settings_are_refused(inventory, hosts):
    assert run_command(hosts["w1"], "getenforce").strip() == "Enforcing"
    settings = {"cluster_binaries_directory": "/opt/quorate", "workers_kube_proxy_mode": "iptables"}
    run = assert_unchanged(run_playbook("site", f"--extra-vars={json.dumps(settings)}", inventory=inventory))
    assert run.code != 0
    output = run.flat_output
    for program in ("flannel", "kube-proxy"):
        assert f"w1: Its kernel cannot run {program} with iptables, because it cannot load nft_compat, " in output
    assert "Install kernel-modules-extra-$(uname -r)" in output
    assert "/opt/quorate does not have the type bin_t" in output
    assert f"Run setsebool -P {BOOLEANS}." in output
    # With -P, the emulated processor would compile the whole policy.
    run_command(hosts["w1"], f"setsebool {BOOLEANS}")
