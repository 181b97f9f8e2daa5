"""Unit tests reach no host."""

from __future__ import annotations

import os

import pytest


@pytest.fixture(scope="session", autouse=True)
def _without_ssh(tmp_path_factory):
    """Playbooks ask the masters of their inventory, also if a test has replaced the actions that it is about."""
    ssh = tmp_path_factory.mktemp("bin") / "ssh"
    ssh.write_text("#!/bin/sh\necho 'ssh: no route to host' >&2\nexit 255\n")
    ssh.chmod(0o700)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", f"{ssh.parent}{os.pathsep}{os.environ['PATH']}")
        yield
