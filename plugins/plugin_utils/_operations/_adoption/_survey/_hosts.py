# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: matches the hosts of an inventory with the Nodes of one kubeadm cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .....module_utils import _names
from .....module_utils._adoption import _survey_model
from .....module_utils._adoption._survey_model import API_SERVER, ETCD, MANIFESTS
from .....module_utils._problem import Problem, show, to_one_line
from . import _values
from ._model import Difference, KubeadmHost, Proposal, SurveyResult

INSTALLER_REFUSALS = {
    "collection": Problem(
        "The host is adopted already, or the collection has built it",
        "Use the inventory of its cluster. If an adoption is unfinished, run adopt, adopt_finish or adopt_rollback",
    ),
    "kubespray": Problem(
        "Kubespray has built the host. "
        "Its unit names clash with those of the collection, and its certificates, etcd and DNS are not those of kubeadm",
        "Build a new cluster, and move the workloads",
    ),
}
"""The refusal for each installer other than kubeadm whose traces a host may have."""


def check_answer(answer: Mapping[str, Any]) -> Iterator[SurveyResult]:
    """Find what keeps the survey from describing the cluster of a host."""
    if "error" in answer:
        error = to_one_line(answer["error"]).rstrip(".")
        yield Problem(f"The host was not read: {error}", "Correct that. If it is not a node, leave it out")
    elif answer["traces"]:
        yield INSTALLER_REFUSALS[answer["traces"][0]]
    elif "kubelet" not in answer:
        yield Difference("No kubelet runs on the host, so the inventory leaves it out.")
    elif answer["pods"]:
        yield from _check_master(answer)


def _check_master(answer: Mapping[str, Any]) -> Iterator[SurveyResult]:
    pods = answer["pods"]
    if (ETCD in pods) != (API_SERVER in pods):
        yield Problem(
            "etcd is external: its static pod and that of the API server are not on the same host",
            "Only stacked etcd can be adopted",
        )
        return
    for name in _survey_model.STATIC_PODS:
        if not _values.get_nested(pods, name, "runs"):
            yield Problem(
                f"{name} does not run with the flags of {MANIFESTS}/{name}.yaml",
                "Repair the static pod, or wait until it has started",
            )
    for part, title in (("api", "The API server"), ("etcd", "etcd")):
        if error := _values.get_nested(answer, part, "error"):
            yield Problem(
                f"{title} did not answer: {to_one_line(error).rstrip('.')}",
                "Repair it. kubeadm certs check-expiration shows expired certificates",
            )


def match_nodes(answers: Mapping[str, Mapping[str, Any]], proposal: Proposal) -> list[KubeadmHost]:
    """Return the hosts that are Nodes. Add a refusal to the proposal for each host or Node that has no match."""
    masters = [answer for answer in answers.values() if answer.get("pods")]
    if not masters:
        proposal.add_note(
            Problem(
                "No host of this run is a master of a kubeadm cluster", "Name all nodes of the cluster in the inventory"
            )
        )
        return []

    nodes = masters[0]["api"]["nodes"]
    hosts_by_node: dict[str, KubeadmHost] = {}
    for original_name, answer in answers.items():
        if "kubelet" not in answer:
            continue
        node_name = _get_node_name(answer)
        if node_name not in nodes or answer["public"]["ca.crt"] != masters[0]["public"]["ca.crt"]:
            refusal = Problem(
                "The host has no Node in the cluster of the first master, or another CA", "Survey one cluster at a time"
            )
            proposal.add_note(refusal, original_name)
        elif node_name in hosts_by_node:
            refusal = Problem(f"Several hosts claim the Node {show(node_name)}", "Name each machine once")
            proposal.add_note(refusal, hosts_by_node[node_name].original_name, original_name)
        else:
            name = _choose_host_name(original_name, node_name, answer)
            hosts_by_node[node_name] = KubeadmHost(name, original_name, answer, nodes[node_name])

    for node_name, node in nodes.items():
        node_refusal = _check_node(node_name, node, hosts_by_node.get(node_name))
        if node_refusal:
            proposal.add_note(node_refusal, node_name)
    return sorted(hosts_by_node.values(), key=lambda host: host.name)


def _get_node_name(answer: Mapping[str, Any]) -> str:
    names = answer["kubelet"]["flags"].get("hostname-override", [answer["system"]["hostname"]])
    return names[-1].lower()


def _choose_host_name(original_name: str, node_name: str, answer: Mapping[str, Any]) -> str:
    """Keep the user's name for a host if the collection derives the same Node and etcd member from it."""
    member_names = _values.get_nested(answer, "pods", ETCD, "flags", "name")
    fits_member = not member_names or member_names == [original_name]
    if fits_member and _names.to_node_name(original_name) == node_name:
        return original_name
    return node_name


def _check_node(name: str, node: Mapping[str, Any], host: KubeadmHost | None) -> Problem | None:
    if "cluster.x-k8s.io/machine" in node["marks"]:
        return Problem(
            "Cluster API manages the Node, and would replace its machine", "Build a new cluster, and move the workloads"
        )
    if any("machine-controller" in mark for mark in node["labels"]):
        return Problem(
            "The machine-controller of KubeOne manages the Node, and could not replace its machine after the adoption",
            "Move its pods to static workers, and delete its MachineDeployment",
        )
    if node["system"] != "linux":
        return Problem("The Node does not run Linux", "Remove it from the cluster")
    if host is None:
        return Problem(
            "No host of this run has the kubelet of the Node",
            "Add its host to the inventory and start its kubelet, or delete the Node",
        )
    if _names.check_host_name(host.name) or _names.to_node_name(name) != name:
        return Problem(
            "The collection would give the Node another name",
            f"Join it again with a DNS name of at most {_names.MAX_NODE_NAME_LENGTH} characters",
        )
    if not node["addresses"] or host.address not in host.answer["system"]["addresses"]:
        return Problem(
            "The first InternalIP of the Node is not an IPv4 address of its host",
            "Set --node-ip of kubelet. IPv4 has to be the first family",
        )
    advertised = host.get_flag(API_SERVER, "advertise-address") if host.is_master else host.address
    if advertised != host.address and advertised in host.answer["system"]["addresses"]:
        return Problem(
            f"kubelet has the address {show(host.address)}, but the control plane has {show(advertised)}",
            "On each node, set --node-ip of kubelet to its address in the network of the control plane, and restart it",
        )
    return None
