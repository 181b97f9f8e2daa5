# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: supported versions, version skew, and upgrade paths of Kubernetes and etcd."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterable, Mapping

from . import _component_table

PATTERN = re.compile(
    r"(?P<major>0|[1-9][0-9]*)\.(?P<minor>0|[1-9][0-9]*)\.(?P<patch>0|[1-9][0-9]*)(-(?P<pre>[0-9A-Za-z.-]+))?"
)
# Packages of distributions add a suffix to the upstream version, such as 1.1.5+ds1.
PACKAGE = re.compile(r"[0-9]+(\.[0-9]+){1,3}([-+~.][0-9A-Za-z.+~-]+)?")

KUBELET_MINORS_BEHIND = 3


class VersionError(Exception):
    """A version is invalid or not supported."""


@dataclasses.dataclass(frozen=True)
class Version:
    """A semantic version. Pre-releases such as 1.37.0-rc.1 sort before the release."""

    major: int
    minor: int
    patch: int
    pre: str = ""

    @property
    def minor_version(self) -> str:
        """Major and minor version, such as 1.37."""
        return f"{self.major}.{self.minor}"

    @property
    def _sort_key(self) -> tuple[int, int, int, bool, list[tuple[bool, int, str]]]:
        parts = self.pre.split(".") if self.pre else []
        # Numeric parts sort by their value, and before words.
        pre_release_key = [(False, int(part), part) if part.isdigit() else (True, 0, part) for part in parts]
        is_release = not self.pre
        return (self.major, self.minor, self.patch, is_release, pre_release_key)

    def __lt__(self, other: Version) -> bool:
        return self._sort_key < other._sort_key

    def __le__(self, other: Version) -> bool:
        return self._sort_key <= other._sort_key

    def __str__(self) -> str:
        return f"{self.minor_version}.{self.patch}" + (f"-{self.pre}" if self.pre else "")

    def minors_ahead_of(self, other: Version) -> int:
        """Count the minor versions between the two. The result is negative if this one is older."""
        if self.major != other.major:
            raise VersionError(f"cannot count the minor versions between {other} and {self}: the major version differs")
        return self.minor - other.minor


def parse(text: str) -> Version:
    """Parse a version. A leading v is allowed."""
    match = PATTERN.fullmatch(text[1:] if text.startswith("v") else text)
    if match is None:
        raise VersionError(f"{text!r} is not a version (MAJOR.MINOR.PATCH, such as 1.37.1)")
    return Version(int(match["major"]), int(match["minor"]), int(match["patch"]), match["pre"] or "")


@dataclasses.dataclass(frozen=True)
class DefaultVersions:
    """Default versions of all packages for one minor version of Kubernetes."""

    packages: Mapping[str, str]

    @property
    def kubernetes(self) -> str:
        return self.packages["kubernetes"]

    @property
    def etcd(self) -> str:
        return self.packages["etcd"]


DEFAULT_VERSIONS: Mapping[str, DefaultVersions] = {
    minor: DefaultVersions(_component_table.versions(minor)) for minor in _component_table.KUBERNETES
}
NEWEST = DEFAULT_VERSIONS[_component_table.KUBERNETES[-1]]
DEFAULT = DEFAULT_VERSIONS[_component_table.DEFAULT_KUBERNETES]
PACKAGES = tuple(NEWEST.packages)


@dataclasses.dataclass(frozen=True)
class Image:
    """The container image of a program that has no binary on the hosts.

    Attributes:
        tagged: template of the reference by tag, with {version}.
        digests: digest of the manifest list, by version, as C(crane digest REFERENCE) prints it.
        pinned: template of the reference by digest.
    """

    tagged: str
    digests: Mapping[str, str]
    pinned: str = "{tagged}@{digest}"

    def references(self, version: str, pinned: str = "") -> dict[str, str]:
        """Return the references of the image, by value of artifacts_images.

        An image from an archive has no registry digest, so its reference is a tag.

        `pinned` is the digest in the checksum file. It has precedence, so that an update of the collection changes no
        image.
        """
        tagged = self.tagged.format(version=version)
        digest = pinned or self.digests.get(version)
        return {"archives": tagged, "registry": self.pinned.format(tagged=tagged, digest=digest) if digest else tagged}


