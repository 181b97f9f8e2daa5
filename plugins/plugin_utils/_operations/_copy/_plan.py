# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what a copy gets of each value in a snapshot of the original."""

from __future__ import annotations

import collections
from collections.abc import Callable, Collection, Mapping

from ....module_utils._addons import _model as _addons
from ....module_utils._kubernetes import _tokens
from ....module_utils._pools import _model as _pools
from ..._settings._addon_table import BUILT_IN
from .._backup import _encryption, _objects, _restore_plan, _snapshot
from . import _allowlist, _edits, _model, _source, _survey, _workloads
from ._model import StoredObject
from ._reasons import Reason

_TRANSIENT = (
    "certificatesigningrequests/",
    "cilium.io/ciliumendpoints/",
    "csinodes/",
    "csistoragecapacities/",
    "endpoints/default/kubernetes/",
    "endpointslices/default/kubernetes/",
    "events/",
    "leasecandidates/",
    "leases/",
    "masterleases/",
    "peerserverleases/",
    "podcertificaterequests/",
    "resourceslices/",
    "storageversions/",
    "volumeattachments/",
)
"""The state of the original's processes. Those of the copy write their own, so the preview only counts these."""

_OWNED = (
    "cilium.io/ciliumloadbalancerippools/",
    "cilium.io/ciliumnodes/",
    f"configmaps/{_pools.NAMESPACE}/{_pools.APPROVER_OBJECT}/",
    "groupsnapshot.storage.k8s.io/",
    "metallb.io/",
    "nodes/",
    "persistentvolumes/",
    "snapshot.storage.k8s.io/volumesnapshotcontents/",
    "snapshot.storage.k8s.io/volumesnapshots/",
    "velero.io/",
)
"""What exists only once. No entry of restore_copy_keeps gets these."""

_CREDENTIALS = (_survey.BOOTSTRAP_TOKENS, "secrets/kube-system/kubeadm-certs")
_ADDON_RECORDS = f"configmaps/{_addons.NAMESPACE}/{_addons.PREFIX}"
_POOL_DEFINITIONS = f"secrets/{_pools.NAMESPACE}/{_pools.get_secret_name('')}"
_WEBHOOK_CONDITIONS = {
    "mutatingwebhookconfigurations": _edits.MUTATING_CONDITIONS,
    "validatingwebhookconfigurations": _edits.VALIDATING_CONDITIONS,
}


class _LeftOutError(Exception):
    """The copy does not get an object. Without a reason, its controller creates it anew."""

    def __init__(self, reason: Reason | None = None) -> None:
        super().__init__(reason)
        self.reason = reason


