"""When a restore of the latest backup stops, and which commands it offers."""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._timestamp import parse_timestamp
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _backups,
    _newer_snapshots,
    _snapshot,
)

FIRST, SECOND, THIRD = (f"2026010{day}T000000Z.db" for day in (1, 8, 9))
NOW = parse_timestamp("20260109T030000Z", suffix="")


@pytest.fixture
def offer(tmp_path, monkeypatch):
    """A function that returns the age and the name of each snapshot that a run offers; none if it goes on."""
    monkeypatch.setattr(_run_folder, "path", lambda name: tmp_path / name)

    def list_offers(local, members, upload=""):
        for name in local:
            (tmp_path / name).touch()
        for member, file in members.items():
            _newer_snapshots.remember_member_snapshot(member, file)
        backups = _backups.BackupLocations(*[str(tmp_path)] * 4, None, "", "", newer_upload=upload)
        try:
            _newer_snapshots.require_newest(backups, playbook="restore", options=[], now=NOW)
        except _snapshot.SnapshotError as error:
            return re.findall(r"is (\d+ \w+) old:\n.* -e restore_snapshot=(\S+)", str(error))
        return []

    return list_offers


@pytest.mark.parametrize(
    ("local", "members", "offers"),
    [
        pytest.param([FIRST], {"m1": ""}, [], id="empty member"),
        pytest.param([FIRST, SECOND], {"m1": SECOND, "m2": FIRST}, [], id="the backup is the newest"),
        pytest.param([], {}, [], id="nothing at all"),
        pytest.param(
            [FIRST],
            {"m1": SECOND, "m2": THIRD},
            [("8 days", f"snapshots/{FIRST}"), ("3 h", f"members/m2/{THIRD}")],
            id="newer on members",
        ),
        pytest.param([], {"m1": SECOND}, [("27 h", f"members/m1/{SECOND}")], id="no backup"),
        pytest.param([FIRST], {"m1": f"{THIRD}; reboot", "m2": f"../m1/{THIRD}"}, [], id="no name of a snapshot"),
        pytest.param(
            [FIRST],
            {"m1": "99999999T999999Z.db", "m2": THIRD},
            [("8 days", f"snapshots/{FIRST}"), ("3 h", f"members/m2/{THIRD}")],
            id="an invalid time hides no other member",
        ),
    ],
)
def test_offers(offer, local, members, offers):
    assert offer(local, members) == offers


def test_upload_counts_after_the_loss_of_its_member(offer):
    assert offer([FIRST], {"m1": ""}, upload=f"members/m1/{THIRD}")[-1] == ("3 h", f"members/m1/{THIRD}")


@pytest.mark.parametrize(
    ("seconds", "words"), [(-30, "0 min"), (5400, "90 min"), (26 * 3600, "26 h"), (9 * 86400, "9 days")]
)
def test_age(seconds, words):
    assert _newer_snapshots.format_age(seconds) == words
