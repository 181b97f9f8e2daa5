# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: downloads container images with skopeo.

skopeo knows the logins and mirrors of the user, and verifies digests.
"""

from __future__ import annotations

import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
from collections.abc import Callable, Sequence
from typing import Any

from ....module_utils._artifacts._plan import Artifact, ArtifactError, PinnedArtifact
from ..._state._records import _pins
from ._cache import ArtifactCache, ChecksumFile

OLDEST_FOR_REGISTRY = (1, 9)
"""Older versions fail at the attestations that many images have beside their architectures."""


def require_installed(*, for_registry: bool) -> None:
    """Refuse if skopeo is missing. With C(for_registry), also if it is too old for L(copy_for_registry)."""
    if not shutil.which("skopeo"):
        raise ArtifactError(
            "Images are downloaded with skopeo, but this machine has none. Install it, as with 'apt install skopeo'."
        )
    if not for_registry:
        return
    result = subprocess.run(
        ["skopeo", "--version"], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    version = re.search(r"(\d+)\.(\d+)\S*", result.stdout)
    if version and (int(version[1]), int(version[2])) < OLDEST_FOR_REGISTRY:
        oldest = ".".join(map(str, OLDEST_FOR_REGISTRY))
        raise ArtifactError(
            f"This machine has skopeo {version[0]}, which cannot copy images with attestations for a registry. "
            f"Install skopeo {oldest} or newer, or write the bundle on another machine."
        )


def fetch_archive(
    artifact: Artifact,
    *,
    pulled: str,
    tagged: str,
    lock_file: ChecksumFile,
    cache: ArtifactCache,
    progress: Callable[[str], None],
) -> PinnedArtifact:
    """Download the image C(pulled) into the cache, as an archive that a runtime imports under the name C(tagged).

    The archive is pinned like a binary.
    """
    image_id = hashlib.sha256(f"{pulled} {tagged}".encode()).hexdigest()[:16]
    path = cache.path("images", image_id, artifact.key)
    pinned_digest = lock_file.read().get(artifact.key)
    with cache.locked(path):
        if not _is_cached(cache, path, pinned_digest=pinned_digest):
            progress(f"download {pulled} for {artifact.architecture}")
            cache.delete_old_versions(artifact)
            _download_archive(pulled, path, tagged=tagged, architecture=artifact.architecture)
        digest = cache.hash_file(path)
        cache.record_complete(digest)

    if pinned_digest and pinned_digest != digest:
        pin = _pins.make_lock_pin(pinned_digest, lock_file.path)
        raise ArtifactError(pin.describe_mismatch(artifact.key, found=digest, where=f"the archive of {pulled}"))
    lock_file.add({artifact.key: digest})
    return PinnedArtifact(artifact, digest, path, os.path.getsize(path))


def _is_cached(cache: ArtifactCache, path: str, *, pinned_digest: str | None) -> bool:
    if not os.path.isfile(path):
        return False
    digest = cache.hash_file(path)
    if pinned_digest:
        return digest == pinned_digest
    return cache.is_complete(digest)


def _download_archive(pulled: str, path: str, *, tagged: str, architecture: str) -> None:
    directory = os.path.dirname(path)
    shutil.rmtree(directory, ignore_errors=True)
    os.makedirs(directory)
    # skopeo gets a relative path, because the path must not have a colon.
    partial_name = ".image.part"
    arguments = ["--override-os=linux", f"--override-arch={architecture}", "copy"]
    _copy(pulled, arguments, target=f"docker-archive:{partial_name}:{tagged}", directory=directory)

    # If an image has only one architecture, skopeo silently takes that one.
    partial_path = os.path.join(directory, partial_name)
    actual = _read_architecture(partial_path)
    if actual != architecture:
        raise ArtifactError(f"{pulled} exists only for {actual}, but nodes have {architecture}. Choose another image.")
    os.replace(partial_path, path)


def _read_architecture(path: str) -> str:
    with tarfile.open(path) as image:
        manifest = _read_json_member(image, "manifest.json")
        configuration = _read_json_member(image, manifest[0]["Config"])
    return str(configuration.get("architecture"))


def _read_json_member(image: tarfile.TarFile, name: str) -> Any:
    return json.load(image.extractfile(name) or io.BytesIO())


def copy_for_registry(pulled: str, *, directory: str, progress: Callable[[str], None]) -> None:
    """Copy an image with all its architectures, so that it keeps its digest in another registry."""
    progress(f"download {pulled} for a registry")
    os.makedirs(directory)
    _copy(pulled, ["copy", "--all", "--preserve-digests"], target="dir:.", directory=directory)


def _copy(pulled: str, arguments: Sequence[str], *, target: str, directory: str) -> None:
    # skopeo takes a digest only without a tag.
    source = "docker://" + re.sub(r":[^/:@]+@", "@", pulled)
    command = ["skopeo", *arguments, "--quiet", "--retry-times=2", source, target]
    result = subprocess.run(
        command, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if result.returncode:
        reason = " ".join(result.stderr.split())[-600:]
        raise ArtifactError(
            f"skopeo could not download {pulled}: {reason}. Check the name and the network. For a private "
            "registry, run 'skopeo login' first."
        )
