"""A client without retries uses applications that start slowly, stop gracefully, and have no PodDisruptionBudget."""

from __future__ import annotations

import collections
import contextlib
import http.client
import json
import re
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from lab import paths, platform
from lab.cloud import Cloud
from lab.podman import Lab
from lab.versions import CURRENT
from tests.cluster.api import Api
from tests.cluster.background import BackgroundThreads
from tests.cluster.playbook import Run, assert_ok, run_playbook
from tests.cluster.pools import Pools
from tests.cluster.power import PowerSupply
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until_empty
from tests.cluster.workload import IMAGE_COMMANDS, NAMESPACE, PODS, Workload, is_ready
from tests.manual.reader import Reader

WORKERS = ("w1", "w2")
MACHINES = ("web-1", "web-2")
APPLICATIONS = {"two": ("Deployment", 2, 30101), "three": ("StatefulSet", 3, 30102), "one": ("Deployment", 1, 30103)}
"""The kind, the replicas and the node port of each."""
REBOOT_ALL = "--extra-vars=reboot_all=true"
WOULD_BE_DOWN = "Applications that would be down:"
WERE_DOWN = "Applications whose last ready pod was evicted:"
ARE_DOWN = "Applications that were ready before the run, and are not now:"


def build_application(name: str, *, kind: str, replicas: int, **pod: Any) -> dict[str, Any]:
    probe = {"httpGet": {"path": "/hostname", "port": 8080}, "periodSeconds": 2, "timeoutSeconds": 10}
    container = {
        "name": "web",
        "image": "IMAGE",
        "imagePullPolicy": "Never",
        "args": ["netexec", "--http-port=8080", "--udp-port=-1"],
        "readinessProbe": {**probe, "initialDelaySeconds": 10},
        "lifecycle": {"preStop": {"sleep": {"seconds": 8}}},
    }
    labels = {"shop": name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container], **pod}}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    return {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name, "namespace": NAMESPACE}, "spec": spec}


def build_service(name: str, *, node_port: int) -> dict[str, Any]:
    spec = {"type": "NodePort", "selector": {"shop": name}, "ports": [{"port": 8080, "nodePort": node_port}]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name, "namespace": NAMESPACE}, "spec": spec}


def list_pods(api: Api) -> list[dict[str, Any]]:
    return list(api.get(PODS, query={"labelSelector": f"shop in ({','.join(APPLICATIONS)})"})["items"])


def count_ready(pods: list[dict[str, Any]]) -> collections.Counter[str]:
    serving = [pod for pod in pods if is_ready(pod) and not pod["metadata"].get("deletionTimestamp")]
    return collections.Counter(pod["metadata"]["labels"]["shop"] for pod in serving)


def wait_for_applications(api: Api) -> None:
    def list_incomplete() -> list[str]:
        ready = count_ready(list_pods(api))
        return [name for name, (_kind, replicas, _port) in APPLICATIONS.items() if ready[name] != replicas]

    wait_until_empty("all replicas", list_incomplete, within=240)


def read_section(run: Run, heading: str) -> set[str]:
    """The names of the applications below a heading of the summary."""
    section = re.search(rf"^{heading}\n((?:  .*\n)+)", run.output, re.MULTILINE)
    return set(re.findall(r"^  \w+ \S+/(\S+):", section[1], re.MULTILINE)) if section else set()


