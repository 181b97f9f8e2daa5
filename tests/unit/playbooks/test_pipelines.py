"""Plan files under ansible-runner, with played hosts. Each job has a new folder. The playbooks for AWX are those of the documentation."""

from __future__ import annotations

import json
import re
import shutil

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from tests import claims
from tests.bench.played.cluster import ROOT, Cluster

pytestmark = pytest.mark.long

PLAN, APPLY = ((ROOT / f"docs/examples/awx-{name}.yml").read_text() for name in ("plan", "apply"))
(VARIABLES,) = re.findall(r"`(inventory_dir: [^`]+)`", (ROOT / "docs/team.md").read_text())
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


def job(cluster, folder, playbook, **variables):
    """With the extra variables of the documentation."""
    return cluster.job(folder, playbook, **yaml.safe_load(VARIABLES.replace("/runner", str(folder))), **variables)


def changing(run):
    """The modules that ran outside of check mode, except the one that observes."""
    return {module for _host, module, arguments in run.calls if not arguments.get("_ansible_check_mode")} - {
        "host_facts",
        "witness",
    }


def artifacts(folder):
    events = [json.loads(path.read_text()) for path in (folder / "artifacts/job/job_events").glob("*.json")]
    return next(event["event_data"]["artifact_data"] for event in events if event["event"] == "playbook_on_stats")


def test_only_the_approved_plan_is_applied(cluster, tmp_path):
    own = cluster.copy(tmp_path / "cluster")

    def apply(name):
        return job(
            own,
            tmp_path / name,
            APPLY,
            cluster_plan_approved=str(tmp_path / name / "plan.json"),
            **artifacts(tmp_path / "plan"),
        )

    host, version = own.host("m1"), own.variables["cluster_version"]
    del host.state["certificates"][FLANNEL]
    host.state["artifacts"][f"/opt/quorate/kubernetes/{version}/kubectl"] = "0"
    host.save()
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "login"}, "stringData": {"password": SECRET}}
    (manifest := tmp_path / "app.yaml").write_text("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}")
    own.variables["addons_files"] = [str(manifest)]
    own.variables.update(masters_scheduler_flags={"v": 3}, node_labels={"rack": "a"}, addons_objects=[secret])

    files = {"cluster_plan_json": str(tmp_path / "plan/plan.json"), "cluster_plan_markdown": "plan.md"}
    assert changing(job(own, tmp_path / "plan", PLAN, options="--check", **files).ok()) == set()
    text, markdown = (tmp_path / "plan/plan.json").read_text(), (tmp_path / "plan/project/plan.md").read_text()
    assert [(one["kind"], one["name"], one["action"], one["hosts"]) for one in json.loads(text)["changes"]] == [
        ("certificate", FLANNEL, "make", ["m1"]),
        ("component", "kube-scheduler", "restart", ["m1"]),
        ("node", "labels and taints", "set", ["m1"]),
        ("object", "Namespace shop", "apply", []),
        ("object", "Secret login", "apply", []),
        ("program", f"kubernetes {version}", "install", ["m1"]),
    ]
    assert "label rack=a" in markdown
    assert "app.yaml" in markdown
    assert SECRET not in text + markdown

    own.variables["masters_scheduler_flags"] = {"v": 4}
    approved = manifest.read_text()
    manifest.write_text(approved.replace("shop", "shop, labels: {a: b}"))
    refused = apply("refused")
    assert (refused.code, changing(refused), "m1" in refused.changed) == (2, set(), False), refused.output[-4000:]
    assert "kube-scheduler: restart" in refused.output.partition("no longer the approved one")[2]
    assert '"object Namespace shop: apply" has other content' in refused.output.replace("\\", "")

    manifest.write_text(approved)
    own.variables["masters_scheduler_flags"] = {"v": 3}
    assert {"artifacts", "certificates", "components", "manifests", "node"} <= changing(apply("applied").ok())

    job(
        own,
        tmp_path / "after",
        SITE,
        options="--check",
        cluster_plan_json="plan.json",
        cluster_plan_fail_on_drift=True,
    ).ok()
    assert json.loads((tmp_path / "after/project/plan.json").read_text())["result"] == "no_drift"


