# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes and builds Debian packages with the names and paths of those from Kubernetes and Debian."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from ..process import run
from ..programs import files

UNITS = "usr/lib/systemd/system"

KUBELET_UNIT = """[Unit]
Description=kubelet of a Debian package
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/kubelet
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
"""
KUBELET_DROP_IN = """[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
"""
CONTAINERD_UNIT = """[Unit]
Description=containerd of a Debian package
After=network.target local-fs.target

[Service]
Type=notify
ExecStart=/usr/bin/containerd
Delegate=yes
KillMode=process
TasksMax=infinity
OOMScoreAdjust=-999
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
"""


@dataclass(frozen=True)
class Package:
    """A Debian package."""

    name: str
    version: str
    files: Mapping[str, Path | str]  # programs of this machine, or texts, by their path below the root directory
    depends: tuple[str, ...] = ()
    unit: str = ""
    starts: bool = False  # whether its installation starts the unit


def describe(versions: Mapping[str, str], *, folder_of: Callable[[str], Path], kubeadm: Path) -> list[Package]:
    """The packages of a node. `folder_of` returns the folder with the programs of a package of the lab."""

    def programs(package: str, target: str) -> dict[str, Path | str]:
        return {f"{target}/{name}": folder_of(package) / name for name in files(package, versions[package])}

    kubernetes = f"{versions['kubernetes']}-1.1"
    kubelet: dict[str, Path | str] = {
        "usr/bin/kubelet": folder_of("kubernetes") / "kubelet",
        f"{UNITS}/kubelet.service": KUBELET_UNIT,
        "etc/default/kubelet": "KUBELET_EXTRA_ARGS=\n",
        "etc/kubernetes/manifests/.kubelet-keep": "",
        "var/lib/kubelet/.kubelet-keep": "",
    }
    containerd = programs("containerd", "usr/bin")
    containerd |= {f"{UNITS}/containerd.service": CONTAINERD_UNIT, "etc/containerd/config.toml": "version = 3\n"}
    return [
        Package("runc", f"{versions['runc']}-1", programs("runc", "usr/sbin")),
        Package(
            "containerd",
            f"{versions['containerd']}-1",
            containerd,
            depends=("runc",),
            unit="containerd.service",
            starts=True,
        ),
        Package("kubernetes-cni", f"{versions['cni_plugins']}-1.1", programs("cni_plugins", "opt/cni/bin")),
        Package(
            "kubelet", kubernetes, kubelet, depends=("iptables", "kubernetes-cni", "mount"), unit="kubelet.service"
        ),
        Package(
            "kubeadm",
            kubernetes,
            {"usr/bin/kubeadm": kubeadm, f"{UNITS}/kubelet.service.d/10-kubeadm.conf": KUBELET_DROP_IN},
        ),
        Package("kubectl", kubernetes, {"usr/bin/kubectl": folder_of("kubernetes") / "kubectl"}),
    ]


def maintainer_scripts(package: Package) -> dict[str, str]:
    """Like those of debhelper, they act on the name of the unit, whichever file defines it by then."""
    if not package.unit:
        return {}
    unit, reload = package.unit, "systemctl daemon-reload"
    start = [f"deb-systemd-invoke restart {unit}"] if package.starts else []
    actions = {
        "postinst": {"configure": [f"deb-systemd-helper enable {unit}", reload, *start]},
        "prerm": {"remove": [f"deb-systemd-invoke stop {unit}"]},
        "postrm": {"remove": [reload], "purge": [f"deb-systemd-helper purge {unit}"]},
    }
    return {
        name: "#!/bin/sh\nset -e\n"
        + "".join(f'if [ "$1" = {verb} ]; then {"; ".join(lines)}; fi\n' for verb, lines in verbs.items())
        for name, verbs in actions.items()
    }


def content(package: Package, *, architecture: str) -> dict[str, Path | str]:
    """The files of a package, with those that describe it to dpkg."""
    fields = {
        "Package": package.name,
        "Version": package.version,
        "Architecture": architecture,
        "Depends": ", ".join(package.depends),
        "Maintainer": "quorate lab <lab@example.org>",
        "Description": f"{package.name} for tests",
    }
    control = {
        "control": "".join(f"{name}: {value}\n" for name, value in fields.items() if value),
        "conffiles": "".join(f"/{path}\n" for path in package.files if path.startswith("etc/")),
        **maintainer_scripts(package),
    }
    return {**package.files, **{f"DEBIAN/{name}": text for name, text in control.items() if text}}


def write(target: Path, members: Mapping[str, Path | str]) -> None:
    """Build a package in an empty folder. Compression would take longer than the transfer that it saves."""
    tree = target.with_name("tree")
    for name, source in members.items():
        path = tree / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(source, Path):
            shutil.copyfile(source, path)
        else:
            path.write_text(source, encoding="utf-8")
        path.chmod(0o755 if isinstance(source, Path) or source.startswith("#!") else 0o644)
    for folder in tree.glob("**/"):
        folder.chmod(0o755)
    run(["dpkg-deb", "--root-owner-group", "-Znone", "--build", str(tree), str(target)], timeout=300)
