# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the commands of kubeadm's documentation on hosts of the lab, over SSH."""

from __future__ import annotations

import json
import shlex
import subprocess
import time
from collections.abc import Iterable, Sequence
from pathlib import Path

import yaml

from .. import inventory, podman
from ..conformance.hosts import ssh_command
from ..inventory import Host
from ..paths import Cache
from ..process import LabError, last_lines, print_status
from . import settings
from .software import Software

ADMIN = "/etc/kubernetes/admin.conf"
# Seconds for one command, and for a wait of kubectl.
TIMEOUT = 900
WAIT = "--timeout=300s"
WORKLOADS = (
    ("kube-system", "daemonset/kube-proxy"),
    ("kube-flannel", "daemonset/kube-flannel-ds"),
    ("kube-system", "deployment/coredns"),
)


def of_inventory(path: Path, cache: Cache, *, launcher: Sequence[str] = (), server: str = "") -> Cluster:
    """The cluster on the hosts of an inventory. Refuses all hosts but running ones of the lab."""
    hosts = settings.layout(inventory.listing_of(path))
    running = {container.host for container in podman.existing() if container.managed and container.running}
    if missing := [host.name for host in (*hosts.nodes, hosts.balancer) if host not in running]:
        raise LabError(
            f"the lab does not run {', '.join(missing)}; run 'python3 -m lab hosts --inventory {path}' first"
        )
    return Cluster(hosts, cache, launcher=launcher, server=server)


