# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: image_archives
short_description: Internal. List the image archives that a node imports
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The role artifacts puts these archives on the node if images do not come from a registry.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The fact C(cluster_topology).
    type: dict
    required: true
  host:
    description:
      - Name of the host in the inventory.
    type: str
    required: true
  further:
    description:
      - Whether to add the further images of a bundle.
    type: bool
    default: false
"""

from collections.abc import Callable
from typing import Any

from ..module_utils import _version
from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._settings._versions import _versions


def image_archives(_input: Topology, *, host: str, further: bool = False) -> list[str]:
    binaries_directory = _input["binaries"]["kubernetes"].rsplit("/", 2)[0]
    kinds = ["node", *_input["hosts"][host]["kinds"]]
    used_packages = _versions.list_used_packages([kinds])
    versions = {image: _input["versions"][image] for image in _version.IMAGES if image in used_packages}
    if further:
        versions |= {name: image["version"] for name, image in _input["further_images"].items()}
    return [f"{binaries_directory}/{image}/{version}/{image}.tar" for image, version in versions.items()]


class FilterModule:
    """The filter image_archives."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"image_archives": image_archives}
