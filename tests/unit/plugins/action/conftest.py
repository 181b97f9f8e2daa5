"""The tests in this folder run actions outside of a play."""

from __future__ import annotations

import pytest
from ansible import constants

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible


@pytest.fixture(autouse=True)
def _groups_in_the_result(monkeypatch):
    """There is no inventory that a host could be added to. test_ansible.py tests that in a play."""
    monkeypatch.setattr(_ansible, "add_to_groups", lambda _action, _host, *, groups, **_others: {"joined": groups})


@pytest.fixture(autouse=True)
def _own_run(tmp_path_factory, monkeypatch):
    """Each test has a journal of its own."""
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path_factory.mktemp("run")))