class Cluster:
    """A cluster of kubeadm, with stacked etcd and an external load balancer.

    Args:
        launcher: a command that starts ssh, such as in another network namespace.
        server: the URL from which hosts download the files of the cache. Without one, they get them over SSH.
    """

    def __init__(self, hosts: settings.Layout, cache: Cache, *, launcher: Sequence[str], server: str) -> None:
        self.hosts = hosts
        self._cache = cache
        self._launcher = launcher
        self._server = server
        self._first = hosts.masters[0]

    def build(self, software: Software) -> None:
        """Build the cluster on empty hosts, and wait until its nodes and DNS are ready."""
        if used := [
            host.name for host in self.hosts.nodes if self._run(host, "find /etc -maxdepth 1 -name kubernetes")
        ]:
            raise LabError(
                f"cannot run kubeadm on {', '.join(used)}: /etc/kubernetes exists; replace the hosts with 'make hosts'"
            )
        self._start_balancer()
        self._prepare(self._first, software)
        printed: list[str] = []

        # The other hosts get their files while kubeadm waits for the first control plane.
        def begin(host: Host) -> None:
            if host == self._first:
                printed.append(self._kubeadm(host, "init --upload-certs", settings.init(self.hosts, software.versions)))
                self._kubectl("create", "--validate=false", "--filename=-", stdin=settings.flannel(software.versions))
            else:
                self._prepare(host, software)

        def join(hosts: Sequence[Host]) -> None:
            for host in hosts:
                self._kubeadm(host, "join", settings.join(self.hosts, host, init_output=printed[0]))

        podman.parallel(begin, self.hosts.nodes)
        # etcd accepts one learner at a time.
        podman.parallel(join, [self.hosts.masters[1:], *((host,) for host in self.hosts.workers)])
        self._wait_until_ready()

    def upgrade(self, software: Software) -> None:
        """Upgrade Kubernetes, etcd and CoreDNS: the masters one at a time, then the workers in batches. Each node is drained."""

        def deliver(host: Host) -> None:
            self._install(host, [software.packages["kubeadm"]])
            self._import_images(host, software)

        podman.parallel(deliver, self.hosts.nodes)
        stored = ("--namespace=kube-system", "configmap/kubeadm-config")
        before = yaml.safe_load(self._kubectl("get", *stored, "--output=jsonpath={.data.ClusterConfiguration}"))
        after = settings.with_image_tags(before, software.versions)
        patch = {"data": {"ClusterConfiguration": yaml.safe_dump(after)}}
        self._kubectl("patch", *stored, f"--patch={json.dumps(patch)}")
        config = settings.upgrade(software.versions, etcd=after["etcd"] != before["etcd"])
        upgraded = f"--for=jsonpath={{.status.nodeInfo.kubeletVersion}}=v{software.versions['kubernetes']}"

        def upgrade_node(host: Host) -> None:
            self._kubeadm(host, "upgrade apply --yes" if host == self._first else "upgrade node", config)
            self._kubectl("drain", host.name, "--ignore-daemonsets", WAIT)
            self._install(host, [software.packages["kubelet"], software.packages["kubectl"]])
            self._run(host, "systemctl restart kubelet")
            for condition in (upgraded, "--for=condition=Ready"):
                self._kubectl("wait", f"node/{host.name}", condition, WAIT)
            self._kubectl("uncordon", host.name)

        for batch in self.hosts.batches:
            podman.parallel(upgrade_node, batch)
        coredns = settings.image_names(software.versions)["coredns"]
        self._kubectl("set", "image", "--namespace=kube-system", "deployment/coredns", f"coredns={coredns}")
        self._wait_until_ready()

    def write_kubeconfig(self, path: Path) -> None:
        path.touch(mode=0o600)
        path.write_text(self._run(self._first, f"cat {ADMIN}"), encoding="utf-8")

    def _start_balancer(self) -> None:
        command = "cat >/etc/haproxy/haproxy.cfg; systemctl unmask haproxy; systemctl restart haproxy"
        self._run(self.hosts.balancer, command, stdin=settings.haproxy(self.hosts))

    def _prepare(self, host: Host, software: Software) -> None:
        self._run(host, "cat >/etc/sysctl.d/k8s.conf; sysctl --load=/etc/sysctl.d/k8s.conf", stdin=settings.SYSCTLS)
        self._install(host, software.packages.values())
        self._run(host, f"mkdir -p {settings.PATCHES} /etc/containerd/conf.d")
        self._run(host, f"cat >{settings.PATCHES}/etcd+json.json", stdin=settings.etcd_patch(host))
        self._run(host, "cat >/etc/containerd/conf.d/99-vendor.toml", stdin=settings.CONTAINERD_DROP_IN)
        config = settings.containerd(self._run(host, "containerd config default"), software.versions)
        self._run(host, "cat >/etc/containerd/config.toml; systemctl restart containerd", stdin=config)
        self._import_images(host, software)
        print_status(f"{host.name}: has its packages and images")

    def _install(self, host: Host, packages: Iterable[Path]) -> None:
        for package in packages:
            self._pipe(host, package, f"cat >/tmp/{package.name}")
        self._run(host, "dpkg --install --force-hold /tmp/*.deb; rm /tmp/*.deb; apt-mark hold kubelet kubeadm kubectl")

    def _import_images(self, host: Host, software: Software) -> None:
        present, names = (
            self._run(host, "ctr --namespace=k8s.io images list --quiet").split(),
            settings.image_names(software.versions),
        )
        for name, archive in {
            **software.node_images,
            **(software.master_images if host in self.hosts.masters else {}),
        }.items():
            if names[name] not in present:
                self._pipe(host, archive, "ctr --namespace=k8s.io images import --local -")

    def _pipe(self, host: Host, file: Path, command: str) -> None:
        """Run a command with a file of the cache as its input."""
        if self._server:
            url = f"{self._server}/{file.relative_to(self._cache.root)}"
            self._run(host, f"set -o pipefail; curl --fail --silent --show-error {url} | {command}")
        else:
            self._run(host, command, stdin=file)

    def _wait_until_ready(self) -> None:
        self._kubectl("wait", "--for=condition=Ready", *(f"node/{host.name}" for host in self.hosts.nodes), WAIT)
        for namespace, name in WORKLOADS:
            self._kubectl("rollout", "status", f"--namespace={namespace}", name, WAIT)

    def _kubeadm(self, host: Host, verb: str, config: str) -> str:
        started = time.monotonic()
        output = self._run(
            host, f'file=$(mktemp); cat >"$file"; kubeadm {verb} --config="$file"; rm "$file"', stdin=config
        )
        print_status(f"{host.name}: kubeadm {verb}: done in {time.monotonic() - started:.0f} s")
        return output

    def _kubectl(self, *words: str, stdin: str = "") -> str:
        return self._run(self._first, shlex.join(["kubectl", f"--kubeconfig={ADMIN}", *words]), stdin=stdin)

    def _run(self, host: Host, script: str, *, stdin: Path | str = "") -> str:
        shared = ("ControlMaster=auto", "ControlPersist=60s", f"ControlPath={self._cache.sockets}/%r@%h")
        command = [*self._launcher, *ssh_command(host, self._cache.key, *shared), f"set -e; {script}"]
        try:
            if isinstance(stdin, Path):
                with stdin.open("rb") as file:
                    done = subprocess.run(
                        command, stdin=file, capture_output=True, text=True, check=False, timeout=TIMEOUT
                    )
            else:
                done = subprocess.run(
                    command, input=stdin, capture_output=True, text=True, check=False, timeout=TIMEOUT
                )
        except subprocess.TimeoutExpired as error:
            raise LabError(f"{host.name}: {script} did not end within {TIMEOUT} s") from error
        if done.returncode != 0:
            raise LabError(
                f"{host.name}: {script} failed with code {done.returncode}:\n{last_lines(done.stderr or done.stdout)}"
            )
        return done.stdout
