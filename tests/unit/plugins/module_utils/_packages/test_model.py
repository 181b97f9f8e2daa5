"""What dnf would do. The fixtures are outputs of dnf 4.14. tests/integration/packages has the real apt."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._packages import _dnf, _model
from tests.integration.module_process import run_module

FIXTURES = Path(__file__).parent / "fixtures"
LONG = "a-library-with-a-very-long-name-that-dnf-has-to-wrap-in-its-table-of-packages"


@pytest.fixture
def dnf(tmp_path, monkeypatch):
    """A function that installs a dnf which prints this, and fails as it does after the answer no."""

    def install(output, errors=""):
        (tmp_path / "dnf").write_text(f"#!/bin/sh\ncat <<'END'\n{output}END\necho '{errors}' >&2\nexit 1\n")
        (tmp_path / "dnf").chmod(0o755)
        monkeypatch.setenv("PATH", str(tmp_path))

    return install


@pytest.mark.parametrize("after_long_name", ["   ", "\n" + " " * 20], ids=["in one line", "wrapped"])
def test_plan_has_each_row(after_long_name, dnf, tmp_path):
    dnf((FIXTURES / "dnf_upgrade.txt").read_text().replace(f"{LONG}   ", LONG + after_long_name))
    changes = _dnf.plan(["upgrade"], repository=tmp_path, work=tmp_path)
    assert list(map(str, changes)) == [
        "install upgrade 1-1.el9",
        "upgrade old-lib 1:2-1.el9",
        f"install {LONG} 1-1.el9",
    ]
    assert _model.find_harmful_changes(changes) == []


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("downgrade", "dnf would have to downgrade new-lib 2-1.el9."),
        ("obsolete", "dnf would have to remove former 1-1.el9."),
    ],
)
def test_module_refuses_to_downgrade_or_remove(name, message, dnf):
    dnf((FIXTURES / f"dnf_{name}.txt").read_text())
    assert run_module("bundled_packages", check=False, arguments={"manager": "dnf", "names": [name]})["msg"] == message


def test_failure_is_no_empty_plan(dnf):
    dnf("No match for argument: unknown\n", "Error: Unable to find a match: unknown")
    result = run_module("bundled_packages", check=False, arguments={"manager": "dnf", "names": ["unknown"]})
    assert result["msg"] == "dnf says: Unable to find a match: unknown"
