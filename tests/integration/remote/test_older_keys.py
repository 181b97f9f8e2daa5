"""Older keys become the newest on a remote only on purpose. The tests use real keys, the real rclone and a folder."""

from __future__ import annotations

import dataclasses
import functools
import json
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote._client import StorageError
from tests import keys

PASSPHRASE = "only a test of passphrases"
OWNER = {"name": "kubernetes", "masters": ["192.0.2.1"]}
COPY = "state/000009-20260101T000000Z-cc.vault"

old = keys.made


@functools.cache
def new():
    return keys.rotated(old(), "kubernetes", "service_account", "encryption")


@pytest.fixture
def store(tmp_path):
    (tmp_path / "store/state").mkdir(parents=True)
    return tmp_path / "store"


def control_node(store, name, files=None):
    (folder := store.with_name(name)).mkdir()
    keys.write(folder / "pki", files or {})
    return _state.State(folder, folder / "pki", _client.BackupStorage(str(store)), PASSPHRASE, OWNER)


def send(state, files):
    keys.write(state.pki, files)
    return state.send()


def send_without_seal(store, *copies):
    """As the versions before the seal have done."""
    for files in copies:
        name = f"state/{len(list(store.rglob('*.vault'))) + 1:06}-20260101T000000Z-aa.vault"
        content = {**{f"pki/{path}": one for path, one in files.items()}, _state.OWNER_FILE: json.dumps(OWNER).encode()}
        (store / name).write_bytes(_vault.encrypt(_archive.pack(content, below=""), PASSPHRASE))


def fetch(state, **changes):
    return " ".join(dataclasses.replace(state, **changes).fetch()[1])


def pki(state):
    return _archive.read_directory(str(state.pki))


def replaced(state):
    return [
        _archive.open_archive(path.read_bytes(), PASSPHRASE)
        for path in (state.directory / _state.REPLACED_DIRECTORY).glob("*.vault")
    ]


@pytest.fixture
def anna(store):
    state = control_node(store, "anna")
    for files in (old(), new()):
        send(state, files)
    return state


@pytest.mark.parametrize("fault", ["checkout of Git", "deleted file"])
def test_worse_pki_beside_a_current_base_is_not_sent_but_replaced_and_kept(store, anna, fault):
    worse = old() if fault == "checkout of Git" else keys.without(new(), "etcd/ca.key")
    with pytest.raises(StorageError, match="is older"):
        send(anna, worse)
    assert "was replaced" in fetch(anna)
    assert (pki(anna), replaced(anna), anna.list_changes(), len(list(store.rglob("*.vault")))) == (
        new(),
        [worse],
        [],
        2,
    )
    assert (anna.directory / _state.REPLACED_DIRECTORY).stat().st_mode & 0o777 == 0o700


def test_older_pki_with_a_rotation_of_its_own_is_refused(anna):
    keys.write(anna.pki, mixed := keys.rotated(old(), "etcd"))
    with pytest.raises(StorageError, match="Move"):
        fetch(anna)
    assert pki(anna) == mixed


@pytest.mark.parametrize("has_seal", [True, False])
def test_copy_of_an_old_archive_replaces_nothing_and_is_covered_by_the_next_one(store, has_seal):
    anna = control_node(store, "anna")
    for files in (old(), new()):
        if has_seal:
            send(anna, files)
        else:
            send_without_seal(store, files)
    fetch(anna)
    shutil.copy(min(store.rglob("*.vault")), store / COPY)
    for state in (anna, bert := control_node(store, "bert")):
        assert (COPY in fetch(state), pki(state), state.list_changes()) == (True, new(), ["pki"])
    assert anna.send().startswith("state/000010")
    (store / COPY).unlink()
    assert (fetch(bert), pki(bert), bert.list_changes()) == ("", new(), [])


def test_restore_returns_to_older_keys_on_purpose_and_colleagues_follow(store, anna):
    fetch(bert := control_node(store, "bert"))
    keys.write(anna.pki, old())
    assert "kept for a restore" in fetch(anna, older_keys=True)
    # The restore is interrupted.
    assert ("kept for a restore" in fetch(anna), pki(anna), anna.read_newest_keys()) == (True, old(), new())
    anna.send()
    assert (fetch(anna), anna.is_older()) == ("", False)
    assert "on purpose" in fetch(bert)
    assert (pki(bert), replaced(bert)) == (old(), [new()])
    shutil.copy(sorted(store.rglob("*.vault"))[1], store / COPY)
    fetch(carl := control_node(store, "carl"))
    assert pki(carl) == old()


@pytest.mark.parametrize("used", [old, new])
def test_older_keys_without_a_seal_replace_nothing_until_a_backup_decides(store, used):
    send_without_seal(store, old(), new())
    fetch(anna := control_node(store, "anna"))
    send_without_seal(store, old())
    for state, files in ((anna, new()), (bert := control_node(store, "bert", old()), old())):
        fetch(state)
        assert (pki(state), state.list_changes()) == (files, ["pki"])
    with pytest.raises(StorageError, match="restore_older_keys"):
        fetch(carl := control_node(store, "carl"))
    fetch(dora := control_node(store, "dora"), older_keys=True)
    assert (pki(carl), pki(dora)) == ({}, old())
    (bert if used is old else anna).send()
    for state in (anna, carl):
        fetch(state)
        assert pki(state) == used()


def test_run_that_has_raced_with_a_rotation_does_not_undo_it(store, anna):
    (rotation := max(store.rglob("*.vault"))).rename(store / "aside")
    fetch(bert := control_node(store, "bert"))
    for _records in range(2):
        bert.send()
    (store / "aside").rename(rotation)
    fetch(anna)
    assert (pki(anna), anna.list_changes()) == (new(), ["pki"])


@pytest.mark.parametrize("files", [old, dict])
def test_interrupted_replacement_is_finished(store, anna, files, monkeypatch):
    bert, write = control_node(store, "bert", files()), _local.write_private

    def interrupted(path, content):
        if path.endswith("kubernetes/ca.key"):
            raise KeyboardInterrupt
        write(path, content)

    with monkeypatch.context() as patch:
        patch.setattr(_local, "write_private", interrupted)
        with pytest.raises(KeyboardInterrupt):
            fetch(bert)
    assert (pki(bert) in (files(), new()), bert.is_known()) == (False, False)
    fetch(bert)
    assert (pki(bert), bert.is_known(), old() in replaced(bert)) == (pki(anna), True, files is old)


def test_copy_with_the_last_number_is_an_error_and_hides_no_later_archive(store, anna):
    shutil.copy(min(store.rglob("*.vault")), store / COPY.replace("000009", "999999"))
    with pytest.raises(StorageError, match="No archive can be numbered after"):
        anna.send()