class Client(BackgroundThreads):
    """Sends requests to node ports, and repeats none. Like a load balancer, it avoids the nodes that are cordoned.

    Attributes:
        down: the applications that were seen without a ready pod.
        drain_seconds: for how long cordoned nodes still had pods of the applications.
    """

    def __init__(self, api: Api, addresses: Mapping[str, str]) -> None:
        super().__init__()
        self._api = api
        self._addresses = addresses
        self._node = WORKERS[0]
        self.requests: collections.Counter[str] = collections.Counter()
        self.failures: list[str] = []
        self.down: set[str] = set()
        self.drain_seconds = 0.0
        self._threads = [threading.Thread(target=self._send, args=(name,), daemon=True) for name in APPLICATIONS]
        self._threads.append(threading.Thread(target=self._observe, daemon=True))

    def _send(self, name: str) -> None:
        while not self._stop.wait(0.2):
            node = self._node
            self.requests[name] += 1
            connection = http.client.HTTPConnection(self._addresses[node], APPLICATIONS[name][2], timeout=10)
            try:
                connection.request("GET", "/hostname")
                if not connection.getresponse().read().startswith(name.encode()):
                    raise OSError("the response is not from a pod of the application")
            except (OSError, http.client.HTTPException) as error:
                self.failures.append(f"{name} through {node} at {time.strftime('%T')}: {error!r}")
            finally:
                connection.close()

    def _observe(self) -> None:
        """A pod needs 10 s to start, so no gap fits between two looks."""
        while True:
            began = time.monotonic()
            if self._stop.wait(0.5):
                return
            # The only API server restarts too. No pod is evicted meanwhile.
            with contextlib.suppress(AssertionError, OSError, http.client.HTTPException):
                nodes = self._api.get("/api/v1/nodes")["items"]
                cordoned = {node["metadata"]["name"] for node in nodes if node["spec"].get("unschedulable")}
                self._node = next(name for name in (self._node, *self._addresses) if name not in cordoned)
                pods = list_pods(self._api)
                self.down |= APPLICATIONS.keys() - count_ready(pods)
                if any(pod["spec"].get("nodeName") in cordoned for pod in pods):
                    self.drain_seconds += time.monotonic() - began


Measure = Callable[[str], contextlib.AbstractContextManager[Client]]


