"""The copy of pki that masters keep. tests/unit/simulation/test_team.py shows who fetches it."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _cipher
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _generations,
    _key_copy,
    _key_sources,
    _passphrases,
)

PASSPHRASE = "the passphrase of the team"


class Sources(_key_sources.KeySources):
    def __init__(self, **settings):
        self.settings = {"pki_copy_on_masters": True, "pki_archive_passphrase": PASSPHRASE, **settings}

    def read_setting(self, name):
        return self.settings.get(name)


@pytest.fixture
def pki(tmp_path, tmp_path_factory, monkeypatch):
    monkeypatch.setattr(_run_folder, "path", tmp_path_factory.mktemp("run").joinpath)
    monkeypatch.setattr(_cipher, "SCRYPT_COST", 2)
    for name in _generations.find_missing_files({}):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(f"content of {name}")
    return str(tmp_path)


def update(pki, stored=None, *, change="", renews=False, **settings):
    stored = stored or _key_copy.create_empty()
    return _key_copy.update(stored, Sources(**settings), pki=pki, passphrase_change=change, renews=renews)


def test_only_the_passphrase_opens_it_and_nobody_can_alter_it(pki):
    (copy,) = _key_copy.find_in_document(json.dumps({"key_copy": update(pki)}))
    assert _key_copy.decrypt(copy, ["another one", PASSPHRASE]) == _archive.read_directory(pki)
    assert _key_copy.decrypt(copy, ["another one"]) is None
    altered = {**copy, "content": copy["content"][:40] + copy["content"][40:].swapcase()}
    assert _key_copy.decrypt(altered, [PASSPHRASE]) is None


def test_only_a_backup_encrypts_the_same_files_again(pki):
    stored = update(pki)
    assert update(pki, stored, pki_archive_passphrase="a forgotten one is replaced") == stored
    renewed = update(pki, stored, renews=True, pki_archive_passphrase="a forgotten one is replaced")
    assert _key_copy.decrypt(renewed, ["a forgotten one is replaced"])


@pytest.mark.parametrize("settings", [{"pki_copy_on_masters": False}, {"cluster_remote": "bucket/production"}])
def test_copy_is_removed_if_it_is_not_wanted(pki, settings):
    assert update(pki, update(pki), **settings) == _key_copy.create_empty(2)


def test_keys_in_git_get_no_copy(pki):
    for words in (["init"], ["add", "."]):
        subprocess.run(["git", *words], cwd=pki, check=True, capture_output=True)
    assert not update(pki)["content"]


@pytest.mark.parametrize("passphrase", ["", "short", " " * 20])
def test_weak_passphrase_encrypts_nothing(pki, passphrase):
    assert not update(pki, pki_archive_passphrase=passphrase)["content"]


def test_retired_passphrase_encrypts_nothing_whether_pki_knows_that_or_not(pki):
    assert not update(pki, change="of a colleague")["content"]
    change = _passphrases.PassphraseChange(pki_passphrase="", archive_passphrase="new", former=[PASSPHRASE])
    for name, content in change.convert_pki({}).items():
        Path(pki, name).write_bytes(content)
    assert not update(pki)["content"]


def test_incomplete_pki_replaces_no_copy(pki):
    stored = update(pki)
    Path(pki, "etcd/ca.key").unlink()
    assert update(pki, stored, renews=True) == stored


@pytest.mark.parametrize(
    "text",
    [
        "",
        "[]",
        '{"key_copy": 1}',
        '{"key_copy": {"number": 1e999, "salt": "a", "content": "b"}}',
        '{"key_copy": {"number": 1, "salt": "\\ud800", "content": "b"}}',
    ],
)
def test_damaged_document_has_no_copy(text):
    assert _key_copy.find_in_document(text) == []
