"""Releases of revisions."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model, _release_plan


def node(release, revision, ready="True"):
    metadata = {"name": "web-1", "labels": {_model.RELEASE: release}, "annotations": {_model.REVISION: revision}}
    return {"metadata": metadata, "status": {"conditions": [{"type": "Ready", "status": ready}]}}


@pytest.mark.parametrize(
    ("release", "revision", "patched"),
    [
        ("", "old", True),
        ("old", "old", True),
        ("new", "old", False),
        ("new", "new", False),
        ("", "new", False),
        ("other", "new", True),
    ],
)
def test_patch(release, revision, patched):
    assert bool(_release_plan.build_release_patch(node(release, revision), "new", now=1)) is patched


@pytest.mark.parametrize(
    ("found", "release", "pending"),
    [
        (node("", "new"), "new", False),
        (node("", "old"), "new", True),
        (node("", "new", "False"), "new", True),
        (node("", "leave", "False"), "leave", False),
    ],
)
def test_pending(found, release, pending):
    assert bool(_release_plan.describe_pending(found, release)) is pending
