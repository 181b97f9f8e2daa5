# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the checks of the smoke test on a master.

Each check is one execution of the module. It finds the objects of the earlier ones in the cluster.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import itertools
import time
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple, TypeVar

from .._host import _dns
from .._kubernetes import _client, _readiness
from .._kubernetes._model import KubernetesObject
from .._problem import ERROR, Finding, format_count, show_hosts, to_one_line
from . import _addon_checks, _cluster, _network_findings, _node_findings, _objects, _scheduler_findings
from ._model import LARGE, TCP, UDP, CheckOutcome, merge_findings
from ._network_findings import NetworkPath
from ._objects import CLIENT, ROLLING, SERVER, build_pod_name

Key = TypeVar("Key")
Request = TypeVar("Request")

MAX_THREADS = 32
# The controller manager works on a deleted namespace only every few seconds, however fast the cluster is.
NAMESPACE_SECONDS = 30
CONTROLLERS_CAUSE = (
    "No kube-controller-manager runs or holds the lease, or admission refuses the pods. "
    "Read its journal on the masters."
)


@dataclasses.dataclass(frozen=True)
class SmokeTestSettings:
    """The options of the module, which documents them."""

    server: str
    namespace: str
    image: str
    nodes: Sequence[str]
    runner: str
    api_servers: Mapping[str, str]
    domain: str
    dns_required: bool
    sample: int
    cordoned: bool
    wait_timeout: float
    volume_image: str = ""

    @property
    def retry_seconds(self) -> float:
        """Seconds during which a failed request is repeated."""
        return self.wait_timeout / 6


class _Probe(NamedTuple):
    """A request to a client pod, which forwards it to a target. Without a target, the client answers itself."""

    client_address: str
    target: str
    expected_answer: str


