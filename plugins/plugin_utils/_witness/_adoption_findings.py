# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what masters say while their cluster moves from kubeadm to the collection."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness._finding import Finding, Kind

HALF = Finding(
    Kind.HALF_ADOPTED,
    "The cluster is half adopted from kubeadm",
    "Run the playbook adopt to go on, or adopt_rollback to give it back. See docs/adopt.md",
)
BY_STAGE = {
    _model.ADOPTED: Finding(
        Kind.ON_TRIAL,
        "The cluster is adopted, but must stay as it is while it can be given back to kubeadm",
        "To keep it, run the playbooks backup, drill and adopt_finish. Until then, adopt applies changed settings. See docs/adopt.md",
    ),
    _model.FINISHING: Finding(
        Kind.UNFINISHED_ADOPTION, "The last step of the adoption was interrupted", "Run the playbook adopt_finish again"
    ),
}
KINDS = frozenset(one.kind for one in (HALF, *BY_STAGE.values()))


def of_records(records: Iterable[str]) -> Iterator[Finding]:
    """The finding of the earliest stage. A record that cannot be read counts as half adopted."""
    found = {_finding(text) for text in records if text}
    yield from [one for one in (HALF, *BY_STAGE.values()) if one in found][:1]


def _finding(text: str) -> Finding:
    try:
        return BY_STAGE[json.loads(text)["stage"]]
    except (KeyError, RecursionError, TypeError, ValueError):
        return HALF
