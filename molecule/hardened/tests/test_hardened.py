"""A hardened worker runs pods and stays hardened, through an upgrade, a second hardening, a reboot and a reset."""

from __future__ import annotations

import json

import pytest

from lab import versions
from tests.cluster import openscap
from tests.cluster.hosts import CLUSTER_FOLDERS, run_command
from tests.cluster.playbook import assert_ok, run_playbook, smoke_test_results

FORWARDING_RULE = "sysctl_net_ipv4_ip_forward"


def read_findings(inventory, directory):
    run_playbook("status", f"--extra-vars=status_directory={directory}", inventory=inventory)
    return json.loads((directory / "status.json").read_text())["findings"]


def test_upgrade(inventory, api):
    def read_version():
        return api.get("/api/v1/nodes/w1")["status"]["nodeInfo"]["kubeletVersion"]

    assert read_version() == f"v{versions.PREVIOUS['kubernetes']}"
    assert_ok(run_playbook("upgrade", inventory=inventory))
    assert read_version() == f"v{versions.DEFAULT['kubernetes']}"


@pytest.mark.usefixtures("workload")
def test_page_explains_each_rule_that_fails_on_a_node(hosts, fresh_state_file):
    """With a pod, because its files count too."""
    before = json.loads(fresh_state_file.read_text())
    assert openscap.list_new_failures(before, openscap.scan(hosts["w1"])) == openscap.list_explained_rules("workers")


def test_status_names_a_second_hardening_and_site_repairs_it(inventory, hosts, tmp_path):
    openscap.remediate(hosts["w1"], [FORWARDING_RULE])
    assert hosts["w1"].sysctl("net.ipv4.ip_forward") == 0

    findings = "\n".join(finding["what"] for finding in read_findings(inventory, tmp_path))
    assert "net.ipv4.ip_forward is 0 instead of 1" in findings
    assert "Its /etc/sysctl.conf has net.ipv4.ip_forward = 0" in findings

    assert_ok(run_playbook("site", inventory=inventory))
    assert hosts["w1"].sysctl("net.ipv4.ip_forward") == 1


def test_pods_work_after_a_reboot(inventory, hosts):
    """/etc/sysctl.conf still turns forwarding off."""
    boot = run_command(hosts["w1"], "cat /proc/sys/kernel/random/boot_id")
    run_command(hosts["w1"], "touch /run/reboot-required")
    run = assert_ok(run_playbook("reboot", inventory=inventory))
    assert "w1: reboot host (/run/reboot-required exists)" in run.flat_output
    assert run_command(hosts["w1"], "cat /proc/sys/kernel/random/boot_id") != boot
    assert hosts["w1"].service("fapolicyd").is_running
    run = assert_ok(run_playbook("smoke_test", inventory=inventory))
    assert set(smoke_test_results(run)) == {"passed"}, run.last_lines


def test_sysctl_keeps_forwarding_on_after_the_step_of_the_page(reader, hosts):
    reader.follow_on(hosts["w1"], "keep-forwarding")
    run_command(hosts["w1"], "sysctl --system")
    assert hosts["w1"].sysctl("net.ipv4.ip_forward") == 1


def test_reset_removes_the_node(reader, hosts):
    reader.replacing({"w2": "w1"}).follow("reset-worker")
    assert [folder for folder in CLUSTER_FOLDERS if hosts["w1"].file(folder).exists] == []
