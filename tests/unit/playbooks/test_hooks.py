"""All hooks of cluster_hooks run. test_reboot.py and the scenarios with an upgrade have runs with hooks."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]


def hooks_in(path: Path) -> list[str]:
    found = re.findall(r"__cluster_hook: (\w+)|__cluster_hooks: \[(.*)\]", path.read_text(encoding="utf-8"))
    return re.findall(r"\w+", " ".join(map("".join, found)))


def test_each_hook_runs() -> None:
    specs = yaml.safe_load((ROOT / "roles/cluster/meta/argument_specs.yml").read_text(encoding="utf-8"))
    hooks = specs["argument_specs"]["main"]["options"]["cluster_hooks"]["options"]
    files = [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    assert {name for path in files for name in hooks_in(path)} == set(hooks)


def test_hooks_before_and_after_a_run() -> None:
    """The hooks of upgrade run inside of those for each run."""
    found = {name: hooks_in(ROOT / f"playbooks/{name}.yml") for name in ("site", "upgrade")}
    assert found == {"site": ["before_run", "after_run"], "upgrade": ["before_run", "before_upgrade", "after_upgrade", "after_run"]}
