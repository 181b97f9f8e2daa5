"""An ordinary user pastes the blocks of the first pages. Only the hosts and the settings of the lab differ.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import shutil
import tarfile
import tempfile
from pathlib import Path

import pytest
import yaml

from lab import inventory as lab_inventory
from lab import paths, versions
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.playbook import assert_no_warning, assert_unchanged, smoke_test_results
from tests.cluster.secrets import TEST_SECRET
from tests.manual import new_user
from tests.manual.reader import blocks

NODES = ["m1", "w1"]
# The scenario manual builds all five hosts of the pages.
LEFT_OUT = {"m2": "192.0.2.12", "m3": "192.0.2.13", "w2": "192.0.2.22"}
REAL = {"192.0.2.": "192.168.77."} | {f"    {name}: {{ansible_host: {at}}}\n": "" for name, at in LEFT_OUT.items()}
PLAYBOOK = "ansible-playbook quorate.kubernetes."
EXAMPLE_FILES = ["ansible.cfg", "inventory/group_vars/all.yml", "inventory/hosts.yml", "site.yml"]
INSTALLED = ".ansible/collections/ansible_collections/quorate/kubernetes"
OLDEST_ANSIBLE = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"].removeprefix(">=")[:4]


@contextlib.contextmanager
def create_user(kubectl, ansible=""):
    """A user who has kubectl, the SSH key of the hosts, and the binaries that servers would download."""
    cache = paths.cache()
    with (
        tempfile.TemporaryDirectory(prefix="quorate-") as folder,
        new_user.create(Path(folder), ansible=ansible, real=REAL) as user,
    ):
        user.give(kubectl, "bin/kubectl")
        user.give(cache.key, ".ssh/id_ed25519")
        for package, version in versions.packages_to_build({}):
            if (cache.artifacts / package / version).exists():
                user.give(cache.artifacts / package / version, f".cache/quorate/artifacts/{package}/{version}")
        yield user


def add_settings_of_the_lab(user):
    """Leave out those of the connection, so that SSH checks the keys of the hosts as it does for users."""
    settings = yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8"))
    user.set(**{name: value for name, value in settings.items() if not name.startswith("ansible_")})
    # ssh takes the home from the account, and not from HOME.
    user.set(
        ansible_ssh_private_key_file="~/.ssh/id_ed25519",
        ansible_ssh_common_args=f"-F none -o UserKnownHostsFile={user.home}/.ssh/known_hosts",
    )


def list_ready_nodes(run):
    return [line.split()[0] for line in run.output.splitlines() if line.split()[1:2] == ["Ready"]]


def list_added_files(user):
    """What `git add` takes below the current directory."""
    return user.type("git add --all . && git diff --cached --name-only --relative && git reset --quiet").output.split()


def list_package(user):
    user.type(f"ansible-galaxy collection build --force --output-path ~/dist {user.clone}")
    [package] = (user.home / "dist").iterdir()
    with tarfile.open(package) as archive:
        return {member.name for member in archive if member.isfile()}


def list_own_files(names):
    """Leave out the records, which belong into version control."""
    return sorted(name for name in names if not (name.endswith(".txt") and name.count("/") == 1))


class TestTutorialWithTheOldestAnsible:
    @pytest.fixture(scope="class")
    def user(self, find_program):
        with create_user(find_program("kubernetes", "kubectl"), OLDEST_ANSIBLE) as user:
            yield user
        run_lab_command("replace", *NODES)

    def test_nodes_are_ready(self, user):
        user.follow("install")
        assert f"core {OLDEST_ANSIBLE}." in user.type("ansible --version").output
        user.do(*(block for block in blocks("build") if block.path))
        add_settings_of_the_lab(user)
        user.follow("host-keys")
        user.follow("preview")
        user.follow("build")
        assert list_ready_nodes(user.follow("nodes")) == NODES

    def test_inventory_in_the_clone_gets_no_secret_into_git_or_the_package(self, user):
        """Without its .gitignore, the inventory is as earlier releases have left it."""
        package = list_package(user)
        user.type(
            f"mkdir {user.clone}/production && mv ansible.cfg site.yml inventory {user.clone}/production && cd {user.clone}/production"
        )
        user.type("rm inventory/.gitignore")
        user.set(pki_passphrase=TEST_SECRET)
        user.type(f"{PLAYBOOK}site\n{PLAYBOOK}backup\n{PLAYBOOK}status\n{PLAYBOOK}kubeconfig -e pki_user=anna")
        written = {path.suffix for path in user.directory.rglob("*")}
        assert written >= {".key", ".kubeconfig", ".db", ".vault", ".html"}
        assert list_own_files(list_added_files(user)) == EXAMPLE_FILES
        packed = [user.clone / name for name in list_package(user) - package]
        assert {path.suffix for path in packed} <= {".cfg", ".yml", ".txt", ".crt", ".pub", ".json", ".html"}
        assert [path for path in packed if path.parent.name == "encryption" or "PRIVATE" in path.read_text()] == []

    def test_pki_that_is_committed_on_purpose_keeps_all_its_files(self, user):
        user.follow("commit-pki")
        user.type(f"{PLAYBOOK}rotate_keys")
        user.type("git add --all . && git commit --quiet --message 'Rotate the keys'")
        pki = user.directory / "inventory/pki"
        files = sorted(str(path.relative_to(user.directory)) for path in pki.rglob("*") if path.is_file())
        assert user.type("git ls-files inventory/pki").output.split() == files
        added = user.type("git show --name-only --diff-filter=A --format= --relative -- inventory/pki").output
        assert added.split(), "the rotation has to add a file, or this test shows nothing"
        assert "kubeconfig" not in user.type("git ls-files .").output


class TestReadme:
    @pytest.fixture(scope="class")
    def user(self, find_program, inventory):
        with create_user(find_program("kubernetes", "kubectl")) as user:
            yield user
            # For the search for secrets.
            own = shutil.ignore_patterns("hosts.yml", "group_vars", ".*")
            shutil.copytree(user.home / "cluster/inventory", inventory, ignore=own, dirs_exist_ok=True)

    @pytest.fixture(scope="class")
    def package(self, user):
        """The files of a package that was built before the cluster."""
        assert_no_warning(user.follow("readme-install"))
        return list_package(user)

    @pytest.mark.usefixtures("package")
    def test_nodes_are_ready_and_the_smoke_test_passes(self, user):
        add_settings_of_the_lab(user)
        run = user.follow("readme-build")
        assert list_ready_nodes(run) == NODES
        assert set(smoke_test_results(run)) - {"skipped"} == {"passed"}
        assert {path.suffix for path in (user.directory / "inventory/snapshots").glob("2*")} == {".db", ".vault"}
        assert (user.home / "cluster.passphrase").read_text().strip() not in run.output

    def test_answers_need_no_scrolling(self, user):
        lines = user.follow("readme-operate").output.splitlines()
        assert lines[-1] == "No changes."
        assert len(lines) <= 20

    def test_clone_and_package_have_no_secret(self, user, package):
        assert user.type(f"git -C {user.clone} status --porcelain").output == ""
        assert list_package(user) == package

    def test_new_repository_gets_no_secret(self, user):
        user.type("git init --quiet")
        assert list_own_files(list_added_files(user)) == EXAMPLE_FILES

    def test_second_installation_replaces_the_first(self, user):
        user.type(f"cd {user.clone}; rm docs/glossary.md")
        user.type("sed -i 's/^version: .*/version: 99.0.0/' galaxy.yml")
        assert_no_warning(user.follow("update-install"))
        manifest = json.loads((user.home / INSTALLED / "MANIFEST.json").read_text(encoding="utf-8"))
        assert manifest["collection_info"]["version"] == "99.0.0"
        assert not (user.home / INSTALLED / "docs/glossary.md").exists()
        assert_unchanged(user.follow("update-preview"))
        user.follow("update-apply")

    def test_fresh_checkout_recovers_the_cluster_without_pki_and_backups(self, user):
        kubectl = "kubectl --kubeconfig inventory/admin.kubeconfig"
        (user.home / "value").write_text(TEST_SECRET)
        user.type(f"{kubectl} create secret generic kept --from-file=$HOME/value")
        recorded = (user.directory / "inventory/pki/scale.json").read_text()
        user.type("cp inventory/admin.kubeconfig ~/former.kubeconfig && rm ~/cluster.passphrase")
        user.type("git add inventory/hosts.yml inventory/group_vars && rm -r inventory && git checkout -- inventory")

        assert "-e rotate_lost=pki" in user.type(f"{PLAYBOOK}site", fails=True).output
        assert "This is lost:" in user.follow("lost-pki").output
        user.follow("lost-pki-switch")

        stored = user.type(f"{kubectl} get secret kept --output=jsonpath={{.data.value}} | base64 --decode | sha256sum")
        assert stored.output.split()[0] == hashlib.sha256(TEST_SECRET.encode()).hexdigest()
        assert list_ready_nodes(user.type(f"{kubectl} get nodes")) == NODES
        assert (user.directory / "inventory/pki/scale.json").read_text() == recorded
        user.type("kubectl --kubeconfig ~/former.kubeconfig get nodes", fails=True)
        assert_unchanged(user.type(f"{PLAYBOOK}site"))
