"""The steps restore_source and drill judge a snapshot alike, and a restore converts it once."""

from __future__ import annotations

import dataclasses
import itertools
import json
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _arguments
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _encryption,
    _objects,
    _progress,
    _restore_source_step,
    _secretbox,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._drill import _drill_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _rotation,
)
from tests import snapshots, tasks

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256")
PASSPHRASE = "passphrase of the archives"
SECRET = snapshots.stored_object({"password": "a"}, kind="Opaque")
INTACT, DAMAGED = "/registry/secrets/shop/intact", "/registry/secrets/shop/broken"


@dataclasses.dataclass
class ControlNode:
    directory: Path
    store: _authority.AuthorityStore
    display: mock.Mock = dataclasses.field(default_factory=mock.Mock)
    emulated: str = ""

    @property
    def key(self):
        return self.store.read_encryption_keys()[0]

    @property
    def secret(self):
        return snapshots.encrypted(SECRET, self.key)

    def back_up(self, values):
        snapshots.write(self.directory / "20260101T000000Z.db", values)
        archive = _archive.create_archive(_archive.read_directory(self.store.directory), PASSPHRASE)
        (self.directory / "20260101T000000Z.pki.vault").write_bytes(archive)

    def rotate(self):
        rotation = _rotation.Rotation(self.store, SETTINGS)
        for stage in _rotation.STAGES:
            rotation.carry_out(["encryption"], stage)
        rotation.end(["encryption"])

    def run(self, step, *, check_mode=False, **options):
        arguments = dict.fromkeys(("archive_directory", "snapshot_directory"), str(self.directory))
        arguments.update(snapshot="latest", pki_directory=self.store.directory, archive_passphrase=PASSPHRASE)
        topology = {
            "directory": str(self.directory),
            "remote": {},
            "versions": {"kubernetes": "1.36.4"},
            "trial": {"emulated": self.emulated},
            "network": {"pods": ["10.244.0.0/16"], "services": ["10.96.0.0/16"]},
            "pools": {"web": {"token_version": 1}},
        }
        task = tasks.create_task({"cluster_topology": topology}, check_mode=check_mode)
        task.display = self.display
        return tasks.call_step(step, task, **{**arguments, **options})

    def restore(self, **options):
        """Return the values that the members get, and the notes."""
        result = self.run(_restore_source_step, state="prepared", **options)
        values = {value.path: value.content for value in _snapshot.read_values(Path(result["path"]))}
        return values, " ".join(result["notes"])

    def get_refusal(self, **options):
        """Return the reason for which both a restore and a drill fail."""
        with pytest.raises(_base.Refused) as refusal:
            self.run(_restore_source_step, **options)
        reason = str(refusal.value).removeprefix("Nothing was changed. ")
        result = self.run(_drill_step)
        assert result["failed"]
        assert reason in result["msg"]
        return reason


@pytest.fixture
def node(tmp_path, monkeypatch):
    def add_defaults(arguments, specification):
        return {name: arguments.get(name, option.get("default")) for name, option in specification.items()}

    (tmp_path / "run").mkdir()
    monkeypatch.setattr(_run_folder, "path", (tmp_path / "run").joinpath)
    monkeypatch.setattr(_arguments, "validate", add_defaults)
    store = _authority.AuthorityStore(str(tmp_path / "pki"))
    _authority_apply.AuthorityMaker(store, SETTINGS).carry_out()
    return ControlNode(tmp_path, store)


@pytest.mark.parametrize(
    ("path", "content", "words"),
    [
        ("secrets/a/b", snapshots.encrypted(SECRET, _authority_apply.create_encryption_key()), "restore_lost_keys"),
        ("secrets/a/b", b"k8s:enc:kms:v2:vault:...", "encryption-provider-config"),
        ("minions/w1", snapshots.with_networks(_objects.POD_CIDRS_FIELD, "10.1.1.0/24"), "10.1.1.0/24"),
        (
            "configmaps/kube-system/quorate-pool-approver",
            snapshots.stored_object({"settings.json": json.dumps({"pools": {"web": {"token_version": 2}}})}),
            "restore_older_keys",
        ),
    ],
    ids=["lost key", "other provider", "other network", "older checkout"],
)
def test_drill_fails_where_a_restore_does_and_none_of_it_counts_as_damage(node, path, content, words):
    node.back_up({INTACT: node.secret, f"/registry/{path}": content})
    assert words in node.get_refusal(skip_damaged=True)


@pytest.mark.parametrize(
    ("kubelet", "warns"),
    [(b"v1.37.0", True), (b"v2.0.0", True), (b"v1.36.9", False), (b"v1.35.1", False), (b"", False), (b"\xff", False)],
)
def test_snapshot_of_a_newer_minor_version_gets_a_warning(node, kubelet, warns):
    stored = {"/registry/minions/m1": snapshots.node_with_version(kubelet)}
    node.back_up(stored)
    values, notes = node.restore()
    assert values == stored
    assert ("m1" in notes, node.display.warning.called) == (warns, warns)


