"""The packed programs are the same on each control node, and run on the oldest Python of a host."""

from __future__ import annotations

import base64
import hashlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.lookup import pool_approver_files
from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pools import _objects, _program
from tests import checkout

PRINT_DIGESTS = f"""
import hashlib
from {_program.__package__} import _program

agent = _program.load("agent")
print(agent.digest, hashlib.sha256(agent.build_archive()).hexdigest(), _program.load("approver").digest)
"""
TABLE = "module_utils/_component_table.py"


@pytest.fixture(scope="module")
def agent():
    return _program.load("agent")


@pytest.fixture
def sources(tmp_path, monkeypatch):
    """A copy of the code for hosts, from which the programs are packed."""
    without_caches = shutil.ignore_patterns("__pycache__")
    shutil.copytree(_program.PLUGINS / "module_utils", tmp_path / "module_utils", ignore=without_caches)
    monkeypatch.setattr(_program, "PLUGINS", tmp_path)
    return tmp_path


def python(minor):
    pyenv = Path(os.environ.get("PYENV_ROOT", "~/.pyenv")).expanduser()
    found = [*pyenv.glob(f"versions/3.{minor}.*/bin/python3"), *Path("/usr/bin").glob(f"python3.{minor}")]
    return found[0] if found else pytest.skip(f"Python 3.{minor} is not in pyenv or /usr/bin")


def import_with_python_3_9(name, archive, directory):
    (directory / "program.zip").write_bytes(archive)
    module = f"{_program.PACKAGE}.module_utils._pools._{name}"
    code = f"import sys; sys.path.insert(0, 'program.zip'); from {module} import main"
    subprocess.run([python(9), "-I", "-S", "-c", code], cwd=directory, check=True)


@pytest.mark.parametrize("minor", [minor for minor in range(11, 16) if minor != sys.version_info.minor])
def test_each_python_of_a_control_node_has_the_same_digests_and_bytes(agent, minor):
    environment = {"PYTHONPATH": str(checkout.ROOT / "collections"), "PYTHONDONTWRITEBYTECODE": "1"}
    output = subprocess.check_output([python(minor), "-S", "-c", PRINT_DIGESTS], env=environment, text=True)
    archive_digest = hashlib.sha256(agent.build_archive()).hexdigest()
    assert output.split() == [agent.digest, archive_digest, _program.load("approver").digest]


def test_hosts_get_the_real_source(agent):
    path = "plugins/module_utils/_pools/_agent.py"
    assert agent.files[f"ansible_collections/quorate/kubernetes/{path}"] == (checkout.ROOT / path).read_text("utf-8")


def test_comments_do_not_change_the_agent_and_code_does(agent, sources):
    path = "module_utils/_pools/_agent.py"
    checkout.edit(sources, path, "def main() -> None:\n", '# A comment.\ndef main(\n):\n    """A docstring."""\n')
    assert _program.load("agent").digest == agent.digest
    checkout.append(sources, path, "WAKE_SECONDS = 1\n")
    assert _program.load("agent").digest != agent.digest


def test_versions_do_not_change_the_agent_and_components_do(agent, sources):
    traefik = _component_table.versions(_component_table.KUBERNETES[-1])["traefik"]
    checkout.edit(sources, TABLE, f'"{traefik}"', '"99.0.0"')
    checkout.append(sources, TABLE, "END_OF_LIFE = {}\nVULNERABLE = {}\n")
    assert _program.load("agent").digest == agent.digest
    checkout.edit(sources, TABLE, '"inet kube-network-policies"', '"inet other"')
    assert _program.load("agent").digest != agent.digest


def test_any_change_of_its_sources_restarts_the_approver(sources):
    def compute_inputs():
        component = _model.parse({"name": "pool-approver", "files": pool_approver_files.list_files("/opt/approver")})
        return _model.compute_inputs_digest(component, {})

    path = "module_utils/_pools/_approver.py"
    before = compute_inputs()
    checkout.append(sources, path, "# A comment.\n")
    assert compute_inputs() != before


def test_two_imports_with_one_name_are_refused(sources):
    checkout.append(sources, "module_utils/_pools/_agent.py", "def late():\n    from other import _model\n")
    with pytest.raises(ValueError, match="_model"):
        _program.load("agent")


@pytest.mark.parametrize("name", ["approver", "trusting_agent"])
def test_python_3_9_imports_the_other_programs(name, tmp_path):
    import_with_python_3_9(name, _program.load(name).build_archive(), tmp_path)


@pytest.mark.parametrize(("definition_bytes", "is_compressed"), [(150_000, False), (750_000, True)])
def test_the_agent_fits_into_the_secret_and_python_3_9_imports_it(agent, definition_bytes, is_compressed, tmp_path):
    archive = agent.build_archive()
    objects = _objects.build_pool_objects("web", token="", definition={"trust": "x" * definition_bytes}, agent=archive)
    data = {name: base64.b64decode(value) for name, value in objects[1]["data"].items()}
    assert sum(len(value) for value in data.values()) <= 2**20
    assert (data["agent.zip"] != archive) == is_compressed
    import_with_python_3_9("agent", data["agent.zip"], tmp_path)


def test_agent_does_what_the_released_one_does():
    assert _program.load("agent").digest.startswith("5cb73214c4114cdd"), (
        "Code that the agent runs has changed, so every pool gets a new revision and replaces or updates its nodes. "
        "Avoid that if you can. Otherwise put the new digest here, and tell users in docs/development-versions.md."
    )
