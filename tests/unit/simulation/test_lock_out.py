"""The steps of "An administrator leaves" in the state machine, with kills and outdated colleagues."""

from __future__ import annotations

import itertools

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _passphrases, _rotation
from tests.simulation import steps
from tests.simulation.machine import search
from tests.simulation.machine.invariants import FINISHED, KILLED, REFUSED
from tests.simulation.machine.seams import always

LOCAL = "masters=1 pool; anna: backup; bert: copy anna"
REMOTE = "masters=1 remote pool; anna: backup; bert: copy anna"
CHANGE = "anna: set passphrase=2; anna: rotate_passphrases"
ALL = "anna: rotate_all rotate_token_seconds=0"
TOKENS = "anna: rotate_keys rotate_only=pool_tokens"
NEW_KEYS_WITH_OLD_PASSPHRASE = f"{LOCAL}; {CHANGE}; {ALL}; bert: copy_pki anna; bert: backup"


def replay(text):
    machine = search.replay(steps.sequence(text))
    assert not machine.violations, search.describe(machine)
    return machine


def has_first_token(machine):
    first_snapshot = next(iter(machine.cluster.snapshots.values()))
    return machine.cluster.etcd.token == first_snapshot.token


@pytest.mark.parametrize(
    ("text", "refusal"),
    [
        (f"{REMOTE}; {CHANGE}; bert: backup", "update your inventory"),
        (f"{REMOTE}; {CHANGE}; {ALL}; bert: set passphrase=2; bert: site", ""),
        (f"{REMOTE}; storage: stop; {CHANGE}", "No passphrase was changed"),
        (f"{REMOTE}; m1: empty; {CHANGE}", "No master has confirmed"),
        (f"{LOCAL}; m1: empty; {CHANGE}; anna: restore restore_snapshot=first", ""),
        (NEW_KEYS_WITH_OLD_PASSPHRASE, "has retired"),
        (f"{LOCAL}; {CHANGE}; bert: site; bert: rotate_keys", "before the last change of the passphrases"),
        (f"{LOCAL}; {CHANGE}; bert: set passphrase=2; bert: rotate_passphrases; bert: rotate_keys", ""),
        (f"{LOCAL}; anna: rotate_all", "No old CA or key was dropped"),
        (f"{LOCAL}; {TOKENS}; bert: site", "lacks the CA or the token key"),
        (f"{LOCAL}; {TOKENS} rotate_until=add; bert: copy anna; {TOKENS}; bert: site", "lacks the CA or the token key"),
        (f"{REMOTE}; {TOKENS}; anna: copy_pki bert; anna: site", ""),
        (f"{LOCAL}; {TOKENS}; m1: empty; bert: restore restore_snapshot=first; anna: site", "gone back to older keys"),
        (f"{LOCAL}; anna: rotate_keys; {ALL}", "rotate_keys with -e rotate_only=service_account"),
        (f"{LOCAL}; {ALL} rotate_only=etcd", "Leave out rotate_only"),
        (f"masters=1; {ALL} rotate_until=use; {ALL}", ""),
    ],
)
def test_last_run_works_or_says_why_not(text, refusal):
    *earlier, last = replay(text).log
    assert {entry.ending for entry in earlier} <= {"", FINISHED}
    assert last.ending == (REFUSED if refusal else FINISHED), last.message
    assert refusal in last.message


@pytest.mark.parametrize(
    ("text", "keeps_token"),
    [
        ("anna: rotate_ca; anna: rotate_keys", True),
        (f"{TOKENS} rotate_until=use", True),
        (TOKENS, False),
        (f"anna: rotate_all; {ALL}", False),
        (f"{CHANGE}; {ALL}; m1: empty; anna: restore restore_snapshot=first", False),
    ],
)
def test_token_changes_only_on_request_and_does_not_return(text, keeps_token):
    machine = replay(f"{REMOTE}; {text}")
    assert (machine.log[-1].ending, has_first_token(machine)) == (FINISHED, keeps_token)


@pytest.mark.long
@pytest.mark.parametrize("command", [CHANGE, TOKENS, ALL])
def test_run_is_killed_after_each_write_and_repeated(command):
    repetition = command.rpartition("; ")[2]
    for number in itertools.count(1):
        machine = replay(f"{REMOTE}; {command} killed=write:{number}; {repetition}")
        assert (machine.log[-1].ending, has_first_token(machine)) == (FINISHED, command == CHANGE), number
        if machine.log[-2].ending != KILLED:
            break
    assert number > 4


@pytest.mark.parametrize(
    ("owner", "function", "invariant"),
    [(_passphrases, "is_retired", 9), (_rotation.Rotation, "_replace_token_key", 10)],
)
def test_invariant_finds_a_missing_part(monkeypatch, owner, function, invariant):
    monkeypatch.setattr(owner, function, always(False))
    machine = search.replay(steps.sequence(NEW_KEYS_WITH_OLD_PASSPHRASE))
    assert [violation.invariant for violation in machine.violations] == [invariant]
