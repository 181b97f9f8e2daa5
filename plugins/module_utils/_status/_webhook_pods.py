# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds webhooks that cannot start, because their pods need a webhook that is down.

A graceful shutdown of all hosts ends all pods. A webhook with the failure policy C(Fail) that covers its own pods then
refuses their replacements for ever. A dry run proves it, so the API server itself evaluates selectors and conditions.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from . import _pod_creation, _reader, _webhooks
from ._model import Symptom, get_field
from ._reader import ProbeContext

FAILED_CALL = re.compile(r'failed calling webhook "([^"]+)"')


def probe_webhook_pods(context: ProbeContext) -> Iterator[Symptom]:
    """Find the webhooks that refuse the pods of a backend. The cause of a symptom is that backend."""
    backends = dict.fromkeys(
        backend
        for backend, symptom in _webhooks.list_webhooks(context)
        if symptom.is_serious
        and _webhooks.is_service_name(backend.namespace)
        and _webhooks.is_service_name(backend.name)
    )
    ready_services = _webhooks.find_ready_services(context, backends)
    if ready_services is None:
        return
    all_down = [backend for backend in backends if (backend.namespace, backend.name) not in ready_services]
    down = context.take_first(_webhooks.MAX_BACKENDS, all_down, noun="servers of webhooks")
    with ThreadPoolExecutor(8) as pool:
        refusals = list(pool.map(lambda backend: _try_create_backend_pod(context, backend), down))
    for backend, refusal in zip(down, refusals):
        if match := FAILED_CALL.search(refusal):
            kind, name = _pod_creation.find_refusing_object(context, refusal)
            yield Symptom(match[1], str(backend), is_serious=True, kind=kind, name=name)


def _try_create_backend_pod(context: ProbeContext, backend: _webhooks.WebhookBackend) -> str:
    """Return why a pod for the Service of a backend is refused. Empty if it is admitted, or if none is needed."""
    service = context.get(_reader.SERVICES, name=backend.name, namespace=backend.namespace) or {}
    selector = get_field(service, "spec", "selector")
    if not selector or _has_live_pod(context, selector, namespace=backend.namespace):
        return ""
    template = _find_template(context, selector, namespace=backend.namespace)
    if template is None:
        return ""
    # The template of a StatefulSet is no valid pod, because it lacks the volumes.
    spec = {**_pod_creation.POD["spec"], "serviceAccountName": template["spec"].get("serviceAccountName")}
    server = next(iter(context.reader.servers))
    return _pod_creation.try_create_pod(context, server, {**template, "spec": spec}, namespace=backend.namespace)


def _has_live_pod(context: ProbeContext, selector: Mapping[str, str], *, namespace: str) -> bool:
    """Whether a pod exists that may still become ready. kubelet starts it without admission."""
    query = {
        "labelSelector": ",".join(f"{key}={value}" for key, value in selector.items()),
        "fieldSelector": "status.phase!=Succeeded,status.phase!=Failed",
    }
    with context.reader.connect(headers=_reader.METADATA_ONLY) as client:
        return bool(client.list_objects(_client.PODS.path(namespace=namespace), query=query))


def _find_template(context: ProbeContext, selector: Mapping[str, str], *, namespace: str) -> Optional[KubernetesObject]:
    """Return the pod template of the workload behind a Service."""
    for listing in (_reader.DEPLOYMENTS, _reader.STATEFUL_SETS, _reader.DAEMON_SETS):
        for workload in context.list_objects(listing):
            template: KubernetesObject = workload["spec"]["template"]
            labels = get_field(template, "metadata", "labels") or {}
            if workload["metadata"]["namespace"] == namespace and selector.items() <= labels.items():
                return template
    return None
