"""The etcd for Events. Each test continues from the state that the previous one left."""

from __future__ import annotations

import re

import pytest

from tests.cluster.etcd import (
    EVENTS_CLIENT,
    OPERATOR,
    all_voters,
    endpoint_status,
    member_ids,
    member_roles,
)
from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
DATA = "/var/lib/etcd-events"


@pytest.fixture(scope="module")
def api(api, addresses):
    """The API server of m1, because the virtual address moves while members are down."""
    return api.at_server(f"https://{addresses['m1']}:{api.port}")


def test_certificate_of_a_node_opens_nothing(hosts):
    node = "--cert=/etc/kubernetes/flanneld/pki/etcd-client.crt --key=/etc/kubernetes/flanneld/pki/etcd-client.key"
    for words in ("get /registry --prefix", "put /a b", "member add other --learner --peer-urls=https://127.0.0.1:1"):
        done = hosts["m1"].run(f"{EVENTS_CLIENT} {node} {words}")
        assert done.rc != 0
        assert re.search("permission denied|user name not found", done.stderr), done.stderr


def test_member_that_has_lost_its_data_joins_again(play, hosts, eventsctl):
    before = member_ids(eventsctl, "m1")
    run_command(hosts["m2"], f"systemctl stop etcd-events && rm -r {DATA}/member")
    assert "etcd-events is stopped on m2" in play("status").flat_output
    assert_ok(play("site"))
    assert [name for name, identity in member_ids(eventsctl, "m1").items() if identity != before[name]] == ["m2"]
    assert member_roles(eventsctl, "m1") == all_voters(MASTERS)


def test_status_warns_before_its_database_is_full(play, hosts, eventsctl):
    run_command(
        hosts["m1"],
        f"for n in $(seq 12); do head -c 700000 /dev/zero | tr '\\0' a | {EVENTS_CLIENT} {OPERATOR} put /filler; done",
    )
    unit, restart = (
        "/etc/systemd/system/etcd-events.service",
        "systemctl daemon-reload && systemctl restart etcd-events",
    )
    assert "of its maximum size" not in assert_ok(play("status", status_wait=60)).flat_output
    quota = int(endpoint_status(eventsctl, "m2")["dbSize"] / 0.85)
    run_command(hosts["m2"], f"sed -i.saved -E 's/(quota-backend-bytes=)[0-9]+/\\1{quota}/' {unit} && {restart}")
    output = play("status", status_wait=60).flat_output
    run_command(hosts["m2"], f"mv {unit}.saved {unit} && {restart}")
    assert re.search(r"the database of etcd-events on m2 has [89]\d % of its maximum size", output), output


def test_maintenance_shrinks_its_database(reader, eventsctl):
    # A compaction by the playbook keeps the last 1,000 revisions, which would be all of them.
    eventsctl("m1", "compact", "--physical", str(endpoint_status(eventsctl, "m1")["header"]["revision"]))
    before = endpoint_status(eventsctl, "m2")["dbSize"]
    reader.follow("defragment")
    assert endpoint_status(eventsctl, "m2")["dbSize"] < before / 2


def test_host_does_not_reboot_while_another_member_is_down(play, hosts, eventsctl):
    run_command(hosts["m3"], "systemctl stop etcd-events")
    before = start_times(hosts["m2"])
    assert "m2 may not be stopped" in play("reboot", "--limit=m2", reboot_all=True).flat_output
    assert start_times(hosts["m2"]) == before
    run_command(hosts["m3"], "systemctl start etcd-events")
    wait_until("the member", lambda: eventsctl("m3", "endpoint", "health"), within=60)


def test_member_that_is_reset_leaves_and_joins_again(play, hosts, etcdctl, eventsctl):
    run_command(hosts["m2"], "systemctl stop etcd-events")
    assert "m3 may not be removed" in play("reset", "--limit=m3", reset_confirmed=True).flat_output
    assert member_roles(etcdctl, "m1") == all_voters(MASTERS)
    run_command(hosts["m2"], "systemctl start etcd-events")
    wait_until("the member", lambda: eventsctl("m2", "endpoint", "health"), within=60)
    assert_ok(play("reset", "--limit=m3", reset_confirmed=True))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "m2"])
    assert_ok(play("site"))
    assert member_roles(eventsctl, "m1") == all_voters(MASTERS)
