"""What the commands of the simulation and the soak share: their options, and the loop over seeds."""

from __future__ import annotations

import argparse
import itertools
import secrets
import time
from collections.abc import Iterator

from tests.simulation import cases, search, sequences, steps
from tests.simulation.steps import Sequence, Step
from tests.simulation.view import Outcome
from tests.simulation.world import World


def parser(command: str, description: str | None) -> argparse.ArgumentParser:
    found = argparse.ArgumentParser(
        command, description=description, epilog=steps.__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    found.add_argument("--minutes", type=float, default=30, help="begin no sequence after this time (default: 30)")
    found.add_argument("--seed", type=int, default=secrets.randbelow(10**6), help="of the first sequence; the next has the next number")
    found.add_argument("--replay", type=_given, nargs="+", metavar="SEQUENCE", help="run only these: texts, or names from cases.py")
    found.add_argument("--verbose", action="store_true", help="print the output of each run")
    return found


def _given(text: str) -> Sequence:
    try:
        found = steps.sequence(cases.CASES[text].text if text in cases.CASES else text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from None
    if not search.is_possible(found):
        raise argparse.ArgumentTypeError("A step names a checkout or a host that does not exist yet. Create it with copy, clone or add.")
    return found


def _chosen(options: argparse.Namespace, *, real: bool) -> Iterator[tuple[str, Sequence]]:
    if options.replay:
        yield from (("Replay", one) for one in options.replay)
        return
    end = time.monotonic() + 60 * options.minutes
    for seed in itertools.count(options.seed):
        yield f"Seed {seed}", sequences.of_seed(seed, real=real)
        if time.monotonic() >= end:
            return


def explore(world: World, options: argparse.Namespace, *, command: str, real: bool = False, shorten_minutes: float = 0) -> int:
    """Run the sequences that the options ask for, and report each failure. Returns the exit code."""

    def report(step: Step, outcome: Outcome) -> None:
        print(f"{outcome.output if options.verbose else ''}  {time.strftime('%H:%M:%S')} {step}{search.ending(step, outcome)}", flush=True)

    def attempt(shorter: Sequence) -> search.Result:
        print(f"  Trying: {shorter}", flush=True)
        return search.run(world, shorter)

    lengths, failures = [], []
    for name, sequence in _chosen(options, real=real):
        print(f"{name}: {sequence}", flush=True)
        result = search.run(world, sequence, report)
        lengths.append(len(result.sequence.steps))
        if result.violations:
            print(*(f"  It breaks {one}" for one in result.violations), sep="\n", flush=True)
            shortest = search.shorten(result, attempt, seconds=60 * shorten_minutes)
            failures.append(f"{name} has FAILED. The shortest sequence that was found:\n{shortest.describe(command)}")
            print(failures[-1], flush=True)
        print(f"Sequences: {len(lengths)}, steps: {sum(lengths)}, failures: {len(failures)}\n", flush=True)
    if len(lengths) > 1:
        print(*failures, sep="\n\n")
    return 1 if failures else 0
