"""The records in the cluster and the places of its state, with played hosts. The scenario upkeep has real ones."""

from __future__ import annotations

import copy
import shutil
import subprocess

import pytest

from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

PINS = "artifacts.lock.txt"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.variables["pki_passphrase"] = "passphrase of the team"
    found.add_workers(1)
    found.playbook("site").ok()
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    for words in (["init"], ["add", "--force", "pki"], [*identity, "commit", "--message=keys"]):
        subprocess.run(["git", *words], cwd=found.inventory, check=True, capture_output=True)
    return found


@pytest.fixture
def clone(built, tmp_path):
    """Another control node. It has the keys from Git, and no record."""
    other = copy.deepcopy(built)
    other.inventory = tmp_path / "clone"
    subprocess.run(["git", "clone", "--quiet", built.inventory, other.inventory], check=True)
    return other


def test_clone_gets_the_pins_of_the_cluster_and_adds_its_own(built, clone):
    assert [path for path in (clone.inventory / "pki").rglob("*.key") if b"ENCRYPTED" not in path.read_bytes()] == []
    *kept, removed = (built.inventory / PINS).read_text().splitlines(keepends=True)
    program = built.folder / "programs" / removed.split()[1]
    original = program.read_text()
    program.write_text("another program")
    clone.add_workers(1)
    assert removed.split()[0] in clone.playbook("site", "--check").output
    program.write_text(original)
    assert not (clone.inventory / PINS).exists()

    (clone.inventory / PINS).write_text("".join([*kept, removed, f"{'0' * 64}  other/1.0.0/amd64/other\n"]))
    clone.playbook("site", "--limit=w0001").ok()
    built.playbook("history").ok()
    assert "other/1.0.0" in (built.inventory / PINS).read_text()


def test_all_state_lies_in_the_state_directory(clone, tmp_path):
    (state := tmp_path / "state").mkdir()
    clone.variables["cluster_state_directory"] = str(state)
    run = clone.playbook("site")
    assert (run.calls, f"mv {clone.inventory}/pki {state}" in run.output) == ([], True)
    shutil.move(clone.inventory / "pki", state)
    run = clone.playbook("site").ok()
    assert {module for _name, module, _arguments in run.calls} == {"host_facts", "witness"}
    assert sorted(path.name for path in clone.inventory.iterdir()) == [".git", "hosts.json"]
    assert {"admin.kubeconfig", PINS} <= {path.name for path in state.iterdir()}


def test_job_creates_no_keys_in_its_workspace(tmp_path, monkeypatch):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    monkeypatch.setenv("CI_PROJECT_DIR", str(tmp_path))
    assert "lost with the workspace of GitLab CI" in cluster.playbook("site").output
    assert not (cluster.inventory / "pki").exists()
