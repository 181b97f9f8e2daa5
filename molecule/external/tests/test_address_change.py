"""Change the addresses of etcd members one at a time, while clients use the cluster."""

from __future__ import annotations

import json
import ssl
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import etcd
from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.etcd import configured_endpoints
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("healthy_cluster")]


NEW_ADDRESSES = {"e2": "192.168.77.62", "e3": "192.168.77.63"}


@pytest.fixture
def moved_inventory(inventory: Path, hosts: Mapping[str, Host], tmp_path: Path) -> Callable[..., Path]:
    """A function that returns the inventory with new addresses for some members. The hosts have both addresses."""
    for name, address in NEW_ADDRESSES.items():
        run_command(hosts[name], "ip address replace %s/24 dev eth0", address)

    def create(*names: str) -> Path:
        folder = link_inventory(inventory, tmp_path / "-".join(["moved", *names]))
        (folder / "host_vars").mkdir()
        for name in names:
            (folder / "host_vars" / f"{name}.yml").write_text(
                f"node_address: {NEW_ADDRESSES[name]}\n", encoding="utf-8"
            )
        return folder

    return create


def peer_urls(etcdctl: Callable[..., str]) -> dict[str, str]:
    """The peer URLs of each member in the member list."""
    return {entry["name"]: ",".join(entry["peerURLs"]) for entry in etcd.member_list(etcdctl, "e1")["members"]}


def test_changing_two_addresses_at_once_is_refused(
    moved_inventory: Callable[..., Path], hosts: Mapping[str, Host], etcdctl: Callable[..., str]
) -> None:
    before = (
        run_parallel(
            lambda name: (start_times(hosts[name]), run_command(hosts[name], "cat /etc/etcd/pki/peer.crt")),
            NEW_ADDRESSES,
        ),
        peer_urls(etcdctl),
    )
    run = run_playbook("site", inventory=moved_inventory("e2", "e3"))
    assert run.code != 0, run.last_lines
    assert (
        "The addresses of 2 etcd members would change at once: e2 (192.168.77.32 to 192.168.77.62), e3"
        in run.flat_output
    ), run.last_lines
    assert (
        run_parallel(
            lambda name: (start_times(hosts[name]), run_command(hosts[name], "cat /etc/etcd/pki/peer.crt")),
            NEW_ADDRESSES,
        ),
        peer_urls(etcdctl),
    ) == before


def test_address_of_one_member_can_be_changed(
    moved_inventory: Callable[..., Path],
    inventory: Path,
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
    etcd_client: ssl.SSLContext,
) -> None:
    old_member_ids = etcd.member_ids(etcdctl, "e1")
    other_members = etcd.liveness_checks(addresses, ["e1", "e3"], client=etcd_client)
    new_inventory = moved_inventory("e2")
    for selected_inventory, address in ((new_inventory, NEW_ADDRESSES["e2"]), (inventory, addresses["e2"])):
        with assert_available(api, addresses, through="w1", servers=["m1", "m2"], etcd=other_members):
            assert_ok(run_playbook("site", inventory=selected_inventory))
        assert peer_urls(etcdctl)["e2"] == f"https://{address}:2380"
        assert f"https://{address}:2379" in configured_endpoints(hosts, "m1")
        assert json.loads(etcdctl("e2", "endpoint", "health", "--cluster", "--write-out=json"))[2]["health"]
        assert_unchanged(assert_ok(run_playbook("site", inventory=selected_inventory)))
    assert etcd.member_ids(etcdctl, "e1") == old_member_ids
