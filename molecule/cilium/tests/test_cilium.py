"""Cilium as docs/network.md#use-cilium installs it. Each test continues from the state that the previous one left."""

from __future__ import annotations

import os
import re
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from lab import cilium, helm, paths, versions
from tests.catalog.sources import locate_chart
from tests.cluster.api import KubeconfigApi
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import IMAGE_COMMANDS, NAMESPACE, is_ready
from tests.manual.reader import Reader, merge

HERE = Path(__file__).parent
LAB = HERE.parent / "inventory"
READY = {"m1": True, "w1": True}
# Cilium sets them, and they have no namespace. Only a reboot would undo the second one.
SYSCTLS = (Path("/proc/sys/kernel/timer_migration"), Path("/proc/sys/kernel/unprivileged_bpf_disabled"))


@pytest.fixture(scope="session")
def addresses():
    """From the inventory of the lab, because that of the reader does not exist at first."""
    groups = yaml.safe_load((LAB / "hosts.yml").read_text())
    return {name: host["ansible_host"] for group in groups.values() for name, host in group["hosts"].items() if host}


@pytest.fixture
def reader(inventory, find_program):
    path = [helm.install(paths.cache()).parent, find_program("kubernetes", "kubectl").parent, os.environ["PATH"]]
    shell = {"PATH": os.pathsep.join(map(str, path)), "KUBECONFIG": str(inventory / "admin.kubeconfig")}
    return Reader(inventory.parent, {}, shell)


@pytest.fixture(autouse=True)
def machine_keeps_its_sysctls():
    before = [path.read_text() for path in SYSCTLS]
    yield
    assert [path.read_text() for path in SYSCTLS] == before


def isolate(host):
    """Give a container its own BPF file system and copies of the sysctls. values.yml has the check."""
    for path in SYSCTLS:
        run_command(host, f"cat {path} > /run/{path.name} && mount --bind /run/{path.name} {path}")
    # systemd does both on a server, but not in a container.
    run_command(host, "mount --types bpf bpf /sys/fs/bpf && mount --make-rshared /")


def import_image(host, address, archive):
    list_command, import_command = IMAGE_COMMANDS["containerd"]
    wait_until("containerd", lambda: host.run(list_command).succeeded, within=600)
    pipe_file(address, file=archive, command=import_command)


def write_entry(reader, *, wait=True, **values):
    """Write the entry of the page, with the values of the lab and these."""
    reader.follow("cilium-values")
    entry = locate_chart(reader.variables()["addons_extra"]["cilium"])
    of_lab = yaml.safe_load((HERE / "values.yml").read_text().replace("IMAGE", cilium.IMAGE))
    reader.set(addons_extra={"cilium": {**entry, "wait": wait, "values": merge(entry["values"], of_lab | values)}})


def read_readiness(api):
    return {node["metadata"]["name"]: is_ready(node) for node in api.get("/api/v1/nodes")["items"]}


def count_ready_pods(api, label):
    pods = api.get("/api/v1/namespaces/kube-system/pods", query={"labelSelector": f"k8s-app={label}"})["items"]
    return sum(is_ready(pod) for pod in pods)


def assert_traffic_flows(workload):
    wait_until_empty("connections between all pods", workload.connection_problems, within=180)
    for pod in workload.pods():
        assert workload.dial(pod, to=f"agnhost.{NAMESPACE}.svc", port=80, protocol="http")


