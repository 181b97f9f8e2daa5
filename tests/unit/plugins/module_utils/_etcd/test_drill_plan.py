"""The room that a drill needs. tests/integration/etcd/test_drill.py runs its arguments."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _drill_plan


@pytest.mark.parametrize(
    ("size", "needed"), [pytest.param(10, 1300, id="small"), pytest.param(4096, 12544, id="larger than the reserve")]
)
def test_member_keeps_room_for_a_copy_of_its_database(size, needed):
    assert _drill_plan.find_space_problem("/var", size=size << 20, free=needed << 20) == ""
    assert f"/var has {needed - 1} MiB left" in _drill_plan.find_space_problem(
        "/var", size=size << 20, free=(needed << 20) - 1
    )