IMAGES: Mapping[str, Image] = {
    "pause": Image(
        tagged="registry.k8s.io/pause:{version}",
        # With both a tag and a digest containerd does not pin its sandbox image, and kubelet may delete it.
        pinned="registry.k8s.io/pause@{digest}",
        digests={"3.10": "sha256:ee6521f290b2168b6e0935a181d4cff9be1ac3f505666ef0e3c98fae8199917a"},
    ),
    "coredns": Image(
        tagged="registry.k8s.io/coredns/coredns:v{version}",
        digests={
            "1.13.1": "sha256:9b9128672209474da07c91439bf15ed704ae05ad918dd6454e5b6ae14e35fee6",
            "1.14.7": "sha256:7efd3c635b03efd68c4e8398fc45f0d993d0e9ab016f72c1cefb0fd6d01aa286",
            "1.15.0": "sha256:0a9d8c8ddf34347eb59aad9a8784f0710de88d6d112726d11d271f9bc6daca26",
        },
    ),
    "metrics_server": Image(
        tagged="registry.k8s.io/metrics-server/metrics-server:v{version}",
        digests={
            "0.9.0": "sha256:d9862115e7c7881280d3d75ca26bda8ffc0fc213315979575bf23ce9826205c0",
            "0.9.1": "sha256:9b0ba1926e1d3089673f45461c3c1416109dea33b3ba3434048defd380df329b",
            "0.9.2": "sha256:4d9d1c00911c693b5c17f5306c76955822a9c4b822ae6e8d37ff6829b5eadbd1",
        },
    ),
    "local_path_provisioner": Image(
        tagged="docker.io/rancher/local-path-provisioner:v{version}",
        digests={"0.0.37": "sha256:e757967a5ec338f6a9b371c5a9688bedaa8c3578ea3dd4db329ea0084be0a86f"},
    ),
    "busybox": Image(
        tagged="docker.io/library/busybox:{version}",
        digests={"1.38.0": "sha256:a46257e06c82ad85242d0d38077d0a52d9896389ca60a1a59d3463db586e5fa4"},
    ),
    "metallb_controller": Image(
        tagged="quay.io/metallb/controller:v{version}",
        digests={
            "0.16.1": "sha256:f51ab515de9ccd20dc3dccb093e48df8adddac019326c456f449e55ba91b6420",
            "0.16.2": "sha256:34a6f107f29c4fc6e9d084a7f3bdb781aae7b5ee2b534195a2775ab68c09c503",
        },
    ),
    "metallb_speaker": Image(
        tagged="quay.io/metallb/speaker:v{version}",
        digests={
            "0.16.1": "sha256:16561e96531e1852d5c229ad7fae6e994dcfa983ff7f4de6b6208b34a4e2ddbc",
            "0.16.2": "sha256:01666518b091a6651d68891c802db84b2219495d7e0e41c2e61c46f9976be231",
        },
    ),
    "traefik": Image(
        tagged="docker.io/library/traefik:v{version}",
        digests={"3.7.20": "sha256:8301d6f60957a422f98918aacf2b01482abde3e74ead3719aabdb7c64045fe28"},
    ),
}
"""Nodes import archives in this order. Another order would change the unit container-images of existing clusters."""

ETCD_KNOWN = ("3.5", "3.6", "3.7")
# Versions that this collection can run: it sets flags that etcd 3.5 does not have. A newer etcd can be downgraded to
# these.
ETCD_SUPPORTED = ("3.6", "3.7")
# Versions that can lose data: https://groups.google.com/a/kubernetes.io/g/dev/c/B7gJs88XtQc
ETCD_BROKEN = ("3.5.0", "3.5.1", "3.5.2")


