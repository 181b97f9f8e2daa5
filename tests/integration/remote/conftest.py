from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _rclone
from lab import paths, tools


@pytest.fixture(params=["distribution", pytest.param("newest", marks=pytest.mark.long)])
def each_rclone(request, tmp_path_factory, monkeypatch):
    """Run a test with the rclone on PATH, and with that of conda-forge."""
    if request.param == "newest":
        directory = tmp_path_factory.mktemp("rclone")
        (directory / "rclone").symlink_to(tools.install(paths.cache(), "rclone", package="rclone"))
        monkeypatch.setenv("PATH", str(directory), prepend=os.pathsep)
    _rclone.list_backends.cache_clear()
    yield
    _rclone.list_backends.cache_clear()
