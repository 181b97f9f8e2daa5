"""Which files of the members count as snapshots, and which of them is the latest."""

from __future__ import annotations

import calendar

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _uploads

NOON = calendar.timegm((2027, 1, 2, 12, 0, 0))
DAY = 86400
KEY = {"type": "s3", "provider": "AWS", "access_key_id": "team", "secret_access_key": "key-of-the-team"}


@pytest.mark.parametrize(
    ("name", "uploaded", "expected"),
    [
        pytest.param("members/m1/20270102T120000Z.db", NOON + 60, [False], id="usual"),
        pytest.param("members/m1.example.com/20270102T120000Z.db", NOON - 60, [False], id="fast clock"),
        pytest.param("members/m1/20270102T120000Z.db", NOON - DAY, [True], id="named in advance"),
        pytest.param("members/m1/20990101T000000Z.db", float("inf"), [True], id="future, with a forged time"),
        pytest.param("members/m1/20269999T999999Z.db", NOON, [True], id="no time"),
        pytest.param("members/../20270102T120000Z.db", NOON, [], id="parent"),
        pytest.param("members/{{ 1 }}/20270102T120000Z.db", NOON, [], id="template"),
        pytest.param("members/m1/20270102T120000Z.db\n", NOON, [], id="line break"),
        pytest.param("members/20270102T120000Z.db", NOON, [], id="no member"),
    ],
)
def test_name_has_to_fit_the_time_of_the_upload(name, uploaded, expected):
    assert [upload.is_misdated for upload in _uploads.parse_uploads({name: uploaded}, now=NOON + DAY)] == expected


@pytest.mark.parametrize(
    ("from_control_node", "expected"),
    [
        ("", "members/m1/20270102T000000Z.db"),
        ("20270101T120000Z.db", "members/m1/20270102T000000Z.db"),
        ("20270102T000000Z.db", ""),
    ],
)
def test_upload_is_the_latest_only_if_it_is_newer(from_control_node, expected):
    names = ["m1/20270102T000000Z.db", "m1/20261231T000000Z.db", "m2/20270101T000000Z.db", "m2/20990101T000000Z.db"]
    uploads = _uploads.parse_uploads({f"members/{name}": NOON for name in names}, now=NOON)
    remote = {"snapshot": from_control_node, "uploads": _uploads.find_newest_files(uploads)}
    assert _uploads.find_newer_upload(remote) == expected


def test_flood_of_directories_keeps_the_newest_upload():
    times = {f"members/h{number}/20270101T000000Z.db": NOON for number in range(500)}
    uploads = _uploads.parse_uploads({**times, "members/h0/20270102T000000Z.db": NOON}, now=NOON)
    files = _uploads.find_newest_files(uploads)
    assert (len(files), files["h0"]) == (_uploads.MAX_MEMBERS, "20270102T000000Z.db")


@pytest.mark.parametrize(
    ("storage", "reason"),
    [
        (_client.BackupStorage("backups/production", KEY), "it has the key of cluster_remote_settings"),
        (_client.BackupStorage("mine:backups/production"), "members have no rclone.conf"),
    ],
)
def test_settings_that_members_must_not_get(storage, reason):
    [problem] = _uploads.check_settings(KEY, storage)
    assert (problem.place, reason in problem.what) == ("cluster_remote_member_settings", True)
