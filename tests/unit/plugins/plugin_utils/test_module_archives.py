"""Archives of modules are kept for later runs, until a source changes."""

from __future__ import annotations

import io
import os
import shutil
import subprocess
import sys
import zipfile
import zipimport
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _module_archives

MODULE = """
from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.kubernetes.plugins.module_utils import example

AnsibleModule({}).exit_json(msg=example.TEXT, source=example.__file__)
"""
PLAYBOOK = "[{hosts: localhost, gather_facts: false, tasks: [{quorate.kubernetes.example: {}}]}]"
# Ansible prints this while it builds an archive.
BUILT = "Including module_utils file"


@pytest.fixture
def plugins(tmp_path: Path) -> Path:
    """A copy of the plugins, with a module that returns a text of module_utils."""
    copy = tmp_path / "ansible_collections/quorate/kubernetes/plugins"
    shutil.copytree(_module_archives.PLUGINS, copy, ignore=shutil.ignore_patterns("__pycache__", "filter"))
    (copy / "modules/example.py").write_text(MODULE, encoding="utf-8")
    (copy / "module_utils/example.py").write_text("TEXT = 'old text'", encoding="utf-8")
    return copy


@pytest.fixture
def run(plugins: Path) -> Callable[..., str]:
    """A function that runs the module with these environment variables, and returns the output."""
    folder = plugins.parents[3]
    (folder / "play.yml").write_text(PLAYBOOK, encoding="utf-8")
    environment = {
        "PATH": os.environ["PATH"],
        "ANSIBLE_COLLECTIONS_PATH": str(folder),
        "ANSIBLE_CALLBACKS_ENABLED": "quorate.kubernetes.light_forks",
    }
    command = [sys.executable, "-m", "ansible", "playbook", "-vvvvv", "play.yml"]
    return lambda **more: subprocess.run(command, cwd=folder, env=environment | more, capture_output=True, text=True, check=True).stdout


def test_an_archive_is_built_again_only_after_a_change(run: Callable[..., str], plugins: Path) -> None:
    assert BUILT in run()
    output = run()
    assert BUILT not in output
    assert "old text" in output
    assert "example.pyc" not in output

    # With the same size and time, as after `cp --preserve`.
    source = plugins / "module_utils/example.py"
    before = source.stat()
    source.write_text("TEXT = 'new text'", encoding="utf-8")
    os.utime(source, ns=(before.st_atime_ns, before.st_mtime_ns))
    assert "new text" in run()
    assert len(list(plugins.rglob(_module_archives.KEPT))) == 1


def test_the_host_uses_the_bytecode(run: Callable[..., str]) -> None:
    # The task that builds an archive sends it as Ansible has built it.
    run(QUORATE_SEND_BYTECODE="true")
    assert "module_utils/example.pyc" in run(QUORATE_SEND_BYTECODE="true")


def test_another_version_of_python_uses_the_source(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as files:
        files.writestr("example.py", "VALUE = 1")
    monkeypatch.setattr(_module_archives, "MAGIC_NUMBER", b"\0\0\r\n")
    (tmp_path / "module.zip").write_bytes(_module_archives.with_bytecode(archive.getvalue()))
    assert zipimport.zipimporter(str(tmp_path / "module.zip")).get_filename("example").endswith("example.py")
