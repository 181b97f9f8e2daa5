"""Which master may have the virtual address."""

from __future__ import annotations

import itertools

import pytest

from roles.load_balancer.files.address_guard import View, objection


@pytest.mark.parametrize("masters", ["a", "ab", "abc", "abcd", "abcde"])
def test_exactly_one_side_of_each_partition_may_have_it(masters):
    for size in range(len(masters)):
        for some in itertools.combinations(masters, size):
            sides = (set(some), set(masters).difference(some))
            allowed = [
                any(not objection(View(side - {own}, side), own=own, masters=masters) for own in side) for side in sides
            ]
            assert sorted(allowed) == [False, True]


@pytest.mark.parametrize(
    ("view", "allowed"),
    [
        pytest.param(View("bc", "abc"), True, id="all are ready"),
        pytest.param(View("bc", "b"), False, id="only another one is ready"),
        pytest.param(View("bc", ""), True, id="none is ready"),
        pytest.param(View("b", "c"), True, id="the ready one is gone"),
        pytest.param(View("bc", "abc", has_silent_holder=True), False, id="VRRP is blocked"),
    ],
)
def test_health(view, allowed):
    assert (not objection(view, own="a", masters="abc")) is allowed
