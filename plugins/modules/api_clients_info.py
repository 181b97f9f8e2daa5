#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: api_clients_info
short_description: Internal. Find pods that do not know the current CA of the API servers
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Kubernetes gives each pod the CA bundle of the API servers, from the ConfigMap C(kube-root-ca.crt) of its namespace. Most programs read it only when
    they start.
  - The module waits until each namespace has the current bundle. Then it returns the workloads with pods that started before their namespace
    had this bundle.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  bundle:
    description:
      - Path of the current bundle on the host.
    type: path
    default: /etc/kubernetes/pki/ca-chain.crt
  wait:
    description:
      - Seconds to wait until each namespace has it.
    type: float
    default: 60
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from ..module_utils import _module
from ..module_utils._host import _files, _host
from ..module_utils._kubernetes import _client

CONFIG_MAP = "kube-root-ca.crt"
KEY = "ca.crt"


def read_bundles(client: _client.Client) -> dict[str, tuple[str, str]]:
    """Return the CA bundle of each namespace, and when it was written."""
    bundles = {}
    query = _client.select_by_field("metadata.name", CONFIG_MAP)
    for config_map in _client.iterate_objects(client, _client.CONFIG_MAPS.path(), query=query):
        metadata = config_map["metadata"]
        update_times = [entry["time"] for entry in metadata.get("managedFields") or [] if entry.get("time")]
        written_at = max(update_times) if update_times else metadata["creationTimestamp"]
        data = config_map.get("data") or {}
        bundles[metadata["namespace"]] = (data.get(KEY, ""), written_at)
    return bundles


def format_workload(pod: Mapping[str, Any]) -> str:
    """Return the workload that owns a pod, as C(NAMESPACE/KIND/NAME)."""
    metadata = pod["metadata"]
    owners = metadata.get("ownerReferences")
    if not owners:
        return f"{metadata['namespace']}/pod/{metadata['name']}"
    kind = owners[0]["kind"]
    name = owners[0]["name"]
    template_hash = (metadata.get("labels") or {}).get("pod-template-hash")
    if kind == "ReplicaSet" and template_hash and name.endswith(f"-{template_hash}"):
        kind = "Deployment"
        name = name.removesuffix(f"-{template_hash}")
    return f"{metadata['namespace']}/{kind.lower()}/{name}"


def find_outdated_workloads(pods: Iterable[Mapping[str, Any]], written: Mapping[str, str]) -> list[str]:
    """Return the workloads whose pods have started before their namespace had the current bundle.

    Args:
        pods: all pods.
        written: for each namespace, when its bundle was written.
    """
    workloads = set()
    for pod in pods:
        if not _mounts_bundle(pod):
            continue
        containers = (pod.get("status") or {}).get("containerStatuses") or []
        states = [container.get("state") or {} for container in containers]
        start_times = [state["running"]["startedAt"] for state in states if state.get("running")]
        # Both are in UTC, in a format that can be compared as text.
        if start_times and min(start_times) < written.get(pod["metadata"]["namespace"], ""):
            workloads.add(format_workload(pod))
    return sorted(workloads)


def _mounts_bundle(pod: Mapping[str, Any]) -> bool:
    for volume in pod["spec"].get("volumes") or []:
        projected = volume.get("projected") or {}
        for source in projected.get("sources") or []:
            config_map = source.get("configMap") or {}
            if config_map.get("name") == CONFIG_MAP:
                return True
    return False


def main() -> None:
    spec = {
        **_client.API_OPTIONS,
        "bundle": {"type": "path", "default": "/etc/kubernetes/pki/ca-chain.crt"},
        "wait": {"type": "float", "default": 60},
    }
    module = _module.HostModule(argument_spec=spec, supports_check_mode=True)
    wanted = (_files.read_file(module.params["bundle"]) or b"").decode().strip()
    with module.failing_on(_client.KubernetesError):
        client = _client.build_module_client(module.params)

        def list_outdated_namespaces() -> list[str]:
            return sorted(name for name, (bundle, _written) in read_bundles(client).items() if bundle.strip() != wanted)

        if not _host.wait_until(lambda: not list_outdated_namespaces(), timeout=module.params["wait"], poll=1.0):
            names = ", ".join(list_outdated_namespaces())
            module.fail_json(
                msg=f"The ConfigMap {CONFIG_MAP} does not have the current CA bundle in {names}. The controller manager writes it: look at its journal."
            )
        written = {name: time for name, (_bundle, time) in read_bundles(client).items()}
        workloads = find_outdated_workloads(_client.iterate_objects(client, _client.PODS.path()), written)
    module.exit_json(changed=False, workloads=workloads)


if __name__ == "__main__":
    main()
