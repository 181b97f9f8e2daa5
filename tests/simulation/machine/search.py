"""Runs the sequence of a seed or a text, and shrinks one that breaks an invariant."""

from __future__ import annotations

import dataclasses
import itertools
import random
import shlex
from collections.abc import Iterable, Iterator

from tests.simulation.machine import engine, generator, team_generator
from tests.simulation.machine.engine import Machine
from tests.simulation.steps import Sequence, Step

COMMAND = "PYTHONPATH=collections python -m tests.simulation.machine"
SEQUENCE_STEPS = 50


def run_seed(seed: int) -> Machine:
    rng = random.Random(seed)  # noqa: S311
    # Real Git is slow, so only each tenth seed has a team.
    source = generator if seed % 10 else team_generator
    with engine.start(source.draw_setup(rng)) as machine:
        _perform(machine, itertools.islice(source.StepGenerator(rng, machine), SEQUENCE_STEPS))
    return machine


def replay(sequence: Sequence) -> Machine:
    with engine.start(sequence.setup) as machine:
        _perform(machine, sequence.steps)
    return machine


def _perform(machine: Machine, steps: Iterable[Step]) -> None:
    for step in steps:
        machine.perform(step)
        if machine.violations:
            return


def shrink(failure: Machine) -> Machine:
    """Return a shorter and simpler sequence that breaks the same invariant."""
    # Most failed runs have changed nothing.
    effective = [entry.step for entry in failure.log[1:-1] if not entry.message]
    failure = _attempt(failure, Sequence(failure.cluster.setup, (*effective, failure.log[-1].step))) or failure
    for size in (8, 3, 1):
        failure = _remove_steps(failure, size=size)
    while True:
        attempts = (_attempt(failure, sequence) for sequence in _simplify(failure.sequence))
        simpler = next(filter(None, attempts), None)
        if not simpler:
            return _remove_steps(failure, size=1)
        failure = simpler


def _remove_steps(failure: Machine, *, size: int) -> Machine:
    """Try to do without each block of so many steps, from the end to the start."""
    for end in range(len(failure.sequence.steps) - 1, 0, -size):
        steps = failure.sequence.steps
        remaining = steps[: max(end - size, 0)] + steps[end:]
        failure = _attempt(failure, Sequence(failure.cluster.setup, remaining)) or failure
    return failure


def _simplify(sequence: Sequence) -> Iterator[Sequence]:
    """Yield the sequence with a smaller cluster, or with one kill less."""
    for change in ({"masters": 1}, {"remote": False}, {"pool": False}):
        setup = dataclasses.replace(sequence.setup, **change)
        if setup != sequence.setup:
            yield Sequence(setup, sequence.steps)
    for index, step in enumerate(sequence.steps):
        if step.kill_after:
            steps = list(sequence.steps)
            steps[index] = Step(step.subject, step.verb, step.command[1:])
            yield Sequence(sequence.setup, tuple(steps))


def _attempt(failure: Machine, sequence: Sequence) -> Machine | None:
    """Run a sequence. Return None unless it breaks the same invariant as the failure."""
    try:
        machine = replay(sequence)
    except engine.ImpossibleStep:
        return None
    if machine.violations and machine.violations[0].invariant == failure.violations[0].invariant:
        return machine
    return None


def describe(machine: Machine) -> str:
    """Return the steps with their endings, the violations, and the commands that replay them."""
    lines = [f"  {machine.cluster.setup}"]
    for entry in machine.log[1:]:
        result = " ".join([entry.ending, *entry.message.split()])
        lines.append(f"  {entry.step}  => {result}" if result else f"  {entry.step}")
    lines.extend(f"breaks {violation}" for violation in machine.violations)
    text = shlex.quote(str(machine.sequence))
    lines.append(f"Replay it: {COMMAND} --replay {text}")
    if not machine.cluster.setup.team and not any(step.needs_machine for step in machine.sequence.steps):
        lines.append("The real playbooks take the same text: leave out '.machine'.")
    return "\n".join(lines)
