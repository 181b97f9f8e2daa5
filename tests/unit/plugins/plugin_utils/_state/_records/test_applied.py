"""Two operators and a pipeline, with real Git."""

from __future__ import annotations

import os
import shutil
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _applied, _setting_digests

FILE = "group_vars/all.yml"
BEFORE = "cluster_name: shop\n\n\n\nworkers_kubelet_config:\n  podPidsLimit: 100\n"
AFTER = BEFORE + "  maxPods: 150\n"
EARLY = "2026-01-01T10:00:00Z"
RUN = "2026-01-01T11:00:00Z"
LATE = "2026-01-01T12:00:00Z"


class Clone:
    def __init__(self, path, user):
        self.path = path
        self.user = user

    def git(self, *words, at=EARLY):
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
        environment = {**os.environ, "GIT_COMMITTER_DATE": at}
        subprocess.run(["git", *identity, *words], cwd=self.path, env=environment, check=True, capture_output=True)

    def write(self, text, file=FILE):
        (self.path / file).parent.mkdir(parents=True, exist_ok=True)
        (self.path / file).write_text(text)

    def commit(self, text, file=FILE, at=EARLY):
        self.write(text, file)
        self.git("add", ".")
        self.git("commit", f"--message=by {self.user}", at=at)

    def clone(self, user, *options):
        self.git("clone", *options, f"file://{self.path}", f"../{user}")
        return Clone(self.path.with_name(user), user)

    def read(self):
        holder = {"user": self.user, "machine": "laptop", "playbook": "site", "since": RUN}
        return _applied.read_checkout(str(self.path), holder=holder)

    def apply(self, over):
        return _applied.apply(self.read(), over=over)

    def lacks(self, applied):
        return _applied.describe_lack(self.read(), applied, directory=str(self.path))


@pytest.fixture
def anna(tmp_path):
    clone = Clone(tmp_path / "anna", "anna")
    clone.write(BEFORE)
    clone.git("init")
    clone.commit(BEFORE)
    return clone


@pytest.fixture
def first(anna):
    return anna.apply(None)


@pytest.fixture
def ben(anna):
    return anna.clone("ben")


@pytest.fixture
def applied(ben, first):
    ben.commit(AFTER)
    return ben.apply(first)


def test_checkout_that_is_one_commit_behind_learns_who_has_applied_what(anna, ben, applied):
    message = anna.lacks(applied)
    assert f"ben on laptop has applied commit {ben.read()['commits'][0][:12]} with site, at {RUN}" in message
    assert f"{FILE}: workers_kubelet_config.maxPods" in message
    anna.git("pull", ben.path)
    assert not anna.lacks(applied)


def test_commit_that_changes_only_a_manifest_is_needed_too(anna, ben, first):
    ben.commit("kind: Namespace", "manifests/shop.yml")
    assert anna.lacks(ben.apply(first))


def test_own_commit_in_the_same_file_does_not_hide_the_lack(anna, applied):
    anna.commit(BEFORE.replace("shop", "store"), at=LATE)
    assert "maxPods" in anna.lacks(applied)


@pytest.mark.parametrize("options", [(), ("--depth=1",)])
def test_rollback_by_a_new_commit_needs_nothing(ben, applied, options):
    ben.commit(BEFORE, at=LATE)
    assert not ben.clone("pipeline", *options).lacks(applied)


def test_shallow_clone_of_an_older_commit_is_refused(anna, applied):
    assert anna.clone("pipeline", "--depth=1").lacks(applied)


@pytest.mark.parametrize("later", [None, BEFORE, AFTER.replace("150", "200")], ids=["alone", "reverted", "changed"])
def test_squash_merge_beside_another_change_passes(anna, applied, later):
    anna.commit(AFTER.replace("shop", "store"))
    if later:
        anna.commit(later, at=LATE)
    assert not anna.lacks(applied)


def test_uncommitted_change_is_kept_from_colleagues_but_not_from_its_author(anna, ben, first):
    ben.write("node_metrics: true\n", "group_vars/new.yml")
    applied = ben.apply(first)
    assert "with uncommitted changes" in anna.lacks(applied)
    (ben.path / "group_vars/new.yml").unlink()
    assert not ben.lacks(applied)


def test_without_git_the_settings_decide_also_after_a_run_that_changes_none(anna, ben):
    for clone in (anna, ben):
        shutil.rmtree(clone.path / ".git")
    first = anna.apply(None)
    ben.write(AFTER)
    applied = ben.apply(first)
    assert ben.apply(applied) == applied
    assert "maxPods" in anna.lacks(applied)
    anna.write(AFTER.replace("\n", "\r\n") + "# A comment\r\n")
    assert not anna.lacks(applied)


def test_secrets_and_logins_have_no_digest(anna):
    anna.write("pki_passphrase: x\nansible_user: anna\ncluster_remote_settings: {type: s3, secret_access_key: y}\n")
    assert list(_setting_digests.read(str(anna.path))) == [f"{FILE}: cluster_remote_settings.type"]


def test_aliases_are_not_expanded(anna):
    lines = ["a0: &a0 {x: 1}", "b0: &b0 [1]"]
    for level in range(1, 40):
        lines.append(f"a{level}: &a{level} {{x: *a{level - 1}, y: *a{level - 1}}}")
        lines.append(f"b{level}: &b{level} [*b{level - 1}, *b{level - 1}]")
    anna.write("\n".join(lines))
    assert len(_setting_digests.read(str(anna.path))) == 41


def test_inventory_that_its_repository_ignores_has_no_commits(anna):
    anna.commit("/inventory\n", ".gitignore")
    ignored = Clone(anna.path / "inventory", "anna")
    ignored.write(BEFORE)
    assert ignored.read()["commits"] == []
