#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restored_dns
short_description: Internal. Wait until the DNS of a restored cluster follows the API
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Creates a Service in C(kube-system), asks each ready endpoint of the Service C(kube-dns) for its address, and deletes it again.
  - A server that has kept running during a restore would need up to two minutes. With O(managed), such pods are deleted, one at a time.
  - This host may have no way to the servers, with O(own_network), without O(managed), or if C(kube-system) has NetworkPolicies. Then a server that
    does not answer is given these two minutes, and the module warns.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details:
      - Without a new Service nothing shows which pods would be deleted.
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  domain:
    description: The cluster domain.
    type: str
    required: true
  managed:
    description: Whether the Deployment C(coredns) of the collection serves DNS. Otherwise no pod is deleted, and the cluster may have no DNS.
    type: bool
    default: true
  own_network:
    description: Whether the user brings the CNI.
    type: bool
    default: false
  since:
    description: When the wait has begun, in seconds since the epoch. The action plugin sets it.
    type: int
    default: 0
  wait_timeout:
    description: Seconds to wait.
    type: int
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import concurrent.futures
import time
from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _dns, _polling
from ..module_utils._kubernetes import _client, _restored_plan

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "domain": {"type": "str", "required": True},
    "managed": {"type": "bool", "default": True},
    "own_network": {"type": "bool", "default": False},
    "since": {"type": "int", "default": 0},
    "wait_timeout": {"type": "int", "default": 300},
}

NAMESPACE = "kube-system"
PROBE_SERVICE = {
    "apiVersion": "v1",
    "kind": "Service",
    "metadata": {"generateName": "quorate-restore-"},
    "spec": {"ports": [{"port": 9}]},
}
PROPAGATION_SECONDS = 1.5
"""The time that a server gets to see a new Service."""
POLL_SECONDS = 0.5
NO_SERVER = "the Service kube-dns has no ready endpoint"
REPLACING = "a new CoreDNS pod is not ready"
REMEDY = (
    "etcd is restored, so do not run restore again. "
    "Look at the pods with 'kubectl get pods --namespace=kube-system', and then run the playbook site."
)


class RestoredDns:
    """Waits until the DNS servers follow the API again after a restore, which they prove by resolving a new Service.

    Attributes:
        changes: a line for each pod that was deleted.
        unreachable: the servers that never answered this master, and are no longer waited for.
    """

    def __init__(self, client: _client.Client, parameters: Mapping[str, Any]) -> None:
        self._client = client
        self._options = parameters
        self._up_to_date: set[_dns.DnsServer] = set()
        self.changes: list[str] = []
        self.unreachable: list[str] = []

    def wait(self, seconds: float) -> list[str]:
        """Wait for the servers, and restart those of the collection that lag. Return what is still missing."""
        return _polling.wait_for_pending(self._poll, timeout=seconds, poll=POLL_SECONDS)

    def _poll(self) -> list[str]:
        slices = self._client.list_objects(
            _client.ENDPOINT_SLICES.path(namespace=NAMESPACE),
            query={"labelSelector": "kubernetes.io/service-name=kube-dns"},
        )
        servers = _dns.list_servers(slices)
        lagging = self._find_lagging_pods(servers) if servers else {}
        waiting = [f"{pod} does not resolve a new Service: {problem}" for pod, problem in lagging.items()]
        if self._options["managed"]:
            if not servers:
                waiting.append(NO_SERVER)
            waiting.extend(self._restart_next_pod(lagging))
        return waiting

    def _find_lagging_pods(self, servers: list[_dns.DnsServer]) -> dict[str, str]:
        """Return the problem of each pod that does not follow the API."""
        problems = self._probe([server for server in servers if server not in self._up_to_date])
        has_had_time = time.time() >= self._options["since"] + _restored_plan.CATCH_UP_SECONDS
        is_silence_accepted = has_had_time and self._may_be_unreachable()

        lagging = {}
        self.unreachable = []
        for server, problem in problems.items():
            if not problem:
                self._up_to_date.add(server)
            elif is_silence_accepted and not _dns.has_answered(problem):
                self.unreachable.append(f"{server.pod} ({problem})")
            else:
                lagging[server.pod] = problem
        return lagging

    def _may_be_unreachable(self) -> bool:
        """Return whether the user's own DNS, pod network or NetworkPolicy may keep this master from the servers."""
        if not self._options["managed"] or self._options["own_network"]:
            return True
        policies = self._client.list_objects(_client.NETWORK_POLICIES.path(namespace=NAMESPACE))
        return bool(policies)

    def _probe(self, servers: list[_dns.DnsServer]) -> dict[_dns.DnsServer, str]:
        """Ask each server for a new Service, and return its problem, or an empty string.

        Each call creates another Service, because a server remembers for a while that a name did not exist.
        """
        if not servers:
            return {}
        service = self._client.request("POST", _client.SERVICES.path(namespace=NAMESPACE), body=PROBE_SERVICE)
        try:
            time.sleep(PROPAGATION_SECONDS)
            name = f"{service['metadata']['name']}.{NAMESPACE}.svc.{self._options['domain']}"
            address = service["spec"]["clusterIP"]
            queries = [_dns.DnsQuery(server.address, server.port, name, False, address, _dns.A) for server in servers]
            with concurrent.futures.ThreadPoolExecutor(len(queries)) as pool:
                problems = pool.map(_dns.check_query, queries)
                return dict(zip(servers, problems))
        finally:
            self._client.delete(_client.SERVICES.path(name=service["metadata"]["name"], namespace=NAMESPACE))

    def _restart_next_pod(self, lagging: Mapping[str, str]) -> list[str]:
        """Delete the next pod, if one may go now. Return what the Deployment still lacks."""
        deployment = self._client.get(_client.DEPLOYMENTS.path(name="coredns", namespace=NAMESPACE))
        if deployment is None:
            return []
        pods = self._client.list_objects(
            _client.PODS.path(namespace=NAMESPACE), query={"labelSelector": "k8s-app=kube-dns"}
        )
        replicas = deployment["spec"]["replicas"]
        since = self._options["since"]

        pod = _restored_plan.choose_next_restart(pods, lagging=lagging, replicas=replicas, since=since)
        if pod:
            name = pod["metadata"]["name"]
            path = _client.PODS.path(name=name, namespace=NAMESPACE)
            if self._client.delete(path, uid=pod["metadata"]["uid"]):
                self.changes.append(f"delete the pod {NAMESPACE}/{name}")
        if _restored_plan.is_replacing(pods, replicas=replicas, since=since):
            return [REPLACING]
        return []


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    seconds, is_last_wait = _client.read_wait_part(module.params)
    try:
        dns = RestoredDns(_client.build_module_client(module.params), module.params)
        waiting = [] if module.check_mode else dns.wait(seconds)
    except _client.KubernetesError as error:
        module.fail_json(msg=f"The run cannot verify that DNS is in sync with the API: {error}. {REMEDY}")
    result = {"changed": bool(dns.changes), "diff": _diff.format_plan(dns.changes), "waiting": waiting}
    if waiting and is_last_wait:
        module.fail_json(
            msg=f"DNS lags behind the API after {module.params['wait_timeout']} s: {'; '.join(waiting)}. {REMEDY}",
            **result,
        )
    if dns.unreachable and not waiting:
        module.warn(
            "These DNS servers do not answer this master, so the run has only waited two minutes for them: "
            f"{', '.join(dns.unreachable)}."
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
