"""The remote, with the real rclone and a folder. The scenario upkeep has an S3 server."""

from __future__ import annotations

import dataclasses
import json
import os
import shutil
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import LEAVING, Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import (
    _expressions,
    _reader,
    _value_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive, _snapshot_keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files, _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _remote_state, _state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote._client import StorageError
from tests.bench.played.cluster import ROOT, Cluster
from tests.stored_snapshots import get_name

PASSPHRASE = "only a test of passphrases"
OWNER = {"name": "kubernetes", "masters": ["192.0.2.1", "192.0.2.2"]}
KEY, RECORD, PINS = "pki/etcd/ca.key", "etcd_replaced.txt", "artifacts.lock.txt"
PIN = f"{'0' * 64}  "
OLDER, NEWER = (f"m{number} replaced by s1 at 2026-11-21T12:00:00Z\n" for number in (1, 2))


@pytest.fixture
def store(tmp_path):
    (folder := tmp_path / "store").mkdir()
    return folder


def control_node(store, name, files=(), **changes):
    (folder := store.with_name(name)).mkdir()
    state = dataclasses.replace(
        _state.State(folder, folder / "pki", _client.BackupStorage(str(store)), PASSPHRASE, OWNER), **changes
    )
    return edit(state, dict(files))


def edit(state, files):
    for name, text in files.items():
        (state.directory / name).parent.mkdir(parents=True, exist_ok=True)
        (state.directory / name).write_text(text)
    return state


def fetch(state, *, take_over=False):
    _names, warnings = dataclasses.replace(state, take_over=take_over).fetch()
    return warnings


def content(state):
    files = _archive.read_directory(str(state.directory)).items()
    return {
        name: _revision.REVISION_COMMENT.sub("", data.decode())
        for name, data in files
        if not name.startswith(_state.REPLACED_DIRECTORY)
    }


@pytest.fixture
def anna(store):
    state = control_node(
        store,
        "anna",
        {KEY: "first key", "pki/etcd/next/key": "next", "pki/etcd/sign": "", RECORD: OLDER, PINS: f"{PIN}a\n"},
    )
    fetch(state)
    state.send()
    return state


def test_empty_folder_gets_all_and_follows_changes(store, anna):
    bert = control_node(store, "bert")
    assert (fetch(bert), content(bert), bert.list_changes()) == ([], content(anna), [])
    assert [(bert.directory / name).stat().st_mode & 0o777 for name in (KEY, "pki/etcd", "pki/etcd/sign")] == [
        0o600,
        0o700,
        0o700,
    ]
    shutil.rmtree(anna.pki / "etcd/next")
    edit(anna, {KEY: "second key"}).send()
    _files.write(str(bert.directory), RECORD, NEWER)
    with pytest.raises(StorageError, match="Another run has changed"):
        bert.send()
    fetch(bert)
    assert (content(bert), bert.list_changes()) == ({**content(anna), RECORD: NEWER}, [RECORD])
    assert not (bert.pki / "etcd/next").exists()
    assert [path.read_bytes()[:15] for path in store.rglob("*.*")] == [b"$ANSIBLE_VAULT;"] * 2


def test_stale_checkout_undoes_no_record_and_keeps_its_pins(store, anna):
    bert = control_node(store, "bert", {RECORD: (anna.directory / RECORD).read_text(), PINS: f"{PIN}b\n"})
    _files.write(str(anna.directory), RECORD, NEWER)
    anna.send()
    assert fetch(bert) == []
    assert content(bert) == {**content(anna), PINS: f"{PIN}a\n{PIN}b\n"}


def test_runs_side_by_side_both_send_their_pins(store, anna):
    fetch(bert := control_node(store, "bert"))
    for state in (anna, bert):
        _files.write(str(state.directory), PINS, f"{PIN}a\n{PIN}{state.directory.name}\n")
        state.send()
    fetch(anna)
    assert content(anna)[PINS] == f"{PIN}a\n{PIN}anna\n{PIN}bert\n"


@pytest.mark.usefixtures("anna")
@pytest.mark.parametrize(
    ("files", "changes", "cause"),
    [
        ({KEY: "other key"}, {}, "differs from the CAs and keys"),
        ({}, {"passphrase": "another long passphrase"}, "passphrase is wrong"),
        ({}, {"owner": {**OWNER, "masters": ["192.0.2.9"]}}, "belongs to the cluster"),
        ({}, {"owner": {**OWNER, "name": "staging"}}, "belongs to the cluster"),
        ({}, {"storage": _client.BackupStorage("/no/such/folder")}, "does not exist"),
        ({}, {"storage": _client.BackupStorage("bucket/folder")}, "has to be an absolute path"),
    ],
)
def test_refusal_leaves_the_folder_as_it_is(store, files, changes, cause):
    bert = control_node(store, "bert", files, **changes)
    with pytest.raises(StorageError, match=cause):
        fetch(bert)
    assert content(bert) == files


def test_other_masters_can_take_over(store, anna):
    bert = control_node(store, "bert", owner={**OWNER, "masters": ["192.0.2.9"]})
    fetch(bert, take_over=True)
    assert bert.list_changes() == [_state.OWNER_FILE]
    bert.send()
    with pytest.raises(StorageError, match="belongs to the cluster"):
        fetch(anna)


def test_master_that_leaves_opens_the_remote_for_the_last_time(store, anna):
    old, new = OWNER["masters"][0], "192.0.2.9"
    values = {name: {"pki_archive_passphrase": PASSPHRASE} for name in (old, new)}
    defaults = {
        name: _expressions.load_declared_variables().get_default(name)
        for name in _expressions.load_declared_variables().specs
    } | {"cluster_remote": str(store)}

    def run_with(**groups):
        settings = _value_checks.InventorySettings(values, values, _expressions.load_declared_variables())
        read = _reader.ParsedInventory(Inventory(groups, values, {}, defaults), settings, {}, {}, [], [], [])
        remote, _warnings, problems = _remote_state.fetch(read, directory=str(anna.directory))
        assert not problems
        return dataclasses.replace(anna, owner=remote["owner"])

    run_with(masters=[old, new], **{LEAVING: [old]}).send()
    assert run_with(masters=[new]).list_changes() == []


def test_archive_without_the_passphrase_is_refused(store, anna):
    (store / "state/000002-20260101T000000Z-00.vault").write_bytes(_archive.pack({KEY: b"forged"}, below=""))
    with pytest.raises(StorageError, match="not encrypted"):
        fetch(anna)


def test_remote_that_has_lost_an_archive_gets_it_again_only_on_request(store, anna):
    (store / edit(anna, {KEY: "second key"}).send()).unlink()
    for attempt in (anna.fetch, anna.send):
        with pytest.raises(StorageError, match="no longer has state/000002"):
            attempt()
    fetch(anna, take_over=True)
    assert (content(anna)[KEY], anna.list_changes()) == ("second key", ["pki"])


def snapshot_task(store, *options, prefix=(), **arguments):
    task = {
        "quorate.kubernetes.step": {"run": "_state/_remote/_remote_snapshot_step.py", "remote": str(store), **arguments}
    }
    (play := store.with_name("play.yml")).write_text(
        json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}])
    )
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections")}
    command = [*prefix, "ansible-playbook", play, *options]
    return subprocess.run(
        command, stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment, check=False
    )


