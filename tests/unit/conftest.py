"""Unit tests reach no host. Those of decisions and modules are marked for `make fast`."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from ansible import constants

PLUGINS = Path(__file__).parent / "plugins"
# These start Ansible, derive keys from passphrases, or pack all code for hosts.
SLOW = {
    "callback",
    "_pki",
    "_witness",
    "test_key_encryption.py",
    "test_vault.py",
    "test_x509.py",
    "test_ansible.py",
    "test_program.py",
}


def pytest_itemcollected(item):
    is_slow = _runs_tasks(item.path) or not SLOW.isdisjoint(item.path.relative_to(PLUGINS.parent).parts)
    if item.path.is_relative_to(PLUGINS) and not is_slow:
        item.add_marker(pytest.mark.fast)


def _runs_tasks(path):
    return path.name.endswith(("_step.py", "_action.py"))


@pytest.fixture(autouse=True)
def _journal_of_its_own(request, tmp_path_factory, monkeypatch):
    """The tests of steps and actions run them outside of a play."""
    if _runs_tasks(request.path):
        monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path_factory.mktemp("run")))


@pytest.fixture(scope="session", autouse=True)
def _without_ssh(tmp_path_factory):
    """Playbooks ask the masters of their inventory, also if a test has replaced the actions that it is about."""
    ssh = tmp_path_factory.mktemp("bin") / "ssh"
    ssh.write_text("#!/bin/sh\necho 'ssh: no route to host' >&2\nexit 255\n")
    ssh.chmod(0o700)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", f"{ssh.parent}{os.pathsep}{os.environ['PATH']}")
        yield
