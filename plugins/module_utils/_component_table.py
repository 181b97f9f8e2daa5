# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the tables of all components that run on hosts, and of all packages.

Downloads, version checks, the search for unmanaged services, the definitions of standalone components, the lab and the
pages of the reference follow from them. docs/architecture.md explains how to add a component.

The agent of pools reads C(COMPONENTS). It must not read C(PACKAGES), because its definition names the versions.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping
from typing import Any, Optional, Union

KUBERNETES = ("1.35", "1.36", "1.37", "1.38")
"""The supported minor versions of Kubernetes. A version in the table is the same for all of them, or given for each."""

DEFAULT_KUBERNETES = "1.37"
"""That of a new cluster whose inventory names no version."""

END_OF_LIFE: Mapping[str, Mapping[str, str]] = {
    "kubernetes": {"1.35": "2027-02-28", "1.36": "2027-06-28", "1.37": "2027-10-28", "1.38": "2028-02-28"},
    # etcd announces no dates. A minor version ends with the release of the second one after it.
    "etcd": {},
}
"""The last day on which upstream maintains a minor version. The playbook status reports it afterwards."""

HOST_KINDS = (
    "etcd",
    "etcd_balancer",
    "etcd_events",
    "isolation",
    "master",
    "metadata_filter",
    "network_policy",
    "node",
    "pool_approver",
    "source_check",
    "virtual_address",
    "vxlan_filter",
)
"""Kinds of hosts that run components.

Besides these and C(RUNTIMES), a kind is a variable of the role node, and means the hosts where it is true.
"""

RUNTIMES = ("containerd", "crio", "docker")
"""Container runtimes. Each is the kind of the nodes where C(container_runtime_name) has this value."""


OWN_NETWORK = "own_network"
OWN_PROXY = "own_proxy"
"""Kinds of the nodes on which a program of the user replaces the pod network, and kube-proxy."""

VXLAN_FILTER = "vxlan_filter"
METADATA_FILTER = "metadata_filter"
"""Kinds of the nodes that accept VXLAN only from other nodes, and of those that keep pods from the metadata service."""

SOURCE_CHECK = "source_check"
"""The kind of the nodes that keep each pod to its own addresses."""

STATIC_CONTAINERD = "static_containerd"
"""The kind of the nodes that get the static build of containerd."""

STORAGE = "storage"
ADDRESSES = "load_balancer_addresses"
INGRESS = "ingress"
ADDONS = (STORAGE, ADDRESSES, INGRESS)
"""Kinds of the nodes that can run an add-on. The variable C(addons_KIND) turns it on."""

POLICY_ENGINE = "kube-network-policies"
POD_FIREWALL = "pod-firewall"
POD_ISOLATION = "pod-isolation"
POD_SOURCE_CHECK = "pod-source-check"

SCRIPT_DIRECTORY = "/usr/local/lib/quorate/"
"""Where components have the Python scripts of the collection."""


@dataclasses.dataclass(frozen=True)
class ApiIdentity:
    """The user with which a component of nodes calls the API.

    Each node has its own user, so that one host can be expelled.

    Attributes:
        prefix: what the user has before the name of the node.
        group: the group of all these users.
        reads: for a standalone component, the resources that it may list and watch, by API group.
    """

    prefix: str
    group: str
    reads: Mapping[str, tuple[str, ...]] = dataclasses.field(default_factory=dict)

    def user(self, node: str) -> str:
        """Return the user of a node. It loses C(system:) if it exceeds the 64 characters of a common name."""
        name = self.prefix + node
        return name if len(name) <= 64 else name.removeprefix("system:")


@dataclasses.dataclass(frozen=True)
class TlsPort:
    """A port on which a component serves TLS. After a renewal, a run waits until it sends the new certificate.

    Attributes:
        number: the default port.
        certificate: path of the certificate.
        on_loopback: whether a run connects to the loopback address, and not to that of the host.
    """

    number: int
    certificate: str
    on_loopback: bool = False


