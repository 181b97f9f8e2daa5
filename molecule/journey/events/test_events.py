"""The etcd for Events. Each test continues from the state that the previous one left."""

from __future__ import annotations

import json
import re

import pytest

from lab.versions import CURRENT, PREVIOUS
from tests.cluster.availability import assert_available
from tests.cluster.etcd import (
    EVENTS_CLIENT,
    OPERATOR,
    all_voters,
    cluster_id,
    endpoint_status,
    member_ids,
    member_roles,
)
from tests.cluster.hosts import run_command, start_times
from tests.cluster.objects import has_event, new_event
from tests.cluster.playbook import assert_ok
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
DATA = "/var/lib/etcd-events"


@pytest.fixture(scope="module")
def api(api, addresses):
    """The API server of m1, because the virtual address moves while members are down."""
    return api.at_server(f"https://{addresses['m1']}:{api.port}")


def test_api_server_that_fails_to_leave_it_is_rolled_back(play, api, hosts, eventsctl):
    run = play("site", cluster_events_store="shared", masters_api_server_flags={"token-auth-file": "/no-such-file"})
    assert "kube-apiserver did not become ready" in run.flat_output, run.last_lines
    for name in MASTERS:
        assert run_command(hosts[name], "curl -sSk https://127.0.0.1:6443/readyz") == "ok"
    assert has_event(eventsctl, new_event(api))
    assert_ok(play("site"))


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


@pytest.mark.release
@pytest.mark.parametrize("version", [PREVIOUS["etcd"], CURRENT["etcd"]], ids=["downgrade", "upgrade"])
def test_other_version_keeps_the_events(play, variables, api, addresses, eventsctl, events_liveness, version):
    event = new_event(api)
    with assert_available(api, addresses, through="m1", servers=MASTERS, etcd=events_liveness):
        assert_ok(play("upgrade", cluster_versions={**variables["m1"]["cluster_versions"], "etcd": version}))
    assert {endpoint_status(eventsctl, name)["version"] for name in MASTERS} == {version}
    assert has_event(eventsctl, event)


def test_status_warns_before_its_database_is_full(play, hosts, eventsctl):
    run_command(
        hosts["m1"],
        f"for n in $(seq 12); do head -c 700000 /dev/zero | tr '\\0' a | {EVENTS_CLIENT} {OPERATOR} put /filler; done",
    )
    unit, restart = (
        "/etc/systemd/system/etcd-events.service",
        "systemctl daemon-reload && systemctl restart etcd-events",
    )
    assert "of its maximum size" not in play("status", status_wait=60).flat_output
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


def test_it_can_be_given_up_without_a_quorum(reader, play, api, hosts, etcdctl):
    for name in ("m2", "m3"):
        run_command(hosts[name], f"systemctl stop etcd-events && rm -r {DATA}/member")
    wait_until("an API server that is not ready", lambda: api.request("/readyz").status != 200, within=60)
    assert "the etcd for Events has no quorum" in play("status").flat_output
    reader.follow("discard-events")
    assert has_event(etcdctl, new_event(api))
    assert [name for name in MASTERS if hosts[name].file("/etc/systemd/system/etcd-events.service").exists] == []
    assert run_command(hosts["m1"], f"ls {DATA}").startswith("member.backup-")


def test_it_starts_anew(play, api, eventsctl):
    assert_ok(play("site"))
    assert has_event(eventsctl, new_event(api))


def test_restore_starts_it_anew(play, inventory, api, eventsctl):
    before = cluster_id(eventsctl, "m1")
    assert_ok(play("backup", "--extra-vars=pki_archive_passphrase=a-passphrase-of-the-test"))
    snapshot = max((inventory / "snapshots").glob("*.db"))
    assert_ok(play("restore", restore_snapshot=str(snapshot), restore_confirmed="kubernetes"))
    assert cluster_id(eventsctl, "m1") != before
    assert has_event(eventsctl, new_event(api))


def test_flannel_has_its_permissions_and_its_network_after_the_restore(etcdctl):
    assert json.loads(etcdctl("m3", "auth", "status", "--write-out=json"))["enabled"]
    assert etcdctl("m1", "get", "--print-value-only", "/coreos.com/network/config").strip()


@pytest.mark.release
def test_member_that_is_reset_leaves_and_joins_again(play, hosts, etcdctl, eventsctl):
    run_command(hosts["m2"], "systemctl stop etcd-events")
    assert "m3 may not be removed" in play("reset", "--limit=m3", reset_confirmed=True).flat_output
    assert member_roles(etcdctl, "m1") == all_voters(MASTERS)
    run_command(hosts["m2"], "systemctl start etcd-events")
    assert_ok(play("reset", "--limit=m3", reset_confirmed=True))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "m2"])
    assert_ok(play("site"))
    assert member_roles(eventsctl, "m1") == all_voters(MASTERS)
