"""The callback count_executions, in a real run of Ansible."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.callback import count_executions

FIXTURES = Path(__file__).parent / "fixtures"


@pytest.fixture(scope="module")
def playbook_run(tmp_path_factory: pytest.TempPathFactory) -> tuple[dict[str, Any], str]:
    """Counts and output of the playbook in fixtures."""
    folder = tmp_path_factory.mktemp("count")
    collection = folder / "ansible_collections/quorate/kubernetes"
    shutil.copytree(Path(__file__).parents[4] / "plugins", collection / "plugins")
    shutil.copy(FIXTURES / "several.py", collection / "plugins/action")
    settings = {
        "ANSIBLE_COLLECTIONS_PATH": str(folder),
        "ANSIBLE_CALLBACKS_ENABLED": "quorate.kubernetes.count_executions",
        "ANSIBLE_CONNECTION_PLUGINS": str(FIXTURES / "connection_plugins"),
        "ANSIBLE_PYTHON_INTERPRETER": sys.executable,
        "ANSIBLE_NOCOLOR": "1",
        "QUORATE_EXECUTIONS_PATH": str(folder / "counts.jsonl"),
    }
    completed = subprocess.run(
        [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-i",
            str(FIXTURES / "inventory.yml"),
            str(FIXTURES / "playbook.yml"),
        ],
        env={**{name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}, **settings},
        cwd=folder,
        capture_output=True,
        text=True,
        check=False,
        timeout=900,
    )
    assert completed.returncode == 0, completed.stdout + completed.stderr
    run = json.loads((folder / "counts.jsonl").read_text(encoding="utf-8"))
    assert (run["playbook"], run["check_mode"]) == ("playbook.yml", False)
    return run["hosts"], completed.stdout


@pytest.mark.parametrize(
    ("host", "modules"),
    [
        # one module, a loop with two items, and an action that runs three modules
        pytest.param("near", 6, id="loop and action with several modules"),
        # one module, a loop with two items, an action that runs none, and one delegated module
        pytest.param("far", 4, id="delegated task"),
    ],
)
def test_each_module_run_on_a_host_is_counted(
    playbook_run: tuple[dict[str, Any], str], host: str, modules: int
) -> None:
    counts = playbook_run[0][host]
    assert counts["modules"] == modules
    assert sum(counts["by_module"].values()) == modules
    assert counts["commands"] >= modules


def test_modules_on_the_control_node_are_not_counted(playbook_run: tuple[dict[str, Any], str]) -> None:
    assert set(playbook_run[0]) == {"near", "far"}


def test_summary_is_printed(playbook_run: tuple[dict[str, Any], str]) -> None:
    assert "REMOTE EXECUTIONS" in playbook_run[1]
    assert "near : modules=6" in playbook_run[1]


@pytest.mark.parametrize(
    ("executions", "hosts", "expected"),
    [
        pytest.param(
            [], ["a"], {"a": {"modules": 0, "commands": 0, "repeats": 0, "by_module": {}}}, id="nothing playbook_run"
        ),
        pytest.param(
            [
                ["b", "module", "x"],
                ["b", "command", "x"],
                ["b", "repeat", "x"],
                ["b", "module", "x"],
                ["a", "command", "raw"],
            ],
            [],
            {
                "a": {"modules": 0, "commands": 1, "repeats": 0, "by_module": {}},
                "b": {"modules": 2, "commands": 1, "repeats": 1, "by_module": {"x": 2}},
            },
            id="modules and commands",
        ),
    ],
)
def test_sum_by_host(executions: list[list[str]], hosts: list[str], expected: dict[str, Any]) -> None:
    assert count_executions.count_by_host(executions, hosts=hosts) == expected
