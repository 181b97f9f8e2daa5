"""An object that no update repairs, and a container runtime with damaged data."""

from __future__ import annotations

import json

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SERVICE = "/api/v1/namespaces/kube-system/services/kube-dns"
DATA = "/var/lib/containerd"
DATABASE = "io.containerd.metadata.v1.bolt/meta.db"
POD = "/api/v1/namespaces/kube-system/pods/with-volumes"


@pytest.fixture
def play(inventory):
    return lambda name, *arguments: run_playbook(name, *arguments, inventory=inventory)


@pytest.fixture
def status(play, tmp_path):
    """What is broken, and the warnings about DNS."""

    def read(*arguments):
        play("status", f"--extra-vars=status_directory={tmp_path}", *arguments)
        findings = json.loads((tmp_path / "status.json").read_text())["findings"]
        return [finding for finding in findings if finding["state"] == "broken" or finding["category"] == "dns"]

    return read


@pytest.fixture
def pod(api, kubectl, hosts):
    """A pod on a master, with an emptyDir in memory and a volume on the disk of the runtime."""
    image = run_command(hosts["m2"], "grep ^sandbox /etc/containerd/config.toml").split('"')[1]
    volumes = [
        {"name": "memory", "emptyDir": {"medium": "Memory"}},
        {"name": "disk", "hostPath": {"path": f"{DATA}/volume", "type": "DirectoryOrCreate"}},
    ]
    mounts = [{"name": volume["name"], "mountPath": f"/{volume['name']}"} for volume in volumes]
    spec = {
        "nodeName": "m2",
        "volumes": volumes,
        "containers": [{"name": "idle", "image": image, "volumeMounts": mounts}],
    }
    manifest = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "with-volumes"}, "spec": spec}
    kubectl("create", "--namespace=kube-system", "--filename=-", stdin=json.dumps(manifest))
    try:
        kubectl("wait", "--namespace=kube-system", "--for=condition=Ready", "pod/with-volumes", "--timeout=60s")
        yield api.get(POD)
    finally:
        kubectl("delete", "--namespace=kube-system", "pod/with-volumes", "--timeout=60s")
        run_command(hosts["m2"], f"rm -rf {DATA}/volume")


def test_service_with_another_address_is_named_and_replaced(reader, api, kubectl, play, status):
    service = api.get(SERVICE)
    address = service["spec"].pop("clusterIP")
    del service["spec"]["clusterIPs"]
    service["metadata"] = {"name": "kube-dns", "namespace": "kube-system"}
    plan = reader.directory / "plan.json"
    kubectl("replace", "--force", "--filename=-", stdin=json.dumps(service))
    try:
        [finding] = status()
        assert address in finding["what"]
        assert "Drift" in reader.follow("detect-drift", fails=True).output
        reader.follow("write-plan")
        assert "kube-dns" in plan.with_suffix(".md").read_text()
        assert [change["action"] for change in json.loads(plan.read_text())["changes"]] == ["replace"]
        assert api.get(SERVICE)["spec"]["clusterIP"] != address
        reader.follow("apply-plan")
        assert api.get(SERVICE)["spec"]["clusterIP"] == address
        reader.follow("detect-drift")
    finally:
        if api.get(SERVICE)["spec"]["clusterIP"] != address:
            assert_ok(play("site", "--limit=masters"))


def test_damaged_runtime_of_a_master_is_rebuilt(reader, api, hosts, play, status, pod):
    host = hosts["m2"]
    options = "--limit m2 -e container_runtime_rebuild=m2"
    files = (
        f"{DATA}/volume/file /var/lib/kubelet/pods/{pod['metadata']['uid']}/volumes/kubernetes.io~empty-dir/memory/file"
    )
    show_control_plane = "systemctl show --property=InvocationID etcd kube-apiserver"
    control_plane = run_command(host, show_control_plane)
    containers = set(run_command(host, "pidof pause").split())
    run_command(host, f"echo kept | tee {files}")
    database = f"{DATA}/{DATABASE}"
    run_command(
        host,
        f"systemctl stop containerd && size=$(stat -c %s {database}) && truncate -s 8192 {database} && truncate -s $size {database}",
    )
    try:
        run_command(host, "systemctl start --no-block containerd")
        assert [finding["command"].endswith(options) for finding in status() if finding["category"] == "nodes"] == [
            True
        ]
        assert options in play("site", "--limit=m2", "--extra-vars=workers_ready_timeout=15").flat_output
        assert_ok(play("site", "--check", *options.split()))
        assert containers == set(run_command(host, "pidof pause").split())
    finally:
        reader.replacing({"w1": "m2"}).follow("rebuild-runtime")

    def runs_again():
        [container] = api.get(POD)["status"]["containerStatuses"]
        return container["ready"] and container["containerID"] != pod["status"]["containerStatuses"][0]["containerID"]

    wait_until("the pod has a new container", runs_again, within=120)
    assert containers.isdisjoint(run_command(host, "pidof pause").split())
    assert run_command(host, f"cat {files}").split() == ["kept", "kept"]
    assert run_command(host, show_control_plane) == control_plane
    run_command(host, f"ls {DATA}/containerd.backup-*/{DATABASE} && rm -r {DATA}/containerd.backup-*")
    assert status("--extra-vars=status_wait=60") == []
