"""Reads a refusal as an operator does, who takes the first way that it names."""

from __future__ import annotations

import re

from tests.simulation import steps
from tests.simulation.steps import Step

WAYS = {
    r"as with git pull. If that is not enough, have (\w+) share": "{0}: push; {me}: pull; {run}",
    r"add -e (cluster_remote_take_over=true) to this command": "{run} {0}",
    r"from the person who ran the last rotation": "{me}: copy_pki {rotator}; {run}",
}
"""For each advice, the steps that follow it. The last one repeats the run."""

HARMFUL = r"rotate_lost|reset it first|cluster_allow_outdated_checkout|cluster_start_empty|restore_older_keys"


def find_steps(message: str, *, run: Step, rotator: str) -> list[Step]:
    """Return no steps if the refusal names no known way, or names one that loses something before it."""
    matches = [(match, text) for pattern, text in WAYS.items() if (match := re.search(pattern, message))]
    if not matches:
        return []
    match, text = min(matches, key=lambda entry: entry[0].start())
    if re.search(HARMFUL, message[: match.start()]):
        return []
    sequence = text.format(*match.groups(), me=run.subject, rotator=rotator, run=run)
    return [steps.step(part) for part in sequence.split(";")]
