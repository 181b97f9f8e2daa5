"""Pools of workers. Each test continues from the state that the previous one left."""

from __future__ import annotations

import base64
import json
import os
import re
import subprocess
import time
import urllib.parse
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from lab import paths, platform
from lab.cloud import Cloud
from lab.inventory import SETTINGS
from lab.podman import Lab
from lab.versions import CURRENT
from tests.cluster.hosts import run_command
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.pools import Pools
from tests.cluster.secrets import secrets_in_text
from tests.cluster.stolen_token import MERGE, Machine, StolenTokenTests, Target
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE, Workload
from tests.manual.reader import blocks

NETWORK = "192.168.77"
KUBELET = "/etc/kubernetes/kubelet/config.yaml"


class Site(Pools):
    """The inventory with pools, and their machines."""

    def __init__(self, folder, *, cloud, lab):
        super().__init__(folder, cloud=cloud)
        self.lab = lab
        self.web = {
            "network": f"{NETWORK}.0/24",
            "maximum": 4,
            "labels": {"tier": "front"},
            "architectures": [platform.architecture()],
        }
        full = {**self.web, "maximum": 0}
        self.variables = {"artifacts_mirror": cloud.mirror, "cluster_pools": {"web": self.web, "full": full}}
        # The API of the lab's cloud stands in for the metadata service.
        self.metadata = urllib.parse.urlsplit(cloud.url)
        self.variables["node_metadata_addresses"] = [self.metadata.hostname]

    def save_variables(self):
        (self.folder / "group_vars/all/pools.yml").write_text(yaml.safe_dump(json.loads(json.dumps(self.variables))))

    def run(self, playbook, *arguments):
        self.save_variables()
        return run_playbook(playbook, *arguments, inventory=self.folder)


@pytest.fixture(scope="module")
def site(inventory, tmp_path_factory):
    lab = Lab(cache=paths.cache(), architecture=platform.architecture())
    folder = link_inventory(inventory, tmp_path_factory.mktemp("pools") / "inventory", exclude=["group_vars"])
    (folder / "group_vars").mkdir()
    link_inventory(inventory / "group_vars/all", folder / "group_vars/all")
    with Cloud(lab, inventory=inventory).served() as cloud:
        yield Site(folder, cloud=cloud, lab=lab)


@pytest.fixture
def reader(reader, site):
    site.save_variables()
    reader.environment["KUBECONFIG"] = str(site.folder / "admin.kubeconfig")
    return reader.with_inventory(site.folder)


@pytest.fixture(scope="module")
def workload_on(site, kubectl, find_program):
    def on(*names):
        archives = dict.fromkeys(names, find_program("agnhost", "agnhost.tar"))
        return Workload(
            api=site.api,
            kubectl=kubectl,
            hosts={name: site.host(name) for name in names},
            addresses=site.addresses(),
            archives=archives,
        )

    return on


@pytest.fixture
def reaches_metadata(site, workload_on, kubectl):
    """A function that says whether the pod of a node can connect to the stand-in for the metadata service."""

    def connects(node):
        [pod] = [pod.name for pod in workload_on(node).pods() if pod.node == node]
        script = f"/agnhost connect --timeout=5s {site.metadata.netloc}".split()
        try:
            kubectl("exec", f"--namespace={NAMESPACE}", pod, "--", *script)
        except AssertionError as error:
            if "REFUSED" not in str(error):
                raise
            return False
        return True

    return connects


def assert_pods_talk(workload):
    wait_until_empty("connections between all pods", workload.connection_problems, within=120)


def test_running_cluster_gets_pools(reader, site, hosts):
    assert "Run the playbook site first" in site.run("user_data").flat_output
    assert "--enable-bootstrap-token-auth" in assert_ok(site.run("site", "--check", "--diff")).output
    assert not (site.folder / "pki/pools").exists()
    reader.follow("create-pool")
    assert_unchanged(assert_ok(site.run("site")))
    assert_unchanged(assert_ok(site.run("user_data")))
    assert max(len(site.user_data(kind=kind)) for kind in ("cloud-init", "script")) < 16000
    keys = {name: (site.folder / f"pki/{name}/ca.key").read_text() for name in ("kubernetes", "pools")}
    assert secrets_in_text(
        run_command(hosts["m1"], "find /etc/kubernetes -type f -exec cat {} +"), keys
    ) & keys.keys() == {"pools"}


