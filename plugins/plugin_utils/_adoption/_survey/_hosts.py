# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: matches the hosts of an inventory with the Nodes of one kubeadm cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _names
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
    ETCD,
    MANIFESTS,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Differ,
    Finding,
    Host,
    Proposal,
    Refuse,
)

TRACES = {
    "collection": Refuse(
        "The host is adopted already, or the collection has built it",
        "Use the inventory of its cluster. If an adoption is unfinished, run adopt, adopt_finish or adopt_rollback",
    ),
    "kubespray": Refuse(
        "Kubespray has built the host. Its units have the names of ours, and its certificates, etcd and DNS are not those of kubeadm",
        "Build a new cluster, and move the workloads",
    ),
}


def obstacles(answer: Mapping[str, Any]) -> Iterator[Finding]:
    """What keeps the survey from describing the cluster of a host."""
    if "error" in answer:
        yield Refuse(f"The host was not read: {one_line(answer['error']).rstrip('.')}", "Correct that. If it is no node, leave it out")
    elif answer["traces"]:
        yield TRACES[answer["traces"][0]]
    elif "kubelet" not in answer:
        yield Differ("No kubelet runs on the host, so the inventory leaves it out.")
    elif answer["pods"]:
        yield from _master_obstacles(answer)


def _master_obstacles(answer: Mapping[str, Any]) -> Iterator[Finding]:
    pods = answer["pods"]
    if (ETCD in pods) != (API_SERVER in pods):
        yield Refuse(
            "etcd is external: its static pod and that of the API server are not on the same host", "Only stacked etcd can be adopted"
        )
        return
    for name in _survey_model.STATIC_PODS:
        if not _values.at(pods, name, "runs"):
            yield Refuse(
                f"{name} does not run with the flags of {MANIFESTS}/{name}.yaml", "Repair the static pod, or wait until it has started"
            )
    for part, title in (("api", "The API server"), ("etcd", "etcd")):
        if error := _values.at(answer, part, "error"):
            yield Refuse(
                f"{title} did not answer: {one_line(error).rstrip('.')}",
                "Repair it. kubeadm certs check-expiration shows expired certificates",
            )


def match(answers: Mapping[str, Mapping[str, Any]], proposal: Proposal) -> list[Host]:
    """The hosts that are Nodes. The proposal gets the reasons why others are not."""
    masters = [answer for answer in answers.values() if answer.get("pods")]
    if not masters:
        proposal.note(Refuse("No host of this run is a master of a kubeadm cluster", "Name all nodes of the cluster in the inventory"))
        return []
    nodes, found = masters[0]["api"]["nodes"], dict[str, Host]()
    for given, answer in answers.items():
        if "kubelet" not in answer:
            continue
        name = answer["kubelet"]["flags"].get("hostname-override", [answer["system"]["hostname"]])[-1].lower()
        if name not in nodes or answer["public"]["ca.crt"] != masters[0]["public"]["ca.crt"]:
            proposal.note(
                Refuse("The host has no Node in the cluster of the first master, or another CA", "Survey one cluster at a time"), given
            )
        elif name in found:
            proposal.note(Refuse(f"Several hosts are the Node {show(name)}", "Name each machine once"), found[name].given, given)
        else:
            # A member of etcd is named after its host in the inventory.
            member = _values.at(answer, "pods", ETCD, "flags", "name") or [given]
            found[name] = Host(given if _names.node_name(given) == name and member == [given] else name, given, answer, nodes[name])
    for name, node in nodes.items():
        if refusal := _node_refusal(name, node, found.get(name)):
            proposal.note(refusal, name)
    return sorted(found.values(), key=lambda host: host.name)


def _node_refusal(name: str, node: Mapping[str, Any], host: Host | None) -> Refuse | None:
    if "cluster.x-k8s.io/machine" in node["marks"]:
        return Refuse("Cluster API manages the Node, and would replace its machine", "Build a new cluster, and move the workloads")
    if node["system"] != "linux":
        return Refuse("The Node does not run Linux", "Remove it from the cluster")
    if host is None:
        return Refuse(
            "No host of this run has the kubelet of the Node", "Add its host to the inventory and start its kubelet, or delete the Node"
        )
    if _names.host_name_problem(host.name) or _names.node_name(name) != name:
        return Refuse(
            "The collection would give the Node another name", f"Join it again with a DNS name of at most {_names.NAME_LENGTH} characters"
        )
    if not node["addresses"] or host.address not in host.answer["system"]["addresses"]:
        return Refuse(
            "The first InternalIP of the Node is no IPv4 address of its host", "Set --node-ip of kubelet. IPv4 has to be the first family"
        )
    return None
