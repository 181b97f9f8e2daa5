# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the workloads whose pods Pod Security would refuse, before they are applied.

The API server accepts such a workload. Only its controller learns later that it can create no pod.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Optional

from . import _client, _manifests_plan
from ._model import KubernetesObject

PRIVILEGED = "privileged"
BASELINE = "baseline"
LEVELS = (PRIVILEGED, BASELINE, "restricted")
"""Each level forbids all that the one before it does."""

OTHER_NAMESPACES = "*"
"""The key for the default of the cluster, among the levels by namespace."""

_LABEL_PREFIX = "pod-security.kubernetes.io/"
_UNLABELLED_NAMESPACE = "kube-public"
_VIOLATION = re.compile(r'violates? PodSecurity "(baseline|restricted):[^"]*": (.*?)(?: \(HTTP \d+\))?$')
_POD_PATHS = {
    ("v1", "Pod"): (),
    ("v1", "ReplicationController"): ("spec", "template"),
    ("apps/v1", "DaemonSet"): ("spec", "template"),
    ("apps/v1", "Deployment"): ("spec", "template"),
    ("apps/v1", "ReplicaSet"): ("spec", "template"),
    ("apps/v1", "StatefulSet"): ("spec", "template"),
    ("batch/v1", "Job"): ("spec", "template"),
    ("batch/v1", "CronJob"): ("spec", "jobTemplate", "spec", "template"),
}


def build_labels(level: str) -> dict[str, str]:
    """Return the labels of a namespace that enforces a level, and warns of nothing that this level allows."""
    return {_LABEL_PREFIX + mode: level for mode in ("enforce", "warn")}


def read_levels(objects: Iterable[KubernetesObject]) -> dict[str, str]:
    """Return the level of each Namespace among the objects that has a label for it."""
    levels = {}
    for manifest in objects:
        level = _get_mapping(manifest, "metadata", "labels").get(f"{_LABEL_PREFIX}enforce")
        if manifest["kind"] == "Namespace" and level in LEVELS:
            levels[manifest["metadata"]["name"]] = level
    return levels


def advise(namespace: str, level: str = PRIVILEGED) -> str:
    return f"If you trust these pods, set 'pod_security: {level}' with 'namespace: {namespace}' in an entry of addons_extra"


class PodSecurityCheck:
    """Checks objects against the level that their namespace has once the run has applied the inventory."""

    def __init__(
        self,
        client: Optional[_client.Client],
        *,
        levels: Mapping[str, str],
        managers: Mapping[str, str],
        namespace: str,
    ) -> None:
        """Prepare a check.

        Args:
            client: None if no API server runs yet. Then only the usual needs of node agents are found.
            levels: those of the inventory, by namespace.
            managers: the field manager of each Namespace that the run applies.
            namespace: that of the objects that name none.
        """
        self._client = client
        self._levels = levels
        self._managers = managers
        self._namespace = namespace

    def explain_refusals(self, objects: Iterable[KubernetesObject]) -> str:
        """Return which pods would be refused, why, and what to do. Empty if none would be."""
        causes = []
        needed: dict[str, str] = {}
        for manifest in objects:
            pod = _find_pod(manifest)
            namespace = str(manifest["metadata"].get("namespace") or self._namespace)
            violation = self._find_violation(pod, namespace) if pod else ""
            if not violation:
                continue
            causes.append(f"{_manifests_plan.identify(manifest)}: {violation}")
            if self._find_level(namespace) == BASELINE or any(_list_host_access(pod)):
                needed[namespace] = PRIVILEGED
            needed.setdefault(namespace, BASELINE)
        if not causes:
            return ""
        remedies = [advise(namespace, level) for namespace, level in needed.items()]
        return f"Pod Security refuses the pods of {'; '.join(causes)}. {'. '.join(remedies)}"

    def explain_operator(self, objects: Sequence[KubernetesObject]) -> str:
        """Return a hint if the objects are an operator that may start node agents, and nobody has chosen a level."""
        roles = [manifest for manifest in objects if _may_create_daemon_sets(manifest)]
        workloads = [manifest for manifest in objects if _find_pod(manifest)]
        if not roles or not workloads:
            return ""
        namespace = str(workloads[0]["metadata"].get("namespace") or self._namespace)
        level = self._find_level(namespace)
        if namespace in self._levels or level == PRIVILEGED:
            return ""
        return (
            f"{_manifests_plan.identify(roles[0])} lets it create DaemonSets later. If their pods need access to "
            f"nodes, the Pod Security level {level} refuses them. {advise(namespace)}"
        )

    def _read_namespace(self, namespace: str) -> Optional[KubernetesObject]:
        return self._client.get(_client.NAMESPACES.path(name=namespace)) if self._client else None

    def _find_level(self, namespace: str) -> str:
        if namespace in self._levels:
            return self._levels[namespace]
        live = self._read_namespace(namespace)
        # The inventory has no level, so the run removes a label that only it has set.
        loses_label = live and _list_level_managers(live) == [self._managers.get(namespace)]
        labelled = read_levels([live]) if live and not loses_label else {}
        return labelled.get(namespace) or self._levels.get(OTHER_NAMESPACES, BASELINE)

    def _find_violation(self, pod: KubernetesObject, namespace: str) -> str:
        level = self._find_level(namespace)
        if level not in LEVELS or level == PRIVILEGED:
            return ""
        host_access = ", ".join(sorted(set(_list_host_access(pod))))
        if not self._client:
            return host_access
        # In a preview, the namespace may be missing, or have its former level.
        live = self._read_namespace(namespace)
        is_current = live is not None and read_levels([live]).get(namespace, level) == level
        error, warnings = _try_pod(self._client, pod, namespace if is_current else _UNLABELLED_NAMESPACE)
        messages = [error, *warnings] if namespace in self._levels else [error]
        for message in messages:
            match = _VIOLATION.search(message)
            if match and LEVELS.index(match[1]) <= LEVELS.index(level):
                return f"the level {match[1]} forbids {match[2]}"
        # After any other error, Pod Security has not judged the pod by this level.
        return host_access if error else ""


