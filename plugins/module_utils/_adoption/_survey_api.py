# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the objects that describe a kubeadm cluster from the API server of this host. It reads no Secret."""

from __future__ import annotations

import base64
import re
import socket
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import DIRECTORY, PKI
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client

ADMIN = f"{DIRECTORY}/admin.conf"
SYSTEM = "kube-system"
FLANNEL_ADDRESS = "flannel.alpha.coreos.com/public-ip"


def observe(server: str) -> dict[str, Any]:
    client = _client.Client(server, context=_client.client_context(_administrator()))

    def every(resource: _client.Resource) -> list[dict[str, Any]]:
        path = _client.ApiPath.parse(f"{resource.prefix}/{resource.plural}")
        return [item for page in _client.pages(client, path, size=200) for item in page.get("items") or ()]

    def one(resource: _client.Resource, name: str) -> dict[str, Any]:
        return client.get(resource.path(name=name, namespace=SYSTEM)) or {}

    daemon_sets, dns = every(_client.DAEMON_SETS), one(_client.DEPLOYMENTS, "coredns")
    settings = one(_client.CONFIG_MAPS, "kubeadm-config").get("data", {}).get("ClusterConfiguration", "")
    endpoint = "".join(re.findall(r"""(?m)^controlPlaneEndpoint: *["']?([^\s"']*)""", settings))
    return {
        "version": (client.get(_client.ApiPath("version")) or {}).get("gitVersion", ""),
        "has_kubeadm_config": bool(settings),
        "endpoint": endpoint,
        "endpoint_addresses": _resolved(endpoint.partition(":")[0]),
        "nodes": {node["metadata"]["name"]: _node(node) for node in every(_client.NODES)},
        "daemon_sets": [item["metadata"]["name"] for item in daemon_sets],
        "proxy": [_workload(client, item) for item in daemon_sets if _runs(item, "kube-proxy")],
        "flannel": [_workload(client, item) for item in daemon_sets if _runs(item, "flanneld")],
        "dns": [_workload(client, dns)] if dns else [],
        "dns_service": one(_client.SERVICES, "kube-dns").get("spec", {}),
        "deployments": [
            item["metadata"]["name"] for item in client.collection(_client.DEPLOYMENTS.path(namespace=SYSTEM))
        ],
        "requests": sorted(
            {(item["spec"]["signerName"], item["spec"].get("username", "")) for item in every(_client.SIGNING_REQUESTS)}
        ),
    }


def _administrator() -> _client.Identity:
    """Hosts have no parser for YAML. kubeadm writes each of these values on one line."""
    found = dict(re.findall(rb"client-(certificate|key)-data: *(\S+)", _files.read_file(ADMIN) or b""))
    if len(found) != 2:
        raise _host.HostError(f"{ADMIN} is missing, or has no client certificate")
    certificate, key = (base64.b64decode(found[name]).decode() for name in (b"certificate", b"key"))
    return _client.Identity(
        certificate=certificate, key=key, trusted=(_files.read_file(f"{PKI}/ca.crt") or b"").decode()
    )


def _resolved(name: str) -> list[str]:
    try:
        return sorted(socket.gethostbyname_ex(name)[2]) if name else []
    except OSError:
        return []


def _runs(workload: Mapping[str, Any], program: str) -> bool:
    containers = workload["spec"]["template"]["spec"]["containers"]
    return any(
        re.search(rf"(^|[/ ]){program}( |$)", " ".join(one.get("command") or [one["name"]])) for one in containers
    )


def _marks(item: Mapping[str, Any]) -> list[str]:
    """What tells who manages an object: the keys of its labels and annotations, its field managers, and the kinds of its owners."""
    metadata = item["metadata"]
    managers = [entry.get("manager", "") for entry in metadata.get("managedFields", ())]
    owners = [f"owner {entry['kind']}" for entry in metadata.get("ownerReferences", ())]
    return sorted({*metadata.get("labels", ()), *metadata.get("annotations", ()), *managers, *owners})


def _node(node: Mapping[str, Any]) -> dict[str, Any]:
    status = node["status"]
    return {
        "labels": node["metadata"].get("labels", {}),
        "marks": _marks(node),
        "taints": node["spec"].get("taints", []),
        "addresses": [entry["address"] for entry in status.get("addresses", ()) if entry["type"] == "InternalIP"],
        "flannel_address": node["metadata"].get("annotations", {}).get(FLANNEL_ADDRESS, ""),
        "ready": any((entry["type"], entry["status"]) == ("Ready", "True") for entry in status.get("conditions", ())),
        "version": status["nodeInfo"]["kubeletVersion"],
        "runtime": status["nodeInfo"]["containerRuntimeVersion"],
        "system": status["nodeInfo"]["operatingSystem"],
    }


def _workload(client: _client.Client, item: Mapping[str, Any]) -> dict[str, Any]:
    namespace, template = item["metadata"]["namespace"], item["spec"]["template"]
    names = [volume["configMap"]["name"] for volume in template["spec"].get("volumes", ()) if "configMap" in volume]
    maps = [found for name in names if (found := client.get(_client.CONFIG_MAPS.path(name=name, namespace=namespace)))]
    return {
        "name": f"{namespace}/{item['metadata']['name']}",
        "marks": _marks(item),
        "file_marks": [mark for found in maps for mark in _marks(found)],
        "files": {name: text for found in maps for name, text in found.get("data", {}).items()},
        "pod": template["spec"],
        "labels": template["metadata"].get("labels", {}),
        "wanted": item["spec"].get("replicas", item["status"].get("desiredNumberScheduled")),
    }
