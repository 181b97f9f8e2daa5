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
    ("settings", "remedy"),
    [
        ({"containerd": {"discard_unpacked_layers": True}}, f"as discard_unpacked_layers in the table {IMAGES}"),
        ({"containerd": {"default_runtime_name": "nvidia"}}, RUNTIME),
        ({"max_container_log_line_size": 1}, RUNTIME),
        ({"sandbox_image": "pause"}, "pinned_images.sandbox"),
        ({"registry": {"mirrors": {}}}, "container_runtime_registries"),
    ],
)
@pytest.mark.parametrize("table", [SERVER, "cri"])
def test_former_table_names_the_new_one(table, settings, remedy):
    [(_what, found)] = _containerd_rules.find_problems({"plugins": {table: settings}})
    assert remedy in found


def test_former_version_is_refused():
    assert len(list(_containerd_rules.find_problems({"version": 2}))) == 1


def test_version_3_is_accepted():
    plugins = {SERVER: {"stream_server_port": "0", "cni": None}, IMAGES: {"snapshotter": "native"}}
    assert list(_containerd_rules.find_problems({"version": 3, "plugins": plugins})) == []
