# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: remembers the Jobs that Kubernetes deletes when they finish, so that each runs once.

The marker of such a Job is a ConfigMap beside it, so all masters see it.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from typing import Any

from . import _client, _manifests_plan, _readiness
from ._manifests_plan import ObjectIdentity, ObjectStep, identify

_TTL = "ttlSecondsAfterFinished"


class ExpiringJobs:
    """The Jobs with a TTL among the objects of one task. C(markers) has the markers of those that have succeeded.

    A Job gets its TTL only after it has finished, because one that is gone does not tell whether it has failed.
    """

    def __init__(self, client: _client.Client, *, manager: str, enabled: bool) -> None:
        self._client = client
        self._manager = manager
        self._enabled = enabled
        self._expired: dict[ObjectIdentity, Mapping[str, Any]] = {}
        self.markers: dict[ObjectIdentity, Mapping[str, Any]] = {}

    def runs_once(self, wanted: Mapping[str, Any]) -> bool:
        return self._enabled and _has_ttl(wanted)

    def check_expired(self, missing: Mapping[str, Any]) -> bool:
        """Return whether a missing object is a Job that has succeeded, and note it if so."""
        if not self.runs_once(missing):
            return False
        marker = self._client.get(build_marker_path(identify(missing)))
        if not marker or marker.get("data") != _build_marker(missing)["data"]:
            return False
        self.markers[identify(marker)] = marker
        self._expired[identify(missing)] = missing
        return True

    def withhold_ttl(self, wanted: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return an object as it is applied at first."""
        if not self.runs_once(wanted):
            return wanted
        return {**wanted, "spec": {key: value for key, value in wanted["spec"].items() if key != _TTL}}

    def awaits_ttl(self, wanted: Mapping[str, Any], live: Mapping[str, Any]) -> bool:
        """Return whether a Job lacks its TTL only because no run has seen it succeed. That is not a difference."""
        return self.runs_once(wanted) and not _has_ttl(live) and not _readiness.check_readiness(live).terminal

    def plan_repeats(self, steps: Sequence[ObjectStep]) -> list[ObjectStep]:
        """Return the plan with the expired Jobs, if it creates another object.

        A Job may have to complete that object, such as a webhook configuration with its CA.
        """
        if any(step.action == _manifests_plan.CREATE and step.identity.kind != "Job" for step in steps):
            return [self._plan_repeat(step) for step in steps]
        return list(steps)

    def delete_markers(self, steps: Sequence[ObjectStep]) -> None:
        """Make the Jobs of a plan due before its first step. After an interruption, no object may be new any more."""
        for step in steps:
            if step.action != _manifests_plan.UNCHANGED and step.wanted and self.runs_once(step.wanted):
                self._client.delete(build_marker_path(step.identity))

    def settle(self, job: Mapping[str, Any], *, seen: Mapping[str, Any], path: _client.ApiPath) -> bool:
        """Give a finished Job its TTL, and a successful one its marker. Return whether it has succeeded."""
        state = _readiness.check_readiness(seen)
        if not state.ready and not state.terminal:
            return False
        if not state.terminal:
            marker = self._client.apply(build_marker_path(identify(job)), _build_marker(job), manager=self._manager)
            self.markers[identify(marker)] = marker
        live = self._client.get(path)
        if live and not _has_ttl(live):
            self._client.apply(path, job, manager=self._manager)
        return state.ready

    def _plan_repeat(self, step: ObjectStep) -> ObjectStep:
        job = self._expired.get(step.identity)
        return _manifests_plan.plan_present(job, live=None, result=None, manager=self._manager) if job else step


def build_marker_path(job: ObjectIdentity) -> _client.ApiPath:
    return _client.CONFIG_MAPS.path(name=_name_marker(job), namespace=job.namespace or "default")


def _has_ttl(manifest: Mapping[str, Any]) -> bool:
    spec = manifest.get("spec")
    is_job = (manifest["apiVersion"], manifest["kind"]) == ("batch/v1", "Job")
    return is_job and isinstance(spec, Mapping) and spec.get(_TTL) is not None


def _build_marker(job: Mapping[str, Any]) -> dict[str, Any]:
    identity = identify(job)
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": _name_marker(identity), "namespace": identity.namespace},
        "data": {"digest": hashlib.sha256(json.dumps(job, sort_keys=True).encode()).hexdigest()},
    }


def _name_marker(job: ObjectIdentity) -> str:
    return f"quorate-job-{job.name}"
