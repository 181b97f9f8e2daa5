"""Plan files under ansible-runner, with played hosts. Each job has a new folder. The playbooks for AWX are those of the documentation."""

from __future__ import annotations

import json
import re
import shutil

import pytest

from tests import claims
from tests.bench.played.cluster import ROOT, Cluster

pytestmark = pytest.mark.long

PLAN, APPLY = re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/howto/pipelines.md").read_text().partition("### AWX")[2])
SITE = "- import_playbook: quorate.kubernetes.site"
SECRET = "weak-password"
UNPREVIEWED = """
- hosts: m1
  gather_facts: false
  tasks:
    - name: Apply one more object
      quorate.kubernetes.manifests:
        pki_directory: "{{ inventory_dir }}/pki"
        objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: forgotten, namespace: default}}]
"""
FLANNEL = "/etc/kubernetes/flanneld/client.crt"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.groups["workers"]["m1"] = {}
    found.playbook("site").ok()
    return found


def changing(run):
    """The modules that ran outside of check mode, except the one that observes."""
    return {module for _host, module, arguments in run.calls if not arguments.get("_ansible_check_mode")} - {"host_facts", "witness"}


def artifacts(folder):
    events = [json.loads(path.read_text()) for path in (folder / "artifacts/job/job_events").glob("*.json")]
    return next(event["event_data"]["artifact_data"] for event in events if event["event"] == "playbook_on_stats")


def test_only_the_approved_plan_is_applied(cluster, tmp_path):
    def apply(name):
        return cluster.job(tmp_path / name, APPLY, cluster_plan_approved=str(tmp_path / name / "plan.json"), **artifacts(tmp_path / "plan"))

    host, version = cluster.host("m1"), cluster.variables["cluster_version"]
    del host.state["certificates"][FLANNEL]
    host.state["artifacts"][f"/opt/quorate/kubernetes/{version}/kubectl"] = "0"
    host.save()
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {"password": SECRET}}
    cluster.variables.update(masters_scheduler_flags={"v": 3}, node_labels={"rack": "a"}, addons_objects=[secret])

    files = {"cluster_plan_json": str(tmp_path / "plan/plan.json"), "cluster_plan_markdown": "plan.md"}
    assert changing(cluster.job(tmp_path / "plan", PLAN, options="--check", **files).ok()) == set()
    text, markdown = (tmp_path / "plan/plan.json").read_text(), (tmp_path / "plan/project/plan.md").read_text()
    assert [(one["kind"], one["name"], one["action"], one["hosts"]) for one in json.loads(text)["changes"]] == [
        ("certificate", FLANNEL, "make", ["m1"]),
        ("component", "kube-scheduler", "restart", ["m1"]),
        ("node", "labels and taints", "set", ["m1"]),
        ("object", "Secret login", "apply", []),
        ("program", f"kubernetes {version}", "install", ["m1"]),
    ]
    assert "label rack=a" in markdown
    assert SECRET not in text + markdown

    cluster.variables["masters_scheduler_flags"] = {"v": 4}
    refused = apply("refused")
    assert (refused.code, changing(refused), "m1" in refused.changed) == (2, set(), False), refused.output[-4000:]
    assert "kube-scheduler: restart" in refused.output.partition("no longer the approved one")[2]

    cluster.variables["masters_scheduler_flags"] = {"v": 3}
    assert {"artifacts", "certificates", "components", "manifests", "node"} <= changing(apply("applied").ok())

    cluster.job(tmp_path / "after", SITE, options="--check", cluster_plan_json="plan.json", cluster_plan_fail_on_drift=True).ok()
    assert json.loads((tmp_path / "after/project/plan.json").read_text())["result"] == "no_drift"


def with_unpreviewed_task(folder):
    """A copy of the collection whose playbook site has one more task before it releases the lock."""
    collection = folder / "collections/ansible_collections/quorate/kubernetes"
    for name in ("meta", "playbooks", "plugins", "roles"):
        shutil.copytree(ROOT / name, collection / name)
    shutil.copy(ROOT / "ansible.cfg", folder)
    text = (site := collection / "playbooks/site.yml").read_text()
    place = text.rindex("\n- ", 0, text.index("stages/unlock.yml"))
    site.write_text(text[:place] + UNPREVIEWED + text[place:])
    return folder


def test_change_that_the_preview_lacks_is_reported(cluster, tmp_path):
    edited, named = cluster.copy(tmp_path / "cluster"), 'cluster: "object ConfigMap default/forgotten: apply", in the task'
    edited.playbook("site", "--check", f"--extra-vars=cluster_plan_json={tmp_path}/approved.json").ok()
    edited.collection = with_unpreviewed_task(tmp_path / "edited")

    check = edited.playbook("site", "--check", f"--extra-vars=cluster_plan_json={tmp_path}/plan.json")
    assert (check.code, named in check.output, (tmp_path / "plan.json").exists()) == (2, True, False), check.output[-4000:]

    run = edited.playbook("site", f"--extra-vars=cluster_plan_approved={tmp_path}/approved.json")
    assert (run.code, named in run.output, "manifests" in changing(run)) == (2, True, True), run.output[-4000:]
    newest = max(claims.history(edited.host("m1").root).glob("*.json"))
    assert json.loads(newest.read_text())["state"] == "finished"
