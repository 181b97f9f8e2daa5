"""Whether the pods of a node need new addresses. The scenario default breaks the network of a real node."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _pod_network

OLD, NEW = "10.244.1.0/24", "10.244.7.0/24"
CHANGED = f"its subnet has changed from {OLD} to {NEW}"


@pytest.mark.parametrize(
    ("own", "assigned", "bridges", "expected"),
    [
        pytest.param(OLD, OLD, [OLD], "", id="in order"),
        pytest.param(OLD, None, [], "", id="no answer of the API, and no pod yet"),
        pytest.param(OLD, NEW, [], CHANGED, id="kubelet has registered the node again"),
        pytest.param(NEW, NEW, [OLD], CHANGED, id="flanneld was restarted too"),
        pytest.param(NEW, None, [OLD], CHANGED, id="the lease in etcd has expired"),
    ],
)
def test_why_stale(own, assigned, bridges, expected):
    assert _pod_network.explain_stale_subnet(own, assigned=assigned, bridges=bridges, deleted=False) == expected
