"""The diff in the result of a module or an action."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff


@pytest.mark.parametrize(("steps", "text"), [([], ""), (["stop etcd", "start etcd"], "stop etcd\nstart etcd\n")])
def test_each_step_has_its_own_line(steps: list[str], text: str) -> None:
    assert _diff.format_plan(steps) == {"prepared": text}
