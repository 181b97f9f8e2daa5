"""The baseline for a new cluster: the least that makes empty hosts of the lab Ready nodes. make bench ARGS=--fresh runs it.

It copies the programs over SSH, and starts them in order. It checks nothing, and its cluster is insecure: all programs share one certificate.
"""

from __future__ import annotations

import json
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path

from lab import paths, platform, versions
from tests.cluster.hosts import run_parallel
from tests.cluster.ssh import ssh_command

HOME = "/opt/bare"
CA, CERTIFICATE, KEY = (f"{HOME}/{name}" for name in ("ca.crt", "all.crt", "all.key"))
PODS = "10.244.0.0/16"
OF_NODES = {
    "kubernetes": "kubelet kube-proxy",
    "containerd": "containerd containerd-shim-runc-v2 ctr",
    "runc": "runc",
    "cni_plugins": "bridge firewall host-local loopback portmap",
    "flannel": "flanneld",
    "flannel_cni": "flannel",
    "pause": "pause.tar",
}
OF_MASTERS = {"etcd": "etcd etcdctl", "kubernetes": "kube-apiserver kube-controller-manager kube-scheduler kubectl"}
BALANCER = """defaults
  mode tcp
  timeout connect 1s
  timeout client 1h
  timeout server 1h
listen api
  bind 127.0.0.1:7443
"""


def write_files(folder: Path, masters: Mapping[str, str]) -> None:
    names = ",".join(f"IP:{address}" for address in ("127.0.0.1", "10.96.0.1", *masters.values()))
    new = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
    for command in (
        f"{new} -subj /CN=ca -keyout ca.key -out ca.crt",
        f"{new} -subj /O=system:masters/CN=bare -keyout all.key -out all.crt -CA ca.crt -CAkey ca.key -addext subjectAltName={names}",
    ):
        subprocess.run(shlex.split(command), cwd=folder, check=True, capture_output=True)
    for name, port in (("local", 6443), ("balanced", 7443)):
        kubeconfig = {
            "clusters": [
                {"name": "bare", "cluster": {"server": f"https://127.0.0.1:{port}", "certificate-authority": CA}}
            ],
            "users": [{"name": "bare", "user": {"client-certificate": CERTIFICATE, "client-key": KEY}}],
            "contexts": [{"name": "bare", "context": {"cluster": "bare", "user": "bare"}}],
        }
        (folder / name).write_text(
            json.dumps({"apiVersion": "v1", "kind": "Config", "current-context": "bare", **kubeconfig})
        )
    kubelet = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "failSwapOn": False,
        "failCgroupV1": False,
    }
    files = {
        "kubelet.json": json.dumps(
            {**kubelet, "cgroupDriver": "systemd", "evictionHard": {"nodefs.available": "500Mi"}}
        ),
        "net-conf.json": json.dumps({"Network": PODS, "Backend": {"Type": "vxlan"}}),
        "flannel.conflist": json.dumps({"name": "bare", "cniVersion": "0.3.1", "plugins": [{"type": "flannel"}]}),
        "haproxy.cfg": BALANCER
        + "".join(f"  server {name} {address}:6443 check\n" for name, address in masters.items()),
        "containerd.toml": f"version = 3\n[plugins.'io.containerd.cri.v1.runtime'.cni]\nbin_dirs = ['{HOME}']\nconf_dir = '{HOME}/cni'\n",
    }
    for name, content in files.items():
        (folder / name).write_text(content)


def start(program: str, flags: str, *, environment: str = "") -> str:
    options = f"--quiet --unit={program} -p Restart=always -E PATH={HOME}:/usr/sbin:/usr/bin {environment}"
    return f"systemd-run {options} $(PATH={HOME}:/usr/sbin command -v {program}) {flags}"


def wait_for(port: int) -> str:
    return f"until curl -sfo /dev/null --cacert {CA} --cert {CERTIFICATE} --key {KEY} https://127.0.0.1:{port}/readyz; do sleep 0.1; done"


def etcd(name: str, masters: Mapping[str, str]) -> list[str]:
    tls = " ".join(
        f"--{peer}cert-file={CERTIFICATE} --{peer}key-file={KEY} --{peer}trusted-ca-file={CA}" for peer in ("", "peer-")
    )
    members, own = (
        ",".join(f"{one}=https://{address}:2380" for one, address in masters.items()),
        f"https://{masters[name]}",
    )
    urls = f"--listen-client-urls=https://0.0.0.0:2379 --advertise-client-urls={own}:2379"
    peers = f"--listen-peer-urls={own}:2380 --initial-advertise-peer-urls={own}:2380 --initial-cluster={members}"
    return [start("etcd", f"--name={name} --data-dir=/var/lib/etcd {urls} {peers} {tls}"), wait_for(2379)]


