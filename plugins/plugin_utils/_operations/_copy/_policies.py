# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds the admission policies that a copy has from its first moment.

They are written into the snapshot, so no API server ever runs without them. API servers read stored JSON too.
"""

from __future__ import annotations

import json
import uuid
from collections.abc import Collection
from typing import Any

from ..._settings._addon_table import BUILT_IN
from . import _allowlist, _workloads
from ._model import LABEL

HOLD = "quorate-copy-hold"
RELEASE_COMMAND = f"kubectl delete validatingadmissionpolicybinding {HOLD}"

_HELD = f"this cluster is a copy, which holds its workloads until you run: {RELEASE_COMMAND}"
_IS_NODE = "request.userInfo.username.startsWith('system:node:')"
_WEBHOOKS = ("mutatingwebhookconfigurations", "validatingwebhookconfigurations")
_CRONJOB_CONTROLLER = "system:serviceaccount:kube-system:cronjob-controller"


def build_hold(prefixes: Collection[str], *, created: str) -> dict[str, bytes]:
    """Return the stored values that keep pods from nodes, unless their NAMESPACE/NAME begins with a prefix.

    The policy refuses to bind pods, and not to create them. The scheduler tries again within seconds, and controllers
    only after up to 17 minutes. CronJobs create no Jobs, or these would all start at once afterwards.
    """
    rules = [
        _build_rule("", ["pods", "pods/binding", "bindings"], ["CREATE"]),
        _build_rule("batch", ["jobs"], ["CREATE"]),
    ]
    is_unbound = f"!has(object.spec.nodeName) || {_IS_NODE}"
    expression = (
        f"{_has_prefix(prefixes)} || (request.kind.kind == 'Pod' && ({is_unbound}))"
        f" || (request.kind.kind == 'Job' && request.userInfo.username != '{_CRONJOB_CONTROLLER}')"
    )
    return _build_values(HOLD, rules, {"expression": expression, "message": _HELD}, created=created)


def build_guards(*, cluster: str, pods: Collection[str], kept: Collection[str], created: str) -> dict[str, bytes]:
    """Return the stored values that refuse what no isolation can stop, whoever creates it, unless the user names it.

    Args:
        cluster: the name of the copy.
        pods: how the NAMESPACE/NAME of the named pods begins.
        kept: the other named objects, as RESOURCE/NAME.
        created: the time for their metadata.
    """
    has_label = f"metadata.?labels[?'{LABEL}'].orValue('') == {json.dumps(cluster)}"
    names = sorted(name for name in kept if name.startswith(("storageclasses/", *_WEBHOOKS)))
    is_named = f"object.{has_label} || request.resource.resource + '/' + object.metadata.name in {json.dumps(names)}"
    # kubelet mirrors the static pods of its host, which run in any case.
    is_named_pod = f"object.{has_label} || namespaceObject.{has_label} || {_has_prefix(pods)} || {_IS_NODE}"
    # A driver names a new volume after the UID of its claim, and no claim has the UID that it has in the original.
    is_new_volume = "has(object.spec.claimRef) && has(object.spec.claimRef.uid) && object.metadata.name.endsWith(object.spec.claimRef.uid)"
    is_built_in_pool = (
        "object.metadata.name == 'quorate' && request.resource.resource in ['ipaddresspools', 'l2advertisements']"
        " && !request.userInfo.username.startsWith('system:serviceaccount:')"
    )

    guards = {
        "pods": (
            [_build_rule("", ["pods"], ["CREATE"]), _build_rule("", ["pods/ephemeralcontainers"], ["UPDATE"])],
            f"{is_named_pod} || {_is_built_in_pod()} || ({_workloads.build_expression()})",
            "a pod with access to its node, or with a volume or probe outside of the cluster, could reach the original",
        ),
        "storage-classes": (
            [_build_rule("storage.k8s.io", ["storageclasses"], ["CREATE"])],
            f"(({is_named}) && object.reclaimPolicy == 'Retain')"
            f" || object.provisioner in {json.dumps(_allowlist.PROVISIONERS)}",
            "the volumes of this provisioner could be those of the original. It needs reclaimPolicy: Retain",
        ),
        "volumes": (
            [_build_rule("", ["persistentvolumes"], ["CREATE"])],
            f"(({is_named}) && object.spec.persistentVolumeReclaimPolicy == 'Retain') || ({is_new_volume})",
            "a volume that was not made for one of its claims could be the original's. It needs the policy Retain",
        ),
        "webhooks": (
            [_build_rule("admissionregistration.k8s.io", list(_WEBHOOKS), ["CREATE", "UPDATE"])],
            f"{is_named} || object.?webhooks.orValue([]).all(webhook, has(webhook.clientConfig.service))",
            "a webhook with a url could be one of the original",
        ),
        # The speakers of the built-in add-on are in the network of their nodes.
        "addresses": (
            [_build_rule("metallb.io", ["*"], ["CREATE", "UPDATE"])],
            f"{is_named} || ({is_built_in_pool})"
            " || request.userInfo.username.startsWith('system:serviceaccount:metallb-system:')",
            "MetalLB could announce an address of the original",
        ),
    }
    values: dict[str, bytes] = {}
    for name, (rules, expression, risk) in guards.items():
        message = f"this cluster is a copy, and {risk}. To allow it, give it the label {LABEL}={cluster}"
        validation = {"expression": expression, "message": message}
        values |= _build_values(f"quorate-copy-{name}", rules, validation, created=created)
    return values


def build_bucket_guard(buckets: Collection[str], *, original: str, created: str) -> dict[str, bytes]:
    """Return the stored values that keep Velero from writing to these buckets, whoever installs it."""
    rules = [_build_rule("velero.io", ["backupstoragelocations"], ["CREATE", "UPDATE"])]
    validation = {
        "expression": f"!(object.spec.objectStorage.bucket in {json.dumps(sorted(buckets))})"
        " || (has(object.spec.accessMode) && object.spec.accessMode == 'ReadOnly')",
        "message": f"this bucket has the backups of the cluster {original}. Choose another one, or accessMode: ReadOnly",
    }
    return _build_values(f"quorate-copy-of-{original}", rules, validation, created=created)


def _is_built_in_pod() -> str:
    """Also for the add-ons that are off, because the copy may get them later."""
    account = "request.namespace + '/' + object.spec.?serviceAccountName.orValue('')"
    addons = [addon for addon in BUILT_IN.values() if addon.node_account]
    return " || ".join(f"({account} == '{addon.node_account}' && {_has_prefix(addon.pods)})" for addon in addons)


def _has_prefix(prefixes: Collection[str]) -> str:
    name = "(request.namespace + '/' + object.metadata.name)"
    return f"{json.dumps(sorted(prefixes))}.exists(prefix, {name}.startsWith(prefix))"


def _build_rule(group: str, resources: list[str], operations: list[str]) -> dict[str, list[str]]:
    return {"apiGroups": [group], "apiVersions": ["*"], "resources": resources, "operations": operations}


def _build_values(name: str, rules: list[Any], validation: dict[str, str], *, created: str) -> dict[str, bytes]:
    specs = {
        "ValidatingAdmissionPolicy": (
            "validatingadmissionpolicies",
            {"failurePolicy": "Fail", "matchConstraints": {"resourceRules": rules}, "validations": [validation]},
        ),
        "ValidatingAdmissionPolicyBinding": (
            "validatingadmissionpolicybindings",
            {"policyName": name, "validationActions": ["Deny"]},
        ),
    }
    values = {}
    for kind, (resource, spec) in specs.items():
        metadata = {"name": name, "uid": str(uuid.uuid4()), "creationTimestamp": created, "generation": 1}
        manifest = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": metadata, "spec": spec}
        values[f"/registry/{resource}/{name}"] = json.dumps(manifest).encode()
    return values
