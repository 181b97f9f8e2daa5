"""When a run creates the keys of the snapshots in the backup storage."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authorities_action

EMPTY = {"path": "/storage", "snapshot": "", "problem": ""}
PLAIN = {**EMPTY, "snapshot": "20270101T000000Z.db"}


@pytest.mark.parametrize(
    ("remote", "restores", "expected"),
    [
        pytest.param({}, False, False, id="no storage"),
        pytest.param(EMPTY, False, True, id="new storage"),
        pytest.param({**EMPTY, "problem": "down"}, False, False, id="they could not be sent"),
        pytest.param(PLAIN, False, False, id="a plain snapshot stays the latest until backup runs"),
        pytest.param({**PLAIN, "uploads": {}}, False, True, id="members need their key"),
        pytest.param({**PLAIN, "uploads": {}}, True, False, id="an interrupted restore can be repeated"),
    ],
)
def test_keys_of_snapshots_are_created(remote, restores, expected):
    assert _authorities_action._needs_snapshot_keys(remote, restores=restores) == expected
