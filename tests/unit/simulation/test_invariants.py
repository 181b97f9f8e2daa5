"""The oracle notices each kind of fault. Otherwise a simulation that passes would prove nothing."""

from __future__ import annotations

import dataclasses
import json

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from tests.simulation import keys, steps, view
from tests.simulation.invariants import Oracle
from tests.simulation.view import Host, Outage, Outcome, View

MASTERS = ("m1", "m2", "m3")
INVENTORY = json.dumps({"masters": {"hosts": dict.fromkeys(MASTERS)}, "workers": {"hosts": {}}}).encode()
OK, FAILED, KILLED = Outcome(0), Outcome(2), Outcome(-9)


def pki(name):
    return {"pki/encryption/keys.json": json.dumps([{"name": name, "secret": name}]).encode()} if name else {}


def backup(snapshot, archive):
    vault = VaultLib([("default", VaultSecret(keys.PASSPHRASE.encode()))]).encrypt(
        _archive.pack(pki(archive), below="")
    )
    return {"snapshots/1.db": f"k8s:enc:secretbox:v1:{snapshot}:".encode(), "state/1.vault": vault}


def seen(*of_masters, folder="", remote=None, recorded=0):
    """Masters with these encryption keys, or all with the same one."""
    records = json.dumps({"backup": {"time": recorded, "keys": True}})
    hosts = {
        name: Host(
            {view.ENCRYPTION: json.dumps({"name": key, "secret": key}), view.RECORDS: records}, state=key, is_ready=True
        )
        for name, key in zip(MASTERS, of_masters * 3)
    }
    return View(hosts, {"anna": {view.INVENTORY: INVENTORY, **pki(folder)}}, remote or {})


def with_runc(version):
    state = seen("old")
    return dataclasses.replace(
        state, hosts={**state.hosts, "m1": dataclasses.replace(state.hosts["m1"], versions={"runc": version})}
    )


def outage(down, taken):
    return Outcome(0, outages=(Outage("etcd", frozenset(down), frozenset(taken)),))


ROTATION = ("rotate_keys", OK, seen("new"))
ROLLED_BACK = Outcome(2, interim_hosts=(("m1", seen("old").hosts["m1"]),))
GOOD = ("backup", OK, seen("old", remote=backup("old", "old"), recorded=1))
M2_OUT = ("maintenance maintenance_take_out=m2", OK, seen("old"))
HISTORIES = {
    "dropped key returns": ([ROTATION, ("site", OK, seen("old"))], [1]),
    "dropped key returns until a rollback": ([ROTATION, ("site", ROLLED_BACK, seen("new"))], [1]),
    "restore brings it back unasked": ([ROTATION, ("restore", OK, seen("old"))], [1]),
    "restore is told to bring it back": ([ROTATION, ("restore restore_older_keys=true", OK, seen("old"))], []),
    "masters differ": ([("site --limit=m3", OK, seen("old", "old", "new"))], [2]),
    "masters differ in a rotation": ([("rotate_keys", KILLED, seen("old", "old", "new"))], []),
    "second voter goes down": ([("site", outage(["m1", "m2"], ["m1"]), seen("old"))], [3]),
    "the other voter leaves": ([("remove remove_members=m2", outage(["m1", "m2"], ["m1"]), seen("old"))], []),
    "backup has other keys": ([("backup", OK, seen("old", remote=backup("old", "other"), recorded=1))], [4]),
    "good backup does not restore": ([GOOD, ("restore restore_snapshot=latest", FAILED, GOOD[2])], [4]),
    "folder loses the key": (
        [("status", OK, seen("old", folder="old")), ("site", OK, seen("old", folder="other"))],
        [5],
    ),
    "status passes without pki": ([("status", OK, seen("old"))], [6]),
    "refused run changes a host": ([("site", FAILED, seen("new"))], [6]),
    "preview changes the remote": ([("site --check", OK, seen("old", remote=backup("old", "old")))], [6]),
    "killed run does not finish": ([("site killed=m1:1", KILLED, seen("old")), ("site", FAILED, seen("old"))], [7]),
    "member stops while another is out": ([M2_OUT, ("site", outage(["m1"], ["m1"]), seen("old"))], [12]),
    "second master is taken out": ([M2_OUT, ("maintenance maintenance_take_out=m3", OK, seen("old"))], [12]),
    "member stops after the other is back": (
        [
            M2_OUT,
            ("maintenance maintenance_bring_back=m2", OK, seen("old")),
            ("site", outage(["m1"], ["m1"]), seen("old")),
        ],
        [],
    ),
    "site changes a version": ([("upgrade", OK, with_runc("1")), ("site", OK, with_runc("2"))], [13]),
    "upgrade changes a version": ([("site", OK, with_runc("1")), ("upgrade", OK, with_runc("2"))], []),
    "worker starts after a drain": ([("upgrade", Outcome(0, late_room=("w2 has started",)), seen("old"))], [14]),
    "removed host is not banned": ([("remove remove_hosts=m3", OK, seen("old"))], [15]),
    "reset host is not banned": ([("reset --limit=m3", OK, seen("old"))], [15]),
    "another command is refused": ([("site killed=m1:1", KILLED, seen("old")), ("upgrade", FAILED, seen("old"))], []),
}


@pytest.mark.parametrize(("history", "broken"), HISTORIES.values(), ids=HISTORIES)
def test_last_step_breaks(history, broken):
    oracle, before = Oracle(steps.Setup(3, remote=True)), seen("old")
    for text, outcome, after in [("site", OK, before), *history]:
        found, before = oracle.judge(steps.step(f"anna: {text}"), outcome, before, after), after
    assert sorted({one.invariant for one in found}) == broken


def test_run_without_changes_is_not_its_own_judge():
    state = seen("old")
    assert str(Oracle.preview_after(steps.step("anna: site"), OK, state, state)) == "anna: site --check"


@pytest.mark.parametrize(
    ("outcome", "is_broken"), [(OK, False), (FAILED, True), (Outcome(0, "m1 : ok=9 changed=1"), True)]
)
def test_preview_after_a_run_has_to_be_empty(outcome, is_broken):
    state = seen("old")
    preview = Oracle.preview_after(steps.step("anna: upgrade --limit=m1"), OK, state, state)
    assert str(preview) == "anna: site --check --limit=m1"
    assert bool(Oracle.judge_preview(preview, outcome, state, state)) == is_broken
