# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of the machines that the lab's cloud boots with user data. It is that of the other hosts, with Debian's cloud-init."""

from __future__ import annotations

import json

from . import image
from .paths import Cache

REPOSITORY = f"{image.REPOSITORY}-cloud"
PACKAGES = (*image.PACKAGES, "cloud-init")

SETTINGS = {
    # Only the seed folder. Other data sources would ask a metadata address, and with a label NoCloud would search the disks of the machine.
    "datasource_list": ["NoCloud"],
    "datasource": {"NoCloud": {"fs_label": None}},
    "network": {"config": "disabled"},
    # The default modules would resize and mount the disks of the machine, which a privileged container sees.
    "cloud_init_modules": ["write-files"],
    "cloud_config_modules": ["runcmd"],
    "cloud_final_modules": ["scripts-user"],
}


def ensure(*, cache: Cache, architecture: str) -> str:
    """Create the image unless it exists. Return its name."""
    # ds-identify reads datasource_list only from a line of its own.
    settings = "".join(f"{name}: {json.dumps(value)}\n" for name, value in SETTINGS.items())
    files = {**image.files(image.ensure_key(cache)), "etc/cloud/cloud.cfg.d/99_lab.cfg": (0o644, settings)}
    return image.ensure_variant(REPOSITORY, cache=cache, architecture=architecture, content=files, installed=PACKAGES)
