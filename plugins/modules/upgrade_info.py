#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_info
short_description: Internal. Read the APIs, Helm releases and pods that can break or block an upgrade
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The step C(preflight) judges the result. It has no value and no object of a release.
  - Data that cannot be read is listed in C(unread) and does not fail the task.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  drains:
    description:
      - The options C(force) and C(delete_emptydir_data) for each Node that is drained. The action plugin sets it.
    type: dict
    default: {}
  servers:
    description:
      - URL of each API server, by name. O(server) is not used.
    type: dict
    required: true
  version:
    description:
      - The new version of Kubernetes. The action plugin sets it. Without it only pods are read.
    type: str
    default: ""
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import base64
import re
import time
from collections.abc import Iterator, Mapping
from typing import Any

from ..module_utils import _module, _version
from ..module_utils._kubernetes import _client, _drain_plan, _helm_record
from ..module_utils._problem import to_one_line

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "drains": {"type": "dict", "default": {}},
    "servers": {"type": "dict", "required": True},
    "version": {"type": "str", "default": ""},
}

API_SERVICES = _client.Resource("/apis/apiregistration.k8s.io/v1", "apiservices", namespaced=False)
BUILT_IN = "kube-aggregator.kubernetes.io/automanaged=onstart"
"""Selects the APIs that come from neither a CustomResourceDefinition nor another server."""
UNSTABLE = re.compile(r"[\w.-]{1,253}/v\d+(alpha|beta)\d+")
LIST_SECONDS = 60
MAX_TYPES = 200

Entry = dict[str, Any]


def list_objects(
    client: _client.Client, resource: _client.Resource, *, size: int = _client.PAGE_SIZE, labels: str = ""
) -> Iterator[Entry]:
    """Yield the objects of all namespaces, within limits of memory and time."""
    deadline = time.monotonic() + LIST_SECONDS
    for item in _client.iterate_objects(client, resource.path(), size=size, query={"labelSelector": labels}):
        if time.monotonic() > deadline:
            raise _client.KubernetesError(f"only a part of the {resource.plural} was read in {LIST_SECONDS} s")
        yield item


def read_unstable_apis(client: _client.Client) -> Iterator[Entry]:
    """Yield the resources that a later version may remove. Kubernetes 1 keeps all stable ones."""
    for service in list_objects(client, API_SERVICES, labels=BUILT_IN):
        api_version = f"{service['spec'].get('group', '')}/{service['spec']['version']}"
        if not UNSTABLE.fullmatch(api_version):
            continue
        discovery = client.get(_client.ApiPath.parse(_client.build_group_prefix(api_version))) or {}
        for resource in discovery.get("resources") or []:
            if "/" not in resource["name"]:
                yield {"api_version": api_version, "kind": resource["kind"], "plural": resource["name"]}


def read_refused_pods(client: _client.Client, drains: Mapping[str, Mapping[str, bool]]) -> Iterator[Entry]:
    owners = [entry["metadata"] for entry in list_objects(client, _client.DAEMON_SETS)]
    daemon_sets = frozenset((owner["namespace"], owner["name"]) for owner in owners)
    for pod in list_objects(client, _client.PODS):
        node = pod["spec"].get("nodeName")
        if node not in drains:
            continue
        decision = _drain_plan.decide(pod, options=_drain_plan.DrainOptions(**drains[node]), daemon_sets=daemon_sets)
        if decision.action == _drain_plan.REFUSE:
            may_finish = pod["spec"]["restartPolicy"] != "Always" or "activeDeadlineSeconds" in pod["spec"]
            yield {"node": node, "pod": decision.pod, "cause": decision.reason, "may_finish": may_finish}


def summarize_release(stored: Mapping[str, Any], *, is_secret: bool) -> Entry:
    """Return what the checks need of a release. Whoever may write to its namespace can have made it."""
    text = stored["data"]["release"]
    record = _helm_record.decode(base64.b64decode(text) if is_secret else text)
    types = set(_helm_record.list_types(record.get("manifest") or ""))
    unstable = sorted(
        [api_version, to_one_line(kind)] for api_version, kind in types if UNSTABLE.fullmatch(api_version)
    )
    return {
        "name": f"{stored['metadata']['namespace']}/{stored['metadata']['labels']['name']}",
        "kube_version": to_one_line(record["chart"]["metadata"].get("kubeVersion") or ""),
        "types": unstable[:MAX_TYPES],
    }


class RiskReader:
    """Reads from the API server that behaves as the oldest version. C(unread) has what has failed."""

    def __init__(self, clients: Mapping[str, _client.Client]) -> None:
        self._clients = clients
        self.unread: list[str] = []

    def read(self, *, version: str, drains: Mapping[str, Mapping[str, bool]]) -> dict[str, list[Entry]]:
        result: dict[str, list[Entry]] = {"unstable_apis": [], "releases": [], "refused_pods": []}
        minors = self._read_minor_versions()
        if not minors:
            return result
        oldest = min(minors, key=lambda name: minors[name])
        client = self._clients[oldest]
        if version and minors[oldest] < _version.parse(version).minor:
            result["unstable_apis"] = self._collect("the APIs", read_unstable_apis(client))
        if version:
            result["releases"] = self._collect("the Helm releases", self._read_releases(client))
        if drains:
            result["refused_pods"] = self._collect("the pods", read_refused_pods(client, drains))
        return result

    def _read_minor_versions(self) -> dict[str, int]:
        minors = {}
        for name, client in self._clients.items():
            try:
                answer = client.request("GET", _client.ApiPath("version"))
                minors[name] = int((answer.get("emulationMinor") or answer["minor"]).rstrip("+"))
            except (_client.KubernetesError, ValueError) as error:
                self.unread.append(f"the API server of {name}: {error}")
        return minors

    def _read_releases(self, client: _client.Client) -> Iterator[Entry]:
        for resource in (_client.SECRETS, _client.CONFIG_MAPS):
            # Each may have a megabyte.
            for stored in list_objects(
                client, resource, size=_client.SMALL_PAGE_SIZE, labels="owner=helm,status=deployed"
            ):
                try:
                    yield summarize_release(stored, is_secret=resource is _client.SECRETS)
                except _helm_record.ERRORS:
                    metadata = stored["metadata"]
                    self.unread.append(f"the Helm release in {metadata['namespace']}/{metadata['name']}: it is damaged")

    def _collect(self, subject: str, entries: Iterator[Entry]) -> list[Entry]:
        """Return the entries up to the first error."""
        collected: list[Entry] = []
        try:
            collected.extend(entries)
        except _client.KubernetesError as error:
            self.unread.append(f"{subject}: {error}")
        return collected


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        context = _client.build_module_context(module.params)
    servers = module.params["servers"]
    reader = RiskReader({name: _client.Client(url, context=context, retry_seconds=0) for name, url in servers.items()})
    result: dict[str, Any] = reader.read(version=module.params["version"], drains=module.params["drains"])
    module.exit_json(changed=False, unread=reader.unread, **result)


if __name__ == "__main__":
    main()
