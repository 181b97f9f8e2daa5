#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restored_dns
short_description: Wait until the DNS of a restored cluster follows the API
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
- name: Wait for CoreDNS
  quorate.kubernetes.restored_dns:
    domain: cluster.local
"""

RETURN = r"""
waiting:
  description: What is still missing.
  returned: success
  type: list
  elements: str
executions:
  description: How many times the host was contacted.
  returned: always
  type: int
"""

import concurrent.futures
import time
from collections.abc import Mapping
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff, _module
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _restored_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _dns

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "domain": {"type": "str", "required": True},
    "managed": {"type": "bool", "default": True},
    "own_network": {"type": "bool", "default": False},
    "since": {"type": "int", "default": 0},
    "wait_timeout": {"type": "int", "default": 300},
}

NAMESPACE = "kube-system"
PROBE = {
    "apiVersion": "v1",
    "kind": "Service",
    "metadata": {"generateName": "quorate-restore-"},
    "spec": {"ports": [{"port": 9}]},
}
FOLLOW_SECONDS = 1.5
"""For a server to see a new Service."""
POLL_SECONDS = 0.5
NO_SERVER = "the Service kube-dns has no ready endpoint"
REPLACING = "a new CoreDNS pod is not ready"
REMEDY = "etcd is restored, so do not run restore again. Look at the pods with 'kubectl get pods --namespace=kube-system', and then run the playbook site."


class RestoredDns:
    """The DNS servers of the cluster."""

    def __init__(self, client: _client.Client, parameters: Mapping[str, Any]) -> None:
        self._client = client
        self._options = parameters
        self._following: set[_dns.Server] = set()
        self.words: list[str] = []
        self.silent: list[str] = []

    def wait(self, seconds: float) -> list[str]:
        """What is still missing when the time is over."""
        end = time.monotonic() + seconds
        while True:
            lagging = self._lagging()
            waiting = [f"{pod} does not resolve a new Service: {problem}" for pod, problem in (lagging or {}).items()]
            if self._options["managed"]:
                waiting += [NO_SERVER] * (lagging is None) + self._restart_one(lagging or {})
            if not waiting or time.monotonic() >= end:
                return waiting
            time.sleep(POLL_SECONDS)

    def _lagging(self) -> Optional[dict[str, str]]:
        """The problem of each pod that does not follow the API. None if there is no server."""
        slices = self._client.collection(
            _client.ENDPOINT_SLICES.path(namespace=NAMESPACE),
            query={"labelSelector": "kubernetes.io/service-name=kube-dns"},
        )
        servers = _dns.servers(slices)
        if not servers:
            return None
        answers = self._ask([server for server in servers if server not in self._following])
        self._following |= {server for server, problem in answers.items() if not problem}
        excused = (
            time.time() >= self._options["since"] + _restored_plan.CATCH_UP_SECONDS and self._may_be_out_of_reach()
        )
        silent = [
            server for server, problem in answers.items() if excused and problem and not _dns.has_answered(problem)
        ]
        self.silent = [f"{server.pod} ({answers[server]})" for server in silent]
        return {server.pod: problem for server, problem in answers.items() if problem and server not in silent}

    def _may_be_out_of_reach(self) -> bool:
        is_ours = self._options["managed"] and not self._options["own_network"]
        return not is_ours or bool(self._client.collection(_client.NETWORK_POLICIES.path(namespace=NAMESPACE)))

    def _ask(self, servers: list[_dns.Server]) -> dict[_dns.Server, str]:
        """Each time for another Service, because a server remembers for a while that a name did not exist."""
        if not servers:
            return {}
        service = self._client.request("POST", _client.SERVICES.path(namespace=NAMESPACE), body=PROBE)
        try:
            time.sleep(FOLLOW_SECONDS)
            name, address = (
                f"{service['metadata']['name']}.{NAMESPACE}.svc.{self._options['domain']}",
                service["spec"]["clusterIP"],
            )
            queries = [_dns.Query(server.address, server.port, name, False, address, _dns.A) for server in servers]
            with concurrent.futures.ThreadPoolExecutor(len(queries)) as pool:
                return dict(zip(servers, pool.map(_dns.problem, queries)))
        finally:
            self._client.delete(_client.SERVICES.path(name=service["metadata"]["name"], namespace=NAMESPACE))

    def _restart_one(self, lagging: Mapping[str, str]) -> list[str]:
        """Delete the next pod, if one may go now. Returns what is missing of the Deployment."""
        deployment = self._client.get(_client.DEPLOYMENTS.path(name="coredns", namespace=NAMESPACE))
        if deployment is None:
            return []
        pods = self._client.collection(
            _client.PODS.path(namespace=NAMESPACE), query={"labelSelector": "k8s-app=kube-dns"}
        )
        replicas, since = deployment["spec"]["replicas"], self._options["since"]
        pod = _restored_plan.next_restart(pods, lagging=lagging, replicas=replicas, since=since)
        if pod and self._client.delete(
            _client.PODS.path(name=pod["metadata"]["name"], namespace=NAMESPACE), uid=pod["metadata"]["uid"]
        ):
            self.words.append(f"delete the pod {NAMESPACE}/{pod['metadata']['name']}")
        return [REPLACING] * _restored_plan.is_replacing(pods, replicas=replicas, since=since)


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    seconds, last = _client.wait_part(module.params)
    try:
        dns = RestoredDns(_client.client_of(module.params), module.params)
        waiting = [] if module.check_mode else dns.wait(seconds)
    except _client.KubernetesError as error:
        module.fail_json(msg=f"The run cannot show that DNS follows the API: {error}. {REMEDY}")
    result = {"changed": bool(dns.words), "diff": _diff.of_plan(dns.words), "waiting": waiting}
    if waiting and last:
        module.fail_json(
            msg=f"DNS does not follow the API after {module.params['wait_timeout']} s: {'; '.join(waiting)}. {REMEDY}",
            **result,
        )
    if dns.silent and not waiting:
        module.warn(
            f"These DNS servers do not answer this master, so the run has only waited two minutes for them: {', '.join(dns.silent)}."
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