def test_machines_join_without_a_run(reader, site, workload_on, kubectl, report):
    site.boot("web-1")
    site.wait_for("web-1")
    site.boot("web-2", kind="script")
    site.wait_for("web-2")
    # The command ends only when it is interrupted.
    watched = reader.replacing({"kubectl ": "timeout 5 kubectl "}).follow("watch-pool", fails=True)
    assert {tuple(line.split()[:2]) for line in watched.output.splitlines()[1:]} == {
        ("web-1", "Ready"),
        ("web-2", "Ready"),
    }
    workload = workload_on("m1", "web-1", "web-2")
    workload.deploy()
    assert_pods_talk(workload)
    pod = next(pod.name for pod in workload.pods() if pod.node == "web-1")
    assert kubectl("exec", f"--namespace={NAMESPACE}", pod, "--", "/agnhost", "--version")
    wait_until("the metrics of the node", lambda: site.api.get("/apis/metrics.k8s.io/v1beta1/nodes/web-1"), within=120)
    memory = run_command(
        site.host("web-1"), "grep VmRSS /proc/$(systemctl show --value --property=MainPID pool-agent)/status"
    )
    report(f"The idle agent: {int(memory.split()[1]) / 1024:.1f} MiB")
    assert run_command(site.host("web-1"), "cloud-id").strip() == "nocloud"


def test_pods_of_a_pool_do_not_reach_the_metadata_service(reaches_metadata):
    assert (reaches_metadata("m1"), reaches_metadata("web-1")) == (True, False)


def test_machine_has_the_files_of_any_worker(site):
    files = f"cat {KUBELET} /etc/kubernetes/kube-proxy/config.yaml /etc/containerd/config.toml /etc/kubernetes/load-balancer/haproxy.cfg"
    units = " ".join(
        f"/etc/systemd/system/{name}.service" for name in ("kubelet", "kube-proxy", "flanneld", "containerd")
    )
    of_pool = (
        run_command(site.host("web-1"), f"{files} {units}")
        .replace("'", "")
        .replace("web-1", "m1")
        .replace(site.addresses()["web-1"], f"{NETWORK}.11")
    )
    of_master = run_command(site.host("m1"), f"{files} {units}").replace("'", "")
    # A master also reserves resources for its control plane.
    amounts = re.compile(r"(?<=kubeReserved:\n)  cpu: \d+m\n  memory: \d+Mi\n")
    assert amounts.subn("", of_pool) == amounts.subn("", of_master)


@pytest.fixture(scope="module")
def target(site):
    tokens = {pool: site.join_file(pool)["token"] for pool in ("web", "full")}
    return Target(site.api, site.join_file()["ca"], tokens, NETWORK, ("m1", f"{NETWORK}.11"))


class TestStolenToken(StolenTokenTests):
    """With the cluster that site has built."""


def test_machine_that_cannot_join_says_why(reader, site):
    reason = "the pool full has its maximum of 0 nodes"
    site.boot("full-1", pool="full")
    wait_until("the reason", lambda: reason in reader.follow_on(site.host("full-1"), "pool-logs"), within=90)
    assert reason in reader.follow_on(site.host("m1"), "pool-logs")


def test_one_run_lets_it_join_and_opens_the_metadata_service(site, reaches_metadata):
    site.variables["cluster_pools"]["full"] |= {"maximum": 1, "taints": ["only=tests:NoSchedule"]}
    site.web["settings"] = {"node_metadata_addresses": []}
    assert_ok(site.run("site"))
    site.wait_for("full-1")
    assert {"key": "only", "value": "tests", "effect": "NoSchedule"} in site.nodes()["full-1"]["spec"]["taints"]
    assert reaches_metadata("web-1")


def test_inventory_plugin_knows_the_nodes(reader, site):
    # The key of the lab stands for the one that a cloud would add.
    pinged = reader.replacing({"-m ping": f"-m ping -e @{SETTINGS}"}).follow("ping-pool")
    assert sorted(re.findall(r"(?m)^(\S+) \| SUCCESS", pinged.output)) == ["web-1", "web-2"]
    listed = json.loads(reader.type("ansible-inventory -i machines.pools.yml --list 2>/dev/null").output)
    assert (listed["pool_web"]["hosts"], listed["pool_full"]["hosts"]) == (["web-1", "web-2"], ["full-1"])
    assert site.addresses()["web-2"] in str(listed["_meta"]["hostvars"]["web-2"]["ansible_host"])


def test_pool_with_nodes_is_not_dropped_and_remove_resets_a_machine(site):
    full = site.variables["cluster_pools"].pop("full")
    refused = site.run("site")
    assert refused.code
    assert "these nodes would be cut off: full-1" in refused.flat_output
    site.variables["cluster_pools"]["full"] = full
    assert "Uncordon the nodes" not in assert_ok(site.run("remove", "--extra-vars=remove_hosts=full-1")).output
    assert "full-1" not in site.nodes()
    wait_until("the end of the agent", lambda: not site.host("full-1").service("pool-agent").is_running, within=30)
    assert not site.host("full-1").service("kubelet").is_running
    assert not site.host("full-1").file("/etc/kubernetes/pool/join.json").exists
    site.lab.delete("full-1")
    del site.variables["cluster_pools"]["full"]


