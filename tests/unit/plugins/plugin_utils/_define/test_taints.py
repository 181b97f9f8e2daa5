"""Taints as kubelet reads them from its file."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _taints


def test_taints_become_objects():
    assert _taints.convert(["example.com/a:NoSchedule", "b=c:NoExecute"]) == [
        {"key": "example.com/a", "effect": "NoSchedule"},
        {"key": "b", "value": "c", "effect": "NoExecute"},
    ]
