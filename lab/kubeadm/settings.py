# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the configuration of kubeadm, containerd, flannel and the load balancer.

The cluster has a few traits of public recipes: provider IDs, flags of etcd, and a drop-in of containerd.
"""

from __future__ import annotations

import json
import re
import string
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from .. import inventory
from ..inventory import Host
from ..process import LabError

API = "kubeadm.k8s.io/v1beta4"
PORT = 6443
POD_NETWORK = "10.244.0.0/16"
# The hosts share the kernel, the swap and the processors of the machine.
IGNORED_CHECKS = ("SystemVerification", "Swap", "NumCPU")
SYSCTLS = "net.ipv4.ip_forward = 1\nnet.bridge.bridge-nf-call-iptables = 1\n"
PATCHES = "/etc/kubeadm/patches"
CONTAINERD_DROP_IN = """version = 3
[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.vendor]
runtime_type = "io.containerd.runc.v2"
options = {SystemdCgroup = true}
"""

HAPROXY = f"""global
    maxconn 2000

listen api
    bind :{PORT}
    mode tcp
    balance roundrobin
    timeout connect 2s
    timeout check 10s
    timeout client 1h
    timeout server 1h
    retries 3
    option redispatch 1
    option httpchk GET /readyz
    default-server check check-ssl verify none inter 2s fastinter 500ms downinter 500ms fall 2 rise 1
"""


@dataclass(frozen=True)
class Layout:
    """The hosts of a cluster."""

    masters: tuple[Host, ...]
    workers: tuple[Host, ...]
    balancer: Host

    @property
    def nodes(self) -> tuple[Host, ...]:
        return (*self.masters, *self.workers)

    @property
    def batches(self) -> list[tuple[Host, ...]]:
        """The nodes that an upgrade takes together: each master alone, then a fifth of the workers, as in Kubespray."""
        size = max(1, len(self.workers) // 5)
        workers = [self.workers[start : start + size] for start in range(0, len(self.workers), size)]
        return [*((master,) for master in self.masters), *workers]

    @property
    def endpoint(self) -> str:
        return f"{self.balancer.address}:{PORT}"


def layout(listing: Mapping[str, Any]) -> Layout:
    """Parse the output of ansible-inventory --list. The hosts of the group later stay empty."""
    later = listing.get("later", {}).get("hosts", ())
    hosts = [host for host in inventory.parse(listing) if host.name not in later]
    masters, workers, balancers = (
        tuple(host for host in hosts if host.name in listing.get(group, {}).get("hosts", ()))
        for group in ("masters", "workers", "balancer")
    )
    if not masters or len(balancers) != 1 or sorted((*masters, *workers, *balancers)) != hosts:
        raise LabError(
            "cannot build this inventory with kubeadm: it needs masters and one host in the group balancer, "
            "and each host has to be in exactly one of masters, workers and balancer; see molecule/adopt/inventory"
        )
    return Layout(masters, workers, balancers[0])


def image_names(versions: Mapping[str, str]) -> dict[str, str]:
    programs = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy")
    return {
        **{name: f"registry.k8s.io/{name}:v{versions['kubernetes']}" for name in programs},
        "etcd": f"registry.k8s.io/etcd:{versions['etcd']}-0",
        "coredns": f"registry.k8s.io/coredns/coredns:v{versions['coredns']}",
        "pause": f"registry.k8s.io/pause:{versions['pause']}",
        "flannel": f"ghcr.io/flannel-io/flannel:v{versions['flannel']}",
        "flannel_cni": f"ghcr.io/flannel-io/flannel-cni-plugin:v{versions['flannel_cni']}",
    }


def haproxy(hosts: Layout) -> str:
    return HAPROXY + "".join(f"    server {host.name} {host.address}:{PORT}\n" for host in hosts.masters)


def containerd(default: str, versions: Mapping[str, str]) -> str:
    """Edit the output of `containerd config default`."""
    edits = {
        "SystemdCgroup": "true",
        "restrict_oom_score_adj": "true",
        "sandbox": f"'{image_names(versions)['pause']}'",
    }
    text = default
    for key, value in edits.items():
        text, found = re.subn(rf"^( *{key} = ).*$", rf"\g<1>{value}", text, flags=re.MULTILINE)
        if not found:
            raise LabError(
                f"cannot configure containerd: its default configuration has no {key}; update lab/kubeadm/settings.py"
            )
    return text


def flannel(versions: Mapping[str, str]) -> str:
    template = string.Template(Path(__file__).with_name("flannel.yml").read_text(encoding="utf-8"))
    return template.substitute(image_names(versions), pod_network=POD_NETWORK)


def with_image_tags(cluster: Mapping[str, Any], versions: Mapping[str, str]) -> dict[str, Any]:
    """A ClusterConfiguration with the lab's versions of etcd and CoreDNS."""
    tags = {name: {"imageTag": image.partition(":")[2]} for name, image in image_names(versions).items()}
    return {
        **cluster,
        "etcd": {"local": cluster.get("etcd", {}).get("local", {}) | tags["etcd"]},
        "dns": tags["coredns"],
    }


