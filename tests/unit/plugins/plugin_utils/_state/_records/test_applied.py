"""Two operators and a pipeline, with real Git."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import (
    _applied,
    _setting_digests,
    _setting_files,
)

FILE = "group_vars/all.yml"
BEFORE = "cluster_name: shop\n\n\n\nworkers_kubelet_config:\n  podPidsLimit: 100\n"
AFTER = BEFORE + "  maxPods: 150\n"
EARLY = "2026-01-01T10:00:00Z"
RUN = "2026-01-01T11:00:00Z"
LATE = "2026-01-01T12:00:00Z"


SECRETS = ["ab" * 32]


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

    @property
    def files(self):
        def find(pattern):
            return [str(path.relative_to(self.path)) for path in self.path.glob(pattern)]

        variable_files = [*find("hosts.yml"), *find("group_vars/*")]
        return _setting_files.SettingFiles(str(self.path), variable_files, others=find("manifests/*"))

    def read(self):
        holder = {"user": self.user, "machine": "laptop", "playbook": "site", "since": RUN}
        return _applied.read_checkout(self.files, holder=holder)

    def apply(self, over):
        return _applied.apply(self.read(), over=over, secrets=SECRETS)

    def lacks(self, applied):
        return _applied.describe_lack(self.read(), applied, files=self.files, secrets=SECRETS)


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


@pytest.mark.parametrize(
    ("file", "before", "after"),
    [
        (FILE, "registries: {password: leaked}", "registries: {password: rotated}"),
        (FILE, "$ANSIBLE_VAULT;1.1;AES256\n3131", "$ANSIBLE_VAULT;1.1;AES256\n3232"),
        ("manifests/shop.yml", "volumes: {a: {}}", "volumes: {b: {}}"),
        ("hosts.yml", "workers: {hosts: {w1: , w2: }}", "workers: {hosts: {w1: }}"),
    ],
    ids=["secret", "vault", "manifest", "removed host"],
)
def test_own_commit_and_later_runs_hide_no_kind_of_change(anna, file, before, after):
    anna.commit(before, file)
    ben = anna.clone("ben")
    applied = anna.apply(None)
    ben.commit(after, file)
    applied = ben.apply(applied)
    ben.commit("node_metrics: true", "group_vars/other.yml")
    applied = ben.apply(applied)
    anna.commit("node_metrics: true", "group_vars/other.yml", at=LATE)
    assert f"  {file}" in anna.lacks(applied)


def test_commit_without_settings_is_not_needed(anna, ben, first):
    ben.commit("Hello", "README.md")
    ben.write("kind: Pod", "test-pod.yaml")
    applied = ben.apply(first)
    assert applied["is_committed"]
    assert not anna.lacks(applied)


def test_amended_commit_passes_only_for_its_author(ben, applied):
    ben.write(AFTER.replace("150", "200"))
    ben.git("commit", "--all", "--amend", "--no-edit")
    assert not ben.lacks(applied)
    assert "maxPods" in ben.clone("carl").lacks(applied)


def test_secret_in_an_ignored_file_may_change_but_not_go_back(anna):
    anna.commit("/group_vars/secret.yml", ".gitignore")
    ben = anna.clone("ben")
    for clone in (anna, ben):
        clone.write("password: first", "group_vars/secret.yml")
    applied = anna.apply(None)
    for password in ("second", "third"):
        ben.write(f"password: {password}", "group_vars/secret.yml")
        assert not ben.lacks(applied)
        applied = ben.apply(applied)
    assert "secret.yml: password" in anna.lacks(applied)


def test_target_of_a_link_has_the_history(anna):
    anna.write("node_metrics: false", "shared/all.yml")
    (anna.path / "group_vars/linked.yml").symlink_to("../shared/all.yml")
    anna.commit(BEFORE)
    ben = anna.clone("ben")
    ben.commit("node_metrics: true", "shared/all.yml")
    applied = ben.apply(None)
    assert "linked.yml: node_metrics" in anna.lacks(applied)
    anna.commit("node_metrics: true", "shared/all.yml")
    anna.commit("node_metrics: false", "shared/all.yml")
    assert not anna.lacks(applied)


def test_logins_and_passphrases_may_differ(anna, ben, first):
    ben.write(BEFORE + "pki_passphrase: x\nansible_user: ben\ncluster_remote_settings: {secret_access_key: y}\n")
    assert not anna.lacks(ben.apply(first))


def test_stored_record_has_no_name_and_no_digest(anna):
    anna.write("password: hunter2")
    stored = json.dumps(anna.apply(None))
    assert "password" not in stored
    assert hashlib.sha256(b"hunter2").hexdigest()[:8] not in stored


def test_record_gets_the_secret_of_a_new_ca(anna, applied, ben):
    rotated = _applied.apply(ben.read(), over=applied, secrets=["cd" * 32, *SECRETS])
    assert "maxPods" in _applied.describe_lack(anna.read(), rotated, files=anna.files, secrets=["cd" * 32])


def test_record_of_format_8_still_guards(anna, ben):
    ben.commit(AFTER)
    replaced = {f"{FILE}: workers_kubelet_config.maxPods": ""}
    former = {**ben.read(), "number": 2, "replaced": replaced}
    anna.commit(BEFORE.replace("shop", "store"))
    assert "maxPods" in anna.lacks(former)
    assert not ben.lacks(former)
    assert ben.apply(former)["settings"] == {}


def test_aliases_are_not_expanded(anna):
    lines = ["a0: &a0 {x: 1}", "b0: &b0 [1]"]
    for level in range(1, 40):
        lines.append(f"a{level}: &a{level} {{x: *a{level - 1}, y: *a{level - 1}}}")
        lines.append(f"b{level}: &b{level} [*b{level - 1}, *b{level - 1}]")
    anna.write("\n".join(lines))
    assert len(_setting_digests.read(anna.files)) == 41


def test_inventory_that_its_repository_ignores_has_no_commits(anna):
    anna.commit("/inventory\n", ".gitignore")
    ignored = Clone(anna.path / "inventory", "anna")
    ignored.write(BEFORE)
    assert ignored.read()["commits"] == []
