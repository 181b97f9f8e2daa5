#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: Read the state of a Kubernetes cluster and the risks of changing it
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Asks each API server for its version and readiness, in parallel. Objects are read from one API server that is ready.
  - It needs one remote execution, on any host that reaches the API servers. With O(etcd_endpoints) the same execution reads etcd too.
  - Data that cannot be read is listed in RV(unread) and does not fail the task. Possible reasons are a missing permission, or that no API server is ready.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
options:
  cluster_domain:
    description:
      - Internal. The cluster domain, for O(symptoms). Without it DNS is not asked.
    type: str
    default: ""
  symptoms:
    description:
      - Internal. Whether to look for what keeps applications from running. The client certificate then has the group C(system:masters).
    type: bool
    default: false
  probes:
    description:
      - Internal. With O(symptoms), the only questions to ask. Empty for all.
    type: list
    elements: str
    default: []
  gather:
    description:
      - What to read besides the API servers.
      - V(nodes) are the nodes. V(leaders) are the leaders of C(kube-controller-manager) and C(kube-scheduler).
      - V(risks) are deprecated APIs, webhooks and pods that can break or block a change of nodes and API servers.
      - V(addons) are the Deployments and DaemonSets in the namespace C(kube-system).
    type: list
    elements: str
    choices: [nodes, leaders, risks, addons]
    default: [nodes, leaders, risks]
  dns_address:
    description:
      - Internal. The address that the Service C(kube-dns) should have.
    type: str
    default: ''
  in_maintenance:
    description:
      - Internal. The nodes that are out for maintenance. A DaemonSet counts as ready without its pods there.
    type: list
    elements: str
    default: []
  name_servers:
    description:
      - Internal. The name servers of this host. If they answer, CoreDNS has to resolve external names.
    type: list
    elements: str
    default: []
  etcd_endpoints:
    description:
      - Client URLs of the etcd members, to read the state of etcd too.
      - The host has to be a member itself, because the module uses the client certificate C(/etc/etcd/pki/operator.crt).
    type: list
    elements: str
    default: []
  servers:
    description:
      - URL of each API server, by name. O(server) is not used.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Read the cluster state
  quorate.kubernetes.cluster_info:
    pki_directory: "{{ inventory_dir }}/pki"
    servers:
      m1: https://192.0.2.11:6443
      m2: https://192.0.2.12:6443
  register: cluster

- name: Show the leaders
  ansible.builtin.debug:
    var: cluster.leaders
"""

RETURN = r"""
servers:
  description: Each API server by name.
  returned: success
  type: dict
  contains:
    version: {description: Its version. Empty if it is not ready., returned: always, type: str, sample: 1.37.1}
    emulated: {description: The older minor version that it emulates., returned: if it does, type: str, sample: "1.36"}
    cause: {description: Why it is not ready. Empty if it is ready., returned: always, type: str}
nodes:
  description: The nodes, as M(quorate.kubernetes.nodes_info) returns them.
  returned: with V(nodes) in O(gather)
  type: list
  elements: dict
canaries:
  description: Internal. The names of the nodes that are canaries.
  returned: with V(nodes) in O(gather)
  type: list
  elements: str
pod_subnets:
  description: Internal. The subnets that the controller manager has given to nodes.
  returned: with V(nodes) in O(gather)
  type: list
  elements: str
leaders:
  description: Host name of the leader of C(kube-controller-manager) and of C(kube-scheduler). One without a leader is left out.
  returned: with V(leaders) in O(gather)
  type: dict
  sample: {kube-controller-manager: m1, kube-scheduler: m3}
deprecated:
  description: Deprecated APIs that clients use, with the release that removes them.
  returned: with V(risks) in O(gather)
  type: list
  elements: dict
  sample: [{api: batch/v1beta1/cronjobs, removed_release: "1.25"}]
webhooks:
  description: Fail-closed admission webhooks. Requests fail while the service that they call is down.
  returned: with V(risks) in O(gather)
  type: list
  elements: str
blocked_pods:
  description: Pods that a PodDisruptionBudget protects from eviction now, each with C(node), C(pod) and C(cause).
  returned: with V(risks) in O(gather)
  type: list
  elements: dict
addons:
  description: The Deployments and DaemonSets in the namespace C(kube-system).
  returned: with V(addons) in O(gather)
  type: list
  elements: dict
  contains:
    kind: {description: V(Deployment) or V(DaemonSet), type: str}
    name: {description: Its name, type: str, sample: coredns}
    reason: {description: Why it is not ready. Empty if it is ready, type: str}
addon_records:
  description: Internal. The add-ons that have a record in the cluster.
  returned: with V(addons) in O(gather), if an API server is ready
  type: list
  elements: str
etcd:
  description: The state of etcd, as M(quorate.kubernetes.etcd_info) returns it.
  returned: with O(etcd_endpoints)
  type: dict
