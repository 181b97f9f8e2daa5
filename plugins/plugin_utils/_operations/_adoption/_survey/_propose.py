# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes the proposal of a survey from the answers of the hosts.

Each step looks at one subject. It has to be a generator: an error in it then ends only that step, as a refusal.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from .....module_utils._problem import Problem, show_hosts, to_one_line
from ...._common._formats import _x509
from ...._settings._variables import _expressions
from . import (
    _access,
    _answer,
    _cluster_settings,
    _containerd,
    _control_plane,
    _dns,
    _etcd,
    _flannel,
    _group_vars,
    _hosts,
    _inventory_check,
    _keys,
    _kubelet,
    _networks,
    _nodes,
    _proxy,
    _values,
)
from ._model import ImportedSetting, KubeadmCluster, KubeadmHost, Proposal, SurveyResult

ClusterStep = Callable[[KubeadmCluster], Iterator[SurveyResult]]
HostStep = Callable[[KubeadmCluster, KubeadmHost], Iterator[SurveyResult]]

CLUSTER_STEPS: tuple[ClusterStep, ...] = (
    _cluster_settings.survey_identity,
    _cluster_settings.survey_versions,
    _networks.survey_networks,
    _cluster_settings.survey_cloud,
    _cluster_settings.survey_endpoint,
    _cluster_settings.check_signing_requests,
    _keys.check_cas,
    _keys.check_workloads,
    _keys.survey_encryption,
    _etcd.survey_cluster,
    _proxy.survey_kube_proxy,
    _flannel.survey_network,
    _dns.survey_coredns,
)
MASTER_STEPS: tuple[HostStep, ...] = (
    _etcd.survey_member,
    _control_plane.survey_api_server,
    _control_plane.survey_controller_manager,
    _control_plane.survey_scheduler,
    _access.survey_authentication,
    _access.check_authorization,
    _access.survey_admission,
    _access.survey_audit,
    _control_plane.check_proxy,
)
NODE_STEPS: tuple[HostStep, ...] = (
    _nodes.survey_node,
    _nodes.survey_system,
    _nodes.check_units,
    _containerd.survey_containerd,
    _flannel.survey_interface,
    _kubelet.survey_kubelet,
    _kubelet.check_serving_certificate,
    _kubelet.survey_static_pods,
    _keys.check_host_jobs,
)
_DATA_ERRORS = (*_answer.MALFORMED_DATA_ERRORS, _x509.X509Error)


def propose(answers: Mapping[str, Mapping[str, Any]], user_choices: Mapping[str, Any]) -> Proposal:
    """Decide which variables describe the cluster, and whether it can be adopted.

    Args:
        answers: the parsed answer of each host, by its name in the inventory of this run.
        user_choices: the variables of the collection to keep from that inventory.
    """
    proposal = Proposal()
    cluster = _identify_cluster(answers, user_choices, proposal)
    if cluster is None:
        return proposal
    proposal.cluster = cluster
    proposal.variables = {host.name: {} for host in cluster.hosts}

    for cluster_step in CLUSTER_STEPS:
        _add_findings(proposal, cluster_step(cluster))
    for host in cluster.hosts:
        steps = MASTER_STEPS + NODE_STEPS if host.is_master else NODE_STEPS
        for step in steps:
            _add_findings(proposal, step(cluster, host), host.name)

    if not proposal.is_refused:
        for note, name in _group_vars.list_uninherited(cluster, proposal.variables):
            proposal.add_note(note, name)

    _inventory, problems = _inventory_check.build_inventory(cluster, proposal.variables)
    for problem in problems:
        place = f"{problem.place}: " if problem.place else ""
        refusal = Problem(
            f"The collection would refuse the inventory: {place}{problem.what}",
            _choose_remedy(problem),
        )
        proposal.add_note(refusal, *problem.hosts)
    return proposal


def _choose_remedy(problem: Problem) -> str:
    if re.search(r"(lies in|overlaps) cluster_(pod|service)_network", problem.what):
        return "The networks of a running cluster cannot change. Build a new cluster, and move the workloads"
    return f"Change this setting in the kubeadm cluster. In an inventory, the fix would be: {problem.remedy}"


def _identify_cluster(
    answers: Mapping[str, Mapping[str, Any]], user_choices: Mapping[str, Any], proposal: Proposal
) -> KubeadmCluster | None:
    """Return the cluster that the hosts form. If they form none, add the reasons to the proposal."""
    for name, answer in answers.items():
        _add_findings(proposal, _hosts.check_answer(answer), name)
    if proposal.is_refused:
        return None
    try:
        hosts = _hosts.match_nodes(answers, proposal)
    except _DATA_ERRORS as error:
        proposal.add_note(_explain_error(error))
        return None
    return None if proposal.is_refused else KubeadmCluster(hosts, user_choices)


def _add_findings(proposal: Proposal, findings: Iterable[SurveyResult], *hosts: str) -> None:
    """Add the findings of one step for these hosts, or for the whole cluster if no host is named."""
    try:
        for finding in findings:
            if not isinstance(finding, ImportedSetting):
                proposal.add_note(finding, *hosts)
            elif refusal := _check_safe_to_write(finding):
                proposal.add_note(refusal, *hosts)
            else:
                proposal.add_setting(finding, *hosts)
    except _DATA_ERRORS as error:
        proposal.add_note(_explain_error(error), *hosts)


def _check_safe_to_write(setting: ImportedSetting) -> Problem | None:
    """Refuse secrets and templates. Every value passes here on its way from a host into the inventory."""
    place = setting.variable
    if isinstance(setting.value, Mapping):
        place += f" ({show_hosts(setting.value)})"
    remedy = "Remove the setting, and add it to the inventory after the adoption"
    for text in _values.iter_strings(setting.value):
        if _answer.SECRET_PLACEHOLDER in text:
            return Problem(f"{place} would have a secret, which the survey does not write", remedy)
        if not _expressions.is_plain(text):
            return Problem(f"{place} would have a text that Ansible evaluates as a template", remedy)
    return None


def _explain_error(error: Exception) -> Problem:
    return Problem(
        f"The survey does not understand a setting ({to_one_line(repr(error))})", "Report this, with the output of -v"
    )
