# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes the proposal of a survey from the answers of the hosts."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _access,
    _answer,
    _containerd,
    _control_plane,
    _dns,
    _etcd,
    _flannel,
    _hosts,
    _inventory_check,
    _keys,
    _kubelet,
    _nodes,
    _proxy,
    _values,
    _whole,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Finding,
    Host,
    Proposal,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

OF_CLUSTER = (
    *(_whole.identity, _whole.versions, _whole.networks, _whole.endpoint, _whole.requests),
    *(_keys.authorities, _keys.encryption, _etcd.members, _proxy.settings, _flannel.network, _dns.settings),
)
OF_MASTERS: tuple[Callable[[Cluster, Host], Iterator[Finding]], ...] = (
    *(_etcd.member, _control_plane.api_server, _control_plane.controller_manager, _control_plane.scheduler),
    *(_access.authentication, _access.authorization, _access.admission, _access.audit),
)
OF_NODES: tuple[Callable[[Cluster, Host], Iterator[Finding]], ...] = (
    *(_nodes.node, _nodes.system, _nodes.units, _containerd.settings, _flannel.interface),
    *(_kubelet.settings, _kubelet.serving_certificate, _kubelet.static_pods),
)
_UNREADABLE = (*_answer.MALFORMED, _x509.X509Error)


def propose(answers: Mapping[str, Mapping[str, Any]], given: Mapping[str, Any]) -> Proposal:
    """C(given) are the variables of the collection in the inventory of this run."""
    proposal = Proposal()
    for name, answer in answers.items():
        _collect(proposal, _hosts.obstacles(answer), name)
    try:
        hosts = [] if proposal.is_refused else _hosts.match(answers, proposal)
    except _UNREADABLE as error:
        proposal.note(_not_understood(error))
    if proposal.is_refused:
        return proposal
    cluster = proposal.cluster = Cluster(hosts, given)
    proposal.variables = {host.name: {} for host in hosts}
    for of_cluster in OF_CLUSTER:
        _collect(proposal, of_cluster(cluster))
    for host in hosts:
        for of_host in (*(OF_MASTERS if host.is_master else ()), *OF_NODES):
            _collect(proposal, of_host(cluster, host), host.name)
    for problem in _inventory_check.inventory(cluster, proposal.variables)[1]:
        what = f"The collection would refuse the inventory: {f'{problem.place}: ' if problem.place else ''}{problem.what}"
        proposal.note(Refuse(what, f"Change the cluster to fit. The advice for an inventory is: {problem.remedy}"), *problem.hosts)
    return proposal


def _collect(proposal: Proposal, findings: Iterable[Finding], *hosts: str) -> None:
    """Without hosts, the findings apply to all."""
    try:
        for finding in map(_writable, findings):
            if not isinstance(finding, Carry):
                proposal.note(finding, *hosts)
                continue
            for own in (proposal.variables[host] for host in hosts or proposal.variables):
                is_mapping = isinstance(finding.value, Mapping)
                own[finding.variable] = {**own.get(finding.variable, {}), **finding.value} if is_mapping else finding.value
    except _UNREADABLE as error:
        proposal.note(_not_understood(error), *hosts)


def _writable(finding: Finding) -> Finding:
    """Every value passes here on its way from a host into the inventory."""
    if isinstance(finding, Carry):
        place = f"{finding.variable} ({show_hosts(finding.value)})" if isinstance(finding.value, Mapping) else finding.variable
        remedy = "Remove the setting, and add it to the inventory after the adoption"
        for text in _values.texts(finding.value):
            if _answer.SECRET in text:
                return Refuse(f"{place} would have a secret, which the survey does not write", remedy)
            if _expressions.EXPRESSION.search(text):
                return Refuse(f"{place} would have a text that Ansible evaluates as a template", remedy)
    return finding


def _not_understood(error: Exception) -> Refuse:
    return Refuse(f"The survey does not understand a setting ({one_line(repr(error))})", "Report this, with the output of -v")
