"""What makes a new revision of a pool."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _pool_revision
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
    before, after = (_pool_revision.compute({"components": [{"unit": text}]}) for text in (UNIT, unit))
    assert (before == after) == is_same


def test_script_of_a_user_counts_as_it_is_written():
    files = [{"path": "/usr/local/bin/host_metrics.py", "content": text} for text in ("old", "new")]
    before, after = (_pool_revision.compute({"components": [{"files": [file]}]}) for file in files)
    assert before != after
