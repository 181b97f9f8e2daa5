# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a host reads from the API with the certificates of its own components."""

from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING

from .._host import _host, _http
from . import _admission, _client

if TYPE_CHECKING:
    from .._host_observation import Node

KUBELET_CERTIFICATE = "/etc/kubernetes/kubelet/client.crt"
KUBELET_KEY = "/etc/kubernetes/kubelet/client.key"
CONTROLLER_CERTIFICATE = "/etc/kubernetes/kube-controller-manager/client.crt"
CONTROLLER_KEY = "/etc/kubernetes/kube-controller-manager/client.key"
KUBERNETES_CA = "/etc/kubernetes/pki/ca.crt"


def read_node(name: str | None = None, server: str | None = None) -> tuple[Node | None, bool]:
    """Return the host's Node object with the fields that the collection needs, and whether the API says that there is
    none.
    """
    if not name or not server:
        return None, False
    answer = _http.get_with_certificate(
        server + _client.NODES.path(name=name), ca=KUBERNETES_CA, certificate=KUBELET_CERTIFICATE, key=KUBELET_KEY
    )
    if answer is None or answer.status != 200:
        # A proxy in front of the API may answer 404 too.
        return None, answer is not None and answer.status == 404 and '"nodes"' in answer.body
    live = json.loads(answer.body)
    metadata = live["metadata"]
    spec = live.get("spec", {})
    status = live.get("status", {})
    return {
        "metadata": {
            "name": metadata.get("name"),
            "labels": metadata.get("labels"),
            "annotations": metadata.get("annotations"),
        },
        "spec": {
            "podCIDR": spec.get("podCIDR"),
            "providerID": spec.get("providerID"),
            "taints": spec.get("taints"),
            "unschedulable": spec.get("unschedulable"),
        },
        "status": {"conditions": status.get("conditions"), "nodeInfo": status.get("nodeInfo")},
    }, False


def read_rejected_pods(node: Node, server: str) -> dict[str, str] | None:
    """Return the pods of the host's Node that a restart of kubelet would kill. None if the API does not list them."""
    try:
        context = _http.create_tls_context(ca=KUBERNETES_CA, certificate=KUBELET_CERTIFICATE, key=KUBELET_KEY)
    except _host.HostError:
        return None
    client = _client.Client(server, context=context, timeout=_http.OBSERVATION_TIMEOUT, retry_seconds=0)
    return _admission.read_rejected_pods(client, node)


def read_object_digests(server: str | None) -> dict[str, str | None] | None:
    """Return the digests of the objects that were applied from this host. None if no API server responds."""
    if not server or not os.path.exists(CONTROLLER_CERTIFICATE):
        return None
    # Workers would compile it for nothing, in each observation.
    from . import _object_record

    if not _object_record.exists():
        return None
    try:
        return _object_record.observe(connect_as_controller(server))
    except (_host.HostError, _client.KubernetesError):
        return None


def list_network_policies(server: str) -> list[str] | None:
    """Return all NetworkPolicies, as NAMESPACE/NAME. None if no API server responds."""
    try:
        policies = _client.iterate_objects(connect_as_controller(server), _client.NETWORK_POLICIES.path())
        return [f"{policy['metadata']['namespace']}/{policy['metadata']['name']}" for policy in policies]
    except (_host.HostError, _client.KubernetesError):
        return None


def read_node_addresses(
    server: str, *, selector: str, timeout: float = _http.OBSERVATION_TIMEOUT
) -> dict[str, str] | None:
    """Return the first internal address of each Node that a label selector matches. None if no API server responds."""
    try:
        client = connect_as_controller(server, timeout=timeout)
        nodes = client.list_objects(_client.NODES.path(), query={"labelSelector": selector})
    except (_host.HostError, _client.KubernetesError):
        return None
    by_name = {}
    for live in nodes:
        addresses = live.get("status", {}).get("addresses") or ()
        internal = (entry["address"] for entry in addresses if entry["type"] == "InternalIP")
        by_name[live["metadata"]["name"]] = next(internal, "")
    return by_name


def connect_as_controller(server: str, *, timeout: float = _http.OBSERVATION_TIMEOUT) -> _client.Client:
    """Return a client that has the certificate of this master's controller manager, and does not retry."""
    context = _http.create_tls_context(ca=KUBERNETES_CA, certificate=CONTROLLER_CERTIFICATE, key=CONTROLLER_KEY)
    return _client.Client(server, context=context, timeout=timeout, retry_seconds=0)
