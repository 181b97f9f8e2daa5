# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns what a master says about Velero's backups into a part of the records.

Velero has no metric for each volume, so the alerts read these records. The master is not trusted.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ....module_utils._status._model import LAST_BACKUP

MAX_CLAIMS = 20
"""Each run fetches the records, so they have only the claims with the oldest backups."""

CLAIM_NAME = re.compile(r"[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}")


def select_oldest(probe_result: Mapping[str, Any], *, now: int) -> dict[str, int] | None:
    """Return when Velero has last saved the claims with the oldest backups. Return None if the probe has failed."""
    symptoms = probe_result.get("symptoms")
    if probe_result.get("failure") or not isinstance(symptoms, list):
        return None
    times = {symptom["subject"]: int(min(symptom["since"], now)) for symptom in symptoms if _is_last_backup(symptom)}
    oldest = sorted(times, key=lambda claim: (times[claim], claim))[:MAX_CLAIMS]
    return {claim: times[claim] for claim in oldest}


def _is_last_backup(symptom: Any) -> bool:
    """Without a schedule of Velero the symptom has no name. Other tools may save such a claim."""
    if not isinstance(symptom, Mapping) or symptom.get("cause") != LAST_BACKUP or not symptom.get("name"):
        return False
    since = symptom.get("since")
    return bool(CLAIM_NAME.fullmatch(str(symptom.get("subject")))) and isinstance(since, (int, float)) and since >= 0
