"""Runs a sequence against the invariants, and shortens one that breaks them."""

from __future__ import annotations

import dataclasses
import re
import shlex
import time
from collections.abc import Callable, Iterator

from tests.simulation.invariants import Oracle, Violation
from tests.simulation.steps import FIRST, HOST_VERBS, KILLED, Sequence, Step
from tests.simulation.view import Outcome
from tests.simulation.world import World

BUILD = Step(FIRST, "site")
Report = Callable[[Step, Outcome], None]


@dataclasses.dataclass(frozen=True)
class Result:
    """C(sequence) ends with the step that has broken invariants, if one has. C(outcomes) are those of its steps."""

    sequence: Sequence
    outcomes: tuple[Outcome, ...]
    violations: tuple[Violation, ...]

    @property
    def invariants(self) -> set[int]:
        return {one.invariant for one in self.violations}

    @property
    def symptom(self) -> tuple[str, ...]:
        """The same for failures that differ only in their hosts, keys and checkouts, and in the way there."""
        last = (BUILD, *self.sequence.steps)[-1]
        return (
            last.verb,
            *sorted({re.sub(r"'.*?'|\w*\d\w*(, )?", "", one.text) + str(one.invariant) for one in self.violations}),
        )

    def describe(self, command: str) -> str:
        steps = [f"  {step}{ending(step, outcome)}" for step, outcome in zip(self.sequence.steps, self.outcomes)]
        replay = f"{command} --replay {shlex.quote(str(self.sequence))}"
        return "\n".join(
            [f"  {self.sequence.setup}", *steps, *(f"breaks {one}" for one in self.violations), f"Replay it: {replay}"]
        )


def ending(step: Step, outcome: Outcome) -> str:
    return "" if not step.is_run else "  => killed" if outcome.was_killed else f"  => exit code {outcome.code}"


def run(world: World, sequence: Sequence, report: Report = lambda _step, _outcome: None) -> Result:
    """Build the cluster, and take the steps until one breaks an invariant."""
    oracle, seen, outcomes, violations = Oracle(sequence.setup), world.begin(sequence.setup), [], []
    for step in (BUILD, *sequence.steps):
        before, (outcome, seen) = seen, world.perform(step)
        report(step, outcome)
        if not outcomes and outcome.code != 0:
            raise RuntimeError(f"The cluster could not be built:\n{outcome.output[-4000:]}")
        outcomes.append(outcome)
        violations = oracle.judge(step, outcome, before, seen)
        if not violations and (preview := oracle.preview_after(step, outcome, before, seen)):
            before, (outcome, seen) = seen, world.perform(preview)
            report(preview, outcome)
            violations = oracle.judge(preview, outcome, before, seen) or oracle.judge_preview(
                preview, outcome, before, seen
            )
        if violations:
            break
    taken = dataclasses.replace(sequence, steps=sequence.steps[: len(outcomes) - 1])
    return Result(taken, tuple(outcomes[1:]), tuple(violations))


def shorten(failure: Result, attempt: Callable[[Sequence], Result], *, seconds: float) -> Result:
    """A shorter sequence that breaks one of the same invariants. No attempt begins after this time.

    Hypothesis would need hundreds of attempts, and each costs minutes. This begins at the end, because the steps before a change are not run again.
    """
    end, tried = time.monotonic() + seconds, set()
    while time.monotonic() < end and (
        candidate := next((one for one in _shorter(failure.sequence) if one not in tried), None)
    ):
        tried.add(candidate)
        if (result := attempt(candidate)).invariants & failure.invariants:
            failure = result
    return failure


def _shorter(sequence: Sequence) -> Iterator[Sequence]:
    steps = sequence.steps
    for index in reversed(range(len(steps))):
        without_kill = dataclasses.replace(
            steps[index], words=tuple(word for word in steps[index].words if not word.startswith(KILLED))
        )
        for replacement in ((), (without_kill,)):
            found = (*steps[:index], *replacement, *steps[index + 1 :])
            if found not in (steps, steps[:-1]) and is_possible(shorter := dataclasses.replace(sequence, steps=found)):
                yield shorter


def is_possible(sequence: Sequence) -> bool:
    """Whether each checkout and host exists when a step needs it."""
    checkouts, hosts = {FIRST}, {*sequence.setup.members, "w1"}
    for step in sequence.steps:
        if step.verb in HOST_VERBS:
            if not hosts.issuperset(step.subject.split(",")):
                return False
            continue
        if step.verb.startswith(("copy", "clone")) and step.words[0] not in checkouts - {step.subject}:
            return False
        checkouts |= {step.subject} if step.verb in ("copy", "clone") else set()
        hosts |= {step.words[0]} if step.verb == "add" else set()
        if step.subject not in checkouts:
            return False
    return True
