# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs all probes of a cluster in parallel. They change nothing."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable, Hashable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from . import (
    _addons,
    _applications,
    _cluster_dns,
    _control_plane,
    _external_dns,
    _kubelets,
    _latency,
    _model,
    _nodes,
    _pod_creation,
    _signing_requests,
    _terminating,
    _volume_backups,
    _webhook_pods,
    _webhooks,
    _workloads,
)
from ._model import ProbeResult, Symptom
from ._reader import ApiReader, ProbeContext

PAUSE_SECONDS = 4.0
"""The pause before a probe is repeated. A leader renews its Lease every 2 s."""
MAX_FIRST_ATTEMPT_SECONDS = 20.0
"""A probe that has failed for so long is not repeated."""
MAX_SYMPTOMS = 5000
MAX_CAUSE_LENGTH = 500


@dataclasses.dataclass(frozen=True)
class Probe:
    """A search for one kind of problem.

    Attributes:
        run: yields the symptoms.
        identify: returns a key for a symptom. Set it if symptoms may be transient. The probe is then repeated,
            and a symptom counts only if its key appears both times.
    """

    run: Callable[[ProbeContext], Iterable[Symptom]]
    identify: Optional[Callable[[Symptom], Hashable]] = None


def _get_subject(symptom: Symptom) -> str:
    return symptom.subject


PROBES = {
    _model.CONDITIONS: Probe(_nodes.probe_conditions),
    _model.TAINTS: Probe(_nodes.probe_taints),
    _model.KUBELETS: Probe(_kubelets.probe_kubelets, lambda symptom: (symptom.subject, symptom.node)),
    # A Lease that was renewed in between only looks old, because its leader has a wrong clock.
    _model.LEADERS: Probe(_control_plane.probe_leaders, lambda symptom: (symptom.subject, symptom.since)),
    _model.AGGREGATED_APIS: Probe(_control_plane.probe_aggregated_apis, _get_subject),
    _model.WEBHOOKS: Probe(_webhooks.probe_webhooks, _get_subject),
    _model.POD_CREATION: Probe(_pod_creation.probe_pod_creation, _get_subject),
    _model.CONTROLLERS: Probe(_workloads.probe_controllers),
    _model.SCHEDULING: Probe(_workloads.probe_scheduling),
    _model.SANDBOXES: Probe(_workloads.probe_sandboxes),
    _model.TERMINATING: Probe(_terminating.probe_terminating),
    _model.DNS: Probe(_cluster_dns.probe_dns, _get_subject),
    _model.ADDONS: Probe(_addons.probe_addons, _get_subject),
    _model.EXTERNAL_DNS: Probe(_external_dns.probe_external_dns, _get_subject),
    _model.VOLUMES: Probe(_workloads.probe_volumes),
    _model.SIGNING_REQUESTS: Probe(_signing_requests.probe_signing_requests),
    _model.ENDED_PODS: Probe(_workloads.probe_ended_pods),
    _model.APPLICATIONS: Probe(_applications.probe_applications, _get_subject),
    _model.WEBHOOK_PODS: Probe(_webhook_pods.probe_webhook_pods),
    _model.LATENCY: Probe(_latency.probe_latency, lambda symptom: (symptom.kind, symptom.subject)),
    _model.VOLUME_BACKUPS: Probe(_volume_backups.probe_volume_backups),
}


def run_probes(
    reader: ApiReader,
    *,
    domain: str,
    nodes: Sequence[KubernetesObject],
    dns_address: str = "",
    name_servers: Sequence[str] = (),
    names: Sequence[str] = (),
) -> dict[str, ProbeResult]:
    """Return the result of each probe, by its name. Without names, all probes run."""
    probes = {name: PROBES[name] for name in names or PROBES}

    def run(probe: Probe) -> ProbeResult:
        context = ProbeContext(reader, time.time(), domain, nodes, dns_address=dns_address, name_servers=name_servers)
        return run_probe(probe, context)

    with ThreadPoolExecutor(len(probes)) as pool:
        results = pool.map(run, probes.values())
        return dict(zip(probes, results))


def run_probe(probe: Probe, context: ProbeContext) -> ProbeResult:
    """Run a probe. Repeat it once if it has failed, or if its symptoms may be transient."""
    started = time.monotonic()
    first = _run_once(probe, context)
    may_be_transient = bool(first.symptoms) and probe.identify is not None
    if not first.failure and not may_be_transient:
        return first
    if time.monotonic() - started > MAX_FIRST_ATTEMPT_SECONDS:
        return first

    time.sleep(PAUSE_SECONDS)
    elapsed = time.monotonic() - started
    second = _run_once(probe, dataclasses.replace(context, now=context.now + elapsed, fresh=True, limits=[]))
    if probe.identify is None or (first.failure and not second.failure):
        return second
    first_keys = {probe.identify(symptom) for symptom in first.symptoms}
    persistent = tuple(symptom for symptom in second.symptoms if probe.identify(symptom) in first_keys)
    return dataclasses.replace(second, symptoms=persistent)


def _run_once(probe: Probe, context: ProbeContext) -> ProbeResult:
    symptoms = []
    failure = ""
    try:
        # What is found before a failure stays in the list.
        for symptom in probe.run(context):
            cause = symptom.cause[:MAX_CAUSE_LENGTH]
            symptoms.append(dataclasses.replace(symptom, cause=cause))
    # The API accepts some values that no client can use, such as a URL with the port 99999.
    except (_client.KubernetesError, ValueError) as error:
        failure = str(error)
    symptoms.sort(key=lambda symptom: not symptom.is_serious)
    symptoms = context.take_first(MAX_SYMPTOMS, symptoms, noun="problems")
    return ProbeResult(tuple(symptoms), failure, limits=tuple(dict.fromkeys(context.limits)))
