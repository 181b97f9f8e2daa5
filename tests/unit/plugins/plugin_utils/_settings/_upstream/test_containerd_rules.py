"""Settings of containerd as the guides for version 2 write them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import _containerd_rules
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream._containerd_rules import (
    IMAGES,
    RUNTIME,
    SERVER,
)


@pytest.mark.parametrize(
    ("plugins", "remedy"),
    [
        ({SERVER: {"containerd": {"runtimes": {"nvidia": {}}}}}, RUNTIME),
        ({SERVER: {"systemd_cgroup": True}}, "Remove it"),
        ({"cri": {"sandbox_image": "pause", "max_concurrent_downloads": 9}}, IMAGES),
    ],
)
def test_ignored_key_gets_a_remedy(plugins, remedy):
    [(_what, found)] = _containerd_rules.find_problems({"plugins": plugins})
    assert remedy in found


def test_former_version_is_refused():
    assert len(list(_containerd_rules.find_problems({"version": 2}))) == 1


def test_version_3_is_accepted():
    plugins = {
        SERVER: {"stream_server_port": "0", "max_concurrent_downloads": 9, "systemd_cgroup": None},
        IMAGES: {"snapshotter": "native"},
    }
    assert list(_containerd_rules.find_problems({"version": 3, "plugins": plugins})) == []
