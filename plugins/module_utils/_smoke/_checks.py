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
import time
from collections.abc import Callable, Mapping, Sequence
from typing import TypeVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import (
    _addon_checks,
    _cluster,
    _dns,
    _network_verdict,
    _node_verdict,
    _objects,
    _scheduler_verdict,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import (
    LARGE,
    TCP,
    UDP,
    Finding,
    Outcome,
    count,
    merged,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._network_verdict import Path
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._objects import (
    CLIENT,
    ROLLING,
    SERVER,
    pod_name,
)

Key = TypeVar("Key")
Request = TypeVar("Request")

THREADS = 32
# The controller manager works on a deleted namespace only every few seconds, however fast the cluster is.
NAMESPACE_SECONDS = 30
CONTROLLERS = "No kube-controller-manager runs or holds the lease, or admission refuses the pods. Read its journal on the masters."


@dataclasses.dataclass(frozen=True)
class Settings:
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
    def patience(self) -> float:
        """Seconds during which a failed request is repeated."""
        return self.wait_timeout / 6


class Checks:
    """The checks. Each one leaves out the nodes that it finds broken.

    Args:
        settings: options of the module.
        connect: returns a new client for the URL of an API server.
        ask: sends a query, and returns its problem.
    """

    def __init__(
        self, settings: Settings, *, connect: Callable[[str], _client.Client], ask: Callable[[_dns.Query], str]
    ) -> None:
        self._settings = settings
        self._nodes = list(settings.nodes)
        self._connect = connect
        self._ask = ask
        self._cluster = _cluster.Cluster(connect(settings.server), settings.namespace)
        self._objects = _objects.Objects(
            settings.namespace, settings.image, lifetime=int(1800 + 15 * settings.wait_timeout)
        )
        self._addons = _addon_checks.AddonChecks(
            self._cluster, self._objects, self._nodes, seconds=settings.wait_timeout
        )

    def run(self, check: str, *, preview: bool) -> Outcome:
        """Run a check. The action plugin runs only the first one in a preview, and the others only with nodes."""
        if check == "nodes":
            return self._select(preview=preview)
        checks: dict[str, Callable[[], Outcome]] = {
            "pods": self._start_pods,
            "logs": self._logs,
            "scheduler": self._scheduler,
            "network": self._network,
            "services": self._services,
            "dns": self._resolve,
            "rolling_update": self._rolling_update,
            "storage": lambda: self._addons.storage(
                image=self._settings.volume_image, masters=self._settings.api_servers
            ),
            "load_balancer_addresses": lambda: self._addons.load_balancer(self._ask),
            "ingress": self._addons.ingress,
            "cleanup": self._clean_up,
        }
        return checks[check]()

    # --- nodes and pods ------------------------------------------------------------------------------------------------

    def _select(self, *, preview: bool) -> Outcome:
        given, cluster = self._settings, self._cluster
        outcome = _node_verdict.select(
            cluster.nodes(),
            wanted=self._nodes,
            runner=given.runner,
            size=given.sample,
            cordoned=given.cordoned,
            seed=given.namespace,
        )
        leftovers = sorted({*cluster.tests(_client.NAMESPACES), *cluster.tests(_cluster.PRIORITY_CLASSES)})
        if not leftovers:
            return outcome
        for name in [] if preview else leftovers:
            cluster.remove(name)
        summary = (
            f"{outcome.summary}; {'would remove' if preview else 'removing'} {show_hosts(leftovers)} of an earlier test"
        )
        return dataclasses.replace(outcome, summary=summary, changed=True)

    def _start_pods(self) -> Outcome:
        for thing in self._objects.foundation():
            self._cluster.apply(thing)
        services = [self._cluster.apply(service) for service in self._objects.services()]
        targets = {one["metadata"]["name"]: f"{one['spec']['clusterIP']}:{_objects.SERVICE_PORT}" for one in services}
        # Clients come second, because their configuration has the addresses of the servers.
        servers = self._start(SERVER, {node: self._objects.server(node) for node in self._nodes})
        ready = {node: pod for node, pod in servers.items() if _node_verdict.is_ready(pod)}
        targets |= {pod_name(SERVER, node): f"{pod['status']['podIP']}:{_objects.PORT}" for node, pod in ready.items()}
        clients = self._start(
            CLIENT, {node: self._objects.client(node, targets=targets, domain=self._settings.domain) for node in ready}
        )
        pods = {**servers, **clients}
        good = [node for node, pod in pods.items() if _node_verdict.is_ready(pod)]
        full = [node for node, pod in pods.items() if _node_verdict.found_no_room(pod) and good]
        findings = self._pod_findings([pod for node, pod in pods.items() if node not in good + full])
        return Outcome(
            good,
            f"on {show_hosts(good) or 'no node'}" + (f"; full and left out: {show_hosts(full)}" if full else ""),
            findings,
        )

    def _start(self, part: str, wanted: Mapping[str, _objects.Object]) -> dict[str, _objects.Object]:
        """Create a pod on each node, and return them when they are ready, have ended, or the time is over."""
        for pod in wanted.values():
            self._cluster.apply(pod)
        _cluster.wait(
            lambda: all(
                _node_verdict.is_ready(pod) or _node_verdict.has_ended(pod)
                for pod in self._pods(part, list(wanted)).values()
            ),
            seconds=self._settings.wait_timeout,
        )
        return self._pods(part, list(wanted))

    def _pods(self, part: str, nodes: Sequence[str]) -> dict[str, _objects.Object]:
        names = {node: pod_name(part, node) for node in nodes}
        pods = self._cluster.pods(part, names=names.values())
        return {node: pods[name] for node, name in names.items()}

    def _pod_findings(self, pods: Sequence[_objects.Object]) -> list[Finding]:
        events = self._cluster.warnings() if pods else []
        return merged(_node_verdict.pod_finding(pod, events=events) for pod in pods)

    def _logs(self) -> Outcome:
        def problem(key: tuple[str, str]) -> str:
            node, way = key
            path = self._cluster.path("Pod", pod_name(SERVER, node))
            with contextlib.closing(self._connect(self._settings.server)) as client:
                try:
                    text = (
                        client.text(path / "log")
                        if way == "logs"
                        else client.execute(path, [_objects.PROGRAM, "-version"])
                    )
                except _client.KubernetesError as error:
                    # Without the URL, equal errors of several nodes are one finding.
                    return "no answer" if way == "logs" and not error.status else str(error).split(" failed: ", 1)[-1]
            return "" if "CoreDNS-" in text else f"the output is {text[:60]!r}"

        errors = self._repeat({(node, way): (node, way) for node in self._nodes for way in ("logs", "exec")}, problem)
        findings = [
            finding
            for node in self._nodes
            for finding in _node_verdict.access_finding(node, logs=errors[node, "logs"], execute=errors[node, "exec"])
        ]
        return Outcome(self._nodes, f"on {count(len(self._nodes), 'node')}", merged(findings))

    def _scheduler(self) -> Outcome:
        nodes = {
            node["metadata"]["name"]: node for node in self._cluster.nodes() if node["metadata"]["name"] in self._nodes
        }
        cases = {case.name: case for case in _scheduler_verdict.cases(nodes)}
        for case in cases.values():
            self._cluster.apply(self._objects.placement(case.name, spec=case.spec, requests=case.requests))

        def placed() -> list[tuple[_scheduler_verdict.Case, _objects.Object]]:
            pods = self._cluster.pods(_objects.PLACEMENT, names=cases)
            return [(case, pods[name]) for name, case in cases.items()]

        _cluster.wait(
            lambda: all(_scheduler_verdict.is_decided(*one) for one in placed()),
            seconds=self._settings.wait_timeout / 2,
        )
        findings = merged(finding for one in placed() for finding in _scheduler_verdict.findings(*one))
        # Make room for the rolling update.
        for name in cases:
            self._cluster.delete("Pod", name)
        taints = (
            " and taints"
            if _scheduler_verdict.tainted(nodes)
            else "; taints are not tested, because none of these nodes has one"
        )
        return Outcome(self._nodes, f"resources, affinity{taints}", findings)

    # --- network -------------------------------------------------------------------------------------------------------

    def _network(self) -> Outcome:
        clients, runner = self._clients(), self._settings.runner
        results = self._failed_kinds(
            {Path(runner, node, from_host=True): (clients[node], "", pod_name(CLIENT, node)) for node in clients}
        )
        # A client can only be asked if this master reaches it.
        paths = _network_verdict.paths([path.target for path, kinds in results.items() if not kinds], self._nodes)
        others = [kinds for path, kinds in results.items() if path.target != runner]
        servers = {node: pod_name(SERVER, node) for node in self._nodes}
        results |= self._failed_kinds(
            {path: (clients[path.source], servers[path.target], servers[path.target]) for path in paths}
        )
        if others and all({TCP, UDP} <= set(kinds) for kinds in others):
            results |= self._second_opinion()
        findings, broken = _network_verdict.network(results)
        # Later checks also need the way from this master to the client.
        broken |= {path.target for path, kinds in results.items() if path.from_host and kinds}
        between = sum(path.source != path.target for path in paths)
        summary = f"{count(between, 'path')} between nodes" if len(self._nodes) > 1 else "on one node"
        return Outcome(
            [node for node in self._nodes if node not in broken],
            f"{summary}, with TCP, UDP and large packets",
            findings,
        )

    def _second_opinion(self) -> dict[Path, list[str]]:
        """Paths that work from other masters. They show that this master is broken, and not the whole network."""

        def problem(path: Path) -> str:
            url = (
                self._cluster.path("Pod", f"{pod_name(SERVER, path.target)}:{_objects.HEALTH_PORT}")
                / "proxy"
                / "health"
            )
            with contextlib.closing(self._connect(self._settings.api_servers[path.source])) as client:
                try:
                    client.text(url)
                except _client.KubernetesError as error:
                    return str(error)
            return ""

        masters = [name for name in self._settings.api_servers if name != self._settings.runner][:2]
        targets = [node for node in self._nodes if node != self._settings.runner]
        paths = [Path(master, node, from_host=True) for master in masters for node in targets if node != master]
        return {path: [] for path, error in _at_once({path: path for path in paths}, problem).items() if not error}

    def _services(self) -> Outcome:
        clients = self._clients()
        for node in self._nodes:
            self._cluster.label(pod_name(SERVER, node), _objects.ENDPOINT)
        expected = {(_objects.ANY_NODE, node): SERVER for node in clients} | {
            (_objects.SAME_NODE, node): pod_name(SERVER, node) for node in clients
        }
        failed = self._failed_kinds(
            {key: (clients[key[1]], key[0], answer) for key, answer in expected.items()}, kinds=(TCP, UDP)
        )
        findings = _network_verdict.services(
            any_node={node: failed[_objects.ANY_NODE, node] for node in clients},
            same_node={node: failed[_objects.SAME_NODE, node] for node in clients},
        )
        good = [node for node in self._nodes if not any(node in finding.nodes for finding in findings)]
        if not findings:
            findings = self._service_from_host()
        return Outcome(good, f"from {count(len(clients), 'node')}, with TCP and UDP", findings)

    def _service_from_host(self) -> list[Finding]:
        """Pods always have a default route, but a host may have none."""
        runner, address = self._settings.runner, self._cluster.read("Service", _objects.ANY_NODE)["spec"]["clusterIP"]
        query = _dns.Query(address, _objects.SERVICE_PORT, _objects.question(), True, SERVER)
        return _network_verdict.service_from_host(runner, self._repeat({runner: query}, self._ask)[runner])

    def _resolve(self) -> Outcome:
        servers = self._cluster.dns_servers()
        if not servers and not self._settings.dns_required:
            return Outcome(
                self._nodes, "addons_coredns is off, and there is no Service kube-dns with endpoints", skipped=True
            )
        name = f"{_objects.ANY_NODE}.{self._settings.namespace}.svc.{self._settings.domain}"
        address = self._cluster.read("Service", _objects.ANY_NODE)["spec"]["clusterIP"]
        # A client would repeat its query until another server answers, so each server is also asked directly.
        direct = {(node, ip): _dns.Query(ip, port, name, False, address, _dns.A) for node, ip, port in servers}
        indirect = {
            (node, kind): _dns.Query(ip, _objects.PORT, name, kind == TCP, address, _dns.A)
            for node, ip in self._clients().items()
            for kind in (TCP, UDP)
        }
        errors = self._repeat({**direct, **indirect}, self._ask)
        findings = _network_verdict.dns(
            clients={
                node: {kind: errors[node, kind] for kind in (TCP, UDP) if errors[node, kind]} for node in self._nodes
            },
            servers={key[0]: errors[key] for key in sorted(direct, key=errors.__getitem__)},
        )
        return Outcome(
            self._nodes,
            f"from {count(len(self._nodes), 'node')} with TCP and UDP, and at {count(len(direct), 'server')}",
            findings,
        )

    def _clients(self) -> dict[str, str]:
        """The address of the client of each node."""
        pods = self._pods(CLIENT, self._nodes)
        if stopped := [
            node for node, pod in pods.items() if _node_verdict.has_ended(pod) or not pod["status"].get("podIP")
        ]:
            raise _client.KubernetesError(
                f"The pod of the test has stopped on {show_hosts(stopped)}. The node may be short of memory."
            )
        return {node: pod["status"]["podIP"] for node, pod in pods.items()}

    def _failed_kinds(
        self, wanted: Mapping[Key, tuple[str, str, str]], *, kinds: Sequence[str] = (TCP, UDP, LARGE)
    ) -> dict[Key, list[str]]:
        """The kinds of requests that fail, for each address of a client, its target and the expected answer."""
        errors = self._repeat(
            {(key, kind): _query(*one, kind=kind) for key, one in wanted.items() for kind in kinds}, self._ask
        )
        return {key: [kind for kind in kinds if errors[key, kind]] for key in wanted}

    def _repeat(self, requests: Mapping[Key, Request], problem: Callable[[Request], str]) -> dict[Key, str]:
        """The last problem of each request. Those that fail are repeated at least once, and until the patience ends."""
        end = time.monotonic() + self._settings.patience
        errors = _at_once(requests, problem)
        while failed := {key: requests[key] for key, error in errors.items() if error}:
            time.sleep(_cluster.POLL_SECONDS)
            errors |= _at_once(failed, problem)
            if time.monotonic() >= end:
                break
        return errors

    # --- rolling update and cleanup ------------------------------------------------------------------------------------

    def _rolling_update(self) -> Outcome:
        summary = "2 replicas behind a Service"
        clients = self._clients()
        request = _query(clients[self._nodes[0]], ROLLING, "version-", kind=TCP)
        answered: list[bool] = []

        def observe_update() -> bool:
            # One lost request is no gap: the node may be busy.
            answered.append(not (self._ask(request) and self._ask(request)))
            return self._is_rolled_out()

        for version, done in (("version-1", self._is_rolled_out), ("version-2", observe_update)):
            self._cluster.apply(self._objects.deployment(version, nodes=self._nodes))
            if not _cluster.wait(done, seconds=self._settings.wait_timeout):
                return Outcome(self._nodes, summary, self._rollout_findings())
            failed = self._failed_kinds(
                {node: (address, ROLLING, version) for node, address in clients.items()}, kinds=(TCP,)
            )
            if stale := tuple(node for node, kinds in failed.items() if kinds):
                cause = "kube-proxy there does not follow changes of endpoints. Read journalctl -u kube-proxy."
                return Outcome(
                    self._nodes, summary, [Finding(stale, "its pods do not reach the new pods of a Deployment", cause)]
                )
        if not all(answered):
            what = f"{answered.count(False)} of {count(len(answered), 'request')} to a Service failed during a rolling update"
            cause = f"kube-proxy there needs more than {_objects.DRAIN_SECONDS} s to follow changes of endpoints. Check its load, and that of the masters."
            return Outcome(self._nodes, summary, [Finding((self._nodes[0],), what, cause)])
        return Outcome(self._nodes, f"{summary}, which answered {count(len(answered), 'request')} meanwhile")

    def _rollout(self) -> _readiness.Readiness:
        return _readiness.readiness(self._cluster.read("Deployment", ROLLING))

    def _is_rolled_out(self) -> bool:
        return self._rollout().ready

    def _rollout_findings(self) -> list[Finding]:
        pods = [pod for pod in self._cluster.pods(ROLLING).values() if not _node_verdict.is_ready(pod)]
        return self._pod_findings(pods) or [
            Finding((), f"a Deployment is not rolled out: {one_line(self._rollout().reason)}", CONTROLLERS)
        ]

    def _clean_up(self) -> Outcome:
        cluster, own = self._cluster, self._settings.namespace

        def left() -> dict[str, _objects.Object]:
            # Another namespace that is not terminating belongs to a test that has begun meanwhile.
            found = cluster.tests(_client.NAMESPACES)
            return {name: one for name, one in found.items() if name == own or one["metadata"].get("deletionTimestamp")}

        cluster.remove(own)
        if not _cluster.wait(lambda: not left(), seconds=self._settings.patience):
            for name in left():
                cluster.remove(name, force=True)
            _cluster.wait(lambda: not left(), seconds=max(self._settings.wait_timeout / 2, NAMESPACE_SECONDS))
        cause = "No kube-controller-manager runs, or an APIService is not available: see kubectl get apiservices. Then the namespace goes by itself."
        findings = [
            Finding(
                (),
                f"the namespace {name} stays Terminating: {one_line(_readiness.deletion_status({**one, 'kind': 'Namespace'}).reason)}",
                cause,
            )
            for name, one in left().items()
        ]
        if self._settings.volume_image and (volumes := self._addons.volumes_left()):
            return Outcome(self._nodes, "a volume is left", [*findings, *volumes])
        return Outcome(self._nodes, "a namespace is left" if findings else "nothing is left", findings)


def _query(client: str, target: str, expected: str, *, kind: str) -> _dns.Query:
    return _dns.Query(client, _objects.PORT, _objects.question(target, large=kind == LARGE), kind != UDP, expected)


def _at_once(requests: Mapping[Key, Request], problem: Callable[[Request], str]) -> dict[Key, str]:
    with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
        return dict(zip(requests, pool.map(problem, requests.values())))
