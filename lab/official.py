# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads official releases. The code of the role artifacts downloads, verifies and unpacks them."""

from __future__ import annotations

import functools
import urllib.parse
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _run_memory, _sources, _web
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins

from .process import LabError, print_status
from .programs import Download, Item

DIGESTS = Path(__file__).resolve().parents[1] / "roles/artifacts/files/digests.txt"
# Seconds. A busy machine must not be taken for an unreachable server, because building takes much longer.
TIMEOUT = 10.0
BUILD_INSTEAD = "To build it from Go modules instead, run 'python3 -m lab binaries --build'."

# Hosts get CoreDNS as an image. The lab makes this image from the official program, so it does not have to read from a registry.
COREDNS = "https://github.com/coredns/coredns/releases/download/v{version}/coredns_{version}_linux_{architecture}.tgz"
CATALOGUE: Mapping[str, Any] = {
    **_component_table.build_artifact_table(),
    "coredns": {"url": COREDNS, "member": "{file}", "checksum": f"{COREDNS}.sha256", "files": {"coredns": {}}},
}

TRAEFIK = "https://github.com/traefik/traefik/releases/download/v{version}/traefik_v{version}"


def downloads(
    missing: Sequence[Item], *, catalogue: Mapping[str, Any] = CATALOGUE, digests: Path = DIGESTS
) -> dict[Item, Download]:
    """How to download each missing package. Leaves out those without a known digest, and those whose server cannot be reached."""
    known = _pins.parse_official(digests.read_text(encoding="utf-8"))
    files = {item: _files(*item, catalogue=catalogue) for item in missing}
    pinned = {
        item: artifacts
        for item, artifacts in files.items()
        if artifacts and all(_pins.get_official_key(one) in known or _has_trusted_checksum(one) for one in artifacts)
    }
    if not pinned:
        return {}
    unreachable = _unreachable_servers(artifact for artifacts in pinned.values() for artifact in artifacts)
    found: dict[Item, Download] = {
        item: functools.partial(_download, artifacts, digests, accepted=[artifacts[0].package])
        for item, artifacts in pinned.items()
        if unreachable.isdisjoint(map(_server, artifacts))
    }
    if not found:
        print_status("official releases: not reachable: building from Go modules, about 15 minutes")
    elif unreachable:
        print_status(
            f"official releases: {', '.join(sorted(unreachable))} not reachable: building its programs from Go modules"
        )
    else:
        print_status("official releases: reachable")
    return found


def download_traefik(version: str, folder: Path, *, architecture: str) -> Path:
    """The official program. The collection has only the digest of an image, so upstream's checksum file verifies it."""
    package = {
        "url": TRAEFIK + "_linux_{architecture}.tar.gz",
        "member": "{file}",
        "checksum": f"{TRAEFIK}_checksums.txt",
        "files": {"traefik": {}},
    }
    files = _files("traefik", version, architecture, catalogue={"traefik": package})
    return _download(
        files, DIGESTS, folder, accepted=["traefik"], remedy="To take it from conda-forge instead, install micromamba."
    )[0]


def _files(package: str, version: str, architecture: str, *, catalogue: Mapping[str, Any]) -> tuple[Artifact, ...]:
    packages = {name: entry for name, entry in catalogue.items() if name == package}
    target = _plan.ArtifactTarget(
        kinds=None,
        versions={package: version},
        architecture=architecture,
        destination="/",
        images=False,
        control_node=True,
    )
    try:
        return tuple(one for one in _plan.expand_catalogue(packages, target) if not one.build)
    except ArtifactError as error:
        raise LabError(str(error)) from error


def _has_trusted_checksum(artifact: Artifact) -> bool:
    """Whether upstream publishes a checksum that a first run would take."""
    return bool(artifact.checksum) and artifact.url.startswith(_pins.PINNED_AT_FIRST_USE)


def _server(artifact: Artifact) -> str:
    return urllib.parse.urlsplit(artifact.url).netloc


def _unreachable_servers(artifacts: Iterable[Artifact]) -> set[str]:
    """The servers that do not answer. This requests one file of each, because they redirect to further servers."""
    urls = {_server(artifact): artifact.url for artifact in artifacts}
    threads = ThreadPoolExecutor(len(urls))
    answers = {server: threads.submit(_web.is_available, url, timeout=TIMEOUT) for server, url in urls.items()}
    # This limit includes name resolution, which has none of its own.
    wait(answers.values(), timeout=TIMEOUT)
    threads.shutdown(wait=False)
    return {server for server, answer in answers.items() if not (answer.done() and answer.result())}


def _download(
    artifacts: Sequence[Artifact],
    digests: Path,
    folder: Path,
    *,
    accepted: Sequence[str],
    remedy: str = BUILD_INSTEAD,
) -> list[Path]:
    """Download the files of a package into a folder. A file with a wrong digest is deleted, and is an error."""
    settings = {
        "source": "official",
        "mirror": "",
        "directory": "",
        "delivery": "push",
        "cache": str(folder),
        "lock_file": "",
        "digests": str(digests),
        "accept_unpinned": accepted,
    }
    memory = _run_memory.RequestCache(str(folder / "run"), host="lab")
    resolver = _sources.ArtifactResolver(settings, check=False, progress=print_status, memory=memory)
    try:
        return [Path(file.source) for file in resolver.resolve(artifacts, everything=artifacts, observed={})]
    except ArtifactError as error:
        name = f"{artifacts[0].package} {artifacts[0].version}"
        raise LabError(f"cannot download {name}:\n{error}\n{remedy}") from error
