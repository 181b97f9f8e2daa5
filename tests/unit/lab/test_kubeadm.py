"""The settings and packages of the cluster that the lab builds with kubeadm."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
import tomllib
import yaml

from lab import paths
from lab.hosts import Container
from lab.kubeadm import cluster, packages, settings
from lab.process import LabError
from lab.versions import CURRENT, PREVIOUS

PRINTED = "kubeadm join x --token a.b \\\n\t--discovery-token-ca-cert-hash sha256:12 \\\n\t--control-plane --certificate-key 34\n"


def listing(**groups):
    names = sorted({name for hosts in groups.values() for name in hosts.split()})
    variables = {name: {"ansible_host": f"192.168.77.{number}"} for number, name in enumerate(names, start=10)}
    return {"_meta": {"hostvars": variables}, **{group: {"hosts": hosts.split()} for group, hosts in groups.items()}}


LISTING = listing(masters="m1 m2", workers="w1", balancer="lb")
HOSTS = settings.layout(LISTING)


@pytest.mark.parametrize(
    "groups",
    [
        pytest.param({"masters": "m1"}, id="no balancer"),
        pytest.param({"workers": "w1", "balancer": "lb"}, id="no master"),
        pytest.param({"masters": "m1", "balancer": "a b"}, id="two balancers"),
        pytest.param({"masters": "m1", "balancer": "m1"}, id="host in two groups"),
        pytest.param({"masters": "m1", "balancer": "lb", "etcd": "e1"}, id="external etcd"),
    ],
)
def test_other_topologies_are_refused(groups):
    with pytest.raises(LabError, match="exactly one of"):
        settings.layout(listing(**groups))


def test_only_running_hosts_of_the_lab_are_accepted(monkeypatch):
    existing = [
        Container("lb", running=True, inventory="lab", address="192.168.77.10"),
        Container("m1", running=False, inventory="lab", address="192.168.77.11"),
        Container("m2", running=True, inventory="lab", address="192.168.78.12"),
    ]
    monkeypatch.setattr(cluster.inventory, "listing_of", lambda _path: LISTING)
    monkeypatch.setattr(cluster.podman, "existing", lambda: existing)
    with pytest.raises(LabError, match="does not run m1, m2, w1;"):
        cluster.of_inventory(Path("inventory"), paths.cache())


def test_endpoint_is_a_balancer_of_all_masters():
    assert list(yaml.safe_load_all(settings.init(HOSTS, PREVIOUS)))[1]["controlPlaneEndpoint"] == "192.168.77.10:6443"
    assert settings.haproxy(HOSTS).endswith("server m1 192.168.77.11:6443\n    server m2 192.168.77.12:6443\n")


def test_kubeadm_gets_exact_versions_and_pulls_nothing():
    first, whole, *_others = yaml.safe_load_all(settings.init(HOSTS, PREVIOUS))
    upgrade, join = map(
        yaml.safe_load,
        (settings.upgrade(CURRENT, etcd=True), settings.join(HOSTS, HOSTS.workers[0], init_output=PRINTED)),
    )
    assert [one["kubernetesVersion"] for one in (whole, upgrade["apply"])] == [
        f"v{one['kubernetes']}" for one in (PREVIOUS, CURRENT)
    ]
    pulling = (first["nodeRegistration"], join["nodeRegistration"], upgrade["apply"], upgrade["node"])
    assert {one["imagePullPolicy"] for one in pulling} == {"Never"}


@pytest.mark.parametrize(("workers", "sizes"), [(0, []), (2, [1, 1]), (10, [2] * 5), (11, [2, 2, 2, 2, 2, 1])])
def test_upgrade_takes_each_master_alone_and_then_a_fifth_of_the_workers(workers, sizes):
    names = " ".join(f"w{number}" for number in range(workers))
    hosts = settings.layout(listing(masters="m1 m2", workers=names, balancer="lb"))
    assert [len(batch) for batch in hosts.batches] == [1, 1, *sizes]
    assert sum(hosts.batches, ()) == hosts.nodes


def test_new_tags_keep_the_data_directory():
    changed = settings.with_image_tags({"etcd": {"local": {"dataDir": "/data", "imageTag": "old"}}}, CURRENT)
    assert changed["etcd"] == {"local": {"dataDir": "/data", "imageTag": f"{CURRENT['etcd']}-0"}}


def test_only_masters_join_with_the_certificate_key():
    master, worker = (yaml.safe_load(settings.join(HOSTS, host, init_output=PRINTED)) for host in HOSTS.nodes[1:])
    assert (master["controlPlane"]["certificateKey"], "controlPlane" in worker) == ("34", False)
    assert worker["discovery"]["bootstrapToken"] == {
        "apiServerEndpoint": HOSTS.endpoint,
        "token": "a.b",
        "caCertHashes": ["sha256:12"],
    }
    with pytest.raises(LabError, match="printed no --token"):
        settings.join(HOSTS, HOSTS.workers[0], init_output="")


def test_containerd_keeps_its_other_defaults():
    default = "  sandbox = 'a'\n  sandboxer = 'b'\n  restrict_oom_score_adj = false\n    SystemdCgroup = false\n"
    assert tomllib.loads(settings.containerd(default, {**PREVIOUS, "pause": "9"})) == {
        "sandbox": "registry.k8s.io/pause:9",
        "sandboxer": "b",
        "restrict_oom_score_adj": True,
        "SystemdCgroup": True,
    }
    with pytest.raises(LabError, match="has no SystemdCgroup"):
        settings.containerd("", PREVIOUS)


def test_flannel_has_the_pod_network_and_the_images_of_the_lab():
    objects = {one["kind"]: one for one in yaml.safe_load(settings.flannel(PREVIOUS))["items"]}
    assert json.loads(objects["ConfigMap"]["data"]["net-conf.json"])["Network"] == settings.POD_NETWORK
    pod, names = objects["DaemonSet"]["spec"]["template"]["spec"], settings.image_names(PREVIOUS)
    assert {one["image"] for one in pod["initContainers"] + pod["containers"]} == {
        names["flannel"],
        names["flannel_cni"],
    }


def test_dpkg_reads_the_package_of_kubelet(tmp_path):
    (tmp_path / "kubelet").write_bytes(b"program")
    described = {
        one.name: one for one in packages.describe(PREVIOUS, folder_of=lambda _name: tmp_path, kubeadm=tmp_path)
    }
    packages.write(tmp_path / "kubelet.deb", packages.content(described["kubelet"], architecture="amd64"))
    root = tmp_path / "root"
    subprocess.run(["dpkg-deb", "--raw-extract", tmp_path / "kubelet.deb", root], check=True)
    assert [(root / name).stat().st_mode & 0o777 for name in ("usr/bin/kubelet", "etc/default/kubelet")] == [
        0o755,
        0o644,
    ]
    assert "/etc/default/kubelet\n" in (root / "DEBIAN/conffiles").read_text(encoding="utf-8")
    assert "stop kubelet.service" in (root / "DEBIAN/prerm").read_text(encoding="utf-8")
    for script in ("postinst", "prerm", "postrm"):
        subprocess.run(["sh", "-n", root / "DEBIAN" / script], check=True)
