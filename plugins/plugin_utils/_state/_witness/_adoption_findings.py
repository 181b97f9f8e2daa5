# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: detects a cluster whose adoption from kubeadm is not finished."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator

from ....module_utils._adoption import _model
from ....module_utils._problem import ERROR, Finding
from ._categories import Category

HALF_ADOPTED = Finding(
    ERROR,
    "The cluster is half adopted from kubeadm",
    "Run the playbook adopt to go on, or adopt_rollback to give it back. See docs/adopt.md",
    category=Category.HALF_ADOPTED,
)
ON_TRIAL = Finding(
    ERROR,
    "The cluster is adopted, but must stay as it is while it can be given back to kubeadm",
    "To keep it, run the playbooks backup, drill and adopt_finish. Until then, adopt applies changed settings. "
    "See docs/adopt.md",
    category=Category.ON_TRIAL,
)
UNFINISHED = Finding(
    ERROR,
    "The last step of the adoption was interrupted",
    "Run the playbook adopt_finish again",
    category=Category.UNFINISHED_ADOPTION,
)
BY_STAGE = {_model.ADOPTED: ON_TRIAL, _model.FINISHING: UNFINISHED}
EARLIEST_FIRST = (HALF_ADOPTED, *BY_STAGE.values())
CATEGORIES = frozenset(finding.category for finding in EARLIEST_FIRST)


def check_adoption(records: Iterable[str]) -> Iterator[Finding]:
    """Report the earliest stage that the adoption record of any master is in."""
    findings = {_classify_record(text) for text in records if text}
    if findings:
        yield min(findings, key=EARLIEST_FIRST.index)


def _classify_record(text: str) -> Finding:
    """Return the finding for a record. Any other stage, and a record that cannot be read, count as half adopted."""
    try:
        stage = json.loads(text)["stage"]
        return BY_STAGE[stage]
    except (KeyError, RecursionError, TypeError, ValueError):
        return HALF_ADOPTED
