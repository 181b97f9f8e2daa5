"""Check each default file and image at upstream: python -m tests.gate.downloads [PACKAGE ...] (make check-downloads).

It downloads the files of all supported versions of Kubernetes for all architectures, and keeps none of them.
Of an image it reads only the manifests. The exit code is 0 only if every check has passed.
"""

from __future__ import annotations

import argparse
import dataclasses
import functools
import hashlib
import json
import sys
import urllib.parse
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _download, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import (
    _pin_plan,
    _registry,
    _sources,
    _upstream,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _addon_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _further_images
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins
from tests.gate import digests

ADDON_DEFAULTS = Path(__file__).resolve().parents[2] / "roles/addons/defaults/main.yml"
ADVICE = """\
What to do:
- A server cannot be reached: check the network and HTTPS_PROXY.
- A file, a member of an archive or an architecture is missing: correct its address, or choose another default.
- A digest differs: do not replace ours before upstream has explained the change.
docs/new-version.md says how to change a default."""


@dataclasses.dataclass(frozen=True)
class Check:
    """The check of one download or one image. `run` raises ArtifactError if it fails."""

    package: str
    url: str
    run: Callable[[], None]

    @property
    def server(self) -> str:
        return urllib.parse.urlsplit(self.url).netloc


def check_file(release: _pin_plan.PackageRelease, upstream: _upstream.UpstreamClient) -> None:
    """Download the only file of a release, compare it with all known digests, and unpack it as a run does."""
    result = upstream.examine(release, verify=False, download_all=True)
    url = release.downloads[0][0].url
    if result.checksum == "download":
        raise ArtifactError(
            f"{url} exists, but neither the collection nor upstream has a digest for it. "
            "GitHub limits anonymous requests to its API: run again later, or add api.github.com to ~/.netrc."
        )
    if _download.is_image(url):
        check_architectures(url, upstream)


def check_image(image: _version.Image, version: str, upstream: _upstream.UpstreamClient) -> None:
    """Check that the tag exists, and that the image with our digest exists for all architectures."""
    read_manifest(build_tag_url(image, version), upstream)
    # This is the tag too, unless upstream rebuilds the image under the same tag.
    url = _registry.build_manifest_url(image, version)
    found = f"sha256:{hashlib.sha256(read_manifest(url, upstream)).hexdigest()}"
    expected = image.digests.get(version)
    if expected and found != expected:
        raise ArtifactError(f"{url} has the digest {found}, but the collection expects {expected}.")
    check_architectures(url, upstream)


def check_architectures(url: str, upstream: _upstream.UpstreamClient) -> None:
    manifests = {}
    try:
        for entry in json.loads(read_manifest(url, upstream)).get("manifests", []):
            platform = entry.get("platform", {})
            if platform.get("os") == "linux":
                manifests[platform["architecture"]] = entry["digest"]
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        raise ArtifactError(f"{url} is not an image manifest.") from error
    missing = [f"linux/{architecture}" for architecture in _plan.ARCHITECTURES if architecture not in manifests]
    if missing:
        raise ArtifactError(f"{url} lists no image for {', '.join(missing)}.")
    directory = url.rpartition("/")[0]
    for architecture in _plan.ARCHITECTURES:
        read_manifest(f"{directory}/{manifests[architecture]}", upstream)


def read_manifest(url: str, upstream: _upstream.UpstreamClient) -> bytes:
    manifest = upstream.read(url)
    if not manifest:
        raise ArtifactError(f"{url} is missing in the registry.")
    return manifest


def build_tag_url(image: _version.Image, version: str) -> str:
    return _registry.build_manifest_url(dataclasses.replace(image, digests={}), version)


def list_default_images() -> Iterator[tuple[str, _version.Image, str]]:
    """Yield the package, the image and the version. An image without a package is named like its add-on."""
    catalogue = _component_table.build_artifact_table()
    for package, version in digests.default_versions():
        if _pin_plan.is_known_image(package, catalogue):
            yield package, _version.IMAGES[package], version

    defaults = yaml.safe_load(ADDON_DEFAULTS.read_text(encoding="utf-8"))
    for addon in _addon_table.BUILT_IN.values():
        for variable, own_package in addon.images.items():
            if own_package is None:
                yield addon.name, *parse_reference(defaults[variable])


def parse_reference(reference: str) -> tuple[_version.Image, str]:
    match = _further_images.REFERENCE.fullmatch(reference)
    if not match:
        raise ValueError(f"{ADDON_DEFAULTS} has {reference}, which is not an image with a tag")
    pinned = {match["tag"]: f"sha256:{match['digest']}"} if match["digest"] else {}
    return _version.Image(tagged=match["name"] + ":{version}", digests=pinned), match["tag"]


def list_checks(upstream: _upstream.UpstreamClient) -> Iterator[Check]:
    # Images take only seconds, so they come first.
    for package, image, version in list_default_images():
        yield Check(package, build_tag_url(image, version), functools.partial(check_image, image, version, upstream))
    for release in digests.official_releases(list(digests.default_versions())):
        for artifacts in release.downloads:
            single_file = dataclasses.replace(release, downloads=(artifacts,))
            yield Check(release.package, artifacts[0].url, functools.partial(check_file, single_file, upstream))


def is_connection_error(error: Exception) -> bool:
    """Whether a server has given no usable answer, also after all retries."""
    cause = error.__cause__
    is_answer = isinstance(cause, (_download.UnavailableError, _download.UnsafeRedirectError))
    return isinstance(cause, _download.DownloadError) and not is_answer


def run_checks(checks: Sequence[Check]) -> dict[Check, str]:
    """Return the error of each check that has not passed."""
    unreachable: set[str] = set()

    def run(check: Check) -> str:
        # Without a network, the retries of all files would take an hour.
        if check.server in unreachable:
            return f"not checked, because another download from {check.server} could not be completed."
        try:
            check.run()
        except (ArtifactError, OSError) as error:
            if is_connection_error(error):
                unreachable.add(check.server)
            return str(error)
        return ""

    errors = {}
    with ThreadPoolExecutor(_sources.MAX_PARALLEL_DOWNLOADS) as executor:
        results = zip(checks, executor.map(run, checks), strict=True)
        for number, (check, error) in enumerate(results, start=1):
            report(f"[{number}/{len(checks)}] {'FAILED' if error else 'ok'} {check.url}")
            if error:
                errors[check] = error
    return errors


def format_failures(errors: Mapping[Check, str], *, total: int) -> str:
    # A missing release or an unreachable server gives several files the same error.
    failures = dict.fromkeys(f"- {check.package}: {error}" for check, error in errors.items())
    packages = " ".join(sorted({check.package for check in errors}))
    return "\n".join(
        [
            f"\n{len(errors)} of {total} checks have not passed:",
            *failures,
            "",
            ADVICE,
            f'To check these packages again, run: make check-downloads ARGS="{packages}"',
        ]
    )


def report(line: str) -> None:
    # One write, so that the lines of threads do not mix.
    print(f"{line.removeprefix('artifacts: ')}\n", end="")


def main(arguments: Sequence[str]) -> str:
    """Return the list of failures, or an empty string."""
    official = _pins.parse_official(digests.LIST.read_text(encoding="utf-8"))
    upstream = _upstream.UpstreamClient(official, keys=digests.KEYS, progress=report)
    checks = list(list_checks(upstream))
    known = sorted({check.package for check in checks})

    parser = argparse.ArgumentParser(prog="make check-downloads", description=__doc__)
    parser.add_argument("packages", nargs="*", metavar="PACKAGE", help=f"check only these: {', '.join(known)}")
    selected = parser.parse_args(arguments).packages or known
    for package in selected:
        if package not in known:
            return f"{package} is no package. Choose from {', '.join(known)}."

    checks = [check for check in checks if check.package in selected]
    errors = run_checks(checks)
    if errors:
        return format_failures(errors, total=len(checks))
    report(f"All {len(checks)} checks have passed.")
    return ""


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) or 0)
