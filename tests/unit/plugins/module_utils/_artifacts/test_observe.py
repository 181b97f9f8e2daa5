# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record and observation of the artifacts on a host."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _users


@pytest.fixture(autouse=True)
def _temporary_paths(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep records in a temporary directory, and treat the current user as root."""
    monkeypatch.setattr(_observe, "RECORD", str(tmp_path / "state/artifacts.json"))
    monkeypatch.setattr(_observe, "DIGESTS", str(tmp_path / "state/digests.json"))
    monkeypatch.setattr(_users, "get_user_name", lambda _number: "root")
    monkeypatch.setattr(_users, "get_user_id", lambda _name: os.getuid())
    monkeypatch.setattr(_users, "get_group_id", lambda _name: os.getgid())


DIGEST = "2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae"  # of "foo", by sha256sum


def program(folder: Path, mode: int = 0o755) -> str:
    path = folder / "program"
    path.write_text("foo")
    path.chmod(mode)
    return str(path)


def test_fresh_host_has_no_artifacts() -> None:
    assert _observe.observe_artifacts() == {}


def test_observed_digest_of_installed_changed_and_removed_files(tmp_path: Path) -> None:
    path = program(tmp_path)
    _observe.add_to_record({path: "0755"})
    assert _observe.observe_artifacts() == {path: DIGEST}
    Path(path).write_text("bar")
    assert _observe.observe_artifacts()[path] != DIGEST
    Path(path).unlink()
    assert _observe.observe_artifacts() == {}


def test_wrong_mode_is_part_of_the_observed_digest(tmp_path: Path) -> None:
    path = program(tmp_path, 0o644)
    _observe.add_to_record({path: "0755"})
    assert _observe.observe_artifacts() == {path: f"{DIGEST} 0644 root"}


def test_symlink_in_place_of_a_program_is_observed_as_a_link(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to(program(tmp_path))
    _observe.add_to_record({str(tmp_path / "link"): "0755"})
    assert _observe.observe_artifacts() == {str(tmp_path / "link"): f"link:{tmp_path}/program"}


def test_observed_links(tmp_path: Path) -> None:
    link, file, absent = (str(tmp_path / name) for name in ("link", "file", "absent"))
    os.symlink("/opt/quorate/x", link)
    Path(file).write_text("")
    _observe.add_to_record(dict.fromkeys([link, file, absent], _observe.LINK))
    assert _observe.observe_artifacts() == {link: "link:/opt/quorate/x", file: "other"}


def test_record_is_written_only_if_it_changes(tmp_path: Path) -> None:
    _observe.add_to_record({"/a": "0755"})
    _observe.add_to_record({"/b": "0644"})
    assert _observe.read_record() == {"/a": "0755", "/b": "0644"}
    before = os.stat(tmp_path / "state/artifacts.json").st_ino
    _observe.add_to_record({"/a": "0755"})
    assert os.stat(tmp_path / "state/artifacts.json").st_ino == before


def test_unchanged_programs_are_not_read_again(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = program(tmp_path)
    digests = _files.DigestCache(_observe.DIGESTS).load()
    digests.remember(path, DIGEST)
    digests.save()
    _observe.add_to_record({path: "0755"})
    monkeypatch.setattr(_files, "hash_file", lambda path: pytest.fail(f"{path} was read"))
    assert _observe.observe_artifacts() == {path: DIGEST}


def test_old_bundles_are_removed(tmp_path: Path) -> None:
    names = {"ours": "1", "same": "1", "another": "2", "stale": "3"}
    bundles = {name: tmp_path / f"tmp-{name}/{_observe.BUNDLE_PREFIX}{key}" for name, key in names.items()}
    for path in (*bundles.values(), tmp_path / "tmp-ours/AnsiballZ"):
        path.parent.mkdir(exist_ok=True)
        path.write_text("")
        os.utime(path, (0, 0))
    os.utime(bundles["another"])
    _observe.remove_leftovers(str(bundles["ours"]))
    assert [name for name, path in bundles.items() if path.exists()] == ["another"]
    assert (tmp_path / "tmp-ours/AnsiballZ").exists()


def test_folders_of_files() -> None:
    assert _observe.list_parent_directories(["/o/b/1/x", "/o/a/1/x", "/o/b/1/y"]) == ["/o/a/1", "/o/b/1"]
