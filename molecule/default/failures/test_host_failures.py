"""Hosts fail and reboot. The cluster stays available, and recovers without a run."""

from __future__ import annotations

import contextlib
import datetime
import json
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import tls
from tests.cluster.api import Api
from tests.cluster.availability import run_probes
from tests.cluster.etcd import find_leader, member_ids
from tests.cluster.hosts import run_parallel, service_properties
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.probe import ProbeProcess
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import SERVICE_PORTS, Workload

pytestmark = pytest.mark.usefixtures("healthy_cluster")

LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
# Time limit for the recovery after a reboot, on a busy machine.
RECOVERY_TIMEOUT = 240.0


def now() -> datetime.datetime:
    return datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)


def parse_time(text: str) -> datetime.datetime:
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))


def is_healthy(etcdctl: Callable[..., str], name: str) -> bool:
    """Whether a linearizable read from a member succeeds."""
    try:
        return bool(json.loads(etcdctl(name, "endpoint", "health", "-w", "json"))[0]["health"])
    except (AssertionError, RuntimeError):
        return False


@pytest.fixture
def not_recovered_since(
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    node_names: list[str],
    etcdctl: Callable[..., str],
) -> Callable[[datetime.datetime], list[str]]:
    """A function that returns the components that are not healthy again. Nodes must have renewed their lease after the given time."""
    before = run_parallel(lambda name: set(service_properties(hosts[name])), hosts)

    def problems_since(since: datetime.datetime) -> list[str]:
        problems = [
            f"etcd of {name}"
            for name, healthy in run_parallel(lambda member: is_healthy(etcdctl, member), group_hosts("etcd")).items()
            if not healthy
        ]
        problems += [
            f"API server of {name}"
            for name in group_hosts("masters")
            if tls.http_status(addresses[name], port=api.port, path="/readyz") != "200"
        ]
        services = run_parallel(lambda name: service_properties(hosts[name]), hosts)
        for name, units in services.items():
            problems += [
                f"{unit} of {name}" for unit in before[name] if units.get(unit, {}).get("ActiveState") != "active"
            ]
        renewed = {
            lease["metadata"]["name"]: parse_time(lease["spec"]["renewTime"]) for lease in api.get(LEASES)["items"]
        }
        ready = {
            node["metadata"]["name"]: {
                condition["type"]: condition["status"] for condition in node["status"]["conditions"]
            }["Ready"]
            for node in api.get("/api/v1/nodes")["items"]
        }
        problems += [
            f"node {name}"
            for name in node_names
            if ready.get(name) != "True" or name not in renewed or renewed[name] <= since
        ]
        return problems

    return problems_since


@contextlib.contextmanager
def assert_requests_succeed(
    api: Api, addresses: Mapping[str, str], names: list[str], *, retry_seconds: float = 0
) -> Iterator[dict[str, ProbeProcess]]:
    """Read and write through the load balancers of these hosts during the block. No request may fail, and no write may be lost."""
    with contextlib.ExitStack() as stack:
        probes = stack.enter_context(run_probes(api, addresses, names, retry_seconds=retry_seconds))
        yield probes
    assert {
        name: (probe.result.failed, probe.result.lost)
        for name, probe in probes.items()
        if probe.result.failed or probe.result.lost
    } == {}


def list_nodes_with_metrics(api: Api, *, since: datetime.datetime) -> set[str]:
    items = api.get("/apis/metrics.k8s.io/v1beta1/nodes")["items"]
    return {item["metadata"]["name"] for item in items if parse_time(item["timestamp"]) > since}


