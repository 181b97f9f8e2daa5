# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes how each program is built from Go modules. binaries.py runs the builds."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

# The lab also runs without Ansible, so it cannot import this from ansible_collections.
from plugins.module_utils import _component_table

from .archive import ROOT, USUAL_PATH, Image
from .process import LabError
from .versions import IMAGES_FROM_KUBERNETES, PACKAGES, VELERO_PLUGIN, minor

Item = tuple[str, str, str]  # package, version, architecture
Download = Callable[[Path], list[Path]]  # downloads the programs of a package into a folder

GO = "1.27.0"
OWN_MODULE = "quorate.kubernetes/lab"


@dataclass(frozen=True)
class Recipe:
    """Build instructions for a package."""

    package: str
    version: str
    tools: Mapping[str, str]  # file -> Go package
    modules: Mapping[str, str]  # Go module -> its version
    replaced: Mapping[str, str] = field(default_factory=dict)  # dependency -> the version to use, whichever is required
    forks: Mapping[str, str] = field(default_factory=dict)  # dependency -> the module and version to use in its place
    variables: Mapping[str, str] = field(default_factory=dict)  # Go variable -> value; what --version prints
    cgo: tuple[str, ...] = ()  # architectures on which the program has parts in C
    libraries: tuple[str, ...] = ()  # Debian packages with the static C libraries that it links
    tags: tuple[str, ...] = ()  # build tags
    types: tuple[str, ...] = ()  # Go packages from which its tool generates CustomResourceDefinitions
    main_module: str = ""  # the name in go.mod, if it cannot be below OWN_MODULE

    @property
    def linker(self) -> str:
        """Flags of the linker. They drop symbol tables and set the version that the program reports."""
        return " ".join(["-s", "-w", *(f"-X {name}={value}" for name, value in self.variables.items())])


def _kubernetes(version: str) -> Recipe:
    component = "k8s.io/component-base/version"
    names = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl")
    return Recipe(
        package="kubernetes",
        version=version,
        tools={name: f"k8s.io/kubernetes/cmd/{name}" for name in names},
        modules={"k8s.io/kubernetes": f"v{version}"},
        variables={
            f"{component}.gitVersion": f"v{version}",
            f"{component}.gitMajor": version.split(".")[0],
            f"{component}.gitMinor": version.split(".")[1],
        },
    )


def _agnhost(version: str) -> Recipe:
    return Recipe(
        package="agnhost",
        version=version,
        tools={"agnhost": "k8s.io/kubernetes/test/images/agnhost"},
        modules={"k8s.io/kubernetes": f"v{IMAGES_FROM_KUBERNETES}"},
    )


def _etcd(version: str) -> Recipe:
    modules = {
        "etcd": "go.etcd.io/etcd/server/v3",
        "etcdctl": "go.etcd.io/etcd/etcdctl/v3",
        "etcdutl": "go.etcd.io/etcd/etcdutl/v3",
    }
    return Recipe(
        package="etcd", version=version, tools=modules, modules=dict.fromkeys(modules.values(), f"v{version}")
    )


def _containerd(version: str) -> Recipe:
    module = "github.com/containerd/containerd/v2"
    return Recipe(
        package="containerd",
        version=version,
        tools={name: f"{module}/cmd/{name}" for name in ("containerd", "containerd-shim-runc-v2", "ctr")},
        modules={module: f"v{version}"},
        variables={f"{module}/version.Version": f"v{version}"},
    )


def _cni_plugins(version: str) -> Recipe:
    module = "github.com/containernetworking/plugins"
    paths = ("main/bridge", "main/loopback", "ipam/host-local", "meta/portmap", "meta/firewall")
    return Recipe(
        package="cni_plugins",
        version=version,
        tools={path.split("/")[1]: f"{module}/plugins/{path}" for path in paths},
        modules={module: f"v{version}"},
        variables={f"{module}/pkg/utils/buildversion.BuildVersion": f"v{version}"},
    )


