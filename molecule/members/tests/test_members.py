"""Add, replace and remove etcd members while clients use the cluster. Each test continues from the state that the previous one left."""

from __future__ import annotations

import functools
import json
import re
import ssl
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.etcd import (
    all_voters,
    client_urls,
    cluster_id,
    configured_endpoints,
    liveness_checks,
    member_ids,
    member_roles,
)
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import run_lab_command
from tests.cluster.monitor import HealthCheck
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_at, run_playbook
from tests.cluster.workload import is_ready

THREE = ["m1", "m2", "w1"]
Probing = Callable[..., AbstractContextManager[object]]


@pytest.fixture(scope="module")
def three_members(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The inventory with three etcd members and two masters."""
    return inventory_with_groups(
        inventory, tmp_path_factory.mktemp("inventories") / "three-members", {"etcd": THREE, "masters": ["m1", "m2"]}
    )


@pytest.fixture
def liveness(addresses: Mapping[str, str], etcd_client: ssl.SSLContext) -> Mapping[str, HealthCheck]:
    """Liveness checks of the three members."""
    return liveness_checks(addresses, THREE, client=etcd_client)


@pytest.fixture
def other_api(api: Api, addresses: Mapping[str, str]) -> Api:
    return api.at_server(f"https://{addresses['m2']}:{api.port}")


@pytest.fixture
def available_without_m1(other_api: Api, addresses: Mapping[str, str], liveness: Mapping[str, HealthCheck]) -> Probing:
    """A function that asserts that m2 serves the API during a `with` block in which m1 is lost."""
    return functools.partial(
        assert_available, other_api, addresses, through="w1", servers=["m2"], etcd=liveness, host_killed=True
    )


def test_replaced_etcd_group_bootstraps_no_second_cluster(
    inventory: Path, tmp_path: Path, etcdctl: Callable[..., str], hosts: Mapping[str, Host]
) -> None:
    others = ["w1", "e2", "e3"]
    groups = {"masters": ["m1", "m2"], "etcd": others, "etcd_spares": []}
    run = run_playbook("site", inventory=inventory_with_groups(inventory, tmp_path / "replaced", groups))
    assert run.code != 0
    assert "The inventory does not have m1 (192.168.77.11) as etcd members" in run.flat_output, run.last_lines
    assert member_roles(etcdctl, "m1") == all_voters(["m1"])
    assert [name for name in others if hosts[name].file("/var/lib/etcd/member").exists] == []


def test_preview_of_new_masters_waits_for_nothing(inventory: Path, tmp_path: Path, hosts: Mapping[str, Host]) -> None:
    """The data directory of e3 is a link to a disk of its own, here and when e3 joins later."""
    run_command(hosts["e3"], "mkdir -p /var/lib/disk/lost+found && ln -s disk /var/lib/etcd")
    groups = {"etcd": ["m1", "w1", "e3"], "masters": THREE, "etcd_spares": []}
    grown = inventory_with_groups(inventory, tmp_path / "grown", groups)
    run = assert_ok(run_playbook("site", "--check", "--diff", "-v", inventory=grown))
    assert "Promote w1 when it has caught up" in run.flat_output


def test_next_run_promotes_a_learner_after_a_killed_run(
    three_members: Path, api: Api, hosts: Mapping[str, Host], addresses: Mapping[str, str], etcdctl: Callable[..., str]
) -> None:
    """The first API server restarts for the new members. By then the load balancers use the second one."""
    before = cluster_id(etcdctl, "m1")
    with assert_available(api, addresses, through="w1", servers=["m1", "m2"]):
        kill_playbook_at("site", inventory=three_members, task="Start the learner", line=r"(changed|ok): \[m2\]")
        assert member_roles(etcdctl, "m1") in ({"m1": "voter", "m2": "learner"}, {"m1": "voter", "": "learner"})
        assert_ok(run_playbook("site", inventory=three_members))
    assert member_roles(etcdctl, "m1") == all_voters(THREE)
    assert cluster_id(etcdctl, "w1") == before
    assert run_parallel(lambda name: configured_endpoints(hosts, name), ["m1", "m2"]) == dict.fromkeys(
        ["m1", "m2"], client_urls(addresses, THREE)
    )
    assert_unchanged(assert_ok(run_playbook("site", inventory=three_members)))


def test_first_host_of_all_groups_is_replaced_by_an_empty_one(
    three_members: Path,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    available_without_m1: Probing,
    etcdctl: Callable[..., str],
) -> None:
    before, old_cluster_id = member_ids(etcdctl, "m2"), cluster_id(etcdctl, "m2")
    ca = (three_members / "pki/etcd/ca.crt").read_bytes()
    with available_without_m1():
        run_lab_command("replace", "m1")
        status = run_playbook("status", inventory=three_members)
        findings = json.loads((three_members / "status/status.json").read_text(encoding="utf-8"))["findings"]
        assert_ok(run_playbook("site", inventory=three_members))
    about_m1 = [(finding["state"], finding["check"]) for finding in findings if "m1" in finding["hosts"]]
    assert (status.code, about_m1) == (2, [("broken", "wiped_hosts")]), status.output
    after = member_ids(etcdctl, "m1")
    assert member_roles(etcdctl, "m1") == all_voters(THREE)
    assert {name: after[name] == before[name] for name in after} == {"m1": False, "m2": True, "w1": True}
    assert cluster_id(etcdctl, "m1") == old_cluster_id
    assert (three_members / "pki/etcd/ca.crt").read_bytes() == ca
    assert configured_endpoints(hosts, "m1") == client_urls(addresses, THREE)


def etcd_start_times(hosts: Mapping[str, Host], names: list[str]) -> dict[str, str]:
    return run_parallel(lambda name: start_times(hosts[name])["etcd"], names)


def test_no_member_is_restarted_while_another_is_down(
    three_members: Path,
    hosts: Mapping[str, Host],
    available_without_m1: Probing,
    etcdctl: Callable[..., str],
) -> None:
    before = etcd_start_times(hosts, ["m2", "w1"])
    flags = json.dumps({"etcd_flags": {"snapshot-count": 20000}})
    with available_without_m1():
        run_lab_command("kill", "m1")
        change_run = run_playbook("site", f"--extra-vars={flags}", inventory=three_members)
        assert change_run.code != 0
        assert re.search(r"without (m2|w1) 1 remains. Bring back m1 first", change_run.flat_output), (
            change_run.last_lines
        )
    assert etcd_start_times(hosts, ["m2", "w1"]) == before
    assert member_roles(etcdctl, "m2") == all_voters(THREE)


def test_unreachable_first_host_can_be_removed(
    three_members: Path,
    other_api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    available_without_m1: Probing,
    etcdctl: Callable[..., str],
) -> None:
    """The only remaining API server restarts for the new member list, so clients have to retry their requests meanwhile."""
    with available_without_m1(retry_seconds=60):
        check_run = assert_ok(
            run_playbook("remove", "--check", "--extra-vars=remove_hosts=m1", inventory=three_members)
        )
        assert "the host itself is not reachable" in check_run.flat_output
        assert member_roles(etcdctl, "m2") == all_voters(THREE)
        run = assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m1", inventory=three_members))
    assert "Take m1 out of it" in run.flat_output
    assert member_roles(etcdctl, "m2") == all_voters(["m2", "w1"])
    assert configured_endpoints(hosts, "m2") == client_urls(addresses, ["m2", "w1"])
    assert sorted(node["metadata"]["name"] for node in other_api.get("/api/v1/nodes")["items"]) == ["m2", "w1"]
    assert_unchanged(assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m1", inventory=three_members)))


def test_removed_host_returns_empty_as_the_cluster_grows_to_five_members(
    inventory: Path,
    tmp_path: Path,
    api: Api,
    other_api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    five, old_cluster_id = [*THREE, "e2", "e3"], cluster_id(etcdctl, "m2")
    groups = {"masters": ["m1", "m2"], "etcd": five, "etcd_spares": []}
    run_lab_command("replace", "m1")
    with assert_available(other_api, addresses, through="w1", servers=["m1", "m2"]):
        assert_ok(run_playbook("site", inventory=inventory_with_groups(inventory, tmp_path / "five", groups)))
    assert member_roles(etcdctl, "e3") == all_voters(five)
    assert cluster_id(etcdctl, "m1") == old_cluster_id
    assert configured_endpoints(hosts, "m2") == client_urls(addresses, five)
    assert sorted(node["metadata"]["name"] for node in api.get("/api/v1/nodes")["items"] if is_ready(node)) == THREE
