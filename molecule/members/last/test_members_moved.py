"""Move etcd from the masters to other hosts and back, while clients use the cluster. In the end, the only master moves.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import functools
import re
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
from tests.cluster.inventory import inventory_with_groups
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


@pytest.fixture
def altered_inventory(inventory: Path, tmp_path: Path) -> Callable[..., Path]:
    """A function that returns the inventory with a second master and other etcd members and spares."""

    def create(*names: str, spares: tuple[str, ...] = ()) -> Path:
        groups = {"masters": MASTERS, "etcd": names, "etcd_spares": spares}
        return inventory_with_groups(
            inventory, tmp_path / "-".join(names), {group: list(hosts) for group, hosts in groups.items()}
        )

    return create


def test_cluster_grows_to_five_members(
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    old_cluster_id = cluster_id(etcdctl, "m1")
    with available(through="m2"):
        assert_ok(run_playbook("site", inventory=altered_inventory(*MASTERS, *ETCD_HOSTS)))
    assert member_roles(etcdctl, "e3") == all_voters([*MASTERS, *ETCD_HOSTS])
    assert cluster_id(etcdctl, "w1") == old_cluster_id
    assert configured_endpoints(hosts, "m2") == client_urls(addresses, [*MASTERS, *ETCD_HOSTS])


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
    inventory = altered_inventory(*ETCD_HOSTS)
    # The admin kubeconfig in this copy of the inventory still names the only previous master.
    assert set(assert_ok(run_playbook("site", inventory=inventory)).changed.values()) == {0, 1}
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))


def test_etcd_moves_back_to_the_masters(
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    with available(through="m2"):
        assert_ok(run_playbook("site", inventory=altered_inventory(*MASTERS, *ETCD_HOSTS)))
        assert_ok(
            run_playbook(
                "remove", "--extra-vars=remove_hosts=e2,e3", inventory=altered_inventory(*MASTERS, *ETCD_HOSTS, "m1")
            )
        )
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "m2", "w1"])
    assert configured_endpoints(hosts, "m1") == client_urls(addresses, ["m1", "m2", "w1"])


def test_removed_hosts_have_no_leftovers(hosts: Mapping[str, Host]) -> None:
    # Their etcd data is in a backup copy.
    folders = ["/etc/etcd", "/opt/quorate", "/var/lib/quorate", "/var/lib/etcd", "/etc/systemd/system/etcd.service"]
    found = run_parallel(lambda name: [path for path in folders if hosts[name].file(path).exists], ["e2", "e3"])
    assert found == {"e2": [], "e3": []}


def test_spare_replaces_the_member_on_a_failed_master(
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    old_cluster_id = cluster_id(etcdctl, "m1")
    inventory = altered_inventory("m1", "m2", "w1", spares=("e2",))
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


def test_removed_master_has_no_leftovers(
    altered_inventory: Callable[..., Path],
    available: Probing,
    hosts: Mapping[str, Host],
    kubectl: Callable[..., str],
) -> None:
    inventory = altered_inventory("m1", "w1", "e2")
    with available(through="m1"):
        assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m2", inventory=inventory))
    assert kubectl("get", "nodes", "--output=name").split() == ["node/m1", "node/w1"]
    assert "192.168.77.12" not in run_command(hosts["m1"], "cat /etc/kubernetes/load-balancer/haproxy.cfg")
    folders = ["/etc/kubernetes", "/opt/quorate", "/var/lib/kubelet", "/etc/systemd/system/kubelet.service"]
    assert [path for path in folders if hosts["m2"].file(path).exists] == []
    assert {process["program"] for process in run_script(hosts["m2"], "processes")}.isdisjoint(
        {"kubelet", "kube-apiserver", "containerd", "haproxy"}
    )


def test_only_master_moves_to_new_hardware(
    inventory: Path,
    final_inventory: Path,
    tmp_path: Path,
    api: Api,
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
) -> None:
    def write_inventory(folder: Path, *, masters: list[str], etcd: list[str]) -> Path:
        groups = {"masters": masters, "etcd": etcd, "etcd_spares": [], "workers": ["w1"]}
        return inventory_with_groups(inventory, folder, groups)

    three = write_inventory(tmp_path / "three", masters=["m1"], etcd=["m1", "w1", "e2"])
    assert_ok(run_playbook("remove", "--extra-vars=remove_members=w1,e2", FORCE, inventory=three))
    old_cluster_id = cluster_id(etcdctl, "m1")
    assert member_roles(etcdctl, "m1") == all_voters(["m1"])

    both = write_inventory(tmp_path / "both", masters=["m1", "e3"], etcd=["m1", "e3"])
    assert_ok(run_playbook("site", "--extra-vars=cluster_allow_even_etcd=true", inventory=both))
    refused_run = run_playbook("remove", "--extra-vars=remove_hosts=m1", inventory=both)
    assert refused_run.code != 0
    assert "remove_force" in refused_run.flat_output, refused_run.last_lines
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "e3"])
    assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m1", FORCE, inventory=both))

    moved = write_inventory(final_inventory, masters=["e3"], etcd=["e3"])
    assert_ok(run_playbook("site", inventory=moved))
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=moved))
    assert member_roles(etcdctl, "e3") == all_voters(["e3"])
    assert cluster_id(etcdctl, "e3") == old_cluster_id
    nodes = api.at_server(f"https://{addresses['e3']}:{api.port}").get("/api/v1/nodes")["items"]
    assert {node["metadata"]["name"]: is_ready(node) for node in nodes} == {"e3": True, "w1": True}
