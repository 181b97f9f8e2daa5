"""What restore says about a snapshot before it changes anything. No host is contacted."""

from __future__ import annotations

import datetime
import json
import re
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _objects
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _rotation,
)
from tests import snapshots
from tests.unit.playbooks.test_control_node_files import role, run

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
SECRET = "/registry/secrets/shop/password"
PASSPHRASE = "passphrase of the archives"


@pytest.fixture
def store(tmp_path):
    found = _authority.AuthorityStore(str(tmp_path / "prod/pki"))
    _authority_apply.AuthorityMaker(found, SETTINGS).carry_out()
    (tmp_path / "prod/snapshots").mkdir()
    return found


def rotate(store):
    rotation = _rotation.Rotation(store, SETTINGS)
    for stage in _rotation.STAGES:
        rotation.carry_out(["encryption"], stage)
    rotation.end(["encryption"])


def backup(store, day, values=None):
    """Returns the name of the key that encrypts."""
    key, folder = store.read_encryption_keys()[0], Path(store.directory).with_name("snapshots")
    snapshots.write(
        folder / f"2026010{day}T000000Z.db", {SECRET: snapshots.encrypted(b"secret", key), **(values or {})}
    )
    (folder / f"2026010{day}T000001Z.pki.vault").write_bytes(
        _archive.create_archive(_archive.read_directory(store.directory), PASSPHRASE)
    )
    return key["name"]


def preflight(tmp_path, *options, **variables):
    before = _archive.read_directory(str(tmp_path / "prod/pki"))
    given = json.dumps({"restore_snapshot": "latest", "restore_confirmed": "kubernetes", **variables})
    result = run(
        tmp_path / "prod/hosts.yml", {**role("restore", "preflight"), "run_once": True}, options=[*options, "-e", given]
    )
    assert _archive.read_directory(str(tmp_path / "prod/pki")) == before
    return result


def test_question_names_the_latest_snapshot_and_where_its_key_is(store, tmp_path):
    backup(store, 1)
    rotate(store)
    name = backup(store, 2)
    rotate(store)
    rotate(store)
    code, output = preflight(tmp_path, restore_confirmed="")
    assert code
    for words in (
        "20260102T000000Z.db",
        f"The key {name} of the snapshot is in {store.directory}.",
        "-e restore_confirmed=kubernetes",
    ):
        assert words in output


@pytest.mark.long
def test_confirmation_counts_only_for_the_content_of_the_preview(store, tmp_path):
    backup(store, 1)
    _code, output = preflight(tmp_path, restore_confirmed="")
    sha256 = re.search(r"-e restore_sha256=(\w{64})", output)[1]
    assert preflight(tmp_path, restore_sha256=sha256)[0] == 0

    backup(store, 1, {"/registry/configmaps/shop/forged": b"planted"})
    code, output = preflight(tmp_path, restore_snapshot="snapshots/20260101T000000Z.db")
    assert (code, f"and not {sha256}" in output) == (2, True), output
    # Another control node knows nothing of the preview.
    (tmp_path / "prod/.quorate-preview.json").unlink()
    code, output = preflight(tmp_path, restore_sha256=sha256)
    assert (code, f"and not {sha256}" in output) == (2, True), output


@pytest.mark.long
def test_key_that_pki_has_lost_comes_from_an_archive_or_is_given_up(store, tmp_path):
    name = backup(store, 1)
    rotate(store)
    (tmp_path / "prod/pki" / _authority.FORMER_ENCRYPTION_KEYS).unlink()
    code, output = preflight(tmp_path, pki_archive_passphrase=PASSPHRASE)
    assert (code, "20260101T000001Z.pki.vault" in output) == (0, True), output
    code, output = preflight(tmp_path, "--check", restore_lost_keys="key-other")
    assert code
    for words in (
        "Nothing was changed",
        "secrets/shop/password",
        "20260101T000001Z.pki.vault cannot be read",
        f"-e restore_lost_keys={name}",
    ):
        assert words in output
    code, output = preflight(tmp_path, restore_lost_keys=f"key-other,{name}")
    assert (code, "LOST FOR GOOD" in output) == (0, True), output


@pytest.mark.long
def test_checkout_that_is_older_than_the_snapshot_is_refused_without_any_running_master(store, tmp_path):
    shutil.copytree(store.directory, tmp_path / "stale")
    rotate(store)
    tomorrow = datetime.datetime.now(tz=datetime.UTC) + datetime.timedelta(days=1)
    newer = _x509.make_authority("tomorrow", _x509.make_key("ecdsa-p256"), days=30, now=tomorrow)
    objects = {
        "kube-root-ca.crt": {"ca.crt": _x509.dump_bundle([newer])},
        "quorate-pool-approver": {"settings.json": json.dumps({"pools": {"web": {"token_version": 2}}})},
    }
    name = backup(
        store,
        1,
        {f"/registry/configmaps/kube-system/{name}": snapshots.stored_object(data) for name, data in objects.items()},
    )
    shutil.rmtree(store.directory)
    (tmp_path / "stale").rename(store.directory)
    variables = {
        "pki_archive_passphrase": PASSPHRASE,
        "cluster_pools": {"web": {"network": "10.0.1.0/24", "maximum": 5}},
    }
    for allowed in (False, True):
        code, output = preflight(tmp_path, restore_older_keys=allowed, **variables)
        assert (code == 0) == allowed, output
        for words in (f"lacks the newer key {name}", "lacks the newer CA", "token_version 1 in the inventory, but 2"):
            assert words in output


def test_snapshot_with_other_networks_is_refused(store, tmp_path):
    backup(store, 1, {"/registry/minions/w1": snapshots.with_networks(_objects.POD_CIDRS_FIELD, "10.128.1.0/24")})
    code, output = preflight(tmp_path)
    assert (code, "Nothing was changed" in output, "10.128.1.0/24" in output) == (2, True, True), output


@pytest.mark.long
def test_damaged_secret_is_left_out_on_request(store, tmp_path):
    damaged = snapshots.encrypted(b"secret", store.read_encryption_keys()[0])[:-1]
    backup(store, 1, {"/registry/secrets/shop/broken": damaged})
    code, output = preflight(tmp_path, "-e", "restore_skip_damaged=true")
    assert (code, "secrets/shop/broken" in output) == (0, True), output