@dataclasses.dataclass(frozen=True)
class ComponentRow:
    """A binary that runs as a systemd unit.

    Attributes:
        name: name of the unit, without C(.service).
        kinds: kinds of hosts that run it.
        package: the entry of C(PACKAGES) that has its binary.
        role: the role that defines it. Without one the component is standalone: this entry and the unit template
            C(NAME.service.j2) in the role node define it.
        program: file of the package that it runs, if that is not named like the unit.
        user: system user that it runs as; empty for root.
        local_ports: ports on the loopback address, and what each is for.
        tls_ports: ports on which it serves a certificate of the role pki.
        config_directory: directory of its configuration, if that is not /etc/kubernetes/NAME.
        credentials: inventory variables whose passwords, tokens or keys its hosts get. The user is told to replace them
            when such a host is expelled.
        metrics: URL of its metrics. A standalone component is ready when this URL answers. If it is on the loopback
            address, C(metrics-proxy) gives access to it: it forwards HTTPS unchanged, and adds TLS and a check of the
            client to plain HTTP.
        unless: a kind of hosts that do not run it.
        identity: its user in Kubernetes. A standalone component gets a certificate, a kubeconfig in its directory, and
            its RBAC rules.
        files: files of a standalone component in its directory. Each has the template C(NAME.FILE.j2) in the role node.
        script: the Python script of a standalone component, in C(files) of the role node.
        table: its table of nftables, as family and name. It is restarted if the table is gone, and the table is removed
            with it.
        is_essential: whether the API or the pods of its host need it. It then comes before the other components when
            resources are short.
    """

    name: str
    kinds: tuple[str, ...]
    package: str
    role: str = ""
    program: str = ""
    user: str = ""
    local_ports: Mapping[int, str] = dataclasses.field(default_factory=dict)
    tls_ports: tuple[TlsPort, ...] = ()
    config_directory: str = ""
    credentials: tuple[str, ...] = ()
    metrics: str = ""
    unless: str = ""
    identity: Optional[ApiIdentity] = None
    files: tuple[str, ...] = ()
    script: str = ""
    table: str = ""
    is_essential: bool = True

    @property
    def directory(self) -> str:
        """The directory of its configuration."""
        return self.config_directory or f"/etc/kubernetes/{self.name}"

    @property
    def certificate(self) -> str:
        return f"{self.directory}/client.crt"

    @property
    def file(self) -> str:
        """The name of its binary."""
        return self.program or self.name

    def runs_on(self, kinds: Collection[str]) -> bool:
        """Whether a host of these kinds runs it."""
        return any(kind in kinds for kind in self.kinds) and self.unless not in kinds


_ETCD_SERVER_CERTIFICATE = "/etc/etcd/pki/server.crt"
_ETCD_PEER_CERTIFICATE = "/etc/etcd/pki/peer.crt"
_RUNTIME_CREDENTIALS = ("container_runtime_registries", "container_runtime_proxy")

