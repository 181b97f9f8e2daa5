"""The cluster is built behind a security group. It drops packets on the bridge of the lab, where the hosts cannot see it."""

from __future__ import annotations

import re
import subprocess

import pytest

from lab.process import as_root
from tests.cluster.playbook import assert_ok, run_playbook

TABLE = "bridge security_group"
PORTS = {("TCP", "2379"), ("TCP", "2380"), ("TCP", "6443"), ("TCP", "10250"), ("UDP", "8472")}


def run_nft(script):
    subprocess.run(as_root(["nft", "--file=-"]), input=script, text=True, check=True)


@pytest.fixture
def drop(addresses):
    """A function that replaces the kinds of packets that are dropped between the hosts."""
    hosts = f"{{ {', '.join(addresses.values())} }}"

    def replace(*matches):
        rules = [f"add rule {TABLE} hosts ip saddr {hosts} ip daddr {hosts} {match} drop" for match in matches]
        run_nft("\n".join([f"flush chain {TABLE} hosts", *rules]))

    run_nft(f"table {TABLE} {{ chain hosts {{ type filter hook forward priority 0; }}; }}")
    yield replace
    run_nft(f"delete table {TABLE}")


def read_failure(run):
    assert run.code == 2, run.last_lines
    return run.output.rpartition("SUMMARY")[2]


def test_one_direction_and_large_packets_are_named(inventory, addresses, drop):
    drop(
        f"ip saddr {addresses['m1']} ip daddr {addresses['m2']} tcp dport 2380",
        f"ip daddr {addresses['m3']} ip length > 1400",
    )
    failure = read_failure(run_playbook("site", inventory=inventory))
    assert re.findall(r".* is blocked .*", failure) == ["  - TCP port 2380 (etcd peers) is blocked from m1 to m2."]
    assert "TCP port 6443 (Kubernetes API) loses large packets from m1, m2 to m3." in failure


def test_build_finishes_when_all_named_ports_are_open(inventory, drop, report):
    blocked = set(PORTS)
    while blocked:
        drop(*(f"{protocol.lower()} dport {port}" for protocol, port in blocked))
        failure = read_failure(run_playbook("site", inventory=inventory))
        report(failure)
        named = set(re.findall(r"(TCP|UDP) port (\d+)", failure))
        assert named, failure
        assert named <= blocked, failure
        blocked -= named

    drop()
    assert_ok(run_playbook("site", inventory=inventory))
    assert_ok(run_playbook("smoke_test", inventory=inventory))
