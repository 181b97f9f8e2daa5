"""Move etcd from the masters to other hosts and back, while clients use the cluster. In the end, the only master moves.

Each test continues from the state that the previous one left. The first one needs the five members of test_members.py.
"""

from __future__ import annotations

import functools
import re
import shutil
import ssl
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, client_urls, cluster_id, configured_endpoints, liveness_checks, member_roles
from tests.cluster.hosts import run_command, run_parallel, run_script
from tests.cluster.inventory import inventory_with_groups, link_inventory
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.workload import is_ready
from tests.manual.reader import Reader

pytestmark = pytest.mark.release

MASTERS, ETCD_HOSTS = ["m1", "m2"], ["w1", "e2", "e3"]
FORCE = "--extra-vars=remove_force=true"
Probing = Callable[..., AbstractContextManager[object]]


@pytest.fixture
def available(api: Api, addresses: Mapping[str, str]) -> Probing:
    """A function that asserts that the masters serve the API during a `with` block."""
    return functools.partial(assert_available, api, addresses, servers=MASTERS)


@pytest.fixture(scope="module")
def altered_inventory(
    inventory: Path, final_inventory: Path, tmp_path_factory: pytest.TempPathFactory
) -> Callable[..., Path]:
    """A function that writes the etcd members and other groups into the inventory. The files of earlier runs stay."""
    shutil.rmtree(final_inventory, ignore_errors=True)
    link_inventory(inventory, final_inventory, exclude=["hosts.yml"])

    def write(*members: str, **others: list[str]) -> Path:
        groups = {"masters": MASTERS, "etcd": list(members), "etcd_spares": [], **others}
        edited = inventory_with_groups(inventory, tmp_path_factory.mktemp("groups") / "inventory", groups)
        shutil.copy(edited / "hosts.yml", final_inventory)
        return final_inventory

    return write


def test_all_members_are_defragmented(
    altered_inventory: Callable[..., Path],
    available: Probing,
    addresses: Mapping[str, str],
    etcd_client: ssl.SSLContext,
) -> None:
    inventory = altered_inventory(*MASTERS, *ETCD_HOSTS)
    liveness = liveness_checks(addresses, [*MASTERS, *ETCD_HOSTS], client=etcd_client)
    with available(through="m2", etcd=liveness):
        run = assert_ok(
            run_playbook(
                "maintain_etcd", "--extra-vars=etcd_compact=always etcd_defragment=always", inventory=inventory
            )
        )
    assert sum(run.changed.values()) == 1, run.output
    assert sorted(set(re.findall(r"Defragment (\w+)\.", run.output))) == sorted([*MASTERS, *ETCD_HOSTS])
    second_run = assert_ok(run_playbook("maintain_etcd", inventory=inventory))
    assert sum(second_run.changed.values()) == 0, second_run.output
    assert "There is nothing to do." in second_run.flat_output


def test_etcd_moves_off_the_masters(
    reader: Reader,
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcd_client: ssl.SSLContext,
    etcdctl: Callable[..., str],
) -> None:
    old_cluster_id = cluster_id(etcdctl, "m1")
    # Monitor only the members that stay. Both others stop in the end.
    liveness = liveness_checks(addresses, ETCD_HOSTS, client=etcd_client)
    with available(through="m2", etcd=liveness):
        of_two_masters = reader.replacing({"m1,m2,m3": ",".join(MASTERS)})
        of_two_masters.with_inventory(altered_inventory(*MASTERS, *ETCD_HOSTS)).follow("remove-members")
    assert member_roles(etcdctl, "w1") == all_voters(ETCD_HOSTS)
    assert cluster_id(etcdctl, "w1") == old_cluster_id
    assert run_parallel(lambda name: configured_endpoints(hosts, name), MASTERS) == dict.fromkeys(
        MASTERS, client_urls(addresses, ETCD_HOSTS)
    )
    assert run_parallel(lambda name: hosts[name].file("/etc/etcd").exists, MASTERS) == dict.fromkeys(MASTERS, False)
    running = run_parallel(
        lambda name: {process["program"] for process in run_script(hosts[name], "processes")}, MASTERS
    )
    assert [name for name in MASTERS if "etcd" in running[name]] == []
    assert run_command(hosts["m1"], "ls -d /var/lib/etcd/member.backup-*").strip()
    assert_unchanged(assert_ok(run_playbook("site", inventory=altered_inventory(*ETCD_HOSTS))))