COMPONENTS = (
    ComponentRow(
        name="kube-apiserver",
        package="kubernetes",
        kinds=("master",),
        role="masters",
        user="kube-apiserver",
        metrics="https://ADDRESS:6443/metrics",
        tls_ports=(TlsPort(6443, "/etc/kubernetes/kube-apiserver/serving.crt", on_loopback=True),),
    ),
    ComponentRow(
        name="kube-controller-manager",
        package="kubernetes",
        kinds=("master",),
        role="masters",
        user="kube-controller-manager",
        local_ports={10257: "health and metrics"},
        metrics="https://127.0.0.1:10257/metrics",
        tls_ports=(TlsPort(10257, "/etc/kubernetes/kube-controller-manager/serving.crt", on_loopback=True),),
    ),
    ComponentRow(
        name="kube-scheduler",
        package="kubernetes",
        kinds=("master",),
        role="masters",
        user="kube-scheduler",
        local_ports={10259: "health and metrics"},
        metrics="https://127.0.0.1:10259/metrics",
        tls_ports=(TlsPort(10259, "/etc/kubernetes/kube-scheduler/serving.crt", on_loopback=True),),
    ),
    ComponentRow(
        name="kubelet",
        package="kubernetes",
        kinds=("node",),
        role="workers",
        local_ports={10248: "health"},
        metrics="https://ADDRESS:10250/metrics",
        identity=ApiIdentity("system:node:", "system:nodes"),
        tls_ports=(TlsPort(10250, "/etc/kubernetes/kubelet/serving.crt"),),
    ),
    ComponentRow(
        name="kube-proxy",
        package="kubernetes",
        kinds=("node",),
        role="workers",
        local_ports={10249: "metrics", 10256: "health"},
        metrics="http://127.0.0.1:10249/metrics",
        unless=OWN_PROXY,
        identity=ApiIdentity("system:kube-proxy:", "quorate:kube-proxies"),
    ),
    ComponentRow(
        name="etcd",
        package="etcd",
        kinds=("etcd",),
        role="etcd",
        user="etcd",
        local_ports={2381: "metrics"},
        # HTTPS would need a client certificate of the CA of etcd.
        # The role etcd uses plain HTTP only with node_metrics.
        metrics="http://127.0.0.1:2381/metrics",
        tls_ports=(TlsPort(2379, _ETCD_SERVER_CERTIFICATE), TlsPort(2380, _ETCD_PEER_CERTIFICATE)),
        config_directory="/etc/etcd",
    ),
    ComponentRow(
        name="etcd-events",
        package="etcd",
        kinds=("etcd_events",),
        role="etcd",
        program="etcd",
        user="etcd",
        local_ports={2384: "metrics"},
        metrics="http://127.0.0.1:2384/metrics",
        tls_ports=(TlsPort(2382, _ETCD_SERVER_CERTIFICATE), TlsPort(2383, _ETCD_PEER_CERTIFICATE)),
        config_directory="/etc/etcd",
    ),
    ComponentRow(
        name="containerd",
        package="containerd",
        kinds=("containerd",),
        role="container_runtime",
        config_directory="/etc/containerd",
        credentials=_RUNTIME_CREDENTIALS,
    ),
    ComponentRow(
        name="crio",
        package="crio",
        kinds=("crio",),
        role="container_runtime",
        config_directory="/etc/crio",
        credentials=_RUNTIME_CREDENTIALS,
    ),
    ComponentRow(
        name="docker",
        package="docker",
        kinds=("docker",),
        role="container_runtime",
        program="dockerd",
        config_directory="/etc/docker",
        credentials=_RUNTIME_CREDENTIALS,
    ),
    ComponentRow(
        name="cri-dockerd",
        package="cri_dockerd",
        kinds=("docker",),
        role="container_runtime",
    ),
    ComponentRow(
        name="flanneld",
        package="flannel",
        kinds=("node",),
        role="flannel",
        local_ports={8471: "health"},
        unless=OWN_NETWORK,
        identity=ApiIdentity("system:flannel:", "quorate:flannel"),
    ),
    ComponentRow(
        name=POLICY_ENGINE,
        package="kube_network_policies",
        kinds=("network_policy",),
        program="netpol",
        local_ports={9080: "metrics"},
        metrics="http://127.0.0.1:9080/metrics",
        identity=ApiIdentity(
            "system:netpol:",
            "quorate:network-policies",
            reads={"": ("namespaces", "pods"), "networking.k8s.io": ("networkpolicies",)},
        ),
        files=("wait.sh",),
        table="inet kube-network-policies",
    ),
    ComponentRow(
        name=POD_FIREWALL,
        package="python3",
        kinds=(VXLAN_FILTER, METADATA_FILTER),
        program="python3",
        files=("rules.nft",),
        script="pod_firewall.py",
        table="inet pod-firewall",
    ),
    ComponentRow(
        name=POD_SOURCE_CHECK,
        package="python3",
        kinds=(SOURCE_CHECK,),
        program="python3",
        files=("rules.nft",),
        script="pod_source_check.py",
        table="bridge pod-source-check",
    ),
    ComponentRow(
        name=POD_ISOLATION,
        package="nftables",
        kinds=("isolation",),
        program="nft",
        files=("rules.nft", "tables.sh"),
        table="inet pod-isolation",
    ),
    ComponentRow(
        name="node-exporter",
        package="node_exporter",
        kinds=("node_metrics",),
        program="node_exporter",
        user="node-exporter",
        local_ports={9100: "metrics"},
        metrics="http://127.0.0.1:9100/metrics",
        is_essential=False,
    ),
    ComponentRow(
        name="log-shipper",
        package="otelcol_contrib",
        kinds=("node_logs",),
        role="log_shipper",
        program="otelcol-contrib",
        user="log-shipper",
        local_ports={8888: "metrics"},
        metrics="http://127.0.0.1:8888/metrics",
        is_essential=False,
        credentials=("log_shipper_headers", "log_shipper_tls"),
    ),
    ComponentRow(
        name="api-load-balancer",
        package="haproxy",
        kinds=("node",),
        role="load_balancer",
        program="haproxy",
        user="haproxy",
        local_ports={7443: "API, `cluster_api_local_port`", 8405: "metrics, with `node_metrics`"},
        metrics="http://127.0.0.1:8405/metrics",
        config_directory="/etc/kubernetes/load-balancer",
    ),
    ComponentRow(
        name="metrics-proxy",
        package="haproxy",
        kinds=("node_metrics",),
        role="monitoring",
        program="haproxy",
        user="haproxy",
        is_essential=False,
        tls_ports=(TlsPort(9100, "/etc/kubernetes/metrics-proxy/serving.crt"),),
    ),
    ComponentRow(
        name="etcd-load-balancer",
        package="haproxy",
        kinds=("etcd_balancer",),
        role="masters",
        program="haproxy",
        user="haproxy",
        local_ports={7379: "etcd", 7382: "the etcd for Events"},
    ),
    ComponentRow(
        name="api-virtual-address",
        package="keepalived",
        kinds=("virtual_address",),
        role="load_balancer",
        program="keepalived",
        config_directory="/etc/kubernetes/virtual-address",
    ),
    ComponentRow(
        name="pool-approver",
        package="python3",
        kinds=("pool_approver",),
        role="masters",
        program="python3",
        user="pool-approver",
        is_essential=False,
    ),
)


