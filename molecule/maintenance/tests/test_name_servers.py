"""A domain gets its own name servers. The hosts get another name server, and the old one is turned off, while CoreDNS keeps running."""

from __future__ import annotations

import uuid

import pytest

from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until
from tests.cluster.workload import NAMESPACE, PORTS

pytestmark = pytest.mark.usefixtures("healthy_cluster")

OLD, NEW = "w1", "m1"
DOMAIN = "company.test"
COREDNS = ("--namespace=kube-system", "deployment/coredns")
# It knows one domain, and asks no other server.
START_SERVER = (
    "systemd-run --collect --unit=name-server "
    "dnsmasq --keep-in-foreground --no-resolv --no-hosts --bind-interfaces --listen-address=%s --local=/#/ --address=%s"
)


def use_name_server(hosts, address):
    for host in hosts.values():
        run_command(host, "echo nameserver %s > /etc/resolv.conf", address)


def restart_coredns(kubectl):
    kubectl("rollout", "restart", *COREDNS)
    kubectl("rollout", "status", *COREDNS)


@pytest.fixture(scope="module", autouse=True)
def _dnsmasq(hosts):
    command = "apt-get update && apt-get install --yes --no-install-recommends dnsmasq-base"
    run_parallel(lambda name: run_command(hosts[name], command), hosts)


@pytest.fixture
def name_servers(hosts, addresses, workload, kubectl):
    """Each host runs one. All names of the domain lead to a pod of the workload."""
    records = f"/{DOMAIN}/{workload.pods()[0].address}"
    for name, host in hosts.items():
        run_command(host, "cp /etc/resolv.conf /root/resolv.conf")
        run_command(host, START_SERVER, addresses[name], records)
    use_name_server(hosts, addresses[OLD])
    restart_coredns(kubectl)
    yield
    for host in hosts.values():
        run_command(host, "systemctl stop name-server; cat /root/resolv.conf > /etc/resolv.conf")
    restart_coredns(kubectl)


@pytest.fixture
def pod_resolves(workload, kubectl):
    """A function that says whether a pod resolves a name of the domain."""

    def resolves():
        # No cache has a new name.
        target = f"{uuid.uuid4().hex}.{DOMAIN}.:{PORTS['http']}"
        command = ("/agnhost", "connect", "--timeout=5s", target)
        try:
            kubectl("exec", f"--namespace={NAMESPACE}", workload.pods()[0].name, "--", *command)
        except AssertionError:
            return False
        return True

    return resolves


@pytest.mark.usefixtures("name_servers")
def test_stub_domain_has_its_own_servers(editing_reader, hosts, addresses, inventory, workload, kubectl, pod_resolves):
    run_command(hosts[OLD], "systemctl stop name-server")
    wait_until("the end of all answers", lambda: not pod_resolves(), within=60)
    real = {"corp.example.com": DOMAIN, "192.0.2.53": addresses[OLD], "192.0.2.54": addresses[NEW]}
    try:
        editing_reader.replacing(real).follow("stub-domain")
        wait_until("an answer of the second server", pod_resolves, within=120)
        kubectl(
            "exec",
            f"--namespace={NAMESPACE}",
            workload.pods()[0].name,
            "--",
            "/agnhost",
            "connect",
            "kubernetes.default:443",
        )
    finally:
        assert_ok(run_playbook("site", inventory=inventory))


@pytest.mark.usefixtures("name_servers")
def test_status_finds_that_coredns_asks_the_old_server(hosts, addresses, inventory, reader, pod_resolves):
    wait_until("an answer of the old server", pod_resolves, within=60)
    use_name_server(hosts, addresses[NEW])
    run_command(hosts[OLD], "systemctl stop name-server")
    wait_until("the end of all answers", lambda: not pod_resolves(), within=60)

    status = run_playbook("status", inventory=inventory)
    assert status.code != 0, status.last_lines
    assert "resolves no external name" in status.flat_output, status.last_lines

    reader.follow("restart-coredns")
    wait_until("an answer of the new server", pod_resolves, within=120)
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=inventory))