class SmokeTest:
    """The checks of the smoke test. Each one leaves out the nodes that it finds broken.

    Args:
        settings: options of the module.
        connect: returns a new client for the URL of an API server.
        ask: sends a query, and returns its problem.
    """

    def __init__(
        self,
        settings: SmokeTestSettings,
        *,
        connect: Callable[[str], _client.Client],
        ask: Callable[[_dns.DnsQuery], str],
    ) -> None:
        self._settings = settings
        self._nodes = list(settings.nodes)
        self._connect = connect
        self._ask = ask
        self._cluster = _cluster.SmokeTestClient(connect(settings.server), settings.namespace)
        self._objects = _objects.SmokeTestObjects(
            settings.namespace, settings.image, lifetime=int(1800 + 15 * settings.wait_timeout)
        )
        self._addons = _addon_checks.AddonChecks(
            self._cluster, self._objects, self._nodes, seconds=settings.wait_timeout
        )

    def run(self, check: str, *, preview: bool) -> CheckOutcome:
        """Run a check. The action plugin runs only the first one in a preview, and the others only with nodes."""
        if check == "nodes":
            return self._select_nodes(preview=preview)
        checks: dict[str, Callable[[], CheckOutcome]] = {
            "pods": self._start_pods,
            "logs": self._check_logs,
            "scheduler": self._check_scheduler,
            "network": self._check_network,
            "services": self._check_services,
            "dns": self._check_dns,
            "rolling_update": self._check_rolling_update,
            "storage": lambda: self._addons.check_storage(
                image=self._settings.volume_image, masters=self._settings.api_servers
            ),
            "load_balancer_addresses": lambda: self._addons.check_load_balancer(self._ask),
            "ingress": self._addons.check_ingress,
            "cleanup": self._clean_up,
        }
        return checks[check]()

    # --- nodes and pods -----------------------------------------------------------------------------------------------

    def _select_nodes(self, *, preview: bool) -> CheckOutcome:
        """Choose the nodes for the test, and remove what earlier tests have left."""
        settings = self._settings
        cluster = self._cluster
        outcome = _node_findings.select_nodes(
            cluster.list_nodes(),
            wanted=self._nodes,
            runner=settings.runner,
            size=settings.sample,
            cordoned=settings.cordoned,
            seed=settings.namespace,
        )
        leftovers = sorted({*cluster.list_tests(_client.NAMESPACES), *cluster.list_tests(_cluster.PRIORITY_CLASSES)})
        if not leftovers:
            return outcome
        if not preview:
            for name in leftovers:
                cluster.remove(name)
        verb = "would remove" if preview else "removing"
        summary = f"{outcome.summary}; {verb} {show_hosts(leftovers)} of an earlier test"
        return dataclasses.replace(outcome, summary=summary, changed=True)

    def _start_pods(self) -> CheckOutcome:
        """Start a server and a client on each node."""
        for manifest in self._objects.build_prerequisites():
            self._cluster.apply(manifest)
        services = [self._cluster.apply(service) for service in self._objects.build_services()]
        targets = {
            service["metadata"]["name"]: f"{service['spec']['clusterIP']}:{_objects.SERVICE_PORT}"
            for service in services
        }
        # Clients come second, because their configuration has the addresses of the servers.
        servers = self._create_pods(SERVER, {node: self._objects.build_server(node) for node in self._nodes})
        ready = {node: pod for node, pod in servers.items() if _node_findings.is_ready(pod)}
        targets |= {
            build_pod_name(SERVER, node): f"{pod['status']['podIP']}:{_objects.PORT}" for node, pod in ready.items()
        }
        domain = self._settings.domain
        wanted_clients = {node: self._objects.build_client(node, targets=targets, domain=domain) for node in ready}
        clients = self._create_pods(CLIENT, wanted_clients)
        pods = {**servers, **clients}
        working = [node for node, pod in pods.items() if _node_findings.is_ready(pod)]
        full = [node for node, pod in pods.items() if _node_findings.is_node_full(pod) and working]
        findings = self._explain_pod_failures([pod for node, pod in pods.items() if node not in working + full])
        summary = f"on {show_hosts(working) or 'no node'}"
        if full:
            summary += f"; full and left out: {show_hosts(full)}"
        return CheckOutcome(working, summary, findings)

    def _create_pods(self, role: str, wanted: Mapping[str, KubernetesObject]) -> dict[str, KubernetesObject]:
        """Create a pod on each node, and return them when they are ready, have ended, or the time is over."""
        for pod in wanted.values():
            self._cluster.apply(pod)

        def have_settled() -> bool:
            pods = self._read_pods(role, list(wanted)).values()
            return all(_node_findings.is_ready(pod) or _node_findings.has_ended(pod) for pod in pods)

        _cluster.wait(have_settled, seconds=self._settings.wait_timeout)
        return self._read_pods(role, list(wanted))

    def _read_pods(self, role: str, nodes: Sequence[str]) -> dict[str, KubernetesObject]:
        names = {node: build_pod_name(role, node) for node in nodes}
        pods = self._cluster.list_pods(role, names=names.values())
        return {node: pods[name] for node, name in names.items()}

    def _explain_pod_failures(self, pods: Sequence[KubernetesObject]) -> list[Finding]:
        events = self._cluster.list_warnings() if pods else []
        return merge_findings(_node_findings.explain_pod_failure(pod, events=events) for pod in pods)

    def _check_logs(self) -> CheckOutcome:
        """Check that the API server reaches each kubelet, as kubectl logs and kubectl exec need."""
        requests = itertools.product(self._nodes, ("logs", "exec"))
        errors = self._send_with_retries({request: request for request in requests}, self._access_pod)
        findings = []
        for node in self._nodes:
            findings += _node_findings.judge_kubelet_access(
                node, logs=errors[node, "logs"], execute=errors[node, "exec"]
            )
        return CheckOutcome(self._nodes, f"on {format_count(len(self._nodes), 'node')}", merge_findings(findings))

    def _access_pod(self, request: tuple[str, str]) -> str:
        """Read the log of a node's server, or run a command in it. Return the error; empty if there is none."""
        node, command = request
        is_log = command == "logs"
        path = self._cluster.build_path("Pod", build_pod_name(SERVER, node))
        with contextlib.closing(self._connect(self._settings.server)) as client:
            try:
                text = (
                    client.get_text(path / "log")
                    if is_log
                    else client.execute(path, [_objects.COREDNS_BINARY, "-version"])
                )
            except _client.KubernetesError as error:
                if is_log and not error.status:
                    return "no answer"
                # Without the URL, equal errors of several nodes are one finding.
                return str(error).split(" failed: ", 1)[-1]
        return "" if "CoreDNS-" in text else f"the output is {text[:60]!r}"

    def _check_scheduler(self) -> CheckOutcome:
        """Check that the scheduler places pods by resources, affinity and taints."""
        nodes = {
            node["metadata"]["name"]: node
            for node in self._cluster.list_nodes()
            if node["metadata"]["name"] in self._nodes
        }
        cases = {case.name: case for case in _scheduler_findings.build_cases(nodes)}
        for case in cases.values():
            self._cluster.apply(self._objects.build_scheduler_pod(case.name, spec=case.spec, requests=case.requests))

        def read_pods() -> list[tuple[_scheduler_findings.SchedulingCase, KubernetesObject]]:
            pods = self._cluster.list_pods(_objects.PLACEMENT, names=cases)
            return [(case, pods[name]) for name, case in cases.items()]

        _cluster.wait(
            lambda: all(_scheduler_findings.is_decided(case, pod) for case, pod in read_pods()),
            seconds=self._settings.wait_timeout / 2,
        )
        findings = []
        for case, pod in read_pods():
            findings += _scheduler_findings.judge_placement(case, pod)
        # Make room for the rolling update.
        for name in cases:
            self._cluster.delete("Pod", name)
        summary = "resources, affinity"
        if _scheduler_findings.list_tainted_nodes(nodes):
            summary += " and taints"
        else:
            summary += "; taints are not tested, because none of these nodes has one"
        return CheckOutcome(self._nodes, summary, merge_findings(findings))

    # --- network ------------------------------------------------------------------------------------------------------

    def _check_network(self) -> CheckOutcome:
        """Check the paths from this master to each client, and from the clients to the servers."""
        clients = self._read_client_addresses()
        runner = self._settings.runner
        host_probes = {}
        for node, address in clients.items():
            host_probes[NetworkPath(runner, node, from_host=True)] = _Probe(address, "", build_pod_name(CLIENT, node))
        results = self._send_probes(host_probes)
        remote_failures = [kinds for path, kinds in results.items() if path.target != runner]

        # A client can only be asked if this master reaches it.
        reached = [path.target for path, kinds in results.items() if not kinds]
        paths = _network_findings.plan_paths(reached, self._nodes)
        pod_probes = {}
        for path in paths:
            server = build_pod_name(SERVER, path.target)
            pod_probes[path] = _Probe(clients[path.source], server, server)
        results |= self._send_probes(pod_probes)
        if remote_failures and all(TCP in kinds and UDP in kinds for kinds in remote_failures):
            results |= self._probe_from_other_masters()
        findings, broken = _network_findings.judge_network(results)
        # Later checks also need the way from this master to the client.
        broken |= {path.target for path, kinds in results.items() if path.from_host and kinds}
        between = sum(path.source != path.target for path in paths)
        summary = f"{format_count(between, 'path')} between nodes" if len(self._nodes) > 1 else "on one node"
        return CheckOutcome(
            [node for node in self._nodes if node not in broken],
            f"{summary}, with TCP, UDP and large packets",
            findings,
        )

    def _probe_from_other_masters(self) -> dict[NetworkPath, list[str]]:
        """Return the paths that work from other masters.

        They show that this master is broken, and not the whole network.
        """

        def send(path: NetworkPath) -> str:
            pod_and_port = f"{build_pod_name(SERVER, path.target)}:{_objects.HEALTH_PORT}"
            url = self._cluster.build_path("Pod", pod_and_port) / "proxy" / "health"
            with contextlib.closing(self._connect(self._settings.api_servers[path.source])) as client:
                try:
                    client.get_text(url)
                except _client.KubernetesError as error:
                    return str(error)
            return ""

        masters = [name for name in self._settings.api_servers if name != self._settings.runner][:2]
        targets = [node for node in self._nodes if node != self._settings.runner]
        pairs = itertools.product(masters, targets)
        paths = [NetworkPath(master, node, from_host=True) for master, node in pairs if node != master]
        errors = _send_in_parallel({path: path for path in paths}, send)
        return {path: [] for path, error in errors.items() if not error}

    def _check_services(self) -> CheckOutcome:
        """Check that each client reaches a Service with endpoints on all nodes, and one with a local endpoint."""
        clients = self._read_client_addresses()
        for node in self._nodes:
            self._cluster.label(build_pod_name(SERVER, node), _objects.ENDPOINT)
        probes = {}
        for node, address in clients.items():
            probes[_objects.ANY_NODE, node] = _Probe(address, _objects.ANY_NODE, SERVER)
        for node, address in clients.items():
            probes[_objects.SAME_NODE, node] = _Probe(address, _objects.SAME_NODE, build_pod_name(SERVER, node))
        failed = self._send_probes(probes, kinds=(TCP, UDP))
        findings = _network_findings.judge_services(
            any_node={node: failed[_objects.ANY_NODE, node] for node in clients},
            same_node={node: failed[_objects.SAME_NODE, node] for node in clients},
        )
        working = [node for node in self._nodes if not any(node in finding.hosts for finding in findings)]
        if not findings:
            findings = self._check_service_from_host()
        return CheckOutcome(working, f"from {format_count(len(clients), 'node')}, with TCP and UDP", findings)

    def _check_service_from_host(self) -> list[Finding]:
        """Check that this master reaches a Service. Pods always have a default route, but a host may have none."""
        runner = self._settings.runner
        address = self._cluster.read("Service", _objects.ANY_NODE)["spec"]["clusterIP"]
        query = _dns.DnsQuery(address, _objects.SERVICE_PORT, _objects.build_query_name(), tcp=True, expected=SERVER)
        errors = self._send_with_retries({runner: query}, self._ask)
        return _network_findings.judge_service_from_host(runner, errors[runner])

    def _check_dns(self) -> CheckOutcome:
        """Check that each DNS server, and each client, resolves the name of a new Service."""
        servers = self._cluster.list_dns_servers()
        if not servers and not self._settings.dns_required:
            return CheckOutcome(
                self._nodes, "addons_coredns is off, and there is no Service kube-dns with endpoints", skipped=True
            )
        name = f"{_objects.ANY_NODE}.{self._settings.namespace}.svc.{self._settings.domain}"
        address = self._cluster.read("Service", _objects.ANY_NODE)["spec"]["clusterIP"]
        # A client would repeat its query until another server answers, so each server is also asked directly.
        direct = {}
        for node, ip, port in servers:
            direct[node, ip] = _dns.DnsQuery(ip, port, name, tcp=False, expected=address, record=_dns.A)
        indirect = {}
        for node, ip in self._read_client_addresses().items():
            for kind in (TCP, UDP):
                indirect[node, kind] = _dns.DnsQuery(
                    ip, _objects.PORT, name, tcp=kind == TCP, expected=address, record=_dns.A
                )
        errors = self._send_with_retries({**direct, **indirect}, self._ask)

        client_errors = {}
        for node in self._nodes:
            client_errors[node] = {kind: errors[node, kind] for kind in (TCP, UDP) if errors[node, kind]}
        # Errors sort last, so a failing server wins over a working one on the same node.
        server_errors = {node: errors[node, ip] for node, ip in sorted(direct, key=lambda key: errors[key])}
        findings = _network_findings.judge_dns(clients=client_errors, servers=server_errors)
        findings = findings or _network_findings.judge_search_domains(self._find_wildcard_nodes())
        return CheckOutcome(
            self._nodes,
            f"from {format_count(len(self._nodes), 'node')} with TCP and UDP, and at {format_count(len(direct), 'server')}",
            findings,
        )

    def _find_wildcard_nodes(self) -> list[str]:
        """Return the nodes whose pods get an address for a name that does not exist."""
        zone = _objects.build_search_zone(namespace=self._settings.namespace, domain=self._settings.domain)
        queries = {
            node: _dns.DnsQuery(ip, _objects.PORT, f"smoke-test.{zone}", tcp=False, expected="", record=_dns.A)
            for node, ip in self._read_client_addresses().items()
        }
        return [node for node, error in _send_in_parallel(queries, self._ask).items() if _dns.has_other_answer(error)]

    def _read_client_addresses(self) -> dict[str, str]:
        """Return the address of the client of each node."""
        pods = self._read_pods(CLIENT, self._nodes)
        stopped = [
            node for node, pod in pods.items() if _node_findings.has_ended(pod) or not pod["status"].get("podIP")
        ]
        if stopped:
            raise _client.KubernetesError(
                f"The pod of the test has stopped on {show_hosts(stopped)}. The node may be short of memory."
            )
        return {node: pod["status"]["podIP"] for node, pod in pods.items()}

    def _send_probes(
        self, probes: Mapping[Key, _Probe], *, kinds: Sequence[str] = (TCP, UDP, LARGE)
    ) -> dict[Key, list[str]]:
        """Send each probe with each kind of request, and return the kinds that fail."""
        queries = {}
        for key, probe in probes.items():
            for kind in kinds:
                queries[key, kind] = _build_query(probe, kind=kind)
        errors = self._send_with_retries(queries, self._ask)
        failed_kinds = {}
        for key in probes:
            failed_kinds[key] = [kind for kind in kinds if errors[key, kind]]
        return failed_kinds

    def _send_with_retries(self, requests: Mapping[Key, Request], send: Callable[[Request], str]) -> dict[Key, str]:
        """Return the last error of each request.

        Those that fail are repeated at least once, and until the time is over.
        """
        deadline = time.monotonic() + self._settings.retry_seconds
        errors = _send_in_parallel(requests, send)
        while any(errors.values()):
            failed = {key: requests[key] for key, error in errors.items() if error}
            time.sleep(_cluster.POLL_SECONDS)
            errors |= _send_in_parallel(failed, send)
            if time.monotonic() >= deadline:
                break
        return errors

    # --- rolling update and cleanup -----------------------------------------------------------------------------------

    def _check_rolling_update(self) -> CheckOutcome:
        """Check that a Service keeps answering while the pods of its Deployment are replaced."""
        summary = "2 replicas behind a Service"
        clients = self._read_client_addresses()
        request = _build_query(_Probe(clients[self._nodes[0]], ROLLING, "version-"), kind=TCP)
        answered: list[bool] = []

        def observe_update() -> bool:
            # One lost request is not a gap: the node may be busy.
            error = self._ask(request)
            if error:
                error = self._ask(request)
            answered.append(not error)
            return self._is_rolled_out()

        for version, done in (("version-1", self._is_rolled_out), ("version-2", observe_update)):
            self._cluster.apply(self._objects.build_deployment(version, nodes=self._nodes))
            if not _cluster.wait(done, seconds=self._settings.wait_timeout):
                return CheckOutcome(self._nodes, summary, self._explain_rollout_failure())
            probes = {node: _Probe(address, ROLLING, version) for node, address in clients.items()}
            failed = self._send_probes(probes, kinds=(TCP,))
            stale = tuple(node for node, kinds in failed.items() if kinds)
            if stale:
                cause = "kube-proxy there does not follow changes of endpoints. Read journalctl -u kube-proxy."
                return CheckOutcome(
                    self._nodes,
                    summary,
                    [Finding(ERROR, "its pods do not reach the new pods of a Deployment", cause, stale)],
                )
        if not all(answered):
            what = (
                f"{answered.count(False)} of {format_count(len(answered), 'request')} to a Service failed during "
                "a rolling update"
            )
            cause = (
                f"kube-proxy there needs more than {_objects.DRAIN_SECONDS} s to follow changes of endpoints. "
                "Check its load, and that of the masters."
            )
            return CheckOutcome(self._nodes, summary, [Finding(ERROR, what, cause, (self._nodes[0],))])
        return CheckOutcome(
            self._nodes, f"{summary}, which answered {format_count(len(answered), 'request')} meanwhile"
        )

    def _read_rollout(self) -> _readiness.Readiness:
        return _readiness.check_readiness(self._cluster.read("Deployment", ROLLING))

    def _is_rolled_out(self) -> bool:
        return self._read_rollout().ready

    def _explain_rollout_failure(self) -> list[Finding]:
        pods = [pod for pod in self._cluster.list_pods(ROLLING).values() if not _node_findings.is_ready(pod)]
        findings = self._explain_pod_failures(pods)
        if findings:
            return findings
        what = f"a Deployment is not rolled out: {to_one_line(self._read_rollout().reason)}"
        return [Finding(ERROR, what, CONTROLLERS_CAUSE)]

    def _clean_up(self) -> CheckOutcome:
        """Remove the objects of the test, and report what stays."""
        cluster = self._cluster
        own_namespace = self._settings.namespace

        def list_remaining() -> dict[str, KubernetesObject]:
            # Another namespace that is not terminating belongs to a test that has begun meanwhile.
            namespaces = cluster.list_tests(_client.NAMESPACES)
            return {
                name: namespace
                for name, namespace in namespaces.items()
                if name == own_namespace or namespace["metadata"].get("deletionTimestamp")
            }

        cluster.remove(own_namespace)
        if not _cluster.wait(lambda: not list_remaining(), seconds=self._settings.retry_seconds):
            for name in list_remaining():
                cluster.remove(name, force=True)
            _cluster.wait(lambda: not list_remaining(), seconds=max(self._settings.wait_timeout / 2, NAMESPACE_SECONDS))
        cause = (
            "No kube-controller-manager runs, or an APIService is not available: see kubectl get apiservices. "
            "Then the namespace goes by itself."
        )
        findings = []
        for name, namespace in list_remaining().items():
            state = _readiness.check_deletion({**namespace, "kind": "Namespace"})
            findings.append(
                Finding(ERROR, f"the namespace {name} stays Terminating: {to_one_line(state.reason)}", cause)
            )
        if self._settings.volume_image:
            volume_findings = self._addons.await_volume_deletion()
            if volume_findings:
                return CheckOutcome(self._nodes, "a volume is left", findings + volume_findings)
        return CheckOutcome(self._nodes, "a namespace is left" if findings else "nothing is left", findings)


def _build_query(probe: _Probe, *, kind: str) -> _dns.DnsQuery:
    name = _objects.build_query_name(probe.target, large=kind == LARGE)
    return _dns.DnsQuery(probe.client_address, _objects.PORT, name, tcp=kind != UDP, expected=probe.expected_answer)


def _send_in_parallel(requests: Mapping[Key, Request], send: Callable[[Request], str]) -> dict[Key, str]:
    with concurrent.futures.ThreadPoolExecutor(MAX_THREADS) as pool:
        return dict(zip(requests, pool.map(send, requests.values())))