def test_api_and_metrics_stay_available_without_one_master(
    api: Api,
    node_names: list[str],
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    etcdctl: Callable[..., str],
    not_recovered_since: Callable[[datetime.datetime], list[str]],
) -> None:
    """A master with the etcd leader and a pod of metrics-server loses power. The load balancers of the workers use the other masters."""
    pods = api.get("/api/v1/namespaces/kube-system/pods", query={"labelSelector": "k8s-app=metrics-server"})["items"]
    # The last one, because the test uses the API server of the first master.
    failed_master = max(pod["spec"]["nodeName"] for pod in pods)
    leader = find_leader(etcdctl, group_hosts("masters"))
    if leader != failed_master:
        etcdctl(leader, "move-leader", f"{member_ids(etcdctl, failed_master)[failed_master]:x}")
    others = {*node_names} - {failed_master}
    with assert_requests_succeed(api, addresses, group_hosts("workers"), retry_seconds=10) as probes:
        failed_at = now()
        run_lab_command("kill", failed_master)
        counts = [(probe.fetch_result().reads, len(probe.result.acknowledged_writes)) for probe in probes.values()]

        def requests_continue() -> bool:
            return all(
                probe.fetch_result().reads >= reads + 20 and len(probe.result.acknowledged_writes) >= writes + 10
                for probe, (reads, writes) in zip(probes.values(), counts)
            )

        def five_responses_are_complete() -> bool:
            return all(others <= list_nodes_with_metrics(api, since=failed_at) for _number in range(5))

        try:
            wait_until(
                "twenty reads and ten writes through each worker without one master", requests_continue, within=120
            )
            with pytest.raises(OSError, match=r"route|timed out|refused"):
                api.at_server(f"https://{addresses[failed_master]}:{api.port}", timeout=5).request("/readyz")
            # Requests for metrics can fail until Kubernetes has noticed that the node is down.
            wait_until("new metrics of all other nodes", five_responses_are_complete, within=180, every=2)
        finally:
            since = now()
            run_lab_command("start", failed_master)
        wait_until_empty("full recovery", lambda: not_recovered_since(since), within=RECOVERY_TIMEOUT, every=1)


@pytest.mark.release
@pytest.mark.parametrize("rebooted", ["m1", "w1"])
def test_host_recovers_from_a_reboot(
    api: Api,
    workload: Workload,
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    not_recovered_since: Callable[[datetime.datetime], list[str]],
    rebooted: str,
) -> None:
    other_worker = next(name for name in group_hosts("workers") if name != rebooted)
    since = now()
    with assert_requests_succeed(api, addresses, [other_worker]):
        run_lab_command("restart", rebooted)
        wait_until_empty(
            f"full recovery after the reboot of {rebooted}",
            lambda: not_recovered_since(since),
            within=RECOVERY_TIMEOUT,
            every=1,
        )
        wait_until_empty(
            f"pod connections of {rebooted}",
            lambda: workload.connection_problems(nodes=[rebooted], since=since),
            within=RECOVERY_TIMEOUT,
            every=1,
        )

    def names_from_dns() -> list[str]:
        pod = next(pod for pod in workload.pods() if pod.node == rebooted)
        return workload.dial(pod, to="agnhost", port=SERVICE_PORTS["udp"], protocol="udp", tries=3)

    assert len(wait_until(f"DNS and Services in pods of {rebooted}", names_from_dns, within=60)) == 3


@pytest.mark.long
def test_worker_joins_while_another_is_down(
    inventory: Path,
    group_hosts: Callable[[str], list[str]],
    not_recovered_since: Callable[[datetime.datetime], list[str]],
) -> None:
    """A run with `--limit` does not need the other workers, and its check of the network does not blame a dead one."""
    new_worker, failed_worker = group_hosts("workers")[:2]
    run_lab_command("kill", failed_worker)
    try:
        run_lab_command("replace", new_worker)
        since = now()
        run = assert_ok(run_playbook("site", f"--limit={new_worker}", inventory=inventory))
        assert set(run.changed) - {"localhost"} == {new_worker}
        # A master sets the labels, because workers must not be able to change nodes.
        hosts_that_set_labels = re.findall(r"^(\S+) .*\bquorate\.kubernetes\.node \d", run.output, re.MULTILINE)
        assert [name in group_hosts("masters") for name in hosts_that_set_labels] == [True]
    finally:
        run_lab_command("start", failed_worker)
    wait_until_empty("full recovery", lambda: not_recovered_since(since), within=RECOVERY_TIMEOUT, every=1)