def test_files_of_the_project_and_encrypted_values_reach_a_job(cluster, tmp_path):
    own = cluster.copy(tmp_path / "cluster")
    refused = own.job(tmp_path / "without pki", SITE)
    assert (refused.code, changing(refused), "the extra variable inventory_dir" in refused.output) == (
        2,
        set(),
        True,
    ), refused.output[-4000:]

    (own.inventory / "rack.txt").write_text("b")
    (own.inventory / "group_vars").mkdir()
    (own.inventory / "group_vars/masters.yml").write_text(
        f"room: !vault {json.dumps(_vault.encrypt(b'cellar', SECRET).decode())}"
    )
    (password := tmp_path / "password").write_text(SECRET)
    own.variables["node_labels"] = {"rack": "{{ lookup('file', inventory_dir ~ '/rack.txt') }}", "room": "{{ room }}"}
    refused = own.job(tmp_path / "without files", SITE, options=f"--vault-password-file={password}")
    assert "the extra variable inventory_dir" in refused.output, refused.output[-4000:]
    job(own, tmp_path / "job", SITE, options=f"--vault-password-file={password}").ok()
    assert {"rack": "b", "room": "cellar"}.items() <= own.host("m1").state["node"]["metadata"]["labels"].items()


def test_job_that_lacks_a_worker(cluster, tmp_path):
    own = cluster.copy(tmp_path / "cluster")
    own.add_workers(1)
    own.playbook("site").ok()
    names = {"awx_job_template_name": "Site", "awx_workflow_job_name": "Site"}
    refused = job(own, tmp_path / "slice", SITE, disabled=["w0002"], **names)
    assert (refused.code, changing(refused), "looks like a slice" in refused.output) == (2, set(), True), (
        refused.output[-4000:]
    )
    run = job(own, tmp_path / "disabled", SITE, options="--check", disabled=["w0002"]).ok()
    assert "lacks the nodes w0002" in " ".join(run.output.split())


def test_files_beside_the_inventory_are_sent_once(cluster, tmp_path):
    own = cluster.copy(tmp_path / "cluster")
    (own.folder / "app.yaml").write_text(
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: rules}, data: {a: '{{ $labels.pod }}'}}"
    )
    own.variables["addons_files"] = "../app.yaml"
    sent = next(
        arguments
        for _host, _module, arguments in own.playbook("site").ok().calls
        if arguments.get("record") == "objects"
    )
    assert [thing["data"] for thing in json.loads(sent["documents"]) if thing["kind"] == "ConfigMap"] == [
        {"a": "{{ $labels.pod }}"}
    ]
    assert "manifests" not in {module for _host, module, _arguments in own.playbook("site").ok().calls}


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
    edited, named = (
        cluster.copy(tmp_path / "cluster"),
        'cluster: "object ConfigMap default/forgotten: apply", in the task',
    )
    edited.playbook("site", "--check", f"--extra-vars=cluster_plan_json={tmp_path}/approved.json").ok()
    edited.collection = with_unpreviewed_task(tmp_path / "edited")

    check = edited.playbook("site", "--check", f"--extra-vars=cluster_plan_json={tmp_path}/plan.json")
    assert (check.code, named in check.output, (tmp_path / "plan.json").exists()) == (2, True, False), check.output[
        -4000:
    ]

    run = edited.playbook("site", f"--extra-vars=cluster_plan_approved={tmp_path}/approved.json")
    assert (run.code, named in run.output, "manifests" in changing(run)) == (2, True, True), run.output[-4000:]
    newest = max(claims.history(edited.host("m1").root).glob("*.json"))
    assert json.loads(newest.read_text())["state"] == "finished"