@dataclasses.dataclass(frozen=True)
class Package:
    """Files that are installed together, in one version.

    Attributes:
        name: name of the package.
        version: default version, or the default for each minor version of Kubernetes. Empty for a package of the
            operating system.
        source: where upstream has the files: C(url), C(member) and C(checksum), as in C(artifacts_extra). C(builds) has
            other builds of the same files by name, each with its addresses and the C(kind) of the hosts that get it
            instead. With C(control_node), the files stay on the control node, and are the same for all architectures.
            With C(optional), hosts do without them if the source lacks them.
        files: its files besides the binaries of components, as in C(artifacts_extra).
    """

    name: str
    version: Union[str, Mapping[str, str]] = ""
    source: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    files: Mapping[str, Mapping[str, Any]] = dataclasses.field(default_factory=dict)

    @property
    def components(self) -> list[ComponentRow]:
        """The components that run a binary of the package."""
        return [component for component in COMPONENTS if component.package == self.name]


def _define_image(name: str, version: str, *, kind: str) -> Package:
    return Package(name=name, version=version, source={"image": True}, files={f"{name}.tar": {"kinds": [kind]}})


_METALLB = "0.16.2"
_CRICTL_ARCHIVE = "https://github.com/kubernetes-sigs/cri-tools/releases/download/v{version}/crictl-v{version}-linux-{architecture}.tar.gz"
_STATIC_ARCHIVE = "https://github.com/containerd/containerd/releases/download/v{version}/containerd-static-{version}-linux-{architecture}.tar.gz"

