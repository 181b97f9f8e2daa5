# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the objects that describe a kubeadm cluster from the API server of this host.

It reads no Secret.
"""

from __future__ import annotations

import base64
import re
import socket
from collections.abc import Mapping
from typing import Any

from .._host import _files, _host
from .._kubernetes import _client
from . import _file_observe, _file_uses
from ._survey_model import DIRECTORY, PKI

ADMIN_KUBECONFIG = f"{DIRECTORY}/admin.conf"
SYSTEM_NAMESPACE = "kube-system"
FLANNEL_ADDRESS = "flannel.alpha.coreos.com/public-ip"


def observe(server: str) -> dict[str, Any]:
    """Return the version, the endpoint, the nodes and the system workloads of the cluster."""
    client = _client.Client(server, context=_client.build_tls_context(_read_admin_identity()))
    daemon_sets = _fetch_all(client, _client.DAEMON_SETS)
    dns = _fetch_system_object(client, _client.DEPLOYMENTS, "coredns")
    kubeadm_config = _fetch_system_object(client, _client.CONFIG_MAPS, "kubeadm-config")
    settings = kubeadm_config.get("data", {}).get("ClusterConfiguration", "")
    endpoint = "".join(re.findall(r"""(?m)^controlPlaneEndpoint: *["']?([^\s"']*)""", settings))
    version = client.get(_client.ApiPath("version")) or {}
    return {
        "version": version.get("gitVersion", ""),
        "has_kubeadm_config": bool(settings),
        "endpoint": endpoint,
        "endpoint_addresses": _resolve(endpoint.partition(":")[0]),
        "nodes": {node["metadata"]["name"]: _summarize_node(node) for node in _fetch_all(client, _client.NODES)},
        "daemon_sets": [item["metadata"]["name"] for item in daemon_sets],
        "proxy": [_read_workload(client, item) for item in daemon_sets if _runs_binary(item, "kube-proxy")],
        "flannel": [_read_workload(client, item) for item in daemon_sets if _runs_binary(item, "flanneld")],
        "dns": [_read_workload(client, dns)] if dns else [],
        "dns_service": _fetch_system_object(client, _client.SERVICES, "kube-dns").get("spec", {}),
        "deployments": _fetch_deployment_names(client),
        "requests": _fetch_signing_requests(client),
        "file_uses": _find_file_uses(client),
        "has_webhook_urls": _has_webhook_urls(client),
    }


def _fetch_all(client: _client.Client, resource: _client.Resource) -> list[dict[str, Any]]:
    path = _client.ApiPath.parse(f"{resource.prefix}/{resource.plural}")
    return list(_client.iterate_objects(client, path, size=200))


def _fetch_system_object(client: _client.Client, resource: _client.Resource, name: str) -> dict[str, Any]:
    return client.get(resource.path(name=name, namespace=SYSTEM_NAMESPACE)) or {}


def _fetch_deployment_names(client: _client.Client) -> list[str]:
    deployments = client.list_objects(_client.DEPLOYMENTS.path(namespace=SYSTEM_NAMESPACE))
    return [deployment["metadata"]["name"] for deployment in deployments]


def _fetch_signing_requests(client: _client.Client) -> list[tuple[str, str]]:
    """Return each combination of signer and user among the CertificateSigningRequests."""
    specs = [request["spec"] for request in _fetch_all(client, _client.SIGNING_REQUESTS)]
    return sorted({(spec["signerName"], spec.get("username", "")) for spec in specs})


def _find_file_uses(client: _client.Client) -> list[_file_uses.FileUse]:
    uses = []
    for kind, resource in (("pod", _client.PODS), ("CronJob", _file_observe.CRON_JOBS)):
        for page in _client.list_pages(client, resource.path(), size=200):
            for item in page.get("items") or ():
                uses += _file_uses.find_in_object(kind, item)
    return uses


def _has_webhook_urls(client: _client.Client) -> bool:
    webhooks: list[dict[str, Any]] = []
    for plural in ("mutatingwebhookconfigurations", "validatingwebhookconfigurations"):
        resource = _client.Resource("/apis/admissionregistration.k8s.io/v1", plural, namespaced=False)
        for configuration in _fetch_all(client, resource):
            webhooks += configuration.get("webhooks") or []
    return any("url" in webhook["clientConfig"] for webhook in webhooks)


def _read_admin_identity() -> _client.ClientCredentials:
    """Read the client certificate of kubeadm's administrator."""
    kubeconfig = _files.read_file(ADMIN_KUBECONFIG) or b""
    # Hosts have no parser for YAML. kubeadm writes each of these values on one line.
    encoded = dict(re.findall(rb"client-(certificate|key)-data: *(\S+)", kubeconfig))
    if len(encoded) != 2:
        raise _host.HostError(f"{ADMIN_KUBECONFIG} is missing, or has no client certificate")
    certificate = base64.b64decode(encoded[b"certificate"]).decode()
    key = base64.b64decode(encoded[b"key"]).decode()
    ca = _files.read_file(f"{PKI}/ca.crt") or b""
    return _client.ClientCredentials(certificate=certificate, key=key, trusted=ca.decode())


def _resolve(name: str) -> list[str]:
    if not name:
        return []
    try:
        _hostname, _aliases, addresses = socket.gethostbyname_ex(name)
    except OSError:
        return []
    return sorted(addresses)


def _runs_binary(workload: Mapping[str, Any], binary: str) -> bool:
    for container in workload["spec"]["template"]["spec"]["containers"]:
        command = container.get("command") or [container["name"]]
        if re.search(rf"(^|[/ ]){binary}( |$)", " ".join(command)):
            return True
    return False


def _list_management_hints(item: Mapping[str, Any]) -> list[str]:
    """Return what shows who manages an object: label and annotation keys, field managers, and kinds of owners."""
    metadata = item["metadata"]
    managers = [entry.get("manager", "") for entry in metadata.get("managedFields", ())]
    owners = [f"owner {entry['kind']}" for entry in metadata.get("ownerReferences", ())]
    return sorted({*metadata.get("labels", ()), *metadata.get("annotations", ()), *managers, *owners})


def _summarize_node(node: Mapping[str, Any]) -> dict[str, Any]:
    status = node["status"]
    return {
        "labels": node["metadata"].get("labels", {}),
        "marks": _list_management_hints(node),
        "taints": node["spec"].get("taints", []),
        "addresses": [entry["address"] for entry in status.get("addresses", ()) if entry["type"] == "InternalIP"],
        "flannel_address": node["metadata"].get("annotations", {}).get(FLANNEL_ADDRESS, ""),
        "ready": any((entry["type"], entry["status"]) == ("Ready", "True") for entry in status.get("conditions", ())),
        "version": status["nodeInfo"]["kubeletVersion"],
        "runtime": status["nodeInfo"]["containerRuntimeVersion"],
        "system": status["nodeInfo"]["operatingSystem"],
    }


def _read_workload(client: _client.Client, item: Mapping[str, Any]) -> dict[str, Any]:
    """Summarize a DaemonSet or Deployment, with the files of the ConfigMaps that it mounts."""
    namespace = item["metadata"]["namespace"]
    template = item["spec"]["template"]
    names = [volume["configMap"]["name"] for volume in template["spec"].get("volumes", ()) if "configMap" in volume]
    file_hints = []
    files = {}
    for name in names:
        config_map = client.get(_client.CONFIG_MAPS.path(name=name, namespace=namespace))
        if config_map:
            file_hints += _list_management_hints(config_map)
            files.update(config_map.get("data", {}))
    return {
        "name": f"{namespace}/{item['metadata']['name']}",
        "marks": _list_management_hints(item),
        "file_marks": file_hints,
        "files": files,
        "pod": template["spec"],
        "labels": template["metadata"].get("labels", {}),
        "wanted": item["spec"].get("replicas", item["status"].get("desiredNumberScheduled")),
    }
