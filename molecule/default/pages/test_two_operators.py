"""Anna and Ben operate the cluster from two checkouts, as docs/team.md describes."""

from __future__ import annotations

import json
import shutil
import signal
import subprocess

import pytest
import yaml

from lab.versions import DEFAULT
from tests.cluster.playbook import assert_ok, environment, playbook_command, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SECRET = "only-a-test-of-hiding"
PASSPHRASE = "--extra-vars=pki_archive_passphrase=only-a-test-of-passphrases"


def git(checkout, *words):
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", *identity, *words], cwd=checkout, check=True, capture_output=True)


@pytest.fixture
def anna(inventory, tmp_path):
    checkout = shutil.copytree(inventory, tmp_path / "anna")
    git(checkout, "init")
    git(checkout, "add", "hosts.yml", "group_vars")
    git(checkout, "commit", "--message=cluster")
    return checkout


@pytest.fixture
def ben(anna, tmp_path):
    return shutil.copytree(anna, tmp_path / "ben")


def test_change_is_reviewed_applied_kept_from_an_older_checkout_and_reverted(anna, ben, api, monkeypatch):
    settings = yaml.safe_load((ben / "group_vars/all/lab.yml").read_text())
    settings["workers_kubelet_config"] |= {"maxPods": 150, "staticPodURLHeader": {"X-Token": [SECRET]}}
    settings["masters_scheduler_flags"] = {"v": 1}
    (ben / "group_vars/all/lab.yml").write_text(yaml.safe_dump(settings))
    git(ben, "commit", "--all", "--message=more pods")
    files = f"--extra-vars=cluster_plan_markdown={ben.parent}/plan.md cluster_plan_json={ben.parent}/plan.json"
    preview = assert_ok(run_playbook("site", "--check", "--diff", files, inventory=ben))
    for text in (preview.output, (ben.parent / "plan.md").read_text(), (ben.parent / "plan.json").read_text()):
        assert "maxPods: (unset) -> 150" in text
        assert "--v: (unset) -> 1" in text
        assert SECRET not in text

    monkeypatch.setenv("GITLAB_USER_LOGIN", "ben")
    assert_ok(run_playbook("site", f"--extra-vars=cluster_plan_approved={ben.parent}/plan.json", inventory=ben))

    monkeypatch.setenv("GITLAB_USER_LOGIN", "anna")
    refused = run_playbook("site", inventory=anna)
    assert refused.code == 2, refused.last_lines
    assert all(words in refused.flat_output for words in ("ben on", "workers_kubelet_config.maxPods"))
    assert_ok(run_playbook("renew_certificates", inventory=anna))
    assert api.get("/api/v1/nodes/w1")["status"]["capacity"]["pods"] == "150"

    git(anna, "pull", ben)
    git(anna, "revert", "--no-edit", "HEAD")
    assert "maxPods: 150 -> (unset)" in assert_ok(run_playbook("site", inventory=anna)).output


@pytest.fixture
def guarded_pod(kubectl):
    """A pod on w2 for whose end a drain waits, until the function of this fixture is called."""
    labels = {"app": "guarded"}
    container = {"name": "pause", "image": f"registry.k8s.io/pause:{DEFAULT['pause']}", "imagePullPolicy": "Never"}
    pod = {"nodeSelector": {"kubernetes.io/hostname": "w2"}, "containers": [container]}
    metadata = {"labels": labels, "finalizers": ["example.com/hold"]}
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": metadata, "spec": pod}}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "guarded"}, "spec": spec}
    kubectl("create", "--filename=-", stdin=json.dumps(deployment))
    kubectl("rollout", "status", "deployment/guarded")

    def release():
        kubectl("delete", "deployment/guarded", "--ignore-not-found")
        for name in kubectl("get", "pods", "--selector=app=guarded", "--output=name").split():
            kubectl("patch", name, "--type=merge", '--patch={"metadata": {"finalizers": null}}')

    yield release
    release()


def test_colleague_learns_how_to_finish_an_interrupted_run(anna, ben, api, guarded_pod):
    option = "maintenance_take_out=w2"
    command = playbook_command("maintenance", inventory=anna, arguments=("-e", option))
    with subprocess.Popen(
        ["env", "--default-signal=INT", *command], env=environment(), stdin=subprocess.DEVNULL
    ) as run:
        wait_until("the cordon", lambda: api.get("/api/v1/nodes/w2")["spec"].get("unschedulable"), within=300)
        run.send_signal(signal.SIGINT)

    def read_commands():
        run_playbook("status", inventory=ben)
        findings = json.loads((ben / "status/status.json").read_text())["findings"]
        return [finding["command"] for finding in findings if "cordoned" in finding["what"]]

    wait_until("the command", lambda: [line for line in read_commands() if line.endswith(option)], within=180)
    history = assert_ok(run_playbook("history", inventory=ben)).flat_output
    assert "failed or was interrupted" in history.partition(f"with -e {option}")[2]

    guarded_pod()
    assert_ok(run_playbook("maintenance", "-e", option, inventory=ben))
    assert_ok(run_playbook("maintenance", "-e", "maintenance_bring_back=w2", inventory=ben))
    assert "has not finished" not in assert_ok(run_playbook("status", "-e", "status_wait=120", inventory=anna)).output


def test_restore_of_a_namespace_names_who_returns_and_which_tokens_end(anna, ben, kubectl):
    kubectl("create", "namespace", "team")
    kubectl("create", "serviceaccount", "deployer", "--namespace=team")
    assert_ok(run_playbook("kubeconfig", "-e", "pki_user=carl pki_user_namespace=team", inventory=anna))
    assert_ok(run_playbook("backup", PASSPHRASE, inventory=ben))
    assert_ok(run_playbook("kubeconfig", "-e", "pki_user=carl pki_user_revoke=true", inventory=ben))
    history = assert_ok(run_playbook("history", inventory=anna)).flat_output
    assert ("pki_user_revoke=true" in history, "carl has a kubeconfig" in history) == (True, False)
    kubectl("delete", "namespace", "team")

    preview = run_playbook("restore_objects", PASSPHRASE, "-e", "restore_objects_namespace=team", inventory=ben)
    assert "GIVES ACCESS BACK to user carl" in preview.flat_output
    assert "serviceaccount/deployer returns with a new UID, so ITS FORMER TOKENS END" in preview.flat_output
