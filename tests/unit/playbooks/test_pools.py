"""What the role pools publishes, and the playbook user_data. A fake action replaces the requests to the API."""

from __future__ import annotations

import base64
import json
import os
import re
import subprocess
import sys
import zipfile

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _machine
from tests import checkout
from tests.company_root import make_ca

FAKE_ACTION = """
import json
import os
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base


class ActionModule(_base.Action):
    def perform(self):
        with open(os.environ["APPLIED"], "w") as applied:
            json.dump(self._task.args.get("objects", []), applied)
        return {"changed": True}
"""
PLAYBOOK = """
- hosts: localhost:all
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: quorate.kubernetes.cluster, tasks_from: check}
- hosts: m1
  gather_facts: false
  tasks:
    - quorate.kubernetes.authorities: {pki_directory: "{{ inventory_dir }}/pki"}
    - ansible.builtin.include_role: {name: quorate.kubernetes.pools, tasks_from: update}
    - ansible.builtin.include_role: {name: quorate.kubernetes.pools, tasks_from: user_data}
"""
PASSWORD = "password-of-the-registry"
COMMON = {
    "addons_storage": True,
    "addons_load_balancer_addresses": ["192.0.2.240/28"],
    "node_firewall_networks": None,
    "artifacts_source": "directory",
    "artifacts_directory": "{{ inventory_dir }}/../programs",
    "artifacts_mirror": "https://mirror.example.com/k8s",
    "cluster_api_endpoint": "api.example.com:6443",
    "workers_kubelet_config": "{{ {'maxPods': 10 * 5} }}",
    "workers_kube_proxy_mode": "",
    "workers_kube_proxy_flags": {"v": "{{ 4 if inventory_hostname == 'm1' else 2 }}"},
    "cluster_pools": {
        "web": {"network": "10.0.1.0/24", "maximum": 5},
        "batch": {
            "network": "10.0.2.0/24",
            "maximum": "5",
            "labels": {"gpu": "a100"},
            "settings": {
                "container_runtime_name": "docker",
                "workers_kubelet_config": {"maxPods": 20},
                "workers_kube_proxy_flags": {"v": 2},
                "node_keep_swap": "yes",
                "node_firewall_networks": [],
                "node_probe": "yes",
            },
        },
        "private": {
            "network": "10.0.2.0/24",
            "maximum": 5,
            "settings": {
                "container_runtime_registries": {"registry.example.com": {"username": "me", "password": PASSWORD}},
                "node_firewall_networks": "10.0.0.0/16,192.0.2.0/24",
                "container_runtime_static": True,
                "node_trusted_cas": make_ca("Example Proxy"),
            },
        },
    },
}


NEW_OPTION = """
PACKAGES += (Package(name="probe", version="1.0.0"),)
COMPONENTS += (ComponentRow(name="probe", package="probe", kinds=("node_probe",)),)
"""


def with_new_option(folder):
    """A checkout with the edits that add an optional component, and with a setting that depends on a label."""
    collection = checkout.copy(folder)
    checkout.append(collection, "plugins/module_utils/_component_table.py", NEW_OPTION)
    checkout.append(
        collection,
        "roles/node/templates/probe.service.j2",
        "[Service]\nExecStart={{ cluster_topology.binaries.probe }}/probe\n",
    )
    checkout.append(collection, "roles/node/defaults/main.yml", "node_probe: false\n")
    declared = "      node_probe: {type: bool, default: false, description: [Whether it runs.]}\n      node_logs:\n"
    checkout.edit(collection, "roles/node/meta/argument_specs.yml", "      node_logs:\n", declared)
    driver = "cgroupDriver: \"{{ 'cgroupfs' if __workers_self.labels.gpu | default('') else 'systemd' }}\""
    checkout.edit(collection, "roles/workers/vars/main/kubelet.yml", "cgroupDriver: systemd", driver)
    return collection


def run(folder, common):
    collection = with_new_option(folder / "checkout")
    (collection / "plugins/action/manifests.py").write_text(FAKE_ACTION)
    (probe := folder / "programs/probe/1.0.0/amd64/probe").parent.mkdir(parents=True)
    probe.write_text("probe")
    target = _plan.ArtifactTarget(None, _component_table.versions("1.37"), "amd64", "/opt", images=True)
    for artifact in _plan.expand_catalogue(_component_table.build_artifact_table(), target):
        (folder / "programs" / artifact.key).parent.mkdir(parents=True, exist_ok=True)
        (folder / "programs" / artifact.key).write_text(artifact.key)
    (folder / "inventory").mkdir()
    # Only the master has these, and no pool may get them.
    master = {"ansible_host": "192.0.2.1", "node_sysctls": {"vm.swappiness": 7}}
    groups = {
        "all": {"vars": {**common, "artifacts_cache": str(folder / "cache")}},
        "masters": {"hosts": {"m1": master}},
        "workers": {"hosts": {"m1": None}},
    }
    (folder / "inventory/hosts.yml").write_text(yaml.safe_dump(groups))
    (folder / "play.yml").write_text(PLAYBOOK)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {
        "ANSIBLE_COLLECTIONS_PATH": str(collection / "collections"),
        "ANSIBLE_NOCOLOR": "1",
        "APPLIED": str(folder / "applied.json"),
    }
    command = [
        sys.executable,
        "-m",
        "ansible",
        "playbook",
        "-vvv",
        "--diff",
        "-i",
        "inventory/hosts.yml",
        "--limit=m1",
        "play.yml",
    ]
    done = subprocess.run(
        command, env=environment, cwd=folder, capture_output=True, text=True, timeout=900, check=False
    )
    return done.returncode, done.stdout + done.stderr


