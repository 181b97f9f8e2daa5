# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: waits until the volumes of CSI drivers are detached from drained nodes.

A pod is gone before its volume is detached. If the host stops in between, kubelet never reports the unmount,
and Kubernetes keeps the volume from other nodes for six minutes.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Optional

from .._problem import to_one_line
from . import _client, _drain_apply, _node_apply, _readiness
from ._model import KubernetesObject

ATTACHMENTS = _client.Resource("/apis/storage.k8s.io/v1", "volumeattachments", namespaced=False)
CLAIMS = _client.Resource("/api/v1", "persistentvolumeclaims", namespaced=True)

MAX_SHOWN_VOLUMES = 5
MANUAL = "docs/workers.md#volumes-of-a-csi-driver"


def await_detach(nodes: _node_apply.NodeEditor, *, timeout: float) -> dict[str, list[str]]:
    """Wait for the volumes of drained nodes. Return C(waiting) and C(warnings) for the result of the module.

    Volumes never fail a drain: the pods are gone, and a broken driver must not block the repair of its hosts.
    """
    watcher = _AttachmentWatcher(nodes)
    try:
        waiting = nodes.wait(watcher.describe_pending, timeout=timeout)
    except _client.KubernetesError as error:
        return {"waiting": [], "warnings": _explain_unreadable(nodes, error)}
    if waiting and not nodes.is_last_call:
        return {"waiting": waiting, "warnings": []}
    problems = [*waiting, *watcher.stranded]
    return {"waiting": [], "warnings": [_format_warning(problems)] if problems else []}


class _AttachmentWatcher:
    """Follows the VolumeAttachments of some nodes.

    The status of a Node cannot replace them, because a volume leaves it before the driver is called.

    Attributes:
        stranded: a line for each volume on a NotReady node. Its kubelet cannot unmount it, so nothing waits for it.
    """

    def __init__(self, nodes: _node_apply.NodeEditor) -> None:
        self._nodes = nodes
        self._client = nodes.client
        self._attachments: Optional[Sequence[KubernetesObject]] = None
        self.stranded: list[str] = []

    def describe_pending(self) -> list[str]:
        """Return a line for each volume that is still attached to a Ready node."""
        self._attachments = self._read_attachments()
        live = self._nodes.read() if self._attachments else {}
        pending = []
        self.stranded = []
        for attachment in self._attachments:
            node = live.get(attachment["spec"]["nodeName"], {})
            if _readiness.get_condition(node, "Ready").get("status") == "True":
                pending.append(_describe(attachment, _find_cause(attachment)))
            else:
                self.stranded.append(_describe(attachment, "the node is NotReady"))
        return pending

    def _read_attachments(self) -> list[KubernetesObject]:
        # The API cannot select them by node. So they are listed once, and then read one by one.
        if self._attachments is None:
            return self._list_leaving()
        paths = [ATTACHMENTS.path(name=attachment["metadata"]["name"]) for attachment in self._attachments]
        return [attachment for attachment in map(self._client.get, paths) if attachment]

    def _list_leaving(self) -> list[KubernetesObject]:
        """Return the attachments of the nodes, without those of pods that stay, such as the pods of DaemonSets."""
        names = {node.name for node in self._nodes.wanted}
        everywhere = _client.iterate_objects(self._client, ATTACHMENTS.path())
        listed = [attachment for attachment in everywhere if attachment["spec"]["nodeName"] in names]
        leaving: list[KubernetesObject] = []
        for name in sorted(names):
            attachments = [attachment for attachment in listed if attachment["spec"]["nodeName"] == name]
            if attachments:
                in_use = self._find_volumes_in_use(name)
                leaving += [attachment for attachment in attachments if _get_volume(attachment) not in in_use]
        return leaving

    def _find_volumes_in_use(self, node: str) -> set[str]:
        volumes = set()
        for pod in _drain_apply.list_pods_on_nodes(self._client, [node]):
            for name in list_claims_in_use(pod):
                claim = self._client.get(CLAIMS.path(name=name, namespace=pod["metadata"]["namespace"]))
                if claim:
                    volumes.add(claim["spec"].get("volumeName", ""))
        return volumes


def list_claims_in_use(pod: KubernetesObject) -> Iterator[str]:
    """Yield the names of the PersistentVolumeClaims that a pod keeps attached. One that ends keeps none."""
    if pod["metadata"].get("deletionTimestamp") or pod.get("status", {}).get("phase") in ("Succeeded", "Failed"):
        return
    for volume in pod["spec"].get("volumes") or []:
        if "persistentVolumeClaim" in volume:
            yield volume["persistentVolumeClaim"]["claimName"]
        elif "ephemeral" in volume:
            yield f"{pod['metadata']['name']}-{volume['name']}"


def _get_volume(attachment: KubernetesObject) -> str:
    """Return the name of the PersistentVolume. A volume that a pod defines itself has only that of the attachment."""
    return str(attachment["spec"]["source"].get("persistentVolumeName") or attachment["metadata"]["name"])


def _find_cause(attachment: KubernetesObject) -> str:
    driver = attachment["spec"]["attacher"]
    error = attachment.get("status", {}).get("detachError")
    if error:
        return f"the driver {driver} reports: {error.get('message', '')}"
    if attachment["metadata"].get("deletionTimestamp"):
        return f"the driver {driver} has not detached it"
    return "kubelet has not reported that it is unmounted"


def _describe(attachment: KubernetesObject, cause: str) -> str:
    return to_one_line(f"volume {_get_volume(attachment)} is attached to {attachment['spec']['nodeName']}: {cause}")


def _format_warning(problems: Sequence[str]) -> str:
    shown = list(problems[:MAX_SHOWN_VOLUMES])
    if len(problems) > len(shown):
        shown.append(f"and {len(problems) - len(shown)} more")
    return (
        f"The run goes on although volumes are not detached, so their pods may not start on other nodes: "
        f"{'; '.join(shown)}. See {MANUAL}."
    )


def _explain_unreadable(nodes: _node_apply.NodeEditor, error: _client.KubernetesError) -> list[str]:
    """Return a warning, unless the nodes report no volumes. The identity of a task may lack the permissions."""
    statuses = [node.get("status", {}) for node in nodes.read().values()]
    if not any(status.get("volumesInUse") or status.get("volumesAttached") for status in statuses):
        return []
    return [f"The run does not wait until volumes are detached: {error}"]
