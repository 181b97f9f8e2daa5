"""Texts of Ansible Vault in the output, plans, history, status and diagnosis of a cluster, on played hosts."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _setting_changes
from tests.bench.played.cluster import Cluster
from tests.bench.played.machine import CHECK
from tests.cluster.diagnosis import texts
from tests.cluster.secrets import secrets_in_text
from tests.unit.playbooks.test_vault_origins import PASSWORD, encrypt

pytestmark = pytest.mark.long

OLD = "the first value, which the vault loses"
NEW = "a second value that is longer than any line of a summary, " * 2 + "and ends here"
LABEL = "rack-of-the-bank"
NAME = "name-of-a-customer"
SECRETS = {
    "old": OLD[:20],
    "new": NEW[:20],
    "old without blanks": "thefirstvalue",
    "new without blanks": "asecondvalue",
}
SECRETS |= {"label": LABEL, "name": NAME}


def describe_files(cluster: Cluster, name: str, module: str, arguments: dict, answer: dict) -> None:
    """Add what a real host tells about its files in a preview."""
    if module != "components" or not arguments.get(CHECK):
        return
    answer |= {"diff": [], "settings": {}}
    for component in map(_model.parse, arguments["components"]):
        for file in component.list_written_files():
            before = cluster.host(name).state["contents"].get(file.path, "")
            if before and before != file.content:
                headers = {"before_header": file.path, "after_header": file.path}
                answer["diff"].append({**headers, "before": before, "after": file.content})
                answer["settings"][component.name] = _setting_changes.describe(
                    file.path, before=before, after=file.content
                )


def test_vaulted_texts_are_applied_and_shown_nowhere(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    cluster.watch = lambda *call: describe_files(cluster, *call)
    (tmp_path / "password").write_text(PASSWORD)
    (cluster.inventory / "host_vars").mkdir()
    options = (f"--vault-password-file={tmp_path}/password", "--diff", "-v")
    headers = {"X-Tenant": ["of {{ tenant }}"]}
    cluster.variables["container_runtime_config"] = {
        "plugins": {"io.containerd.cri.v1.images": {"registry": {"headers": headers}}}
    }
    cluster.variables["tenant"] = {"__ansible_vault": encrypt(OLD)}
    shown = [cluster.playbook("site", *options).ok().output]

    cluster.variables["tenant"] = {"__ansible_vault": encrypt(NEW)}
    cluster.variables["customer"] = {"__ansible_vault": encrypt(NAME)}
    cluster.variables["addons_objects"] = [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "{{ customer }}"}}
    ]
    (cluster.inventory / "host_vars/w0001.yml").write_text(encrypt(f"node_labels: {{rack: {LABEL}}}"))
    files = (f"--extra-vars=cluster_plan_json={tmp_path}/plan.json cluster_plan_markdown={tmp_path}/plan.md", "--check")
    shown.append(cluster.playbook("site", *options, *files).ok().output)
    markdown = (tmp_path / "plan.md").read_text()
    assert "X-Tenant: (hidden) -> of(secret)" in markdown
    assert "label rack=(secret)" in markdown
    assert "object Namespace (secret): apply" in markdown
    shown += [markdown, (tmp_path / "plan.json").read_text()]

    shown.append(
        cluster.playbook("site", *options, f"--extra-vars=cluster_plan_approved={tmp_path}/plan.json").ok().output
    )
    worker = cluster.host("w0001").state
    assert NEW in worker["contents"]["/etc/containerd/config.toml"]
    assert LABEL in json.dumps(worker["node"])

    cluster.change("w0001", journal=f"first line\nheader {NEW}\nlabel {LABEL}")
    shown.append(cluster.playbook("diagnose", *options, "--extra-vars=diagnose_hosts=w0001").ok().output)
    archive = texts(cluster.inventory / "status")
    assert archive["hosts/w0001/kubelet.log"].splitlines() == ["first line", "header (secret)", "label (secret)"]
    assert "restarted containerd" in archive["history.txt"]
    assert secrets_in_text("\n".join([*shown, *archive.values()]), SECRETS) == set()