def test_remote_that_lists_but_returns_nothing_counts_as_down(anna, tmp_path, monkeypatch):
    (program := tmp_path / "rclone").write_text(f'#!/bin/sh\n[ "$1" != cat ] && exec {shutil.which("rclone")} "$@"\n')
    program.chmod(0o700)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(_client.Unavailable, match="'rclone cat' has failed"):
        fetch(anna)
    assert anna.is_known()


def test_snapshots_are_kept_until_a_new_one_is_stored(store, tmp_path):
    names = [f"2026010{day}T000000Z.db" for day in (1, 2, 3)]
    (store / "snapshots").mkdir()
    for name in (*names[:2], "notes.txt"):
        (store / "snapshots" / name).write_text("older")
    (pki := tmp_path / "pki/encryption").mkdir(parents=True)
    _snapshot_keys.add_generation(str(pki.parent), "")
    (new := tmp_path / names[2]).write_bytes(os.urandom(2**23))
    arguments = {"path": str(new), "pki_directory": str(pki.parent), "keep": 2}
    before = sorted(store.rglob("*"))
    assert "changed=1" in snapshot_task(store, "--check", **arguments).stdout
    # As if the disk were full.
    full = snapshot_task(store, prefix=("prlimit", f"--fsize={2**22}"), **arguments)
    assert "is only on the control node" in full.stdout
    assert sorted(store.rglob("*")) == before
    assert snapshot_task(store, **arguments).returncode == 0
    assert sorted(map(get_name, os.listdir(store / "snapshots"))) == [*names[1:], "notes.txt"]
    assert "changed=0" in snapshot_task(store, **arguments).stdout


@pytest.mark.long
def test_runs_in_empty_folders(store, tmp_path):
    cluster = Cluster(tmp_path / "played", masters=1)
    cluster.add_workers(1)
    cluster.variables.update(cluster_remote=str(store), pki_archive_passphrase=PASSPHRASE)

    def in_empty_folder(*arguments):
        shutil.rmtree(cluster.inventory)
        cluster.inventory.mkdir()
        return cluster.playbook(*arguments)

    # The first run fails after it has made the CAs.
    cluster.change("m1", fails=["components"])
    assert in_empty_folder("site").code == 2
    cluster.change("m1", fails=[])
    run = in_empty_folder("site").ok()
    assert "certificates" not in {module for _name, module, _arguments in run.calls}
    run = cluster.playbook("reset", "--extra-vars=reset_confirmed=true reset_delete_pki=true")
    assert (run.code, "would fetch the same CAs from the backup storage" in run.output) == (2, True), run.output
    lost = (cluster.inventory / "pki/encryption/keys.json").read_bytes()
    (cluster.inventory / "pki/encryption/keys.json").unlink()
    archives = sorted(store.rglob("*"))
    cluster.playbook("site").ok()
    assert ((cluster.inventory / "pki/encryption/keys.json").read_bytes(), sorted(store.rglob("*"))) == (lost, archives)
    store.rename(store.with_name("away"))
    assert "the backup storage cannot be read" in cluster.playbook("status").output
    run = in_empty_folder("site")
    assert (run.code, run.calls, (cluster.inventory / "pki").exists()) == (2, [], False)
