"""Which nodes of pools are drained before their update."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import VERSIONS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _drain_reasons

WANTED = {"kubernetes": "1.37.4", "containerd": "2.3.1", "runc": "1.5.4", "flannel": "0.28.1"}
UNFIT = {"shop/web": "does not tolerate the taint team"}


@pytest.mark.parametrize(
    ("case", "reason"),
    [
        pytest.param({}, None, id="patch"),
        pytest.param({"runs": "containerd/2.3.1 runc/1.5.4 flannel/0.28.0"}, None, id="flannel"),
        pytest.param({"kubelet": "v1.36.8"}, "minor version", id="minor"),
        pytest.param({"runs": "containerd/2.3.1 runc/1.5.3"}, "runtime changes", id="runc"),
        pytest.param({"runs": ""}, "not known", id="agent reports no versions"),
        pytest.param({"rejected": UNFIT}, "shop/web", id="pod does not match"),
        pytest.param({"rejected": None}, "could not be checked", id="pods unknown"),
        pytest.param({"setting": True}, "", id="user wants a drain"),
        pytest.param({"setting": False, "kubelet": "v1.36.8"}, None, id="user wants none"),
        pytest.param({"upgrades": False, "runs": "", "rejected": None}, None, id="site"),
        pytest.param({"upgrades": False, "rejected": UNFIT}, "shop/web", id="site would kill a pod"),
    ],
)
def test_pool_node_is_drained_only_if_its_pods_cannot_stay(case: dict[str, Any], reason: str | None) -> None:
    node = {
        "name": "web-1",
        "version": case.get("kubelet", "v1.37.3"),
        "annotations": {VERSIONS: case.get("runs", "containerd/2.3.1 runc/1.5.4")},
        "rejected_pods": case.get("rejected", {}),
    }
    drains = _drain_reasons.select_pool_nodes(
        [node], setting=case.get("setting"), upgrades=case.get("upgrades", True), versions=WANTED
    )
    assert list(drains) == ([] if reason is None else ["web-1"])
    assert (reason or "") in drains.get("web-1", "")
