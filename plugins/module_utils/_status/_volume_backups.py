# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out when Velero has last saved each volume, and why its backups fail."""

from __future__ import annotations

import base64
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence

from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from .._timestamp import parse_api_time
from . import _volume_snapshots
from ._model import LAST_BACKUP, Symptom, attach_object, format_name, get_creation_time, get_field, is_terminating
from ._reader import CLAIMS, EXCLUDED_VOLUMES, Listing, ProbeContext

CLAIM_LABEL = "velero.io/pvc-uid"
BACKUP_LABEL = "velero.io/backup-uid"
SCHEDULE_LABEL = "velero.io/schedule-name"
EXCLUDE_LABEL = "velero.io/exclude-from-backup"
"""Velero leaves out an object with this label. For a claim, it still copies the files."""

MAX_NAMESPACES = 100
"""Of which the pods are read."""
MAX_SHOWN_CLAIMS = 10

VELERO = "/apis/velero.io/v1"
SCHEDULES = Listing(VELERO, "schedules")
LOCATIONS = Listing(VELERO, "backupstoragelocations")
BACKUPS = Listing(VELERO, "backups")
COPIES = Listing(VELERO, "podvolumebackups", labels=CLAIM_LABEL)
MOVED_SNAPSHOTS = Listing("/apis/velero.io/v2alpha1", "datauploads", labels=CLAIM_LABEL)
VOLUMES = Listing("/api/v1", "persistentvolumes")
SECRETS = Listing("/api/v1", "secrets")

RESTORABLE_PHASES = ("Completed", "PartiallyFailed")
FAILED_PHASES = ("PartiallyFailed", "Failed", "FailedValidation")

PASSWORD_SECRET = "velero-repo-credentials"
PUBLIC_PASSWORD = base64.b64encode(b"static-passw0rd").decode()
"""It is in the source of Velero, which uses it if the Secret is missing."""


def probe_volume_backups(context: ProbeContext) -> Iterator[Symptom]:
    """Find what is wrong with Velero. Also yield a symptom with the cause LAST_BACKUP for each claim."""
    claims = [claim for claim in context.list_objects(CLAIMS) if _holds_data(claim)]
    schedules = _list_schedules(context)
    if not schedules:
        yield from (Symptom(format_name(claim), LAST_BACKUP) for claim in claims if not _is_left_out(claim))
        return

    for namespace in sorted({schedule["metadata"]["namespace"] for schedule in schedules}):
        yield from _check_password(context, namespace)
    yield from _check_locations(context.list_objects(LOCATIONS))
    backups = context.list_objects(BACKUPS)
    for schedule in schedules:
        yield from _check_schedule(schedule, backups)

    times = _find_backup_times(backups, context.list_objects(COPIES))
    copied = [claim for claim in claims if claim["metadata"]["uid"] in times]
    if any(map(_volume_snapshots.moves_data, backups)):
        times = _find_backup_times(backups, [*context.list_objects(COPIES), *context.list_objects(MOVED_SNAPSHOTS)])
    if context.limits:
        # The newest copy of a volume may be in the part of a list that was not read.
        return
    yield from _check_left_out_claims(context, copied)

    wanted = _select_wanted_claims(context, claims, times=times, backups=backups)
    never_copied = [claim for claim in wanted if claim["metadata"]["uid"] not in times]
    candidates = _find_possible_snapshots(context, never_copied, backups)
    if candidates:
        context.limits.append(f"whether snapshots have the claim {_format_names(candidates)}")
    yield from _check_snapshot_counts(candidates)
    for claim in wanted:
        # A claim that may be in snapshots was last saved with the newest of them, or earlier.
        possible_time = max(map(_get_start_time, candidates.get(format_name(claim), ())), default=0.0)
        symptom = Symptom(format_name(claim), LAST_BACKUP, since=times.get(claim["metadata"]["uid"], possible_time))
        yield attach_object(symptom, "schedule.velero.io", _choose_schedule(schedules, claim))


