# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what a copy gets of each value in a snapshot of the original."""

from __future__ import annotations

import collections
import json
import re
from collections.abc import Collection, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _tokens
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model as _pools
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import (
    _encryption,
    _objects,
    _restore_plan,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._copy import _edits, _source

BOOTSTRAP_TOKENS = "/registry/secrets/kube-system/bootstrap-token-"

_NODES = "minions"
_SERVICES = "services/specs"
_ADDRESS_POOLS = "metallb.io/ipaddresspools"
_STORAGE_LOCATIONS = "velero.io/backupstoragelocations"
_WEBHOOK_CONDITIONS = {
    "mutatingwebhookconfigurations": _edits.MUTATING_CONDITIONS,
    "validatingwebhookconfigurations": _edits.VALIDATING_CONDITIONS,
}
_EDITED = (_NODES, _SERVICES, "pods", "endpointslices", "persistentvolumeclaims", "secrets", *_WEBHOOK_CONDITIONS)

_LEFT_OUT_PREFIXES = (
    # The hosts of the original, and their past.
    "minions/",
    "csinodes/",
    "csistoragecapacities/",
    "resourceslices/",
    "cilium.io/ciliumnodes/",
    "cilium.io/ciliumendpoints/",
    "leases/",
    "events/",
    # Its API servers.
    "masterleases/",
    "peerserverleases/",
    # The CA of the copy would sign these for keys of the original.
    "certificatesigningrequests/",
    "podcertificaterequests/",
    # Its volumes, addresses and backups.
    "persistentvolumes/",
    "volumeattachments/",
    "snapshot.storage.k8s.io/volumesnapshots/",
    "snapshot.storage.k8s.io/volumesnapshotcontents/",
    "groupsnapshot.storage.k8s.io/",
    "metallb.io/",
    "cilium.io/ciliumloadbalancerippools/",
    "velero.io/",
    "secrets/kube-system/bootstrap-token-",
)
_LEFT_OUT_PATHS = (
    "services/endpoints/default/kubernetes",
    "endpointslices/default/kubernetes",
    f"configmaps/{_pools.NAMESPACE}/{_pools.APPROVER_OBJECT}",
    "secrets/kube-system/kubeadm-certs",
)
_POOL_DEFINITIONS = f"/registry/secrets/{_pools.NAMESPACE}/{_pools.get_secret_name('')}"
_WORKLOAD = re.compile(r"/registry/(?:deployments|statefulsets|daemonsets|jobs|cronjobs|pods)/([^/]+)/")


class CopyPlan(_restore_plan.RestorePlan):
    """A plan that also takes out what belongs to the original.

    Args:
        original: the CAs and keys of the original.
        tokens: the secrets of its bootstrap tokens.

    Attributes:
        addresses: those of its Nodes, Services and MetalLB pools.
        buckets: those of its Velero.
        namespaces: the namespaces that have workloads.
        counts: the number of objects of each resource in the snapshot.
        credentials: the objects that are left out because they open the original.
        cloud_services: the Services that are left out because a cloud has a load balancer for them.
        narrowed_webhooks: the configurations whose webhooks now skip the system's objects.
    """

    def __init__(
        self,
        current: _restore_plan.CurrentCredentials,
        keys: Mapping[str, _encryption.EncryptionKey],
        *,
        original: _source.SourceKeys,
        tokens: Collection[bytes],
        preview: bool = False,
    ) -> None:
        super().__init__(current, keys, preview=preview)
        self._original = original
        self._tokens = tokens
        self.addresses: set[str] = set()
        self.buckets: set[str] = set()
        self.namespaces: set[str] = set()
        self.counts: collections.Counter[str] = collections.Counter()
        self.credentials: list[str] = []
        self.cloud_services: list[str] = []
        self.narrowed_webhooks: list[str] = []

    def transform(self, value: _snapshot.StoredValue) -> bytes | None:
        # Such as the subnets of flannel, with the addresses of the original's hosts. The run stores its own.
        if value.path.startswith("/") and not value.resource:
            return None
        return super().transform(value)

    def _transform_plain(
        self, value: _snapshot.StoredValue, plain: bytes, *, former_key: _encryption.EncryptionKey | None
    ) -> bytes | None:
        self.counts[value.resource] += 1
        try:
            self._collect_claims(value, plain)
            separated = self._separate(value, plain)
        except (_protobuf.ProtobufError, ValueError, LookupError, TypeError):
            raise _snapshot.SnapshotError(
                f"{show_name(value.path)} is damaged, or is not stored in the default format. "
                "So the copy could keep what it claims. Delete or rewrite it in the original, and run backup."
            ) from None
        if separated is None:
            return None
        if match := _WORKLOAD.match(value.path):
            self.namespaces.add(match[1])
        # An encrypted value gets another key in any case.
        stored = value if former_key else _snapshot.StoredValue(value.path, separated)
        return super()._transform_plain(stored, separated, former_key=former_key)

    def _collect_claims(self, value: _snapshot.StoredValue, plain: bytes) -> None:
        if value.resource == _NODES:
            self.addresses.update(_edits.list_node_addresses(_objects.read_message(plain)))
            if version := _objects.parse_kubelet_version(plain):
                self.kubelet_versions[value.path.rpartition("/")[2]] = version
        elif value.resource == _SERVICES:
            self.addresses.update(_edits.list_service_addresses(_objects.read_message(plain)))
        elif value.resource == _ADDRESS_POOLS:
            self.addresses.update(map(str, json.loads(plain)["spec"]["addresses"]))
        elif value.resource == _STORAGE_LOCATIONS:
            self.buckets.add(str(json.loads(plain)["spec"]["objectStorage"]["bucket"]))

    def _separate(self, value: _snapshot.StoredValue, plain: bytes) -> bytes | None:
        """Return the object that the copy gets, or None."""
        path = value.path.removeprefix("/registry/")
        if path.startswith(_LEFT_OUT_PREFIXES) or path in _LEFT_OUT_PATHS:
            return None
        if path == "namespaces/kube-system":
            return _objects.replace_message(plain, _edits.renew_uid(_objects.read_message(plain)))
        if value.resource in _EDITED:
            edited = self._edit(value, _objects.read_message(plain))
            if edited is None:
                return None
            plain = _objects.replace_message(plain, edited)
        if value.resource in ("secrets", "configmaps"):
            return self._remove_credentials(value, plain)
        return plain

    def _edit(self, value: _snapshot.StoredValue, message: bytes) -> bytes | None:
        if value.resource in ("pods", "endpointslices") and _edits.has_controller(message):
            return None
        if value.resource == "pods":
            return None if _edits.is_ending(message) else _edits.unbind_pod(message)
        if value.resource == "persistentvolumeclaims":
            return _edits.unbind_claim(message)
        if value.resource == _SERVICES and _edits.has_cloud_load_balancer(message):
            self.cloud_services.append(value.path.removeprefix(f"/registry/{_SERVICES}/"))
            return None
        if value.resource == _SERVICES:
            return _edits.release_service_addresses(message)
        if value.resource in _WEBHOOK_CONDITIONS:
            narrowed = _edits.narrow_webhooks(message, conditions_field=_WEBHOOK_CONDITIONS[value.resource])
            if narrowed != message:
                self.narrowed_webhooks.append(value.path.rpartition("/")[2])
            return narrowed
        return message

    def _remove_credentials(self, value: _snapshot.StoredValue, plain: bytes) -> bytes | None:
        if value.path.startswith(_POOL_DEFINITIONS) and "definition.json" in _objects.parse_data(plain):
            return None
        is_token = value.resource == "secrets" and _objects.parse_secret_type(plain) == _tokens.SECRET_TYPE
        if is_token:
            # The controller manager of the copy adds a new one.
            plain = _objects.remove_data_entry(plain, "token")
        has_pool_token = any(token in plain for token in self._tokens)
        if has_pool_token or self._original.has_credential(plain) or (is_token and _objects.is_immutable(plain)):
            self.credentials.append(value.path.removeprefix("/registry/"))
            return None
        return plain