def test_wrong_setting_stops_at_the_first_node(site):
    site.web |= {"settings": {"workers_kubelet_flags": {"config-dir": "/no-such-file"}}, "maximum": 2}
    failed = site.run("site")
    assert failed.code
    assert "node web-1: kubelet did not become ready" in failed.flat_output, failed.last_lines
    assert "no-such-file" not in site.host("web-2").file("/etc/systemd/system/kubelet.service").content_string
    assert site.host("web-1").service("kubelet").is_running


def test_status_knows_the_nodes_and_their_problems(site):
    output = site.run("status").flat_output
    assert "the agent of web-1 reports: kubelet did not become ready" in output
    assert "the pool web has its maximum of 2 nodes" in output
    assert "not in the inventory" not in output


@pytest.fixture(scope="module")
def corrected(site):
    """One run corrects the setting, and makes the other changes that the next tests check."""
    site.web |= {"settings": {"node_sysctls": {"net.ipv4.tcp_keepalive_time": 777}}, "labels": {"tier": "back"}}
    site.web["maximum"] = 4
    site.variables["pools_certificate_days"] = 30
    [ban] = blocks("ban")
    command = ban.text.replace("w2", "web-9").replace("inventory/", "")
    subprocess.run(["sh", "-c", command], cwd=site.folder, check=True)
    assert_ok(site.run("site"))


@pytest.mark.usefixtures("corrected")
def test_corrected_settings_reach_all_nodes(site, reaches_metadata):
    assert not reaches_metadata("web-1")
    for name, node in site.nodes().items():
        assert run_command(site.host(name), "sysctl -n net.ipv4.tcp_keepalive_time").strip() == "777"
        assert (_model.get_label(node, "tier"), _model.get_annotation(node, _model.PROBLEM)) == ("back", "")


@pytest.mark.usefixtures("corrected")
def test_node_renews_its_certificates(site):
    """With a longer lifetime, less than half of it is left."""
    for name in ("kubelet/client", "kubelet/serving", "flanneld/client", "kube-proxy/pki/client"):
        run_command(site.host("web-1"), f"openssl x509 -noout -checkend {29 * 86400} -in /etc/kubernetes/{name}.crt")


@pytest.mark.usefixtures("corrected")
def test_name_without_a_node_is_banned_by_hand(site):
    join = site.join_file()
    thief = Machine(Target(site.api, join["ca"], {"web": join["token"]}, NETWORK, ("m1", "")), "web-9")
    assert "expelled" in thief.ask()


def test_release_that_a_restore_brings_back_is_ignored(site):
    revision = _model.get_annotation(site.nodes()["web-1"], _model.REVISION)
    path = f"/api/v1/namespaces/kube-system/secrets/{_model.get_secret_name('web')}"
    definition = json.loads(base64.b64decode(site.api.get(path)["data"]["definition.json"]))
    earlier = base64.b64encode(json.dumps({**definition, "revision": "earlier"}).encode()).decode()
    assert (
        site.api.request(path, method="PATCH", body={"data": {"definition.json": earlier}}, headers=MERGE).status == 200
    )
    # The agent corrects this annotation after it has decided on the release.
    metadata = {"labels": {_model.RELEASE: "earlier", _model.RELEASED_AT: "1"}, "annotations": {_model.REVISION: None}}
    assert (
        site.api.request("/api/v1/nodes/web-1", method="PATCH", body={"metadata": metadata}, headers=MERGE).status
        == 200
    )
    assert (
        wait_until("the report", lambda: _model.get_annotation(site.nodes()["web-1"], _model.REVISION), within=60)
        == revision
    )


def test_upgrade_drains_one_node_after_the_other(site, workload_on):
    site.variables["cluster_version"] = CURRENT["kubernetes"]
    output = assert_ok(site.run("upgrade")).output
    steps = ["Drain web-1", "Release the revision to web-1", "Drain web-2", "Release the revision to web-2"]
    assert sorted(steps, key=output.index) == steps
    assert {
        (node["status"]["nodeInfo"]["kubeletVersion"], node["spec"].get("unschedulable"))
        for node in site.nodes().values()
    } == {(f"v{CURRENT['kubernetes']}", None)}
    assert_pods_talk(workload_on("m1", "web-1", "web-2"))


def test_deleted_node_joins_again_with_the_user_data_of_the_former_version(reader, site, workload_on):
    former = site.nodes()["web-2"]["metadata"]["uid"]
    reader.follow("delete-pool-node")
    site.wait_for("web-2")
    assert site.nodes()["web-2"]["metadata"]["uid"] != former
    assert_pods_talk(workload_on("m1", "web-1", "web-2"))


