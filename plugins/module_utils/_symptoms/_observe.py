# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks a cluster all questions at once, and changes nothing."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable, Hashable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import (
    _addons,
    _cluster_dns,
    _control_plane,
    _model,
    _nodes,
    _pod_creation,
    _terminating,
    _webhooks,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Answer, Symptom, Thing
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Look, Source

PAUSE_SECONDS = 4.0
"""Before a second look. A leader renews its Lease every 2 s."""
LONGEST_FIRST_LOOK = 20.0
"""What has failed for so long needs no second look."""
MOST_SYMPTOMS = 5000
LONGEST_CAUSE = 500


@dataclasses.dataclass(frozen=True)
class Question:
    """How symptoms are found. If they may be over in a moment, C(identity) tells which ones a second look has found again."""

    ask: Callable[[Look], Iterable[Symptom]]
    identity: Optional[Callable[[Symptom], Hashable]] = None


def _subject(symptom: Symptom) -> str:
    return symptom.subject


QUESTIONS = {
    _model.CONDITIONS: Question(_nodes.conditions),
    _model.TAINTS: Question(_nodes.taints),
    # A Lease that was renewed in between only looks old, because its leader has a wrong clock.
    _model.LEADERS: Question(_control_plane.leaders, lambda one: (one.subject, one.since)),
    _model.AGGREGATED_APIS: Question(_control_plane.aggregated_apis, _subject),
    _model.WEBHOOKS: Question(_webhooks.webhooks, _subject),
    _model.POD_CREATION: Question(_pod_creation.pod_creation, _subject),
    _model.CONTROLLERS: Question(_workloads.controllers),
    _model.SCHEDULING: Question(_workloads.scheduling),
    _model.SANDBOXES: Question(_workloads.sandboxes),
    _model.TERMINATING: Question(_terminating.terminating),
    _model.DNS: Question(_cluster_dns.dns, _subject),
    _model.ADDONS: Question(_addons.addons, _subject),
}


def answers(source: Source, *, domain: str, nodes: Sequence[Thing], dns_address: str = "") -> dict[str, Answer]:
    """The answer to each question."""
    with ThreadPoolExecutor(len(QUESTIONS)) as pool:
        return dict(
            zip(
                QUESTIONS,
                pool.map(
                    lambda one: answer(one, Look(source, time.time(), domain, nodes, dns_address=dns_address)),
                    QUESTIONS.values(),
                ),
            )
        )


def answer(question: Question, look: Look) -> Answer:
    """The symptoms that last."""
    began = time.monotonic()
    first = _once(question, look)
    if not (first.failure or (first.symptoms and question.identity)) or time.monotonic() - began > LONGEST_FIRST_LOOK:
        return first
    time.sleep(PAUSE_SECONDS)
    second = _once(question, dataclasses.replace(look, now=look.now + time.monotonic() - began, fresh=True, limits=[]))
    if first.failure or not question.identity:
        return second
    seen = set(map(question.identity, first.symptoms))
    return dataclasses.replace(second, symptoms=tuple(one for one in second.symptoms if question.identity(one) in seen))


def _once(question: Question, look: Look) -> Answer:
    found: list[Symptom] = []
    failure = ""
    try:
        # What is found before a failure stays in the list.
        found.extend(dataclasses.replace(one, cause=one.cause[:LONGEST_CAUSE]) for one in question.ask(look))
    # The API accepts some values that no client can use, such as a URL with the port 99999.
    except (_client.KubernetesError, ValueError) as error:
        failure = str(error)
    found = look.first(MOST_SYMPTOMS, sorted(found, key=lambda one: not one.is_serious), noun="problems")
    return Answer(tuple(found), failure, tuple(dict.fromkeys(look.limits)))
