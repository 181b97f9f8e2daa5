"""The files that the processes of a run share."""

from __future__ import annotations

import pytest
from ansible import constants

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder


@pytest.fixture(autouse=True)
def _temporary(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))


def test_the_last_data_is_read():
    assert _run_folder.read("hosts/one", "nothing") == "nothing"
    _run_folder.write("hosts/one", {"a": 1})
    _run_folder.write("hosts/one", {"b": 2})
    assert _run_folder.read("hosts/one") == {"b": 2}


def test_an_entry_that_is_being_written_is_left_out():
    assert list(_run_folder.read_entries("log")) == []
    _run_folder.append("log", [1, {"two": "\n"}])
    with _run_folder.path("log").open("a") as file:
        file.write('{"thr')
    assert list(_run_folder.read_entries("log")) == [1, {"two": "\n"}]


def test_one_caller_is_the_first():
    assert [_run_folder.claim(name) for name in ("seen/a", "seen/b", "seen/a")] == [True, True, False]


def test_a_renewer_that_outlives_its_run_leaves_no_folder(tmp_path):
    tmp_path.rmdir()
    assert _run_folder.read("records", {}) == {}
    assert not tmp_path.exists()
