"""The packed programs are the same on each control node, and run on the oldest Python of a host."""

from __future__ import annotations

import hashlib
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pools import _program
from tests import checkout

DIGEST = f"import hashlib; from {_program.__package__} import _program; print(hashlib.sha256(_program.archive('agent')).hexdigest())"


@pytest.fixture(scope="module")
def agent():
    return _program.archive("agent")


def python(minor):
    pyenv = Path(os.environ.get("PYENV_ROOT", "~/.pyenv")).expanduser()
    found = [*pyenv.glob(f"versions/3.{minor}.*/bin/python3"), *Path("/usr/bin").glob(f"python3.{minor}")]
    return found[0] if found else pytest.skip(f"Python 3.{minor} is not in pyenv or /usr/bin")


def digest(interpreter, folder):
    environment = {"PYTHONPATH": str(folder / "collections"), "PYTHONDONTWRITEBYTECODE": "1"}
    return subprocess.run(
        [interpreter, "-S", "-c", DIGEST], env=environment, capture_output=True, text=True, check=True
    ).stdout.strip()


@pytest.mark.parametrize("minor", [minor for minor in range(11, 16) if minor != sys.version_info.minor])
def test_each_python_of_a_control_node_packs_the_same_bytes(agent, minor):
    assert digest(python(minor), checkout.ROOT) == hashlib.sha256(agent).hexdigest()


def test_comments_do_not_change_the_agent_and_code_does(agent, tmp_path):
    folder, path = checkout.copy(tmp_path), "plugins/module_utils/_pools/_agent.py"
    checkout.edit(folder, path, "def main() -> None:\n", '# A comment.\ndef main(\n):\n    """A docstring."""\n')
    assert digest(sys.executable, folder) == hashlib.sha256(agent).hexdigest()
    checkout.append(folder, path, "WAKE_SECONDS = 1\n")
    assert digest(sys.executable, folder) != hashlib.sha256(agent).hexdigest()


@pytest.mark.parametrize("name", ["agent", "approver"])
def test_python_3_9_imports_it(name, tmp_path):
    (tmp_path / "program.zip").write_bytes(_program.archive(name))
    code = f"import sys; sys.path.insert(0, 'program.zip'); from {_program.PACKAGE}.module_utils._pools._{name} import main"
    subprocess.run([python(9), "-I", "-S", "-c", code], cwd=tmp_path, check=True)
