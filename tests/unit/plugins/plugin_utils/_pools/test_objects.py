"""What makes a new revision of a pool."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pools import _objects
from tests.checkout import ROOT

UNIT = (ROOT / "roles/workers/templates/kubelet.service.j2").read_text()
COMMENT = next(line for line in UNIT.splitlines(keepends=True) if line.startswith("# "))


@pytest.mark.parametrize(
    ("unit", "is_same"),
    [
        pytest.param(UNIT.replace(COMMENT, ""), True, id="a comment of the collection"),
        pytest.param(UNIT + "# A line of a user, which may have a meaning.\n", False, id="a comment of a user"),
        pytest.param(UNIT + "Nice=1\n", False, id="a setting"),
    ],
)
def test_revision(unit, is_same):
    before, after = (_objects.compute_revision({"components": [{"unit": text}]}, "agent") for text in (UNIT, unit))
    assert (before == after) == is_same


def test_another_agent_makes_a_new_revision():
    assert _objects.compute_revision({}, "old") != _objects.compute_revision({}, "new")
