"""Upgrades that fail leave a working cluster, report the cause, and can be resumed.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import contextlib
import functools
import json
import re
import threading
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from testinfra.host import Host

from lab import paths, platform
from lab import versions as lab_versions
from tests.cluster import tls
from tests.cluster.api import Api
from tests.cluster.applications import MIN_AVAILABLE, Applications, ready_replicas
from tests.cluster.availability import run_probes
from tests.cluster.etcd import endpoint_status, find_leader
from tests.cluster.hosts import run_command, run_parallel, service_properties
from tests.cluster.inventory import link_inventory
from tests.cluster.lab_command import run_lab_command
from tests.cluster.monitor import AvailabilityMonitor
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, kill_playbook_at, kill_playbook_when, run_playbook
from tests.cluster.probe import is_leader_change
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE, Workload

OLDER, OLD, NEW = [packages["kubernetes"] for packages in lab_versions.DEFAULT_VERSIONS.values()][:3]
OLD_ETCD, NEW_ETCD = lab_versions.PREVIOUS["etcd"], lab_versions.CURRENT["etcd"]
API_SERVER = "kube-apiserver.service"
MASTERS, WORKERS = ["m1", "m2", "m3"], ["w1", "w2", "w3"]

Versions = Callable[[], Mapping[str, str]]
Upgrade = Callable[..., Run]


@pytest.fixture
def upgrade(inventory: Path, tmp_path: Path) -> Upgrade:
    """A function that runs the upgrade with additional host variables."""

    def run(*arguments: str, version: str = NEW, **variables: Mapping[str, Any]) -> Run:
        linked_inventory = link_inventory(inventory, tmp_path / "inventory")
        (linked_inventory / "host_vars").mkdir()
        for host, values in variables.items():
            (linked_inventory / "host_vars" / f"{host}.yml").write_text(yaml.safe_dump(dict(values)), encoding="utf-8")
        # The paths of files that a run writes, in the original inventory.
        file_names = {
            "pki_directory": "pki",
            "artifacts_lock_file": "artifacts.lock.txt",
            "etcd_snapshot_destination": "snapshots",
        }
        file_variables = {name: str(inventory / value) for name, value in file_names.items()}
        if any("artifacts_lock_file" in values for values in variables.values()):
            del file_variables["artifacts_lock_file"]
        extra = json.dumps(
            {**file_variables, "cluster_version": version, "pki_admin_kubeconfig": str(inventory / "admin.kubeconfig")}
        )
        return run_playbook("upgrade", f"--extra-vars={extra}", *arguments, inventory=linked_inventory)

    return run


@pytest.fixture
def versions(api: Api, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]]) -> Versions:
    """A function that returns the version of each API server. All of them must be ready."""

    def api_server_version(name: str) -> str:
        assert tls.http_status(addresses[name], port=api.port, path="/readyz") == "200", name
        return str(api.at_server(f"https://{addresses[name]}:{api.port}").get("/version")["gitVersion"]).lstrip("v")

    return lambda: run_parallel(api_server_version, group_hosts("masters"))


@pytest.fixture
def service_states(hosts: Mapping[str, Host]) -> Callable[[], Mapping[str, Any]]:
    """A function that returns the properties of the services of each host. They show restarts."""
    return lambda: run_parallel(lambda name: service_properties(hosts[name]), hosts)


@contextlib.contextmanager
def assert_no_interruption(api: Api, addresses: Mapping[str, str], name: str) -> Iterator[None]:
    """Assert that reads and writes through the load balancer of a host succeed during the block."""
    with run_probes(api, addresses, [name], timeout=10) as probes:
        yield
    result = probes[name].result
    # During a change of the leader, etcd drops writes in progress and returns an error. Clients then retry.
    assert [problem for problem in result.retried if not is_leader_change(problem)] == []
    assert (result.failed, result.lost) == ([], [])


def assert_refused(run: Run, *messages: str) -> None:
    """Assert that a run failed with these messages and changed nothing."""
    assert run.code != 0, run.output
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert_unchanged(run)


def test_downgrade_to_an_older_minor_version_is_refused(
    upgrade: Upgrade, service_states: Callable[[], Mapping[str, Any]]
) -> None:
    before = service_states()
    assert_refused(upgrade(version=OLDER), f"Kubernetes {OLD} cannot be downgraded to {OLDER}", "(on m1, m2, m3)")
    assert service_states() == before


@pytest.fixture
def outdated_master(hosts: Mapping[str, Host]) -> Iterator[str]:
    """A master with an API server that appears to have the previous minor version."""
    name, unit = "m3", f"/etc/systemd/system/{API_SERVER}"
    folder = "/opt/quorate/kubernetes"
    restart = f"systemctl daemon-reload && systemctl restart {API_SERVER}"
    run_command(
        hosts[name], f"cp -a {folder}/{OLD} {folder}/{OLDER} && sed -i s,/{OLD}/,/{OLDER}/, {unit} && {restart}"
    )
    yield name
    run_command(hosts[name], f"sed -i s,/{OLDER}/,/{OLD}/, {unit} && {restart} && rm -r {folder}/{OLDER}")


def test_skipping_a_minor_version_is_refused(upgrade: Upgrade, outdated_master: str) -> None:
    assert_refused(upgrade(), f"Kubernetes {OLDER} to {NEW} skips a minor version", f"(on {outdated_master})")


def broken_program(folder: Path, *, package: str, version: str, program: str) -> dict[str, str]:
    """Variables that make a host install a program that fails to start."""
    artifacts, cache = folder / "artifacts", paths.cache().artifacts
    changed_package = artifacts / package / version / platform.architecture()
    changed_package.mkdir(parents=True)
    for path in cache.iterdir():
        if path.name != package:
            (artifacts / path.name).symlink_to(path)
    for path in (cache / package / version / platform.architecture()).iterdir():
        if path.name != program:
            (changed_package / path.name).symlink_to(path)
    (changed_package / program).write_text("#!/bin/sh\necho broken by a test >&2\nexit 1\n", encoding="utf-8")
    (changed_package / program).chmod(0o755)
    return {"artifacts_directory": str(artifacts), "artifacts_lock_file": str(folder / "lock.txt")}


def test_etcd_is_rolled_back_if_its_program_is_broken(
    api: Api,
    addresses: Mapping[str, str],
    upgrade: Upgrade,
    versions: Versions,
    etcdctl: Callable[..., str],
    tmp_path: Path,
) -> None:
    wait_until("all API servers", versions, within=60)
    with assert_no_interruption(api, addresses, "w1"):
        run = upgrade(m2=broken_program(tmp_path, package="etcd", version=NEW_ETCD, program="etcd"))
    assert run.code != 0, run.output
    messages = ["m2: etcd did not become ready", "it runs again", "broken by a test", "To continue, run this command"]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert set(versions().values()) == {OLD}
    assert endpoint_status(etcdctl, "m2")["version"] == OLD_ETCD
    healthy = {name: json.loads(etcdctl(name, "endpoint", "health", "-w", "json"))[0]["health"] for name in MASTERS}
    assert healthy == dict.fromkeys(MASTERS, True)


def test_api_server_is_rolled_back_if_a_flag_is_invalid(
    api: Api,
    addresses: Mapping[str, str],
    upgrade: Upgrade,
    versions: Versions,
    service_states: Callable[[], Mapping[str, Any]],
) -> None:
    wait_until("all API servers", versions, within=60)
    before = service_states()
    with assert_no_interruption(api, addresses, "w1"):
        run = upgrade(m2={"masters_api_server_flags": {"token-auth-file": "/no-such-file"}})
    assert run.code != 0, run.output
    messages = [
        "m2: kube-apiserver did not become ready",
        "it runs again",
        "/no-such-file: no such file",
        "kube-apiserver: restarted on m1; not ready for",
        "To continue, run this command",
        f"cluster_version={NEW}",
    ]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert versions() == {"m1": NEW, "m2": OLD, "m3": OLD}
    after = service_states()
    assert {name: after[name][API_SERVER] == before[name][API_SERVER] for name in ("m1", "m3")} == {
        "m1": False,
        "m3": True,
    }


def test_partial_upgrade_cannot_be_downgraded(upgrade: Upgrade) -> None:
    assert_refused(upgrade(version=OLD), f"Kubernetes {NEW} cannot be downgraded to {OLD}", "(on m1)")


def test_api_server_is_rolled_back_if_its_program_is_broken(
    api: Api,
    addresses: Mapping[str, str],
    upgrade: Upgrade,
    versions: Versions,
    service_states: Callable[[], Mapping[str, Any]],
    tmp_path: Path,
) -> None:
    before = service_states()
    with assert_no_interruption(api, addresses, "w2"):
        run = upgrade(m2=broken_program(tmp_path, package="kubernetes", version=NEW, program="kube-apiserver"))
    assert run.code != 0, run.output
    messages = [
        "m2: kube-apiserver did not become ready",
        "it runs again",
        "broken by a test",
        "To continue, run this command",
    ]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert versions() == {"m1": NEW, "m2": OLD, "m3": OLD}
    after = service_states()
    assert {name: after[name][API_SERVER] == before[name][API_SERVER] for name in ("m1", "m3")} == {
        "m1": True,
        "m3": True,
    }


def test_next_run_repairs_a_stopped_api_server_first(
    inventory: Path, hosts: Mapping[str, Host], addresses: Mapping[str, str], api: Api, versions: Versions
) -> None:
    """The control node fails while the API server of the second master stops, so nothing starts the new version."""
    kill_playbook_when(
        "upgrade",
        inventory=inventory,
        condition=lambda: service_properties(hosts["m2"])[API_SERVER]["ActiveState"] == "deactivating",
    )
    run_command(hosts["m2"], f"pkill -KILL -x python3; systemctl stop {API_SERVER}")
    with pytest.raises(ConnectionRefusedError):
        tls.http_status(addresses["m2"], port=api.port, path="/readyz")
    # Kill the next run when it reaches the third master, before it changes that one.
    kill_playbook_at(
        "upgrade", inventory=inventory, task="Wait until all other API servers are ready", line=r"ok: \[m3\]"
    )
    found = wait_until("all API servers", versions, within=90)
    assert {name: found[name] for name in ("m1", "m2")} == {"m1": NEW, "m2": NEW}


@pytest.fixture
def crashing_api_server(hosts: Mapping[str, Host]) -> None:
    """The API server of the last master exits after each start."""
    name, unit = "m3", f"/etc/systemd/system/{API_SERVER}"
    run_command(
        hosts[name],
        f"sed -i 's,^ExecStart=.*/kube-apiserver,& --no-such-flag,' {unit} && systemctl daemon-reload && systemctl restart --no-block {API_SERVER}",
    )
    wait_until(
        "the crash loop of the API server",
        lambda: service_properties(hosts[name])[API_SERVER]["ActiveState"] != "active",
        within=30,
    )


@pytest.fixture
def blocked_budget(api: Api, kubectl: Callable[..., str], workload: Workload) -> Iterator[str]:
    """A disruption budget that allows no eviction."""
    applications = Applications(api=api, kubectl=kubectl, image=workload.image)
    applications.deploy()
    patch = json.dumps({"spec": {"minAvailable": 3}})
    kubectl("patch", "poddisruptionbudget", "web", f"--namespace={NAMESPACE}", "--type=merge", f"--patch={patch}")
    yield f"{NAMESPACE}/web"
    patch = json.dumps({"spec": {"minAvailable": 2}})
    kubectl("patch", "poddisruptionbudget", "web", f"--namespace={NAMESPACE}", "--type=merge", f"--patch={patch}")


def cordoned_nodes(api: Api) -> list[str]:
    """The cordoned nodes."""
    return sorted(
        node["metadata"]["name"] for node in api.get("/api/v1/nodes")["items"] if node["spec"].get("unschedulable")
    )


def not_ready_nodes(api: Api) -> list[str]:
    """The nodes that are not ready."""
    return sorted(
        node["metadata"]["name"]
        for node in api.get("/api/v1/nodes")["items"]
        if not any(entry["type"] == "Ready" and entry["status"] == "True" for entry in node["status"]["conditions"])
    )


def old_nodes(api: Api) -> set[str]:
    """The nodes with a kubelet of the old version."""
    return {
        node["metadata"]["name"]
        for node in api.get("/api/v1/nodes")["items"]
        if node["status"]["nodeInfo"]["kubeletVersion"] == f"v{OLD}"
    }


@pytest.mark.usefixtures("crashing_api_server")
def test_upgrade_stops_if_a_budget_blocks_too_many_nodes(
    api: Api, upgrade: Upgrade, versions: Versions, blocked_budget: str
) -> None:
    """The run first repairs the crashing API server, because the others cannot be restarted before."""
    # CoreDNS also has a disruption budget and stops slowly. It needs this time to leave the masters.
    run = upgrade(
        "--extra-vars=workers_drain_timeout=30", "--extra-vars=upgrade_batch=1", "--extra-vars=upgrade_max_failures=1"
    )
    assert run.code != 0, run.output
    pod = rf"{re.escape(blocked_budget)}-\S+"
    message = (
        rf"Pod {pod} on \w+ cannot be evicted now: PodDisruptionBudget {re.escape(blocked_budget)} allows no disruption"
    )
    assert re.search(message, run.flat_output), run.output
    assert re.search(
        rf"pod {pod}: PodDisruptionBudget {re.escape(blocked_budget)} allows no disruption", run.flat_output
    ), run.last_lines
    assert [name for name in WORKERS if f"{name}: The nodes could not be drained" in run.flat_output] == ["w1", "w2"], (
        run.last_lines
    )
    assert set(versions().values()) == {NEW}
    assert old_nodes(api) == set(WORKERS)
    assert cordoned_nodes(api) == []


@pytest.mark.parametrize(
    ("uncordon", "cordoned", "flags", "cause"),
    [
        pytest.param(
            "false", ["w1"], {"config-dir": "/no-such-file"}, "/no-such-file: no such file", id="kubelet does not start"
        ),
        # With the kubeconfig of another component, kubelet runs but cannot update its node.
        pytest.param(
            "true",
            [],
            {"kubeconfig": "/etc/kubernetes/kube-proxy/kubeconfig"},
            "Node w1 has not reported since",
            id="kubelet does not report",
        ),
    ],
)
def test_failed_worker_is_rolled_back_and_uncordoned_on_request(
    uncordon: str, cordoned: list[str], flags: dict[str, str], cause: str, api: Api, upgrade: Upgrade
) -> None:
    extra_vars = [f"--extra-vars=upgrade_uncordon_failed={uncordon}", "--extra-vars=workers_ready_timeout=30"]
    run = upgrade(*extra_vars, w1={"workers_kubelet_flags": flags})
    assert run.code != 0, run.output
    messages = ["w1: kubelet did not become ready", "it runs again", cause, "To continue, run this command"]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert old_nodes(api) == set(WORKERS)
    assert cordoned_nodes(api) == cordoned
    assert not_ready_nodes(api) == []


def test_worker_that_fails_during_drain_is_reported(inventory: Path, api: Api, tmp_path: Path) -> None:
    is_off, hook = tmp_path / "is_off", tmp_path / "after_drain.yml"
    # The node has no pods left to evict. Without this hook, the run could restart its kubelet before the power is cut.
    wait = {"name": "Wait until w1 is off", "ansible.builtin.wait_for": {"path": str(is_off)}}
    hook.write_text(yaml.safe_dump([{**wait, "delegate_to": "localhost"}]), encoding="utf-8")
    hooks = json.dumps({"cluster_hooks": {"after_drain": str(hook)}})

    def kill_worker() -> None:
        wait_until("a cordoned node", lambda: cordoned_nodes(api) == ["w1"], within=180)
        run_lab_command("kill", "w1")
        is_off.touch()

    killer = threading.Thread(target=kill_worker)
    killer.start()
    run = run_playbook("upgrade", f"--extra-vars={hooks}", inventory=inventory)
    killer.join()
    run_lab_command("start", "w1")
    assert run.code != 0, run.output
    assert "w1: The connection to this host was lost" in run.flat_output, run.last_lines
    assert "To continue, run this command" in run.flat_output, run.last_lines
    assert old_nodes(api) == set(WORKERS)
    wait_until_empty("all nodes ready", lambda: not_ready_nodes(api), within=120)


def test_run_for_one_worker_uncordons_it_after_a_killed_run(inventory: Path, api: Api) -> None:
    kill_playbook_at("upgrade", "--limit=w1", inventory=inventory, task="Uncordon the node", line="TASK")
    wait_until_empty(
        "a ready node with the new version",
        lambda: [*(old_nodes(api) - {"w2", "w3"}), *not_ready_nodes(api)],
        within=60,
    )
    assert cordoned_nodes(api) == ["w1"]
    assert_ok(run_playbook("upgrade", "--limit=w1", inventory=inventory))
    assert old_nodes(api) == {"w2", "w3"}
    assert cordoned_nodes(api) == []


def test_upgrade_can_be_resumed_to_the_end(inventory: Path, api: Api, versions: Versions) -> None:
    assert_ok(run_playbook("upgrade", inventory=inventory))
    assert set(versions().values()) == {NEW}
    assert old_nodes(api) == set()
    wait_until_empty("all nodes uncordoned", lambda: cordoned_nodes(api), within=30)
    assert_unchanged(assert_ok(run_playbook("upgrade", inventory=inventory)))


def test_workers_are_upgraded_in_batches_after_the_first(api: Api, upgrade: Upgrade, inventory: Path) -> None:
    """A change of settings uses the same procedure as a new version. Nodes that are drained together share the disruption budget."""
    lab_variables = yaml.safe_load((inventory / "group_vars/all/lab.yml").read_text(encoding="utf-8"))
    config = {"workers_kubelet_config": {**lab_variables["workers_kubelet_config"], "maxPods": 90}}
    nodes = AvailabilityMonitor(
        {name: functools.partial(lambda name: name not in cordoned_nodes(api), name) for name in WORKERS}, every=0.5
    )
    web = AvailabilityMonitor({"web": lambda: ready_replicas(api) >= MIN_AVAILABLE}, every=0.5)
    with nodes, web:
        assert_ok(upgrade("--extra-vars=upgrade_batch=2 upgrade_drain=true", **dict.fromkeys(WORKERS, config)))
    assert nodes.most_unavailable == ["w2", "w3"]
    assert (web.outages, web.most_unavailable) == ([], [])
    capacities = {
        node["metadata"]["name"]: node["status"]["capacity"]["pods"] for node in api.get("/api/v1/nodes")["items"]
    }
    assert {name: capacities[name] for name in WORKERS} == dict.fromkeys(WORKERS, "90")
    assert cordoned_nodes(api) == []


def test_etcd_leader_is_changed_last(upgrade: Upgrade, tmp_path: Path, etcdctl: Callable[..., str]) -> None:
    path = tmp_path / "plan.json"
    flags = {"etcd_flags": {"max-txn-ops": 256}, "masters_scheduler_flags": {"v": 1}}
    assert_ok(upgrade("--check", f"--extra-vars=upgrade_plan_file={path}", **dict.fromkeys(MASTERS, flags)))
    steps = json.loads(path.read_text(encoding="utf-8"))
    leader_name = find_leader(etcdctl, MASTERS)
    assert [step["host"] for step in steps if "etcd" in step["actions"]] == [
        *(name for name in MASTERS if name != leader_name),
        leader_name,
    ]
    assert len([step for step in steps if "kube-scheduler" in step["actions"]]) == len(MASTERS)


def test_site_brings_the_settings_of_the_inventory_back(inventory: Path, api: Api) -> None:
    assert_ok(run_playbook("site", inventory=inventory))

    def read_capacities() -> set[str]:
        return {node["status"]["capacity"]["pods"] for node in api.get("/api/v1/nodes")["items"]}

    wait_until("the former number of pods", lambda: "90" not in read_capacities(), within=60)