def test_compromised_node_is_expelled_and_its_token_replaced(site):
    stolen = site.join_file()["token"]
    site.variables["pools_forget_after"] = 30
    site.web["token_version"] = 2
    assert (
        "token_version"
        in assert_ok(site.run("remove", "-eremove_hosts=web-2", "-eremove_compromised=true")).flat_output
    )
    # API servers answer the users of an expelled host with this status.
    wait_until(
        "the refusal", lambda: re.search(r"GET \S+/nodes/web-2 failed: .*HTTP 500", site.journal("web-2")), within=120
    )
    assert sorted(site.nodes()) == ["web-1"]
    site.lab.delete("web-2")
    assert_ok(site.run("user_data"))
    join = site.join_file()
    thief = Machine(Target(site.api, join["ca"], {"web": stolen}, NETWORK, ("m1", "")), "web-2")
    assert thief.request("/api/v1/namespaces/kube-system/secrets/quorate-pool-web").status == 401
    thief.token = join["token"]
    assert "expelled" in thief.ask()
    site.web["token_version"] = 1
    assert "A token that was replaced or deleted would be valid again" in site.run("site").flat_output
    site.web["token_version"] = 2
    logs = Path(os.environ["QUORATE_RECORDS_PATH"], "output.log").read_text(errors="replace") + site.journal("web-1")
    assert secrets_in_text(logs, {token[:6]: token.partition(".")[2] for token in (stolen, join["token"])}) == set()


def test_rotation_of_both_cas_keeps_the_nodes(site, workload_on, kubectl):
    only = "--extra-vars=rotate_only=kubernetes,pools"
    former = (site.folder / "pki/pools/ca.crt").read_text()
    assert_ok(site.run("rotate_ca", only, "--extra-vars=rotate_until=use", "--limit=all"))
    assert_ok(site.run("user_data"))
    assert_ok(site.run("rotate_ca", only, "--extra-vars=rotate_ignore_outdated_clients=true"))
    assert former not in site.host("m1").file("/etc/kubernetes/kube-apiserver/kubelet-ca.crt").content_string
    site.boot("web-3")
    site.wait_for("web-3")
    workload = workload_on("m1", "web-1")
    pod = next(pod.name for pod in workload.pods() if pod.node == "web-1")
    assert kubectl(
        f"--kubeconfig={site.folder / 'admin.kubeconfig'}",
        "exec",
        f"--namespace={NAMESPACE}",
        pod,
        "--",
        "/agnhost",
        "--version",
    )


def test_rotation_of_the_key_of_the_tokens_ends_the_old_ones(reader, site):
    old = site.join_file()
    reader.follow("rotate-pool-tokens")
    thief = Machine(Target(site.api, old["ca"], {"web": old["token"]}, NETWORK, ("m1", "")), "web-8")
    assert site.join_file()["token"] != old["token"]
    wait_until("the end of the token", lambda: thief.request("/api").status == 401, within=30)


def test_worker_of_the_inventory_joins_beside_pools(site, report):
    """Both times begin when the cloud is asked for the machine."""
    began = time.monotonic()
    site.boot("web-4")
    site.wait_for("web-4")
    of_pool, began = time.monotonic() - began, time.monotonic()
    address = site.cloud.ensure("w1")["address"]
    (site.folder / "w1.yml").write_text(yaml.safe_dump({"workers": {"hosts": {"w1": {"ansible_host": address}}}}))
    assert_ok(site.run("site", "--limit=w1"))
    of_run = time.monotonic() - began
    report(f"Boot to Ready: {of_pool:.1f} s in a pool, {of_run:.1f} s with site --limit, ratio {of_pool / of_run:.2f}")
    assert "w1" not in site.nodes()


def test_vanished_machines_are_forgotten_and_the_last_pool_ends(reader, site):
    for name in ("web-1", "web-3"):
        site.lab.delete(name)
    wait_until("the deletion of the Nodes", lambda: sorted(site.nodes()) == ["web-4"], within=180)
    site.lab.delete("web-4")
    reader.follow("delete-pool-nodes")
    assert site.nodes() == {}
    site.variables["cluster_pools"] = {}
    assert_ok(site.run("site"))
    assert_unchanged(assert_ok(site.run("site")))
    assert not site.host("m1").service("pool-approver").is_running
    assert not site.host("m1").file("/etc/kubernetes/kube-controller-manager/pool-ca.key").exists
    assert [one["metadata"]["name"] for one in site.api.get("/api/v1/namespaces/kube-system/secrets")["items"]] == []
