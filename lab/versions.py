# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Default versions of the packages of the lab. Most are those that the collection installs by default."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

# The lab also runs without Ansible, so it cannot import this from ansible_collections.
from plugins.module_utils import _component_table

from .process import LabError

LOCKS = Path(__file__).parent / "go"

# Later versions of flannel_cni cannot be built as a Go module. BusyBox is that of Debian 12, and Traefik that of conda-forge.
# lab/group_vars/all.yml has the same versions.
OVERRIDES: Mapping[str, str] = {"busybox": "1.35.0", "flannel_cni": "0.9.1", "traefik": "3.7.1"}

# Hosts of the lab run containerd. They do without crictl, which is optional and slow to build.
LEFT_OUT = ("cri_dockerd", "cri_tools", "crio", "docker")

DEFAULT_VERSIONS = {
    minor_version: {
        name: version for name, version in _component_table.versions(minor_version).items() if name not in LEFT_OUT
    }
    for minor_version in _component_table.KUBERNETES
}
OLDEST = DEFAULT_VERSIONS[_component_table.KUBERNETES[0]]
NEWEST = DEFAULT_VERSIONS[_component_table.KUBERNETES[-1]]
# What a new cluster gets.
CURRENT = DEFAULT_VERSIONS[_component_table.DEFAULT_KUBERNETES]
# The upgrade scenarios start from it. Some other scenarios use it, too.
PREVIOUS = DEFAULT_VERSIONS[
    _component_table.KUBERNETES[_component_table.KUBERNETES.index(_component_table.DEFAULT_KUBERNETES) - 1]
]
# It is not supported. Clusters that try it get the other packages of the newest supported one.
NEXT_MINOR = f"1.{int(_component_table.KUBERNETES[-1].split('.')[1]) + 1}"

# Packages whose version depends on the minor version of Kubernetes: package -> minor version of Kubernetes -> version.
PER_MINOR_VERSION: Mapping[str, Mapping[str, str]] = {
    name: {minor_version: packages[name] for minor_version, packages in DEFAULT_VERSIONS.items()}
    for name in ("etcd", "coredns")
}
ETCD, COREDNS = PER_MINOR_VERSION["etcd"], PER_MINOR_VERSION["coredns"]

DEFAULT: Mapping[str, str] = {
    **{name: version for name, version in CURRENT.items() if name not in PER_MINOR_VERSION},
    **OVERRIDES,
    "agnhost": "2.66.1",
    "cert_manager": "1.21.3",
    "cloud_controller": "0.37.1",  # that of k8s.io/cloud-provider
    "csi_attacher": "4.13.1",
    "csi_mock_driver": "0.3.0",  # the version that it reports
    "kwok": "0.8.0",
    "porcupine": "1.3.1",
    "velero": "1.18.3",
}
# The plugin for S3, which is a part of the package velero.
VELERO_PLUGIN = "1.14.3"

PACKAGES = (*DEFAULT, *PER_MINOR_VERSION)
# The lab has to build them, but its cluster does not need them. Official releases of metrics-server have no program.
ONLY_FOR_TESTS = ("agnhost", "cloud_controller", "metrics_server", "otelcol_contrib", "porcupine")
# The images and definitions of the add-ons for volumes, addresses and ingress.
ADDONS = tuple(_component_table.get_addon_packages())
# The scenarios and long tests that need them build them.
ON_REQUEST = ("cert_manager", "csi_attacher", "csi_mock_driver", "kwok", "velero", *ADDONS)

# The release of Kubernetes whose sources agnhost and the mock CSI driver are built from.
IMAGES_FROM_KUBERNETES = CURRENT["kubernetes"]


def minor(version: str) -> str:
    return ".".join(version.split(".")[:2])


def next_kubernetes() -> str:
    """The newest release of the next minor version that `make new-version` has locked; empty if there is none."""

    def order(version: str) -> tuple[int, bool, str]:
        patch, _dash, pre_release = version.removeprefix(f"{NEXT_MINOR}.").partition("-")
        return int(patch), not pre_release, pre_release

    return max((path.name for path in LOCKS.glob(f"kubernetes/{NEXT_MINOR}.*")), key=order, default="")


def whole_range() -> list[str]:
    """The versions of Kubernetes that the scenario versions runs."""
    return [*(packages["kubernetes"] for packages in DEFAULT_VERSIONS.values()), *filter(None, [next_kubernetes()])]


def packages_to_build(requested: Mapping[str, Sequence[str]]) -> list[tuple[str, str]]:
    """All packages with the requested versions, or with the default version."""
    kubernetes = list(requested.get("kubernetes") or [DEFAULT["kubernetes"]])
    packages = {name: list(requested.get(name) or _versions_for(name, kubernetes)) for name in PER_MINOR_VERSION}
    packages |= {
        name: list(requested.get(name) or [version]) for name, version in DEFAULT.items() if name != "kubernetes"
    }
    packages = {"kubernetes": kubernetes, **packages}
    return [(name, version) for name, versions in packages.items() for version in dict.fromkeys(versions)]


def _versions_for(name: str, kubernetes: Sequence[str]) -> list[str]:
    table = {**PER_MINOR_VERSION[name], NEXT_MINOR: NEWEST[name]}
    unknown = [version for version in kubernetes if minor(version) not in table]
    if unknown:
        raise LabError(
            f"no version of {name} is known for Kubernetes {', '.join(unknown)}; select one with --{name}, or use Kubernetes {', '.join(table)}"
        )
    return [table[minor(version)] for version in kubernetes]
