# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds an address that the components of a host are set up for, and that it lacks.

The units show it until the components have their new address. Certificates do not, because a run renews them first.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping

from .._host import _files
from .._names import check_host_address
from ._model import UNIT_DIRECTORY

ADDRESS_FLAGS = {
    f"{UNIT_DIRECTORY}/etcd.service": re.compile(r"--listen-peer-urls=https://([\d.]+):"),
    f"{UNIT_DIRECTORY}/kubelet.service": re.compile(r"--node-ip=([\d.]+)"),
}
"""Where each unit has the address of its host."""


def observe(addresses: Collection[str]) -> str:
    """Return the section C(lost_address) of an observation, for a host with these addresses."""
    units = {path: _files.read_text(path) for path in ADDRESS_FLAGS}
    return find_in_units(units, addresses)


def find_in_units(units: Mapping[str, str], addresses: Collection[str]) -> str:
    """Return the address in these unit files that is none of C(addresses); empty if there is none."""
    for path, flag in ADDRESS_FLAGS.items():
        match = flag.search(units.get(path, ""))
        if match and not check_host_address(match[1]) and match[1] not in addresses:
            return match[1]
    return ""