PACKAGES = (
    Package(
        name="kubernetes",
        version={"1.35": "1.35.11", "1.36": "1.36.8", "1.37": "1.37.4", "1.38": "1.38.0"},
        source={
            "url": "https://dl.k8s.io/v{version}/bin/linux/{architecture}/{file}",
            "checksum": "https://dl.k8s.io/v{version}/bin/linux/{architecture}/{file}.sha256",
        },
        files={"kubectl": {"kinds": ["master"], "link": True}},
    ),
    Package(
        name="etcd",
        version={"1.35": "3.6.18", "1.36": "3.6.18", "1.37": "3.7.5", "1.38": "3.7.5"},
        source={
            "url": "https://github.com/etcd-io/etcd/releases/download/v{version}/etcd-v{version}-linux-{architecture}.tar.gz",
            "member": "etcd-v{version}-linux-{architecture}/{file}",
            "checksum": "https://github.com/etcd-io/etcd/releases/download/v{version}/SHA256SUMS",
        },
        files={"etcdctl": {"kinds": ["etcd"], "link": True}, "etcdutl": {"kinds": ["etcd"], "link": True}},
    ),
    Package(
        name="coredns",
        version={"1.35": "1.15.0", "1.36": "1.15.0", "1.37": "1.15.0", "1.38": "1.15.0"},
        source={"image": True},
        files={"coredns.tar": {"kinds": ["node"]}},
    ),
    _define_image("metrics_server", "0.9.2", kind="metrics_server"),
    _define_image("local_path_provisioner", "0.0.37", kind=STORAGE),
    # For the pods in which local-path-provisioner creates and deletes directories.
    _define_image("busybox", "1.38.0", kind=STORAGE),
    _define_image("metallb_controller", _METALLB, kind=ADDRESSES),
    _define_image("metallb_speaker", _METALLB, kind=ADDRESSES),
    # Upstream has no file with only its CustomResourceDefinitions. The other objects of this one are not used.
    Package(
        name="metallb_definitions",
        version=_METALLB,
        source={
            "url": "https://raw.githubusercontent.com/metallb/metallb/v{version}/config/manifests/{file}",
            "control_node": True,
        },
        files={"metallb-native.yaml": {"kinds": [ADDRESSES]}},
    ),
    _define_image("traefik", "3.7.20", kind=INGRESS),
    # The version in go.mod of Traefik.
    Package(
        name="gateway_api",
        version="1.6.3",
        source={
            "url": "https://github.com/kubernetes-sigs/gateway-api/releases/download/v{version}/{file}",
            "control_node": True,
        },
        files={"standard-install.yaml": {"kinds": [INGRESS]}},
    ),
    Package(
        name="containerd",
        version="2.4.4",
        source={
            "url": "https://github.com/containerd/containerd/releases/download/v{version}/containerd-{version}-linux-{architecture}.tar.gz",
            "member": "bin/{file}",
            "checksum": (
                "https://github.com/containerd/containerd/releases/download/v{version}/containerd-{version}-linux-{architecture}.tar.gz.sha256sum"
            ),
            "builds": {
                "static": {
                    "kind": STATIC_CONTAINERD,
                    "url": _STATIC_ARCHIVE,
                    "checksum": f"{_STATIC_ARCHIVE}.sha256sum",
                }
            },
        },
        files={"containerd-shim-runc-v2": {"kinds": ["containerd"]}, "ctr": {"kinds": ["containerd"], "link": True}},
    ),
    # containerd names the version that it tests with in script/setup/runc-version of its sources.
    Package(
        name="runc",
        version="1.5.4",
        source={
            "url": "https://github.com/opencontainers/runc/releases/download/v{version}/runc.{architecture}",
            "checksum": "https://github.com/opencontainers/runc/releases/download/v{version}/runc.sha256sum",
        },
        files={"runc": {"kinds": ["containerd"]}},
    ),
    # Its minor version has to be that of Kubernetes.
    Package(
        name="crio",
        version={"1.35": "1.35.10", "1.36": "1.36.8", "1.37": "1.37.3", "1.38": "1.38.0"},
        source={
            "url": "https://storage.googleapis.com/cri-o/artifacts/cri-o.{architecture}.v{version}.tar.gz",
            "member": "cri-o/bin/{file}",
            "checksum": "https://storage.googleapis.com/cri-o/artifacts/cri-o.{architecture}.v{version}.tar.gz.sha256sum",
        },
        files={
            **{name: {"kinds": ["crio"]} for name in ("conmon", "crun", "pinns")},
            "crictl": {"kinds": ["crio"], "link": True},
        },
    ),
    # Upstream publishes no checksums for the next two packages.
    Package(
        name="docker",
        version="29.10.1",
        source={
            "url": "https://download.docker.com/linux/static/stable/{machine}/docker-{version}.tgz",
            "member": "docker/{file}",
        },
        files={
            **{name: {"kinds": ["docker"]} for name in ("containerd", "containerd-shim-runc-v2", "runc")},
            "docker": {"kinds": ["docker"], "link": True},
        },
    ),
    Package(
        name="cri_dockerd",
        version="0.4.11",
        source={
            "url": "https://github.com/Mirantis/cri-dockerd/releases/download/v{version}/cri-dockerd-{version}.{architecture}.tgz",
            "member": "cri-dockerd/{file}",
        },
    ),
    # CRI-O brings its own crictl.
    Package(
        name="cri_tools",
        version="1.37.0",
        source={"url": _CRICTL_ARCHIVE, "member": "{file}", "checksum": f"{_CRICTL_ARCHIVE}.sha256", "optional": True},
        files={"crictl": {"kinds": ["node"], "unless": "crio", "link": True}},
    ),
    Package(
        name="cni_plugins",
        version="1.10.0",
        source={
            "url": "https://github.com/containernetworking/plugins/releases/download/v{version}/cni-plugins-linux-{architecture}-v{version}.tgz",
            "member": "{file}",
            "checksum": (
                "https://github.com/containernetworking/plugins/releases/download/v{version}/cni-plugins-linux-{architecture}-v{version}.tgz.sha256"
            ),
        },
        files={
            name: {"kinds": ["node"], "link": True}
            for name in ("bridge", "firewall", "host-local", "loopback", "portmap")
        },
    ),
    # Upstream publishes no checksums for these files of the next two packages.
    # With etcd as its store, flannel before 0.28.9 misses new nodes after a compaction.
    Package(
        name="flannel",
        version="0.28.10",
        source={
            "url": "https://github.com/flannel-io/flannel/releases/download/v{version}/flannel-v{version}-linux-{architecture}.tar.gz",
            "member": "flanneld",
        },
    ),
    Package(
        name="flannel_cni",
        version="1.9.1-flannel1",
        source={"url": "https://github.com/flannel-io/cni-plugin/releases/download/v{version}/flannel-{architecture}"},
        files={"flannel": {"kinds": ["node"], "unless": OWN_NETWORK, "link": True}},
    ),
    # Upstream publishes the program only inside an image.
    Package(
        name="kube_network_policies",
        version="1.1.1",
        source={
            "url": "https://registry.k8s.io/v2/networking/kube-network-policies/manifests/v{version}",
            "member": "bin/{file}",
        },
    ),
    _define_image("pause", "3.10", kind="node"),
    Package(
        name="node_exporter",
        version="1.13.1",
        source={
            "url": "https://github.com/prometheus/node_exporter/releases/download/v{version}/node_exporter-{version}.linux-{architecture}.tar.gz",
            "member": "node_exporter-{version}.linux-{architecture}/{file}",
            "checksum": "https://github.com/prometheus/node_exporter/releases/download/v{version}/sha256sums.txt",
        },
    ),
    Package(
        name="otelcol_contrib",
        version="0.166.0",
        source={
            "url": (
                "https://github.com/open-telemetry/opentelemetry-collector-releases/releases/download/v{version}/"
                "otelcol-contrib_{version}_linux_{architecture}.tar.gz"
            ),
            "member": "{file}",
            "checksum": (
                "https://github.com/open-telemetry/opentelemetry-collector-releases/releases/download/v{version}/"
                "otelcol-contrib_{version}_linux_{architecture}.tar.gz.sha256"
            ),
        },
    ),
    Package(name="haproxy"),
    Package(name="keepalived"),
    Package(name="nftables"),
    Package(name="python3"),
)