@pytest.fixture(scope="module")
def published(tmp_path_factory):
    folder = tmp_path_factory.mktemp("pools")
    code, output = run(folder, COMMON)
    assert code == 0, output[-4000:]
    secrets = [one for one in json.loads((folder / "applied.json").read_text()) if one["kind"] == "Secret"]
    return (
        folder,
        output,
        {
            one["metadata"]["name"]: {key: base64.b64decode(value) for key, value in one["data"].items()}
            for one in secrets
        },
    )


def files_of(published, pool, name="web-1"):
    definition = json.loads(published[2][f"quorate-pool-{pool}"]["definition.json"])
    components = _machine.build_components(definition, name=name, address="10.0.1.7", resolver="/etc/resolv.conf")
    return {file.path: file.content for component in components for file in component.list_written_files()}


@pytest.mark.long
def test_only_a_pool_with_trusted_cas_gets_them(published):
    secrets = {pool: published[2][f"quorate-pool-{pool}"] for pool in ("web", "private")}
    [(name, text)] = json.loads(secrets["private"]["definition.json"])["trusted_cas"].items()
    assert text == make_ca("Example Proxy")
    assert files_of(published, "private")["/etc/containerd/trusted-cas.txt"] == f"{name}\n"
    assert b"trusted" not in secrets["web"]["definition.json"]


def test_machine_gets_the_variables_of_all_and_its_own_values(published):
    files = files_of(published, "web", name="123")
    assert yaml.safe_load(files["/etc/kubernetes/kubelet/config.yaml"])["maxPods"] == 50
    proxy = yaml.safe_load(files["/etc/kubernetes/kube-proxy/config.yaml"])
    assert (proxy["hostnameOverride"], proxy["mode"]) == ("123", "iptables")
    assert "--node-ip=10.0.1.7" in files["/etc/systemd/system/kubelet.service"]
    assert "192.0.2.1:6443" in files["/etc/kubernetes/load-balancer/haproxy.cfg"]
    assert [
        path for path, text in files.items() if "@NODE" in text or "quorate-mark" in text or "swappiness" in text
    ] == []


def test_machine_gets_the_images_of_addons_except_those_for_volumes(published):
    definition = json.loads(published[2]["quorate-pool-web"]["definition.json"])
    paths = [
        file["path"]
        for file in definition["programs"]["amd64"]["files"]
        if file["path"].split("/")[-3] in _component_table.get_addon_packages()
    ]
    assert [os.path.basename(path) for path in paths] == ["metallb_controller.tar", "metallb_speaker.tar"]
    assert all(path in files_of(published, "web")["/etc/systemd/system/container-images.service"] for path in paths)
    assert set(definition["kinds"]).isdisjoint(_component_table.ADDONS)


def test_settings_apply_to_their_pool_only(published):
    batch, web = files_of(published, "batch"), files_of(published, "web")
    assert yaml.safe_load(batch["/etc/kubernetes/kubelet/config.yaml"])["maxPods"] == 20
    assert ["/etc/systemd/system/docker.service" in files for files in (batch, web)] == [True, False]
    login = base64.b64encode(f"me:{PASSWORD}".encode()).decode()
    texts = [str(files_of(published, pool)) for pool in ("private", "web")]
    assert [PASSWORD in text or login in text for text in texts] == [True, False]
    programs = json.loads(published[2]["quorate-pool-batch"]["definition.json"])["programs"]["amd64"]["files"]
    docker = _component_table.versions(_component_table.DEFAULT_KUBERNETES)["docker"]
    assert f"https://mirror.example.com/k8s/docker/{docker}/amd64/dockerd" in [one["url"] for one in programs]
    assert [one["path"] for one in programs if "kube-apiserver" in one["path"] or len(one["sha256"]) != 64] == []


