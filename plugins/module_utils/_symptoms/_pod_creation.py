# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks each API server to create a pod in a dry run, which passes all of admission and stores nothing."""

from __future__ import annotations

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model, _reader, _webhooks
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Symptom, Thing, field
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Look

ADMISSION_SECONDS = 40.0
"""An API server gives up after 34 s, and then names the webhook that it has waited for."""
MOST_SAMPLES = 5

RESOURCES = {"cpu": "100m", "memory": "64Mi"}
POD = {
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


def pod_creation(look: Look) -> Iterator[Symptom]:
    """The API servers that refuse pods. The subject is their master."""
    servers = list(look.source.servers)
    with ThreadPoolExecutor(len(servers)) as pool:
        refusals = dict(
            zip(servers, pool.map(lambda server: _refusal(look, server, POD, namespace="default"), servers))
        )
    denying = [server for server, refusal in refusals.items() if DENIAL.search(refusal)]
    denies_all = _denies_applications(look, denying[0]) if denying else None
    for server, refusal in refusals.items():
        if refusal and (server not in denying or denies_all is not False):
            kind, name = _refuser(look, refusal)
            yield Symptom(server, refusal, is_serious=server not in denying or bool(denies_all), kind=kind, name=name)


def _refusal(look: Look, server: str, template: Thing, *, namespace: str) -> str:
    """Why an API server would not create a pod; empty if it would, or if only a quota or LimitRange of the namespace forbids it."""
    metadata = {key: field(template, "metadata", key) for key in ("labels", "annotations")}
    pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {**metadata, "generateName": f"{_model.DRY_RUN_NAME}-"},
        "spec": template["spec"],
    }
    try:
        with look.source.connect(
            server, headers={"Impersonate-User": _model.DRY_RUN_USER}, timeout=ADMISSION_SECONDS
        ) as client:
            client.request("POST", _client.PODS.path(namespace=namespace), query={"dryRun": "All"}, body=pod)
    except _client.KubernetesError as error:
        # Admission has not seen these requests.
        if error.status in (0, 401, 429) or "cannot impersonate" in str(error):
            raise
        refusal = re.sub(rf'pods "{_model.DRY_RUN_NAME}-\w*"', "the pod", str(error).partition(" failed: ")[2])
        refusal = re.sub(r"^Internal error occurred: |^the pod is forbidden: | \(HTTP \d+\)$", "", refusal)
        return "" if LIMIT_OF_NAMESPACE.search(str(error)) else PATH_OF_URL.sub(r"\1", refusal)
    return ""


def _denies_applications(look: Look, server: str) -> Optional[bool]:
    """Whether policies deny the pods of the cluster's own Deployments too. None if that is uncertain.

    A policy may be meant to deny the pod of the dry run, for its image, its labels or its namespace.
    """
    deployments = [
        one
        for one in look.objects(_reader.DEPLOYMENTS)
        if field(one, "spec", "replicas") and not one["metadata"].get("deletionTimestamp")
    ]
    # The newest are the most likely to meet today's policies.
    deployments.sort(key=lambda one: str(one["metadata"]["creationTimestamp"]))
    samples = {one["metadata"]["namespace"]: one["spec"]["template"] for one in deployments}
    # Most policies exempt these namespaces, so it says nothing if their pods are admitted.
    exempt = {"kube-system", *(backend.namespace for backend, _symptom in _webhooks.configured(look))}
    ordinary = [name for name in samples if name not in exempt]
    namespaces = (ordinary or list(samples))[-MOST_SAMPLES:]
    denied = sum(bool(DENIAL.search(_refusal(look, server, samples[name], namespace=name))) for name in namespaces)
    if namespaces and denied == len(namespaces):
        return True
    return False if ordinary and 2 * denied <= len(namespaces) else None


def _refuser(look: Look, refusal: str) -> tuple[str, str]:
    """Kind and name of the object that a refusal comes from; empty if it names none."""
    if policy := POLICY.search(refusal):
        return f"{policy[1].lower()}admissionpolicy", policy[2]
    if webhook := WEBHOOK.search(refusal):
        for kind, listing in _webhooks.CONFIGURATIONS.items():
            for configuration in look.objects(listing):
                if any(one["name"] == webhook[1] for one in configuration.get("webhooks") or []):
                    return kind, configuration["metadata"]["name"]
    return "", ""
