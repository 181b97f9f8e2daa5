# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validates what the module units_info has returned, and saves it for the rest of the run."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._diagnosis import _observe
from ..._action import _host_action
from ..._common._plain import to_plain
from ..._common._run_files import _journal, _run_folder

MAX_PARTS = 4 * _observe.MAX_UNITS
MAX_CHARACTERS = (_observe.MAX_UNITS + 2) * (_observe.MAX_JOURNAL_BYTES + _observe.MAX_UNIT_BYTES)
INVALID = "it has returned invalid data, and may be compromised"
ANSWER_SECONDS = 180


@dataclasses.dataclass(frozen=True)
class UnitsReport:
    """The units of a host as one text, its journals by unit, and what could not be read."""

    units: str = ""
    journals: Mapping[str, str] = dataclasses.field(default_factory=dict)
    problems: Sequence[str] = ()


def parse(result: Mapping[str, Any]) -> UnitsReport:
    """Convert the result of the module. A failed or invalid one gives a report with only a problem."""
    if result.get("failed"):
        message = str(result.get("msg") or "the module has failed")
        return UnitsReport(problems=[message[: _observe.MAX_UNIT_BYTES]])
    if not _is_valid(result):
        return UnitsReport(problems=[INVALID])
    return UnitsReport(result["units"], result["journals"], result["problems"])


def _is_valid(result: Mapping[str, Any]) -> bool:
    journals = result.get("journals")
    problems = result.get("problems")
    if not isinstance(journals, dict) or not isinstance(problems, list):
        return False
    if len(journals) + len(problems) > MAX_PARTS:
        return False
    texts: list[Any] = [result.get("units"), *journals, *journals.values(), *problems]
    if not all(isinstance(text, str) for text in texts):
        return False
    return sum(len(text) for text in texts) <= MAX_CHARACTERS


def save(host: str, report: UnitsReport) -> None:
    _run_folder.write(_get_file_name(host), dataclasses.asdict(report))


def load(host: str) -> UnitsReport:
    saved = _run_folder.read(_get_file_name(host), {"problems": ["the run has not asked it"]})
    return UnitsReport(**saved)


def _get_file_name(host: str) -> str:
    return f"units/{_journal.digest(host)}"


def ask_host(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module units_info. Its answer stays in the directory of the run, so no variable and no output has it."""
    answer = task.try_module("units_info", task.arguments, seconds=ANSWER_SECONDS)
    save(task.notes.task.host, parse(to_plain(answer)))
    return {"changed": False}