def iter_components() -> Iterator[ComponentRow]:
    return iter(COMPONENTS)


def list_role_components(role: str) -> list[str]:
    """List the names of the components that a role defines."""
    return [component.name for component in iter_components() if component.role == role]


def list_host_components(kinds: Collection[str]) -> list[str]:
    """List the names of the components that a host of these kinds runs."""
    return [component.name for component in iter_components() if component.runs_on(kinds)]


def list_pod_network_components() -> list[str]:
    """List the names of the components that a pod network of the user replaces."""
    return [component.name for component in iter_components() if component.unless == OWN_NETWORK]


def list_standalone_identities() -> list[tuple[ComponentRow, ApiIdentity]]:
    """List the standalone components that have an identity, each with this identity."""
    return [
        (component, component.identity) for component in iter_components() if component.identity and not component.role
    ]


def get_nftables_tables() -> dict[str, str]:
    """Return the table of nftables of each component that has one."""
    return {component.name: component.table for component in iter_components() if component.table}


def list_packet_filter_components() -> list[str]:
    """List the names of the components that write rules of the packet filter."""
    return ["kube-proxy", *list_pod_network_components(), *get_nftables_tables()]


def get_local_metrics_urls(kinds: Collection[str], *, balanced: bool) -> dict[str, str]:
    """Return the URL of the metrics of each component that serves them on the loopback address of a host.

    Args:
        kinds: kinds of the host.
        balanced: whether nodes run a load balancer.
    """
    urls = {}
    for component in iter_components():
        if component.role == "load_balancer" and not balanced:
            continue
        if component.runs_on(kinds) and "//127.0.0.1:" in component.metrics:
            urls[component.name] = component.metrics
    return urls


