# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the runs that have ended early, and the commands that finish them."""

from __future__ import annotations

import contextlib
import json
import shlex
from collections.abc import Iterator, Mapping, Sequence

from ....module_utils._problem import strip_unprintable, to_one_line
from ._model import ClusterFacts, UnfinishedRun
from ._terms import INVENTORY


def parse(holders_by_host: Mapping[str, Sequence[str]]) -> tuple[UnfinishedRun, ...]:
    """Return the last run of each playbook that all hosts report. A single one may have missed its end, or lie."""
    first, *others = list(holders_by_host.values()) or [()]
    runs = {}
    for text in first:
        if all(text in holders for holders in others):
            with contextlib.suppress(KeyError, RecursionError, TypeError, ValueError):
                run = _parse_run(text)
                runs[run.playbook] = run
    return tuple(sorted(runs.values(), key=lambda run: run.since))


def _parse_run(text: str) -> UnfinishedRun:
    holder = json.loads(text)
    playbook, user, machine, since = (
        to_one_line(str(holder[name])) for name in ("playbook", "user", "machine", "since")
    )
    limit = ["--limit", str(holder["limit"])] if holder["limit"] else []
    words = [*shlex.split(str(holder["command"])), *limit, *str(holder["options"]).split()]
    # Quoted here, so that the user's shell takes each word as text.
    return UnfinishedRun(playbook, user, machine, since, arguments=strip_unprintable(shlex.join(words)))


def format_command(facts: ClusterFacts, run: UnfinishedRun) -> str:
    return facts.settings.commands.format_arguments(run.arguments)


def build_notes(facts: ClusterFacts) -> Iterator[dict[str, str]]:
    for run in facts.unfinished:
        what = f"{run.user} on {run.machine} has begun {run.playbook} at {run.since}, and it has not finished"
        yield {"category": INVENTORY, "what": f"{what}. To finish it, run '{format_command(facts, run)}'"}