@dataclasses.dataclass(frozen=True)
class MinimumVersion:
    """Minimum version of the previous minor version of etcd, from which members can be upgraded.

    Attributes:
        required: older members do not work together with upgraded ones.
        recommended: has further fixes for the upgrade.
    """

    required: str
    recommended: str


ETCD_MINIMUM_VERSIONS: Mapping[str, MinimumVersion] = {
    "3.6": MinimumVersion(required="3.5.26", recommended="3.5.32"),
    "3.7": MinimumVersion(required="3.6.11", recommended="3.6.11"),
}


def _increment_minor(minor_version: str) -> str:
    major, minor = minor_version.split(".")
    return f"{major}.{int(minor) + 1}"


SUPPORTED: Mapping[str, tuple[str, ...]] = {"kubernetes": _component_table.KUBERNETES, "etcd": ETCD_SUPPORTED}
NEXT_MINOR: Mapping[str, str] = {package: _increment_minor(minors[-1]) for package, minors in SUPPORTED.items()}
"""The first minor version that is not supported. A user can try it, if cluster_accept_unsupported names it."""


def find_unsupported(versions: Mapping[str, str]) -> dict[str, str]:
    """Return the packages that are at their first unsupported minor version, each with this minor version."""
    return {
        package: minor for package, minor in NEXT_MINOR.items() if versions.get(package, "").startswith(f"{minor}.")
    }


def get_default_versions(kubernetes: Version) -> DefaultVersions:
    """Return the default versions for a version of Kubernetes.

    The next minor version gets those of the newest supported one.
    """
    if kubernetes.minor_version == NEXT_MINOR["kubernetes"]:
        return NEWEST
    try:
        return DEFAULT_VERSIONS[kubernetes.minor_version]
    except KeyError:
        raise VersionError(
            f"Kubernetes {kubernetes.minor_version} is not known; known are {', '.join(DEFAULT_VERSIONS)}"
        ) from None


def resolve_package_versions(kubernetes: Version, overrides: Mapping[str, str]) -> dict[str, str]:
    """Return the version of each package. Overrides of the user replace the defaults."""
    return {**get_default_versions(kubernetes).packages, **overrides, "kubernetes": str(kubernetes)}


def check_etcd_version(*, kubernetes: Version, etcd: Version) -> str:
    """Return why a version of etcd cannot be used with this Kubernetes; empty if it can, or if it can be tried."""
    if str(etcd) in ETCD_BROKEN:
        return f"etcd {etcd} can lose data ({ETCD_BROKEN[0]} to {ETCD_BROKEN[-1]} do)"
    if etcd.minor_version == NEXT_MINOR["etcd"]:
        return ""
    if etcd.minor_version not in ETCD_KNOWN:
        return f"etcd {etcd.minor_version} is not known; known are {', '.join(ETCD_KNOWN)}"
    if etcd.minor_version not in ETCD_SUPPORTED:
        return f"etcd {etcd} is too old: this collection runs Kubernetes {kubernetes.minor_version} with etcd {ETCD_SUPPORTED[0]} or later"
    return ""


def check_etcd_upgrade(*, current: Version, target: Version, accepts_next: bool = False) -> str:
    """Return why members cannot be upgraded or downgraded from one version of etcd to another; empty if they can."""
    if str(target) in ETCD_BROKEN:
        return f"etcd {target} can lose data ({ETCD_BROKEN[0]} to {ETCD_BROKEN[-1]} do)"
    if target.minor_version not in ETCD_KNOWN and not (accepts_next and target.minor_version == NEXT_MINOR["etcd"]):
        return f"etcd {target.minor_version} is not known; known are {', '.join(ETCD_KNOWN)}"
    step = target.minors_ahead_of(current)
    if step < 0 and target.minor_version not in ETCD_SUPPORTED:
        return f"etcd {current} cannot be downgraded to {target}; the oldest possible version is {ETCD_SUPPORTED[0]}. Restore a snapshot instead"
    if step < -1:
        return (
            f"etcd {current} to {target} skips a minor version; downgrade to {current.major}.{current.minor - 1} first"
        )
    if step > 1:
        return f"etcd {current} to {target} skips a minor version; upgrade to {current.major}.{current.minor + 1} first"
    minimum = ETCD_MINIMUM_VERSIONS.get(target.minor_version)
    if step == 1 and minimum and current < parse(minimum.required):
        return f"etcd {current} is too old for an upgrade to {target.minor_version}; upgrade to {minimum.recommended} or later first"
    # During a downgrade, members of both versions run in one cluster too.
    minimum = ETCD_MINIMUM_VERSIONS.get(current.minor_version)
    if step == -1 and minimum and target < parse(minimum.required):
        return (
            f"etcd {current} cannot be downgraded to {target}; {minimum.required} is the first {target.minor_version} that works with "
            f"{current.minor_version}"
        )
    return ""


