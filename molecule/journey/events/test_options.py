"""The virtual address, the preference for the own etcd member and the etcd for Events are turned off, and on again.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import pytest

from tests.cluster.api import connect
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, member_roles
from tests.cluster.hosts import run_command, run_parallel, run_script, start_times
from tests.cluster.objects import has_event, new_event
from tests.cluster.playbook import assert_no_warning, assert_ok, assert_unchanged
from tests.cluster.virtual_address import Holders
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
DATA = "/var/lib/etcd-events"
TURNED_OFF = {"cluster_api_virtual_address": "", "cluster_etcd_preference": "none", "masters_api_server_flags": {}}


@pytest.fixture(scope="module")
def api(api, addresses):
    """The API server of m1, because the virtual address goes away."""
    return api.at_server(f"https://{addresses['m1']}:{api.port}")


def read_event_flags(hosts):
    def read(name):
        processes = run_script(hosts[name], "processes")
        [arguments] = [found["arguments"] for found in processes if found["program"] == "kube-apiserver"]
        return [argument for argument in arguments if argument.startswith("--event-ttl")]

    return run_parallel(read, MASTERS)


def test_api_server_that_fails_to_leave_the_etcd_for_events_is_rolled_back(play, api, hosts, eventsctl):
    run = play("site", cluster_events_store="shared", masters_api_server_flags={"token-auth-file": "/no-such-file"})
    assert "kube-apiserver did not become ready" in run.flat_output, run.last_lines
    for name in MASTERS:
        assert run_command(hosts[name], "curl -sSk https://127.0.0.1:6443/readyz") == "ok"
    assert has_event(eventsctl, new_event(api))


def test_address_and_preference_are_turned_off(play, inventory, hosts, members_in_use):
    with Holders() as holders:
        assert_ok(play("site", **TURNED_OFF))
    assert max(map(len, holders.seen)) == 1, holders.seen
    assert (holders.now(), members_in_use("m1")) == ((), set())
    assert connect(inventory / "admin.kubeconfig").request("/readyz").status == 200
    assert read_event_flags(hosts) == {name: [] for name in MASTERS}


def test_etcd_for_events_can_be_given_up_without_a_quorum(reader, play, api, hosts, etcdctl):
    for name in ("m2", "m3"):
        run_command(hosts[name], f"systemctl stop etcd-events && rm -r {DATA}/member")
    wait_until("an API server that is not ready", lambda: api.request("/readyz").status != 200, within=60)
    assert "the etcd for Events has no quorum" in play("status", **TURNED_OFF).flat_output
    reader.with_variables(**TURNED_OFF).follow("discard-events")
    assert has_event(etcdctl, new_event(api))
    assert [name for name in MASTERS if hosts[name].file("/etc/systemd/system/etcd-events.service").exists] == []
    assert run_command(hosts["m1"], f"ls {DATA}").startswith("member.backup-")


def test_preview_shows_the_etcd_for_events_and_starts_nothing(play, hosts):
    output = assert_ok(play("site", "--check", "--diff")).output
    assert "etcd-events.service" in output
    assert "--etcd-servers-overrides=/events#https://" in output
    assert not hosts["m1"].file(f"{DATA}/member").exists


def test_all_are_turned_on_under_load(play, api, hosts, addresses, etcdctl, eventsctl, members_in_use):
    before = {name: start_times(hosts[name])["etcd"] for name in MASTERS}
    with assert_available(api, addresses, through="w1", servers=MASTERS), Holders() as holders:
        assert_no_warning(assert_ok(play("site")))
    assert max(map(len, holders.seen)) == 1, holders.seen
    assert holders.now()
    assert members_in_use("m1")
    assert read_event_flags(hosts) == {name: ["--event-ttl=2h"] for name in MASTERS}

    event = new_event(api)
    assert (has_event(eventsctl, event), has_event(etcdctl, event)) == (True, False)
    assert member_roles(eventsctl, "m1") == all_voters(MASTERS)
    assert {name: start_times(hosts[name])["etcd"] for name in MASTERS} == before
    assert "--snapshot-count=20000" in run_command(hosts["m1"], "systemctl cat etcd-events")
    assert_unchanged(assert_ok(play("site")))
