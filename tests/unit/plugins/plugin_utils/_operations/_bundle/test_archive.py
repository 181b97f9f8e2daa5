"""Writing, checking and installing a bundle."""

from __future__ import annotations

import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
import zipfile

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _bundle_contents
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._bundle_contents import BundleError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._unpacked_bundle import (
    UnpackedBundle,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _archive, _control
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle._archive import BundleFile

METADATA = {
    "collection": "1.0.0",
    "python": _bundle_contents.get_python_version(),
    "architecture": _bundle_contents.get_architecture(),
}
RUNC = "artifacts/runc/1.0.0/amd64/runc"
FILES = {
    RUNC: BundleFile.from_bytes(b"runc" * 1000),
    "charts/a.tgz": BundleFile.from_bytes(b"another kind of content"),
    "install.py": BundleFile.from_path(_bundle_contents.__file__),
}


@pytest.fixture
def archive(tmp_path):
    _archive.write(str(tmp_path / "bundle.tar"), FILES, metadata=METADATA, progress=print)
    return tmp_path / "bundle.tar"


@pytest.fixture
def top(archive):
    subprocess.run(["tar", "-xf", archive], cwd=archive.parent, check=True)
    return archive.parent / "bundle"


def test_coreutils_and_the_script_accept_it(archive, top):
    subprocess.run(["sha256sum", "--check", "--strict", "SHA256SUMS"], cwd=top, check=True)
    subprocess.run([sys.executable, "-I", "-S", top / "install.py", "--check"], check=True)
    assert _bundle_contents.verify_bundle(str(archive))[0]["files"].keys() == FILES.keys()


@pytest.mark.parametrize(
    ("name", "attributes", "expected"),
    [
        ("bundle/../a", {}, "not a plain path"),
        ("/bundle/a", {}, "not a plain path"),
        ("other/a", {}, "not a plain path"),
        ("bundle/a\nb", {}, "not a plain path"),
        ("bundle/a", {"type": tarfile.SYMTYPE, "linkname": "b"}, "link or a special file"),
        ("bundle/a", {"type": tarfile.LNKTYPE, "linkname": f"bundle/{RUNC}"}, "link or a special file"),
        ("bundle/a", {"mode": 0o4755}, "link or a special file"),
        (f"bundle/{RUNC}", {}, "twice"),
        ("bundle/a", {}, "not in the manifest"),
    ],
)
def test_further_member_is_refused(archive, name, attributes, expected):
    member = tarfile.TarInfo(name)
    for attribute, value in attributes.items():
        setattr(member, attribute, value)
    with tarfile.open(archive, "a") as content:
        content.addfile(member, io.BytesIO())
    with pytest.raises(BundleError, match=expected):
        _bundle_contents.verify_bundle(str(archive))


def test_archive_that_is_cut_anywhere_is_refused(archive):
    with tarfile.open(archive) as content:
        ends = [
            end
            for member in content
            for end in (member.offset, member.offset + 100, member.offset_data + member.size - 1)
        ]
    for end in reversed(ends):
        os.truncate(archive, end)
        with pytest.raises(BundleError):
            _bundle_contents.verify_bundle(str(archive))


def edit_manifest(top, **values):
    (top / "manifest.json").write_text(json.dumps({**json.loads((top / "manifest.json").read_text()), **values}))


@pytest.mark.parametrize(
    ("harm", "expected"),
    [
        (lambda top: (top / RUNC).write_text("other"), "runc does not match its checksum"),
        (lambda top: (top / RUNC).unlink(), "runc is missing"),
        (lambda top: (top / "old").touch(), "'old' is not in the manifest"),
        (lambda top: (top / "link").symlink_to("charts"), "is a link"),
        (lambda top: edit_manifest(top, python="3.11"), "disagree"),
        (lambda top: edit_manifest(top, format=2), "too new"),
        (lambda top: edit_manifest(top, files={"../a": "0" * 64}), "manifest.json of .* is damaged"),
        (lambda top: (top / "manifest.json").write_text("[]"), "manifest.json of .* is damaged"),
        (lambda top: (top / "manifest.json").unlink(), "is not a bundle"),
    ],
)
def test_damaged_directory_is_refused(top, harm, expected):
    harm(top)
    with pytest.raises(BundleError, match=expected):
        _bundle_contents.verify_bundle(str(top))


def test_run_gets_only_files_of_the_manifest(top):
    assert UnpackedBundle(str(top)).verify_file(RUNC) == str(top / RUNC)
    (top / RUNC).write_text("other")
    (top / "unlisted").touch()
    for name, expected in {RUNC: "does not match its checksum", "unlisted": "has no unlisted"}.items():
        with pytest.raises(ArtifactError, match=expected):
            UnpackedBundle(str(top)).verify_file(name)


@pytest.mark.parametrize(
    "files",
    [
        {"a": BundleFile(b"changed", "0" * 64)},
        {"a": BundleFile("/nonexistent", "0" * 64)},
        {"a b": BundleFile.from_bytes(b"")},
    ],
    ids=["changed", "gone", "name"],
)
def test_failure_leaves_the_former_archive(archive, files):
    before = archive.read_bytes()
    with pytest.raises(BundleError):
        _archive.write(str(archive), files, metadata=METADATA, progress=print)
    assert (list(archive.parent.iterdir()), archive.read_bytes()) == ([archive], before)


def test_only_a_bundle_is_replaced(archive, top):
    _archive.check_destination(str(archive))
    for path in (top, top / RUNC, top / "missing/bundle.tar"):
        with pytest.raises(BundleError, match="bundle_file"):
            _archive.check_destination(str(path))


def test_installation_refuses_another_python_and_a_foreign_directory(top, tmp_path):
    (tmp_path / "ansible").mkdir()
    (tmp_path / "ansible/site.yml").touch()
    for metadata, expected in (({**METADATA, "python": "3.99"}, "bundle_python="), (METADATA, "not from a bundle")):
        with pytest.raises(BundleError, match=expected):
            _bundle_contents.install(top, metadata, into=tmp_path / "ansible")
    assert (tmp_path / "ansible/site.yml").exists()


def test_failed_installation_puts_the_former_one_back(top, tmp_path):
    into = tmp_path / "ansible"
    into.mkdir()
    (into / _bundle_contents.MARKER_FILE).write_text("former")
    (top / _bundle_contents.WHEELS).mkdir(parents=True)
    zipfile.ZipFile(top / _bundle_contents.WHEELS / "empty-1-py3-none-any.whl", "w").close()
    with pytest.raises(BundleError, match="No module named 'cryptography'"):
        _bundle_contents.install(top, METADATA, into=into)
    assert [path.read_text() for path in into.iterdir()] == ["former"]


@pytest.mark.parametrize("is_installed", [False, True])
def test_collection_has_nothing_of_a_cluster(tmp_path, is_installed):
    if is_installed:
        (tmp_path / "MANIFEST.json").write_text(json.dumps({"collection_info": _control.read_collection_metadata()}))
    else:
        shutil.copy(_control.ROOT / "galaxy.yml", tmp_path)
    private = [
        "inventory/pki/ca.key",
        "inventories/a/pki/ca.key",
        "playbooks/group_vars/all.yml",
        "playbooks/.vault",
        "admin.kubeconfig",
    ]
    for name in [*private, "roles/pki/tasks/main.yml"]:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    found = _control.list_collection_files(private=[str(tmp_path / "inventory")], root=tmp_path)
    assert {name.removeprefix(_bundle_contents.COLLECTION) for name in found} == {
        "galaxy.yml",
        "install.py",
        "roles/pki/tasks/main.yml",
    }
    with pytest.raises(BundleError, match="its secrets"):
        _control.list_collection_files(private=[str(tmp_path / "playbooks/production")], root=tmp_path)


def test_rclone_has_to_fit_the_control_node(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(BundleError, match="has none"):
        _control.collect_binaries([], needs_rclone=True, architecture="amd64")
    (tmp_path / "rclone").symlink_to(sys.executable)
    assert list(_control.collect_binaries([], needs_rclone=True, architecture=METADATA["architecture"])) == [
        "control/bin/rclone"
    ]
    (other,) = {"amd64", "arm64"} - {METADATA["architecture"]}
    with pytest.raises(BundleError, match=f"not a binary for Linux on {other}"):
        _control.collect_binaries([], needs_rclone=True, architecture=other)
