"""Consistency of the Molecule scenarios. Molecule itself silently skips missing tests and playbooks."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.gate import scenarios

ROOT = Path(__file__).resolve().parents[2]
SCENARIOS = [pytest.param(path.parent, id=path.parent.name) for path in sorted(ROOT.glob("molecule/*/molecule.yml"))]
SHARED: dict[str, Any] = yaml.safe_load((ROOT / ".config/molecule/config.yml").read_text(encoding="utf-8"))

# Scenarios that create a cluster of each topology. The others change an existing cluster.
TOPOLOGIES = ("default", "distributions", "external", "single")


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
    steps = sequence(scenario)
    assert "create" in steps
    # The other scenarios test operations, and their tests may build the cluster.
    if scenario.name in TOPOLOGIES:
        wanted = ["create", "verify ../shared/fresh", "converge", "idempotence", "verify", "destroy"]
        assert [step for step in steps if step in wanted] == wanted


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_each_scenario_ends_with_the_search_for_secrets(scenario: Path) -> None:
    assert sequence(scenario)[-2:] == ["verify ../shared/secrets", "destroy"]


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_inventory_links_the_settings_of_the_lab(scenario: Path) -> None:
    assert (scenario / "inventory/group_vars/all/lab.yml").resolve() == ROOT / "lab/group_vars/all.yml"


def test_default_scenario_uses_the_inventory_of_the_lab() -> None:
    assert (ROOT / "molecule/default/inventory/hosts.yml").resolve() == ROOT / "inventories/lab/hosts.yml"


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_declaration_is_valid_and_the_sequence_runs_every_file(scenario: Path) -> None:
    declared = scenarios.find_scenario(scenario.name)
    files = declared.list_test_files()
    assert declared.name == scenario.name
    assert declared.tier in scenarios.TIERS
    assert {*declared.binaries, *declared.long_binaries} <= set(scenarios.BINARIES)
    assert set(declared.setup) <= {path.parent.name for path in files}
    assert set(scenario.rglob("test_*.py")) <= set(files)


def test_tiers_have_all_scenarios(capsys: pytest.CaptureFixture[str]) -> None:
    assert scenarios.main(["list", *scenarios.TIERS]) == 0
    assert sorted(capsys.readouterr().out.split()) == sorted(scenario.id for scenario in SCENARIOS)


def test_scenario_is_selected_once_by_name_and_tier() -> None:
    assert scenarios.select_scenarios(["single", "gate"]) == scenarios.select_scenarios(["gate"])


@pytest.mark.parametrize("name", ["test_single.py", "molecule/single/tests/test_single.py"])
def test_file_is_found_by_name_or_path(name: str) -> None:
    assert scenarios.find_scenario("single").find_test_files([name]) == [ROOT / "molecule/single/tests/test_single.py"]


@pytest.mark.parametrize("arguments", [["missing"], ["single", "--files=test_upgrade.py"], ["gate", "--skip=missing"]])
def test_unknown_name_is_refused(arguments: list[str]) -> None:
    assert scenarios.main(["list", *arguments]) == 2
