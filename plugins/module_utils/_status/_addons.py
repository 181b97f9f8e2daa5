# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the add-ons that are not healthy, by their records."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from typing import Any, Optional

from .._addons import _model, _observe
from .._kubernetes import _client, _manifests_plan, _refused_pods
from . import _reader
from ._model import Symptom, get_field
from ._reader import WORKLOADS, ProbeContext

MAX_ADDONS = 200

SPEAKER = _manifests_plan.ObjectIdentity("apps/v1", "DaemonSet", "metallb-system", "metallb-speaker")


def probe_addons(context: ProbeContext) -> Iterator[Symptom]:
    """Check the workloads, health conditions and Helm releases of each add-on. The subject is the add-on."""
    with context.reader.connect() as client:
        records = _observe.read_records(client)
        for name, text in context.take_first(MAX_ADDONS, records.items(), noun="add-ons"):
            record = _model.parse_record(text)
            if not record:
                yield Symptom(
                    name,
                    "its record is damaged",
                    kind="configmap",
                    namespace=_model.NAMESPACE,
                    name=_model.PREFIX + name,
                )
                continue
            symptoms = list(_check_addon(context, client, name, record))
            refusals = _refused_pods.explain(client, record.namespaces) if symptoms else []
            if refusals:
                symptoms[0] = dataclasses.replace(symptoms[0], cause=f"{symptoms[0].cause}; {refusals[0]}")
            yield from symptoms


def _check_addon(
    context: ProbeContext, client: _client.Client, name: str, record: _model.AddonRecord
) -> Iterator[Symptom]:
    workloads = [_model.HealthCondition(identity) for identity in record.objects if identity.kind in WORKLOADS]
    for health in dict.fromkeys([*workloads, *record.health]):
        live = _observe.find_object(client, health.identity)
        yield from _check_object(name, health, live)
        if live and health.identity == SPEAKER:
            yield from _check_announcing_nodes(context, name, live)
    for release in record.releases:
        yield from _check_release_status(context, name, release)
        yield from _check_release_workloads(context, name, release)


def _check_object(addon: str, health: _model.HealthCondition, live: Optional[dict[str, Any]]) -> Iterator[Symptom]:
    problem = _observe.explain_unhealthy(health, live)
    if not problem:
        return
    cause = f"{health.identity}: {problem}"
    if live is None:
        yield Symptom(addon, cause, is_serious=True)
        return
    # A workload that is being scaled or rolled out still serves.
    ready_pods = get_field(live, "status", "readyReplicas") or get_field(live, "status", "numberReady")
    yield Symptom(
        addon,
        cause,
        is_serious=bool(health.condition) or not ready_pods,
        kind=health.identity.kind.lower(),
        namespace=live["metadata"].get("namespace", ""),
        name=health.identity.name,
    )


def _check_announcing_nodes(context: ProbeContext, addon: str, speaker: dict[str, Any]) -> Iterator[Symptom]:
    """Check that MetalLB may use a node. kubeadm excludes its masters, and an adopted cluster may have no others."""
    arguments = speaker["spec"]["template"]["spec"]["containers"][0].get("args") or []
    if not context.nodes or {"--ignore-exclude-lb", "--ignore-exclude-lb=true"}.intersection(arguments):
        return
    label = _model.EXCLUDE_FROM_LOAD_BALANCERS
    if all(label in (node["metadata"].get("labels") or {}) for node in context.nodes):
        cause = f"no node announces its addresses, because all have the label {label}. Remove that label"
        yield Symptom(addon, cause, is_serious=True, kind="node", name=context.nodes[0]["metadata"]["name"])


def _check_release_status(context: ProbeContext, addon: str, release: str) -> Iterator[Symptom]:
    """Check that the latest revision is deployed. Helm stores each revision in a Secret."""
    namespace, _slash, name = release.partition("/")
    query = {"labelSelector": f"owner=helm,name={name}"}
    with context.reader.connect(headers=_reader.METADATA_ONLY) as client:
        secrets = client.list_objects(_client.SECRETS.path(namespace=namespace), query=query)
    revisions = []
    for secret in secrets:
        labels = secret["metadata"]["labels"]
        revisions.append((int(labels.get("version", 0)), labels.get("status")))
    statuses = [status for _number, status in sorted(revisions)]
    latest = statuses[-1] if statuses else "not installed"
    if latest != "deployed":
        yield Symptom(addon, f"the release {release} is {latest}", is_serious="deployed" not in statuses)


def _check_release_workloads(context: ProbeContext, addon: str, release: str) -> Iterator[Symptom]:
    namespace, _slash, name = release.partition("/")
    query = {"labelSelector": "app.kubernetes.io/managed-by=Helm"}
    with context.reader.connect() as client:
        for kind, listing in WORKLOADS.items():
            for workload in client.list_objects(listing.path(namespace=namespace), query=query):
                if get_field(workload, "metadata", "annotations", "meta.helm.sh/release-name") == name:
                    live = {**workload, "apiVersion": "apps/v1", "kind": kind}
                    health = _model.HealthCondition(_manifests_plan.identify(live))
                    yield from _check_object(addon, health, live)
