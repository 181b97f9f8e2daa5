"""Which node has the data of a PersistentVolume."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._volumes import HOSTNAME, group_by_node

NODES = [{"metadata": {"name": "w1", "labels": {HOSTNAME: "first", "disks": "2"}}}, {"metadata": {"name": "w2"}}]


def term(key, operator, *values, part="matchExpressions"):
    return {part: [{"key": key, "operator": operator, "values": list(values)}]}


def volume(*terms, kind="local", **spec):
    affinity = {"nodeAffinity": {"required": {"nodeSelectorTerms": list(terms)}}} if terms else {}
    return {"metadata": {"name": "v"}, "spec": {kind: {"path": "/srv/v"}, **affinity, **spec}}


@pytest.mark.parametrize(
    ("given", "nodes"),
    [
        pytest.param(volume(term(HOSTNAME, "In", "first")), ["w1"], id="host name"),
        pytest.param(volume(term(HOSTNAME, "In", "w9")), ["w9"], id="deleted Node"),
        pytest.param(volume(term("metadata.name", "In", "w2", part="matchFields")), ["w2"], id="field"),
        pytest.param(volume(term("metadata.name", "NotIn", "w2", part="matchFields")), ["w1"], id="excluded field"),
        pytest.param(volume(term("disks", "In", "2"), kind="hostPath"), ["w1"], id="hostPath"),
        pytest.param(volume(term("disks", "NotIn", "2")), ["w2"], id="NotIn"),
        pytest.param(volume(term("disks", "Gt", "1"), term("disks", "Exists")), ["w1"], id="two terms for one node"),
        pytest.param(volume(term("disks", "Exists"), term("disks", "DoesNotExist")), ["w1", "w2"], id="two nodes"),
        pytest.param(volume({}), [], id="empty term"),
        pytest.param(volume(kind="hostPath"), [], id="no affinity"),
        pytest.param(volume(term(HOSTNAME, "In", "first"), kind="nfs"), [], id="data elsewhere"),
    ],
)
def test_nodes(given, nodes):
    assert group_by_node([given], NODES) == {node: [{"name": "v", "claim": "", "path": "/srv/v"}] for node in nodes}