@pytest.fixture(scope="module", autouse=True)
def applications(workload: Workload, api: Api) -> None:
    objects = []
    for name, (kind, replicas, node_port) in APPLICATIONS.items():
        objects += [build_application(name, kind=kind, replicas=replicas), build_service(name, node_port=node_port)]
    workload.apply(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    wait_for_applications(api)


@pytest.fixture
def measure(api: Api, addresses: Mapping[str, str], report: Callable[[str], None]) -> Measure:
    """A function that returns a block during which the client runs."""

    @contextlib.contextmanager
    def run_client(title: str) -> Iterator[Client]:
        wait_for_applications(api)
        began = time.monotonic()
        with Client(api, addresses) as client:
            yield client
            seconds = time.monotonic() - began
            wait_for_applications(api)
        report(
            f"{title}: {seconds:.0f} s, of which the drains took {client.drain_seconds:.0f} s. "
            f"{len(client.failures)} of {client.requests.total()} requests failed. "
            f"Without a ready pod: {', '.join(sorted(client.down)) or 'none'}"
        )
        assert client.requests.keys() == APPLICATIONS.keys()

    return run_client


def test_preview_names_the_single_replica_unless_it_may_surge(inventory: Path) -> None:
    run = assert_ok(run_playbook("upgrade", "--check", "--extra-vars=workers_drain_surge=false", inventory=inventory))
    assert read_section(run, WOULD_BE_DOWN) == {"one"}, run.last_lines


def test_minor_upgrade(measure: Measure, inventory: Path, api: Api) -> None:
    with measure("upgrade") as client:
        run = assert_ok(run_playbook("upgrade", inventory=inventory))
    versions = {node["status"]["nodeInfo"]["kubeletVersion"] for node in api.get("/api/v1/nodes")["items"]}
    assert versions == {f"v{CURRENT['kubernetes']}"}
    assert (client.down, client.failures) == (set(), [])
    assert read_section(run, WERE_DOWN) == read_section(run, ARE_DOWN) == set(), run.last_lines


def test_preview_of_a_reboot_names_all_hosts_and_no_application(reader: Reader, node_names: list[str]) -> None:
    run = reader.follow("drain-preview")
    assert [name for name in node_names if f"{name}: reboot host (reboot_all is set)" not in run.flat_output] == []
    assert read_section(run, WOULD_BE_DOWN) == set(), run.last_lines


def test_reboot_of_all_hosts(measure: Measure, inventory: Path, addresses: Mapping[str, str]) -> None:
    with measure("reboot") as client, PowerSupply(list(addresses)):
        run = assert_ok(run_playbook("reboot", REBOOT_ALL, inventory=inventory))
    assert [name for name in addresses if f"{name}: reboot host" not in run.flat_output] == []
    assert (client.down, client.failures) == (set(), [])
    assert read_section(run, WERE_DOWN) == read_section(run, ARE_DOWN) == set(), run.last_lines


def test_kubectl_drain_takes_all_applications_down(measure: Measure, kubectl: Callable[..., str], api: Api) -> None:
    """This shows that the client notices it. The wait stands for the reboot."""
    with measure("kubectl drain") as client:
        for name in WORKERS:
            kubectl("drain", name, "--ignore-daemonsets")
            wait_for_applications(api)
            kubectl("uncordon", name)
    assert client.down == set(APPLICATIONS)
    assert client.failures


def test_last_pod_stays_while_no_new_one_can_start(
    inventory: Path, workload: Workload, kubectl: Callable[..., str], api: Api
) -> None:
    def in_namespace(*arguments: str) -> str:
        return kubectl(*arguments, f"--namespace={NAMESPACE}")

    in_namespace("create", "configmap", "settings")
    application = build_application("fragile", kind="Deployment", replicas=1)
    application["spec"]["template"]["spec"]["containers"][0]["envFrom"] = [{"configMapRef": {"name": "settings"}}]
    workload.apply(json.dumps(application))
    in_namespace("rollout", "status", "deployment/fragile")
    [pod] = api.get(PODS, query={"labelSelector": "shop=fragile"})["items"]
    node = pod["spec"]["nodeName"]
    in_namespace("delete", "configmap", "settings")

    options = (REBOOT_ALL, f"--limit={node}")
    stopped = run_playbook("reboot", *options, "--extra-vars=workers_drain_timeout=45", inventory=inventory)
    accept = f"cluster_accept_downtime={NAMESPACE}/fragile"
    assert (stopped.code, accept in stopped.flat_output) == (2, True), stopped.last_lines
    assert is_ready(api.get(f"{PODS}/{pod['metadata']['name']}"))
    with PowerSupply([node]):
        run = assert_ok(run_playbook("reboot", *options, "-e", accept, inventory=inventory))
    assert read_section(run, ARE_DOWN) == {"fragile"}, run.last_lines
    in_namespace("delete", "deployment/fragile")


def describe_pool(pools: Pools, **settings: Any) -> str:
    web = {"network": "192.168.77.0/24", "maximum": 2, "architectures": [platform.architecture()], "settings": settings}
    return "--extra-vars=" + json.dumps({"artifacts_mirror": pools.cloud.mirror, "cluster_pools": {"web": web}})


@pytest.fixture
def pools(inventory: Path, find_program: Callable[..., Path]) -> Iterator[Pools]:
    """A pool of two machines, which have the image of the applications."""
    lab = Lab(cache=paths.cache(), architecture=platform.architecture())
    with Cloud(lab, inventory=inventory).served() as cloud:
        pools = Pools(inventory, cloud=cloud)
        assert_ok(run_playbook("site", describe_pool(pools), inventory=inventory))
        assert_ok(run_playbook("user_data", describe_pool(pools), inventory=inventory))
        for name in MACHINES:
            pools.boot(name)
        _list_images, import_image = IMAGE_COMMANDS["containerd"]
        for name in MACHINES:
            pools.wait_for(name)
            pipe_file(pools.addresses()[name], file=find_program("agnhost", "agnhost.tar"), command=import_image)
        yield pools


def list_nodes_of_pods(api: Api) -> set[str]:
    return {pod["spec"].get("nodeName") for pod in list_pods(api)}


def test_update_and_removal_of_pool_nodes(
    measure: Measure, pools: Pools, inventory: Path, api: Api, kubectl: Callable[..., str]
) -> None:
    """The removal drains both nodes together."""
    kubectl("drain", *WORKERS, "--ignore-daemonsets")
    wait_for_applications(api)
    assert list_nodes_of_pods(api) <= set(MACHINES)

    changed = describe_pool(pools, node_sysctls={"net.ipv4.tcp_keepalive_time": 777})
    with measure("update of a pool") as client:
        run = assert_ok(run_playbook("site", changed, "--extra-vars=workers_drain=true", inventory=inventory))
    assert [name for name in MACHINES if f"Drain {name}" not in run.output] == []
    assert (client.down, client.failures) == (set(), [])

    kubectl("uncordon", *WORKERS)
    leaving = f"--extra-vars=remove_hosts={','.join(MACHINES)}"
    with measure("remove") as client:
        assert_ok(run_playbook("remove", changed, leaving, inventory=inventory))
    assert (client.down, client.failures) == (set(), [])
    assert list_nodes_of_pods(api) <= set(WORKERS)
    assert pools.nodes() == {}
    assert_ok(run_playbook("site", inventory=inventory))
