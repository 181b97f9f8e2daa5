# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the add-ons that are not healthy, by their records."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model, _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Symptom, field
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Look

WORKLOADS = {"DaemonSet": _reader.DAEMON_SETS, "Deployment": _reader.DEPLOYMENTS, "StatefulSet": _reader.STATEFUL_SETS}
MOST_ADDONS = 200


def addons(look: Look) -> Iterator[Symptom]:
    """The subject of each symptom is its add-on."""
    with look.source.connect() as client:
        for name, text in look.first(MOST_ADDONS, _observe.records(client).items(), noun="add-ons"):
            if not (record := _model.parse(text)):
                yield Symptom(
                    name,
                    "its record is damaged",
                    kind="configmap",
                    namespace=_model.NAMESPACE,
                    name=_model.PREFIX + name,
                )
                continue
            workloads = (_model.Sign(one) for one in record.objects if one.kind in WORKLOADS)
            for sign in dict.fromkeys([*workloads, *record.health]):
                yield from _of_object(name, sign, _observe.find(client, sign.identity))
            for release in record.releases:
                yield from _of_release(name, release, look)


def _of_object(addon: str, sign: _model.Sign, live: Optional[dict[str, Any]]) -> Iterator[Symptom]:
    if not (cause := _observe.problem(sign, live)):
        return
    name = sign.identity
    if live is None:
        yield Symptom(addon, f"{name}: {cause}", is_serious=True)
        return
    # A workload that is being scaled or rolled out still serves.
    serves = not sign.condition and (field(live, "status", "readyReplicas") or field(live, "status", "numberReady"))
    namespace = live["metadata"].get("namespace", "")
    yield Symptom(addon, f"{name}: {cause}", not serves, kind=name.kind.lower(), namespace=namespace, name=name.name)


def _of_release(addon: str, release: str, look: Look) -> Iterator[Symptom]:
    namespace, _slash, name = release.partition("/")
    with look.source.connect(headers=_reader.METADATA_ONLY) as client:
        revisions = client.collection(
            _client.SECRETS.path(namespace=namespace), query={"labelSelector": f"owner=helm,name={name}"}
        )
    states = sorted(
        (int(one["metadata"]["labels"].get("version", 0)), one["metadata"]["labels"].get("status")) for one in revisions
    )
    if not states or states[-1][1] != "deployed":
        is_serious = all(state != "deployed" for _number, state in states)
        yield Symptom(addon, f"the release {release} is {states[-1][1] if states else 'not installed'}", is_serious)
    with look.source.connect() as client:
        for kind, listing in WORKLOADS.items():
            for one in client.collection(
                listing.path(namespace=namespace), query={"labelSelector": "app.kubernetes.io/managed-by=Helm"}
            ):
                if field(one, "metadata", "annotations", "meta.helm.sh/release-name") == name:
                    live = {**one, "apiVersion": "apps/v1", "kind": kind}
                    yield from _of_object(addon, _model.Sign(_manifests_plan.identity(live)), live)
