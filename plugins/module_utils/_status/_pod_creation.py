# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks each API server to create a pod in a dry run, which passes all of admission and stores nothing."""

from __future__ import annotations

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from . import _model, _reader, _webhooks
from ._model import Symptom, get_field
from ._reader import ProbeContext

ADMISSION_SECONDS = 40.0
"""An API server gives up after 34 s, and then names the webhook that it has waited for."""
MAX_SAMPLES = 5

RESOURCES = {"cpu": "100m", "memory": "64Mi"}
POD: KubernetesObject = {
    "metadata": {"labels": {"app": _model.DRY_RUN_NAME}},
    "spec": {
        "securityContext": {"runAsNonRoot": True, "runAsUser": 65532, "seccompProfile": {"type": "RuntimeDefault"}},
        "containers": [
            {
                "name": "pause",
                "image": _model.DRY_RUN_IMAGE,
                "resources": {"requests": RESOURCES, "limits": RESOURCES},
                "securityContext": {
                    "allowPrivilegeEscalation": False,
                    "readOnlyRootFilesystem": True,
                    "capabilities": {"drop": ["ALL"]},
                },
            }
        ],
    },
}
"""It meets the strictest Pod Security Standard."""

LIMIT_OF_NAMESPACE = re.compile(
    r"is forbidden: \[?((exceeded|failed|insufficient|status unknown for) quota|(minimum|maximum) \S+ usage per|\S+ max limit to)"
)
DENIAL = re.compile(r"denied (the )?request|violates PodSecurity")
WEBHOOK = re.compile(r'webhook "([^"]+)"')
POLICY = re.compile(r"(Validating|Mutating)AdmissionPolicy '([^']+)'")
PATH_OF_URL = re.compile(r'(https://[^/"\s]+)/[^"\s]*')


def probe_pod_creation(context: ProbeContext) -> Iterator[Symptom]:
    """Find the API servers that refuse pods. The subject of a symptom is their master."""
    servers = list(context.reader.servers)
    with ThreadPoolExecutor(len(servers)) as pool:
        results = pool.map(lambda server: try_create_pod(context, server, POD, namespace="default"), servers)
        refusals = {server: refusal for server, refusal in zip(servers, results) if refusal}
    denied_by_policy = [server for server, refusal in refusals.items() if DENIAL.search(refusal)]
    denies_applications = _denies_applications(context, denied_by_policy[0]) if denied_by_policy else None
    for server, refusal in refusals.items():
        is_serious = True
        if server in denied_by_policy:
            if denies_applications is False:
                continue
            is_serious = denies_applications is True
        kind, name = find_refusing_object(context, refusal)
        yield Symptom(server, refusal, is_serious=is_serious, kind=kind, name=name)


def try_create_pod(context: ProbeContext, server: str, template: KubernetesObject, *, namespace: str) -> str:
    """Create a pod in a dry run, and return why it is refused.

    The result is empty if the pod is admitted, or if only a quota or LimitRange of the namespace forbids it.
    """
    metadata = {
        "labels": get_field(template, "metadata", "labels"),
        "annotations": get_field(template, "metadata", "annotations"),
        "generateName": f"{_model.DRY_RUN_NAME}-",
    }
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"]}
    headers = {"Impersonate-User": _model.DRY_RUN_USER}
    try:
        with context.reader.connect(server, headers=headers, timeout=ADMISSION_SECONDS) as client:
            client.request("POST", _client.PODS.path(namespace=namespace), query={"dryRun": "All"}, body=pod)
    except _client.KubernetesError as error:
        # Admission has not seen these requests.
        if error.status in (0, 401, 429) or "cannot impersonate" in str(error):
            raise
        if not LIMIT_OF_NAMESPACE.search(str(error)):
            return _shorten_refusal(str(error))
    return ""


def _shorten_refusal(message: str) -> str:
    """Remove boilerplate, the random name of the pod, and the paths of URLs, which may be secret."""
    refusal = message.partition(" failed: ")[2]
    refusal = re.sub(rf'pods "{_model.DRY_RUN_NAME}-\w*"', "the pod", refusal)
    refusal = re.sub(r"^Internal error occurred: |^the pod is forbidden: | \(HTTP \d+\)$", "", refusal)
    return PATH_OF_URL.sub(r"\1", refusal)


def _denies_applications(context: ProbeContext, server: str) -> Optional[bool]:
    """Whether policies deny the pods of the cluster's own Deployments too. None if that is uncertain.

    A policy may be meant to deny the pod of the dry run, for its image, its labels or its namespace.
    """
    templates = _sample_pod_templates(context)
    # Most policies exempt these namespaces, so it says nothing if their pods are admitted.
    exempt = {backend.namespace for backend, _symptom in _webhooks.list_webhooks(context)}
    exempt.add("kube-system")
    ordinary = [namespace for namespace in templates if namespace not in exempt]
    candidates = ordinary or list(templates)
    namespaces = candidates[-MAX_SAMPLES:]
    denials = 0
    for namespace in namespaces:
        refusal = try_create_pod(context, server, templates[namespace], namespace=namespace)
        if DENIAL.search(refusal):
            denials += 1
    if namespaces and denials == len(namespaces):
        return True
    if ordinary and denials <= len(namespaces) / 2:
        return False
    return None


def _sample_pod_templates(context: ProbeContext) -> dict[str, KubernetesObject]:
    """Return the pod template of each namespace's newest Deployment, which most likely meets today's policies."""
    deployments = [
        deployment
        for deployment in context.list_objects(_reader.DEPLOYMENTS)
        if get_field(deployment, "spec", "replicas") and not _model.is_terminating(deployment)
    ]
    deployments.sort(key=lambda deployment: str(deployment["metadata"]["creationTimestamp"]))
    return {deployment["metadata"]["namespace"]: deployment["spec"]["template"] for deployment in deployments}


def find_refusing_object(context: ProbeContext, refusal: str) -> tuple[str, str]:
    """Return the kind and name of the policy or webhook configuration behind a refusal. Empty if it names none."""
    policy_match = POLICY.search(refusal)
    if policy_match:
        return f"{policy_match[1].lower()}admissionpolicy", policy_match[2]
    webhook_match = WEBHOOK.search(refusal)
    if webhook_match:
        for kind, listing in _webhooks.CONFIGURATIONS.items():
            for configuration in context.list_objects(listing):
                if any(webhook["name"] == webhook_match[1] for webhook in configuration.get("webhooks") or []):
                    return kind, configuration["metadata"]["name"]
    return "", ""