def test_etcd_moves_back_to_the_masters(
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    inventory = altered_inventory(*MASTERS, *ETCD_HOSTS)
    with available(through="m2"):
        assert_ok(run_playbook("site", inventory=inventory))
        assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=e2,e3", inventory=inventory))
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "m2", "w1"])
    assert configured_endpoints(hosts, "m1") == client_urls(addresses, ["m1", "m2", "w1"])


def test_removed_hosts_have_no_leftovers(hosts: Mapping[str, Host]) -> None:
    # Their etcd data is in a backup copy.
    folders = ["/etc/etcd", "/opt/quorate", "/var/lib/quorate", "/var/lib/etcd", "/etc/systemd/system/etcd.service"]
    found = run_parallel(lambda name: [path for path in folders if hosts[name].file(path).exists], ["e2", "e3"])
    assert found == {"e2": [], "e3": ["/var/lib/etcd"]}


def test_data_stays_on_its_own_disk(hosts: Mapping[str, Host]) -> None:
    run_command(hosts["e3"], "test -L /var/lib/etcd && cd /var/lib/disk && ls -d lost+found etcd.backup-*/member/wal")


def test_spare_replaces_the_member_on_a_failed_master(
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    old_cluster_id = cluster_id(etcdctl, "m1")
    inventory = altered_inventory("m1", "m2", "w1", etcd_spares=["e2"])
    # Load balancers need a second to notice the loss of an API server.
    with available(through="m1", host_killed=True, retry_seconds=10):
        run_lab_command("kill", "m2")
        run = assert_ok(run_playbook("heal", inventory=inventory))
    assert "etcd is healed: e2 has taken the place of m2" in run.flat_output
    assert "m2 did not answer, so no API server was restarted" in run.flat_output
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "w1", "e2"])
    assert cluster_id(etcdctl, "e2") == old_cluster_id
    # This is the only API server left, so the run does not restart it for the new endpoints.
    assert configured_endpoints(hosts, "m1") == client_urls(addresses, ["m1", "m2", "w1"])

    run_lab_command("start", "m2")
    assert_ok(run_playbook("site", inventory=inventory))
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "w1", "e2"])
    assert run_parallel(lambda name: configured_endpoints(hosts, name), MASTERS) == dict.fromkeys(
        MASTERS, client_urls(addresses, ["m1", "w1", "e2"])
    )
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))


def test_cluster_shrinks_to_one_master_and_member(
    altered_inventory: Callable[..., Path], kubectl: Callable[..., str], etcdctl: Callable[..., str]
) -> None:
    leaving = "--extra-vars=remove_hosts=m2 remove_members=w1,e2"
    assert_ok(run_playbook("remove", leaving, FORCE, inventory=altered_inventory("m1", "w1", "e2")))
    assert member_roles(etcdctl, "m1") == all_voters(["m1"])
    assert kubectl("get", "nodes", "--output=name").split() == ["node/m1", "node/w1"]


def test_only_master_moves_to_new_hardware(
    altered_inventory: Callable[..., Path],
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    old_cluster_id = cluster_id(etcdctl, "m1")
    both = altered_inventory("m1", "e3", masters=["m1", "e3"], workers=["w1"])
    assert_ok(run_playbook("site", "--extra-vars=cluster_allow_even_etcd=true", inventory=both))
    run_command(hosts["e3"], "cd /var/lib/disk && ls -d lost+found member/wal etcd.backup-*/member/wal")
    refused_run = run_playbook("remove", "--extra-vars=remove_hosts=m1", inventory=both)
    assert refused_run.code != 0
    assert "remove_force" in refused_run.flat_output, refused_run.last_lines
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "e3"])
    assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m1", FORCE, inventory=both))

    moved = altered_inventory("e3", masters=["e3"], workers=["w1"])
    assert_ok(run_playbook("site", inventory=moved))
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=moved))
    assert member_roles(etcdctl, "e3") == all_voters(["e3"])
    assert cluster_id(etcdctl, "e3") == old_cluster_id
    nodes = api.at_server(f"https://{addresses['e3']}:{api.port}").get("/api/v1/nodes")["items"]
    assert {node["metadata"]["name"]: is_ready(node) for node in nodes} == {"e3": True, "w1": True}
