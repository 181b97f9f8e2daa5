"""The unit pod-isolation with a real systemd. tests/integration/network/test_isolation.py tries its rules."""

from __future__ import annotations

import pytest

from tests.cluster.wait import wait_until
from tests.integration.network.test_isolation import render

DIRECTORY = "/etc/kubernetes/pod-isolation"
TABLES = ["table inet pod-isolation", "table inet pod-isolation-owned"]


def define(*allows):
    files = [
        {"path": f"{DIRECTORY}/{name}", "content": render(name, kinds=["master"], allows=allows)}
        for name in ("rules.nft", "tables.sh")
    ]
    return {"name": "pod-isolation", "unit": render("service"), "files": files}


def list_tables(host):
    return sorted(line for line in host.ssh("nft list tables").splitlines() if "pod-isolation" in line)


@pytest.fixture
def isolated(host):
    host.converge(define())
    assert list_tables(host) == TABLES
    yield host
    host.converge({"name": "pod-isolation", "state": "absent"})
    assert list_tables(host) == []


def test_one_table_is_always_there_and_a_run_restores_the_other(isolated):
    isolated.ssh("nft flush ruleset")
    assert list_tables(isolated) == TABLES[1:]
    assert isolated.apply(define()).changed
    assert list_tables(isolated) == TABLES
    isolated.ssh("nft flush ruleset && systemctl stop pod-isolation")
    assert list_tables(isolated) == TABLES[:1]
    isolated.converge(define("198.51.100.7"))
    assert isolated.ssh("nft list ruleset").count("198.51.100.7") == len(TABLES)


def test_kubelet_waits_for_as_long_as_the_rules_cannot_be_loaded(isolated):
    isolated.ssh(f"systemctl stop pod-isolation && mv {DIRECTORY}/rules.nft /run/")
    isolated.ssh(
        "systemctl start --no-block pod-isolation && systemd-run --no-block --collect --unit=kubelet sleep 600"
    )
    wait_until("a failed attempt", lambda: "rules.nft" in isolated.ssh("journalctl -u pod-isolation"), within=60)
    assert isolated.ssh("systemctl is-active kubelet", check=False) == "inactive"
    isolated.ssh(f"mv /run/rules.nft {DIRECTORY}/")
    wait_until("kubelet starts", lambda: isolated.ssh("systemctl is-active kubelet"), within=60)
    isolated.ssh("systemctl stop kubelet")
