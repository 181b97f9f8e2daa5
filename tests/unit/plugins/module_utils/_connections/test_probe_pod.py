"""What the check of the network says if the CNI plugin fails. tests/integration/network runs the real one."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._connections import _probe_pod
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model


@pytest.mark.parametrize(
    ("error", "cause"),
    [
        ({"code": 999, "msg": "no IP addresses available"}, "no IP addresses available"),
        ({"code": 7, "msg": "invalid configuration", "details": "no bridge"}, "invalid configuration: no bridge"),
        ("", "its log"),
    ],
)
def test_error_of_the_plugin_wins_over_its_log(tmp_path, monkeypatch, error, cause):
    plugin = tmp_path / "flannel"
    plugin.write_text(f"#!/bin/sh\necho its log >&2\necho '{json.dumps(error)}'\nexit 1\n")
    plugin.chmod(0o755)
    config = tmp_path / "flannel.conflist"
    config.write_text(json.dumps({"plugins": [{"type": "flannel"}]}))
    monkeypatch.setattr(_model, "CNI_FILE", str(config))
    monkeypatch.setattr(_probe_pod._network, "create_namespace", config.open)
    with pytest.raises(_host.HostError, match=f": {cause}$"), _probe_pod.create([str(tmp_path)]):
        pass