class CopyPlan(_restore_plan.RestorePlan):
    """A plan that keeps only what is known to be harmless, and what the user has named.

    Args:
        original: the CAs and keys of the original.
        addon_pods: how the pods of the copy's built-in add-ons begin.

    Attributes:
        addresses: those of the original's Nodes, Services and MetalLB pools.
        buckets: those of its Velero.
        differences: the objects that are left out, off or changed.
        transient: the number of the objects that are left out because they are created anew, by resource.
        kept: the objects that the copy gets only because the user has named them.
        custom_resources: NAMESPACE/NAME of those that the copy gets, by resource.
        named_pods: how the NAMESPACE/NAME of the pods begins that the user has named.
        readers: the named workloads because of which custom resources are left out.
        workloads: those that the copy gets.
    """

    def __init__(
        self,
        current: _restore_plan.CurrentCredentials,
        keys: Mapping[str, _encryption.EncryptionKey],
        *,
        original: _source.SourceKeys,
        survey: _survey.Survey,
        wishes: _model.Wishes,
        addon_pods: Collection[str],
        preview: bool = False,
    ) -> None:
        super().__init__(current, keys, preview=preview)
        self._original = original
        self.survey = survey
        self.wishes = wishes
        self.addon_pods = tuple(addon_pods)
        self.addresses: set[str] = set()
        self.buckets: set[str] = set()
        self.differences: dict[Reason, list[str]] = collections.defaultdict(list)
        self.transient: collections.Counter[str] = collections.Counter()
        self.kept: set[str] = set()
        self.custom_resources: dict[str, list[str]] = collections.defaultdict(list)
        self.workloads: list[_workloads.Workload] = []

        risky = [workload for workload in survey.workloads.values() if workload.risks]
        self.named_pods = (
            *wishes.starts,
            *(entry.removeprefix("pods/").removesuffix("*") for entry in wishes.keeps if entry.startswith("pods/")),
            *(workload.pods for workload in risky if wishes.find_entries(workload.name)),
        )
        self._outside = [workload for workload in risky if self._is_named_workload(workload)]
        self.readers: set[str] = set()
        self._rules: Mapping[str, Callable[[StoredObject], StoredObject]] = {
            "apiservices": self._check_api_service,
            "customresourcedefinitions": self._check_conversion,
            "namespaces": self._separate_namespace,
            "persistentvolumeclaims": self._separate_claim,
            "pods": self._separate_pod,
            "secrets": self._separate_secret,
            "services": self._separate_service,
            "storageclasses": self._check_storage_class,
            **dict.fromkeys(_WEBHOOK_CONDITIONS, self._check_webhooks),
        }

    def transform(self, value: _snapshot.StoredValue) -> bytes | None:
        # Such as the subnets of flannel, with the addresses of the original's hosts. The run stores its own.
        if value.path.startswith("/") and not value.resource:
            return None
        return super().transform(value)

    def _transform_plain(
        self, value: _snapshot.StoredValue, plain: bytes, *, former_key: _encryption.EncryptionKey | None
    ) -> bytes | None:
        stored = _model.parse_object(value, plain)
        try:
            self._collect_claims(stored)
            separated = self._separate(stored).content
        except _LeftOutError as left_out:
            self._note_left_out(stored, left_out.reason)
            return None
        except _model.DAMAGE:
            raise _model.build_damage_error(stored) from None
        if stored.is_custom:
            self.custom_resources[stored.resource].append(stored.key)
        if stored.name in self.survey.workloads:
            self.workloads.append(self.survey.workloads[stored.name])
        # An encrypted value gets another key in any case.
        changed = value if former_key else _snapshot.StoredValue(value.path, separated)
        return super()._transform_plain(changed, separated, former_key=former_key)

    def _collect_claims(self, stored: StoredObject) -> None:
        if stored.resource == "nodes":
            self.addresses.update(_edits.list_node_addresses(stored.message))
            if version := _objects.parse_kubelet_version(stored.content):
                self.kubelet_versions[stored.key] = version
        elif stored.resource == "services":
            self.addresses.update(_edits.list_service_addresses(stored.message))
        elif stored.resource == "metallb.io/ipaddresspools":
            self.addresses.update(map(str, stored.document["spec"]["addresses"]))
        elif stored.resource == "velero.io/backupstoragelocations":
            self.buckets.add(str(stored.document["spec"]["objectStorage"]["bucket"]))

    def _note_left_out(self, stored: StoredObject, reason: Reason | None) -> None:
        if reason is None:
            self.transient[stored.resource] += 1
            return
        workload = self.survey.workloads.get(stored.name)
        self.differences[reason].append(_describe(workload) if workload else stored.name)

    def _separate(self, stored: StoredObject) -> StoredObject:
        """Return the object that the copy gets, or raise _LeftOutError."""
        self._check_resource(stored)
        if stored.resource in ("pods", "endpointslices") and stored.find_controller():
            self._check_workload(stored)
            raise _LeftOutError
        self._check_credentials(stored)
        finalizers = stored.list_finalizers()
        has_foreign_finalizer = not _allowlist.FINALIZERS.issuperset(finalizers)
        # The objects of a namespace or definition go only with it.
        is_container = stored.resource in ("namespaces", "customresourcedefinitions")
        if has_foreign_finalizer and stored.is_being_deleted() and not is_container:
            raise _LeftOutError(Reason.DELETED)

        if stored.resource == "pods" and _edits.is_ending(stored.message):
            raise _LeftOutError
        self._check_workload(stored)
        if stored.resource in self._rules:
            stored = self._rules[stored.resource](stored)
        if has_foreign_finalizer:
            self.differences[Reason.FINALIZER].append(stored.name)
            stored = _edits.replace_finalizers(stored, [name for name in finalizers if name in _allowlist.FINALIZERS])
        return stored

    def _check_resource(self, stored: StoredObject) -> None:
        if f"{stored.name}/".startswith(_TRANSIENT):
            raise _LeftOutError
        if f"{stored.name}/".startswith(_OWNED):
            raise _LeftOutError(Reason.OWNED)
        if stored.name.startswith(_ADDON_RECORDS) and stored.name.removeprefix(_ADDON_RECORDS) not in BUILT_IN:
            raise _LeftOutError(Reason.RECORD)
        if not stored.is_custom:
            if stored.resource not in _allowlist.RESOURCES:
                self._require_name(stored, Reason.UNKNOWN)
        elif not _allowlist.CUSTOM_RESOURCES.fullmatch(stored.resource):
            readers = [one.name for one in self._outside if self.survey.access.allows(one.account, stored.resource)]
            if readers and not self._is_named(stored):
                self.readers.update(readers)
                raise _LeftOutError(Reason.READ_OUTSIDE)

    def _is_named(self, stored: StoredObject) -> bool:
        """Return whether the user wants an object that is not known to be harmless, and note that."""
        is_named = bool(self.wishes.find_entries(stored.name)) or stored.read_label() == self.wishes.cluster
        if is_named:
            self.kept.add(stored.name)
        return is_named

    def _require_name(self, stored: StoredObject, reason: Reason) -> None:
        if not self._is_named(stored):
            raise _LeftOutError(reason)

    def _is_named_workload(self, workload: _workloads.Workload) -> bool:
        labels = (workload.label, self.survey.namespace_labels.get(workload.namespace))
        return workload.pods.startswith(self.named_pods) or self.wishes.cluster in labels

    def _check_workload(self, stored: StoredObject) -> None:
        """Note what the policy of the copy does with the pods of a workload. It does not see those that exist."""
        workload = self.survey.workloads.get(stored.name)
        if not workload or (workload.pods in self.addon_pods and (not workload.risks or _is_built_in(workload))):
            return
        # The policies know the add-ons by how the names of their pods begin.
        resembles_addon = workload.pods not in self.addon_pods and workload.pods.startswith(self.addon_pods)
        if not (workload.risks or resembles_addon):
            return
        if self._is_named_workload(workload) or self.wishes.find_entries(stored.name):
            self.kept.add(stored.name)
        elif resembles_addon or _is_built_in(workload):
            raise _LeftOutError(Reason.ADDON)
        elif stored.resource == "pods" and not stored.find_controller():
            raise _LeftOutError(Reason.BARE_POD)
        else:
            self.differences[Reason.OFF].append(_describe(workload))

    def _check_credentials(self, stored: StoredObject) -> None:
        content = stored.content
        if stored.name.startswith(_CREDENTIALS):
            raise _LeftOutError(Reason.CREDENTIAL)
        if stored.name.startswith(_POOL_DEFINITIONS) and "definition.json" in _objects.parse_data(content):
            raise _LeftOutError(Reason.OWNED)
        if _is_account_token(stored) and not _objects.is_immutable(content):
            content = _objects.remove_data_entry(content, "token")
        if self._original.has_credential(content, tokens=self.survey.tokens):
            raise _LeftOutError(Reason.CREDENTIAL)

    def _separate_secret(self, secret: StoredObject) -> StoredObject:
        if not _is_account_token(secret):
            return secret
        if _objects.is_immutable(secret.content):
            raise _LeftOutError(Reason.CREDENTIAL)
        # The controller manager of the copy adds a new one.
        self.differences[Reason.TOKEN].append(secret.name)
        return StoredObject(secret.resource, secret.key, _objects.remove_data_entry(secret.content, "token"))

    def _separate_namespace(self, namespace: StoredObject) -> StoredObject:
        if namespace.key != "kube-system":
            return namespace
        self.differences[Reason.NEW_UID].append(namespace.name)
        return namespace.with_message(_edits.renew_uid(namespace.message))

    def _separate_pod(self, pod: StoredObject) -> StoredObject:
        self.differences[Reason.UNBOUND].append(pod.name)
        return pod.with_message(_edits.unbind_pod(pod.message))

    def _separate_claim(self, claim: StoredObject) -> StoredObject:
        self.differences[Reason.CLAIM].append(claim.name)
        message = _edits.unbind_claim(claim.message)
        without_source = _edits.remove_claim_source(message)
        if without_source == message or self._is_named(claim):
            return claim.with_message(message)
        self.differences[Reason.CLAIM_SOURCE].append(claim.name)
        return claim.with_message(without_source)

    def _separate_service(self, service: StoredObject) -> StoredObject:
        if _edits.has_cloud_load_balancer(service.message):
            self._require_name(service, Reason.CLOUD)
        if not _edits.is_external(service.message):
            return service
        message = _edits.renew_service(service.message)
        if self._is_named(service):
            self.differences[Reason.NEW_UID].append(service.name)
            return service.with_message(message)
        self.differences[Reason.ADDRESS].append(service.name)
        return service.with_message(_edits.release_service_addresses(message))

    def _check_storage_class(self, storage_class: StoredObject) -> StoredObject:
        if _edits.read_provisioner(storage_class.message) in _allowlist.PROVISIONERS:
            return storage_class
        self._require_name(storage_class, Reason.STORAGE)
        self.differences[Reason.RETAINED].append(storage_class.name)
        return storage_class.with_message(_edits.retain_volumes(storage_class.message))

    def _check_webhooks(self, configuration: StoredObject) -> StoredObject:
        if any(map(self._is_outside, _edits.list_webhook_services(configuration.message))):
            self._require_name(configuration, Reason.WEBHOOK)
        field = _WEBHOOK_CONDITIONS[configuration.resource]
        narrowed = _edits.narrow_webhooks(configuration.message, conditions_field=field)
        if narrowed != configuration.message:
            self.differences[Reason.NARROWED].append(configuration.name)
        return configuration.with_message(narrowed)

    def _check_api_service(self, api_service: StoredObject) -> StoredObject:
        service = _name_service(api_service.document["spec"])
        if service and self._is_outside(service):
            self._require_name(api_service, Reason.WEBHOOK)
        return api_service

    def _check_conversion(self, definition: StoredObject) -> StoredObject:
        spec = definition.document["spec"]
        conversion = spec.get("conversion") or {}
        if conversion.get("strategy") != "Webhook":
            return definition
        # API servers store the version v1beta1, which has the second name.
        client = conversion.get("webhook", {}).get("clientConfig") or conversion["webhookClientConfig"]
        if not self._is_outside(_name_service(client)) or self._is_named(definition):
            return definition
        self.differences[Reason.CONVERSION].append(definition.name)
        return definition.with_document({**definition.document, "spec": {**spec, "conversion": {"strategy": "None"}}})

    def _is_outside(self, service: str) -> bool:
        """C(service) is empty for a webhook with a URL."""
        return not service or service in self.survey.external_services


def _is_built_in(workload: _workloads.Workload) -> bool:
    """Return whether the policy for pods takes it for an add-on that needs its node."""
    return any(
        workload.account == addon.node_account and workload.pods.startswith(addon.pods) for addon in BUILT_IN.values()
    )


def _name_service(holder: Mapping[str, Mapping[str, str] | None]) -> str:
    service = holder.get("service")
    return f"{service['namespace']}/{service['name']}" if service else ""


def _is_account_token(stored: StoredObject) -> bool:
    return stored.resource == "secrets" and _objects.parse_secret_type(stored.content) == _tokens.SECRET_TYPE


def _describe(workload: _workloads.Workload) -> str:
    return f"{workload.name} ({', '.join(workload.risks)})" if workload.risks else workload.name
