from __future__ import annotations

import subprocess
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files, _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records._revision import PINS

NAME = "node_addresses.txt"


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
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {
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


def test_folder_that_cannot_be_written_gives_a_warning(tmp_path):
    update = _files.update(
        str(tmp_path / "absent"), {NAME: _revision.advance("a has the address 192.0.2.1\n")}, source="the cluster"
    )
    assert (update.changed, len(update.warnings)) == ([], 1)
