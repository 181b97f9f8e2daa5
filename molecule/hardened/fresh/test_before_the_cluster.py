"""The worker before it joins: it is hardened, and fapolicyd is refused until it has the rules of the manual."""

from __future__ import annotations

import json
import subprocess

from lab import hardening
from tests.cluster import openscap
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_unchanged, run_playbook
from tests.cluster.ssh import ssh_command

# Rules that get in the way of clusters. The scenario proves little unless the host has them.
OBSTACLES = (
    "sysctl_net_ipv4_ip_forward",
    "sysctl_net_ipv4_conf_all_rp_filter",
    "kernel_module_overlayfs_disabled",
    "mount_option_tmp_noexec",
    "mount_option_var_nodev",
    "mount_option_var_nosuid",
    "accounts_umask_etc_login_defs",
    "sudo_add_use_pty",
    "sudo_require_authentication",
    "sshd_disable_root_login",
    "sshd_disable_forwarding",
    "service_nftables_enabled",
    "service_auditd_enabled",
    "audit_rules_immutable",
)
# Upstream's policy "known-libs", which is the default of RHEL. Ubuntu's package enables no rules.
START_FAPOLICYD = """
mkdir -p /etc/fapolicyd/rules.d
cd /usr/share/fapolicyd/sample-rules
cp 10-* 20-* 21-* 30-* 40-* 41-* 42-* 70-* 72-* 90-* 95-* /etc/fapolicyd/rules.d
systemctl enable --now fapolicyd
"""


def test_host_is_hardened(hosts, fresh_state_file, report):
    results = openscap.scan(hosts["w1"])
    fresh_state_file.write_text(json.dumps(results))
    assert {rule: results[rule] for rule in OBSTACLES if results[rule] != "pass"} == {}
    outcomes = list(results.values())
    report(f"before the cluster, {outcomes.count('pass')} rules pass and {outcomes.count('fail')} fail")


def test_root_cannot_log_in_at_the_port_of_the_inventory(addresses, variables):
    assert variables["w1"]["ansible_port"] == hardening.SSH_PORT
    command = [*ssh_command(addresses["w1"], "-p", str(hardening.SSH_PORT)), "true"]
    login = subprocess.run(command, capture_output=True, text=True, check=False)
    assert "Permission denied" in login.stderr


def test_fapolicyd_is_refused_until_it_has_rules_for_the_cluster(reader, inventory, hosts):
    run_command(hosts["w1"], "sh -ec %s", START_FAPOLICYD)
    run = assert_unchanged(run_playbook("site", inventory=inventory))
    assert run.code != 0
    assert "w1: Its fapolicyd has no rule that lets the programs in /opt/quorate and" in run.flat_output
    reader.follow_on(hosts["w1"], "fapolicyd-rules")
