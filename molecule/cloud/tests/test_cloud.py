"""A cluster whose machines belong to a cloud. Each test continues from the state that the previous one left."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
import yaml

from lab import paths, platform
from lab.cloud import Cloud
from lab.podman import Lab
from tests.cluster.api import connect
from tests.cluster.etcd import all_voters, cluster_id, member_roles
from tests.cluster.hosts import run_command
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import WITNESS, assert_ok, assert_unchanged, kill_playbook_at, module_counts, run_playbook
from tests.cluster.ssh import pipe_file, ssh_command
from tests.cluster.wait import wait_until
from tests.cluster.workload import image_name

HERE = Path(__file__).parent
UNINITIALIZED = "node.cloudprovider.kubernetes.io/uninitialized"
SHUTDOWN = "node.cloudprovider.kubernetes.io/shutdown"
ARCHIVE = "/srv/cloud-controller.tar"
POOLS = "group_vars/all/pools.yml"
PODS = "/api/v1/namespaces/default/pods"
WATCHER = "--extra-vars=heal_mode=patient"


@pytest.fixture(scope="module")
def lab():
    return Lab(cache=paths.cache(), architecture=platform.architecture())


@pytest.fixture(scope="module")
def cloud(lab, inventory):
    with Cloud(lab, inventory=inventory).served() as served:
        yield served


@pytest.fixture(scope="module")
def archive(find_program):
    return find_program("cloud_controller", "cloud_controller.tar")


@pytest.fixture(scope="module")
def in_cloud(inventory, cloud, archive, addresses, tmp_path_factory):
    """The inventory with the settings for the cloud and a pool, so that one restart of the masters serves both.

    The lab has no registry, so the image is an archive on the masters.
    """
    folder = link_inventory(inventory, tmp_path_factory.mktemp("cloud") / "inventory", exclude=["group_vars"])
    (folder / "group_vars").mkdir()
    settings = link_inventory(inventory / "group_vars/all", folder / "group_vars/all") / "cloud.yml"
    own = {"cloud_url": cloud.url, "cloud_token": cloud.token, "cloud_image": image_name(archive)}
    manifests = f"{{{{ lookup('ansible.builtin.template', '{HERE / 'cloud-controller.yml.j2'}') }}}}"
    hooks = {"new_spare": str(HERE / "new_spare.yml")}
    settings.write_text(
        yaml.safe_dump(
            {**own, "cluster_cloud_provider": "external", "addons_cloud_text": manifests, "cluster_hooks": hooks}
        )
    )
    pool = {"network": "192.168.77.0/24", "maximum": 3, "architectures": [platform.architecture()]}
    (folder / POOLS).write_text(yaml.safe_dump({"artifacts_mirror": cloud.mirror, "cluster_pools": {"web": pool}}))
    archives = f"{{{{ __container_runtime_archives + ['{ARCHIVE}'] }}}}"
    (folder / "group_vars/masters.yml").write_text(yaml.safe_dump({"container_runtime_archives": archives}))
    for name in ("m1", "m2", "m3"):
        pipe_file(addresses[name], file=archive, command=f"cat >{ARCHIVE}")
    return folder


def node_objects(api):
    return {node["metadata"]["name"]: node for node in api.get("/api/v1/nodes")["items"]}


def taints(node):
    return {taint["key"] for taint in node["spec"].get("taints", [])}


def assert_initialized(api, cloud, names):
    nodes, machines = node_objects(api), {one["name"]: one for one in cloud.machines()}
    assert sorted(nodes) == names
    for name, node in nodes.items():
        assert node["spec"]["providerID"] == f"lab://{machines[name]['id']}"
        assert node["metadata"]["labels"]["topology.kubernetes.io/zone"] == machines[name]["zone"]
        addresses = {one["type"]: one["address"] for one in node["status"]["addresses"]}
        assert addresses == {
            "InternalIP": machines[name]["address"],
            "InternalDNS": f"{name}.lab.internal",
            "Hostname": name,
        }
        assert UNINITIALIZED not in taints(node)


def test_preview_changes_no_node(in_cloud, api, cloud):
    run = assert_ok(run_playbook("site", "--check", "--diff", inventory=in_cloud))
    assert "--cloud-provider=external" in run.flat_output
    assert UNINITIALIZED in run.flat_output
    assert cloud.token not in run.flat_output
    assert [name for name, node in node_objects(api).items() if UNINITIALIZED in taints(node)] == []


def test_node_that_the_cloud_does_not_know_keeps_taking_pods(in_cloud, api, cloud):
    cloud.hidden = {"w1"}
    run = run_playbook("site", "--extra-vars=addons_ready_timeout=45", inventory=in_cloud)
    cloud.hidden = set()
    assert run.code, run.last_lines
    assert "within 45 s: node w1: not initialized." in run.flat_output, run.last_lines
    assert taints(node_objects(api)["w1"]) == set()


def test_running_cluster_is_handed_over(reader, in_cloud, api, cloud):
    before = {name: node["metadata"]["uid"] for name, node in node_objects(api).items()}
    assert reader.with_inventory(in_cloud).follow("cloud-controller").output.count(" lab://") >= len(before)
    assert_initialized(api, cloud, ["m1", "m2", "m3", "w1"])
    assert {name: node["metadata"]["uid"] for name, node in node_objects(api).items()} == before
    assert_unchanged(assert_ok(run_playbook("site", inventory=in_cloud)))
    assert module_counts(without=WITNESS)["w1"] == 1
    assert_ok(run_playbook("smoke_test", inventory=in_cloud))


def test_only_the_node_of_a_vanished_machine_is_deleted(in_cloud, api, lab):
    lab.kill("w1")
    wait_until("the taint of a stopped machine", lambda: SHUTDOWN in taints(node_objects(api)["w1"]), within=120)
    lab.delete("w1")
    wait_until("the deletion of the Node", lambda: sorted(node_objects(api)) == ["m1", "m2", "m3"], within=60)
    assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=w1", inventory=in_cloud))
    groups = yaml.safe_load((in_cloud / "hosts.yml").read_text())
    (in_cloud / "hosts.yml").unlink()
    (in_cloud / "hosts.yml").write_text(yaml.safe_dump({**groups, "workers": {"hosts": {"m1": None}}}))


def test_machine_of_a_pool_takes_a_pending_pod(in_cloud, api, cloud):
    """The test takes the step of the cluster autoscaler: it boots a machine for a pod that does not fit."""
    containers = [{"name": "pause", "image": "registry.k8s.io/pause:3.10", "imagePullPolicy": "Never"}]
    spec = {"containers": containers, "nodeSelector": {"node-restriction.kubernetes.io/quorate-pool": "web"}}
    assert api.request(PODS, method="POST", body={"metadata": {"name": "load"}, "spec": spec}).status == 201
    assert_ok(run_playbook("user_data", inventory=in_cloud))
    cloud.ensure("web-1", user_data=(in_cloud / "user_data/web.cloud-init.txt").read_text())
    wait_until(
        "the node", lambda: node_objects(api)["web-1"]["metadata"]["annotations"]["quorate.io/revision"], within=180
    )
    wait_until("the pod", lambda: api.get(f"{PODS}/load")["status"]["phase"] == "Running", within=180)
    assert_initialized(api, cloud, ["m1", "m2", "m3", "web-1"])
    assert api.request(f"{PODS}/load/log").status == 200


def test_destroyed_member_gets_one_new_machine_despite_killed_runs(in_cloud, cloud, lab, etcdctl):
    def new_machines():
        return sorted({one["name"] for one in cloud.machines()} - {"m1", "m2", "web-1"})

    def is_due():
        return (
            "The hook new_spare makes a spare for m3"
            in assert_ok(run_playbook("heal", "-eheal_mode=look", inventory=in_cloud)).flat_output
        )

    identity = cluster_id(etcdctl, "m1")
    lab.delete("m3")
    wait_until("the decision to replace m3", is_due, within=90)
    assert_ok(run_playbook("heal", "--check", inventory=in_cloud))
    assert new_machines() == []
    kill_playbook_at("heal", WATCHER, inventory=in_cloud, task="Make the machine, unless it exists", line=r"ok: ")
    [spare] = new_machines()
    output = assert_ok(run_playbook("heal", WATCHER, inventory=in_cloud)).flat_output
    assert f"etcd is healed: {spare} has taken the place of m3" in output
    assert new_machines() == [spare]
    assert member_roles(etcdctl, "m1") == all_voters(["m1", "m2", spare])
    assert cluster_id(etcdctl, "m1") == identity


def test_node_of_a_pool_follows_the_masters(in_cloud, cloud, addresses):
    assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m3", inventory=in_cloud))
    [machine] = [one for one in cloud.machines() if one["name"] == "web-1"]
    command = [*ssh_command(machine["address"]), "cat /etc/kubernetes/load-balancer/haproxy.cfg"]
    servers = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert [name for name in ("m1", "m2", "m3") if addresses[name] in servers] == ["m1", "m2"]


def test_node_of_a_pool_goes_with_its_machine(api, lab):
    lab.delete("web-1")
    wait_until("the deletion of the Node", lambda: sorted(node_objects(api)) == ["m1", "m2"], within=180)


def test_new_cluster_starts_with_its_cloud(in_cloud, cloud, lab, archive, addresses, hosts, tmp_path):
    for machine in cloud.machines():
        (lab.replace if machine["name"] == "m1" else lab.delete)(machine["name"])
    pipe_file(addresses["m1"], file=archive, command=f"cat >{ARCHIVE}")
    (in_cloud / POOLS).unlink()
    folder = tmp_path
    (folder / "group_vars").symlink_to(in_cloud / "group_vars")
    (folder / "hosts.ini").write_text(f"[masters]\nm1 ansible_host={addresses['m1']}\n[workers]\nm1\n")
    # As if the cloud controller manager were installed later, with Helm.
    assert_ok(run_playbook("site", "--extra-vars=addons_cloud_text=", inventory=folder))
    assert "the cloud controller manager has not initialized m1" in run_playbook("status", inventory=folder).flat_output
    assert_ok(run_playbook("site", inventory=folder))
    assert_initialized(connect(folder / "admin.kubeconfig"), cloud, ["m1"])
    assert "--cloud-provider=external" in run_command(hosts["m1"], "pgrep --list-full --full kube-controller-manager")
    assert_unchanged(assert_ok(run_playbook("site", inventory=folder)))
    assert module_counts(without=WITNESS) == {"m1": 1}
