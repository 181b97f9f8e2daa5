"""Anna and Ben take turns, with no step but commit, push and pull. Each test continues where the previous one has ended."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import yaml

from lab import versions
from tests.cluster.api import KubeconfigApi
from tests.cluster.hosts import run_command
from tests.cluster.wait import wait_until
from tests.manual.reader import VARIABLES, Reader

LAB_INVENTORY = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "team")
ORIGIN = WORK / "origin.git"
HOSTS = "inventory/hosts.yml"
PODS = "/api/v1/namespaces/default/pods"


def create_operator(name):
    identity = {f"GIT_{role}_NAME": name for role in ("AUTHOR", "COMMITTER")}
    return Reader(WORK / name, {}, {**identity, "EMAIL": f"{name}@example.org", "SUDO_USER": name})


ANNA = create_operator("anna")
BEN = create_operator("ben")


def run(operator, command, *, fails=False):
    return operator.type(f"ansible-playbook -i {HOSTS} quorate.kubernetes.{command}", fails=fails)


def pull(operator):
    operator.type("git pull --no-rebase --no-edit origin main")


def push(operator):
    operator.type("git add --all && git commit --allow-empty --message=change && git push origin HEAD:main")


def list_changes(operator):
    return operator.type("git status --short").output


def set_password(operator, password):
    operator.set(container_runtime_registries={"registry.example.com": {"username": "nodes", "password": password}})


def test_anna_builds_a_cluster():
    shutil.rmtree(WORK, ignore_errors=True)
    ANNA.write(HOSTS, (LAB_INVENTORY / "hosts.yml").read_text())
    ANNA.write(VARIABLES, (LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
    ANNA.write(".gitignore", "/*.log\n")
    (WORK / "passphrase").write_text("the passphrase of Anna and Ben\n")
    ANNA.set(
        cluster_version=os.environ["QUORATE_TEST_VERSION"],
        pki_archive_passphrase=f"{{{{ lookup('file', '{WORK}/passphrase', errors='ignore') }}}}",
    )
    set_password(ANNA, "the-first-password")
    ANNA.type(f"git init --bare --initial-branch=main {ORIGIN} && git init && git remote add origin {ORIGIN}")
    push(ANNA)
    run(ANNA, "site")
    assert list_changes(ANNA) == "?? inventory/artifacts.lock.txt\n"
    push(ANNA)


def test_first_preview_of_ben_works_and_leaves_git_alone():
    ANNA.type(f"git clone {ORIGIN} {BEN.directory}")
    changes = run(BEN, "site --check").output.partition("would make these changes:")[2].partition("Next:")[0]
    assert changes.split() == f"control node: write kubeconfig {BEN.directory}/inventory/admin.kubeconfig".split()
    assert list_changes(BEN) == ""
    assert not (BEN.directory / "inventory/cluster_versions.txt").exists()


def test_anna_cannot_undo_a_password_of_ben():
    set_password(BEN, "the-second-password")
    push(BEN)
    run(BEN, "site")
    ANNA.write("inventory/host_vars/m1.yml", "node_labels: {owner: anna}\n")
    ANNA.type("git add --all && git commit --message=label")
    refusal = run(ANNA, "site", fails=True).output
    assert "registry.example.com.password" in refusal
    pull(ANNA)
    push(ANNA)


def test_anna_upgrades(kubectl):
    version = versions.DEFAULT["kubernetes"]
    ANNA.set(cluster_version=version)
    run(ANNA, "upgrade")
    push(ANNA)
    assert kubectl("get", "node", "w1", "--output=jsonpath={.status.nodeInfo.kubeletVersion}") == f"v{version}"


def test_ben_revokes_a_person():
    pull(BEN)
    run(BEN, "kubeconfig -e pki_user=erik -e pki_user_namespace=default")
    erik = KubeconfigApi(Path(shutil.copy(BEN.directory / "inventory/erik.kubeconfig", WORK)))
    assert erik.request(PODS).status == 200
    run(BEN, "kubeconfig -e pki_user=erik -e pki_user_revoke=true")
    wait_until("the API refuses erik", lambda: erik.request(PODS).status != 200, within=90)
    assert list_changes(BEN) == ""


def test_anna_removes_a_worker_and_the_person_stays_revoked():
    run(ANNA, "remove -e remove_hosts=w1")
    groups = yaml.safe_load((ANNA.directory / HOSTS).read_text())
    del groups["workers"]["hosts"]["w1"]
    ANNA.write(HOSTS, yaml.safe_dump(groups))
    assert list_changes(ANNA) == f" M {HOSTS}\n"
    push(ANNA)
    assert KubeconfigApi(WORK / "erik.kubeconfig").request(PODS).status != 200


def test_ben_rotates_the_cas_and_anna_gets_them(hosts):
    pull(BEN)
    run(BEN, "rotate_ca -e rotate_ignore_outdated_clients=true")
    run(ANNA, "site")
    authorities = {(operator.directory / "inventory/pki/kubernetes/ca.crt").read_text() for operator in (ANNA, BEN)}
    assert len(authorities) == 1
    assert (list_changes(ANNA), list_changes(BEN)) == ("", "")
    assert "PRIVATE KEY" not in run_command(hosts["m1"], "cat /var/lib/quorate/records.json")
    for operator in (ANNA, BEN):
        run(operator, "status -e status_wait=120")
