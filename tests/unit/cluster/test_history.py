"""The rules for watches and versions. tests/integration/api/test_history.py has those that need Porcupine."""

import pytest

from tests.cluster.history import (
    History,
    Operation,
    State,
    Watch,
    check_order_of_events,
    check_states,
    check_watches_end_at_restores,
)

A, B, C = State("a", "", 1), State("b", "a", 2), State("c", "b", 3)


def write(state, *, kind="swap", call=0):
    return Operation(kind, "writer", call, call + 1, expected=state.previous, value=state.value, version=state.version)


def watch(*states, listed_at=0):
    return Watch("watcher", listed_at, list(states))


@pytest.mark.parametrize(
    ("watches", "violations"),
    [
        pytest.param([watch(State(), A, B, C)], 0, id="all changes"),
        pytest.param([watch(A), watch(C)], 0, id="listed again"),
        pytest.param([watch(A, C)], 1, id="dropped"),
        pytest.param([watch(A, B, B, C)], 1, id="repeated"),
        pytest.param([watch(A, C, B)], 2, id="out of order"),
    ],
)
def test_watch_gets_each_change_once_and_in_order(watches, violations):
    assert len(list(check_order_of_events(History(watches=watches)))) == violations


@pytest.mark.parametrize(
    ("second_write", "event", "violation"),
    [
        (write(B), B, ""),
        (write(B, kind="unknown"), B, ""),
        (write(B, kind="conflict"), B, "refused or never sent"),
        (write(B), State("b", "a", 3), "several versions"),
        (write(B, kind="unknown"), State("b", "a", 1), "not above"),
    ],
)
def test_events_agree_with_writes(second_write, event, violation):
    found = list(check_states(History([write(A), second_write], [watch(A, event)])))
    assert [violation in text for text in found] == ([True] if violation else [])


@pytest.mark.parametrize(
    ("watches", "violations"),
    [
        pytest.param([watch(A, B, C)], 1, id="goes on"),
        pytest.param([watch(A, B), watch(B, C, listed_at=15)], 0, id="lists again"),
    ],
)
def test_watch_ends_at_a_restore_that_loses_nothing(watches, violations):
    operations = [write(A), write(B), Operation("restore", "playbook", 10, 20), write(C, call=30)]
    assert len(list(check_watches_end_at_restores(History(operations, watches)))) == violations


def test_only_writes_with_a_rival_are_contended():
    rival = State("x", "a")
    operations = [write(A), write(B), write(rival, kind="conflict"), write(rival, kind="unknown"), write(C)]
    assert History(operations).count_contended_writes() == 2
