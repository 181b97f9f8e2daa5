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

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _objects, _program
from tests import checkout
from tests.gate import code_digest

PRINT_DIGESTS = f"""
import hashlib
from {_program.__package__} import _program
from tests.gate import code_digest

print(hashlib.sha256(_program.build_archive("agent")).hexdigest())
print(code_digest.compute_digests(_program.read_modules("agent")))
"""


@pytest.fixture(scope="module")
def archive():
    return _program.build_archive("agent")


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
def test_each_python_of_a_control_node_has_the_same_digests_and_bytes(archive, minor):
    environment = {"PYTHONPATH": f"{checkout.ROOT}/collections:{checkout.ROOT}", "PYTHONDONTWRITEBYTECODE": "1"}
    output = subprocess.check_output([python(minor), "-S", "-c", PRINT_DIGESTS], env=environment, text=True)
    digests = code_digest.compute_digests(_program.read_modules("agent"))
    assert output.splitlines() == [hashlib.sha256(archive).hexdigest(), str(digests)]


def test_hosts_get_the_real_source():
    path = "plugins/module_utils/_pools/_agent.py"
    files = _program.collect_files("agent")
    assert files[f"ansible_collections/quorate/kubernetes/{path}"] == (checkout.ROOT / path).read_text("utf-8")


def test_any_change_of_its_sources_restarts_the_approver(sources):
    def compute_inputs():
        component = _model.parse({"name": "pool-approver", "files": _program.list_approver_files("/opt/approver")})
        return _model.compute_inputs_digest(component, {})

    path = "module_utils/_pools/_approver.py"
    before = compute_inputs()
    checkout.append(sources, path, "# A comment.\n")
    assert compute_inputs() != before


def test_python_3_9_imports_the_approver(tmp_path):
    import_with_python_3_9("approver", _program.build_archive("approver"), tmp_path)


@pytest.mark.parametrize(("definition_bytes", "is_compressed"), [(150_000, False), (750_000, True)])
def test_the_agent_fits_into_the_secret_and_python_3_9_imports_it(archive, definition_bytes, is_compressed, tmp_path):
    objects = _objects.build_pool_objects("web", token="", definition={"trust": "x" * definition_bytes}, agent=archive)
    data = {name: base64.b64decode(value) for name, value in objects[1]["data"].items()}
    assert sum(len(value) for value in data.values()) <= 2**20
    assert (data["agent.zip"] != archive) == is_compressed
    import_with_python_3_9("agent", data["agent.zip"], tmp_path)
