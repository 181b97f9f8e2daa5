"""The real Git says which files a commit would get."""

from __future__ import annotations

import os
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _git
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority

KEYS = ["pki/etcd/ca.crt", "pki/etcd/ca.key", "pki/service_account/signing.key"]


@pytest.fixture(autouse=True)
def without_settings_of_the_user(monkeypatch, tmp_path):
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    monkeypatch.setenv("GIT_CEILING_DIRECTORIES", str(tmp_path.parent))


def git(directory, *arguments):
    return subprocess.run(["git", *arguments], cwd=directory, capture_output=True, text=True, check=True).stdout


def write(directory, *names):
    for name in names:
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text("content")


def add_all(directory):
    git(directory, "init")
    git(directory, "add", "--all")
    return git(directory, "ls-files", "-z").split("\0")[:-1]


@pytest.mark.parametrize("name", ["admin.kubeconfig", "#1", "!a", "a b ", "[a]", "a*", "a\\b", "ä", "a\nb"])
def test_only_this_file_is_ignored_in_a_repository_that_is_created_later(tmp_path, name):
    write(tmp_path, name, "a", "hosts.yml", f"other/{name}", ".a1b2.new")
    _git.ignore_file(str(tmp_path / name))
    first = (tmp_path / ".gitignore").read_bytes()
    _git.ignore_file(str(tmp_path / name))
    assert add_all(tmp_path) == ["a", "hosts.yml", f"other/{name}"]
    assert (tmp_path / ".gitignore").read_bytes() == first


@pytest.mark.parametrize(
    "own", [b"notes", b"notes\r\n", b"# \xe4\nnotes\n", b"*\n!*.*\n", b"notes\n*.kubeconfig\n!admin.*\n"]
)
def test_rules_of_the_user_stay(tmp_path, own):
    write(tmp_path, "admin.kubeconfig", "hosts.yml", "notes")
    (tmp_path / ".gitignore").write_bytes(own)
    _git.ignore_file(str(tmp_path / "admin.kubeconfig"))
    assert add_all(tmp_path) == [".gitignore", "hosts.yml"]
    assert (tmp_path / ".gitignore").read_bytes().startswith(own)


def test_file_of_the_user_is_not_changed_if_it_has_a_rule(tmp_path):
    own = "/pki*\n.quorate-*\n"
    (tmp_path / ".gitignore").write_text(own)
    _authority.keep_out_of_git(str(tmp_path / "pki"))
    _git.ignore(tmp_path, ".quorate-run*")
    assert (tmp_path / ".gitignore").read_text() == own


def test_link_is_not_followed(tmp_path, capsys):
    write(tmp_path, "profile")
    (tmp_path / ".gitignore").symlink_to("profile")
    _git.ignore(tmp_path, "pki")
    assert (tmp_path / "profile").read_text() == "content"
    assert "Git may not ignore pki" in " ".join(capsys.readouterr().err.split())


def test_pki_is_ignored_before_it_exists_and_git_add_says_so(tmp_path):
    _authority.keep_out_of_git(str(tmp_path / "pki"))
    write(tmp_path, *KEYS)
    assert add_all(tmp_path) == []
    with pytest.raises(subprocess.CalledProcessError):
        git(tmp_path, "add", "pki")


def test_pki_behind_a_link_is_ignored_where_it_is(tmp_path):
    write(tmp_path / "safe", *KEYS)
    (tmp_path / "link").symlink_to("safe/pki")
    _authority.keep_out_of_git(str(tmp_path / "link"))
    assert add_all(tmp_path) == ["link"]


def test_public_certificate_in_git_does_not_let_the_keys_in(tmp_path):
    write(tmp_path, KEYS[0])
    add_all(tmp_path)
    write(tmp_path, *KEYS)
    _authority.keep_out_of_git(str(tmp_path / "pki"))
    assert add_all(tmp_path) == [KEYS[0]]


@pytest.mark.parametrize("was_ignored", [False, True], ids=["committed by an earlier version", "added with --force"])
def test_committed_pki_gets_its_new_files(tmp_path, was_ignored):
    write(tmp_path, *KEYS, "admin.kubeconfig")
    if was_ignored:
        _authority.keep_out_of_git(str(tmp_path / "pki"))
    _git.ignore_file(str(tmp_path / "admin.kubeconfig"))
    git(tmp_path, "init")
    git(tmp_path, "add", "--force", "pki")
    _authority.keep_out_of_git(str(tmp_path / "pki"))
    write(tmp_path, "pki/etcd/next.key")
    assert add_all(tmp_path) == sorted([*KEYS, "pki/etcd/next.key"])


def test_backups_may_share_a_directory_with_files_of_the_user(tmp_path):
    write(tmp_path, "README.md", "20260101T000000Z.db", "20260101T000000Z.pki.vault", ".20260102T000000Z.db.part")
    _snapshot_files.make_directory(str(tmp_path))
    assert add_all(tmp_path) == ["README.md"]
