"""The tests in this folder run actions outside of a play."""

from __future__ import annotations

import pytest
from ansible import constants


@pytest.fixture(autouse=True)
def _own_run(tmp_path_factory, monkeypatch):
    """Each test has a journal of its own."""
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path_factory.mktemp("run")))
