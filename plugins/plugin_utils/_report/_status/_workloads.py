# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the add-ons, of DNS, and of whether the pods of applications start and end."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Sequence

from ....module_utils._components import _runtime_damage
from ....module_utils._problem import ERROR, WARNING, Finding, show_hosts
from ....module_utils._status import _model as _probes
from ....module_utils._status._model import Symptom
from ..._settings._hosts import _runtime_rebuild
from . import _dns_path, _symptoms
from ._model import ClusterFacts
from ._terms import ADDONS, ADMISSION, API, DNS, NETWORK, NODES, WORKLOADS, format_playbook

KUBELET_SIGNERS = ("kubernetes.io/kube-apiserver-client-kubelet", "kubernetes.io/kubelet-serving")
"""The controller manager signs for these if the cluster has pools."""


def check_addons(facts: ClusterFacts) -> Iterator[Finding]:
    """Report add-ons and workloads of kube-system that are missing or not ready."""
    reported = set()
    for workload in facts.api.addons:
        if workload.reason:
            kind = workload.kind.lower()
            what = f"{workload.name} is not ready: {workload.reason}"
            command = f"kubectl --namespace=kube-system describe {kind} {workload.name}"
            yield Finding(ERROR, what, command, category=get_category(workload.name))
            reported.add((kind, "kube-system", workload.name))
    if facts.api.is_complete:
        yield from _check_addons_installed(facts)
    for symptom in _symptoms.get_symptoms(facts, _probes.ADDONS):
        if (symptom.kind, symptom.namespace, symptom.name) not in reported:
            what = f"{symptom.subject} is not ready: {symptom.cause}"
            yield Finding(_symptoms.get_severity(symptom), what, _suggest_command(facts, symptom), category=ADDONS)


def _check_addons_installed(facts: ClusterFacts) -> Iterator[Finding]:
    site = format_playbook(facts, "site")
    workloads = {workload.name for workload in facts.api.addons}
    if facts.settings.coredns and "coredns" not in workloads:
        yield Finding(ERROR, "there is no Deployment coredns", site, category=DNS)
    # Until the next site, an add-on of an earlier version has only its Deployment.
    installed = workloads.union(facts.api.addon_records)
    missing = set(facts.topology.get("addons", ())) - installed
    if missing:
        yield Finding(WARNING, f"in the inventory, but not installed: {show_hosts(missing)}", site, category=ADDONS)


def _suggest_command(facts: ClusterFacts, symptom: Symptom) -> str:
    return _symptoms.format_kubectl(symptom) if symptom.kind else format_playbook(facts, "site")


def get_category(addon: str) -> str:
    return DNS if addon == "coredns" else ADDONS


def check_dns(facts: ClusterFacts) -> Iterator[Finding]:
    """Report problems of the Service kube-dns and of the CoreDNS pods."""
    if not facts.settings.coredns:
        return
    symptoms = _symptoms.get_unexplained_symptoms(facts, _probes.DNS)
    for group in _symptoms.group_symptoms(symptoms):
        first = group[0]
        if first.cause.startswith(_probes.OTHER_ADDRESS) and not _dns_path.is_usual_address_used(facts):
            continue
        if first.kind == "pod":
            yield from _report_dns_pods(facts, group)
        elif DNS not in facts.broken:
            what = f"{first.subject} {first.cause}"
            yield Finding(_symptoms.get_severity(first), what, _suggest_command(facts, first), category=DNS)


def _report_dns_pods(facts: ClusterFacts, group: Sequence[Symptom]) -> Iterator[Finding]:
    first = group[0]
    what = f"CoreDNS on {show_hosts(_symptoms.list_nodes(group))} {first.cause}"
    if not first.cause.startswith(_probes.SILENT):
        command = f"kubectl --namespace=kube-system logs --tail=20 {first.name}"
        yield Finding(ERROR, what, command, category=DNS, since=first.since)
        return
    # The queries come from a master, so they prove nothing if its network is broken.
    if set(facts.broken.get(NETWORK, ())).intersection(facts.topology["masters"]):
        return
    # A CNI of the user may forbid them.
    severity = WARNING if facts.topology["network"]["is_own"] else _symptoms.get_severity(first)
    yield Finding(severity, f"{what}, asked from a master", format_playbook(facts, "smoke_test"), category=DNS)


def _build_findings(symptoms: Iterable[Symptom], template: str) -> Iterator[Finding]:
    """Yield a finding for each group of symptoms. The template may use {subjects} and {nodes}."""
    for group in _symptoms.group_symptoms(symptoms):
        first = group[0]
        nodes = _symptoms.list_nodes(group)
        effect = template.format(subjects=_symptoms.format_subjects(group), nodes=show_hosts(nodes))
        what = f"{effect}: {first.cause}"
        command = _symptoms.format_kubectl(first)
        yield Finding(_symptoms.get_severity(first), what, command, nodes, category=WORKLOADS, since=first.since)


