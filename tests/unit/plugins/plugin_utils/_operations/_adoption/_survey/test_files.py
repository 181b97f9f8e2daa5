"""The files that a survey writes."""

from pathlib import Path

import jinja2
import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import (
    _directory,
    _inventory_check,
    _inventory_files,
    _propose,
    _report,
    _user_inventory,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _host_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions
from tests.kubeadm_answers import API, ETCD, MASTERS, change, containerd, static_pod, survey, worker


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


def render(proposal):
    """The variables of the group all, and all files."""
    assert not proposal.is_refused, proposal.notes
    files = _inventory_files.render_files(
        proposal.cluster, proposal.variables, {name: {} for name in proposal.variables}
    )
    return yaml.safe_load(files[_inventory_files.GROUP_VARS_FILE]), files


def set_own_values(hosts):
    for name, host in hosts.items():
        address = host["system"]["addresses"][1]
        host["kubelet"]["arguments"] += [
            f"--provider-id=cloud://{ord(name[0])}{name[1]}",
            f"--address={address}",
            "--v=2",
        ]
        if name in MASTERS:
            static_pod(ETCD, f"--listen-metrics-urls=http://{address}:2381", on=[name])(hosts)
            static_pod(API, "--service-account-issuer=https://192.168.77.11", on=[name])(hosts)


def keep_one_host(hosts):
    for name in ("m2", "m3", "w1"):
        del hosts[name], hosts["m1"]["api"]["nodes"][name]
    del hosts["m1"]["etcd"]["members"][:2]
    for path, value in {"proxy 0 wanted": 1, "flannel 0 wanted": 1, "nodes m1 taints": []}.items():
        change(f"api {path}", value)(hosts)


@pytest.mark.parametrize("edits", [[], [keep_one_host]], ids=["four hosts", "one host"])
def test_new_host_inherits_no_value_of_another_host(edits):
    proposal = survey(set_own_values, *edits, adopt_accept_downtime=True)
    common, files = render(proposal)
    assert common["workers_kubelet_flags"] == {"v": "2"}
    assert common["masters_api_server_flags"]["service-account-issuer"] == "https://192.168.77.11"
    urls = jinja2.Template(common["etcd_flags"]["listen-metrics-urls"])
    assert urls.render(node_address="192.0.2.4") == "http://192.0.2.4:2381"
    assert urls.render(ansible_host="192.0.2.5") == "http://192.0.2.5:2381"
    for name, variables in proposal.variables.items():
        own = yaml.safe_load(files[f"host_vars/{name}/cluster.yml"])
        assert own == {"workers_kubelet_flags": variables["workers_kubelet_flags"]}


def test_new_host_gets_neither_the_settings_of_masters_nor_those_of_one_worker():
    gpu = containerd("", "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.gpu]\nruntime_type = 'gpu'")
    proposal = survey(gpu, change("kubelet config", {"maxPods": 20}, on=MASTERS))
    common, _files = render(proposal)
    assert common["workers_kubelet_config"] == proposal.variables["w1"]["workers_kubelet_config"]
    assert common["container_runtime_config"] == proposal.variables["m1"]["container_runtime_config"]


def test_host_that_inherits_the_values_of_another_is_found():
    proposal = survey(set_own_values)

    def find_hosts():
        inventory, _problems = _inventory_check.build_inventory(proposal.cluster, proposal.variables)
        return [problem.hosts for problem in _host_values.find_problems(inventory)]

    assert find_hosts() == []
    for name, variable in (("w1", "workers_kubelet_flags"), ("m3", "etcd_flags")):
        proposal.variables[name][variable] = proposal.variables["m1"][variable]
    assert find_hosts() == [("m1", "w1"), ("m3",)]
    proposal.variables["m2"]["etcd_flags"] = {"listen-metrics-urls": "http://localhost:2381,http://m2.example:2381"}
    assert find_hosts().count(("m2",)) == 1


def test_versions_stay_until_an_upgrade():
    older = [change(f"api nodes {name} runtime", "containerd://2.1.4") for name in (*MASTERS, "w1")]
    common, files = render(survey(*older, cluster_versions={"runc": "1.4.0", "containerd": "2.2.0"}))
    named = common["cluster_versions"]
    recorded = _versions.parse(files[_versions.FILE])
    assert named == {"runc": "1.4.0"}
    assert _versions.choose(named=named, recorded=recorded)["containerd"] == "2.1.4"
    assert _versions.choose(named=named, recorded=recorded, renewed=recorded) == _versions.choose(
        named=named, recorded={}
    )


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
