"""The commands of the README, from empty hosts to a reboot. The hosts show whether each one did its job, whatever it prints.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import socket
import ssl
import subprocess

import pytest
import yaml

from lab import versions
from tests.cluster import openssl
from tests.cluster.api import KubeconfigApi, connect
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, endpoint_status, member_roles, operator_context
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.objects import has_event, new_event
from tests.cluster.playbook import assert_no_warning, assert_ok, assert_unchanged, run_playbook
from tests.cluster.power import PowerSupply
from tests.cluster.probe import Probe
from tests.cluster.virtual_address import ADDRESS, Holders
from tests.cluster.wait import wait_until_empty

MASTERS = ["m1", "m2", "m3"]
WORKER = "w1"
OLD, NEW = versions.PREVIOUS["kubernetes"], versions.DEFAULT["kubernetes"]
NODE_PROGRAMS = ("kubelet", "kube-proxy")
MASTER_PROGRAMS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")


@pytest.fixture(scope="module")
def settings(inventory):
    """A function that writes the variables that differ from base.yml, as an operator does."""
    path = inventory / "group_vars/all/cluster.yml"
    yield lambda **variables: path.write_text(yaml.safe_dump(variables, explicit_start=True), encoding="utf-8")
    path.unlink(missing_ok=True)


@pytest.fixture(scope="module")
def run(inventory):
    """A function that runs a playbook, which has to succeed without a warning."""
    return lambda name, *arguments: assert_no_warning(assert_ok(run_playbook(name, *arguments, inventory=inventory)))


@pytest.fixture
def client(inventory):
    return KubeconfigApi(inventory / "admin.kubeconfig")


@pytest.fixture
def probe(client, addresses):
    """A function that asserts during a `with` block that no request through the load balancer of a host fails, and no write is lost."""
    return lambda through=WORKER, **options: assert_available(
        client, addresses, through=through, servers=MASTERS, **options
    )


def wait_for_nodes(client):
    def not_ready():
        nodes = client.get("/api/v1/nodes")["items"]
        ready = {
            node["metadata"]["name"]
            for node in nodes
            if not node["spec"].get("unschedulable")
            and any(
                (condition["type"], condition["status"]) == ("Ready", "True")
                for condition in node["status"]["conditions"]
            )
        }
        return {*MASTERS, WORKER} - ready

    wait_until_empty("all nodes are Ready and uncordoned", not_ready, within=30)


def assert_running_version(version, hosts, etcdctl):
    """Ask the program of each running process, and not the file that a unit names."""

    def running(name):
        programs = NODE_PROGRAMS + (MASTER_PROGRAMS if name in MASTERS else ())
        command = "/proc/$(systemctl show --property=MainPID --value %s)/exe --version"
        return {run_command(hosts[name], command, program).split()[-1] for program in programs}

    assert run_parallel(running, hosts) == {name: {f"v{version}"} for name in hosts}
    assert {endpoint_status(etcdctl, name)["version"] for name in MASTERS} == {versions.ETCD[versions.minor(version)]}


def served_certificates(hosts, addresses):
    """The certificates that API servers, kubelets and etcd present, by the CA that has to sign them."""

    def of_etcd(name):
        # etcd ends a handshake without a client certificate.
        with operator_context(hosts[name]).wrap_socket(
            socket.create_connection((addresses[name], 2379), 10), server_hostname=addresses[name]
        ) as tls:
            return ssl.DER_cert_to_PEM_cert(tls.getpeercert(binary_form=True))

    endpoints = [(addresses[name], 6443) for name in MASTERS] + [(address, 10250) for address in addresses.values()]
    return {
        "kubernetes": [ssl.get_server_certificate(each, timeout=10) for each in endpoints],
        "etcd": list(map(of_etcd, MASTERS)),
    }


def read_cas(inventory):
    return {name: (inventory / f"pki/{name}/ca.crt").read_text(encoding="ascii") for name in ("kubernetes", "etcd")}


def signed_by(cas, served):
    """Whether these CAs have signed each of the certificates."""
    return {
        not openssl.verify([pem], ca=cas[name], purpose="server") for name, found in served.items() for pem in found
    }


def boots(hosts):
    """When the init process of each host has started."""
    return run_parallel(lambda name: run_command(hosts[name], "cut -d' ' -f22 /proc/1/stat"), hosts)


def test_ansible_has_no_configuration_file(report):
    version = subprocess.run(["ansible-playbook", "--version"], capture_output=True, text=True, check=True).stdout
    assert "config file = None" in version, f"this scenario needs a machine without an ansible.cfg:\n{version}"
    report(version.splitlines()[0])


def test_site_builds_the_cluster(settings, run, inventory, hosts, etcdctl):
    assert run_parallel(lambda name: start_times(hosts[name]), hosts) == {name: {} for name in hosts}
    settings(cluster_version=OLD)
    run("site")
    assert_running_version(OLD, hosts, etcdctl)
    wait_for_nodes(connect(inventory / "admin.kubeconfig"))


def test_upgrade_replaces_the_running_programs(
    settings, run, probe, client, hosts, etcdctl, eventsctl, events_liveness, report
):
    """The virtual address moves without a failed request, and the Events stay."""
    event = new_event(client)
    settings(cluster_version=NEW)
    virtual = Probe(api=client.at_server(f"https://{ADDRESS}:6443", timeout=10), name="virtual")
    with probe(etcd=events_liveness), virtual, Holders() as holders:
        run("upgrade")
    assert_running_version(NEW, hosts, etcdctl)
    wait_for_nodes(client)

    virtual.find_lost_writes()
    result = virtual.result
    report(f"upgrade, at the virtual address: {len(result.retried)} retried, longest gap {result.longest_gap:.1f} s")
    assert (result.failed, result.lost) == ([], [])
    assert len(set().union(*holders.seen)) > 1
    assert max(map(len, holders.seen)) == 1, holders.seen

    assert {endpoint_status(eventsctl, name)["version"] for name in MASTERS} == {versions.ETCD[versions.minor(NEW)]}
    assert has_event(eventsctl, event)


def test_rotation_replaces_the_served_certificates(run, probe, client, inventory, hosts, addresses, eventsctl):
    event = new_event(client)
    old_cas, old_client = read_cas(inventory), connect(inventory / "admin.kubeconfig")
    assert signed_by(old_cas, served_certificates(hosts, addresses)) == {True}
    with probe():
        run("rotate_ca")
    served = served_certificates(hosts, addresses)
    assert signed_by(read_cas(inventory), served) == {True}
    assert signed_by(old_cas, served) == {False}
    with pytest.raises(ssl.SSLCertVerificationError):
        old_client.get("/api/v1/nodes")
    assert [has_event(eventsctl, one) for one in (event, new_event(client))] == [True, True]
    wait_for_nodes(client)


@pytest.mark.parametrize(("group", "names", "through"), [("masters", MASTERS, WORKER), ("workers", [WORKER], "m1")])
def test_hosts_reboot(run, probe, client, hosts, eventsctl, group, names, through):
    """One group at a time, because the probe needs the load balancer of a host that stays up."""
    before = boots(hosts)
    events_started = start_times(hosts["m2"])["etcd-events"]
    with probe(through), PowerSupply(names):
        run("reboot", "--limit", group, "-e", "reboot_all=true")
    assert sorted(name for name, boot in boots(hosts).items() if boot != before[name]) == names
    assert (start_times(hosts["m2"])["etcd-events"] != events_started) == ("m2" in names)
    assert member_roles(eventsctl, "m2") == all_voters(MASTERS)
    assert [name for name in MASTERS if hosts[name].file("/run/quorate-lock").exists] == []
    assert "rebooted the system on " in run("history", "-e", "cluster_history_length=1").output
    wait_for_nodes(client)


def test_last_run_changes_and_restarts_nothing(run, hosts, etcdctl):
    before = run_parallel(lambda name: start_times(hosts[name]), hosts)
    assert_unchanged(run("site"))
    assert run_parallel(lambda name: start_times(hosts[name]), hosts) == before
    assert_running_version(NEW, hosts, etcdctl)