def _flannel_cni(version: str) -> Recipe:
    # The plugin left this repository after v0.9.1. Its new repository cannot be built as a Go module by name.
    module = "github.com/containernetworking/plugins"
    return Recipe(
        package="flannel_cni",
        version=version,
        tools={"flannel": f"{module}/plugins/meta/flannel"},
        modules={module: f"v{version}"},
        variables={f"{module}/pkg/utils/buildversion.BuildVersion": f"v{version}"},
    )


def _flannel(version: str) -> Recipe:
    module, tencent = "github.com/flannel-io/flannel", "github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud"
    return Recipe(
        package="flannel",
        version=version,
        tools={"flanneld": module},
        modules={module: f"v{version}"},
        # Module proxies lack the versions that flannel requires. Only its backend for Tencent's cloud uses them.
        replaced={f"{tencent}/common": "v1.3.103", f"{tencent}/vpc": "v1.3.75"},
        variables={f"{module}/pkg/version.Version": f"v{version}"},
        cgo=("amd64",),
    )


def _runc(version: str) -> Recipe:
    # The official program also links libpathrs, which Debian 12 lacks. Without this tag, runc resolves paths in Go.
    module = "github.com/opencontainers/runc"
    return Recipe(
        package="runc",
        version=version,
        tools={"runc": module},
        modules={module: f"v{version}"},
        cgo=("amd64", "arm64"),
        libraries=("libseccomp-dev",),
        tags=("seccomp", "urfave_cli_no_docs"),
    )


COREDNS = "github.com/coredns/coredns"
# These plugins need the SDKs of cloud providers and tracers, which are a third of the code to compile.
COREDNS_EXCLUDED_PLUGINS = frozenset(
    {"azure", "clouddns", "dnssec", "etcd", "geoip", "nomad", "route53", "sign", "trace"}
)


def _coredns(version: str) -> Recipe:
    return Recipe(
        package="coredns", version=version, tools={"coredns": f"{OWN_MODULE}/coredns"}, modules={COREDNS: f"v{version}"}
    )


def coredns_main(plugins: str) -> str:
    """Source of CoreDNS's main program with fewer plugins. `plugins` is the content of its core/plugin/zplugin.go."""
    paths = re.findall(r'^\s*_ "(\S+)"$', plugins, re.MULTILINE)
    kept = [path for path in paths if path.removeprefix(f"{COREDNS}/plugin/") not in COREDNS_EXCLUDED_PLUGINS]
    if len(kept) == len(paths):
        raise LabError(
            "CoreDNS has none of the plugins that the lab excludes: check core/plugin/zplugin.go of this version"
        )
    imports = "".join(f'\t_ "{path}"\n' for path in sorted(kept))
    return (
        "// CoreDNS without the plugins that need SDKs of cloud providers.\npackage main\n\n"
        f'import (\n\t"{COREDNS}/coremain"\n{imports})\n\nfunc main() {{\n\tcoremain.Run()\n}}\n'
    )


def _metrics_server(version: str) -> Recipe:
    module = "sigs.k8s.io/metrics-server"
    return Recipe(
        package="metrics_server",
        version=version,
        tools={"metrics_server": f"{module}/cmd/metrics-server"},
        modules={module: f"v{version}"},
        variables={"k8s.io/client-go/pkg/version.gitVersion": f"v{version}"},
    )


def _otelcol_contrib(version: str) -> Recipe:
    contrib, core = "github.com/open-telemetry/opentelemetry-collector-contrib", "go.opentelemetry.io/collector"
    modules = (
        f"{contrib}/exporter/syslogexporter",
        f"{contrib}/extension/storage/filestorage",
        f"{contrib}/receiver/filelogreceiver",
        f"{contrib}/receiver/journaldreceiver",
        f"{core}/exporter/otlphttpexporter",
        f"{core}/otelcol",
    )
    return Recipe(
        package="otelcol_contrib",
        version=version,
        tools={"otelcol-contrib": f"{OWN_MODULE}/otelcol_contrib"},
        modules=dict.fromkeys(modules, f"v{version}"),
    )


