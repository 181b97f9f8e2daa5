# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns the symptoms that a master has found in the API into findings."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils import _problem
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    ADDONS,
    ADMISSION,
    API,
    BROKEN,
    DNS,
    NODES,
    WARNING,
    WORKLOADS,
    Finding,
)

QUESTIONS = {
    _symptoms_model.CONDITIONS: (NODES, "conditions of nodes"),
    _symptoms_model.TAINTS: (NODES, "taints of nodes"),
    _symptoms_model.LEADERS: (API, "leaders"),
    _symptoms_model.AGGREGATED_APIS: (API, "aggregated APIs"),
    _symptoms_model.WEBHOOKS: (ADMISSION, "webhooks"),
    _symptoms_model.POD_CREATION: (ADMISSION, "the creation of pods"),
    _symptoms_model.CONTROLLERS: (WORKLOADS, "refused pods"),
    _symptoms_model.SCHEDULING: (WORKLOADS, "unscheduled pods"),
    _symptoms_model.SANDBOXES: (WORKLOADS, "sandboxes"),
    _symptoms_model.TERMINATING: (WORKLOADS, "objects in Terminating"),
    _symptoms_model.DNS: (DNS, "DNS"),
    _symptoms_model.ADDONS: (ADDONS, "add-ons and charts"),
}
"""The category of each question to the cluster, and what it is about."""

MOST_GROUPS = 10
SHOWN = 3


def of(facts: Facts, question: str) -> Sequence[Symptom]:
    answer = facts.api.symptoms.get(question)
    return answer.symptoms if answer else ()


def state_of(symptom: Symptom) -> str:
    return BROKEN if symptom.is_serious else WARNING


def like_cause(symptom: Symptom) -> Hashable:
    """The same for causes that differ only in names and numbers."""
    return _problem.PARTICULAR.sub("", symptom.cause)


def groups(symptoms: Iterable[Symptom], key: Callable[[Symptom], Hashable] = like_cause) -> list[list[Symptom]]:
    """The symptoms for one finding each, the oldest first. If there are too many groups, the last one has all others."""
    found: dict[Hashable, list[Symptom]] = {}
    for one in sorted(symptoms, key=lambda one: (not one.is_serious, one.since, one.subject, one.node)):
        group = (one.is_serious, key(one))
        found.setdefault(group if group in found or len(found) < MOST_GROUPS else None, []).append(one)
    return list(found.values())


def subjects(group: Iterable[Symptom]) -> str:
    names = list(dict.fromkeys(one.subject for one in group))
    return ", ".join(names[:SHOWN]) + (f" and {len(names) - SHOWN} more" if len(names) > SHOWN else "")


def nodes_of(group: Iterable[Symptom]) -> tuple[str, ...]:
    return tuple(sorted({one.node for one in group if one.node}))


def kubectl(symptom: Symptom, verb: str = "describe") -> str:
    """A command for the object of a symptom."""
    return " ".join(
        filter(
            None,
            ["kubectl", symptom.namespace and f"--namespace={symptom.namespace}", verb, symptom.kind, symptom.name],
        )
    )


def failures(facts: Facts) -> Iterator[Finding]:
    """Questions whose requests have failed."""
    if failed := [answer.failure for answer in facts.api.symptoms.values() if answer.failure]:
        what = f"not readable: {failed[0]}"
        yield Finding(WARNING, API, what, "kubectl get --raw='/readyz?verbose'")


def unchecked(facts: Facts) -> Iterator[tuple[str, str]]:
    """What was not read, each with its category. A large cluster is no problem, so this alone is no finding."""
    for question, answer in facts.api.symptoms.items():
        category, topic = QUESTIONS[question]
        if answer.failure or answer.limits:
            yield category, topic if answer.failure else f"{topic} ({', '.join(answer.limits)})"