def list_option_variables() -> list[str]:
    """List the variables of the role node that turn components on."""
    kinds: set[str] = set()
    for component in iter_components():
        kinds.update(component.kinds)
    return sorted(kinds.difference(HOST_KINDS, RUNTIMES))


def select_former_runtime(kinds: Collection[str], names: Collection[str]) -> list[str]:
    """Select the named components that belong to a container runtime which a host of these kinds no longer has."""
    other_runtimes = set(RUNTIMES).difference(kinds)
    return [name for name in list_host_components(other_runtimes) if name in names]


def get_addon_packages() -> dict[str, str]:
    """Return the packages that only an add-on in C(ADDONS) needs, each with the kind of this add-on."""
    kinds_by_package = {}
    for package in PACKAGES:
        for file in package.files.values():
            for kind in file["kinds"]:
                if kind in ADDONS:
                    kinds_by_package[package.name] = kind
    return kinds_by_package


def find_name_conflicts(extra: Mapping[str, Any]) -> list[str]:
    """List the packages of the user in C(artifacts_extra) that are named like one of an add-on.

    Formats 1 to 3 left these names free.
    """
    names = []
    for name in get_addon_packages():
        package = extra.get(name)
        if isinstance(package, Mapping) and "files" in package and "version" in package:
            names.append(name)
    return names


def list_control_node_packages() -> list[str]:
    """List the packages whose files no host gets."""
    return [package.name for package in PACKAGES if package.source.get("control_node")]


def get_component_packages() -> dict[str, str]:
    """Return the package of each component, if the collection installs it."""
    installed = {package.name for package in PACKAGES if package.version}
    return {component.name: component.package for component in iter_components() if component.package in installed}


def versions(kubernetes: str) -> dict[str, str]:
    """Return the default version of each package for a minor version of Kubernetes."""
    defaults = {package.name: package.version for package in PACKAGES if package.version}
    return {name: version if isinstance(version, str) else version[kubernetes] for name, version in defaults.items()}


def build_artifact_table() -> dict[str, dict[str, Any]]:
    """Return the packages that the collection installs, as the module artifacts takes them."""
    return {
        package.name: {**package.source, "files": {**_describe_binaries(package), **package.files}}
        for package in PACKAGES
        if package.version
    }


def _describe_binaries(package: Package) -> dict[str, dict[str, Any]]:
    """Say which hosts get each binary of a package. Several components may run the same one."""
    binaries: dict[str, dict[str, Any]] = {}
    for component in package.components:
        binary = binaries.setdefault(component.file, {"kinds": []})
        binary["kinds"] += component.kinds
        if component.unless:
            binary["unless"] = component.unless
    return binaries