def _cloud_controller(version: str) -> Recipe:
    return Recipe(
        package="cloud_controller",
        version=version,
        tools={"cloud_controller": f"{OWN_MODULE}/cloud_controller"},
        modules={"k8s.io/cloud-provider": f"v{version}"},
    )


def _cert_manager(version: str) -> Recipe:
    module = "github.com/cert-manager/cert-manager"
    # Only a name below that of upstream may import its webhook, which is an internal package.
    main_module = f"{module}/lab"
    return Recipe(
        package="cert_manager",
        version=version,
        tools={"cert-manager": main_module},
        modules={module: f"v{version}"},
        main_module=main_module,
    )


def _csi_attacher(version: str) -> Recipe:
    module = "github.com/kubernetes-csi/external-attacher/v4"
    return Recipe(
        package="csi_attacher",
        version=version,
        tools={"csi-attacher": f"{module}/cmd/csi-attacher"},
        modules={module: f"v{version}"},
    )


def _csi_mock_driver(version: str) -> Recipe:
    # It is built with the go.mod of Kubernetes, so its main package has the name of that module.
    return Recipe(
        package="csi_mock_driver",
        version=version,
        tools={"csi-mock-driver": f"{OWN_MODULE}/kubernetes"},
        modules={"k8s.io/kubernetes": f"v{IMAGES_FROM_KUBERNETES}"},
    )


def _kwok(version: str) -> Recipe:
    module = "sigs.k8s.io/kwok"
    return Recipe(
        package="kwok", version=version, tools={"kwok": f"{module}/cmd/kwok"}, modules={module: f"v{version}"}
    )


def _porcupine(version: str) -> Recipe:
    return Recipe(
        package="porcupine",
        version=version,
        tools={"check-history": f"{OWN_MODULE}/porcupine"},
        modules={"github.com/anishathalye/porcupine": f"v{version}"},
    )


def _kube_network_policies(version: str) -> Recipe:
    module = "sigs.k8s.io/kube-network-policies"
    tools = {"netpol": f"{module}/cmd/kube-network-policies/standard"}
    return Recipe(package="kube_network_policies", version=version, tools=tools, modules={module: f"v{version}"})


def _local_path_provisioner(version: str) -> Recipe:
    module = "github.com/rancher/local-path-provisioner"
    return Recipe(
        package="local_path_provisioner",
        version=version,
        tools={"local-path-provisioner": module},
        modules={module: f"v{version}"},
        variables={"main.VERSION": f"v{version}"},
    )


def _velero(version: str) -> Recipe:
    module, plugin = "github.com/vmware-tanzu/velero", "github.com/vmware-tanzu/velero-plugin-for-aws"
    return Recipe(
        package="velero",
        version=version,
        tools={
            "velero": f"{module}/cmd/velero",
            "velero-restore-helper": f"{module}/cmd/velero-restore-helper",
            "velero-plugin-for-aws": f"{plugin}/velero-plugin-for-aws",
            "cp-plugin": f"{plugin}/hack/cp-plugin",
        },
        modules={module: f"v{version}", plugin: f"v{VELERO_PLUGIN}"},
        # Module proxies lack Velero's version of cli-runtime, which only prints tables. The others stay Velero's own.
        replaced={
            "k8s.io/cli-runtime": "v0.36.7",
            **dict.fromkeys(("k8s.io/api", "k8s.io/apimachinery", "k8s.io/client-go"), "v0.33.12"),
            "k8s.io/kube-openapi": "v0.0.0-20250318190949-c8a335a9a2ff",
            "github.com/google/gnostic-models": "v0.6.9",
        },
        # As in the go.mod of Velero.
        forks={"github.com/kopia/kopia": "github.com/project-velero/kopia v0.0.0-20251230033609-d946b1e75197"},
        variables={f"{module}/pkg/buildinfo.Version": f"v{version}"},
    )


