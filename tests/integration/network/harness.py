"""Dual-stack nodes in network namespaces, with real flanneld, etcd and plugins of CNI. They have no connection to this machine."""

from __future__ import annotations

import base64
import contextlib
import ipaddress
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

from lab import paths, platform, versions
from tests.cluster.wait import wait_until

ROOT = Path(__file__).resolve().parents[3]
ETCD = "http://192.0.2.1:2379"
PREFIX = "/coreos.com/network"
NETWORKS = {"Network": "10.244.0.0/16", "EnableIPv6": True, "IPv6Network": "fd00:10:244::/56"}
RESERVATIONS = "/var/lib/cni/networks/cbr0"
CNI = {
    "name": "cbr0",
    "cniVersion": "0.3.1",
    "plugins": [
        {"type": "flannel", "delegate": {"hairpinMode": True, "isDefaultGateway": True}},
        {"type": "portmap", "capabilities": {"portMappings": True}},
    ],
}


def programs(package):
    return paths.cache().artifacts / package / dict(versions.packages_to_build({}))[package] / platform.architecture()


class Namespace:
    """A process with a network, /run, /sys and /var/lib of its own. All that it starts ends with the stack."""

    def __init__(self, stack, command, **options):
        self.stack = stack
        script = (
            "mount -t tmpfs none /run && mount -t tmpfs none /var/lib && mount -t sysfs none /sys && "
            f"ip link set lo up && echo && exec {command}"
        )
        self.process = self.start(
            ["unshare", "--net", "--mount", "sh", "-c", script],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            **options,
        )
        assert self.process.stdout.readline() == "\n"
        self.enter = ["nsenter", f"--target={self.process.pid}", "--net", "--mount"]

    def start(self, command, **options):
        process = self.stack.enter_context(subprocess.Popen(command, text=True, **options))
        self.stack.callback(process.kill)
        return process

    def run(self, script, *, stdin="", check=True):
        done = subprocess.run(
            [*self.enter, "sh", "-ec", script], input=stdin, capture_output=True, text=True, check=False, timeout=60
        )
        assert done.returncode == 0 or not check, f"{script}: {done.stdout}{done.stderr}"
        return done.stdout

    def write(self, path, text):
        self.run(f"mkdir -p {os.path.dirname(path)} && cat >{path}", stdin=text)


class Switch(Namespace):
    """Connects the nodes, and runs etcd."""

    def __init__(self, stack, folder):
        super().__init__(stack, "cat")
        self.folder = folder
        self.run(
            "ip link add name switch type bridge && ip address add 192.0.2.1/24 dev switch && ip link set switch up"
        )
        flags = ["--data-dir=/var/lib/etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}"]
        self.start([*self.enter, programs("etcd") / "etcd", *flags], stderr=subprocess.DEVNULL)

    def etcdctl(self, *words):
        return self.run(shlex.join([str(programs("etcd") / "etcdctl"), f"--endpoints={ETCD}", *words]))

    def configure(self, **backend):
        self.etcdctl("put", f"{PREFIX}/config", json.dumps({**NETWORKS, "Backend": {"Type": "vxlan", **backend}}))


