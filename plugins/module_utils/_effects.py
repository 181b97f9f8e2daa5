# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a difference on a node means for its pods.

The code that finds a difference names its effect, so that the playbook status need not read the sentence.
"""

from __future__ import annotations

from typing import NamedTuple

NOT_ON_NETWORK = ""
"""The difference is not one of the pod network."""

HARMLESS = "harmless"
CUT_OFF = "cut_off"
FEWER_ADDRESSES = "fewer_addresses"
NO_FREE_ADDRESS = "no_free_address"
NO_NEW_PODS = "no_new_pods"
LOST_PACKETS = "lost_packets"
OPEN_LOOPBACK = "open_loopback"
NO_HOST_PORTS = "no_host_ports"
NO_SERVICES = "no_services"
NO_OTHER_NETWORKS = "no_other_networks"


class Difference(NamedTuple):
    """Something that a running component has lost, as a sentence, and its effect."""

    text: str
    effect: str = NOT_ON_NETWORK
