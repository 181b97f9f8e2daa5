"""Consistency of the Molecule scenarios. Molecule itself silently skips missing tests and playbooks."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
SCENARIOS = [pytest.param(path.parent, id=path.parent.name) for path in sorted(ROOT.glob("molecule/*/molecule.yml"))]
SHARED: dict[str, Any] = yaml.safe_load((ROOT / ".config/molecule/config.yml").read_text(encoding="utf-8"))

# Scenarios that create a cluster of each topology. The others change an existing cluster.
TOPOLOGIES = ("default", "external", "one_master", "single")


def sequence(scenario: Path) -> list[str]:
    own = yaml.safe_load((scenario / "molecule.yml").read_text(encoding="utf-8")) or {}
    return list(own.get("scenario", {}).get("test_sequence", SHARED["scenario"]["test_sequence"]))


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_directories_and_playbooks_of_the_sequence_exist(scenario: Path) -> None:
    steps = [step.split(" ") for step in sequence(scenario)]
    folders = [scenario / words[1] for words in steps if words[0] == "verify" and words[1:]] + [
        scenario / "tests",
        ROOT / "molecule/shared/tests",
    ]
    assert [folder for folder in folders if not list(folder.glob("test_*.py"))] == []
    assert [
        words[1] for words in steps if words[0] == "side_effect" and words[1:] and not (scenario / words[1]).is_file()
    ] == []


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_sequence_includes_check_mode_and_idempotence(scenario: Path) -> None:
    steps = ["verify" if step == "verify tests" else step for step in sequence(scenario)]
    wanted = ["create", "verify ../shared/fresh", "converge", "idempotence", "verify", "destroy"]
    if scenario.name not in TOPOLOGIES:
        # Such a scenario tests an operation, so the steps that the topologies cover are optional.
        wanted = [step for step in wanted if step in steps or step in ("create", "converge", "verify", "destroy")]
    if scenario.name in (
        "adopt",
        "adopt_one_master",
        "air_gap",
        "applications",
        "journey",
        "manual",
        "official",
        "ordinary",
        "outage",
        "together",
    ):
        # Their tests build the cluster.
        wanted.remove("converge")
    assert [step for step in steps if step in wanted] == wanted


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_each_scenario_ends_with_the_search_for_secrets(scenario: Path) -> None:
    assert sequence(scenario)[-2:] == ["verify ../shared/secrets", "destroy"]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_inventory_links_the_settings_of_the_lab(scenario: Path) -> None:
    assert (scenario / "inventory/group_vars/all/lab.yml").resolve() == ROOT / "lab/group_vars/all.yml"


def test_default_scenario_uses_the_inventory_of_the_lab() -> None:
    assert (ROOT / "molecule/default/inventory/hosts.yml").resolve() == ROOT / "inventories/lab/hosts.yml"