def advise_etcd_upgrade(*, current: Version, target: Version) -> str:
    """Return a recommendation for an allowed upgrade of etcd, such as an intermediate version; empty if none."""
    minimum = ETCD_MINIMUM_VERSIONS.get(target.minor_version)
    if minimum and target.minors_ahead_of(current) == 1 and current < parse(minimum.recommended):
        return f"etcd {current} should be upgraded to {minimum.recommended} or later before the upgrade to {target.minor_version}"
    return ""


def check_kubernetes_upgrade(*, current: Version, target: Version) -> str:
    """Return why Kubernetes cannot be upgraded from one version to another; empty if it can."""
    if target.minor_version not in (*DEFAULT_VERSIONS, NEXT_MINOR["kubernetes"]):
        return f"Kubernetes {target.minor_version} is not known; known are {', '.join(DEFAULT_VERSIONS)}"
    step = target.minors_ahead_of(current)
    if step < 0:
        return (
            f"Kubernetes {current} cannot be downgraded to {target}: API servers do not support an older minor version"
        )
    if step > 1:
        return f"Kubernetes {current} to {target} skips a minor version; upgrade to {current.major}.{current.minor + 1} first"
    return ""


def check_api_server_skew(versions: Iterable[Version]) -> str:
    """Return why API servers of these versions cannot run in one cluster; empty if they can."""
    ordered = sorted(versions)
    if ordered and ordered[-1].minors_ahead_of(ordered[0]) > 1:
        return f"API servers {ordered[0]} and {ordered[-1]} are more than one minor version apart"
    return ""


def check_kubelet_skew(*, kubelet: Version, api_servers: Iterable[Version]) -> str:
    """Return why a kubelet violates the version skew policy towards the API servers; empty if it does not."""
    return _check_skew("kubelet", version=kubelet, api_servers=api_servers, allowed=KUBELET_MINORS_BEHIND)


def check_proxy_skew(*, proxy: Version, kubelet: Version, api_servers: Iterable[Version]) -> str:
    """Return why kube-proxy violates the version skew policy towards kubelet or the API servers; empty if not."""
    if abs(proxy.minors_ahead_of(kubelet)) > KUBELET_MINORS_BEHIND:
        return f"kube-proxy {proxy} is more than {KUBELET_MINORS_BEHIND} minor versions from its kubelet {kubelet}"
    return _check_skew("kube-proxy", version=proxy, api_servers=api_servers, allowed=KUBELET_MINORS_BEHIND)


def check_controller_skew(name: str, *, version: Version, api_servers: Iterable[Version]) -> str:
    """Return why a controller manager or scheduler violates the version skew policy; empty if it does not."""
    return _check_skew(name, version=version, api_servers=api_servers, allowed=1)


def _check_skew(name: str, *, version: Version, api_servers: Iterable[Version], allowed: int) -> str:
    for server in api_servers:
        ahead = version.minors_ahead_of(server)
        if ahead > 0:
            return f"{name} {version} is newer than API server {server}"
        if -ahead > allowed:
            minors = "one minor version" if allowed == 1 else f"{allowed} minor versions"
            return f"{name} {version} is more than {minors} older than API server {server}"
    return ""
