from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files, _revision, _unwritten
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records._revision import PINS

NAME = "node_addresses.txt"


FIRST = _revision.advance("a has the address 192.0.2.1\n")
SECOND = _revision.advance(FIRST + "b has the address 192.0.2.2\n")


@pytest.fixture(autouse=True)
def run_folder(tmp_path_factory, monkeypatch):
    monkeypatch.setattr(_run_folder, "path", tmp_path_factory.mktemp("run").joinpath)


def git(directory, *words):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    return subprocess.check_output(["git", *identity, *words], cwd=directory, text=True)


def commit(directory, files):
    for name, text in files.items():
        (directory / name).write_text(text)
    git(directory, "init")
    git(directory, "add", ".")
    git(directory, "commit", "--message=first")


def update(directory, name, text):
    return _files.update(str(directory), {name: text}, source="the cluster")


def test_writing_keeps_the_revision_and_the_comments(tmp_path):
    (tmp_path / NAME).write_text("# ours\na has the address 192.0.2.1\n")
    first = _files.advance(str(tmp_path))[NAME]
    _files.write(str(tmp_path), NAME, "b has the address 192.0.2.2\n")
    assert _files.update(str(tmp_path), {NAME: first}, source="the cluster") == _files.UpdateResult()
    second = _files.advance(str(tmp_path))[NAME]
    assert (_revision.parse_revision(second).number, second.splitlines()[1:]) == (
        2,
        ["# ours", "b has the address 192.0.2.2"],
    )


def test_edit_of_a_stale_record_is_kept_as_a_copy_and_no_other_file_is_written(tmp_path):
    (tmp_path / NAME).write_text("a has the address 192.0.2.9\n")
    theirs = _revision.advance("a has the address 192.0.2.1\n")
    update = _files.update(str(tmp_path), {NAME: theirs, "hosts.yml": "all:"}, source="the cluster")
    copy = Path(update.warnings[0].split()[-1].rstrip("."))
    assert {path.name: path.read_text() for path in tmp_path.glob("*.txt*")} == {
        NAME: theirs,
        copy.name: "a has the address 192.0.2.9\n",
    }


def test_pins_stay_a_file_for_sha256sum_and_damaged_ones_are_not_stored(tmp_path):
    (tmp_path / "program").write_text("content")
    (tmp_path / PINS).write_bytes(subprocess.check_output(["sha256sum", "program"], cwd=tmp_path))
    assert _files.advance(str(tmp_path)) == {PINS: (tmp_path / PINS).read_text()}
    subprocess.run(["sha256sum", "--check", "--strict", PINS], cwd=tmp_path, check=True)
    (tmp_path / PINS).write_text("<<<<<<< HEAD\n")
    assert _files.advance(str(tmp_path)) == {}


def test_invalid_record_of_a_host_is_not_written(tmp_path):
    assert (
        _files.update(str(tmp_path), {NAME: _revision.advance("nonsense\n")}, source="the cluster")
        == _files.UpdateResult()
    )
    assert list(tmp_path.iterdir()) == []


def test_run_has_the_record_of_the_cluster_in_a_folder_that_cannot_be_written(tmp_path):
    assert update(tmp_path / "absent", NAME, FIRST) == _files.UpdateResult(changed=[NAME])
    assert _files.read(str(tmp_path / "absent"), NAME) == FIRST


def test_preview_writes_nothing(tmp_path):
    _unwritten.set_scope("none")
    update(tmp_path, NAME, SECOND)
    assert (_files.read(str(tmp_path), NAME), list(tmp_path.iterdir())) == (SECOND, [])


@pytest.mark.parametrize("committed", ["hosts.yml", ".gitignore"])
def test_git_does_not_see_a_copy(tmp_path, committed):
    commit(tmp_path, {committed: "# of the team\n"})
    update(tmp_path, NAME, SECOND)
    assert ((tmp_path / NAME).read_text(), git(tmp_path, "status", "--short")) == (SECOND, "")


def test_outdated_file_of_git_gets_no_change_until_its_advice_is_followed(tmp_path, tmp_path_factory, monkeypatch):
    commit(tmp_path, {NAME: FIRST})
    (warning,) = update(tmp_path, NAME, SECOND).warnings
    _files.write(str(tmp_path), NAME, "c has the address 192.0.2.3\n")
    stored = _files.advance(str(tmp_path))[NAME]
    assert (_revision.parse_revision(stored).number, git(tmp_path, "status", "--short")) == (3, "")

    subprocess.run(["sh", "-c", warning.partition("command: ")[2]], cwd=tmp_path, check=True)
    monkeypatch.setattr(_run_folder, "path", tmp_path_factory.mktemp("next").joinpath)
    assert update(tmp_path, NAME, stored).warnings == []
    assert (tmp_path / NAME).read_text() == stored


def test_current_file_of_git_gets_the_change_of_its_own_run(tmp_path):
    commit(tmp_path, {NAME: FIRST})
    update(tmp_path, NAME, FIRST)
    _files.write(str(tmp_path), NAME, "c has the address 192.0.2.3\n")
    assert "192.0.2.3" in (tmp_path / NAME).read_text()


def test_clone_gets_the_checksum_file_only_if_it_asks(tmp_path, tmp_path_factory, monkeypatch):
    pins = _revision.advance(f"{'0' * 64}  etcd/3.7.0/amd64/etcd\n")
    commit(tmp_path, {"hosts.yml": "all:"})
    (warning,) = update(tmp_path, PINS, pins).warnings
    assert (_files.read(str(tmp_path), PINS), (tmp_path / PINS).exists()) == (pins, False)

    subprocess.run(["sh", "-c", warning.partition("command: ")[2]], check=True)
    monkeypatch.setattr(_run_folder, "path", tmp_path_factory.mktemp("next").joinpath)
    update(tmp_path, PINS, pins)
    assert git(tmp_path, "status", "--short") == f"?? {PINS}\n"


def test_edit_is_noticed_but_a_comment_is_none(tmp_path):
    (tmp_path / NAME).write_text(SECOND + "# a comment\n")
    assert _files.list_edited(str(tmp_path)) == []
    (tmp_path / NAME).write_text(SECOND.replace("192.0.2.2", "192.0.2.9"))
    assert _files.list_edited(str(tmp_path)) == [NAME]
