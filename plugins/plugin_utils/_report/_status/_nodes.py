# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the nodes, as the API reports them."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterator

from ....module_utils._names import to_node_name
from ....module_utils._pools._model import POOL
from ....module_utils._problem import ERROR, WARNING, Finding, show_hosts
from ....module_utils._status import _model as _probes
from ..._common._facts._cluster_topology import get_maintenance
from . import _symptoms, _unfinished_runs
from ._model import ClusterFacts
from ._terms import API, NETWORK, NODES, conjugate_be, format_on_host, format_playbook, group_hosts

CONTROL_PLANE_TAINT = "node-role.kubernetes.io/control-plane"
EFFECTS = {
    "DiskPressure": ", so kubelet evicts pods and takes no new ones",
    "MemoryPressure": ", so kubelet evicts pods",
    "PIDPressure": ", so kubelet evicts pods and takes no new ones",
    "NetworkUnavailable": ", so no new pods start there",
}


def check_ready(facts: ClusterFacts) -> Iterator[Finding]:
    """Report nodes that are NotReady or have not registered."""
    nodes = facts.api.nodes
    if not nodes:
        return  # The list could not be read.
    reported = facts.get_broken_hosts(NODES)
    not_ready = [(node.reason, name) for name, node in nodes.items() if not node.ready and name not in reported]
    for reason, names in group_hosts(not_ready).items():
        what = f"{show_hosts(names)} {conjugate_be(names)} not ready: {reason}"
        since = min(nodes[name].since for name in names)
        yield Finding(ERROR, what, _format_describe_command(min(names)), names, category=NODES, since=since)
    installed = [name for name in facts.topology["nodes"] if name in facts.hosts and facts.hosts[name].units]
    missing = tuple(name for name in installed if name not in nodes and name not in reported)
    if missing:
        what = f"{show_hosts(missing)} {conjugate_be(missing)} not registered as a node"
        yield Finding(ERROR, what, format_playbook(facts, "site"), missing, category=NODES)


def check_conditions(facts: ClusterFacts) -> Iterator[Finding]:
    """Report bad node conditions, such as DiskPressure."""
    symptoms = _symptoms.get_unexplained_symptoms(facts, _probes.CONDITIONS)
    for group in _symptoms.group_symptoms(symptoms, key=lambda symptom: symptom.subject):
        first = group[0]
        names = _symptoms.list_nodes(group)
        verb = "has" if len(names) == 1 else "have"
        effect = EFFECTS.get(first.subject, "")
        what = f"{show_hosts(names)} {verb} {_symptoms.format_subjects(group)} ({first.cause}){effect}"
        command = _format_describe_command(first.node)
        yield Finding(_symptoms.get_severity(first), what, command, names, category=NODES, since=first.since)


def check_shortages(facts: ClusterFacts) -> Iterator[Finding]:
    """Report nodes that lack room for the files or the connections of pods."""
    unwritable = []
    for name, host in facts.hosts.items():
        directories_by_error = group_hosts((error, path) for path, error in host.unwritable_directories.items())
        unwritable += [(problem, name) for problem in directories_by_error.items()]
    for (error, directories), names in group_hosts(unwritable).items():
        what = f"no pod can start on {show_hosts(names)}, because nothing can be written to {', '.join(directories)}: {error}"
        command = format_on_host(facts, names, "df -h --output=target,avail,iavail")
        yield Finding(ERROR, what, command, names, category=NODES)

    full = tuple(name for name, host in facts.hosts.items() if host.has_full_conntrack_table)
    if full:
        what = (
            f"the conntrack table of {show_hosts(full)} is full, so the kernel drops new connections. "
            "Find the client that opens so many, or raise conntrack.min in workers_kube_proxy_config"
        )
        yield Finding(ERROR, what, format_on_host(facts, full, "conntrack --stats"), full, category=NETWORK)


def check_kubelets(facts: ClusterFacts) -> Iterator[Finding]:
    """Report Ready nodes whose kubelet an API server does not reach. Nodes that miss the same masters share a finding."""
    broken_masters = facts.get_broken_hosts(API)
    symptoms = _symptoms.get_unexplained_symptoms(facts, _probes.KUBELETS)
    symptoms = [symptom for symptom in symptoms if symptom.subject not in broken_masters]
    for group in _symptoms.group_symptoms(symptoms):
        masters_by_node = group_hosts((symptom.node, symptom.subject) for symptom in group)
        for masters, names in group_hosts((masters, name) for name, masters in masters_by_node.items()).items():
            cause = next(symptom.cause for symptom in group if symptom.node == min(names))
            what = (
                f"logs and exec fail on {show_hosts(names)}, "
                f"because the API server on {show_hosts(masters)} does not reach kubelet there: {cause}"
            )
            if _probes.SILENT in cause:
                what += ". A firewall may block it"
            command = f"kubectl get --raw=/api/v1/nodes/{to_node_name(min(names))}/proxy/healthz"
            yield Finding(ERROR, what, command, names, category=NODES)


