"""Which files of the backup storage count as snapshots, and which of them is the latest."""

from __future__ import annotations

import time

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _snapshot_keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _snapshots

FORMER = _snapshot_keys.SnapshotKeys("20270101T000000Z", "a" * 64, "b" * 64)
CURRENT = _snapshot_keys.SnapshotKeys("20270110T000000Z", "c" * 64, "d" * 64)
BEFORE, AFTER, LAST = (f"snapshots/202701{day}T000000Z.db" for day in ("05", "15", "20"))
UPLOAD = "members/m1/20270115T000000Z.db"


def tagged(name, key):
    return f"{name}.{_snapshots.compute_tag(name, key)}.bin"


@pytest.mark.parametrize(
    ("files", "generations", "latest"),
    [
        pytest.param([BEFORE, AFTER], [], AFTER, id="storage of an earlier version"),
        pytest.param([AFTER], [FORMER], None, id="encrypted ones deleted, plain one planted"),
        pytest.param([tagged(BEFORE, FORMER.backup), AFTER], [FORMER], BEFORE, id="later plain one"),
        pytest.param([tagged(BEFORE, FORMER.backup), AFTER], [], None, id="keys lost"),
        pytest.param([tagged(BEFORE, FORMER.backup)], [FORMER, CURRENT], BEFORE, id="after a rotation"),
        pytest.param([tagged(AFTER, FORMER.backup)], [FORMER, CURRENT], None, id="former key, later time"),
        pytest.param([tagged(AFTER, CURRENT.backup).replace(AFTER, LAST)], [CURRENT], None, id="renamed"),
        pytest.param([tagged(AFTER, CURRENT.members)], [CURRENT], None, id="key of the members"),
        pytest.param([tagged(UPLOAD, CURRENT.members)], [CURRENT], UPLOAD, id="upload"),
        pytest.param([tagged(UPLOAD, CURRENT.members).replace("m1", "m2")], [CURRENT], None, id="moved upload"),
        pytest.param([tagged(AFTER, CURRENT.backup).replace(".bin", ".part.bin")], [CURRENT], None, id="partial"),
    ],
)
def test_latest(files, generations, latest):
    found = _snapshots.find_latest(_snapshots.identify(files, generations))
    assert (found and found.name) == latest


def test_newest_key_wins_among_files_of_the_same_name():
    files = [tagged(BEFORE, CURRENT.backup), tagged(BEFORE, FORMER.backup), BEFORE]
    assert [one.key for one in _snapshots.identify(files, [FORMER, CURRENT])] == ["", FORMER.backup, CURRENT.backup]


def test_new_keys_are_the_newest_also_if_the_clock_is_behind(tmp_path, monkeypatch):
    (tmp_path / "encryption").mkdir()
    _snapshot_keys.write(str(tmp_path), [CURRENT], "passphrase")
    monkeypatch.setattr(time, "time", lambda: 1000)
    _snapshot_keys.add_generation(str(tmp_path), "passphrase")
    first, second = _snapshot_keys.read(str(tmp_path), "passphrase")
    assert (first, second.created, len({*first[1:], *second[1:]})) == (CURRENT, "20270110T000001Z", 4)
    assert second.backup not in (tmp_path / _authority.SNAPSHOT_KEYS).read_text() + repr(second)


def test_damaged_keys_are_an_error():
    with pytest.raises(_authority.AuthorityError, match="The file keys cannot be used: it is damaged"):
        _snapshot_keys.parse(" ".join(CURRENT).encode()[:-1], [], place="keys")
