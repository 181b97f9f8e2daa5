"""Which changes of addresses stop a run before it changes anything."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _moved_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts

DOWN = {"etcd": {"quorum": False}}
HEALTHY = {"etcd": {"quorum": True}}
MOVED = {**DOWN, "lost_address": "192.0.2.1"}
UNOBSERVED = None


def check(members, *, restores=False):
    names = [f"e{number}" for number in range(len(members))]
    observations = {name: member for name, member in zip(names, members) if member}
    # What a worker says about etcd must not count.
    observations["w1"] = {**MOVED, **HEALTHY}
    return list(_moved_hosts.check(PreflightFacts({"etcd": names}, observations, restores=restores)))


@pytest.mark.parametrize(
    ("members", "advice"),
    [
        pytest.param([MOVED] * 3, "restore_from=members", id="all"),
        pytest.param([MOVED, MOVED, DOWN], "restore_from=members", id="majority"),
        pytest.param([MOVED, DOWN], "restore_from=members", id="half"),
        pytest.param([MOVED, UNOBSERVED, UNOBSERVED], "without --limit", id="limit"),
    ],
)
def test_only_restore_goes_on_without_a_quorum(members, advice):
    (finding,) = check(members)
    assert finding.severity is ERROR
    assert advice in finding.what
    assert check(members, restores=True) == []


@pytest.mark.parametrize(
    "members",
    [
        pytest.param([MOVED], id="only member"),
        pytest.param([MOVED, HEALTHY, UNOBSERVED], id="minority"),
        pytest.param([MOVED, DOWN, DOWN], id="the others can be started"),
        pytest.param([{**MOVED, **HEALTHY}] * 3, id="etcd is restored already"),
        pytest.param([UNOBSERVED] * 3, id="limit of a worker"),
    ],
)
def test_site_goes_on(members):
    assert check(members) == []
