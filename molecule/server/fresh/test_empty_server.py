"""Check mode and the first run, on servers that lack packages and images."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from testinfra.host import Host

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.registry import Registry

MISSING_PROGRAMS = ("conntrack", "haproxy", "ipset", "iptables", "nft")


def installed_programs(host: Host) -> list[str]:
    return [name for name in MISSING_PROGRAMS if host.exists(name)]


def test_check_mode_installs_nothing(inventory: Path, hosts: Mapping[str, Host]) -> None:
    for host in hosts.values():
        assert installed_programs(host) == []
        assert len(run_command(host, "cat /proc/swaps").splitlines()) == 2, (
            "the server must have swap before the first run"
        )
    run = assert_ok(run_playbook("site", "--check", "--diff", inventory=inventory))
    for name, host in hosts.items():
        assert run.changed[name]
        assert installed_programs(host) == []


def test_first_run_installs_packages_and_pulls_images(
    inventory: Path, hosts: Mapping[str, Host], registry: Registry
) -> None:
    # As on a hardened image. Later tests check that the setting of the collection wins.
    run_command(hosts["w1"], "echo net.ipv4.ip_forward=0 >>/etc/sysctl.conf")
    assert_ok(run_playbook("site", inventory=inventory))
    for host in hosts.values():
        assert installed_programs(host) == list(MISSING_PROGRAMS)
    for image in ("pause", "coredns"):
        assert f"GET /v2/{image}/blobs/" in registry.requests()
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
