"""The text of sequences, how they are drawn, and how a failing one is shortened. No playbook runs."""

from __future__ import annotations

import pytest

from tests.simulation import command, search, sequences, steps
from tests.simulation.invariants import Violation

LONG = (
    "masters=1; bert: copy anna; carl: copy anna; anna: rotate_keys killed=m1:2; carl: status; w1: stop; bert: backup"
)


@pytest.mark.parametrize("real", [False, True])
def test_seed_gives_one_sequence_that_can_be_replayed_from_its_text(real):
    drawn = [sequences.of_seed(seed, real=real) for seed in (1, 2, 3, 1)]
    assert (drawn[0] == drawn[3], len(set(drawn))) == (True, 3)
    assert [steps.sequence(str(one)) for one in drawn] == drawn
    assert all(map(search.is_possible, drawn))


@pytest.mark.parametrize("text", ["anna: site", "masters=2", "masters=1; site", "masters=1 pool remote"])
def test_wrong_text_is_refused(text):
    with pytest.raises(ValueError, match="is no"):
        steps.sequence(text)


def attempt(sequence):
    """A product in which bert's backup is wrong after a rotation, and a stopped host breaks another invariant."""
    verbs = [step.verb for step in sequence.steps]
    broken = [4] if "rotate_keys" in verbs and verbs[-1] == "backup" else [3] if "stop" in verbs else []
    return search.Result(sequence, (), tuple(Violation(number, "") for number in broken))


@pytest.mark.parametrize(
    ("seconds", "shortest"), [(600, "masters=1; bert: copy anna; anna: rotate_keys; bert: backup"), (0, LONG)]
)
def test_failure_is_shortened_to_the_steps_that_break_the_same_invariant(seconds, shortest):
    assert str(search.shorten(attempt(steps.sequence(LONG)), attempt, seconds=seconds).sequence) == shortest


def explore(monkeypatch, *texts):
    """The exit code and the sequences that have run, if each status crashes."""
    seen = []

    def run(_world, sequence, _report=None):
        seen.append(str(sequence))
        if sequence.steps[-1].verb == "status":
            raise NotImplementedError("no answer")
        return attempt(sequence)

    monkeypatch.setattr(search, "run", run)
    return command.explore(
        None, command.parser("", "").parse_args(["--replay", *texts]), command="", shorten_minutes=10
    ), seen


@pytest.mark.parametrize(("crashes", "runs"), [(1, 2), (command.MOST_CRASHES, command.MOST_CRASHES)])
def test_search_goes_on_after_a_crash_unless_all_crash(monkeypatch, crashes, runs):
    code, seen = explore(monkeypatch, *["masters=1; anna: status"] * crashes, "masters=1; anna: site")
    assert (code, len(seen)) == (1, runs)


def test_only_the_first_failure_of_a_kind_is_shortened(monkeypatch):
    again, other = LONG.replace("masters=1", "masters=3"), "masters=5; anna: backup; w1: stop"
    _code, seen = explore(monkeypatch, LONG, again, other)
    assert (seen.index(again) > 1, seen[seen.index(again) + 1 :]) == (True, [other, "masters=5; w1: stop"])
