"""A CNI of the user. Each test continues from the state that the previous one left."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import testinfra
import yaml

from lab import paths, platform, versions
from lab.cloud import Cloud
from lab.podman import Lab
from tests.cluster.api import KubeconfigApi
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.power import PowerSupply
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import SSH_OPTIONS
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import Workload, is_ready

HERE = Path(__file__).parent


@pytest.fixture(scope="module")
def run(inventory, tmp_path_factory):
    """Runs a playbook. Its keyword arguments are variables that stay for later runs."""
    path, settings = tmp_path_factory.mktemp("own_network") / "settings.yml", {}

    def playbook(name, *arguments, **more):
        settings.update(more)
        path.write_text(yaml.safe_dump(settings))
        return run_playbook(name, f"-e@{path}", *arguments, inventory=inventory)

    return playbook


def readiness(api):
    return {node["metadata"]["name"]: is_ready(node) for node in api.get("/api/v1/nodes")["items"]}


def assert_pods_talk(workload):
    wait_until_empty("connections between all pods", workload.connection_problems, within=180)


def test_nodes_wait_for_their_network(api, hosts, run):
    assert readiness(api) == {"m1": False, "w1": False}
    assert (
        run_command(hosts["w1"], "find /etc /opt -name '*flannel*' -o -name '*kube-proxy*' -o -path '/etc/cni/net.d/*'")
        == ""
    )
    assert "NetworkPluginNotReady" in run("status").flat_output


def test_waiting_node_can_be_restarted(run):
    assert "until they have a CNI" in assert_ok(run("site", workers_kubelet_flags={"v": 1})).flat_output


def test_run_applies_the_network_and_finishes(api, run):
    network = {
        "addons_network_objects": yaml.safe_load((HERE / "network.yml").read_text()),
        "routed_program": str(HERE / "bridge_and_routes.py"),
    }
    assert "DaemonSet" in assert_ok(run("site", "--check", "--diff", **network)).output
    assert_ok(run("site"))
    assert readiness(api) == {"m1": True, "w1": True}
    assert api.get("/apis/apps/v1/namespaces/kube-system/deployments/coredns")["status"]["readyReplicas"] == 2
    assert_unchanged(assert_ok(run("site")))
    assert_ok(run("status"))


def test_pods_reach_each_other(workload):
    assert_pods_talk(workload)


def test_upgrade(api, run, workload):
    assert_ok(run("upgrade", cluster_version=versions.DEFAULT["kubernetes"]))
    assert {node["status"]["nodeInfo"]["kubeletVersion"] for node in api.get("/api/v1/nodes")["items"]} == {
        f"v{versions.DEFAULT['kubernetes']}"
    }
    assert_pods_talk(workload)


def test_reboot(run, hosts, workload):
    run_command(hosts["w1"], "touch /run/reboot-required")
    with PowerSupply(["w1"]):
        assert assert_ok(run("reboot")).changed["w1"]
    assert_pods_talk(workload)


def test_backup_and_restore(inventory, api, run, kubectl, workload):
    assert_ok(run("backup", pki_archive_passphrase=TEST_SECRET))
    kubectl("create", "configmap", "later")
    assert_ok(
        run("restore", f"-erestore_snapshot={max(inventory.glob('snapshots/*.db'))}", "-erestore_confirmed=kubernetes")
    )
    assert api.request("/api/v1/namespaces/default/configmaps/later").status == 404
    assert_pods_talk(workload)


def test_kube_proxy_can_be_added_but_not_removed(run):
    assert_ok(run("site", cluster_kube_proxy=True))
    assert_ok(run("smoke_test"))
    assert (
        "It runs kube-proxy"
        in assert_unchanged(run("site", "-e", json.dumps({"cluster_kube_proxy": False}))).flat_output
    )


def test_deleted_node_registers_again(api, run, kubectl):
    kubectl("delete", "node", "w1")
    assert_ok(run("site"))
    assert readiness(api)["w1"]


def test_new_cluster_gets_its_network_in_one_run(run, hosts, workload):
    assert_ok(run("reset", "-ereset_confirmed=true"))
    for host in hosts.values():
        run_command(host, "rm /etc/cni/net.d/05-routed.conflist && ip route flush root 10.244.0.0/14")
    assert_ok(run("site", cluster_kube_proxy=False))
    workload.deploy()
    assert_pods_talk(workload)


def test_rotation_waits_for_a_restart_of_the_cni(inventory, run, kubectl):
    before = (inventory / "pki/kubernetes/ca.crt").read_text()
    assert (
        "kube-system/daemonset/routed, quorate-test/daemonset/agnhost"
        in run("rotate_ca", "-erotate_only=kubernetes").flat_output
    )
    for namespace, name in (("kube-system", "routed"), ("quorate-test", "agnhost")):
        for verb in ("restart", "status"):
            kubectl("rollout", verb, f"daemonset/{name}", f"--namespace={namespace}")
    assert_ok(run("rotate_ca", "-erotate_only=kubernetes"))
    assert (inventory / "pki/kubernetes/ca.crt").read_text() != before
    assert readiness(KubeconfigApi(inventory / "admin.kubeconfig")) == {"m1": True, "w1": True}


def test_machine_of_a_pool_gets_the_network(inventory, run, kubectl, hosts, addresses, workload, find_program):
    api = KubeconfigApi(inventory / "admin.kubeconfig")
    with Cloud(Lab(cache=paths.cache(), architecture=platform.architecture()), inventory=inventory).served() as cloud:
        pool = {"network": "192.168.77.0/24", "maximum": 1, "architectures": [platform.architecture()]}
        assert_ok(run("site", artifacts_mirror=cloud.mirror, cluster_pools={"web": pool}))
        assert_ok(run("user_data"))
        cloud.ensure("web-1", user_data=(inventory / "user_data/web.cloud-init.txt").read_text())
        wait_until("a ready node of the pool", lambda: readiness(api)["web-1"], within=180)
        [address] = [one["address"] for one in cloud.machines() if one["name"] == "web-1"]
        machine = testinfra.get_host(
            f"ssh://root@{address}",
            ssh_identity_file=str(paths.cache().key),
            ssh_extra_args=SSH_OPTIONS,
            controlpersist=0,
        )
        workload.remove()
        together = {**hosts, "web-1": machine}
        archives = dict.fromkeys(together, find_program("agnhost", "agnhost.tar"))
        everywhere = Workload(
            api=api, kubectl=kubectl, hosts=together, addresses={**addresses, "web-1": address}, archives=archives
        )
        everywhere.deploy()
        assert_pods_talk(everywhere)
