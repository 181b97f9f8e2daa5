# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the port on which the pods of CoreDNS listen.

NetworkPolicies see this port, and not that of the Service. So a cluster keeps the one that it was built with, until the
inventory names another. A template of the user may have a port written out. If the Corefile and the pods disagreed, the
pods would be ready and answer nothing.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Callable, Iterable

from ....module_utils._problem import Problem
from .._model import Inventory
from .._sizes._initial_defaults import DNS_PORT, DNS_PORTS, FORMER_DNS_PORT

VARIABLE = "addons_coredns_port"
COREFILE = "addons_corefile_template"
OBJECTS = "addons_coredns_template"

_ROOT_ZONE = re.compile(r"(?<!\S)(?:dns://)?\.:(\d+)\b|^\s*\.\s*\{\s*$", re.MULTILINE)
_ANY_ZONE = re.compile(r"^\S.*:(\d+)\s*\{\s*$", re.MULTILINE)
_CONTAINER = re.compile(r"containerPort\W+(\d+)\b")
_COMMENT = re.compile(r"\{#.*?#\}|#[^\n]*", re.DOTALL)


def add_dns_port(inventory: Inventory, *, source: Callable[[str], str]) -> tuple[Inventory, list[Problem]]:
    """Add the port to the inventory, and to the record of a new cluster.

    C(source) returns the text of a template, and nothing if there is none.
    """
    masters = [name for name in inventory.masters if inventory.get_option(name, "addons_coredns") is not False]
    requested_ports = {inventory.get_variable(name, VARIABLE, 0) for name in masters}
    if len(requested_ports) > 1:
        what = f"{VARIABLE} differs between the masters"
        return inventory, [Problem(what=what, remedy="Set it in group_vars/all", hosts=tuple(masters))]
    requested_port = max(requested_ports, default=0)
    objects = _read_user_template(inventory, masters, OBJECTS, source=source)
    corefile = _read_user_template(inventory, masters, COREFILE, source=source)
    if objects and COREFILE not in objects:
        corefile = ""
    literal_ports = {
        OBJECTS: _pick_dns_port(_CONTAINER.findall(objects)),
        COREFILE: _pick_dns_port(port or DNS_PORT for port in _ROOT_ZONE.findall(corefile)),
    }
    default = inventory.scale.dns_port
    if inventory.is_new:
        # A Corefile may include that of the collection, and add zones.
        zone_port = literal_ports[COREFILE] or _pick_dns_port(_ANY_ZONE.findall(corefile))
        default = FORMER_DNS_PORT if zone_port == FORMER_DNS_PORT else DNS_PORT
    port = requested_port or literal_ports[OBJECTS] or default

    # Templates that do not read the variable may serve each other in a way that their text does not show.
    are_self_contained = objects and corefile and not requested_port and VARIABLE not in objects
    problems = []
    for name, other in literal_ports.items():
        if other and other != port and not are_self_contained:
            what = f"the template of {name} has the port {other}, but CoreDNS listens on {port}, so it would not answer"
            remedy = f"Write {{{{ {VARIABLE} }}}} for the port there, or set {VARIABLE} to {other}. See docs/update.md#defaults-that-only-new-clusters-get"
            problems.append(Problem(what=what, remedy=remedy, hosts=tuple(masters)))
    scale = dataclasses.replace(inventory.scale, dns_port=port) if inventory.is_new else inventory.scale
    return dataclasses.replace(inventory, dns_port=port, scale=scale), problems


def _read_user_template(
    inventory: Inventory, masters: Iterable[str], variable: str, *, source: Callable[[str], str]
) -> str:
    """Return the template of the user without its comments; empty for that of the collection."""
    names = {inventory.get_variable(name, variable, "") for name in masters} - {
        "",
        inventory.host_defaults.get(variable),
    }
    return "\n".join(_COMMENT.sub("", source(name)) for name in sorted(names))


def _pick_dns_port(ports: Iterable[str | int]) -> int:
    """Return the one port of DNS among these; 0 if there are none or both."""
    dns_ports = set(map(int, ports)).intersection(DNS_PORTS)
    return dns_ports.pop() if len(dns_ports) == 1 else 0