def _find_possible_snapshots(
    context: ProbeContext, claims: Sequence[KubernetesObject], backups: Iterable[KubernetesObject]
) -> dict[str, list[KubernetesObject]]:
    """Return the backups that may have a snapshot of each claim, by its name. Of a schedule, only the last one counts."""
    with_snapshots = [backup for backup in backups if _is_usable(backup) and _volume_snapshots.count_snapshots(backup)]
    if not claims or not with_snapshots:
        return {}
    with_snapshots.sort(key=_get_start_time)
    volumes = {volume["metadata"]["name"]: volume for volume in context.list_objects(VOLUMES)}
    candidates = {}
    for claim in claims:
        volume = volumes.get(get_field(claim, "spec", "volumeName"), {})
        last_backups = {
            _get_label(backup, SCHEDULE_LABEL) or backup["metadata"]["uid"]: backup
            for backup in with_snapshots
            if _volume_snapshots.may_have_saved(backup, claim, volume)
        }
        if last_backups:
            candidates[format_name(claim)] = list(last_backups.values())
    return candidates


def _check_snapshot_counts(candidates: Mapping[str, Sequence[KubernetesObject]]) -> Iterator[Symptom]:
    """Find claims that depend on the same backups, and are more than these have snapshots."""
    groups: dict[frozenset[str], list[str]] = {}
    for name, backups in candidates.items():
        groups.setdefault(frozenset(backup["metadata"]["uid"] for backup in backups), []).append(name)
    for names in groups.values():
        backups = candidates[names[0]]
        count = sum(map(_volume_snapshots.count_snapshots, backups))
        if count < len(names):
            cause = f"have snapshots of at most {count} of the claims {_format_names(names)}"
            last = max(backups, key=_get_start_time)
            yield attach_object(Symptom("Velero's last backups", cause), "backup.velero.io", last)


def _format_names(claims: Iterable[str]) -> str:
    names = sorted(claims)
    shown = ", ".join(names[:MAX_SHOWN_CLAIMS])
    return f"{shown} and {len(names) - MAX_SHOWN_CLAIMS} more" if len(names) > MAX_SHOWN_CLAIMS else shown


def _holds_data(claim: KubernetesObject) -> bool:
    is_bound = get_field(claim, "status", "phase") == "Bound"
    is_ephemeral = any(owner["kind"] == "Pod" for owner in claim["metadata"].get("ownerReferences") or [])
    return is_bound and not (is_ephemeral or is_terminating(claim))


def _is_left_out(claim: KubernetesObject) -> bool:
    return _get_label(claim, EXCLUDE_LABEL) == "true"


def _check_left_out_claims(context: ProbeContext, copied: Iterable[KubernetesObject]) -> Iterator[Symptom]:
    """Find the claims whose label keeps only the object out of the backups, and not the files."""
    claims = [claim for claim in copied if _is_left_out(claim)]
    pods = _list_pods(context, claims)
    for claim in claims:
        if not all(_list_exclusions(claim, pods)):
            cause = f"has the label {EXCLUDE_LABEL}, but Velero still copies its files, and cannot restore the claim"
            yield attach_object(Symptom(f"the claim {format_name(claim)}", cause), "persistentvolumeclaim", claim)


def _select_wanted_claims(
    context: ProbeContext,
    claims: Iterable[KubernetesObject],
    *,
    times: Mapping[str, float],
    backups: Iterable[KubernetesObject],
) -> list[KubernetesObject]:
    """Return the claims that neither their label nor the annotations of all their pods exclude."""
    wanted = [claim for claim in claims if not _is_left_out(claim)]
    # Pods are large, so they are read only for the claims that the last backup lacks.
    last_start = max((_get_start_time(backup) for backup in backups if _is_usable(backup)), default=math.inf)
    pods = _list_pods(context, [claim for claim in wanted if times.get(claim["metadata"]["uid"], 0.0) < last_start])
    return [claim for claim in wanted if set(_list_exclusions(claim, pods)) != {True}]


def _list_pods(context: ProbeContext, claims: Iterable[KubernetesObject]) -> dict[str, list[KubernetesObject]]:
    """Return the pods in the namespaces of these claims, by namespace."""
    namespaces = sorted({claim["metadata"]["namespace"] for claim in claims})
    return {
        namespace: context.list_objects(Listing("/api/v1", "pods", page=200, namespace=namespace))
        for namespace in context.take_first(MAX_NAMESPACES, namespaces, noun="pods of the namespaces")
    }


def _list_exclusions(claim: KubernetesObject, pods: Mapping[str, Sequence[KubernetesObject]]) -> list[bool]:
    """Say for each use of a claim whether its pod excludes it. If a pod runs, those that do not are ignored."""
    running: list[bool] = []
    others: list[bool] = []
    for pod in pods.get(claim["metadata"]["namespace"], ()):
        # Like Velero, keep the spaces around a name.
        excluded = (get_field(pod, "metadata", "annotations", EXCLUDED_VOLUMES) or "").split(",")
        exclusions = running if get_field(pod, "status", "phase") == "Running" else others
        for volume in get_field(pod, "spec", "volumes") or []:
            if get_field(volume, "persistentVolumeClaim", "claimName") == claim["metadata"]["name"]:
                exclusions.append(volume["name"] in excluded)
    return running or others