def _list_level_managers(namespace: KubernetesObject) -> list[str]:
    return [
        entry.get("manager", "")
        for entry in _list_mappings(namespace["metadata"], "managedFields")
        if f"f:{_LABEL_PREFIX}enforce" in _get_mapping(entry, "fieldsV1", "f:metadata", "f:labels")
    ]


def _try_pod(client: _client.Client, pod: KubernetesObject, namespace: str) -> tuple[str, list[str]]:
    """Create a pod in a dry run. Return the error, and the warnings."""
    # These fields name what may not exist yet. The request would fail before it reaches Pod Security.
    spec = _omit(_get_mapping(pod, "spec"), "serviceAccount", "serviceAccountName", "priorityClassName", "priority")
    for key in ("initContainers", "containers"):
        spec[key] = [_omit(container, "volumeMounts", "volumeDevices") for container in _list_mappings(spec, key)]
    metadata = {key: _get_mapping(pod, "metadata", key) for key in ("labels", "annotations")}
    body = {"metadata": {**metadata, "generateName": "quorate-preview-"}, "spec": spec}
    other_warnings = client.warnings
    client.warnings = []
    try:
        client.request("POST", _client.PODS.path(namespace=namespace), query={"dryRun": "All"}, body=body)
    except _client.KubernetesError as error:
        return str(error), client.warnings
    else:
        return "", client.warnings
    finally:
        client.warnings = other_warnings


def _find_pod(manifest: KubernetesObject) -> KubernetesObject:
    """Return the pod template of an object. Empty if the object starts no pod in a cluster of Linux nodes."""
    path = _POD_PATHS.get((manifest["apiVersion"], manifest["kind"]))
    spec = _get_mapping(manifest, "spec")
    if path is None or spec.get("replicas") == 0 or spec.get("suspend"):
        return {}
    pod = _get_mapping(manifest, *path)
    return {} if _get_mapping(pod, "spec", "nodeSelector").get("kubernetes.io/os") == "windows" else pod


def _list_host_access(pod: KubernetesObject) -> Iterator[str]:
    spec = _get_mapping(pod, "spec")
    yield from (key for key in ("hostNetwork", "hostPID", "hostIPC") if spec.get(key))
    if any(volume.get("hostPath") for volume in _list_mappings(spec, "volumes")):
        yield "hostPath"
    for container in _list_mappings(spec, "initContainers") + _list_mappings(spec, "containers"):
        if _get_mapping(container, "securityContext").get("privileged"):
            yield "privileged"
        if any(port.get("hostPort") for port in _list_mappings(container, "ports")):
            yield "hostPort"
        added = _get_list(_get_mapping(container, "securityContext", "capabilities"), "add")
        yield from (name for name in ("NET_ADMIN", "NET_RAW", "SYS_ADMIN") if name in added)


def _may_create_daemon_sets(manifest: KubernetesObject) -> bool:
    for rule in _list_mappings(manifest, "rules"):
        verbs = _get_list(rule, "verbs")
        if "daemonsets" in _get_list(rule, "resources") and ("create" in verbs or "*" in verbs):
            return True
    return False


# Nothing has validated the objects yet, so any field may have any type.


def _get_mapping(value: KubernetesObject, *keys: str) -> KubernetesObject:
    for key in keys:
        value = value[key] if isinstance(value.get(key), Mapping) else {}
    return value


def _get_list(value: KubernetesObject, key: str) -> list[Any]:
    return list(value[key]) if isinstance(value.get(key), list) else []


def _list_mappings(value: KubernetesObject, key: str) -> list[KubernetesObject]:
    return [item for item in _get_list(value, key) if isinstance(item, Mapping)]


def _omit(value: KubernetesObject, *keys: str) -> dict[str, Any]:
    return {key: item for key, item in value.items() if key not in keys}
