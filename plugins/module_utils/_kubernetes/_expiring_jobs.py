# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: remembers the Jobs that Kubernetes deletes when they finish, so that each runs once.

The marker of such a Job is a ConfigMap beside it, so all masters see it.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import (
    ObjectIdentity,
    identify,
)

_TTL = "ttlSecondsAfterFinished"


def has_ttl(manifest: Mapping[str, Any]) -> bool:
    spec = manifest.get("spec")
    is_job = (manifest["apiVersion"], manifest["kind"]) == ("batch/v1", "Job")
    return is_job and isinstance(spec, Mapping) and spec.get(_TTL) is not None


def awaits_ttl(live: Mapping[str, Any]) -> bool:
    """Return whether a Job lacks its TTL only because no run has seen it succeed. That is no difference."""
    return not has_ttl(live) and not _readiness.check_readiness(live).terminal


def remove_ttl(job: Mapping[str, Any]) -> Mapping[str, Any]:
    return {**job, "spec": {key: value for key, value in job["spec"].items() if key != _TTL}}


def build_marker_path(job: ObjectIdentity) -> _client.ApiPath:
    return _client.CONFIG_MAPS.path(name=_name_marker(job), namespace=job.namespace or "default")


def build_marker(job: Mapping[str, Any]) -> dict[str, Any]:
    identity = identify(job)
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": _name_marker(identity), "namespace": identity.namespace},
        "data": {"digest": hashlib.sha256(json.dumps(job, sort_keys=True).encode()).hexdigest()},
    }


def _name_marker(job: ObjectIdentity) -> str:
    return f"quorate-job-{job.name}"
