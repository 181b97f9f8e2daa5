"""The encrypted snapshots of a backup storage, with the real rclone and a directory."""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _backups,
    _snapshot,
    _snapshot_files,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _snapshot_keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _snapshots, _state
from tests import snapshots, stored_snapshots
from tests.bench.played.cluster import Cluster
from tests.manual.reader import blocks, replace_all

PASSPHRASE = "only a test of passphrases"
OWNER = {"name": "kubernetes", "masters": ["192.0.2.1"]}
OLDER, NEWER, LATER = (f"snapshots/2026010{day}T000000Z.db" for day in (1, 2, 3))
UPLOAD = "members/m1/20260101T000000Z.db"
CONTENT = b"a value in a ConfigMap"


@pytest.fixture
def storage(tmp_path, monkeypatch):
    get_setting = _ansible.get_setting
    monkeypatch.setattr(
        _ansible, "get_setting", lambda name: str(tmp_path) if name == "DEFAULT_LOCAL_TMP" else get_setting(name)
    )
    (directory := tmp_path / "storage").mkdir()
    return directory


def control_node(storage, name):
    (directory := storage.with_name(name)).mkdir()
    return _state.State(
        directory, directory / "pki", _client.BackupStorage(str(storage)), PASSPHRASE, OWNER, pki_passphrase=PASSPHRASE
    )


@pytest.fixture
def anna(storage):
    state = control_node(storage, "anna")
    (state.pki / "encryption").mkdir(parents=True)
    (state.pki / "other").write_text("file")
    _snapshot_keys.add_generation(str(state.pki), PASSPHRASE)
    state.send()
    return state


def send(state, name):
    """Store a snapshot of several blocks, and return its plain content."""
    path = snapshots.write(state.directory / "new.db", {"/name": name.encode(), "/large": CONTENT * 10_000})
    _snapshots.SnapshotStore(state.storage, state.read_snapshot_keys()).upload(path, name)
    return path.read_bytes()


def find(state, name, **options):
    local = str(state.directory / "snapshots")
    locations = _backups.BackupLocations(
        str(state.directory), local, local, str(state.pki), state.storage, PASSPHRASE, PASSPHRASE
    )
    return locations.find_snapshot(name, **options)


def get_file(storage, name):
    [path] = storage.glob(f"{name}.*.bin")
    return path


@pytest.mark.usefixtures("each_rclone")
def test_only_the_passphrase_opens_a_snapshot(storage, anna, monkeypatch):
    monkeypatch.setenv("RCLONE_CRYPT_NO_DATA_ENCRYPTION", "true")
    plain = send(anna, OLDER)
    stored = get_file(storage, OLDER).read_bytes()
    [keys] = anna.read_snapshot_keys()
    assert CONTENT not in stored
    assert [stored_snapshots.decrypt(OLDER, stored, [key]) for key in (keys.backup, keys.members)] == [plain, None]
    bert = control_node(storage, "bert")
    bert.fetch()
    assert find(bert, "latest").read_bytes() == plain


@pytest.mark.usefixtures("each_rclone")
@pytest.mark.parametrize("change", ["replaced", "flipped", "shortened"])
def test_changed_snapshot_is_refused(storage, anna, change):
    older = send(anna, OLDER)
    send(anna, NEWER)
    path = get_file(storage, NEWER)
    content = path.read_bytes()
    changed = {
        "replaced": get_file(storage, OLDER).read_bytes(),
        "flipped": content[:-1] + bytes([content[-1] ^ 1]),
        "shortened": content[: 32 + 2 * stored_snapshots.BLOCK_BYTES],
    }
    path.write_bytes(changed[change])
    with pytest.raises(_snapshot.SnapshotError, match=f"{NEWER} .*Name another one"):
        find(anna, "latest")
    assert find(anna, OLDER).read_bytes() == older
    assert sorted(os.listdir(anna.directory / "snapshots")) == [".gitignore", os.path.basename(OLDER)]


def test_renamed_and_plain_files_are_not_the_latest(storage, anna):
    plain = send(anna, OLDER)
    real = get_file(storage, OLDER)
    shutil.copy(real, str(real).replace(OLDER, NEWER))
    planted = snapshots.write(storage / LATER, {"/planted": b"1"})
    assert find(anna, "latest").read_bytes() == plain
    with pytest.raises(_snapshot.SnapshotError, match=f"has no snapshot {NEWER}"):
        find(anna, NEWER)

    real.unlink()
    sha256 = _snapshot_files.read_facts(planted)["sha256"]
    with pytest.raises(_snapshot.SnapshotError, match=f"only by its name, such as {LATER}"):
        find(anna, "latest")
    for wrong in ("", "0" * 64):
        with pytest.raises(_snapshot.SnapshotError, match=f"is not encrypted.*restore_sha256={sha256}"):
            find(anna, LATER, sha256=wrong)
    assert find(anna, LATER, sha256=sha256).read_bytes() == planted.read_bytes()
    assert not (anna.directory / LATER).exists(), "it would pass for a snapshot of the control node"