def _format_describe_command(name: str) -> str:
    return f"kubectl describe node {to_node_name(name)}"


def _list_unplanned_taints(facts: ClusterFacts, name: str) -> list[str]:
    """Return the keys of the taints that the inventory has not given to a node."""
    node = facts.api.nodes[name]
    if not node.taints:
        return []
    planned = facts.topology["hosts"].get(name) or facts.topology["pools"].get(node.pool)
    keys = {re.split("[=:]", taint)[0] for taint in planned["taints"]} if planned else set()
    return [key for key in node.taints if key not in keys]


def check_schedulable(facts: ClusterFacts) -> Iterator[Finding]:
    """Report nodes that take no new pods. That is a warning, unless no other node takes the pods of applications."""
    workers = [
        name
        for name, node in facts.api.nodes.items()
        if CONTROL_PLANE_TAINT not in node.taints or name in facts.topology["workers"]
    ]
    blocking: set[str] = set()
    if not any(_takes_pods(facts, name) for name in workers):
        blocking = set(workers) - facts.get_broken_hosts(NODES)
    findings = [*_check_cordons(facts, blocking), *_check_cloud_taints(facts), *_check_other_taints(facts, blocking)]
    for finding in findings:
        if blocking.intersection(finding.hosts):
            yield dataclasses.replace(finding, severity=ERROR, what=f"{finding.what}, and no other node takes new pods")
        else:
            yield finding


def _takes_pods(facts: ClusterFacts, name: str) -> bool:
    node = facts.api.nodes[name]
    return node.ready and not node.cordoned and not _list_unplanned_taints(facts, name)


def _check_cordons(facts: ClusterFacts, blocking: Collection[str]) -> Iterator[Finding]:
    out = get_maintenance(facts.topology)
    cordoned = tuple(name for name, node in facts.api.nodes.items() if node.cordoned and name not in out)
    if cordoned:
        most_urgent = min(cordoned, key=lambda name: (name not in blocking, name))
        what = f"{show_hosts(cordoned)} {conjugate_be(cordoned)} cordoned"
        command = f"kubectl uncordon {to_node_name(most_urgent)}"
        if facts.unfinished and facts.api.nodes[most_urgent].cordoned_by_run:
            what += f", and {facts.unfinished[-1].playbook} has not finished"
            command = _unfinished_runs.format_command(facts, facts.unfinished[-1])
        yield Finding(WARNING, what, command, cordoned, category=NODES)


def _check_cloud_taints(facts: ClusterFacts) -> Iterator[Finding]:
    waiting = tuple(name for name, node in facts.api.nodes.items() if node.waits_for_cloud)
    if waiting:
        what = f"the cloud controller manager has not initialized {show_hosts(waiting)}, so no pods start there"
        yield Finding(WARNING, what, "kubectl --namespace=kube-system get pods", waiting, category=NODES)


def _check_other_taints(facts: ClusterFacts, blocking: Collection[str]) -> Iterator[Finding]:
    """Report stale taints of Kubernetes. Those of users and other software count only on the nodes in C(blocking)."""
    symptoms = _symptoms.get_symptoms(facts, _probes.TAINTS)
    stale = {(symptom.node, symptom.subject): symptom.cause for symptom in symptoms}
    tainted = []
    for name, node in facts.api.nodes.items():
        if not node.ready or node.cordoned or node.waits_for_cloud:
            continue
        for key in _list_unplanned_taints(facts, name):
            if name in blocking or (name, key) in stale:
                why_stale = stale.get((name, key), "")
                tainted.append(((key, why_stale), name))
    for (key, why_stale), names in group_hosts(tainted).items():
        what = f"the taint {key} keeps pods off {show_hosts(names)}"
        if why_stale:
            what += f", although {why_stale}"
        yield Finding(WARNING, what, f"kubectl taint node {to_node_name(min(names))} {key}-", names, category=NODES)


def check_pools(facts: ClusterFacts) -> Iterator[Finding]:
    """Report the problems of pool agents, and pools that are full."""
    nodes = facts.api.nodes
    problems = group_hosts((node.problem, name) for name, node in nodes.items() if node.pool and node.problem)
    for problem, names in problems.items():
        what = f"the agent of {show_hosts(names)} reports: {problem}"
        yield Finding(WARNING, what, f"kubectl describe node {min(names)}", names, category=NODES)
    for pool, settings in facts.topology["pools"].items():
        size = sum(node.pool == pool for node in nodes.values())
        if 0 < settings["maximum"] <= size:
            what = f"the pool {pool} has its maximum of {settings['maximum']} nodes, so no machine can join"
            yield Finding(WARNING, what, f"kubectl get nodes --selector={POOL}={pool}", category=NODES)
