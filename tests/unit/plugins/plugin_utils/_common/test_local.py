"""Files on the control node mean the same however an editor, a shell or Git has saved them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _cache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import (
    _addresses,
    _expulsion,
    _maintenance,
    _replacement,
    _tokens,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _generations,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files, _pins, _revision
from tests import keys

DIGEST = "ab" * 32
RECORDS = {
    _revision.PINS: f"{DIGEST}  runc/1.3.4/amd64/runc\n",
    _addresses.FILE: "w1 has the address 192.0.2.1\n",
    _expulsion.FILE: "w1 expelled at 2026-11-21T12:00:00Z, its certificates end by 2099-11-21T12:00:00Z\n",
    _maintenance.FILE: "m2 is out since 2026-11-21T12:00:00Z\n",
    _replacement.FILE: "m2 replaced by s1 at 2026-11-21T12:00:00Z\n",
    _tokens.FILE: "web needs token_version 2\n",
    _versions.FILE: "runc 1.3.4\n",
}
AS_BY_GIT = {
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
    "no last line end": lambda text: text.rstrip("\n").encode(),
}
SAVED = {
    **AS_BY_GIT,
    "CR": lambda text: text.replace("\n", "\r").encode(),
    "joined": lambda text: "# M\u00fcller\n".encode("utf-8-sig") + text.encode("utf-8-sig"),
    "comment in Latin-1": lambda text: f"# M\u00fcller\n{text}".encode("latin-1"),
    "tabs": lambda text: text.replace(" ", "\t ").encode() if "#" not in text else text.encode(),
    **{
        name: lambda text, name=name: text.encode(name)
        for name in ("utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32")
    },
}


@pytest.mark.parametrize("saved", SAVED)
@pytest.mark.parametrize("name", _revision.SUBJECTS)
def test_record_keeps_its_entries_and_its_revision(tmp_path, name, saved):
    for text in (RECORDS[name], _revision.advance(RECORDS[name])):
        (tmp_path / name).write_bytes(SAVED[saved](text))
        read = _files.read(str(tmp_path), name)
        assert _files.PARSERS[name](read) == _files.PARSERS[name](text)
        assert (_revision.parse_revision(read), _revision.is_edited(read)) == (
            _revision.parse_revision(text),
            _revision.is_edited(text),
        )


@pytest.mark.parametrize("saved", SAVED)
def test_lock_file_keeps_its_pins_when_one_is_added(tmp_path, saved):
    (path := tmp_path / "lock.txt").write_bytes(SAVED[saved](RECORDS[_revision.PINS]))
    lock = _cache.ChecksumFile(str(path), _cache.ArtifactCache(str(tmp_path / "cache")))
    lock.add({"a/1/amd64/a": DIGEST})
    assert lock.read() == {"a/1/amd64/a": DIGEST, "runc/1.3.4/amd64/runc": DIGEST}


@pytest.mark.parametrize("rest", ["   a/1/f", " *a/1/f", "  ./a/1/f", "  .\\a\\1\\f", "  a/1/f  # checked by hand"])
def test_pin_counts_in_the_spelling_of_other_programs(rest):
    assert _pins.parse_lock(f"{DIGEST.upper()}{rest}", "lock") == {"a/1/f": DIGEST}


def test_invisible_character_in_a_name_is_refused():
    with pytest.raises(_record.RecordError, match="Line 1"):
        _expulsion.parse("\u200b" + RECORDS[_expulsion.FILE])


@pytest.mark.parametrize("saved", AS_BY_GIT)
def test_pki_stays_the_same(tmp_path, saved):
    def content():
        store = _authority.AuthorityStore(str(tmp_path))
        generations = _generations.read_generations(_archive.read_directory(str(tmp_path)), "")
        return (
            generations,
            store.read_service_account_public_keys(),
            store.read_trusted("etcd"),
            store.read_encryption_keys(),
            [*store.read_signing_keys()],
        )

    _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(tmp_path)), keys.SETTINGS).carry_out()
    before = content()
    for path in filter(lambda path: path.is_file(), tmp_path.rglob("*")):
        path.write_bytes(AS_BY_GIT[saved](path.read_text()))
    assert content() == before


def test_file_beyond_the_limit_is_not_read(tmp_path):
    path = tmp_path / "20260101T000000Z.pki.vault"
    with path.open("wb") as file:
        file.truncate(1 << 40)
    with pytest.raises(_local.LocalError, match="larger than 64 MiB"):
        _local.read(str(path))
