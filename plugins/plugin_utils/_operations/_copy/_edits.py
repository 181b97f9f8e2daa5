# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what stored objects claim outside of their cluster, and takes it out.

The numbers of the fields are those of generated.proto in k8s.io/api. They never change within a version of an API.
"""

from __future__ import annotations

import re
import uuid
from collections.abc import Callable, Collection, Iterable

from ....module_utils import _protobuf
from ....module_utils._protobuf import read_field, read_repeated_field
from ....module_utils._smoke._objects import PREFIX as SMOKE_TEST_PREFIX
from . import _allowlist
from ._model import (
    ANNOTATIONS,
    DELETION_TIME,
    ENTRY_NAME,
    FINALIZERS,
    METADATA,
    SPEC,
    STATUS,
    UID,
    StoredObject,
    read_path,
    read_text,
    read_texts,
)

_PHASE = 1  # of the status of a Pod or a PersistentVolumeClaim
_POD_NODE_NAME, _POD_EPHEMERAL_CONTAINERS = 10, 34
_POD_QOS_CLASS = 9
_CLAIM_VOLUME_NAME, _CLAIM_SELECTOR, _CLAIM_SOURCE, _CLAIM_SOURCE_REFERENCE = 3, 4, 7, 8
_CLASS_PROVISIONER, _CLASS_RECLAIM_POLICY = 2, 4
_SERVICE_SELECTOR, _SERVICE_TYPE, _SERVICE_EXTERNAL_IPS, _SERVICE_LOAD_BALANCER_IP = 2, 4, 5, 8
_SERVICE_LOAD_BALANCER, _LOAD_BALANCER_INGRESS, _INGRESS_IP, _INGRESS_HOSTNAME = 1, 1, 1, 2
_NODE_ADDRESSES, _ADDRESS_TYPE, _ADDRESS_TEXT = 5, 1, 2
_WEBHOOKS, _WEBHOOK_CLIENT, _WEBHOOK_FAILURE_POLICY = 2, 2, 4
_CLIENT_SERVICE, _REFERENCE_NAMESPACE, _REFERENCE_NAME = 1, 1, 2
_CONDITION_NAME, _CONDITION_EXPRESSION = 1, 2
VALIDATING_CONDITIONS, MUTATING_CONDITIONS = 11, 12

_UNBOUND_ANNOTATIONS = re.compile(rb"(?!pv\.kubernetes\.io/|volume\.kubernetes\.io/selected-node).*")
_CLOUD_FINALIZER = "service.kubernetes.io/load-balancer-cleanup"

_CONDITION = b"quorate.io/copy"
_OUTSIDE_OF_SYSTEM = (
    "has(request.namespace) && !(request.namespace in ['', 'kube-system', 'kube-node-lease', 'metallb-system'])"
    f" && !request.namespace.startsWith('{SMOKE_TEST_PREFIX}')"
).encode()


def replace_finalizers(stored: StoredObject, names: list[str]) -> StoredObject:
    if stored.is_json:
        metadata = {**stored.document["metadata"], "finalizers": names}
        return stored.with_document({**stored.document, "metadata": metadata})
    added = _protobuf.encode_message((FINALIZERS, name.encode()) for name in names)
    return stored.with_message(_change(stored.message, METADATA, lambda old: _remove(old, {FINALIZERS}) + added))


def renew_uid(message: bytes) -> bytes:
    """Return the object with a new UID.

    Drivers name a volume after the UID of its claim, and return the existing one for the same name. Clouds name a load
    balancer after that of its Service. Many tools identify a cluster by that of kube-system.
    """
    uid = _protobuf.encode_message([(UID, str(uuid.uuid4()).encode())])
    return _change(message, METADATA, lambda metadata: _remove(metadata, {UID}) + uid)


def is_ending(pod: bytes) -> bool:
    """Return whether a pod has finished, or is being deleted."""
    is_deleted = bool(read_field(read_field(pod, METADATA), DELETION_TIME))
    return is_deleted or read_field(read_field(pod, STATUS), _PHASE) in (b"Succeeded", b"Failed")


def unbind_pod(pod: bytes) -> bytes:
    """Return the pod as it was before it was scheduled."""
    status = [(_PHASE, b"Pending"), (_POD_QOS_CLASS, read_field(read_field(pod, STATUS), _POD_QOS_CLASS))]
    pod = _change(pod, SPEC, lambda spec: _remove(spec, {_POD_NODE_NAME, _POD_EPHEMERAL_CONTAINERS}))
    return _replace(pod, STATUS, status)


def unbind_claim(claim: bytes) -> bytes:
    """Return the PersistentVolumeClaim as it was before it got a volume."""
    claim = _keep_annotations(renew_uid(claim), _UNBOUND_ANNOTATIONS)
    claim = _change(claim, SPEC, lambda spec: _remove(spec, {_CLAIM_VOLUME_NAME}))
    return _replace(claim, STATUS, [(_PHASE, b"Pending")])


def remove_claim_source(claim: bytes) -> bytes:
    """The copy has neither the snapshots nor the volumes that these fields name, so the claim would stay Pending."""
    return _change(claim, SPEC, lambda spec: _remove(spec, {_CLAIM_SELECTOR, _CLAIM_SOURCE, _CLAIM_SOURCE_REFERENCE}))


def read_provisioner(storage_class: bytes) -> str:
    return read_text(storage_class, _CLASS_PROVISIONER)


def retain_volumes(storage_class: bytes) -> bytes:
    policy = _protobuf.encode_message([(_CLASS_RECLAIM_POLICY, b"Retain")])
    return _remove(storage_class, {_CLASS_RECLAIM_POLICY}) + policy


def has_cloud_load_balancer(service: bytes) -> bool:
    """A cloud controller manager adds its finalizer. The other controllers of clouds give a name, not an address."""
    if _CLOUD_FINALIZER in read_texts(read_field(service, METADATA), FINALIZERS):
        return _is_load_balancer(service)
    entries = read_repeated_field(read_path(service, STATUS, _SERVICE_LOAD_BALANCER), _LOAD_BALANCER_INGRESS)
    return any(read_field(entry, _INGRESS_HOSTNAME) and not read_field(entry, _INGRESS_IP) for entry in entries)


def selects_pods(service: bytes) -> bool:
    has_selector = bool(read_path(service, SPEC, _SERVICE_SELECTOR))
    return has_selector and read_path(service, SPEC, _SERVICE_TYPE) != b"ExternalName"


def is_external(service: bytes) -> bool:
    """Return whether a Service has or asks for an address outside of the cluster."""
    return _is_load_balancer(service) or bool(list_service_addresses(service))


def _is_load_balancer(service: bytes) -> bool:
    return read_field(read_field(service, SPEC), _SERVICE_TYPE) == b"LoadBalancer"


def list_service_addresses(service: bytes) -> list[str]:
    """Return the addresses that a Service has outside of the cluster."""
    load_balancer = read_field(read_field(service, STATUS), _SERVICE_LOAD_BALANCER)
    addresses = [read_field(entry, _INGRESS_IP) for entry in read_repeated_field(load_balancer, _LOAD_BALANCER_INGRESS)]
    addresses += read_repeated_field(read_field(service, SPEC), _SERVICE_EXTERNAL_IPS)
    return [address.decode(errors="replace") for address in addresses if address]


def renew_service(service: bytes) -> bytes:
    """Return the Service as it was before it got a load balancer."""
    return _replace(renew_uid(service) if _is_load_balancer(service) else service, STATUS, [])


def release_service_addresses(service: bytes) -> bytes:
    """Return the Service without the external addresses that it asks for."""
    service = _keep_annotations(service, _allowlist.LOAD_BALANCER_ANNOTATIONS)
    return _change(service, SPEC, lambda spec: _remove(spec, {_SERVICE_EXTERNAL_IPS, _SERVICE_LOAD_BALANCER_IP}))


def list_node_addresses(node: bytes) -> list[str]:
    entries = read_repeated_field(read_field(node, STATUS), _NODE_ADDRESSES)
    addresses = [
        read_field(entry, _ADDRESS_TEXT) for entry in entries if read_field(entry, _ADDRESS_TYPE).endswith(b"IP")
    ]
    return [address.decode(errors="replace") for address in addresses]


def list_webhook_services(configuration: bytes) -> list[str]:
    """Return NAMESPACE/NAME of the Service of each webhook. It is empty for one with a URL."""
    webhooks = read_repeated_field(configuration, _WEBHOOKS)
    services = [read_path(webhook, _WEBHOOK_CLIENT, _CLIENT_SERVICE) for webhook in webhooks]
    return [
        f"{read_text(service, _REFERENCE_NAMESPACE)}/{read_text(service, _REFERENCE_NAME)}" if service else ""
        for service in services
    ]


def narrow_webhooks(configuration: bytes, *, conditions_field: int) -> bytes:
    """Keep the webhooks that fail closed away from what a run has to write. Their pods are held, so none answers."""
    condition = _protobuf.encode_message([(_CONDITION_NAME, _CONDITION), (_CONDITION_EXPRESSION, _OUTSIDE_OF_SYSTEM)])

    def narrow(webhook: bytes) -> bytes:
        names = [read_field(entry, _CONDITION_NAME) for entry in read_repeated_field(webhook, conditions_field)]
        if read_field(webhook, _WEBHOOK_FAILURE_POLICY) == b"Ignore" or _CONDITION in names:
            return webhook
        return webhook + _protobuf.encode_message([(conditions_field, condition)])

    return _change(configuration, _WEBHOOKS, narrow)


def _keep_annotations(message: bytes, names: re.Pattern[bytes]) -> bytes:
    def keep(number: int, value: int | bytes) -> bool:
        is_annotation = number == ANNOTATIONS and isinstance(value, bytes)
        return not is_annotation or bool(names.fullmatch(read_field(bytes(value), ENTRY_NAME)))

    def edit(metadata: bytes) -> bytes:
        return _protobuf.encode_message(field for field in _protobuf.parse_fields(metadata) if keep(*field))

    return _change(message, METADATA, edit)


def _change(message: bytes, field: int, edit: Callable[[bytes], bytes]) -> bytes:
    """Edit each nested message in a field."""
    return _protobuf.encode_message(
        (number, edit(value) if number == field and isinstance(value, bytes) else value)
        for number, value in _protobuf.parse_fields(message)
    )


def _remove(message: bytes, fields: Collection[int]) -> bytes:
    return _protobuf.encode_message(field for field in _protobuf.parse_fields(message) if field[0] not in fields)


def _replace(message: bytes, field: int, content: Iterable[_protobuf.Field]) -> bytes:
    return _remove(message, {field}) + _protobuf.encode_message([(field, _protobuf.encode_message(content))])
