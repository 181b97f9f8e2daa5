"""The playbook reboot while clients read and write. Each test continues from the state that the previous one left."""

from __future__ import annotations

import ssl
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

import pytest
import yaml
from testinfra.host import Host

from lab import paths, platform
from lab.cloud import Cloud
from lab.podman import Lab
from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.etcd import find_leader, liveness_checks, member_ids
from tests.cluster.hooks import hook_calls, write_hooks
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_at, run_playbook
from tests.cluster.power import PowerSupply

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
WORKERS = ["w1", "w2", "w3"]
ALL = "--extra-vars=reboot_all=true"


@pytest.fixture(scope="session")
def inventory(inventory: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """With a spare, which could replace a member that reboots. After the first worker, the others reboot together."""
    lab = Lab(cache=paths.cache(), architecture=platform.architecture())
    spare = {"ansible_host": Cloud(lab, inventory=inventory).ensure("e4")["address"]}
    additions = {"all": {"vars": {"workers_batch": 2}}, "etcd_spares": {"hosts": {"e4": spare}}}
    folder = link_inventory(inventory, tmp_path_factory.mktemp("reboot") / "inventory")
    (folder / "reboot.yml").write_text(yaml.safe_dump(additions), encoding="utf-8")
    # If this file runs alone, the cluster still has the previous version.
    assert_ok(run_playbook("upgrade", inventory=folder))
    return folder


@pytest.fixture
def boots(hosts: Mapping[str, Host]) -> Callable[[], dict[str, int]]:
    """A function that returns when each host has booted. All hosts of the lab have the same clock."""
    command = "cut -d' ' -f22 /proc/1/stat"
    return lambda: run_parallel(lambda name: int(run_command(hosts[name], command)), MASTERS + WORKERS)


def cordoned(api: Api) -> list[str]:
    return [node["metadata"]["name"] for node in api.get("/api/v1/nodes")["items"] if node["spec"].get("unschedulable")]


def rebooted(before: Mapping[str, int], after: Mapping[str, int]) -> list[str]:
    """The hosts that have rebooted, in this order."""
    changed: Iterable[str] = (name for name in before if before[name] != after[name])
    return sorted(changed, key=lambda name: after[name])


def test_no_host_needs_a_reboot(inventory: Path) -> None:
    run = assert_ok(run_playbook("reboot", inventory=inventory))
    assert "No host has to reboot." in run.flat_output
    assert_unchanged(run)


def test_check_mode_lists_all_hosts(inventory: Path, boots: Callable[[], dict[str, int]]) -> None:
    before = boots()
    output = assert_ok(run_playbook("reboot", "--check", ALL, inventory=inventory)).flat_output
    assert [name for name in MASTERS + WORKERS if f"{name}: reboot host (reboot_all is set)" not in output] == []
    assert boots() == before


def test_hosts_reboot_while_the_cluster_serves(
    inventory: Path,
    api: Api,
    addresses: Mapping[str, str],
    etcd_client: ssl.SSLContext,
    etcdctl: Callable[..., str],
    boots: Callable[[], dict[str, int]],
) -> None:
    """No request fails, and at most one API server and one member are down. The playbook heal does not replace a member that reboots."""
    leader, members, before = find_leader(etcdctl, MASTERS), member_ids(etcdctl, "m1"), boots()
    healings: list[str] = []

    def heal(name: str) -> None:
        # Once is enough, and takes a while.
        if name in MASTERS and not healings:
            healings.append(run_playbook("heal", inventory=inventory).flat_output)

    liveness = liveness_checks(addresses, MASTERS, client=etcd_client)
    with (
        assert_available(api, addresses, through="w3", servers=MASTERS, etcd=liveness),
        PowerSupply(MASTERS + WORKERS, while_off=heal),
    ):
        run = assert_ok(run_playbook("reboot", "--limit=all:!w3", ALL, inventory=inventory))
    order = rebooted(before, boots())
    assert set(order[:2]) == {*MASTERS} - {leader}, run.output
    assert order[2:] == [leader, "w1", "w2"], run.output
    assert "etcd: restarted on" in run.flat_output
    assert "Another run is at work" in healings[0]
    assert member_ids(etcdctl, "m1") == members
    assert not (inventory / "etcd_replaced.txt").exists()
    assert cordoned(api) == []


def test_same_command_continues_after_a_kill(
    inventory: Path, api: Api, addresses: Mapping[str, str], boots: Callable[[], dict[str, int]]
) -> None:
    arguments = (f"--limit={','.join(WORKERS)}", ALL)
    before = boots()
    with assert_available(api, addresses, through="m1", servers=MASTERS), PowerSupply(WORKERS):
        kill_playbook_at(
            "reboot",
            *arguments,
            inventory=inventory,
            task="Wait until the components are ready again",
            line=r"ok: \[w1\]",
        )
        between = boots()
        assert rebooted(before, between) == ["w1"]
        assert cordoned(api) == ["w1"]
        assert_ok(run_playbook("reboot", *arguments, inventory=inventory))
    assert set(rebooted(between, boots())) == {"w2", "w3"}
    assert cordoned(api) == []


def test_no_host_reboots_twice_after_a_kill_at_the_last_host(
    inventory: Path, api: Api, boots: Callable[[], dict[str, int]], tmp_path: Path
) -> None:
    arguments = ("--limit=w3", ALL, write_hooks(tmp_path))
    with PowerSupply(WORKERS):
        kill_playbook_at(
            "reboot",
            *arguments,
            inventory=inventory,
            task="Wait until the components are ready again",
            line=r"ok: \[w3\]",
        )
        between = boots()
        run = assert_ok(run_playbook("reboot", *arguments, inventory=inventory))
    assert boots() == between
    assert "after_host reboot_hosts w3" in hook_calls(run.flat_output)
    assert cordoned(api) == []
    assert (
        "w3: reboot host" in assert_ok(run_playbook("reboot", "--check", *arguments, inventory=inventory)).flat_output
    )


def test_cluster_still_matches_the_inventory(inventory: Path) -> None:
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
