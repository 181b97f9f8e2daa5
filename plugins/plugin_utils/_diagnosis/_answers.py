# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks and keeps what the module units_info has returned."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _observe
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _run_folder

MOST_PARTS = 4 * _observe.MOST_UNITS
MOST_CHARACTERS = (_observe.MOST_UNITS + 2) * (_observe.JOURNAL_BYTES + _observe.UNIT_BYTES)
INVALID = "it has returned invalid data, and may be compromised"


@dataclasses.dataclass(frozen=True)
class Answer:
    """The units of a host as one text, its journals by unit, and what could not be read."""

    units: str = ""
    journals: Mapping[str, str] = dataclasses.field(default_factory=dict)
    problems: Sequence[str] = ()


def parse(result: Mapping[str, Any]) -> Answer:
    if result.get("failed"):
        return Answer(problems=[str(result.get("msg") or "the module has failed")[: _observe.UNIT_BYTES]])
    units, journals, problems = (result.get(name) for name in ("units", "journals", "problems"))
    if (
        isinstance(units, str)
        and isinstance(journals, dict)
        and isinstance(problems, list)
        and len(journals) + len(problems) <= MOST_PARTS
    ):
        texts = [units, *journals, *journals.values(), *problems]
        if all(isinstance(text, str) for text in texts) and sum(map(len, texts)) <= MOST_CHARACTERS:
            return Answer(units, journals, problems)
    return Answer(problems=[INVALID])


def keep(host: str, answer: Answer) -> None:
    _run_folder.write(_file(host), dataclasses.asdict(answer))


def of_host(host: str) -> Answer:
    return Answer(**_run_folder.read(_file(host), {"problems": ["the run has not asked it"]}))


def _file(host: str) -> str:
    return f"units/{_journal.digest(host)}"
