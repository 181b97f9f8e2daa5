"""The choice of ansible-core and its Python, on machines with different interpreters."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
# Versions of Python that no machine has, so that only the interpreters of a test are found.
TABLE = "# comment\n2.22.0 9.13 9.14\n2.21.6 9.12 9.13\n2.19.15 9.11 9.12 9.13\n"


def write_python(path, version):
    """An interpreter that answers the question of python.sh."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'#!/bin/sh\n[ "$3" = {version} ] && echo "$0"\n', encoding="utf-8")
    path.chmod(0o755)
    return path


@pytest.fixture
def run(tmp_path):
    for name in ("python.sh", "newest_ansible.sh"):
        shutil.copy(ROOT / "tests/gate" / name, tmp_path)
    (tmp_path / "ansible_versions.txt").write_text(TABLE, encoding="utf-8")

    def run_script(name, *arguments, **variables):
        environment = {"PATH": f"{tmp_path}/bin:/usr/bin:/bin", "HOME": str(tmp_path), **variables}
        return subprocess.run(
            [tmp_path / name, *arguments], env=environment, capture_output=True, text=True, check=False
        )

    return run_script


@pytest.mark.parametrize(
    ("on_path", "in_pyenv", "arguments", "release", "python"),
    [
        pytest.param(["9.11"], [], [], "2.19.15", "bin/python9.11", id="only an old Python"),
        pytest.param(["9.11", "9.12"], [], [], "2.21.6", "bin/python9.12", id="a newer one on PATH"),
        pytest.param(
            ["9.11"], ["9.12", "9.13"], [], "2.22.0", ".pyenv/versions/9.13.0/bin/python3", id="a newer one in pyenv"
        ),
        pytest.param(["9.13", "9.14"], [], [], "2.22.0", "bin/python9.14", id="the newest Python"),
        pytest.param(["9.11"], ["9.13"], ["2.19"], "2.19.15", "bin/python9.11", id="a version gets its oldest Python"),
        pytest.param([], ["9.13"], ["2.19"], "2.19.15", ".pyenv/versions/9.13.0/bin/python3", id="or a later one"),
    ],
)
def test_choice(run, tmp_path, on_path, in_pyenv, arguments, release, python):
    for version in on_path:
        write_python(tmp_path / f"bin/python{version}", version)
    for version in in_pyenv:
        write_python(tmp_path / f".pyenv/versions/{version}.0/bin/python3", version)
    assert run("python.sh", *arguments).stdout == f"{release} {tmp_path / python}\n"


def test_selected_interpreter_wins_over_a_newer_one(run, tmp_path):
    write_python(tmp_path / "bin/python9.13", "9.13")
    own = write_python(tmp_path / "own/python", "9.12")
    assert run("python.sh", PYTHON=str(own)).stdout == f"2.21.6 {own}\n"
    assert run("python.sh", PYTHON=str(tmp_path / "missing")).returncode == 1


@pytest.mark.parametrize("version", ["2.22", "2.2", "2.17"])
def test_version_that_cannot_be_had_is_an_error(run, tmp_path, version):
    write_python(tmp_path / "bin/python9.12", "9.12")
    done = run("python.sh", version)
    assert (done.returncode, done.stdout) == (1, "")
    assert f"ansible-core {version}" in done.stderr


@pytest.mark.parametrize(
    ("python", "strict", "release", "code"),
    [("9.13", "yes", "2.22.0", 0), ("9.12", "yes", "2.21.6", 1), ("9.12", "", "2.21.6", 0)],
)
def test_only_a_strict_run_needs_the_newest(run, tmp_path, python, strict, release, code):
    write_python(tmp_path / f"bin/python{python}", python)
    # The runners of most CI services set CI, whatever their Python is.
    done = run("newest_ansible.sh", STRICT=strict, CI="true")
    assert done.returncode == code
    assert release in done.stdout


def test_each_version_from_the_declared_minimum_is_tested():
    lines = (ROOT / "tests/gate/ansible_versions.txt").read_text(encoding="utf-8").splitlines()
    minors = [int(line.split(".")[1]) for line in lines if not line.startswith("#")]
    required = yaml.safe_load((ROOT / "meta/runtime.yml").read_text(encoding="utf-8"))["requires_ansible"]
    assert minors == list(range(minors[0], int(required.split(".")[1]) - 1, -1))
    assert [minor for minor in minors if not (ROOT / f"tests/sanity/ignore-2.{minor}.txt").exists()] == []
