"""A network partition separates the first host of all groups, which runs the etcd leader. The control node reaches both sides."""

from __future__ import annotations

import contextlib
import json
import re
import ssl
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import etcd
from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.playbook import run_playbook
from tests.cluster.wait import wait_until

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("healthy_cluster"), pytest.mark.release]


CONTROLLERS = ("kube-controller-manager", "kube-scheduler")


@contextlib.contextmanager
def isolated(host: Host, others: list[str]) -> Iterator[None]:
    """Drop all packets between a host and these addresses during the block. Open connections hang, as with a cut cable."""
    addresses = ", ".join(others)
    rules = (
        f"table inet isolated {{ chain in {{ type filter hook input priority -400; ip saddr {{ {addresses} }} drop; }}; "
        f"chain out {{ type filter hook output priority -400; ip daddr {{ {addresses} }} drop; }}; }}"
    )
    run_command(host, "nft %s", rules)
    try:
        yield
    finally:
        run_command(host, "nft delete table inet isolated")


@pytest.fixture
def isolated_master(group_hosts: Callable[[str], list[str]], etcdctl: Callable[..., str]) -> str:
    """The first master, after it became the leader of etcd."""
    name, *_others = group_hosts("masters")
    leader = etcd.find_leader(etcdctl, group_hosts("masters"))
    if leader != name:
        etcdctl(leader, "move-leader", f"{etcd.member_ids(etcdctl, name)[name]:x}")
    return name


def test_runs_change_nothing_without_quorum(
    isolated_master: str,
    inventory: Path,
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    etcdctl: Callable[..., str],
    etcd_client: ssl.SSLContext,
) -> None:
    masters = group_hosts("masters")
    other_masters = [name for name in masters if name != isolated_master]
    liveness = etcd.liveness_checks(addresses, other_masters, client=etcd_client)

    def current_state() -> object:
        # Ignore the controllers. They use only the API server of their own host, so a leader exits if etcd fails there.
        found = run_parallel(lambda name: start_times(hosts[name]), hosts)
        start_times_by_host = {
            name: {unit: at for unit, at in units.items() if unit not in CONTROLLERS} for name, units in found.items()
        }
        return start_times_by_host, etcd.member_ids(etcdctl, other_masters[0])

    before = current_state()
    other_api = api.at_server(f"https://{addresses[other_masters[0]]}:{api.port}")
    with assert_available(
        other_api,
        addresses,
        through=group_hosts("workers")[0],
        servers=other_masters,
        etcd=liveness,
        host_killed=True,
        retry_seconds=10,
    ):
        with isolated(
            hosts[isolated_master], [address for name, address in addresses.items() if name != isolated_master]
        ):
            wait_until("a new etcd leader", lambda: etcdctl(other_masters[0], "endpoint", "health"), within=30)
            new_flags = json.dumps({"etcd_flags": {"snapshot-count": 20000}})
            run = run_playbook("site", f"--extra-vars={new_flags}", inventory=inventory)
            assert run.code != 0, run.last_lines
            assert "No etcd member answers through the quorum" in run.flat_output, run.last_lines
            removal_run = run_playbook("remove", f"--extra-vars=remove_members={other_masters[0]}", inventory=inventory)
            # The run fails because too few members would remain, or earlier, because the API server of the first master has lost its etcd.
            assert removal_run.code != 0, removal_run.last_lines
            no_response = r"GET https://127\.0\.0\.1:\d+/api/v1/nodes failed: "
            too_few = rf"of the 2 left 1 would be healthy, and their quorum is 2\. Bring back {isolated_master} first"
            assert re.search(f"{no_response}|{too_few}", removal_run.flat_output), removal_run.last_lines
        wait_until("the isolated member to rejoin", lambda: etcdctl(isolated_master, "endpoint", "health"), within=60)
    assert current_state() == before