def _offline(*ignored: str) -> dict[str, Any]:
    return {"imagePullPolicy": "Never", "ignorePreflightErrors": [*IGNORED_CHECKS, *ignored]}


def etcd_patch(host: Host) -> str:
    """Metrics on the address of the host, as for Prometheus, and a flag that KubeOne sets."""
    flags = (
        f"--listen-metrics-urls=http://127.0.0.1:2381,http://{host.address}:2381",
        "--experimental-compact-hash-check-enabled=true",
    )
    return json.dumps([{"op": "add", "path": "/spec/containers/0/command/-", "value": flag} for flag in flags])


def _node_settings(host: Host) -> dict[str, Any]:
    flags = [{"name": "provider-id", "value": f"lab://{host.name}"}]
    return {"nodeRegistration": {**_offline(), "kubeletExtraArgs": flags}, "patches": {"directory": PATCHES}}


def init(hosts: Layout, versions: Mapping[str, str]) -> str:
    """Without an exact version, kubeadm would ask dl.k8s.io for one."""
    of_lab = yaml.safe_load(inventory.SETTINGS.read_text(encoding="utf-8"))
    first = {"localAPIEndpoint": {"advertiseAddress": hosts.masters[0].address}, **_node_settings(hosts.masters[0])}
    cluster = {
        "kubernetesVersion": f"v{versions['kubernetes']}",
        "controlPlaneEndpoint": hosts.endpoint,
        "networking": {"podSubnet": POD_NETWORK},
    }
    return yaml.safe_dump_all(
        [
            {"apiVersion": API, "kind": "InitConfiguration", **first},
            {"apiVersion": API, "kind": "ClusterConfiguration", **with_image_tags(cluster, versions)},
            {
                "apiVersion": "kubelet.config.k8s.io/v1beta1",
                "kind": "KubeletConfiguration",
                **of_lab["workers_kubelet_config"],
            },
            {
                "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
                "kind": "KubeProxyConfiguration",
                **of_lab["workers_kube_proxy_config"],
            },
        ]
    )


def join(hosts: Layout, host: Host, *, init_output: str) -> str:
    """The configuration that equals the command which `kubeadm init` has printed."""

    def printed(flag: str) -> str:
        if found := re.search(rf"--{flag} (\S+)", init_output):
            return found[1]
        raise LabError(f"cannot join {host.name}: kubeadm init has printed no --{flag}; update lab/kubeadm/settings.py")

    token = {
        "apiServerEndpoint": hosts.endpoint,
        "token": printed("token"),
        "caCertHashes": [printed("discovery-token-ca-cert-hash")],
    }
    config = {
        "apiVersion": API,
        "kind": "JoinConfiguration",
        "discovery": {"bootstrapToken": token},
        **_node_settings(host),
    }
    if host in hosts.masters:
        config["controlPlane"] = {
            "localAPIEndpoint": {"advertiseAddress": host.address},
            "certificateKey": printed("certificate-key"),
        }
    return yaml.safe_dump(config)


def upgrade(versions: Mapping[str, str], *, etcd: bool) -> str:
    """kubeadm cannot upgrade a CoreDNS that is newer than its own default, as that of the lab is.

    Args:
        etcd: whether etcd gets another version. An upgrade drops the flags of `etcd_patch`, so it would restart etcd in any case.
    """

    def options() -> dict[str, Any]:
        checks = _offline("CoreDNSUnsupportedPlugins", "CoreDNSMigration")
        return {**checks, "skipPhases": ["addon/coredns"], "etcdUpgrade": etcd}

    first = {**options(), "kubernetesVersion": f"v{versions['kubernetes']}"}
    return yaml.safe_dump({"apiVersion": API, "kind": "UpgradeConfiguration", "apply": first, "node": options()})