def _list_schedules(context: ProbeContext) -> list[KubernetesObject]:
    try:
        return context.list_objects(SCHEDULES)
    except _client.KubernetesError as error:
        if error.status == 404:
            return []
        raise


def _choose_schedule(schedules: Sequence[KubernetesObject], claim: KubernetesObject) -> KubernetesObject:
    """Return the schedule that most likely saves a claim."""
    for schedule in schedules:
        namespaces = get_field(schedule, "spec", "template", "includedNamespaces") or ["*"]
        if "*" in namespaces or claim["metadata"]["namespace"] in namespaces:
            return schedule
    return schedules[0]


def _check_password(context: ProbeContext, namespace: str) -> Iterator[Symptom]:
    secret = context.get(SECRETS, name=PASSWORD_SECRET, namespace=namespace)
    if secret and get_field(secret, "data", "repository-password") == PUBLIC_PASSWORD:
        cause = "is its public default, so whoever reads the bucket can read the volumes"
        yield attach_object(Symptom("the repository password of Velero", cause), "secret", secret)


def _check_locations(locations: Iterable[KubernetesObject]) -> Iterator[Symptom]:
    for location in locations:
        if get_field(location, "status", "phase") == "Unavailable":
            subject = f"Velero's storage location {location['metadata']['name']}"
            symptom = Symptom(subject, f"is unavailable: {get_field(location, 'status', 'message')}")
            yield attach_object(symptom, "backupstoragelocation.velero.io", location)


def _check_schedule(schedule: KubernetesObject, backups: Iterable[KubernetesObject]) -> Iterator[Symptom]:
    name, namespace = schedule["metadata"]["name"], schedule["metadata"]["namespace"]
    if get_field(schedule, "status", "phase") == "FailedValidation":
        symptom = Symptom(f"Velero's schedule {name}", f"is invalid: {_describe_failure(schedule)}")
        yield attach_object(symptom, "schedule.velero.io", schedule)

    ended = [
        backup
        for backup in backups
        if (backup["metadata"]["namespace"], _get_label(backup, SCHEDULE_LABEL)) == (namespace, name)
        and get_field(backup, "status", "phase") in ("Completed", *FAILED_PHASES)
    ]
    last = max(ended, key=_get_start_time, default=None)
    if last and last["status"]["phase"] in FAILED_PHASES:
        subject = f"Velero's backup {last['metadata']['name']}"
        symptom = Symptom(subject, f"has failed: {_describe_failure(last)}", since=_get_start_time(last))
        yield attach_object(symptom, "backup.velero.io", last)


def _describe_failure(obj: KubernetesObject) -> str:
    status = obj["status"]
    return str(status.get("failureReason") or "; ".join(status.get("validationErrors") or []) or status["phase"])


def _find_backup_times(backups: Iterable[KubernetesObject], copies: Iterable[KubernetesObject]) -> dict[str, float]:
    """Return when the files of each claim were last saved, by its UID. A new claim with an old name has no backup.

    The phase of a backup says nothing about a volume: Velero skips those without a running pod, and reports Completed.
    """
    usable = {backup["metadata"]["uid"] for backup in backups if _is_usable(backup)}
    times: dict[str, float] = {}
    for copy in copies:
        if get_field(copy, "status", "phase") == "Completed" and _get_label(copy, BACKUP_LABEL) in usable:
            claim = _get_label(copy, CLAIM_LABEL)
            times[claim] = max(times.get(claim, 0.0), _get_start_time(copy))
    return times


def _is_usable(backup: KubernetesObject) -> bool:
    """Velero copies a volume also after its hook has failed, so the dump of a database may be missing in it."""
    has_failed_hook = get_field(backup, "status", "hookStatus", "hooksFailed")
    return get_field(backup, "status", "phase") in RESTORABLE_PHASES and not has_failed_hook


def _get_start_time(obj: KubernetesObject) -> float:
    """A new cluster creates the objects of old backups again, so their creation time is only the last resort."""
    return parse_api_time(get_field(obj, "status", "startTimestamp")) or get_creation_time(obj)


def _get_label(obj: KubernetesObject, name: str) -> str:
    return str(get_field(obj, "metadata", "labels", name) or "")