def check_controllers(facts: ClusterFacts) -> Iterator[Finding]:
    """Report workloads that get no pods, unless a broken control plane or broken admission explains it."""
    symptoms = _symptoms.get_symptoms(facts, _probes.CONTROLLERS)
    if API in facts.broken:
        symptoms = [symptom for symptom in symptoms if not symptom.is_serious]
    if ADMISSION in facts.broken:
        symptoms = [
            symptom for symptom in symptoms if "webhook" not in symptom.cause and "AdmissionPolicy" not in symptom.cause
        ]
    return _build_findings(symptoms, "no pods are created for {subjects}")


def check_applications(facts: ClusterFacts) -> Iterator[Finding]:
    """Report applications without a ready pod, unless another check is about the same workload."""
    reported = {symptom.subject.lower() for symptom in _symptoms.get_symptoms(facts, _probes.CONTROLLERS)}
    for symptom in _symptoms.get_symptoms(facts, _probes.ADDONS):
        reported.add(f"{symptom.kind} {symptom.namespace}/{symptom.name}")
    for workload in facts.api.addons:
        if workload.reason:
            reported.add(f"{workload.kind.lower()} kube-system/{workload.name}")
    symptoms = _symptoms.get_symptoms(facts, _probes.APPLICATIONS)
    symptoms = [symptom for symptom in symptoms if symptom.subject.lower() not in reported]
    return _build_findings(symptoms, "no pod of {subjects} is ready")


def check_scheduling(facts: ClusterFacts) -> Iterator[Finding]:
    """Report unscheduled pods, unless a broken control plane or broken nodes explain them."""
    symptoms = []
    for symptom in _symptoms.get_symptoms(facts, _probes.SCHEDULING):
        explaining_category = API if symptom.is_serious else NODES
        if explaining_category not in facts.broken:
            symptoms.append(symptom)
    return _build_findings(symptoms, "no node is found for the pod {subjects}")


def check_sandboxes(facts: ClusterFacts) -> Iterator[Finding]:
    """Report pods that get no sandbox. Suggest a rebuild if the error shows that the runtime's data is damaged."""
    symptoms = _symptoms.get_unexplained_symptoms(facts, _probes.SANDBOXES)
    for finding in _build_findings(symptoms, "pods get no sandbox on {nodes}, such as {subjects}"):
        hosts = [name for name in finding.hosts if name in facts.hosts]
        if hosts and _runtime_damage.find_damage(finding.what):
            rebuild = format_playbook(facts, "site", _runtime_rebuild.format_options(hosts[:1]))
            yield dataclasses.replace(finding, remedy=rebuild)
        else:
            yield finding


def check_terminating(facts: ClusterFacts) -> Iterator[Finding]:
    symptoms = _symptoms.get_unexplained_symptoms(facts, _probes.TERMINATING)
    # Each finalizer is a cause of its own, also if its name has a digit.
    for group in _symptoms.group_symptoms(symptoms, key=lambda symptom: (symptom.kind, symptom.cause)):
        first = group[0]
        verb = "hangs" if len(group) == 1 else "hang"
        what = f"{_symptoms.format_subjects(group)} {verb} in Terminating: {first.cause}"
        # describe hides the finalizers of most kinds, and shows who uses a claim.
        subcommand = "describe" if first.node or first.kind == "persistentvolumeclaim" else "get --output=yaml"
        command = _symptoms.format_kubectl(first, subcommand)
        yield Finding(WARNING, what, command, _symptoms.list_nodes(group), category=WORKLOADS, since=first.since)


def check_volumes(facts: ClusterFacts) -> Iterator[Finding]:
    symptoms = _symptoms.get_symptoms(facts, _probes.VOLUMES)
    return _build_findings(symptoms, "no volume is provisioned for the claim {subjects}")


def check_ended_pods(facts: ClusterFacts) -> Iterator[Finding]:
    symptoms = _symptoms.get_symptoms(facts, _probes.ENDED_PODS)
    for finding in _build_findings(symptoms, "no controller replaces the ended pod {subjects}"):
        yield dataclasses.replace(finding, what=f"{finding.what}. See docs/maintenance.md#applications-do-not-return")


def check_signing_requests(facts: ClusterFacts) -> Iterator[Finding]:
    """Report approved requests without a certificate, with one finding for each signer."""
    symptoms = _symptoms.get_symptoms(facts, _probes.SIGNING_REQUESTS)
    for group in _symptoms.group_symptoms(symptoms, key=lambda symptom: symptom.cause):
        first = group[0]
        signer = first.cause
        if signer in KUBELET_SIGNERS and facts.topology["pools"]:
            if API in facts.broken:
                continue
            cause = f"the controller manager does not sign for {signer}"
        elif signer.startswith("kubernetes.io/"):
            cause = f"nothing signs for {signer}, because the masters do not have the CA key"
        else:
            cause = f"the signer {signer} does not answer"
        what = f"the approved CertificateSigningRequest {_symptoms.format_subjects(group)} gets no certificate: {cause}"
        yield Finding(WARNING, what, _symptoms.format_kubectl(first), category=WORKLOADS, since=first.since)
