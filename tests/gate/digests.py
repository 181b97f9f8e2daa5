"""Add the checksums of official files to roles/artifacts/files/digests.txt: python -m tests.gate.digests PACKAGE=VERSION ... (make digests).

Each checksum is compared with a second source, if there is one. Without arguments, the script adds and compares the versions that the
collection installs by default.
"""

from __future__ import annotations

import functools
import json
import re
import sys
import urllib.error
import urllib.request
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pins
from lab import releases

LIST = releases.DIGESTS
GITHUB = re.compile(r"https://github\.com/(?P<repository>[^/]+/[^/]+)/releases/download/(?P<tag>[^/]+)/(?P<name>[^/]+)")
KUBERNETES = re.compile(r"https://dl\.k8s\.io/(?P<name>v(?P<minor>\d+\.\d+)\.[^/]+/bin/.+)")
# kOps publishes the checksums of each release of Kubernetes.
KOPS = "https://raw.githubusercontent.com/kubernetes/kops/master/pkg/assets/assetdata/k8s-{minor}.yaml"
IMAGE = re.compile(r"https://registry\.k8s\.io/v2/(?P<project>[^/]+)/(?P<name>.+)/manifests/(?P<tag>[^/]+)")
# An image gets into the registry by its digest in this file.
PROMOTED = "https://raw.githubusercontent.com/kubernetes/k8s.io/main/registry.k8s.io/images/k8s-staging-{project}/images.yaml"

Fetch = Callable[[str], str]


class DigestError(Exception):
    """A checksum that is missing or differs between its sources."""


@functools.cache
def fetch(url: str) -> str:
    """Download a text file. Return an empty string for HTTP 404."""
    try:
        with urllib.request.urlopen(url, timeout=60) as response:  # noqa: S310 - all URLs begin with https://
            return str(response.read().decode())
    except urllib.error.URLError as error:
        if isinstance(error, urllib.error.HTTPError) and error.code == 404:
            return ""
        raise DigestError(f"{url} cannot be read: {error}. Nothing was written.") from error


def default_versions() -> Iterator[tuple[str, str]]:
    """Each package with each version that the collection installs by default."""
    yield from sorted({pair for release in _version.RELEASES.values() for pair in release.packages.items()})


def official_files(versions: Sequence[tuple[str, str]]) -> Iterator[Artifact]:
    """One artifact for each official file of these packages and versions."""
    for package, version in versions:
        if package not in releases.CATALOGUE:
            raise DigestError(f"{package} is no package. Choose one of {', '.join(releases.CATALOGUE)}.")
        for architecture in _plan.ARCHITECTURES:
            target = _plan.Target(kinds=None, versions={package: version}, architecture=architecture, destination="/", images=False)
            artifacts = _plan.expand({package: releases.CATALOGUE[package]}, target)
            yield from {artifact.url: artifact for artifact in artifacts if artifact.url}.values()


def sources(artifact: Artifact, read: Fetch) -> Iterator[tuple[str, str]]:
    """All sources of the checksum of an official file, as (URL, checksum)."""
    name = artifact.url.rpartition("/")[2]
    if artifact.checksum and (digest := _pins.published_digest(read(artifact.checksum), name)):
        yield artifact.checksum, digest
    if found := GITHUB.fullmatch(artifact.url):
        url = f"https://api.github.com/repos/{found['repository']}/releases/tags/{found['tag']}"
        assets = json.loads(read(url) or "{}").get("assets", [])
        yield from ((url, asset["digest"].removeprefix("sha256:")) for asset in assets if asset["name"] == name and asset.get("digest"))
    if found := KUBERNETES.fullmatch(artifact.url):
        url = KOPS.format(minor=found["minor"])
        files = (yaml.safe_load(read(url)) or {}).get("files", [])
        yield from ((url, file["sha256"]) for file in files if file["name"] == found["name"])
    if found := IMAGE.fullmatch(artifact.url):
        url = PROMOTED.format(project=found["project"])
        tags = {image["name"]: image["dmap"] for image in yaml.safe_load(read(url)) or ()}.get(found["name"], {})
        yield from ((url, digest.removeprefix("sha256:")) for digest in tags if found["tag"] in tags[digest])


def additions(artifacts: Iterable[Artifact], known: Mapping[str, str], read: Fetch) -> dict[str, str]:
    """Checksums by file name. Raise one error for all that are missing or differ."""
    digests: dict[str, str] = {}
    errors: list[str] = []
    for artifact in artifacts:
        key = _pins.official_name(artifact)
        found = dict(sources(artifact, read))
        if key in known:
            found["the list"] = known[key]
        if len(set(found.values())) == 1:
            digests[key] = next(iter(found.values()))
        else:
            errors.append(
                f"{key}: " + (", ".join(f"{source} has {digest}" for source, digest in found.items()) or "no digest is published")
            )
    if errors:
        raise DigestError("\n".join([*errors, "Nothing was written."]))
    return digests


def updated(text: str, digests: Mapping[str, str]) -> str:
    """The text of digests.txt with more checksums. Its comments stay at the top."""
    comments = "".join(line for line in text.splitlines(keepends=True) if line.startswith("#"))
    return comments + _pins.lock_text({**_pins.parse_official(text), **digests})


def main(arguments: Sequence[str]) -> str:
    """Update digests.txt. Return an error message, or an empty string."""
    text = LIST.read_text(encoding="utf-8")
    versions = [(package, version) for package, _sign, version in (word.partition("=") for word in arguments)]
    try:
        digests = additions(official_files(versions or list(default_versions())), _pins.parse_official(text), fetch)
    except DigestError as error:
        return str(error)
    LIST.write_text(updated(text, digests), encoding="utf-8")
    return ""


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
