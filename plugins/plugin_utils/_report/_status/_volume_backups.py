# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks that Velero has a recent backup of each volume."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils._problem import WARNING, Finding
from ....module_utils._status import _model as _probes
from ....module_utils._status._model import LAST_BACKUP, Symptom
from . import _symptoms
from ._model import ClusterFacts
from ._terms import BACKUPS, DAY, format_days

PAGE = "docs/volumes.md"


def check_volume_backups(facts: ClusterFacts) -> Iterator[Finding]:
    for symptom in _symptoms.get_symptoms(facts, _probes.VOLUME_BACKUPS):
        if symptom.cause != LAST_BACKUP:
            what = f"{symptom.subject} {symptom.cause}"
            yield Finding(WARNING, what, _suggest_inspection(symptom), category=BACKUPS, since=symptom.since)

    claims = [claim for claim in _list_claims(facts) if claim.name]
    missing = [claim for claim in claims if not claim.since]
    if missing:
        what = f"Velero has no backup of the claim {_symptoms.format_subjects(missing)}"
        yield Finding(WARNING, what, _suggest_backup(missing[0]), category=BACKUPS)

    old = [claim for claim in claims if claim.since and facts.now - claim.since > facts.settings.backup_days * DAY]
    if old:
        newest = max(claim.since for claim in old)
        what = f"Velero has not saved the claim {_symptoms.format_subjects(old)} for {format_days(facts.now - newest)}"
        yield Finding(WARNING, what, _suggest_backup(old[0]), category=BACKUPS)


def build_notes(facts: ClusterFacts) -> Iterator[dict[str, str]]:
    """Name the volumes of a cluster without a schedule of Velero. It is no warning, because other tools may save them."""
    claims = [claim for claim in _list_claims(facts) if not claim.name]
    if claims:
        what = f"no backup is known of the data in the claim {_symptoms.format_subjects(claims)}. See {PAGE}"
        yield {"category": BACKUPS, "what": what}


def _list_claims(facts: ClusterFacts) -> Sequence[Symptom]:
    symptoms = _symptoms.get_symptoms(facts, _probes.VOLUME_BACKUPS)
    return [symptom for symptom in symptoms if symptom.cause == LAST_BACKUP]


def _suggest_backup(claim: Symptom) -> str:
    return f"velero --namespace={claim.namespace} backup create --from-schedule={claim.name} --wait"


def _suggest_inspection(symptom: Symptom) -> str:
    if symptom.kind == "secret":
        return f"See {PAGE}#change-the-password"
    if symptom.kind == "persistentvolumeclaim":
        return f"See {PAGE}#leave-a-volume-out"
    if symptom.kind == "backup.velero.io":
        return f"velero --namespace={symptom.namespace} backup describe {symptom.name}"
    return _symptoms.format_kubectl(symptom)
