"""Nodes with other distributions than Debian 12, and the upgrade of their packages."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from testinfra.host import Host

from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.power import PowerSupply

pytestmark = pytest.mark.usefixtures("healthy_cluster")

WORKERS = ["w1", "w2"]
# A small package of both distributions. An empty one with a lower version takes its place first.
PACKAGE = "sl"
OLD_VERSION = "0"
INSTALL_OLD = f"""
folder=$(mktemp --directory) && mkdir $folder/DEBIAN &&
printf 'Package: {PACKAGE}\\nVersion: {OLD_VERSION}\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n' > $folder/DEBIAN/control &&
dpkg-deb --build $folder $folder.deb && dpkg --install $folder.deb
"""


def test_nodes_run_the_distributions(nodes: Mapping[str, Any]) -> None:
    systems = {name: node["status"]["nodeInfo"]["osImage"] for name, node in nodes.items()}
    assert systems["w1"].startswith("Debian GNU/Linux 13")
    assert systems["w2"].startswith("Ubuntu 24.04")


@pytest.mark.usefixtures("workload")  # a node gets its bridge with its first pod
def test_network_manager_leaves_interfaces_of_pods_alone(hosts: Mapping[str, Host]) -> None:
    for host in hosts.values():
        run_command(host, "systemctl reload NetworkManager")
        devices = run_command(host, "nmcli --terse --fields DEVICE,STATE device").splitlines()
        assert {"cni0:unmanaged", "flannel.1:unmanaged"} <= {*devices}


def test_pods_do_not_get_the_stub_of_systemd_resolved(hosts: Mapping[str, Host]) -> None:
    """CoreDNS would forward queries to itself, because the stub has a loopback address."""
    paths = {
        name: yaml.safe_load(hosts[name].file("/etc/kubernetes/kubelet/config.yaml").content)["resolvConf"]
        for name in WORKERS
    }
    assert paths == {"w1": "/etc/resolv.conf", "w2": "/run/systemd/resolve/resolv.conf"}
    assert "127.0.0.53" not in hosts["w2"].file(paths["w2"]).content_string


def test_playbook_reboot_upgrades_packages(hosts: Mapping[str, Host], inventory: Path) -> None:
    def versions() -> dict[str, str]:
        return run_parallel(
            lambda name: run_command(hosts[name], f"dpkg-query --show --showformat='${{Version}}' {PACKAGE}"), WORKERS
        )

    run_parallel(lambda name: hosts[name].check_output(INSTALL_OLD), WORKERS)
    assert versions() == dict.fromkeys(WORKERS, OLD_VERSION)
    arguments = ["--limit=workers", "--extra-vars=reboot_upgrade_packages=true"]
    with PowerSupply(WORKERS):
        run = assert_ok(run_playbook("reboot", *arguments, inventory=inventory))
    assert OLD_VERSION not in versions().values(), run.output
    assert [name for name in WORKERS if f"{name}: reboot host" not in run.flat_output] == [], run.output
    assert "No host has to reboot." in assert_ok(run_playbook("reboot", *arguments, inventory=inventory)).flat_output
