"""The etcd for Events. Each test continues from the state that the previous one left."""

from __future__ import annotations

import json
import re

import pytest

from lab.versions import PREVIOUS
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
from tests.cluster.lab_command import run_lab_command
from tests.cluster.monitor import HealthCheck
from tests.cluster.objects import new_event
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.power import PowerSupply
from tests.cluster.wait import wait_until

MASTERS = ["m1", "m2", "m3"]
DATA = "/var/lib/etcd-events"


@pytest.fixture(scope="module")
def settings():
    """What the tests have added to the inventory so far."""
    return {"cluster_events_store": "separate"}


@pytest.fixture
def play(inventory, settings):
    def run(name, *arguments, **once):
        return run_playbook(name, f"--extra-vars={json.dumps({**settings, **once})}", *arguments, inventory=inventory)

    return run


@pytest.fixture
def available(api, addresses, etcd_client):
    members = {name: HealthCheck(f"https://{addresses[name]}:2382/livez", context=etcd_client) for name in MASTERS}
    return assert_available(api, addresses, through="m1", servers=MASTERS, etcd=members)


def has(client, event) -> bool:
    return event in client("m1", "get", f"/registry/events/default/{event}", "--keys-only")


def test_preview_shows_it_and_starts_nothing(play, hosts):
    output = assert_ok(play("site", "--check", "--diff")).output
    assert "etcd-events.service" in output
    assert "--etcd-servers-overrides=/events#https://" in output
    assert not hosts["m1"].file(DATA).exists


def test_some_of_the_members_do_not_bootstrap_it(play, hosts):
    run = play("site", "--limit=m1,m2")
    assert "m3 could not be observed" in run.flat_output, run.last_lines
    assert not hosts["m1"].file(DATA).exists


def test_running_cluster_gets_it(play, api, addresses, hosts, etcdctl, eventsctl):
    before = {name: start_times(hosts[name])["etcd"] for name in MASTERS}
    with assert_available(api, addresses, through="m1", servers=MASTERS):
        assert_ok(play("site"))
    event = new_event(api)
    assert (has(eventsctl, event), has(etcdctl, event)) == (True, False)
    assert member_roles(eventsctl, "m1") == all_voters(MASTERS)
    assert {name: start_times(hosts[name])["etcd"] for name in MASTERS} == before
    assert "--snapshot-count=20000" in run_command(hosts["m1"], "systemctl cat etcd-events")
    assert_unchanged(play("site"))
    assert_ok(play("status", status_wait=60))


def test_api_server_that_fails_to_leave_it_is_rolled_back(play, api, hosts, eventsctl):
    run = play("site", cluster_events_store="shared", masters_api_server_flags={"no-such-flag": 1})
    assert "kube-apiserver did not become ready" in run.flat_output, run.last_lines
    for name in MASTERS:
        assert run_command(hosts[name], "curl -sSk https://127.0.0.1:6443/readyz") == "ok"
    assert has(eventsctl, new_event(api))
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


def test_other_version_keeps_the_events(play, settings, api, eventsctl, available):
    event = new_event(api)
    settings["cluster_versions"] = {"flannel_cni": "0.9.1", "etcd": PREVIOUS["etcd"]}
    with available:
        assert_ok(play("upgrade"))
    assert {endpoint_status(eventsctl, name)["version"] for name in MASTERS} == {PREVIOUS["etcd"]}
    assert has(eventsctl, event)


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


def test_maintenance_shrinks_its_database(play, eventsctl):
    # A compaction by the playbook keeps the last 1,000 revisions, which would be all of them.
    eventsctl("m1", "compact", "--physical", str(endpoint_status(eventsctl, "m1")["header"]["revision"]))
    before = endpoint_status(eventsctl, "m2")["dbSize"]
    assert_ok(play("maintain_etcd", etcd_defragment="always"))
    assert endpoint_status(eventsctl, "m2")["dbSize"] < before / 2


def test_host_does_not_reboot_while_another_member_is_down(play, hosts, eventsctl):
    run_command(hosts["m3"], "systemctl stop etcd-events")
    before = start_times(hosts["m2"])
    assert "m2 may not be stopped" in play("reboot", "--limit=m2", reboot_all=True).flat_output
    assert start_times(hosts["m2"]) == before
    run_command(hosts["m3"], "systemctl start etcd-events")
    with PowerSupply(["m2"]):
        assert_ok(play("reboot", "--limit=m2", reboot_all=True))
    assert start_times(hosts["m2"])["etcd-events"] != before["etcd-events"]
    assert member_roles(eventsctl, "m2") == all_voters(MASTERS)


def test_rotation_of_the_ca_keeps_the_events(play, api, eventsctl):
    event = new_event(api)
    assert_ok(play("rotate_ca", rotate_only="etcd"))
    assert [has(eventsctl, one) for one in (event, new_event(api))] == [True, True]


def test_it_can_be_given_up_without_a_quorum(play, api, hosts, etcdctl):
    for name in ("m2", "m3"):
        run_command(hosts[name], f"systemctl stop etcd-events && rm -r {DATA}/member")
    wait_until("an API server that is not ready", lambda: api.request("/readyz").status != 200, within=60)
    assert "the etcd for Events has no quorum" in play("status").flat_output
    assert_ok(play("site", cluster_events_store="shared"))
    assert has(etcdctl, new_event(api))
    assert [name for name in MASTERS if hosts[name].file("/etc/systemd/system/etcd-events.service").exists] == []
    assert run_command(hosts["m1"], f"ls {DATA}").startswith("member.backup-")


def test_it_starts_anew(play, api, eventsctl):
    assert_ok(play("site"))
    assert has(eventsctl, new_event(api))


def test_restore_starts_it_anew(play, inventory, api, eventsctl):
    before = cluster_id(eventsctl, "m1")
    assert_ok(play("backup"))
    snapshot = max((inventory / "snapshots").glob("*.db"))
    assert_ok(play("restore", restore_snapshot=str(snapshot), restore_confirmed="kubernetes"))
    assert cluster_id(eventsctl, "m1") != before
    assert has(eventsctl, new_event(api))


def test_member_that_is_reset_leaves_and_joins_again(play, hosts, etcdctl, eventsctl):
    run_command(hosts["m2"], "systemctl stop etcd-events")
    assert "m3 may not be removed" in play("reset", "--limit=m3", reset_confirmed=True).flat_output
    assert member_roles(etcdctl, "m1") == all_voters(MASTERS)
    run_command(hosts["m2"], "systemctl start etcd-events")
    assert_ok(play("reset", "--limit=m3", reset_confirmed=True))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "m2"])
    assert_ok(play("site"))
    assert member_roles(eventsctl, "m1") == all_voters(MASTERS)


def test_spare_replaces_a_dead_member(play, eventsctl):
    run_lab_command("kill", "m3")
    assert_ok(play("heal"))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "m2", "e4"])


def test_removed_member_leaves(play, api, hosts, eventsctl):
    assert_ok(play("remove", remove_hosts="m3", remove_members="m2"))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "e4"])
    assert not hosts["m2"].file("/etc/systemd/system/etcd-events.service").exists
    assert has(eventsctl, new_event(api))


def test_expelled_node_loses_its_user_of_etcd(play, etcdctl):
    before = set(etcdctl("m1", "user", "list").split())
    assert_ok(play("remove", "--limit=!m3", remove_hosts="m2", remove_compromised=True))
    assert before - set(etcdctl("m1", "user", "list").split()) == {"flannel-m2"}
