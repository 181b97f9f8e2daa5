"""What the revisions of a release mean."""

from __future__ import annotations

import base64
import gzip
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts._history import (
    ReleaseHistory,
    Revision,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts._row import ChartError


def history(text):
    """Each word is STATUS:ORIGIN. The origin is the revision of a run whose labels it has. A star marks another manifest."""
    revisions = []
    for number, word in enumerate(text.split(), 1):
        status, _colon, origin = word.partition(":")
        labels = {
            "version": str(number),
            "status": status,
            "quorate-revision": origin.rstrip("*"),
            "quorate-chart": "digest",
        }
        data = base64.b64encode(base64.b64encode(gzip.compress(json.dumps({"manifest": origin}).encode())))
        revisions.append(
            Revision(
                {"metadata": {"labels": labels, "creationTimestamp": "1970-01-01T00:00:00Z"}, "data": {"release": data}}
            )
        )
    return ReleaseHistory(revisions)


@pytest.mark.parametrize(
    ("text", "action", "reason", "is_busy"),
    [
        ("", "install", "it is new", False),
        ("deployed:1", "upgrade", "", False),
        ("superseded:1 failed:2 deployed:1", "upgrade", "", False),
        ("deployed", "upgrade", "revision 1 is not from the inventory", False),
        ("superseded:1 deployed:1*", "upgrade", "revision 2 is not from the inventory", False),
        ("failed:1 pending-install:2", "install", "revision 2 is pending-install", False),
        ("superseded:1 pending-upgrade:2", "upgrade", "revision 2 is pending-upgrade", False),
        ("deployed:1 pending-upgrade:1*", "upgrade", "revision 2 is pending-upgrade", True),
        ("deployed:1 failed:2 pending-rollback:1", "upgrade", "revision 3 is pending-rollback", False),
        ("superseded:1 deployed:2 pending-rollback:1", "upgrade", "revision 3 is pending-rollback", True),
        ("superseded:1 uninstalling:2", "install", "revision 2 is uninstalling", False),
    ],
)
def test_decisions(text, action, reason, is_busy):
    found = history(text)
    assert (found.action, found.explain_difference("digest", {}), found.is_busy(now=60)) == (action, reason, is_busy)
    assert not found.is_busy(now=3600)


def test_other_inputs():
    assert history("deployed:1").explain_difference("other", {"a": 1}) == "another chart and other values"


def test_damaged_record_is_named():
    damaged = Revision({"metadata": {"name": "shop.v1", "resourceVersion": "1"}, "data": {"release": "AAAA"}})
    with pytest.raises(ChartError, match=r"shop\.v1 is not a valid record"):
        damaged.build_patch("failed", "")
