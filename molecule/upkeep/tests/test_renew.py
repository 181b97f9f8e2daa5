"""Renew the certificates of one component, and shorten the lifetime of all."""

from __future__ import annotations

import ssl
from collections.abc import Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.hosts import start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")

KUBELET_PORT = 10250
PORTS = (2379, 2380, 6443, KUBELET_PORT)


def fetch_certificates(address: str) -> dict[int, str]:
    """Return the serving certificate of each component by its port."""
    return {port: ssl.get_server_certificate((address, port), timeout=10) for port in PORTS}


def test_renewal_of_one_component_restarts_nothing(
    inventory: Path, hosts: Mapping[str, Host], addresses: Mapping[str, str]
) -> None:
    before, start_times_before = fetch_certificates(addresses["m1"]), start_times(hosts["m1"])
    check_run = run_playbook(
        "renew_certificates", "--check", "--diff", "--extra-vars=pki_renew=kubelet", inventory=inventory
    )
    assert "renew /etc/kubernetes/kubelet/serving.crt: its renewal was requested" in assert_ok(check_run).flat_output
    assert fetch_certificates(addresses["m1"]) == before
    assert_ok(run_playbook("renew_certificates", "--extra-vars=pki_renew=kubelet", inventory=inventory))
    after = fetch_certificates(addresses["m1"])
    assert [port for port in PORTS if before[port] != after[port]] == [KUBELET_PORT]
    assert start_times(hosts["m1"]) == start_times_before


def test_shorter_lifetime_renews_all_certificates(
    inventory: Path, hosts: Mapping[str, Host], addresses: Mapping[str, str]
) -> None:
    before, start_times_before = fetch_certificates(addresses["m1"]), start_times(hosts["m1"])
    shorter = "--extra-vars=pki_certificate_days=30"
    # The timer must not apply a change of the inventory that was not rolled out.
    assert_unchanged(assert_ok(run_playbook("renew_certificates", shorter, inventory=inventory)))
    assert fetch_certificates(addresses["m1"]) == before
    assert_ok(run_playbook("site", shorter, inventory=inventory))
    # This run waits until all components use their new certificates.
    assert_unchanged(assert_ok(run_playbook("renew_certificates", shorter, inventory=inventory)))
    after = fetch_certificates(addresses["m1"])
    assert [port for port in PORTS if before[port] == after[port]] == []
    assert start_times(hosts["m1"]) == start_times_before
    assert_unchanged(assert_ok(run_playbook("site", shorter, inventory=inventory)))
    # The next files expect the lifetime of the inventory.
    assert_ok(run_playbook("site", inventory=inventory))
