"""Run the scenarios whose last pass is the oldest, for some minutes: make test-next MINUTES=60"""

from __future__ import annotations

import argparse
import dataclasses
import math
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from tests.gate import passes
from tests.gate.passes import Pass

# All tests that need no cluster take their turn like a scenario.
CHECKS = "checks"


@dataclasses.dataclass(frozen=True)
class Result:
    scenario: str
    passed: bool
    seconds: float


def oldest_first(scenarios: Iterable[str], known: Mapping[str, Pass]) -> list[str]:
    """Scenarios that have never passed come first, in the given order."""
    return sorted(scenarios, key=lambda name: known[name].ended if name in known else -math.inf)


def run_within(
    seconds: float, scenarios: Iterable[str], *, known: Mapping[str, Pass], run: Callable[[str], Result]
) -> Iterator[Result]:
    """Run each scenario that may fit into the time that is left. Stop at a failure, so that its hosts stay for debugging."""
    for name in oldest_first(scenarios, known):
        if seconds <= 0 or (name in known and known[name].seconds > seconds):
            continue
        result = run(name)
        yield result
        if not result.passed:
            return
        seconds -= result.seconds


def summary(results: Sequence[Result], scenarios: Iterable[str], known: Mapping[str, Pass]) -> Iterator[str]:
    def last_pass(name: str) -> str:
        if name not in known:
            return "has never passed"
        last = known[name]
        ended = time.strftime("%Y-%m-%d %H:%M", time.localtime(last.ended))
        return f"passed at {ended} on {last.commit}, in {_minutes(last.seconds)}"

    yield "Ran:" if results else "Nothing was run, because each scenario needs more time. Raise MINUTES."
    yield from (
        f"  {one.scenario:<16} {'passed' if one.passed else 'FAILED'} after {_minutes(one.seconds)}" for one in results
    )
    yield "Next, the oldest pass first:"
    yield from (f"  {name:<16} {last_pass(name)}" for name in oldest_first(scenarios, known))
    for failed in (one.scenario for one in results if not one.passed):
        yield f"To run it again: {' '.join(_command(failed))}. To go on without it: make test-next SKIP={failed}"


def _minutes(seconds: float) -> str:
    return f"{math.ceil(seconds / 60)} min"


def _command(scenario: str) -> list[str]:
    return ["make", CHECKS] if scenario == CHECKS else ["make", "molecule", f"SCENARIO={scenario}"]


def _run(scenario: str) -> Result:
    print(f"\n=== {time.strftime('%H:%M:%S')}: {' '.join(_command(scenario))}", flush=True)
    began = time.monotonic()
    code = subprocess.run(_command(scenario), check=False).returncode
    return Result(scenario, passed=code == 0, seconds=time.monotonic() - began)


def _positive(text: str) -> int:
    if not text.isdecimal() or not int(text):
        raise argparse.ArgumentTypeError(f"{text!r} is no whole number above 0. Example: make test-next MINUTES=60")
    return int(text)


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.gate.next_scenarios", description=__doc__)
    parser.add_argument(
        "--minutes", type=_positive, required=True, help="no scenario begins that is known to end later"
    )
    parser.add_argument("scenarios", nargs="+", metavar="SCENARIO")
    options = parser.parse_args(arguments)
    path = passes.default_path()
    results = list(run_within(options.minutes * 60, options.scenarios, known=passes.read(path), run=_run))
    print("", *summary(results, options.scenarios, passes.read(path)), sep="\n")
    return 0 if results and all(one.passed for one in results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
