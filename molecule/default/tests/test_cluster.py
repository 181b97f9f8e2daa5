"""A run executes few modules per host, and creates only files that check mode has listed."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.hosts import created_files, missing_in_preview, run_parallel


@pytest.mark.parametrize(
    ("position", "max_modules"),
    [
        pytest.param(0, 25, id="fresh"),
        pytest.param(1, 6, id="no changes"),
    ],
)
def test_run_executes_few_modules(playbook_runs: list[dict[str, Any]], position: int, max_modules: int) -> None:
    real_runs = [run for run in playbook_runs if run["playbook"] == "site.yml" and not run["check_mode"]]
    assert len(real_runs) >= 2, "converge and idempotence"
    too_many = {
        name: counts["by_module"]
        for name, counts in real_runs[position]["hosts"].items()
        if counts["modules"] - counts["repeats"] > max_modules
    }
    assert too_many == {}


def test_check_mode_lists_all_files(
    hosts: Mapping[str, Host], fresh_state_file: Path, check_mode_output_file: Path
) -> None:
    before, preview = (
        json.loads(fresh_state_file.read_text(encoding="utf-8")),
        check_mode_output_file.read_text(encoding="utf-8"),
    )
    files = run_parallel(lambda name: created_files(hosts[name], before[name]), hosts)
    assert {name for name, paths in files.items() if len(paths) < 20} == set()
    assert {name: missing_in_preview(paths, preview) for name, paths in files.items()} == {name: [] for name in hosts}