symptoms:
  description: Internal. For each question to the cluster, what is wrong and what was not read. Empty if no API server is ready.
  returned: with O(symptoms)
  type: dict
unread:
  description: What could not be read, and why.
  returned: success
  type: list
  elements: str
executions:
  description: How many times the host was contacted.
  returned: always
  type: int
"""

import dataclasses
from collections.abc import Callable, Collection, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._addons import _observe as _addons
from ..module_utils._etcd import _client as _etcd_client
from ..module_utils._kubernetes import _api_servers, _cluster_state, _lease, _pod_events, _readiness
from ..module_utils._kubernetes import _client as _kubernetes_client
from ..module_utils._status import _observe, _reader

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_kubernetes_client.API_OPTIONS,
    "cluster_domain": {"type": "str", "default": ""},
    "dns_address": {"type": "str", "default": ""},
    "etcd_endpoints": {"type": "list", "elements": "str", "default": []},
    "gather": {
        "type": "list",
        "elements": "str",
        "choices": ["nodes", "leaders", "risks", "addons"],
        "default": ["nodes", "leaders", "risks"],
    },
    "in_maintenance": {"type": "list", "elements": "str", "default": []},
    "name_servers": {"type": "list", "elements": "str", "default": []},
    "probes": {"type": "list", "elements": "str", "default": []},
    "servers": {"type": "dict", "required": True},
    "symptoms": {"type": "bool", "default": False},
}

ANSWER_SECONDS = 5.0
EMPTY_RESULTS: dict[str, dict[str, Any]] = {
    "nodes": _cluster_state.describe_nodes([]),
    "leaders": {"leaders": {}},
    "risks": {"deprecated": [], "webhooks": [], "blocked_pods": []},
    "addons": {"addons": []},
}
WEBHOOKS = tuple(
    _kubernetes_client.Resource("/apis/admissionregistration.k8s.io/v1", plural, namespaced=False)
    for plural in ("mutatingwebhookconfigurations", "validatingwebhookconfigurations")
)
WORKLOADS = {
    "Deployment": _kubernetes_client.DEPLOYMENTS,
    "DaemonSet": _kubernetes_client.DAEMON_SETS,
}
ADDONS_NAMESPACE = "kube-system"


class ClusterReader:
    """Reads the state of a cluster. A request that fails is noted in C(unread), and gives an empty result."""

    def __init__(
        self, clients: Mapping[str, _kubernetes_client.Client], *, in_maintenance: Collection[str] = ()
    ) -> None:
        self._clients = clients
        self._in_maintenance = in_maintenance
        self._server: Optional[_kubernetes_client.Client] = None
        self.nodes: list[dict[str, Any]] = []
        self.unread: list[str] = []

    def read_servers(self) -> dict[str, dict[str, str]]:
        """Return the version and readiness of each API server. Later reads use the first one that is ready."""
        with ThreadPoolExecutor(max_workers=max(1, len(self._clients))) as pool:
            answers = dict(zip(self._clients, pool.map(_read_server, self._clients.values())))
        ready = [name for name, answer in answers.items() if not answer["cause"]]
        self._server = self._clients[ready[0]] if ready else None
        return answers

    def read(self, subject: str) -> dict[str, Any]:
        """Read one of the choices of the option C(gather). If no API server is ready, the result is empty."""
        readers: dict[str, Callable[[_kubernetes_client.Client], dict[str, Any]]] = {
            "nodes": self._read_nodes,
            "leaders": self._read_leaders,
            "risks": self._read_risks,
            "addons": self._read_addons,
        }
        if self._server is None:
            self.unread.append(f"{subject}: no API server is ready")
            return dict(EMPTY_RESULTS[subject])
        return readers[subject](self._server)

    def _read_risks(self, server: _kubernetes_client.Client) -> dict[str, Any]:
        """Read what could break or block an upgrade."""
        deprecated = self._read_deprecated_apis()
        configurations: list[dict[str, Any]] = []
        for resource in WEBHOOKS:
            configurations.extend(self._iterate_objects(server, resource.path()))
        budgets = list(self._iterate_objects(server, _kubernetes_client.BUDGETS.path()))
        blocked_pods = []
        for namespace in _cluster_state.find_exhausted_namespaces(budgets):
            pods = self._iterate_objects(server, _kubernetes_client.PODS.path(namespace=namespace))
            own_budgets = [budget for budget in budgets if budget["metadata"]["namespace"] == namespace]
            blocked_pods += _cluster_state.find_blocked_pods(pods, own_budgets)
        return {
            "deprecated": deprecated,
            "webhooks": _cluster_state.find_fail_closed_webhooks(configurations),
            "blocked_pods": blocked_pods,
        }

    def _read_deprecated_apis(self) -> list[dict[str, str]]:
        entries = {}
        # Each API server counts only the requests that it received itself.
        for name, client in self._clients.items():
            try:
                metrics = client.get_text(_kubernetes_client.ApiPath("metrics"))
            except _kubernetes_client.KubernetesError as error:
                self.unread.append(f"requests for deprecated APIs on {name}: {error}")
                continue
            for entry in _cluster_state.parse_deprecated_apis(metrics):
                entries[entry["api"]] = entry
        return [entries[api] for api in sorted(entries)]

    def _read_addons(self, server: _kubernetes_client.Client) -> dict[str, Any]:
        workloads: list[dict[str, Any]] = []
        for kind, resource in WORKLOADS.items():
            items = list(self._iterate_objects(server, resource.path(namespace=ADDONS_NAMESPACE)))
            # The items of a list have no kind.
            workloads.extend({**item, "kind": kind} for item in items)
        try:
            records = list(_addons.read_records(server))
        except _kubernetes_client.KubernetesError as error:
            self.unread.append(f"the records of the add-ons: {error}")
            records = []
        addons = []
        for workload in workloads:
            reason = self._explain_not_ready(server, workload)
            addons.append({"kind": workload["kind"], "name": workload["metadata"]["name"], "reason": reason})
        return {"addon_records": records, "addons": addons}

    def _read_nodes(self, server: _kubernetes_client.Client) -> dict[str, Any]:
        self.nodes = list(self._iterate_objects(server, _kubernetes_client.NODES.path()))
        return _cluster_state.describe_nodes(self.nodes)

    def _read_leaders(self, server: _kubernetes_client.Client) -> dict[str, Any]:
        leases = {}
        for name in _cluster_state.CONTROLLERS:
            try:
                leases[name] = server.get(_lease.LEASES.path(name=name, namespace=_cluster_state.LEASE_NAMESPACE)) or {}
            except _kubernetes_client.KubernetesError as error:
                self.unread.append(f"the leader of {name}: {error}")
        return {"leaders": _cluster_state.find_lease_holders(leases)}

    def _explain_not_ready(self, server: _kubernetes_client.Client, workload: Mapping[str, Any]) -> str:
        state = _readiness.check_readiness(workload)
        if state.ready:
            return ""
        path = _kubernetes_client.PODS.path(namespace=ADDONS_NAMESPACE)
        pods = list(
            self._iterate_objects(server, path, query={"labelSelector": _readiness.build_pod_selector(workload)})
        )
        if _readiness.lacks_only_pods_on(self._in_maintenance, workload, pods):
            return ""
        return "; ".join([state.reason, *_pod_events.describe_pod_problems(server, pods)])

    def _iterate_objects(
        self,
        server: _kubernetes_client.Client,
        path: _kubernetes_client.ApiPath,
        *,
        query: Optional[Mapping[str, str]] = None,
    ) -> Iterator[dict[str, Any]]:
        try:
            yield from _kubernetes_client.iterate_objects(server, path, query=query)
        except _kubernetes_client.KubernetesError as error:
            self.unread.append(f"{path}: {error}")


def _read_server(client: _kubernetes_client.Client) -> dict[str, str]:
    try:
        client.get_text(_kubernetes_client.READY)
        response = client.request("GET", _kubernetes_client.ApiPath("version"))
    except _kubernetes_client.KubernetesError as error:
        return {"version": "", "cause": str(error)}
    server = {"version": str(response["gitVersion"]).lstrip("v"), "cause": ""}
    if emulated := _api_servers.read_emulated_version(response):
        server["emulated"] = emulated
    return server


def run(parameters: Mapping[str, Any]) -> dict[str, Any]:
    """Do the work of the module, and return its result."""
    context = _kubernetes_client.build_module_context(parameters)
    clients = {
        name: _kubernetes_client.Client(url, context=context, timeout=ANSWER_SECONDS, retry_seconds=0)
        for name, url in parameters["servers"].items()
    }
    cluster = ClusterReader(clients, in_maintenance=parameters["in_maintenance"])
    result: dict[str, Any] = {"servers": cluster.read_servers()}
    for subject in parameters["gather"]:
        result.update(cluster.read(subject))
    if parameters["etcd_endpoints"]:
        result["etcd"] = _etcd_client.read_state(
            _etcd_client.EtcdConnection.for_local_member(parameters["etcd_endpoints"])
        )
    if parameters["symptoms"]:
        ready = {name: url for name, url in parameters["servers"].items() if not result["servers"][name]["cause"]}
        reader = _reader.ApiReader(ready, context=context)
        probe_results = {}
        if ready:
            probe_results = _observe.run_probes(
                reader,
                domain=parameters["cluster_domain"],
                nodes=cluster.nodes,
                dns_address=parameters["dns_address"],
                name_servers=parameters["name_servers"],
                names=parameters["probes"],
            )
        result["symptoms"] = {probe: dataclasses.asdict(probe_result) for probe, probe_result in probe_results.items()}
    return {**result, "unread": cluster.unread}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_kubernetes_client.KubernetesError):
        result = run(module.params)
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