def test_pool_installs_a_new_option_of_the_table_if_its_settings_turn_it_on(published):
    definitions = [json.loads(published[2][f"quorate-pool-{pool}"]["definition.json"]) for pool in ("batch", "web")]
    programs = [[file["path"] for file in one["programs"]["amd64"]["files"]] for one in definitions]
    assert ["/opt/quorate/probe/1.0.0/probe" in paths for paths in programs] == [True, False]
    assert ["/etc/systemd/system/probe.service" in files_of(published, pool) for pool in ("batch", "web")] == [
        True,
        False,
    ]


def test_each_pool_has_its_own_firewall_networks(published):
    systems = [
        json.loads(published[2][f"quorate-pool-{pool}"]["definition.json"])["system"]
        for pool in ("web", "batch", "private")
    ]
    assert [one["firewall_networks"] for one in systems] == [None, [], ["10.0.0.0/16", "192.0.2.0/24"]]
    assert "br_netfilter" in systems[0]["modules"]
    assert (systems[0]["abilities"], systems[0]["allows_selinux"]) == (
        ["iptables", "flannel_iptables", "pod_firewall", "source_check"],
        False,
    )


def test_only_the_pool_with_the_setting_gets_the_static_containerd(published):
    programs = [
        json.loads(published[2][f"quorate-pool-{pool}"]["definition.json"])["programs"] for pool in ("web", "private")
    ]
    urls = [file["url"] for one in programs for file in one["amd64"]["files"] if file["path"].endswith("/containerd")]
    assert [url.rpartition("/")[2] for url in urls] == ["containerd", "containerd.static"]


def test_variable_that_depends_on_the_name_of_a_host_gets_a_warning(published):
    warning = r"(\w+) depends on the name or the address of a host. The machines of the pool (\w+)"
    assert sorted(re.findall(warning, " ".join(published[1].split()))) == [
        ("workers_kube_proxy_flags", "private"),
        ("workers_kube_proxy_flags", "web"),
    ]


def test_roles_see_the_labels_of_a_pool(published):
    configs = [
        yaml.safe_load(files_of(published, pool)["/etc/kubernetes/kubelet/config.yaml"]) for pool in ("batch", "web")
    ]
    assert [one["cgroupDriver"] for one in configs] == ["cgroupfs", "systemd"]


@pytest.mark.long
def test_default_does_not_hide_a_fact_that_no_machine_has_yet(tmp_path):
    config = "{{ {'maxPods': 200 if ansible_facts.host_observation.kernel.memory | default(0) > 2**34 else 50} }}"
    code, output = run(tmp_path, {**COMMON, "workers_kubelet_config": config})
    assert code
    assert "reads ansible_facts.host_observation.kernel.memory in a variable" in " ".join(output.split())
    assert "Secret" not in {one["kind"] for one in json.loads((tmp_path / "applied.json").read_text())}


def test_user_data_has_the_token_and_no_output_has(published):
    folder, output, secrets = published
    path = folder / "inventory/user_data/web.cloud-init.txt"
    join = json.loads(yaml.safe_load(path.read_text())["write_files"][0]["content"])
    identity, secret = join["token"].split(".")
    assert secrets[f"bootstrap-token-{identity}"]["token-secret"].decode() == secret
    assert join["servers"] == ["https://api.example.com:6443"]
    assert (path.stat().st_mode & 0o777, path.stat().st_size < 16000) == (0o600, True)
    assert secret not in output
    assert PASSWORD not in output
    subprocess.run(["sh", "-n", path.with_name("web.script.txt")], check=True)


def test_agent_needs_only_the_standard_library(published, tmp_path):
    (tmp_path / "agent.zip").write_bytes(published[2]["quorate-pool-web"]["agent.zip"])
    first = zipfile.ZipFile(tmp_path / "agent.zip").read("__main__.py").decode().splitlines()[0]
    subprocess.run(
        [sys.executable, "-I", "-S", "-c", f"import sys; sys.path.insert(0, 'agent.zip'); {first}"],
        cwd=tmp_path,
        check=True,
    )


def test_all_mistakes_in_settings_are_reported_before_anything_is_made(tmp_path):
    def pool(**settings):
        return {"network": "10.0.1.0/24", "maximum": 1, "settings": settings}

    pools = {
        "a": pool(workers_kubelet_conifg={}),
        "b": pool(node_labels={"a": "b"}, etcd_flags={}),
        "c": pool(container_runtime_name="podman"),
        "d": pool(artifacts_mirror=""),
        "e": pool(workers_kubelet_unit_template="/no/such.j2"),
    }
    code, output = run(tmp_path, {**COMMON, "cluster_pools": pools})
    assert code
    for words in (
        "Did you mean workers_kubelet_config?",
        "Use labels of the pool",
        "settings has etcd_flags, which would have no effect there",
        "pool c: container_runtime_name is",
        "pool d: artifacts_source is directory",
        "pool e: workers_kubelet_unit_template is",
    ):
        assert words in " ".join(output.split())
    assert not (tmp_path / "inventory/pki").exists()
