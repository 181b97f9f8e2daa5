"""Search for faults in the decisions about keys, records, checkouts and backup storage, without running Ansible."""

from __future__ import annotations

import argparse
import collections
import contextlib
import secrets
import sys
import time

from tests.simulation import steps
from tests.simulation.machine import engine, guards, search


def build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser("python -m tests.simulation.machine", description=__doc__)
    parser.add_argument("--steps", type=int, default=100_000, help="begin no sequence after so many (default: 100000)")
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**6), help="of the first sequence")
    parser.add_argument("--without", choices=guards.GUARDS, help="take this guard out of the collection")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--replay", metavar="SEQUENCE", help="run only this text; see tests/simulation/steps.py")
    mode.add_argument("--guards", action="store_true", help="take out one guard at a time, each for at most --steps")
    return parser


def explore(seed: int, max_steps: int) -> int:
    """Run the sequences from a seed on, and print the failures. Return their number."""
    started = time.process_time()
    endings = collections.Counter()
    failures = collections.Counter()
    print(f"The first seed is {seed}.", flush=True)
    while endings.total() < max_steps:
        machine = search.run_seed(seed)
        endings.update(entry.ending for entry in machine.log)
        if machine.violations:
            symptom = f"{machine.log[-1].step.verb} breaks invariant {machine.violations[0].invariant}"
            failures[symptom] += 1
            print(f"Seed {seed} has FAILED: {symptom}.", flush=True)
            if failures[symptom] == 1:
                print(search.describe(search.shrink(machine)), flush=True)
            else:
                print(f"Shrink it with --seed={seed} --steps=1", flush=True)
        seed += 1
    seconds = time.process_time() - started
    print(f"{endings.total()} steps took {seconds:.1f} s of CPU time: {endings.total() / seconds:.0f} per second.")
    print("Runs:", ", ".join(f"{count} {ending}" for ending, count in endings.most_common() if ending))
    print(f"Failures: {failures.total()}")
    return failures.total()


def is_guard_found(name: str, seed: int, max_steps: int) -> bool:
    """Search without a guard, and print the result. A failure counts only if the guard prevents it."""
    step_count = 0
    while step_count < max_steps:
        with guards.take_out(name):
            machine = search.run_seed(seed)
        step_count += len(machine.log)
        invariants = [violation.invariant for violation in machine.violations if violation.invariant != engine.CRASH]
        if invariants and _passes(machine.sequence):
            print(f"{name}: found after {step_count} steps, by invariant {invariants[0]} with seed {seed}", flush=True)
            return True
        seed += 1
    print(f"{name}: NOT FOUND in {step_count} steps", flush=True)
    return False


def _passes(sequence: steps.Sequence) -> bool:
    try:
        return not search.replay(sequence).violations
    except engine.ImpossibleStep:
        return False


def main(arguments: list[str]) -> int:
    parser = build_parser()
    options = parser.parse_args(arguments)
    if options.steps < 1:
        parser.error("--steps has to be at least 1.")
    if options.guards:
        names = [options.without] if options.without else list(guards.GUARDS)
        found = [name for name in names if is_guard_found(name, options.seed, options.steps)]
        print(f"The search has found {len(found)} of {len(names)} missing guards.")
        return 0 if found == names else 1
    if options.without:
        print(f"A guard is taken out. Add --without={options.without} to the commands below.")
    with guards.take_out(options.without) if options.without else contextlib.nullcontext():
        if options.replay is None:
            return 1 if explore(options.seed, options.steps) else 0
        try:
            machine = search.replay(steps.sequence(options.replay))
        except ValueError as error:
            parser.error(str(error))
        except engine.ImpossibleStep as error:
            parser.error(f"The machine does not model '{error}', or a checkout or host of it does not exist yet.")
    print(search.describe(machine))
    return 1 if machine.violations else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