class Node(Namespace):
    def __init__(self, switch, number):
        self.folder = switch.folder / f"node{number}"
        self.folder.mkdir()
        self.address, self.address_ipv6 = f"192.0.2.{number}", f"2001:db8::{number}"
        self.flanneld = None
        self.pods = {}
        # There is no systemd, so this ends flanneld.
        (self.folder / "systemctl").write_text(
            f'#!/bin/sh\n[ "$1" != kill ] || kill -KILL "$(cat {self.folder}/pid)"\n'
        )
        (self.folder / "systemctl").chmod(0o755)
        environment = {
            **os.environ,
            "PYTHONPATH": str(ROOT / "collections"),
            "PATH": f"{self.folder}:{os.environ['PATH']}",
        }
        super().__init__(
            switch.stack,
            f"{sys.executable} {Path(__file__).with_name('node.py')} {programs('cni_plugins')}",
            env=environment,
        )
        switch.run(
            f"ip link add name n{number} up mtu 9000 master switch type veth peer name eth0 mtu 1500 netns {self.process.pid}"
        )
        self.run(
            f"ip address add {self.address}/24 dev eth0; ip address add {self.address_ipv6}/64 dev eth0 nodad; ip link set eth0 up;"
            "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0"
        )
        self.write("/run/flannel.conflist", json.dumps(CNI))
        self.write("/run/sandboxes.json", "{}")

    def call(self, function, *arguments):
        self.process.stdin.write(json.dumps([function, self.flanneld.pid, *arguments]) + "\n")
        self.process.stdin.flush()
        return json.loads(self.process.stdout.readline())

    def start_flanneld(self):
        if self.flanneld:
            self.flanneld.kill()
            self.flanneld.wait()
        flags = [
            f"--etcd-endpoints={ETCD}",
            f"--iface={self.address}",
            f"--public-ipv6={self.address_ipv6}",
            "--ip-masq=true",
        ]
        log = self.folder / "flanneld.log"
        with log.open("w") as file:
            self.flanneld = self.start(
                [*self.enter, programs("flannel") / "flanneld", *flags, "--iptables-resync=3600"], stderr=file
            )
        (self.folder / "pid").write_text(str(self.flanneld.pid))
        wait_until(f"flanneld is ready, see {log}", lambda: "Running backend" in log.read_text(), within=60, every=0.05)

    def restart(self):
        """What the module components does."""
        self.call("prepare_start")
        self.start_flanneld()
        self.call("repair")

    def settings(self):
        return dict(
            line.removeprefix("FLANNEL_").split("=") for line in self.run("cat /run/flannel/subnet.env").split()
        )

    def subnet(self, key="SUBNET"):
        return ipaddress.ip_interface(self.settings()[key]).network

    def add_pod(self, name, *, host_port=0, pod_namespace="default", results="/var/lib/cni/results"):
        """What the container runtime and flannel's plugin do. Returns the addresses of the pod."""
        common, namespace = {"name": "cbr0", "cniVersion": "0.3.1"}, f"/run/netns/{name}"
        ranges = [[{"subnet": str(self.subnet(key))}] for key in ("SUBNET", "IPV6_SUBNET")]
        bridge = {
            "type": "bridge",
            "mtu": int(self.settings()["MTU"]),
            "ipam": {"type": "host-local", "ranges": ranges},
        }
        plugin = f"CNI_COMMAND=ADD CNI_CONTAINERID={name} CNI_NETNS={namespace} CNI_IFNAME=eth0 CNI_PATH={programs('cni_plugins')} {programs('cni_plugins')}"
        self.run(f"ip netns add {name}")
        result = json.loads(
            self.run(f"{plugin}/bridge", stdin=json.dumps({**common, **bridge, **CNI["plugins"][0]["delegate"]}))
        )
        given = {
            "portMappings": [{"HostPort": host_port, "ContainerPort": 80, "Protocol": "tcp", "HostIP": ""}]
            if host_port
            else None
        }
        self.run(
            f"{plugin}/portmap",
            stdin=json.dumps({**common, **CNI["plugins"][1], "runtimeConfig": given, "prevResult": result}),
        )
        cached = {
            "containerId": name,
            "ifName": "eth0",
            "networkName": "cbr0",
            "netns": namespace,
            "cniArgs": [["K8S_POD_NAMESPACE", pod_namespace], ["K8S_POD_NAME", name]],
            "capabilityArgs": given,
            "result": result,
        }
        self.write(
            f"{results}/cbr0-{name}-eth0",
            json.dumps({**cached, "config": base64.b64encode(json.dumps(CNI).encode()).decode()}),
        )
        self.pods[name] = [one["address"].partition("/")[0] for one in result["ips"]]
        self.write("/run/sandboxes.json", json.dumps(dict.fromkeys(self.pods, True)))
        return self.pods[name]

    def reaches(self, pod, address):
        """A refusal has travelled both ways."""
        script = f"timeout 1 ip netns exec {pod} bash -c ': </dev/tcp/{address}/9' 2>&1"
        return "refused" in self.run(script, check=False)

    def mtus(self, pod=""):
        links = json.loads(self.run(f"ip {f'-netns {pod}' if pod else ''} -json link"))
        return {
            "veth" if one["ifname"].startswith("veth") else one["ifname"]: one["mtu"]
            for one in links
            if one["ifname"] != "lo"
        }


@contextlib.contextmanager
def two_nodes(folder, **backend):
    """Each has the pod `web`."""
    with contextlib.ExitStack() as stack:
        switch = Switch(stack, folder)
        switch.configure(**backend)
        nodes = [Node(switch, number) for number in (11, 12)]
        for node in nodes:
            node.start_flanneld()
            node.add_pod("web", host_port=8080)
        yield switch, *nodes
