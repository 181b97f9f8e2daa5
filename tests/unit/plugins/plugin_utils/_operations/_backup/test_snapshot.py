"""Reading and copying snapshots. tests/integration/etcd does it with those of etcd."""

from __future__ import annotations

import base64
import contextlib
import random

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot, _snapshot_files
from tests import snapshots

OLD, NEW = (
    {"name": f"key-{name}", "secret": base64.b64encode(name.encode().ljust(32)).decode()} for name in ("old", "new")
)


def contents(path):
    return {value.path: value.content for value in _snapshot.read_values(path)}


def test_only_the_last_write_of_a_path_counts(tmp_path):
    writes = [
        ("/a", b"1"),
        ("/b", b"2"),
        ("/c", b"3"),
        ("/a", b"4"),
        ("/b", None),
        ("/c", None),
        ("/c", b"5"),
        ("/d", b""),
    ]
    assert contents(snapshots.write(tmp_path / "s.db", writes)) == {"/a": b"4", "/c": b"5", "/d": b""}


@pytest.mark.parametrize(("count", "size"), [(0, 0), (1, 100_000), (124, 4000), (3000, 30), (400, 2100)])
def test_values_of_any_number_and_size_come_back_and_waste_little(tmp_path, count, size):
    written = {f"/registry/pods/{index}": bytes([index % 256]) * size for index in range(count)}
    path = snapshots.write(tmp_path / "s.db", written)
    assert contents(path) == written
    assert _snapshot_files.read_facts(path)["problem"] == ""
    assert path.stat().st_size < count * (size + 70) * 1.2 + 70_000
    assert path.stat().st_mode & 0o777 == 0o600


def test_needs_are_the_keys_of_live_values_of_kubernetes(tmp_path):
    writes = [
        ("/registry/secrets/a/rewritten", snapshots.encrypted(b"x", OLD)),
        ("/registry/secrets/a/deleted", snapshots.encrypted(b"x", OLD)),
        ("/registry/secrets/a/rewritten", snapshots.encrypted(b"a long one", NEW)),
        ("/registry/secrets/a/deleted", None),
        ("/registry/secrets/a/small", snapshots.encrypted(b"short", NEW)),
        ("/registry/example.com/widgets/a/smaller", snapshots.encrypted(b"", NEW)),
        ("/registry/configmaps/a/quotes", b"k8s\0" + snapshots.encrypted(b"x", OLD)),
        ("/registry/configmaps/a/own", b"k8s:enc:kms:v2:vault:..."),
        ("/other/program", snapshots.encrypted(b"x", OLD)),
    ]
    needs = _snapshot.list_required_keys(_snapshot.read_values(snapshots.write(tmp_path / "s.db", writes)))
    assert [(need.provider, need.name, need.resources, need.sample.path) for need in needs] == [
        ("kms", "vault", {"configmaps": 1}, "/registry/configmaps/a/own"),
        ("secretbox", "key-new", {"example.com/widgets": 1, "secrets": 2}, "/registry/secrets/a/small"),
    ]


def test_copy_has_the_changed_values_and_no_former_revision(tmp_path):
    source = snapshots.write(
        tmp_path / "s.db", [("/a", b"former"), ("/a", b"kept"), ("/b", b"replaced"), ("/c", b"left out")]
    )
    changes = {"/b": b"longer than before", "/c": None}
    _snapshot.copy(source, tmp_path / "copy.db", change=lambda value: changes.get(value.path, value.content))
    assert contents(tmp_path / "copy.db") == {"/a": b"kept", "/b": b"longer than before"}
    assert [text for text in (b"former", b"replaced", b"left out") if text in (tmp_path / "copy.db").read_bytes()] == []


@pytest.mark.parametrize("path", ["/a", "/b", "/c", "/none"])
@pytest.mark.parametrize("content", [b"new", None])
def test_copy_is_written_only_for_a_change_and_each_value_is_asked_once(tmp_path, path, content):
    source = snapshots.write(tmp_path / "s.db", [("/c", b"former"), ("/a", b"1"), ("/b", b"2"), ("/c", b"3")])
    target, asked, fractions = tmp_path / "copy.db", [], []

    def change(value):
        asked.append(value.path)
        return content if value.path == path else value.content

    is_copied = _snapshot.copy_if_changed(source, target, change=change, progress=fractions.append)
    assert (asked, fractions) == (["/a", "/b", "/c"], [1 / 3, 2 / 3, 1])
    assert is_copied == target.exists() == (path != "/none")
    if is_copied:
        _snapshot.copy(source, tmp_path / "expected.db", change=change)
        assert target.read_bytes() == (tmp_path / "expected.db").read_bytes()


@pytest.mark.parametrize("content", [None, b"", b"text", bytes(20_000)], ids=["missing", "empty", "text", "zeros"])
def test_other_files_are_refused(tmp_path, content):
    if content is not None:
        (tmp_path / "s.db").write_bytes(content)
    with pytest.raises(_snapshot.SnapshotError, match=r"s\.db"):
        contents(tmp_path / "s.db")


def test_damage_raises_no_other_error(tmp_path):
    path = snapshots.write(tmp_path / "s.db", {f"/registry/pods/{index}": b"x" * 300 for index in range(40)})
    whole, generator = path.read_bytes(), random.Random(1)  # noqa: S311 - the same damage in each run
    for _attempt in range(500):
        damaged = bytearray(whole)
        for _byte in range(4):
            damaged[generator.randrange(len(whole) // 4096) * 4096 + generator.randrange(200)] = generator.choice(
                [0, 1, 2, 5, 128, 255]
            )
        path.write_bytes(damaged)
        with contextlib.suppress(_snapshot.SnapshotError):
            contents(path)
    path.write_bytes(whole[:-5000])
    with pytest.raises(_snapshot.SnapshotError, match="cut off"):
        contents(path)
