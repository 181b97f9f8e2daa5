"""The versions that go with a release of Kubernetes, and the edits of the component table that support it."""

from __future__ import annotations

from collections.abc import Mapping

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version

# The name of each package in build/dependencies.yaml of Kubernetes.
DEPENDENCIES = {"etcd": "etcd", "coredns": "coredns-kubeadm", "pause": "registry.k8s.io/pause"}
TABLE, RULES = "plugins/module_utils/_component_table.py", "plugins/module_utils/_version.py"


def of_upstream(dependencies: str) -> dict[str, str]:
    """The versions that Kubernetes tests with. The argument is the text of its build/dependencies.yaml."""
    # The base loader does not turn 3.10 into a number.
    found = {one["name"]: one["version"] for one in yaml.load(dependencies, yaml.BaseLoader)["dependencies"]}  # noqa: S506 - makes only texts
    if missing := [name for name in DEPENDENCIES.values() if name not in found]:
        raise _version.VersionError(
            f"build/dependencies.yaml has no {', '.join(missing)}; adapt DEPENDENCIES in {__file__}"
        )
    return {package: found[name].removeprefix("v").removesuffix("-0") for package, name in DEPENDENCIES.items()}


def chosen(kubernetes: str, upstream: Mapping[str, str]) -> dict[str, str]:
    """The versions for a release. An upgrade to it must not take a package back, so our default stays if it is newer."""
    ours = _version.get_default_versions(_version.parse(kubernetes)).packages
    return {
        "kubernetes": kubernetes,
        **{name: max(ours[name], upstream[name], key=_version.parse) for name in ("etcd", "coredns")},
    }


def edits(versions: Mapping[str, str]) -> list[str]:
    """What a maintainer has to edit, so that these versions are the defaults of their minor version."""
    kubernetes, etcd = _version.parse(versions["kubernetes"]), _version.parse(versions["etcd"])
    minor, ours = kubernetes.minor_version, _version.get_default_versions(kubernetes).packages
    is_new = minor not in _component_table.KUBERNETES
    found = [f'{TABLE}: add "{minor}" to KUBERNETES, and its date to END_OF_LIFE'] if is_new else []
    for package in _component_table.PACKAGES:
        if isinstance(package.version, str):
            continue
        if package.name in versions and (is_new or versions[package.name] != ours[package.name]):
            found.append(f'{TABLE}: {package.name} gets "{minor}": "{versions[package.name]}"')
        elif is_new:
            found.append(f'{TABLE}: {package.name} gets "{minor}": its newest release for Kubernetes {minor}')
    if etcd.minor_version not in _version.ETCD_SUPPORTED:
        found.append(f'{RULES}: add "{etcd.minor_version}" to ETCD_KNOWN, ETCD_SUPPORTED and ETCD_MINIMUM_VERSIONS')
    image = _version.IMAGES["coredns"]
    if versions["coredns"] not in image.digests:
        found.append(f"{RULES}: add the digest of {image.tagged.format(version=versions['coredns'])} to IMAGES")
    return found
