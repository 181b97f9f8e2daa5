"""Users of a host."""

from __future__ import annotations

import grp
import os
import pwd

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _users
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import HostError

USER = pwd.getpwuid(os.geteuid()).pw_name
GROUP = grp.getgrgid(os.getegid()).gr_name


def test_users() -> None:
    assert (_users.user_exists(USER), _users.user_exists("no-such-user")) == (True, False)
    assert (_users.get_user_id(USER), _users.get_group_id(GROUP)) == (os.geteuid(), os.getegid())
    assert (_users.get_user_id("54321"), _users.get_group_id("54321")) == (54321, 54321)
    with pytest.raises(HostError, match="There is no user no-such-user"):
        _users.get_user_id("no-such-user")
    with pytest.raises(HostError, match="There is no group no-such-group"):
        _users.get_group_id("no-such-group")