def test_one_run_builds_the_cluster(inventory, reader, hosts, addresses):
    archive = cilium.ensure(paths.cache())
    shutil.rmtree(inventory, ignore_errors=True)
    reader.write("inventory/hosts.yml", (LAB / "hosts.yml").read_text())
    reader.set(**yaml.safe_load((LAB / "group_vars/all/lab.yml").read_text()))
    reader.set(cluster_version=versions.PREVIOUS["kubernetes"], addons_helm=str(helm.install(paths.cache())))
    write_entry(reader)
    for host in hosts.values():
        isolate(host)
    # The lab has no registry, so the image arrives while the run goes on.
    with ThreadPoolExecutor() as pool:
        imports = [pool.submit(import_image, hosts[name], addresses[name], archive) for name in hosts]
        reader.follow("cilium-site")
    for done in imports:
        done.result()
    api = KubeconfigApi(inventory / "admin.kubeconfig")
    assert read_readiness(api) == READY
    assert (count_ready_pods(api, "cilium"), count_ready_pods(api, "kube-dns")) == (2, 2)


def test_second_run_changes_nothing(inventory, reader):
    assert_unchanged(reader.follow("cilium-site"))
    assert_ok(run_playbook("status", inventory=inventory))


def test_smoke_test_passes_without_kube_proxy(reader, hosts, workload):
    assert run_command(hosts["w1"], "find /etc /opt -name '*flannel*' -o -name '*kube-proxy*'") == ""
    assert re.search(r"KubeProxyReplacement: +True", reader.follow("cilium-check").output)
    assert_traffic_flows(workload)


def test_site_repairs_wrong_values(api, reader, hosts, kubectl, workload):
    write_entry(reader, wait=False, routingMode="native")  # It lacks the network that is routed.
    reader.follow("cilium-site")
    wait_until("no working agent", lambda: count_ready_pods(api, "cilium") == 0, within=120)
    # The master is now like a node on which Cilium has never started.
    run_command(hosts["m1"], "rm /etc/cni/net.d/05-cilium.conflist")
    kubectl("delete", "pods", "--namespace=kube-system", "--selector=k8s-app=kube-dns", "--force")
    wait_until("a master that is NotReady", lambda: read_readiness(api) == {"m1": False, "w1": True}, within=120)
    assert count_ready_pods(api, "kube-dns") == 0

    write_entry(reader)
    reader.follow("cilium-site")
    assert read_readiness(api) == READY
    assert (count_ready_pods(api, "cilium"), count_ready_pods(api, "kube-dns")) == (2, 2)
    assert_traffic_flows(workload)


def test_upgrade(inventory, api, reader, workload):
    version = versions.DEFAULT["kubernetes"]
    reader.set(cluster_version=version)
    assert_ok(run_playbook("upgrade", inventory=inventory))
    nodes = api.get("/api/v1/nodes")["items"]
    assert {node["status"]["nodeInfo"]["kubeletVersion"] for node in nodes} == {f"v{version}"}
    assert_traffic_flows(workload)


def test_rotation_waits_for_a_restart_of_cilium(inventory, reader, kubectl):
    before = (inventory / "pki/kubernetes/ca.crt").read_text()
    kubectl("delete", "daemonset", "agnhost", f"--namespace={NAMESPACE}", "--ignore-not-found")
    stopped = run_playbook("rotate_ca", "-erotate_only=kubernetes", inventory=inventory)
    assert stopped.code != 0
    assert "kube-system/daemonset/cilium" in stopped.flat_output, stopped.last_lines
    reader.follow("cilium-restart")
    assert_ok(run_playbook("rotate_ca", "-erotate_only=kubernetes", inventory=inventory))
    assert before not in (inventory / "pki/kubernetes/trusted.crt").read_text()
    reader.follow("cilium-check")


def test_remove(inventory, hosts):
    assert_ok(run_playbook("remove", "-eremove_hosts=w1", inventory=inventory))
    api = KubeconfigApi(inventory / "admin.kubeconfig")
    assert read_readiness(api) == {"m1": True}
    assert "cilium" not in run_command(hosts["w1"], "ps -e -o comm=")
    wait_until(
        "Cilium to forget the node", lambda: api.request("/apis/cilium.io/v2/ciliumnodes/w1").status == 404, within=120
    )
    wait_until("DNS on the master", lambda: count_ready_pods(api, "kube-dns") == 2, within=120)
