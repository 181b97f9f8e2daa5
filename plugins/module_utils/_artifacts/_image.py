# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the top layer of an image in a public registry.

Some projects release their binary only in an image. The top layer is a tar archive that contains it.
"""

from __future__ import annotations

import hashlib
import json
import re
from typing import Any

from . import _download


def find_top_layer(client: _download.Downloader, url: str, *, architecture: str, digest: str = "") -> tuple[str, str]:
    """Return the URL and SHA-256 of the layer.

    C(digest) is that of the manifest at the URL, if it is known. It covers all architectures and layers.
    """
    repository = url.rpartition("/manifests/")[0]
    try:
        manifest = _fetch_manifest(client, url, digest)
        if "manifests" in manifest:
            by_platform = _index_by_platform(manifest["manifests"])
            digest = _parse_digest(by_platform["linux", architecture])
            manifest = _fetch_manifest(client, f"{repository}/manifests/sha256:{digest}", digest)
        digest = _parse_digest(manifest["layers"][-1])
    except (LookupError, TypeError, ValueError) as error:
        raise _download.UnavailableError(f"it is not an image for linux/{architecture}") from error
    return f"{repository}/blobs/sha256:{digest}", digest


def _index_by_platform(descriptors: Any) -> dict[tuple[str, str], Any]:
    by_platform = {}
    for descriptor in descriptors:
        if "platform" in descriptor:
            platform = descriptor["platform"]
            by_platform[platform["os"], platform["architecture"]] = descriptor
    return by_platform


def _parse_digest(descriptor: Any) -> str:
    return str(re.findall(r"\Asha256:([0-9a-f]{64})\Z", descriptor["digest"])[0])


def _fetch_manifest(client: _download.Downloader, url: str, digest: str) -> Any:
    content = client.download(url, _download.read_small_body)
    actual_digest = hashlib.sha256(content).hexdigest()
    if digest not in ("", actual_digest):
        raise _download.UnavailableError(f"its manifest has SHA-256 {actual_digest}, but {digest} is expected")
    return json.loads(content)
