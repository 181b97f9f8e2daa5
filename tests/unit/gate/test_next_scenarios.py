"""Which scenarios `make test-next` runs, and the record of their passes."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.gate import next_scenarios, passes
from tests.gate.next_scenarios import Result
from tests.gate.passes import Pass

ROOT = Path(__file__).resolve().parents[3]
ALL = {
    "a": Pass(ended=3, seconds=10, commit="3"),
    "b": Pass(ended=1, seconds=30, commit="1"),
    "c": Pass(ended=2, seconds=20, commit="2"),
}


@pytest.mark.parametrize(
    ("seconds", "known", "failing", "expected"),
    [
        pytest.param(60, ALL, "", "bca", id="oldest pass first"),
        pytest.param(60, {"a": ALL["a"], "b": ALL["b"]}, "", "cba", id="never passed first"),
        pytest.param(45, ALL, "", "ba", id="a shorter one takes the place of one that does not fit"),
        pytest.param(9, ALL, "", "", id="none fits"),
        pytest.param(11, {}, "", "ab", id="unknown duration begins while time is left"),
        pytest.param(35, {**ALL, "b": Pass(ended=1, seconds=5, commit="1")}, "", "b", id="the real duration counts"),
        pytest.param(60, ALL, "c", "bc", id="a failure ends the run"),
    ],
)
def test_choice(seconds, known, failing, expected):
    def run(name):
        return Result(name, passed=name != failing, seconds=ALL[name].seconds)

    assert "".join(one.scenario for one in next_scenarios.run_within(seconds, "abc", known=known, run=run)) == expected


@pytest.mark.parametrize("text", ["", "[]", '{"a": 1}', '{"a": {"ended": "noon", "seconds": 1}}'])
def test_damaged_record_is_reported_and_replaced(text, tmp_path, capsys):
    (path := tmp_path / "passes.json").write_text(text)
    passes.record(path, "b", ALL["b"])
    assert passes.read(path) == {"b": ALL["b"]}
    assert str(path) in capsys.readouterr().err


@pytest.fixture
def run_next(tmp_path):
    """Runs the real scripts. The lab and Molecule do nothing, and Molecule fails for the scenario `broken`."""
    for name, line in {
        "make": 'exec tests/gate/molecule.sh "${2#SCENARIO=}"',
        "python": f'[ "$2" = lab ] || exec {sys.executable} "$@"',
        "molecule": '[ "$1 $4" != "test broken" ]',
    }.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{line}\n")
        (tmp_path / name).chmod(0o700)

    def run(*arguments, short=""):
        path = os.pathsep.join([str(tmp_path), str(Path(sys.executable).parent), os.environ["PATH"]])
        environment = {**os.environ, "HOME": str(tmp_path), "PATH": path, "QUORATE_TEST_SHORT": short}
        command = [sys.executable, "-m", "tests.gate.next_scenarios", *arguments]
        done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
        return (
            done.returncode,
            " ".join(done.stdout.split()),
            sorted(passes.read(tmp_path / ".cache/quorate/passes.json")),
        )

    return run


def test_only_whole_passes_are_recorded(run_next):
    assert run_next("--minutes=60", "a", short="yes")[::2] == (0, [])
    assert run_next("--minutes=60", "a")[::2] == (0, ["a"])
    code, output, recorded = run_next("--minutes=60", "a", "b", "broken")
    assert (code, recorded) == (1, ["a", "b"])
    assert "SCENARIO=a" not in output
    assert "first: broken has never passed a passed at" in output
    head = subprocess.run(["git", "rev-parse", "HEAD"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    assert f" on {head[:8]}" in output


@pytest.mark.parametrize("minutes", ["0", "-5", "1h", ""])
def test_wrong_minutes_are_refused(minutes, capsys):
    with pytest.raises(SystemExit, match="2"):
        next_scenarios.main([f"--minutes={minutes}", "a"])
    assert "MINUTES=60" in capsys.readouterr().err
