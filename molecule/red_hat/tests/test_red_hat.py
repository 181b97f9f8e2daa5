"""Hosts with dnf, firewalld and Python 3.9. Each test continues from the state that the previous one left."""

from __future__ import annotations

import urllib.parse

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from lab import paths, platform, red_hat
from lab.cloud import Cloud
from lab.inventory import RED_HAT, Host
from lab.podman import Lab
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook, smoke_test_results
from tests.cluster.pools import Pools
from tests.cluster.power import PowerSupply
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import Workload

MACHINE = Host(name="web-1", address="192.168.77.200", kind=RED_HAT)
PACKAGES = {"conntrack-tools", "haproxy", "ipset", "iptables-nft", "nftables", "openssl"}
PYTHON = f"{red_hat.PYTHON_PREFIX}/bin/python3.9"
FIRMWARE = "linux-firmware"
ENABLE_UPDATES = "dnf config-manager --set-enabled updates"


@pytest.fixture(scope="module")
def lab():
    return Lab(cache=paths.cache(), architecture=platform.architecture())


@pytest.fixture(scope="module")
def pools(lab, inventory, variables):
    with Cloud(lab, inventory=inventory).served(
        port=urllib.parse.urlsplit(variables["m1"]["artifacts_mirror"]).port
    ) as cloud:
        yield Pools(inventory, cloud=cloud)


@pytest.fixture(scope="module")
def run(inventory, variables, tmp_path_factory):
    """A function that runs a playbook without the mistake in the settings of the pool."""
    path = tmp_path_factory.mktemp("pools") / "pools.yml"
    path.write_text(
        yaml.safe_dump({"cluster_pools": {"web": {**variables["m1"]["cluster_pools"]["web"], "settings": {}}}})
    )
    return lambda playbook, *arguments: assert_ok(
        run_playbook(playbook, f"--extra-vars=@{path}", *arguments, inventory=inventory)
    )


@pytest.fixture(scope="module")
def workload(pools, kubectl, find_program):
    hosts = {name: pools.host(name) for name in ("m1", MACHINE.name)}
    archives = dict.fromkeys(hosts, find_program("agnhost", "agnhost.tar"))
    workload = Workload(api=pools.api, kubectl=kubectl, hosts=hosts, addresses=pools.addresses(), archives=archives)
    workload.deploy()
    yield workload
    workload.remove()


def installed(host):
    return dict(
        line.split()
        for line in run_command(host, "rpm --query --all --queryformat '%{NAME} %{VERSION}\\n'").splitlines()
    )


def program_of(host, unit):
    return run_command(host, f"readlink /proc/$(systemctl show --value --property=MainPID {unit})/exe").strip()


def test_site_has_installed_the_packages_with_dnf(hosts):
    assert installed(hosts["m1"]).keys() >= {*PACKAGES, "keepalived", "ipset-libs"}


def test_master_runs_everything_with_python_3_9(hosts):
    master = hosts["m1"]
    assert run_command(master, "readlink --canonicalize /usr/bin/python3").strip() == PYTHON
    assert [program_of(master, unit) for unit in ("pool-approver", "api-virtual-address")] == [PYTHON] * 2
    # It waits for these, and fails with them.
    run_command(master, "systemctl start etcd-snapshot.service host-metrics.service")
    assert run_command(master, "find /var/lib/quorate/snapshots -type f -size +10k")


def test_machine_with_a_closed_firewall_is_refused_and_status_says_why(lab, pools, inventory):
    assert_ok(run_playbook("user_data", inventory=inventory))
    lab.add(MACHINE, inventory=inventory.resolve())
    machine = pools.host(MACHINE.name)
    run_command(machine, "systemctl enable --now firewalld")
    # As input, so that the token is in the arguments of no process.
    pipe_file(MACHINE.address, file=pools.user_data_file(kind="script"), command="sh")
    wait_until("the report", lambda: _model.get_annotation(pools.nodes()[MACHINE.name], _model.PROBLEM), within=120)
    output = run_playbook("status", inventory=inventory).flat_output
    assert "the agent of web-1 reports: This machine does not start kubelet. Its firewalld would block" in output
    assert not machine.service("kubelet").is_running


def test_machine_opens_its_firewall_and_joins_with_the_setting(pools, run):
    run("site")
    pools.wait_for(MACHINE.name)
    machine = pools.host(MACHINE.name)
    assert installed(machine).keys() >= PACKAGES
    assert program_of(machine, "pool-agent") == PYTHON
    wait_until(
        "the end of the report",
        lambda: not _model.get_annotation(pools.nodes()[MACHINE.name], _model.PROBLEM),
        within=60,
    )


def test_pods_talk_through_firewalld_also_after_a_reload(pools, workload):
    wait_until_empty("connections between all pods", workload.connection_problems, within=120)
    for name in ("m1", MACHINE.name):
        run_command(pools.host(name), "firewall-cmd --reload")
    wait_until_empty("connections after the reload", workload.connection_problems, within=120)


def test_dnf_tells_that_a_host_has_to_reboot(hosts, run):
    run_command(hosts["m1"], f"{ENABLE_UPDATES} && dnf --assumeyes upgrade {FIRMWARE}")
    assert f"updated packages need it: {FIRMWARE}" in run("reboot", "--check").flat_output


def test_playbook_reboot_upgrades_packages(hosts, run):
    run_command(hosts["m1"], f"{ENABLE_UPDATES} && dnf --assumeyes install {FIRMWARE}-1")
    assert installed(hosts["m1"])[FIRMWARE] == "1"
    upgrade = "--extra-vars=reboot_upgrade_packages=true"
    with PowerSupply(["m1"]):
        assert "m1: reboot host" in run("reboot", upgrade).flat_output
    assert installed(hosts["m1"])[FIRMWARE] == "2"
    assert "No host has to reboot." in run("reboot", upgrade).flat_output


def test_cluster_works_and_matches_the_inventory(run):
    assert set(smoke_test_results(run("smoke_test"))) - {"skipped"} == {"passed"}
    assert_unchanged(run("site"))
