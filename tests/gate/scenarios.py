"""Read molecule/scenarios.yml for make and its scripts: python -m tests.gate.scenarios --help"""

from __future__ import annotations

import argparse
import dataclasses
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

import yaml

from lab import versions
from tests.manual.tools import OLD_RUNC

ROOT = Path(__file__).resolve().parents[2]
MOLECULE = ROOT / "molecule"
TIERS = ("gate", "long", "release")
ARM64_PACKAGES = (
    "agnhost cni_plugins containerd coredns flannel flannel_cni kube_network_policies kubernetes pause runc"
)
# The arguments of `python -m` that download or build each set of binaries.
BINARIES = {
    "addons": "lab binaries --addons",
    "all_kubernetes": f"lab binaries --kubernetes {' '.join(versions.whole_range())}",
    "arm64": f"lab binaries --architecture arm64 --only {ARM64_PACKAGES}",
    "cilium": "lab.cilium",
    "manual_tools": "tests.manual.tools",
    "old_runc": f"lab binaries --only runc --runc {OLD_RUNC}",
    "postgres": "lab.postgres",
    "previous_kubernetes": f"lab binaries --kubernetes {versions.PREVIOUS['kubernetes']}",
    "runtimes": "lab runtimes",
    **{package: f"lab binaries --only {package}" for package in versions.PACKAGES},
}


class ScenarioError(Exception):
    """A scenario or a test file does not exist."""


@dataclasses.dataclass(frozen=True)
class Scenario:
    """An entry of molecule/scenarios.yml.

    Attributes:
        tier: gate for `make test-lab`, long for `make test-long`, or release.
        binaries: keys of BINARIES, beyond what `make common-binaries` provides.
        long_binaries: those that only its long tests need.
        untimed: it tolerates a busy machine, so the checks may run beside it.
        setup: directories whose tests prepare the cluster, so they also run before a single file. `fresh` always does.
    """

    name: str
    tier: str
    binaries: Sequence[str] = ()
    long_binaries: Sequence[str] = ()
    untimed: bool = False
    setup: Sequence[str] = ()

    def list_test_files(self) -> list[Path]:
        """Return the files that the steps `verify` run, in the order of the steps."""
        directory = MOLECULE / self.name
        own = yaml.safe_load((directory / "molecule.yml").read_text(encoding="utf-8"))
        shared = yaml.safe_load((ROOT / ".config/molecule/config.yml").read_text(encoding="utf-8"))
        steps = (shared["scenario"] | own["scenario"])["test_sequence"]
        additions = (shared["verifier"] | own.get("verifier", {}))["additional_files_or_dirs"]
        places = []
        for step in steps:
            if step == "verify":
                places += [directory / "tests" / name for name in (*additions, ".")]
            elif step.startswith("verify "):
                places += [directory / name for name in step.split()[1:]]
        files = []
        for place in places:
            files += [place] if place.is_file() else sorted(place.glob("test_*.py"))
        return [path.resolve() for path in files]

    def find_test_files(self, names: Sequence[str]) -> list[Path]:
        """Return the test files with these names or paths, and those in directories with these names."""
        files = self.list_test_files()
        found = []
        for name in names:
            matches = [path for path in files if path.match(name) or path.parent.match(name)]
            if not matches:
                choices = ", ".join(path.name for path in files)
                raise ScenarioError(f"The scenario {self.name} has no test file {name}. Choose from: {choices}")
            found += matches
        return found


def read_scenarios() -> list[Scenario]:
    entries = yaml.safe_load((MOLECULE / "scenarios.yml").read_text(encoding="utf-8"))
    return [Scenario(name, **entry) for name, entry in entries.items()]


def find_scenario(name: str) -> Scenario:
    """Return the scenario that has this name."""
    scenarios = read_scenarios()
    for scenario in scenarios:
        if name == scenario.name:
            return scenario
    choices = ", ".join(sorted(scenario.name for scenario in scenarios))
    raise ScenarioError(f"molecule/scenarios.yml has no scenario {name}. Add it there, or choose from: {choices}")


def select_scenarios(names: Sequence[str]) -> list[Scenario]:
    """Return the scenarios for names of scenarios and of tiers, each once."""
    selected = {}
    for name in names:
        if name in TIERS:
            selected |= {scenario.name: scenario for scenario in read_scenarios() if scenario.tier == name}
            continue
        selected[name] = find_scenario(name)
    return list(selected.values())


def build_binaries(scenario: Scenario) -> None:
    long_binaries = () if os.environ.get("QUORATE_TEST_SHORT") else scenario.long_binaries
    for name in (*scenario.binaries, *long_binaries):
        subprocess.run([sys.executable, "-m", *BINARIES[name].split()], cwd=ROOT, check=True)


def run_command(command: str, scenario: Scenario) -> None:
    if command == "build":
        build_binaries(scenario)
    elif command == "list" or scenario.untimed:
        print(scenario.name)


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.gate.scenarios", description=__doc__)
    parser.add_argument("command", choices=["list", "list-untimed", "build"])
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"a scenario, or a tier: {', '.join(TIERS)}")
    parser.add_argument("--skip", default="", help="scenarios to leave out")
    parser.add_argument("--files", default="", help="test files that each scenario must have")
    options = parser.parse_args(arguments)
    try:
        skipped = select_scenarios(options.skip.split())
        for scenario in select_scenarios(options.names):
            if scenario not in skipped:
                scenario.find_test_files(options.files.split())
                run_command(options.command, scenario)
    except (ScenarioError, subprocess.CalledProcessError) as error:
        print(error, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