def test_no_key_reaches_an_argument(anna, tmp_path, monkeypatch):
    (program := tmp_path / "rclone").write_text(
        f'#!/bin/sh\necho "$@" >>{tmp_path}/arguments\nexec {shutil.which("rclone")} "$@"\n'
    )
    program.chmod(0o700)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    send(anna, OLDER)
    find(anna, OLDER)
    [keys] = anna.read_snapshot_keys()
    encryption = anna.storage.with_encryption(keys.backup, salt=OLDER).encryption
    secrets = [keys.backup, encryption["RCLONE_CONFIG_QUORATE_CRYPT_PASSWORD"]]
    arguments = (tmp_path / "arguments").read_text()
    assert ("copyto" in arguments, [secret for secret in secrets if secret in arguments]) == (True, [])


@pytest.mark.parametrize("makes_new_keys", [False, True])
def test_lost_keys_return_from_the_storage(anna, makes_new_keys):
    plain = send(anna, OLDER)
    (anna.pki / _authority.SNAPSHOT_KEYS).unlink()
    (anna.directory / _state.BASE_FILE).unlink()
    if makes_new_keys:
        _snapshot_keys.add_generation(str(anna.pki), PASSPHRASE)
    anna.fetch()
    assert (len(anna.read_snapshot_keys()), anna.list_changes()) == ((2, ["pki"]) if makes_new_keys else (1, []))
    assert find(anna, "latest").read_bytes() == plain


@pytest.mark.usefixtures("each_rclone")
@pytest.mark.parametrize("name", [OLDER, UPLOAD])
def test_commands_of_the_manual_give_a_plain_snapshot(storage, anna, tmp_path, name):
    plain = send(anna, name)
    _snapshot_keys.add_generation(str(anna.pki), PASSPHRASE)
    archive = storage / anna.send()
    (directory := tmp_path / "empty").mkdir()
    for path in (archive, get_file(storage, name)):
        shutil.copy(path, directory)
    words = {"000012-20261121T120000Z-3fa9.vault": archive.name, "snapshots/20261121T120000Z.db": name}
    environment = {"PATH": os.environ["PATH"], "HOME": str(directory), "LC_ALL": "C.UTF-8"}
    for block in (*blocks("decrypt-archive"), *blocks("decrypt-keys"), *blocks("decrypt-snapshot")):
        command = ["sh", "-e", "-c", replace_all(block.text, words)]
        # Without a terminal, ansible-vault reads the passphrase from its input.
        options = {"input": f"{PASSPHRASE}\n", "start_new_session": True, "capture_output": True, "text": True}
        result = subprocess.run(command, cwd=directory, env=environment, check=False, **options)
        assert result.returncode == 0, result.stderr
    assert (directory / "snapshot.db").read_bytes() == plain


@pytest.mark.long
def test_former_administrator_is_locked_out_and_the_passphrase_still_restores(storage, tmp_path):
    cluster = Cluster(tmp_path / "played", masters=1)
    cluster.groups["workers"]["m1"] = {}
    del cluster.variables["etcd_snapshot_destination"]
    cluster.variables.update(cluster_remote=str(storage), pki_passphrase=PASSPHRASE)
    cluster.playbook("site").ok()
    former_keys = _snapshot_keys.read(str(cluster.inventory / "pki"), PASSPHRASE)
    assert former_keys[0].backup not in cluster.playbook("backup", "-vvv").ok().output

    cluster.variables.update(pki_passphrase="another test of passphrases", rotate_former_passphrases=[PASSPHRASE])
    cluster.playbook("rotate_passphrases").ok()
    del cluster.variables["rotate_former_passphrases"]
    cluster.playbook("rotate_all", "-e", "rotate_ignore_outdated_clients=true rotate_token_seconds=0").ok()
    first, second = stored_snapshots.list_names(storage)
    assert stored_snapshots.decrypt(second, get_file(storage, second).read_bytes(), former_keys[0][1:]) is None
    forged = snapshots.write(tmp_path / "forged.db", {"/planted": b"1"})
    _snapshots.SnapshotStore(_client.BackupStorage(str(storage)), former_keys).upload(
        forged, "snapshots/20990101T000000Z.db"
    )

    cluster.host("m1").empty()
    for wanted, expected in (("latest", second), (first, first)):
        shutil.rmtree(cluster.inventory)
        cluster.inventory.mkdir()
        run = cluster.playbook("restore", "-e", f"restore_snapshot={wanted} restore_confirmed=kubernetes").ok()
        assert list(cluster.inventory.glob("snapshots/*.db")) == [cluster.inventory / expected]
        assert "does not count as a backup" in " ".join(run.output.split())