def test_record_of_a_trial_refuses_a_snapshot_of_the_completed_upgrade(node):
    node.emulated = "1.36"
    node.back_up({"/registry/minions/m1": snapshots.node_with_version(b"v1.37.0")})
    assert "cluster_versions.txt" in node.get_refusal()


def test_record_of_a_trial_accepts_a_snapshot_of_the_trial(node):
    node.emulated = "1.36"
    stored = {"/registry/minions/m1": snapshots.node_with_version(b"v1.36.4")}
    node.back_up(stored)
    assert node.restore()[0] == stored


@pytest.mark.parametrize(
    "damage",
    [
        pytest.param(lambda value: value + b"x", id="longer"),
        pytest.param(lambda value: value[:-40], id="cut off, so that it is the sample"),
        pytest.param(lambda value: b"x" + value[1:], id="prefix"),
        pytest.param(lambda _value: SECRET[:-3], id="not encrypted"),
    ],
)
def test_damaged_secret_is_named_and_the_rest_can_be_restored(node, damage):
    node.back_up({DAMAGED: damage(node.secret), INTACT: node.secret})
    node.rotate()
    reason = node.get_refusal()
    assert "shop/broken" in reason
    assert "restore_skip_damaged=true" in reason
    assert "restore_lost_keys" not in reason
    values, notes = node.restore(skip_damaged=True)
    assert values == {INTACT: node.secret}
    assert "shop/broken" in notes


def test_intact_secret_survives_if_all_samples_of_a_former_key_are_damaged(node):
    damaged = {f"{DAMAGED}-{number:02}": node.secret[:-1] for number in range(30)}
    node.back_up({**damaged, INTACT: node.secret})
    node.rotate()
    values, notes = node.restore(skip_damaged=True)
    assert values == {INTACT: node.secret}
    assert all(path.removeprefix("/registry/") in notes for path in damaged)


def test_lost_keys_also_leaves_out_a_damaged_secret_as_in_earlier_releases(node):
    node.back_up({DAMAGED: node.secret[:-1], INTACT: node.secret})
    assert node.restore(lost_keys=[node.key["name"]])[0] == {INTACT: node.secret}


def test_key_that_decrypts_nothing_may_be_the_wrong_one(node):
    node.back_up({DAMAGED: node.secret[:-1]})
    reason = node.get_refusal(skip_damaged=True)
    for words in ("shop/broken", "damaged", "same name", f"restore_lost_keys={node.key['name']}"):
        assert words in reason


def test_confirmed_restore_converts_each_secret_once(node):
    paths = [f"{INTACT}-{number}" for number in range(20)]
    node.back_up(dict.fromkeys(paths, node.secret))
    node.rotate()
    with (
        mock.patch.object(_secretbox, "unseal", wraps=_secretbox.unseal) as unseal,
        mock.patch.object(_secretbox, "seal", wraps=_secretbox.seal) as seal,
    ):
        node.run(_restore_source_step, confirmed=True)
        values, _notes = node.restore()
    # One more identifies the key.
    assert (unseal.call_count, seal.call_count) == (21, 20)
    assert values == dict.fromkeys(paths, node.secret)


@pytest.mark.parametrize("options", [{}, {"confirmed": True, "check_mode": True}], ids=["unconfirmed", "check mode"])
def test_preview_encrypts_nothing_and_predicts_the_notes(node, options):
    node.back_up({INTACT: node.secret})
    node.rotate()
    with mock.patch.object(_encryption, "encrypt", side_effect=AssertionError):
        preview = node.run(_restore_source_step, **options)
    assert preview["path"] == preview["snapshot"]
    assert node.restore() == ({INTACT: node.secret}, " ".join(preview["notes"]))


def test_copy_is_not_reused_for_other_keys_or_another_snapshot(node):
    node.back_up({INTACT: SECRET})
    node.run(_restore_source_step, confirmed=True)
    node.rotate()
    assert node.restore()[0] == {INTACT: node.secret}
    node.back_up({f"{INTACT}-new": SECRET})
    assert node.restore()[0] == {f"{INTACT}-new": node.secret}


def test_long_passes_print_their_progress(node, monkeypatch):
    node.back_up({f"{INTACT}-{number}": node.secret for number in range(4)})
    clock = itertools.count(step=_progress.INTERVAL_SECONDS / 2)
    monkeypatch.setattr(_progress, "time", SimpleNamespace(monotonic=lambda: next(clock)))
    node.restore()
    percentages = [call.args[0].rpartition(": ")[2] for call in node.display.display.call_args_list]
    assert percentages == ["50 %", "100 %", "50 %", "100 %"]


def test_snapshot_has_the_time_of_its_data_and_not_that_of_its_file(node):
    node.back_up({INTACT: node.secret, "/registry/leases/kube-system/kube-scheduler": snapshots.lease(1_700_000_000)})
    assert node.run(_restore_source_step)["modified"] == "2023-11-14T22:13:20Z"
