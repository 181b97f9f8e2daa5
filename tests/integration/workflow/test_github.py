"""The GitHub workflows of the repository, and the example in the manual."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from lab import tools

ROOT = Path(__file__).resolve().parents[3]
WORKFLOWS = sorted(ROOT.glob(".github/workflows/*.yml"))
VERSION = "1.7.12"


@pytest.fixture(scope="module")
def actionlint():
    module = f"github.com/rhysd/actionlint/cmd/actionlint@v{VERSION}"
    return tools.find("actionlint", package=f"actionlint={VERSION}", module=module)


def lint(actionlint, *files):
    return subprocess.run([actionlint, *files], cwd=ROOT, capture_output=True, text=True, check=False)


def test_actionlint_finds_nothing(actionlint):
    assert WORKFLOWS
    result = lint(actionlint, *WORKFLOWS, ROOT / "docs/examples/github-actions.yml")
    assert result.returncode == 0, result.stdout + result.stderr


def test_actionlint_finds_a_mistake(actionlint, tmp_path):
    workflow = tmp_path / "workflow.yml"
    workflow.write_text(WORKFLOWS[0].read_text().replace("runs-on:", "run-on:"))
    assert "run-on" in lint(actionlint, workflow).stdout
