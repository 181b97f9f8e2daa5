# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether the API is slow, and names the likely cause."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils._problem import WARNING, Finding, show_hosts
from ....module_utils._status import _model as _probes
from ....module_utils._status._model import Symptom
from . import _symptoms
from ._model import ClusterFacts
from ._terms import ADMISSION, API, ETCD, format_on_host

SLOW_SYNC_SECONDS = 0.1
"""Ten times what etcd recommends as a limit."""
SHOW_LOAD = "vmstat 1 5"


def check_latency(facts: ClusterFacts) -> Iterator[Finding]:
    """Report a slow API. It still works, and a peak of load looks the same, so each finding is a warning."""
    symptoms = _symptoms.get_symptoms(facts, _probes.LATENCY)
    symptoms = [symptom for symptom in symptoms if not _is_explained(facts, symptom)]
    for group in _symptoms.group_symptoms(symptoms, key=lambda symptom: symptom.kind):
        first = group[0]
        names = _symptoms.format_subjects(group)
        if first.kind == _probes.SLOW_WEBHOOK:
            what = f"the API is slow: the webhook {names} {first.cause}"
            command = "kubectl describe mutatingwebhookconfigurations,validatingwebhookconfigurations"
            yield Finding(WARNING, what, command, category=ADMISSION, also=(API,))
        elif first.kind == _probes.THROTTLED:
            what = f"the API throttles the clients of the FlowSchema {names}: {first.cause}"
            yield Finding(WARNING, what, _symptoms.format_kubectl(first), category=API)
        elif first.kind == _probes.SLOW_ETCD:
            yield _report_etcd(facts, first)
        else:
            yield from _report_servers(facts, group)


def _is_explained(facts: ClusterFacts, symptom: Symptom) -> bool:
    """Whether an earlier check has reported the cause."""
    if symptom.kind == _probes.SLOW_WEBHOOK:
        unreachable = _symptoms.get_symptoms(facts, _probes.WEBHOOKS)
        return any(webhook.subject == symptom.subject for webhook in unreachable)
    return symptom.kind != _probes.THROTTLED and ETCD in facts.broken


def _report_etcd(facts: ClusterFacts, symptom: Symptom) -> Finding:
    what = f"the API is slow: etcd {symptom.cause}"
    syncs = {name: host.sync_seconds for name, host in facts.hosts.items() if host.sync_seconds > SLOW_SYNC_SECONDS}
    if syncs:
        what += f", because its disk on {show_hosts(syncs)} needs up to {max(syncs.values()):.1f} s for a sync"
    else:
        what += ". No slow disk was measured, so its hosts may lack CPU, or their network may be slow"
    command = format_on_host(facts, syncs or facts.topology["etcd"], SHOW_LOAD)
    return Finding(WARNING, what, command, tuple(syncs), category=ETCD, also=(API,))


def _report_servers(facts: ClusterFacts, group: Sequence[Symptom]) -> Iterator[Finding]:
    # The names come from a host, and get into a command.
    masters = tuple(symptom.subject for symptom in group if symptom.subject in facts.topology["masters"])
    if masters:
        what = f"the API is slow: the API server of {show_hosts(masters)} {group[0].cause}. It may lack CPU or memory"
        yield Finding(WARNING, what, format_on_host(facts, masters, SHOW_LOAD), masters, category=API)
