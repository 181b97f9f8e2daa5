"""When a rebuild of the container runtime is advised, and when it is refused."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _runtime_rebuild
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts._runtime_rebuild import VARIABLE


@pytest.mark.parametrize(
    ("component", "journal", "is_damaged"),
    [
        ("containerd", "panic: assertion failed (in go.etcd.io/bbolt/internal/common.Assert)", True),
        (
            "docker",
            "failed to start daemon: error while opening volume store metadata database: invalid database",
            True,
        ),
        ("crio", 'level=fatal msg="layer not known"', True),
        ("containerd", "failed to recover state: no space left on device", False),
        ("containerd", "containerd: failed to unmarshal TOML", False),
        ("etcd", "failed to open database: invalid database", False),
    ],
)
def test_only_damaged_data_gets_the_advice(component, journal, is_damaged):
    assert (f"{VARIABLE}=w1" in _runtime_rebuild.advise(component, host="w1", journal=journal)) == is_damaged


@pytest.mark.parametrize(
    ("value", "extra", "problems"), [("w1,m1", [VARIABLE], 0), ([], [], 0), ("w1", [], 1), ("true", [VARIABLE], 1)]
)
def test_it_takes_nodes_for_one_run(value, extra, problems):
    assert len(list(_runtime_rebuild.check([{}, {VARIABLE: value}], nodes=["m1", "w1"], extra=extra))) == problems
