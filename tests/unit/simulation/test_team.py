"""Two operators with real Git, in the state machine. The scenario team has real hosts."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _bans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _applied, _files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _key_fetch
from tests.simulation import steps
from tests.simulation.machine import invariants, search
from tests.simulation.machine.seams import always

BEGIN = "anna: backup; anna: push; bert: clone anna"
TEAM = f"masters=1 team; {BEGIN}; bert: backup"

# Each has the guard that it needs, and the invariant that breaks without it.
GUARDED = {
    "password of a colleague": (
        f"{TEAM}; bert: set password=2; bert: site; anna: site; anna: follow",
        (_applied, "describe_lack", ""),
        11,
    ),
    "checksums of a colleague": (
        f"{TEAM}; bert: set password=2; bert: site; anna: status; bert: push; anna: pull; anna: site",
        (_files, "_is_left_to_git", False),
        12,
    ),
    "revocation after the backup": (
        f"{TEAM}; anna: kubeconfig pki_user=erik; m1: empty; bert: restore restore_snapshot=latest",
        (_bans, "plan_revoking_everyone", None),
        13,
    ),
    "pki and the storage are lost": (
        f"masters=1 remote team; {BEGIN}; anna: lose_pki; storage: empty; anna: status; anna: follow; anna: backup",
        (_key_fetch, "fetch", ""),
        None,
    ),
    "status after a rotation": (
        f"{TEAM}; anna: rotate_ca; anna: status; bert: status",
        (_key_fetch, "fetch", ""),
        15,
    ),
}


def replay(text):
    return search.replay(steps.sequence(text))


@pytest.mark.parametrize("name", GUARDED)
def test_sequence_ends_well_only_with_its_guard(name, monkeypatch):
    text, (module, function, result), invariant = GUARDED[name]
    machine = replay(text)
    assert not machine.violations, search.describe(machine)
    assert machine.log[-1].ending == invariants.FINISHED

    monkeypatch.setattr(module, function, always(result))
    machine = replay(text)
    if invariant:
        assert [violation.invariant for violation in machine.violations] == [invariant]
    else:
        assert machine.log[-1].ending == invariants.REFUSED


@pytest.mark.parametrize("stage", ["add", "use", "drop"])
def test_colleague_goes_on_with_a_rotation(stage):
    machine = replay(f"{TEAM}; anna: rotate_ca rotate_until={stage}; bert: rotate_ca; anna: site")
    assert not machine.violations, search.describe(machine)
    assert [entry.ending for entry in machine.log[-3:]] == [invariants.FINISHED] * 3


def test_nobody_gets_older_keys_unasked():
    machine = replay(
        f"{TEAM}; anna: rotate_ca rotate_only=etcd; m1: empty; bert: restore restore_snapshot=latest; anna: site"
    )
    assert "has gone back to older keys" in machine.log[-1].message


def test_short_search_keeps_the_invariants():
    machine = search.run_seed(10)
    assert not machine.violations, search.describe(machine)
    assert any(entry.step.verb == "follow" for entry in machine.log)