METALLB = "go.universe.tf/metallb"


def _metallb(program: str, version: str) -> Recipe:
    return Recipe(
        package=f"metallb_{program}",
        version=version,
        tools={program: f"{METALLB}/{program}"},
        modules={METALLB: f"v{version}"},
    )


def _definitions(package: str, module: str, folders: Iterable[str], version: str) -> Recipe:
    generator = "sigs.k8s.io/controller-tools"
    return Recipe(
        package=package,
        version=version,
        tools={"controller-gen": f"{generator}/cmd/controller-gen"},
        modules={module: f"v{version}", generator: "v0.21.0"},
        types=tuple(f"{module}/{folder}" for folder in folders),
    )


def _default_recipe(package: str, version: str) -> Recipe:
    """Build instructions for all other packages. Their GitHub repository is a Go module with one program in its root directory."""
    artifact = _component_table.build_artifact_table()[package]
    module = re.sub(r"^https://(github\.com/[^/]+/[^/]+)/.*", r"\1", artifact["url"])
    return Recipe(
        package=package,
        version=version,
        tools=dict.fromkeys(artifact["files"], module),
        modules={module: f"v{version}"},
    )


_RECIPES: Mapping[str, Callable[[str], Recipe]] = {
    "kubernetes": _kubernetes,
    "etcd": _etcd,
    "containerd": _containerd,
    "runc": _runc,
    "cni_plugins": _cni_plugins,
    "flannel": _flannel,
    "flannel_cni": _flannel_cni,
    "coredns": _coredns,
    "metrics_server": _metrics_server,
    "otelcol_contrib": _otelcol_contrib,
    "agnhost": _agnhost,
    "cert_manager": _cert_manager,
    "cloud_controller": _cloud_controller,
    "csi_attacher": _csi_attacher,
    "csi_mock_driver": _csi_mock_driver,
    "kwok": _kwok,
    "porcupine": _porcupine,
    "velero": _velero,
    "kube_network_policies": _kube_network_policies,
    "local_path_provisioner": _local_path_provisioner,
    "metallb_controller": partial(_metallb, "controller"),
    "metallb_speaker": partial(_metallb, "speaker"),
    "metallb_definitions": partial(_definitions, "metallb_definitions", METALLB, ("api/v1beta1", "api/v1beta2")),
    "gateway_api": partial(
        _definitions,
        "gateway_api",
        "sigs.k8s.io/gateway-api",
        ("apis/v1", "apis/v1alpha2", "apis/v1alpha3", "apis/v1beta1"),
    ),
}
GO_PACKAGES = tuple(name for name in PACKAGES if name not in ("busybox", "pause", "traefik"))


def recipe(package: str, version: str) -> Recipe:
    """Build instructions for a version of a package."""
    if not re.fullmatch(r"\d+\.\d+\.\d+(-[0-9a-z.]+)?", version):
        raise LabError(f"{version!r} is not a version of {package}; versions look like 1.37.1, without a v")
    return _RECIPES[package](version) if package in _RECIPES else _default_recipe(package, version)


def lock(build: Recipe) -> tuple[str, str]:
    """Package and version whose go.mod and go.sum pin this build. Parts of Kubernetes, such as agnhost, use its files."""
    if "k8s.io/kubernetes" in build.modules:
        return "kubernetes", build.modules["k8s.io/kubernetes"].removeprefix("v")
    return build.package, build.version