def control_plane(masters: Mapping[str, str]) -> list[str]:
    members = ",".join(f"https://{address}:2379" for address in masters.values())
    flags = (
        f"--etcd-servers={members} --etcd-cafile={CA} --etcd-certfile={CERTIFICATE} --etcd-keyfile={KEY}",
        f"--client-ca-file={CA} --tls-cert-file={CERTIFICATE} --tls-private-key-file={KEY} --authorization-mode=Node,RBAC",
        f"--service-account-key-file={CERTIFICATE} --service-account-signing-key-file={KEY} --service-account-issuer=https://bare",
        "--service-cluster-ip-range=10.96.0.0/16",
    )
    return [
        start("kube-apiserver", " ".join(flags)),
        start("kube-controller-manager", f"--kubeconfig={HOME}/local --allocate-node-cidrs --cluster-cidr={PODS}"),
        start("kube-scheduler", f"--kubeconfig={HOME}/local"),
        wait_for(6443),
    ]


def node(name: str, address: str) -> list[str]:
    own = f"--kubeconfig={HOME}/balanced --hostname-override={name}"
    flannel = f"--kube-subnet-mgr --kubeconfig-file={HOME}/balanced --net-config-path={HOME}/net-conf.json --iface={address} --ip-masq"
    return [
        f"mkdir {HOME}/cni && mv {HOME}/flannel.conflist {HOME}/cni",
        start("haproxy", f"-f {HOME}/haproxy.cfg").replace("--unit=haproxy", "--unit=balancer"),
        start("containerd", f"--config={HOME}/containerd.toml"),
        start("kubelet", f"{own} --config={HOME}/kubelet.json --node-ip={address}"),
        start("kube-proxy", f"{own} --cluster-cidr={PODS} --conntrack-max-per-core=0"),
        start("flanneld", flannel, environment=f"-E NODE_NAME={name}"),
        "until test -e /run/flannel/subnet.env; do sleep 0.1; done",
    ]


def build(masters: Mapping[str, str], workers: Mapping[str, str]) -> None:
    hosts, wanted = {**masters, **workers}, dict(versions.packages_to_build({}))
    with tempfile.TemporaryDirectory() as folder:

        def ssh(name: str) -> list[str]:
            program, *rest = ssh_command(hosts[name])
            return [
                program,
                "-o",
                "ControlMaster=auto",
                "-o",
                f"ControlPath={folder}/%h",
                "-o",
                "ControlPersist=10",
                *rest,
            ]

        def run(name: str, commands: list[str]) -> None:
            subprocess.run([*ssh(name), " && ".join(commands)], check=True, stdout=subprocess.DEVNULL, timeout=300)

        def copy(name: str) -> None:
            packages = [*OF_NODES.items(), *(OF_MASTERS.items() if name in masters else ())]
            sources = (
                f"-C {paths.cache().artifacts / one / wanted[one] / platform.architecture()} {files}"
                for one, files in packages
            )
            unpack = shlex.join([*ssh(name), f"mkdir {HOME} && tar -x -C {HOME}"])
            subprocess.run(["sh", "-c", f"tar -c -C {folder}/files . {' '.join(sources)} | {unpack}"], check=True)

        (files := Path(folder, "files")).mkdir()
        write_files(files, masters)
        run_parallel(copy, hosts)
        run_parallel(lambda name: run(name, etcd(name, masters)), masters)
        run_parallel(lambda name: run(name, control_plane(masters)), masters)
        run_parallel(lambda name: run(name, node(name, hosts[name])), hosts)
        run(
            min(masters),
            [
                f"{HOME}/kubectl --kubeconfig={HOME}/local wait --for=condition=Ready --timeout=2m node {' '.join(hosts)}"
            ],
        )


def main(inventory: str) -> None:
    listed = json.loads(
        subprocess.run(["ansible-inventory", "-i", inventory, "--list"], check=True, capture_output=True).stdout
    )
    addresses = {name: own["ansible_host"] for name, own in listed["_meta"]["hostvars"].items()}
    build(*({name: addresses[name] for name in listed[group]["hosts"]} for group in ("masters", "workers")))


if __name__ == "__main__":
    main(sys.argv[1])
