"""A run evaluates the definition of a host once, and takes only the steps for the parts that differ."""

from __future__ import annotations

import json
import re

import pytest
import yaml

from tests.bench.played.cluster import ROOT, Cluster

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("simulated"), masters=1)
    # With a setting of its own, no worker is like another.
    for seconds, name in enumerate(cluster.add_workers(3), 200):
        cluster.groups["workers"][name]["workers_drain_timeout"] = seconds
    cluster.playbook("site").ok()
    return cluster


def list_comparisons(output):
    """Return each result of compare_host in the output of -v: the host, and its parts that differ."""
    results = re.findall(r"ok: \[(\w+)\] => \n +changed: false\n +differing:(.*?)\n +phase:", output, re.DOTALL)
    return [(host, yaml.safe_load(parts)) for host, parts in results]


def find_differences(cluster, folder):
    """Return what compare_host finds, and the hosts that have changes in a plan file, which compares all parts."""
    run = cluster.playbook("site", "--check", "-v", f"--extra-vars=cluster_plan_json={folder}/plan.json").ok()
    changes = json.loads((folder / "plan.json").read_text())["changes"]
    return dict(list_comparisons(run.output)), {host for change in changes for host in change["hosts"]}


def list_sent_units(run, component):
    sent = [arguments["components"] for _host, module, arguments in run.calls if module == "components"]
    return [entry["unit"] for entries in sent for entry in entries if entry["name"] == component]


def test_parts_are_left_alone_only_if_the_preview_has_nothing_for_them(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    workers = cluster.groups["workers"]
    cluster.variables["etcd_snapshot_schedule"] = "weekly"
    workers["w0001"] |= {"workers_kubelet_flags": {"v": "{{ own }}"}, "own": 3}
    workers["w0002"]["pki_key_type"] = "rsa-2048"
    found, previewed = find_differences(cluster, tmp_path)
    assert found == {"m1": ["etcd"], "w0001": ["node"], "w0002": ["certificates", "node"], "w0003": []}
    assert previewed == {"m1", "w0001", "w0002"}


def test_one_rendering_serves_to_compare_plan_apply_and_verify_and_is_not_readable_on_disk(
    built, tmp_path, monkeypatch
):
    cluster = built.copy(tmp_path / "cluster")
    template = tmp_path / "scheduler.service.j2"
    counter = f"{{{{ lookup('ansible.builtin.pipe', 'echo rendered >>{tmp_path}/count') }}}}"
    own_template = (ROOT / "roles/masters/templates/kube-scheduler.service.j2").read_text()
    template.write_text(f"{own_template}# A default of another role: {{{{ etcd_data_directory }}}}{counter}\n")
    cluster.variables["masters_scheduler_unit_template"] = str(template)
    monkeypatch.setenv("ANSIBLE_LOCAL_TEMP", str(tmp_path / "temporary"))
    stored = []

    def read_definitions(_host, module, _arguments, _answer):
        if module == "components":
            stored.extend(path.read_text() for path in tmp_path.glob("temporary/*/quorate/definitions/*/*"))

    cluster.watch = read_definitions
    run = cluster.playbook("site", "-v", "--limit=m1").ok()

    assert list_comparisons(run.output) == [("m1", ["control_plane"]), ("m1", [])]
    (unit,) = list_sent_units(run, "kube-scheduler")
    assert "A default of another role: /var/lib/etcd" in unit
    assert (tmp_path / "count").read_text() == "rendered\n"
    assert "DEPRECATION WARNING" not in run.output
    assert stored
    for text in [*stored, run.output]:
        assert "PRIVATE KEY" not in text


def test_hooks_set_variables_for_the_restart_and_read_the_defaults_of_roles(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    hook = tmp_path / "hook.yml"
    hook.write_text(json.dumps([{"name": "Raise the level", "ansible.builtin.set_fact": {"level": 4}}]))
    after = tmp_path / "after.yml"
    after.write_text(
        json.dumps([{"name": "Show", "ansible.builtin.debug": {"msg": "<{{ container_runtime_socket }}>"}}])
    )
    cluster.variables["cluster_hooks"] = {"before_host": str(hook), "after_host": str(after)}
    cluster.groups["workers"]["w0001"]["workers_kubelet_flags"] = {"v": "{{ level | default(3) }}"}
    run = cluster.playbook("site", "--limit=w0001").ok()
    (unit,) = list_sent_units(run, "kubelet")
    assert "--v=4" in unit
    assert "</run/containerd/containerd.sock>" in run.output


def test_last_check_repeats_only_the_part_that_still_differs_and_fails_for_it(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    hook = tmp_path / "after_host.yml"
    hook.write_text(json.dumps([{"set_fact": {"workers_kubelet_flags": {"v": 4}}}]))
    cluster.variables["cluster_hooks"] = {"after_host": str(hook)}
    cluster.groups["workers"]["w0001"] |= {"workers_kubelet_flags": {"v": 3}, "pki_renew": ["kubelet"]}
    run = cluster.playbook("site", "--limit=w0001")
    assert run.code != 0
    assert "certificates" in [module for _host, module, _arguments in run.calls]
    assert re.search(r"has not completed its plan.*w0001: .*kubelet", " ".join(run.output.split()))
    assert re.findall(r"item=([^)]*), in check mode\)", run.output) == ["Compare the node"]


def test_huge_template_is_refused_unread(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    template = tmp_path / "kubelet.service.j2"
    with template.open("wb") as file:
        file.truncate(1 << 40)
    cluster.groups["workers"]["w0001"]["workers_kubelet_unit_template"] = str(template)
    run = cluster.playbook("site", "--limit=w0001")
    assert run.code != 0
    assert f"{template} is larger than 64 MiB" in " ".join(run.output.split())
    assert list_sent_units(run, "kubelet") == []


def test_restart_of_a_node_has_no_task_for_hooks_drains_and_canaries_that_it_lacks(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    cluster.groups["workers"]["w0001"]["workers_kubelet_flags"] = {"v": 3}
    run = cluster.playbook("site", "--limit=w0001").ok()
    assert len(list_sent_units(run, "kubelet")) == 1
    tasks = re.findall(r"^TASK \[(.*)\]", run.output, re.MULTILINE)
    assert [name for name in tasks if re.search("hook|Drain|canary|control plane|certificates of", name)] == []


@pytest.mark.parametrize(
    ("variables", "differs"),
    [
        ({}, False),
        ({"masters_scheduler_flags": {"v": 3}}, True),
        ({"cluster_events_store": "separate"}, True),
        ({"node_metrics": True}, True),
    ],
    ids=["nothing", "flag", "events", "option"],
)
def test_master_is_left_alone_only_if_the_preview_has_nothing_for_it(built, tmp_path, variables, differs):
    cluster = built.copy(tmp_path / "cluster")
    cluster.variables |= variables
    found, previewed = find_differences(cluster, tmp_path)
    assert (bool(found["m1"]), "m1" in previewed) == (differs, differs), found


def test_tokens_of_issuers_that_an_earlier_version_has_joined_stay_valid(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    for issuers in ("https://a,https://b", ["https://a", "https://b"]):
        cluster.variables["masters_api_server_flags"] = {"service-account-issuer": issuers}
        run = cluster.playbook("site", "--limit=m1").ok()
    [unit] = list_sent_units(run, "kube-apiserver")
    assert re.findall(r"account-issuer=(\S+)", unit) == ["https://a", "https://b", "https://a,https://b"]
    assert "service-account-issuer lacks" not in run.output
    assert list_sent_units(cluster.playbook("site", "--limit=m1").ok(), "kube-apiserver") == []