def go_mod(build: Recipe, *, staging: tuple[str, ...] = ()) -> str:
    """Content of go.mod for one program. go mod tidy adds the dependencies."""
    tools = {tool for tool in build.tools.values() if not tool.startswith(OWN_MODULE)}
    if build.package == "kubernetes":
        tools |= set(_agnhost("0.0.0").tools.values())
    main_module = build.main_module or f"{OWN_MODULE}/{build.package}"
    lines = [f"module {main_module}", "", f"go {GO}", ""]
    lines += [f"tool {tool}" for tool in sorted(tools)]
    lines += [f"require {module} {version}" for module, version in sorted(build.modules.items())]
    lines += [f"replace {module} => {module} {version}" for module, version in sorted(build.replaced.items())]
    lines += [f"replace {module} => {fork}" for module, fork in sorted(build.forks.items())]
    lines += [f"replace {module} => {module} v0.{build.version.split('.', 1)[1]}" for module in sorted(staging)]
    return "\n".join(lines) + "\n"


def imports_of_types(build: Recipe) -> str:
    """A Go file that makes go mod tidy keep the modules of the types."""
    imports = "".join(f'\t_ "{path}"\n' for path in build.types)
    return f"// The types from which controller-gen generates CustomResourceDefinitions.\npackage types\n\nimport (\n{imports})\n"


def staging_modules(text: str) -> tuple[str, ...]:
    """Modules in the source tree of Kubernetes. Its go.mod requires them as v0.0.0, so they have to be replaced."""
    return tuple(sorted(set(re.findall(r"^\s*(k8s\.io/[a-z0-9-]+) v0\.0\.0$", text, re.MULTILINE))))


# They start like the official images, so that the tests notice if a pod could not.
IMAGES: Mapping[str, Image] = {
    "pause": Image("registry.k8s.io/pause:{version}", "pause"),
    "coredns": Image("registry.k8s.io/coredns/coredns:v{version}", "coredns", binds_low_ports=True),
    "metrics_server": Image("registry.k8s.io/metrics-server/metrics-server:v{version}", "metrics_server"),
    # Tests bind any port with agnhost, and need root to inspect a pod.
    "agnhost": Image("registry.k8s.io/e2e-test-images/agnhost:{version}", "agnhost", command=("pause",), user=ROOT),
    "cloud_controller": Image("localhost/cloud-controller:{version}", "cloud_controller"),
    "local_path_provisioner": Image(
        "docker.io/rancher/local-path-provisioner:v{version}",
        "usr/bin/local-path-provisioner",
        entrypoint=(),
        command=("/usr/bin/local-path-provisioner",),
        user=ROOT,
        path=USUAL_PATH,
    ),
    "metallb_controller": Image("quay.io/metallb/controller:v{version}", "controller", user=ROOT, path=USUAL_PATH),
    "metallb_speaker": Image("quay.io/metallb/speaker:v{version}", "speaker", user=ROOT, path=USUAL_PATH),
    "busybox": Image(
        "docker.io/library/busybox:{version}",
        "",
        entrypoint=(),
        command=("sh",),
        user=ROOT,
        path=USUAL_PATH,
        has_shell=True,
    ),
    "traefik": Image(
        "docker.io/library/traefik:v{version}",
        "usr/local/bin/traefik",
        entrypoint=("/entrypoint.sh",),
        command=("traefik",),
        user=ROOT,
        path=USUAL_PATH,
        has_shell=True,
        scripts={"entrypoint.sh": '#!/bin/sh\ncase $1 in -*) exec traefik "$@" ;; *) exec "$@" ;; esac\n'},
    ),
}


def files(package: str, version: str) -> tuple[str, ...]:
    """Names of the files that a package consists of."""
    if package in IMAGES:
        return (f"{package}.tar",)
    if package in _component_table.list_control_node_packages():
        return tuple(_component_table.build_artifact_table()[package]["files"])
    return tuple(recipe(package, version).tools)


def is_newer_go(reported: str) -> bool:
    """Whether a Go toolchain can build the programs. `reported` is the output of go env GOVERSION."""
    version = re.match(r"go(\d+)\.(\d+)", reported)
    return version is not None and (int(version[1]), int(version[2])) >= tuple(
        int(part) for part in minor(GO).split(".")
    )
