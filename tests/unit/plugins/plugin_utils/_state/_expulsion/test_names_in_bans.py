"""The ban of each name that a user may have survives its way through the file of a master."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization


@pytest.mark.parametrize("user", ["anna", "anna_b-c.d@example.com", "anna+ci@example.com"])
def test_ban_is_read_back(user):
    name = f"{_expulsion.USER_PREFIX}{user}"
    text = f"# {name} {_expulsion.REVOKED} at 2027-01-01T00:00:00Z, its certificates end by 2037-01-01T00:00:00Z\n"
    assert [ban.host for ban in _authorization.parse_bans(text)] == [name]
