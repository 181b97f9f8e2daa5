# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the images that a bundle has besides those of the cluster.

Each is a package of the role artifacts.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator

from .._addon_table import BUILT_IN
from .._model import Inventory

REFERENCE = re.compile(
    r"(?P<name>([A-Za-z0-9][A-Za-z0-9.-]*(:\d+)?/)?[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*)"
    r":(?P<tag>[A-Za-z0-9][A-Za-z0-9._-]{0,127})(@sha256:(?P<digest>[0-9a-f]{64}))?"
)
"""An archive gives an image only a tag, so a reference needs one."""


def list_references(inventory: Inventory) -> Iterator[str]:
    """Yield the images of bundle_images, and those of enabled add-ons that the component table lacks."""
    for host in inventory.nodes:
        yield from inventory.get_variable(host, "bundle_images", ())
        for addon in BUILT_IN.values():
            for variable, package in addon.images.items():
                if package is None and inventory.get_variable(host, addon.switch, False):
                    yield inventory.get_option(host, variable)


def build_packages(images: Iterable[str]) -> dict[str, dict[str, str]]:
    """Describe each image as in C(cluster_topology.images), by the name of its package. Skip invalid references."""
    by_name = {}
    for reference in sorted(set(images)):
        match = REFERENCE.fullmatch(reference)
        if not match:
            continue
        tagged = f"{match['name']}:{match['tag']}"
        short_name = match["name"].rpartition("/")[2]
        suffix = hashlib.sha256(tagged.encode()).hexdigest()[:8]
        version = match["tag"]
        if match["digest"]:
            version += f"-{match['digest'][:12]}"
        by_name[f"image-{short_name}-{suffix}"] = {"version": version, "archives": tagged, "registry": match[0]}
    return by_name


def qualify_reference(reference: str) -> str:
    """Return the full name of an image, as runtimes complete it."""
    first, slash, _rest = reference.partition("/")
    if not slash:
        return f"docker.io/library/{reference}"
    has_registry = "." in first or ":" in first or first == "localhost"
    return reference if has_registry else f"docker.io/{reference}"
