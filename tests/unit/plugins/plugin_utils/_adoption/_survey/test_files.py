"""The files that a survey writes."""

from pathlib import Path

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _directory,
    _inventory_files,
    _propose,
    _report,
    _user_inventory,
)
from tests.kubeadm_answers import MASTERS, survey, worker


def test_only_a_node_that_differs_gets_a_file_and_an_alias_stays_reachable():
    proposal = survey(worker("kubelet config", {"maxPods": 200}), lambda hosts: hosts.update(alias=hosts.pop("w1")))
    files = _inventory_files.render_files(
        proposal.cluster, proposal.variables, {name: {"ansible_user": "me"} for name in (*MASTERS, "alias")}
    )
    own = {name: yaml.safe_load(text) for name, text in files.items() if name.startswith("host_vars")}
    assert own == {
        "host_vars/w1/cluster.yml": {"workers_kubelet_config": proposal.variables["w1"]["workers_kubelet_config"]}
    }
    hosts = yaml.safe_load(files["hosts.yml"])
    assert hosts["all"] == {"vars": {"ansible_user": "me"}}
    assert hosts["workers"]["hosts"] == {"w1": {"ansible_host": "alias", "node_address": "192.168.77.21"}}


def test_secrets_and_expressions_of_the_connection_are_left_out():
    hidden = {
        "ansible_become_password": "a",
        "ansible_user": "{{ vaulted }}",
        "ansible_ssh_common_args": "-o ProxyCommand='sshpass -p a'",
    }
    assert _user_inventory.split_connection_variables({"ansible_port": 2222, "other": 1, **hidden}) == (
        {"ansible_port": 2222},
        list(hidden),
    )


def test_replaced_and_removed_files_have_copies(tmp_path):
    assert _directory.write(str(tmp_path), {"a/edited": b"mine", "stale": b"old", "same": b"same"}) == ""
    wanted = {"a/edited": "new", "stale": None, "same": "same"}
    copies = Path(_directory.write(str(tmp_path), _directory.find_changes(str(tmp_path), wanted)))
    assert {path.name: path.read_text() for path in copies.rglob("*") if path.is_file()} == {
        "edited": "mine",
        "stale": "old",
    }
    assert _directory.find_changes(str(tmp_path), wanted) == {}


def test_only_releases_without_a_checksum_are_pinned():
    variables = {"cluster_version": "1.2.3", "cluster_versions": {"etcd": "3.6.1"}}
    assert _report.find_unpinned_releases(variables, ["kubernetes/1.2.3/amd64/kubelet", "etcd/3.6.10/amd64/etcd"]) == [
        "etcd=3.6.1"
    ]


def test_text_of_a_host_stays_text_in_the_report():
    report = _report.render_markdown(_propose.propose({"w1": {"error": "a\n## Next\x1b <b> {{ c }}"}}, {}), [])
    assert report.count("\n## Next") == 1
    assert not [text for text in ("\x1b", " <b>", "{{") if text in report]
