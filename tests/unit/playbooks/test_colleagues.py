"""Which files the guard against undoing covers, on simulated hosts. The scenario team has real ones."""

from __future__ import annotations

import copy
import json
import shutil

import pytest

from tests.bench.played.cluster import Cluster
from tests.unit.plugins.plugin_utils._state._records.test_applied import Clone

pytestmark = pytest.mark.long

CONFIG_MAP = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "shop", "namespace": "default"}}
APPLIED = {
    "manifests/shop.yml": json.dumps(CONFIG_MAP),
    "password.txt": "first-password",
    "group_vars/workers/labels.yml": "node_labels: {rack: a}",
    "hook.yml": "[]",
}
NOT_READ = {"test-pod.yaml": "kind: Pod", "group_vars/former.yml": "a: b", "manifests/notes.txt": "a"}


@pytest.fixture(scope="module")
def anna(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    cluster.add_workers(1)
    password = "{{ lookup('file', inventory_dir ~ '/password.txt') }}"
    cluster.variables.update(
        addons_files=["manifests"],
        cluster_hooks={"before_host": "{{ inventory_dir }}/hook.yml"},
        container_runtime_registries={"registry.example.com": {"username": "nodes", "password": password}},
        pki_archive_passphrase="the passphrase of the team",
    )
    checkout = Clone(cluster.inventory, "anna")
    for file, text in APPLIED.items():
        checkout.write(text, file)
    checkout.git("init")
    cluster.playbook("site").ok()
    checkout.commit("", "README.md")
    return cluster


def test_guard_covers_what_a_run_reads_and_nothing_else(anna, monkeypatch):
    ben = copy.deepcopy(anna)
    checkout = Clone(anna.inventory, "anna").clone("ben")
    ben.inventory = checkout.path
    for file, text in {**APPLIED, **NOT_READ}.items():
        checkout.write(text.replace("shop", "store").replace("first", "second").replace(": a", ": b") + "\n", file)
    with monkeypatch.context() as as_ben:
        as_ben.setenv("SUDO_USER", "ben")
        assert "now has the keys of the copy on the masters" in ben.playbook("site").ok().output

    refusal = anna.playbook("site", "--check").output.partition("would undo")[2]
    assert {file for file in (*APPLIED, *NOT_READ) if file in refusal} == set(APPLIED)


def test_rebuild_is_refused_while_the_masters_have_a_copy(anna, tmp_path):
    cluster = anna.copy(tmp_path)
    shutil.rmtree(cluster.inventory / "pki")
    run = cluster.playbook("rotate_ca", "--extra-vars=rotate_lost=pki")
    assert (run.code, "The masters have a copy of pki" in run.output) == (2, True)
