# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the results that lab/go/e2e/capture_test.go saves, and sums them up."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..process import LabError

PASSED, FAILED, SKIPPED, NOT_RUN = STATES = ("passed", "failed", "skipped", "not run")


@dataclass(frozen=True)
class Result:
    """The last attempt of a test."""

    state: str = NOT_RUN
    message: str = ""
    seconds: float = 0
    log: Path | None = None
    earlier_failures: int = 0


def read(folder: Path, names: Sequence[str]) -> dict[str, Result]:
    """A result for each of these tests."""
    results = dict.fromkeys(names, Result())
    # The name of a file begins with the time of its attempt.
    for path in sorted(folder.glob("*.json")):
        try:
            saved = json.loads(path.read_text(encoding="utf-8"))
            if earlier := results.get(saved["name"]):
                results[saved["name"]] = Result(
                    # Ginkgo has more kinds of failure, such as panicked and timedout.
                    state=saved["state"] if saved["state"] in (PASSED, SKIPPED) else FAILED,
                    message=saved["message"],
                    seconds=saved["seconds"],
                    log=path.with_suffix(".log"),
                    earlier_failures=earlier.earlier_failures + (earlier.state == FAILED),
                )
        except (ValueError, KeyError, TypeError) as error:
            raise LabError(
                f"cannot read the result {path}: {error!r}; delete the file to run its test again"
            ) from error
    return results


def remaining(results: Mapping[str, Result], *, repeat: Sequence[str]) -> list[str]:
    """The tests that have no result, or one of the states in `repeat`."""
    return [name for name, result in results.items() if result.state in (NOT_RUN, *repeat)]


def is_success(results: Mapping[str, Result]) -> bool:
    states = {result.state for result in results.values()}
    return PASSED in states and states <= {PASSED, SKIPPED}


def summary(results: Mapping[str, Result]) -> str:
    """Each finished test that did not pass at once, then the counts."""
    lines = []
    for name, result in sorted(results.items(), key=lambda item: item[1].state, reverse=True):
        if result.state in (FAILED, SKIPPED):
            lines += [f"{result.state}: {name}", f"    {' '.join(result.message.split())[:300]}"]
            if result.state == FAILED:
                lines.append(f"    log: {result.log}")
        elif result.earlier_failures:
            lines.append(f"passed in attempt {result.earlier_failures + 1}: {name}")
    counts = Counter(result.state for result in results.values())
    return "\n".join([*lines, ", ".join(f"{counts[state]} {state}" for state in STATES)])
