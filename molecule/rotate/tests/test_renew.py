"""Renew certificates on request, and after all of them have expired."""

from __future__ import annotations

import ssl
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.expiry import expire_certificates
from tests.cluster.hosts import run_parallel, start_times
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.workload import is_ready
from tests.manual.reader import Reader

pytestmark = pytest.mark.usefixtures("healthy_cluster")

GetCertificates = Callable[[], Mapping[str, str]]


@pytest.fixture(scope="module")
def served_certificates(addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]]) -> GetCertificates:
    """A function that returns the serving certificates of all components, by address and port."""
    group_ports = {"masters": (2379, 2380, 6443, 10250), "workers": (10250,)}
    endpoints = [
        (addresses[name], port) for group, ports in group_ports.items() for name in group_hosts(group) for port in ports
    ]
    return lambda: {
        f"{address}:{port}": ssl.get_server_certificate((address, port), timeout=10) for address, port in endpoints
    }


def test_renewal_of_all_certificates_restarts_nothing(
    reader: Reader, hosts: Mapping[str, Host], served_certificates: GetCertificates
) -> None:
    before, start_times_before = served_certificates(), run_parallel(lambda name: start_times(hosts[name]), hosts)
    reader.follow("renew-now")
    after = served_certificates()
    assert [endpoint for endpoint in before if before[endpoint] == after[endpoint]] == []
    assert run_parallel(lambda name: start_times(hosts[name]), hosts) == start_times_before
    assert_unchanged(reader.follow("alert-renew"))


def test_one_run_recovers_a_cluster_with_expired_certificates(
    inventory: Path, hosts: Mapping[str, Host], api: Api
) -> None:
    expire_certificates(hosts, inventory)
    run_parallel(lambda name: run_lab_command("restart", name), hosts)
    with pytest.raises(OSError, match=r"refused|certificate has expired|timed out"):
        api.get("/api/v1/nodes")
    assert_ok(run_playbook("site", inventory=inventory))
    nodes = api.get("/api/v1/nodes")["items"]
    assert [is_ready(node) for node in nodes] == [True] * len(hosts)
