"""A few seconds of the state machine. `make simulate-decisions` searches for longer."""

from __future__ import annotations

import time

import pytest

from tests.simulation import steps
from tests.simulation.cases import CASES
from tests.simulation.machine import __main__ as command
from tests.simulation.machine import guards, invariants, search

STALE_COPY = "masters=1; anna: backup; bert: copy anna; anna: rotate_keys; bert: site"


def replay(text):
    return search.replay(steps.sequence(text))


def test_short_search_keeps_the_invariants():
    endings = set()
    for seed in range(1, 9):
        machine = search.run_seed(seed)
        assert not machine.violations, search.describe(machine)
        endings.update(entry.ending for entry in machine.log)
    assert endings >= {invariants.FINISHED, invariants.KILLED, invariants.REFUSED}


def test_seed_and_text_give_the_same_runs():
    first = search.run_seed(3)
    for again in (search.run_seed(3), replay(str(first.sequence))):
        assert again.sequence == first.sequence
        assert [entry.ending for entry in again.log] == [entry.ending for entry in first.log]


@pytest.mark.parametrize(
    "name",
    [
        "backup_from_incomplete_pki",
        "backup_from_incomplete_pki_beside_an_archive",
        "backup_from_older_pki",
        "disaster_after_a_rotation",
        "disaster_without_the_signing_key",
        "inventory_lacks_masters",
        "killed_restore_of_a_snapshot_from_before_a_rotation",
        "newer_pki_after_a_restore",
        "pki_from_the_middle_of_a_rotation",
        "pki_from_the_middle_of_a_rotation_without_its_progress",
        "restore_with_a_replaced_token",
        "restore_with_older_keys_from_incomplete_pki",
        "return_to_the_newer_pki",
    ],
)
def test_case_ends_as_with_the_real_playbooks(name):
    case = CASES[name]
    machine = replay(case.text)
    assert not machine.violations, search.describe(machine)
    assert machine.log[-1].ending == (invariants.REFUSED if case.code else invariants.FINISHED)


@pytest.mark.parametrize("stage", ["use", "drop"])
@pytest.mark.parametrize(
    "rotation",
    [
        "rotate_ca rotate_only=front_proxy",
        "rotate_ca rotate_only=pools",
        "rotate_keys rotate_only=encryption",
        "rotate_keys rotate_only=service_account rotate_token_seconds=0",
    ],
)
def test_both_ways_out_of_newer_keys_work(rotation, stage):
    machine = replay(
        f"masters=3 pool; anna: backup; bert: copy anna; anna: {rotation} rotate_until={stage}; m1,m2,m3: empty; "
        "bert: restore restore_snapshot=latest; anna: site; bert: site; anna: restore restore_snapshot=latest; anna: site"
    )
    assert not machine.violations, search.describe(machine)
    assert [entry.ending for entry in machine.log[-4:]] == [invariants.REFUSED, *[invariants.FINISHED] * 3]


def test_missing_guard_is_found_and_its_sequence_shrunk():
    assert not replay(STALE_COPY).violations
    with guards.take_out("older_keys"):
        failure = search.shrink(replay(STALE_COPY.replace("masters=1", "masters=3 pool; w1: stop; w1: start")))
    assert failure.violations[0].invariant == 1
    assert str(failure.sequence) == "masters=1; bert: copy anna; anna: rotate_keys; bert: site"


@pytest.mark.parametrize("name", guards.GUARDS)
def test_cluster_is_built_without_each_guard(name):
    with guards.take_out(name):
        assert not replay("masters=1 remote").violations


@pytest.mark.parametrize("text", ["anna: site", "masters=1; bert: site", "masters=1; anna: upgrade"])
def test_impossible_sequence_is_refused_and_leaves_nothing_replaced(text):
    clock = time.time
    with pytest.raises(SystemExit, match="2"):
        command.main(["--replay", text])
    assert time.time is clock
