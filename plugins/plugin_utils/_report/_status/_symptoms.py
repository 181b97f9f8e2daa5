# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns the symptoms that a master has found in the API into findings."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from ....module_utils import _problem
from ....module_utils._problem import ERROR, WARNING, Finding, Severity
from ....module_utils._status import _model as _probes
from ....module_utils._status._model import Symptom
from ._model import ClusterFacts
from ._terms import ADDONS, ADMISSION, API, BACKUPS, DNS, NETWORK, NODES, WORKLOADS

PROBE_TOPICS = {
    _probes.CONDITIONS: (NODES, "conditions of nodes"),
    _probes.TAINTS: (NODES, "taints of nodes"),
    _probes.KUBELETS: (NODES, "the connections from API servers to kubelets"),
    _probes.LEADERS: (API, "leaders"),
    _probes.AGGREGATED_APIS: (API, "aggregated APIs"),
    _probes.WEBHOOKS: (ADMISSION, "webhooks"),
    _probes.POD_CREATION: (ADMISSION, "the creation of pods"),
    _probes.CONTROLLERS: (WORKLOADS, "refused pods"),
    _probes.SCHEDULING: (WORKLOADS, "unscheduled pods"),
    _probes.SANDBOXES: (WORKLOADS, "sandboxes"),
    _probes.TERMINATING: (WORKLOADS, "objects in Terminating"),
    _probes.DNS: (DNS, "DNS"),
    _probes.ADDONS: (ADDONS, "add-ons and charts"),
    _probes.EXTERNAL_DNS: (DNS, "external names"),
    _probes.VOLUMES: (WORKLOADS, "volumes"),
    _probes.SIGNING_REQUESTS: (WORKLOADS, "CertificateSigningRequests"),
    _probes.ENDED_PODS: (WORKLOADS, "ended pods"),
    _probes.APPLICATIONS: (WORKLOADS, "the pods of applications"),
    _probes.WEBHOOK_PODS: (ADMISSION, "the pods of webhooks"),
    _probes.LATENCY: (API, "the speed of the API"),
    _probes.VOLUME_BACKUPS: (BACKUPS, "the backups of volumes"),
}
"""The category of each probe, and what it is about."""

READINESS_COMMAND = "kubectl get --raw='/readyz?verbose'"
MAX_GROUPS = 10
MAX_SHOWN_SUBJECTS = 3


def get_symptoms(facts: ClusterFacts, probe: str) -> Sequence[Symptom]:
    result = facts.api.symptoms.get(probe)
    return result.symptoms if result else ()


def get_unexplained_symptoms(facts: ClusterFacts, probe: str) -> list[Symptom]:
    """Return the symptoms of a probe, without those on nodes that earlier checks have found broken."""
    broken_nodes = facts.get_broken_hosts(NODES, NETWORK)
    return [symptom for symptom in get_symptoms(facts, probe) if symptom.node not in broken_nodes]


def get_severity(symptom: Symptom) -> Severity:
    return ERROR if symptom.is_serious else WARNING


def generalize_cause(symptom: Symptom) -> Hashable:
    """Return a key that is the same for causes that differ only in names and numbers."""
    return _problem.HOST_SPECIFIC_TEXT.sub("", symptom.cause)


def group_symptoms(
    symptoms: Iterable[Symptom], key: Callable[[Symptom], Hashable] = generalize_cause
) -> list[list[Symptom]]:
    """Return a group for each finding, with serious and old symptoms first. One last group takes any surplus."""
    ordered = sorted(
        symptoms, key=lambda symptom: (not symptom.is_serious, symptom.since, symptom.subject, symptom.node)
    )
    groups: dict[Hashable, list[Symptom]] = {}
    for symptom in ordered:
        groups.setdefault((symptom.is_serious, key(symptom)), []).append(symptom)
    all_groups = list(groups.values())
    surplus = all_groups[MAX_GROUPS:]
    if len(surplus) < 2:
        return all_groups
    return [*all_groups[:MAX_GROUPS], _merge_groups(surplus)]


def _merge_groups(groups: Iterable[list[Symptom]]) -> list[Symptom]:
    """Make one group of several. A finding shows only the first cause, so this says that there are others."""
    first, *others = itertools.chain.from_iterable(groups)
    return [dataclasses.replace(first, cause=f"{first.cause}, and other causes"), *others]


def format_subjects(group: Iterable[Symptom]) -> str:
    names = list(dict.fromkeys(symptom.subject for symptom in group))
    text = ", ".join(names[:MAX_SHOWN_SUBJECTS])
    if len(names) > MAX_SHOWN_SUBJECTS:
        text += f" and {len(names) - MAX_SHOWN_SUBJECTS} more"
    return text


def list_nodes(group: Iterable[Symptom]) -> tuple[str, ...]:
    return tuple(sorted({symptom.node for symptom in group if symptom.node}))


def format_kubectl(symptom: Symptom, verb: str = "describe") -> str:
    """Return the command that shows the object of a symptom."""
    namespace_option = f"--namespace={symptom.namespace}" if symptom.namespace else ""
    words = ["kubectl", namespace_option, verb, symptom.kind, symptom.name]
    return " ".join(word for word in words if word)


def check_probe_failures(facts: ClusterFacts) -> Iterator[Finding]:
    """Report the first probe whose request to the API has failed. It may have missed anything."""
    failures = [result.failure for result in facts.api.symptoms.values() if result.failure]
    if failures:
        yield Finding(ERROR, f"not readable: {failures[0]}", READINESS_COMMAND, category=API)


def list_unchecked(facts: ClusterFacts) -> Iterator[tuple[str, str]]:
    """Yield the category and topic of each incomplete probe. A large cluster is no problem, so this is no finding."""
    for probe, result in facts.api.symptoms.items():
        category, topic = PROBE_TOPICS[probe]
        if result.failure:
            yield category, topic
        elif result.limits:
            yield category, f"{topic} ({', '.join(result.limits)})"
