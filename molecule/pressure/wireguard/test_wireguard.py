"""A worker joins the master, and pods talk through WireGuard. The kernel of each node needs it, so no container can take part."""

import pytest
import testinfra
import yaml

from lab import paths, platform
from lab.inventory import MACHINE, Host
from lab.podman import Lab
from tests.cluster.hosts import run_command
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.ssh import SSH_OPTIONS, pipe_file
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import MANIFEST, Workload

WORKER = Host(name="w1", address="192.168.77.21", kind=MACHINE)
# QEMU emulates the processors of both nodes.
PATIENCE = {"within": 900, "every": 10}


@pytest.fixture
def worker(inventory, api):
    """A new virtual machine. It exists only during the test, because the master needs most of two cores."""
    lab = Lab(cache=paths.cache(), architecture=platform.architecture())
    lab.add(WORKER, inventory=inventory.resolve())
    host = testinfra.get_host(
        f"ssh://root@{WORKER.address}",
        ssh_identity_file=str(paths.cache().key),
        ssh_extra_args=SSH_OPTIONS,
        controlpersist=0,
        timeout=60,
    )
    # If the machines have more processors than this one, their kernels mostly wait for each other.
    run_command(host, "echo 0 >/sys/devices/system/cpu/cpu1/online")
    yield host
    lab.delete(WORKER.name)
    node = f"/api/v1/nodes/{WORKER.name}"
    wait_until("the end of the Node", lambda: api.request(node, method="DELETE").status == 404, **PATIENCE)


@pytest.fixture
def joined_worker(worker, inventory, tmp_path):
    groups = yaml.safe_load((inventory / "hosts.yml").read_text(encoding="utf-8"))
    groups["workers"]["hosts"][WORKER.name] = {"ansible_host": WORKER.address}
    larger = link_inventory(inventory, tmp_path / "inventory", exclude=["hosts.yml"])
    (larger / "hosts.yml").write_text(yaml.safe_dump(groups), encoding="utf-8")
    assert_ok(run_playbook("site", f"--limit={WORKER.name}", inventory=larger))
    return worker


@pytest.fixture
def workload(joined_worker, api, kubectl, hosts, addresses, find_program):
    """Without `deploy`, whose time limit is too short for an emulated master."""
    nodes = {**hosts, WORKER.name: joined_worker}
    node_addresses = {**addresses, WORKER.name: WORKER.address}
    archive = find_program("agnhost", "agnhost.tar")
    for address in node_addresses.values():
        pipe_file(address, file=archive, command="ctr --namespace=k8s.io images import --local -")
    archives = dict.fromkeys(nodes, archive)
    workload = Workload(api=api, kubectl=kubectl, hosts=nodes, addresses=node_addresses, archives=archives)
    wait_until("the objects", lambda: workload.apply(MANIFEST.read_text(encoding="utf-8")) or True, **PATIENCE)
    yield workload
    workload.remove()


def test_pods_reach_each_other_through_wireguard(workload, hosts):
    wait_until_empty("the connections between all pods", workload.connection_problems, **PATIENCE)
    [address] = wait_until(
        "the pod of the worker", lambda: [pod.address for pod in workload.pods() if pod.node == WORKER.name], **PATIENCE
    )
    assert " dev flannel-wg " in run_command(hosts["m1"], f"ip route get {address}")
