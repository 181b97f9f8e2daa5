# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: downloads container images with skopeo, which knows the logins and mirrors of the user, and verifies digests."""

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

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError, Pinned
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._cache import Cache, LockFile


def require() -> None:
    if not shutil.which("skopeo"):
        raise ArtifactError(
            "Images are downloaded with skopeo, but this machine has none. Install it, as with 'apt install skopeo'."
        )


def archive(
    artifact: Artifact, *, pulled: str, tagged: str, lock_file: LockFile, cache: Cache, progress: Callable[[str], None]
) -> Pinned:
    """The archive of an image in the cache, which a runtime imports under the name C(tagged). It is pinned like a binary."""
    path = cache.path("images", hashlib.sha256(f"{pulled} {tagged}".encode()).hexdigest()[:16], artifact.key)
    pin = lock_file.read().get(artifact.key)
    with cache.locked(path):
        cached = cache.digests([path])[path] if os.path.isfile(path) else ""
        if not (cached and (cached == pin if pin else cache.is_complete(cached))):
            progress(f"download {pulled} for {artifact.architecture}")
            folder, partial = os.path.dirname(path), ".image.part"
            shutil.rmtree(folder, ignore_errors=True)
            os.makedirs(folder)
            platform = ["--override-os=linux", f"--override-arch={artifact.architecture}"]
            # The path is relative, because it must not have a colon.
            _copy(pulled, [*platform, "copy"], target=f"docker-archive:{partial}:{tagged}", folder=folder)
            # If an image has only one architecture, skopeo takes it without a word.
            if (found := _architecture(os.path.join(folder, partial))) != artifact.architecture:
                raise ArtifactError(
                    f"{pulled} exists only for {found}, but nodes have {artifact.architecture}. Choose another image."
                )
            os.replace(os.path.join(folder, partial), path)
        digest = cache.digests([path])[path]
        cache.record_complete(digest)
    if pin and pin != digest:
        raise ArtifactError(
            _pins.lock_pin(pin, lock_file.path).mismatch(artifact.key, found=digest, where=f"the archive of {pulled}")
        )
    lock_file.add({artifact.key: digest})
    return Pinned(artifact, digest, path, os.path.getsize(path))


def _architecture(path: str) -> str:
    with tarfile.open(path) as image:

        def document(name: str) -> Any:
            return json.load(image.extractfile(name) or io.BytesIO())

        return str(document(document("manifest.json")[0]["Config"]).get("architecture"))


def for_registry(pulled: str, *, directory: str, progress: Callable[[str], None]) -> None:
    """Copy an image with all its architectures, so that it keeps its digest in another registry."""
    progress(f"download {pulled} for a registry")
    os.makedirs(directory)
    _copy(pulled, ["copy", "--all", "--preserve-digests"], target="dir:.", folder=directory)


def _copy(pulled: str, words: Sequence[str], *, target: str, folder: str) -> None:
    # skopeo takes a digest only without a tag.
    source = "docker://" + re.sub(r":[^/:@]+@", "@", pulled)
    command = ["skopeo", *words, "--quiet", "--retry-times=2", source, target]
    done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode:
        raise ArtifactError(
            f"skopeo could not download {pulled}: {' '.join(done.stderr.split())[-600:]}. Check the name and the network. For a private "
            "registry, run 'skopeo login' first."
        )
