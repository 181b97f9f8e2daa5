"""A compromised worker is expelled. It keeps running with its keys, but the cluster rejects it.

This must be the last file of the scenario, because the worker does not return.
"""

from __future__ import annotations

import re
import ssl
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import inventory as inventories
from tests.cluster.api import Api
from tests.cluster.availability import assert_available
from tests.cluster.hosts import run_command, run_parallel, run_script, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until
from tests.manual.reader import Reader, read_playbook

# A path that each client certificate of a node may read before the node is expelled.
ALLOWED_PATHS = {
    "/etc/kubernetes/kubelet/client.crt": "/api/v1/nodes/{}",
    "/etc/kubernetes/kube-proxy/pki/client.crt": "/api/v1/services",
    "/etc/kubernetes/flanneld/client.crt": "/api/v1/nodes",
}

GetStatuses = Callable[[], Mapping[str, int]]


@pytest.fixture(scope="module")
def compromised(group_hosts: Callable[[str], list[str]]) -> str:
    return group_hosts("workers")[-1]


@pytest.fixture(scope="module")
def statuses(
    compromised: str,
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    tmp_path_factory: pytest.TempPathFactory,
) -> GetStatuses:
    """A function that returns the HTTP status of requests to all API servers with the client certificates of the worker."""
    folder = tmp_path_factory.mktemp("keys")
    key_pairs = run_script(hosts[compromised], "key_pairs")
    ca = run_command(hosts[compromised], "cat /etc/kubernetes/pki/ca.crt")
    contexts = {}
    for path in ALLOWED_PATHS:
        pem_file = folder / "pair.pem"
        pem_file.write_text(key_pairs[path]["certificate"] + key_pairs[path]["key"], encoding="ascii")
        contexts[path] = ssl.create_default_context(cadata=ca)
        contexts[path].load_cert_chain(pem_file)
        pem_file.unlink()

    def request_all() -> dict[str, int]:
        return {
            f"{path} at {master}": Api(server=f"https://{addresses[master]}:{api.port}", context=context)
            .request(ALLOWED_PATHS[path].format(compromised))
            .status
            for path, context in contexts.items()
            for master in group_hosts("masters")
        }

    return request_all


def test_expelled_worker_is_rejected(
    reader: Reader,
    compromised: str,
    statuses: GetStatuses,
    inventory: Path,
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
) -> None:
    other_worker = group_hosts("workers")[0]
    assert set(statuses().values()) == {200}
    remaining = sorted({*hosts} - {compromised})
    before = run_parallel(lambda name: start_times(hosts[name]), remaining)
    check_run = assert_ok(run_playbook(*read_playbook("expel"), "--check", inventory=inventory))
    assert "the API servers refuse its certificates" in check_run.flat_output
    assert set(statuses().values()) == {200}
    with assert_available(api, addresses, through=other_worker, servers=group_hosts("masters")):
        run = reader.follow("expel")
    assert f"Switch off {compromised}" in run.flat_output
    assert re.search(rf"^{compromised} +: modules=0 +commands=0", run.output, re.MULTILINE), (
        "the run must not contact the worker"
    )
    assert set(statuses().values()) == {500}
    assert run_parallel(lambda name: start_times(hosts[name]), remaining) == before, "no service may restart"


def test_expelled_worker_cannot_join_again(
    compromised: str,
    statuses: GetStatuses,
    inventory: Path,
    api: Api,
    group_hosts: Callable[[str], list[str]],
    final_inventory: Path,
) -> None:
    refused_run = run_playbook("site", inventory=inventory)
    assert refused_run.code != 0
    assert f"host {compromised}: it was expelled" in refused_run.flat_output, refused_run.last_lines
    remaining_inventory = inventories.inventory_with_groups(
        inventory, final_inventory, {"workers": [name for name in group_hosts("workers") if name != compromised]}
    )
    assert_ok(run_playbook("site", inventory=remaining_inventory))
    assert set(statuses().values()) == {500}

    def node_readiness() -> dict[str, str]:
        return {
            node["metadata"]["name"]: next(
                condition["status"] for condition in node["status"]["conditions"] if condition["type"] == "Ready"
            )
            for node in api.get("/api/v1/nodes")["items"]
        }

    # Its kubelet tries to register again every few seconds.
    remaining = {*group_hosts("masters"), *group_hosts("workers")} - {compromised}
    assert wait_until(
        "only the remaining nodes", lambda: node_readiness() == dict.fromkeys(remaining, "True"), within=60
    )


@pytest.mark.long
@pytest.mark.release
def test_denial_outlives_a_missing_record(
    compromised: str,
    statuses: GetStatuses,
    inventory: Path,
    hosts: Mapping[str, Host],
    group_hosts: Callable[[str], list[str]],
    tmp_path: Path,
) -> None:
    outdated = inventories.link_inventory(inventory, tmp_path / "outdated", exclude=["expelled_hosts.txt"])
    # With this limit, only the masters outside of it know of the ban.
    limit = f"--limit={compromised}"
    assert "it was expelled on" in run_playbook("site", limit, inventory=outdated).flat_output
    (outdated / "expelled_hosts.txt").unlink()

    # As in a cluster whose masters have no records yet.
    for name in group_hosts("masters"):
        run_command(hosts[name], "rm /var/lib/quorate/records.json")
    refused = run_playbook("site", limit, inventory=outdated)
    assert refused.code != 0
    assert f"lacks their lines: {compromised} expelled at" in refused.flat_output.replace("\\n", " "), (
        refused.last_lines
    )

    copy = inventories.inventory_with_groups(outdated, tmp_path / "copy", {"workers": group_hosts("workers")[:-1]})
    master, path = group_hosts("masters")[0], "/etc/kubernetes/kube-apiserver/authorization.yaml"
    before = run_command(hosts[master], f"cat {path} && rm {path}")
    assert_ok(run_playbook("site", f"--limit={master}", inventory=copy))
    assert run_command(hosts[master], f"cat {path}") == before

    assert_unchanged(assert_ok(run_playbook("site", inventory=copy)))
    assert (copy / "expelled_hosts.txt").read_bytes() == (inventory / "expelled_hosts.txt").read_bytes()
    assert set(statuses().values()) == {500}
