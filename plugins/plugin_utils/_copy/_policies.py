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

HOLD = "quorate-copy-hold"
RELEASE_COMMAND = f"kubectl delete validatingadmissionpolicybinding {HOLD}"

_HELD = f"this cluster is a copy, which holds its workloads until you run: {RELEASE_COMMAND}"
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
    is_named = f"{json.dumps(sorted(prefixes))}.exists(prefix, (request.namespace + '/' + object.metadata.name).startsWith(prefix))"
    is_unbound = "!has(object.spec.nodeName) || request.userInfo.username.startsWith('system:node:')"
    expression = (
        f"{is_named} || (request.kind.kind == 'Pod' && ({is_unbound}))"
        f" || (request.kind.kind == 'Job' && request.userInfo.username != '{_CRONJOB_CONTROLLER}')"
    )
    return _build_values(HOLD, rules, {"expression": expression, "message": _HELD}, created=created)


def build_bucket_guard(buckets: Collection[str], *, original: str, created: str) -> dict[str, bytes]:
    """Return the stored values that keep Velero from writing to these buckets, whoever installs it."""
    rules = [_build_rule("velero.io", ["backupstoragelocations"], ["CREATE", "UPDATE"])]
    validation = {
        "expression": f"!(object.spec.objectStorage.bucket in {json.dumps(sorted(buckets))})"
        " || (has(object.spec.accessMode) && object.spec.accessMode == 'ReadOnly')",
        "message": f"this bucket has the backups of the cluster {original}. Choose another one, or accessMode: ReadOnly",
    }
    return _build_values(f"quorate-copy-of-{original}", rules, validation, created=created)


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
