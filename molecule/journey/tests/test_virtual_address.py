"""The virtual address. Each test continues from the state that the previous one left."""

from __future__ import annotations

import contextlib
import time

import pytest

from tests.cluster.hosts import run_command, start_times
from tests.cluster.partition import dropping
from tests.cluster.playbook import assert_unchanged, run_playbook
from tests.cluster.probe import Probe
from tests.cluster.virtual_address import ADDRESS, MASTERS, Holders
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

TAKEOVER_SECONDS = 8  # keepalived takes a silent master for dead before


@pytest.fixture(autouse=True)
def holders(api, addresses):
    """Each test begins with ready API servers, and fails if the address was ever in two places."""
    for name in MASTERS:
        wait_until_ready(api.at_server(f"https://{addresses[name]}:6443"))
    with Holders() as watched:
        wait_until("a holder", watched.now, within=30)
        yield watched
    assert max(map(len, watched.seen)) == 1, watched.seen


def wait_until_ready(api):
    wait_until(f"the API at {api.host}", lambda: api.request("/readyz", timeout=2).status == 200, within=120)


@contextlib.contextmanager
def killed(host, unit):
    run_command(host, f"systemctl kill --signal=KILL {unit}; systemctl stop {unit}")
    try:
        yield
    finally:
        run_command(host, f"systemctl start --no-block {unit}")


def test_kubeconfig_has_the_address(reader, api):
    assert f"is running at https://{ADDRESS}:" in reader.follow("virtual-address").output
    assert (api.host, api.request("/readyz").status) == (ADDRESS, 200)


def test_api_server_prefers_its_own_member_and_works_without_it(api, hosts, addresses, members_in_use):
    for name in MASTERS:
        # Health checks of the other members may be open for a moment.
        wait_until(f"only the member of {name}", lambda: members_in_use(name) == {addresses[name]}, within=60)  # noqa: B023
    own, started = api.at_server(f"https://{addresses['m2']}:6443"), start_times(hosts["m2"])["kube-apiserver"]
    with Probe(api=own, name="member") as probe:
        run_command(hosts["m2"], "systemctl stop etcd")
        before = len(probe.result.acknowledged_writes)
        wait_until("writes without the member", lambda: len(probe.result.acknowledged_writes) > before + 5, within=30)
        assert own.request("/readyz").status == 200
        run_command(hosts["m2"], "systemctl start etcd")
    assert (probe.result.failed, start_times(hosts["m2"])["kube-apiserver"]) == ([], started)


def test_api_server_leaves_a_member_that_hangs(api, hosts, addresses):
    own = api.at_server(f"https://{addresses['m3']}:6443")
    run_command(hosts["m3"], "systemctl kill --signal=STOP etcd")
    try:
        wait_until("an API server that misses its member", lambda: own.request("/readyz").status != 200, within=30)
        wait_until_ready(own)
    finally:
        run_command(hosts["m3"], "systemctl kill --signal=CONT etcd")


@pytest.mark.parametrize("fault", ["kube-apiserver", "api-virtual-address", "link"])
def test_address_leaves_a_broken_master_and_does_not_return(api, hosts, addresses, holders, report, fault):
    [first] = holders.now()
    began = time.monotonic()
    with dropping(first) if fault == "link" else killed(hosts[first], fault):
        wait_until("another holder", lambda: set(holders.now()) - {first}, within=60, every=0.05)
        report(f"without {fault} the address moved in {time.monotonic() - began:.1f} s")
        wait_until_ready(api)
    wait_until_ready(api.at_server(f"https://{addresses[first]}:6443"))
    time.sleep(TAKEOVER_SECONDS)
    assert first not in holders.now()


def test_master_that_hears_no_vrrp_does_not_take_the_address(holders):
    deaf = min(set(MASTERS).difference(holders.now()))
    with dropping(deaf, "ip protocol 112"):
        time.sleep(2 * TAKEOVER_SECONDS)
    assert not any(deaf in one for one in holders.seen)


def test_address_stays_without_a_quorum(api, hosts):
    with killed(hosts["m1"], "etcd"), killed(hosts["m2"], "etcd"):
        time.sleep(2 * TAKEOVER_SECONDS)
        wait_until("an answer that says what is wrong", lambda: "[-]etcd" in api.request("/readyz").text, within=30)


def test_address_of_another_machine_is_refused(inventory):
    run = assert_unchanged(run_playbook("site", "-ecluster_api_virtual_address=192.168.77.1", inventory=inventory))
    assert run.code != 0
    assert "is in use by the machine" in run.flat_output, run.last_lines
