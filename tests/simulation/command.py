"""What the commands of the simulation and the soak share: their options, and the loop over seeds."""

from __future__ import annotations

import argparse
import itertools
import secrets
import time
import traceback
from collections.abc import Iterator

from tests.simulation import cases, search, sequences, steps
from tests.simulation.steps import Sequence, Step
from tests.simulation.view import Outcome
from tests.simulation.world import World

MOST_CRASHES = 5
"""So many crashes in a row end the search, because they do not depend on the sequence."""


def parser(command: str, description: str | None) -> argparse.ArgumentParser:
    found = argparse.ArgumentParser(
        command, description=description, epilog=steps.__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    found.add_argument("--minutes", type=float, default=30, help="begin no sequence after this time (default: 30)")
    found.add_argument(
        "--seed", type=int, default=secrets.randbelow(10**6), help="of the first sequence; the next has the next number"
    )
    found.add_argument(
        "--replay", type=_given, nargs="+", metavar="SEQUENCE", help="run only these: texts, or names from cases.py"
    )
    found.add_argument("--verbose", action="store_true", help="print the output of each run")
    return found


def _given(text: str) -> Sequence:
    try:
        found = steps.sequence(cases.CASES[text].text if text in cases.CASES else text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None
    if found.setup.team:
        raise argparse.ArgumentTypeError("Only tests.simulation.machine has a team.")
    for step in found.steps:
        if step.needs_machine:
            raise argparse.ArgumentTypeError(f"Only tests.simulation.machine can take the step '{step}'.")
    if not search.is_possible(found):
        raise argparse.ArgumentTypeError(
            "A step names a checkout or a host that does not exist yet. Create it with copy, clone or add."
        )
    return found


def _chosen(options: argparse.Namespace, *, real: bool) -> Iterator[tuple[str, Sequence]]:
    if options.replay:
        yield from ((f"Replay {number}", one) for number, one in enumerate(options.replay, start=1))
        return
    end = time.monotonic() + 60 * options.minutes
    for seed in itertools.count(options.seed):
        yield f"Seed {seed}", sequences.of_seed(seed, real=real)
        if time.monotonic() >= end:
            return


class _Search:
    """Runs sequences and prints their steps. C(steps) counts them."""

    def __init__(self, world: World, *, command: str, verbose: bool, shorten_minutes: float) -> None:
        self._world, self._command, self._verbose, self._seconds = world, command, verbose, 60 * shorten_minutes
        self._first_with: dict[tuple[str, ...], str] = {}
        self.steps = 0

    def failure_of(self, name: str, sequence: Sequence) -> str:
        """The report of its failure; empty if it keeps the invariants."""
        result = search.run(self._world, sequence, self._report)
        self.steps += len(result.sequence.steps)
        if not result.violations:
            return ""
        print(*(f"  It breaks {one}" for one in result.violations), sep="\n", flush=True)
        if (first := self._first_with.setdefault(result.symptom, name)) != name:
            return f"{name} has FAILED like {first}, so it was not shortened:\n{result.describe(self._command)}"
        shortest = search.shorten(result, self._attempt, seconds=self._seconds)
        return f"{name} has FAILED. The shortest sequence that was found:\n{shortest.describe(self._command)}"

    def _report(self, step: Step, outcome: Outcome) -> None:
        print(
            f"{outcome.output if self._verbose else ''}  {time.strftime('%H:%M:%S')} {step}{search.ending(step, outcome)}",
            flush=True,
        )

    def _attempt(self, shorter: Sequence) -> search.Result:
        print(f"  Trying: {shorter}", flush=True)
        try:
            return search.run(self._world, shorter)
        except Exception:
            traceback.print_exc()
            return search.Result(shorter, (), ())


def explore(
    world: World, options: argparse.Namespace, *, command: str, real: bool = False, shorten_minutes: float = 0
) -> int:
    """Run the sequences that the options ask for, and report each failure and crash. Returns the exit code."""
    running = _Search(world, command=command, verbose=options.verbose, shorten_minutes=shorten_minutes)
    failures, number, crashes = [], 0, 0
    for number, (name, sequence) in enumerate(_chosen(options, real=real), start=1):
        print(f"{name}: {sequence}", flush=True)
        try:
            failure, crashes = running.failure_of(name, sequence), 0
        except Exception:
            failure, crashes = f"{name} has CRASHED: {sequence}\n{traceback.format_exc()}", crashes + 1
        if failure:
            failures.append(failure)
            print(failure, flush=True)
        print(f"Sequences: {number}, steps: {running.steps}, failures: {len(failures)}\n", flush=True)
        if crashes == MOST_CRASHES:
            print(f"The search ends, because {crashes} sequences in a row have crashed.")
            break
    if number > 1:
        print(*failures, sep="\n\n")
    return 1 if failures else 0
