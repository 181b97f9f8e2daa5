"""Add the checksums of official files to roles/artifacts/files/digests.txt: python -m tests.gate.digests PACKAGE=VERSION ... (make digests).

New versions are verified as by the playbook pin. Each checksum is compared with further sources, if there are any.
Without arguments, the script adds and compares the versions that the collection installs by default.
"""

from __future__ import annotations

import hashlib
import re
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import (
    _pin_plan,
    _signatures,
    _upstream,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins
from lab import official

LIST = official.DIGESTS
KEYS = LIST.parents[2] / "pin/files"
KUBERNETES = re.compile(r"https://dl\.k8s\.io/(?P<name>v(?P<minor>\d+\.\d+)\.[^/]+/bin/.+)")
# kOps publishes the checksums of each release of Kubernetes.
KOPS = "https://raw.githubusercontent.com/kubernetes/kops/master/pkg/assets/assetdata/k8s-{minor}.yaml"
IMAGE = re.compile(r"https://registry\.k8s\.io/v2/(?P<project>[^/]+)/(?P<name>.+)/manifests/(?P<tag>[^/]+)")
# An image gets into the registry by its digest in this file.
PROMOTED = (
    "https://raw.githubusercontent.com/kubernetes/k8s.io/main/registry.k8s.io/images/k8s-staging-{project}/images.yaml"
)

Fetch = Callable[[str], bytes]


class DigestError(Exception):
    """A checksum that is missing or differs between its sources."""


def default_versions() -> Iterator[tuple[str, str]]:
    """Each package with each version that the collection installs by default."""
    yield from sorted({pair for release in _version.DEFAULT_VERSIONS.values() for pair in release.packages.items()})


def official_releases(versions: Sequence[tuple[str, str]]) -> list[_pin_plan.PackageRelease]:
    """These versions of packages, for all architectures."""
    if unknown := [package for package, _any in versions if package not in official.CATALOGUE]:
        raise DigestError(f"{unknown[0]} is no package. Choose one of {', '.join(official.CATALOGUE)}.")
    # The digests of images are in _version.py.
    files = [pair for pair in versions if not official.CATALOGUE[pair[0]].get("image")]
    return [
        _pin_plan.build_release(*pair, catalogue=official.CATALOGUE, architectures=_plan.ARCHITECTURES)
        for pair in files
    ]


def official_files(versions: Sequence[tuple[str, str]]) -> Iterator[Artifact]:
    """One artifact for each official file of these packages and versions."""
    yield from (first for release in official_releases(versions) for first, *_others in release.downloads)


def examined(
    wanted: Iterable[_pin_plan.PackageRelease], known: Mapping[str, str], upstream: _upstream.UpstreamClient
) -> dict[str, str]:
    """The checksums of the releases that the list lacks, as the playbook pin finds and verifies them."""
    found: dict[str, str] = {}
    for release in wanted:
        if any(_pins.get_official_key(first) not in known for first, *_others in release.downloads):
            signature = release.decide_signature(_pin_plan.AVAILABLE, _signatures.find_installed_tools())
            result = upstream.examine(release, verify=signature == _pin_plan.VERIFIED)
            print(f"{release}: {_pin_plan.CHECKSUM_SOURCES[result.checksum]}; {release.describe_signature(signature)}.")
            found.update(result.downloads)
    return found


def compare_images(versions: Sequence[tuple[str, str]], upstream: _upstream.UpstreamClient) -> None:
    """Compare the digests of images with their registries. Raise one error with those that _version.py lacks."""
    lacking = []
    for package, version in versions:
        if _pin_plan.is_known_image(package, official.CATALOGUE):
            release = _pin_plan.build_release(package, version, catalogue=official.CATALOGUE, architectures=())
            signature = release.decide_signature(_pin_plan.AVAILABLE, _signatures.find_installed_tools())
            (digest,) = upstream.examine(release, verify=signature == _pin_plan.VERIFIED).files.values()
            if version not in _version.IMAGES[package].digests:
                lacking.append(
                    f'Add "{version}": "sha256:{digest}" to {package} in IMAGES of plugins/module_utils/_version.py.'
                )
    if lacking:
        raise DigestError("\n".join([*lacking, "Nothing was written."]))


def sources(artifact: Artifact, read: Fetch) -> Iterator[tuple[str, str]]:
    """All sources of the checksum of an official file, as (URL, checksum)."""
    yield from _upstream.find_in_checksum_file(artifact, read)
    yield from _pins.find_at_github(artifact, read)
    if artifact.architecture == _plan.ANY_ARCHITECTURE and (content := read(artifact.url)):
        yield artifact.url, hashlib.sha256(content).hexdigest()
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
        key = _pins.get_official_key(artifact)
        found = dict(sources(artifact, read))
        if key in known:
            found["the list"] = known[key]
        if len(set(found.values())) == 1:
            digests[key] = next(iter(found.values()))
        else:
            errors.append(
                f"{key}: "
                + (", ".join(f"{source} has {digest}" for source, digest in found.items()) or "no digest is published")
            )
    if errors:
        raise DigestError("\n".join([*errors, "Nothing was written."]))
    return digests


def updated(text: str, digests: Mapping[str, str]) -> str:
    """The text of digests.txt with more checksums. Its comments stay at the top."""
    comments = "".join(line for line in text.splitlines(keepends=True) if line.startswith("#"))
    return comments + _pins.format_lock({**_pins.parse_official(text), **digests})


def main(arguments: Sequence[str]) -> str:
    """Update digests.txt. Return an error message, or an empty string."""
    text = LIST.read_text(encoding="utf-8")
    known = _pins.parse_official(text)
    versions = [(package, version or "") for package, version in map(_pins.parse_release, arguments)] or list(
        default_versions()
    )
    upstream = _upstream.UpstreamClient(known, keys=KEYS, progress=print)
    try:
        new = examined(official_releases(versions), known, upstream)
        digests = additions(official_files(versions), {**new, **known}, upstream.read)
        compare_images(versions, upstream)
    except ArtifactError as error:
        return f"{error}\nNothing was written."
    except DigestError as error:
        return str(error)
    LIST.write_text(updated(text, digests), encoding="utf-8")
    return ""


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) or 0)
