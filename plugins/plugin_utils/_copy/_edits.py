# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: changes stored objects so that they no longer refer to what the original has.

The numbers of the fields are those of generated.proto in k8s.io/api. They never change within a version of an API.
"""

from __future__ import annotations

import re
import uuid
from collections.abc import Callable, Collection, Iterable

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.module_utils._protobuf import read_field, read_repeated_field

# Fields of most objects, and of their metadata.
_METADATA, _SPEC, _STATUS = 1, 2, 3
_UID, _DELETION_TIME, _ANNOTATIONS, _OWNERS, _FINALIZERS = 5, 9, 12, 13, 14
_OWNER_IS_CONTROLLER = 6
_ENTRY_NAME = 1

_PHASE = 1  # of the status of a Pod or a PersistentVolumeClaim
_POD_NODE_NAME, _POD_EPHEMERAL_CONTAINERS = 10, 34
_POD_QOS_CLASS = 9
_CLAIM_VOLUME_NAME = 3
_SERVICE_TYPE, _SERVICE_EXTERNAL_IPS, _SERVICE_LOAD_BALANCER_IP = 4, 5, 8
_SERVICE_LOAD_BALANCER, _LOAD_BALANCER_INGRESS, _INGRESS_IP = 1, 1, 1
_NODE_ADDRESSES, _ADDRESS_TYPE, _ADDRESS_TEXT = 5, 1, 2
_WEBHOOKS, _WEBHOOK_FAILURE_POLICY = 2, 4
_CONDITION_NAME, _CONDITION_EXPRESSION = 1, 2
VALIDATING_CONDITIONS, MUTATING_CONDITIONS = 11, 12

_BINDING_ANNOTATIONS = re.compile(rb"pv\.kubernetes\.io/.*|volume\.kubernetes\.io/selected-node")
_ADDRESS_ANNOTATIONS = re.compile(rb".*/(loadBalancerIPs|address-pool|ip-allocated-from-pool|ips|lb-ipam-ips)")

_CONDITION = b"quorate.io/copy"
_OUTSIDE_OF_SYSTEM = b"has(request.namespace) && !(request.namespace in ['', 'kube-system', 'kube-node-lease'])"


def has_controller(message: bytes) -> bool:
    owners = read_repeated_field(read_field(message, _METADATA), _OWNERS)
    return any(dict(_protobuf.parse_fields(owner)).get(_OWNER_IS_CONTROLLER) for owner in owners)


def renew_uid(message: bytes) -> bytes:
    """Return the object with a new UID.

    Drivers name a volume after the UID of its claim, and return the existing one for the same name. Clouds name a load
    balancer after that of its Service. Many tools identify a cluster by that of kube-system.
    """
    uid = _protobuf.encode_message([(_UID, str(uuid.uuid4()).encode())])
    return _change(message, _METADATA, lambda metadata: _remove(metadata, {_UID}) + uid)


def is_ending(pod: bytes) -> bool:
    """Return whether a pod has finished, or is being deleted."""
    is_deleted = bool(read_field(read_field(pod, _METADATA), _DELETION_TIME))
    return is_deleted or read_field(read_field(pod, _STATUS), _PHASE) in (b"Succeeded", b"Failed")


def unbind_pod(pod: bytes) -> bytes:
    """Return the pod as it was before it was scheduled."""
    status = [(_PHASE, b"Pending"), (_POD_QOS_CLASS, read_field(read_field(pod, _STATUS), _POD_QOS_CLASS))]
    pod = _change(pod, _SPEC, lambda spec: _remove(spec, {_POD_NODE_NAME, _POD_EPHEMERAL_CONTAINERS}))
    return _replace(pod, _STATUS, status)


def unbind_claim(claim: bytes) -> bytes:
    """Return the PersistentVolumeClaim as it was before it got a volume."""
    claim = _remove_annotations(renew_uid(claim), _BINDING_ANNOTATIONS)
    claim = _change(claim, _SPEC, lambda spec: _remove(spec, {_CLAIM_VOLUME_NAME}))
    return _replace(claim, _STATUS, [(_PHASE, b"Pending")])


def has_cloud_load_balancer(service: bytes) -> bool:
    """The controllers of clouds add a finalizer, to delete the load balancer with the Service."""
    has_finalizer = bool(read_field(read_field(service, _METADATA), _FINALIZERS))
    return has_finalizer and _is_load_balancer(service)


def _is_load_balancer(service: bytes) -> bool:
    return read_field(read_field(service, _SPEC), _SERVICE_TYPE) == b"LoadBalancer"


def list_service_addresses(service: bytes) -> list[str]:
    """Return the addresses that a Service has outside of the cluster."""
    load_balancer = read_field(read_field(service, _STATUS), _SERVICE_LOAD_BALANCER)
    addresses = [read_field(entry, _INGRESS_IP) for entry in read_repeated_field(load_balancer, _LOAD_BALANCER_INGRESS)]
    addresses += read_repeated_field(read_field(service, _SPEC), _SERVICE_EXTERNAL_IPS)
    return [address.decode(errors="replace") for address in addresses if address]


def release_service_addresses(service: bytes) -> bytes:
    """Return the Service without the external addresses that it has or asks for."""
    if _is_load_balancer(service):
        service = renew_uid(service)
    service = _remove_annotations(service, _ADDRESS_ANNOTATIONS)
    service = _change(service, _SPEC, lambda spec: _remove(spec, {_SERVICE_EXTERNAL_IPS, _SERVICE_LOAD_BALANCER_IP}))
    return _replace(service, _STATUS, [])


def list_node_addresses(node: bytes) -> list[str]:
    entries = read_repeated_field(read_field(node, _STATUS), _NODE_ADDRESSES)
    addresses = [
        read_field(entry, _ADDRESS_TEXT) for entry in entries if read_field(entry, _ADDRESS_TYPE).endswith(b"IP")
    ]
    return [address.decode(errors="replace") for address in addresses]


def narrow_webhooks(configuration: bytes, *, conditions_field: int) -> bytes:
    """Keep the webhooks that fail closed away from what a run has to write. Their pods are held, so none answers."""
    condition = _protobuf.encode_message([(_CONDITION_NAME, _CONDITION), (_CONDITION_EXPRESSION, _OUTSIDE_OF_SYSTEM)])

    def narrow(webhook: bytes) -> bytes:
        names = [read_field(entry, _CONDITION_NAME) for entry in read_repeated_field(webhook, conditions_field)]
        if read_field(webhook, _WEBHOOK_FAILURE_POLICY) == b"Ignore" or _CONDITION in names:
            return webhook
        return webhook + _protobuf.encode_message([(conditions_field, condition)])

    return _change(configuration, _WEBHOOKS, narrow)


def _remove_annotations(message: bytes, names: re.Pattern[bytes]) -> bytes:
    def keep(number: int, value: int | bytes) -> bool:
        is_annotation = number == _ANNOTATIONS and isinstance(value, bytes)
        return not (is_annotation and names.fullmatch(read_field(bytes(value), _ENTRY_NAME)))

    def edit(metadata: bytes) -> bytes:
        return _protobuf.encode_message(field for field in _protobuf.parse_fields(metadata) if keep(*field))

    return _change(message, _METADATA, edit)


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
