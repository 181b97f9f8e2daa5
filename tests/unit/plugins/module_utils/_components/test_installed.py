"""Which components have drifted if the pods of a node need new addresses."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _installed

NAMES = ["containerd", "flanneld", "kubelet"]


@pytest.mark.parametrize(
    ("reason", "recorded", "stale"),
    [
        pytest.param("", NAMES, [], id="nothing is stale"),
        pytest.param("another subnet", NAMES, ["flanneld", "kubelet"], id="the runtime is not affected"),
        pytest.param("another subnet", ["kubelet"], ["kubelet"], id="only recorded components"),
    ],
)
def test_stale_network_is_drift(reason, recorded, stale):
    found = _installed.mark_stale_network({name: {"drift": []} for name in NAMES}, recorded=recorded, reason=reason)
    marked = {"drift": [reason], "effects": {reason: _effects.CUT_OFF}}
    assert found == {name: marked if name in stale else {"drift": []} for name in NAMES}
