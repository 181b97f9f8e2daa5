# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds programs on the ports that an add-on is about to take on a node."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ....module_utils._addons import _model
from ....module_utils._problem import ERROR, WARNING, Finding
from ..._settings._addon_table import BUILT_IN, Addon
from ..._settings._network import _ports
from ._model import PreflightFacts

_INGRESS = BUILT_IN["ingress"]


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Report the ports of enabled add-ons that are in use."""
    if not facts.applies_inventory:
        return
    if facts.topology["implies_host_ports"]:
        yield from _check_ingress(facts)
    for addon in BUILT_IN.values():
        if addon is _INGRESS or not addon.host_ports or addon.name not in facts.topology["addons"]:
            continue
        for name, port in _find_used_ports(facts, addon, nodes=facts.topology["nodes"]):
            message = (
                f"{_describe_port(port)} {addon.product} needs this port. Stop that program, or give it another port."
            )
            yield Finding(WARNING, message, hosts=(name,))


def _check_ingress(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse to take a used port with a hostPort.

    A hostPort is a rule of the firewall. So nothing would fail, but the program would lose its clients.
    """
    nodes = facts.topology["nodes"]
    hosts = facts.topology["hosts"]
    ingress_nodes = [name for name in nodes if not hosts[name]["taints"]]
    if not ingress_nodes:
        ingress_nodes = facts.topology["masters"]
    for name, port in _find_used_ports(facts, _INGRESS, nodes=ingress_nodes):
        yield Finding(
            ERROR,
            f"{_describe_port(port)} Traefik would take its connections. "
            "Stop that program, or give Traefik an address with "
            "addons_load_balancer_addresses. To take the port all the same, set addons_ingress_host_ports: true.",
            hosts=(name,),
        )


def _describe_port(port: int) -> str:
    return f"Its port {port} is in use, and 'ss -tlpn sport = {port}' shows the program."


def _find_used_ports(facts: PreflightFacts, addon: Addon, *, nodes: Collection[str]) -> Iterator[tuple[str, int]]:
    """Yield each node and port of the add-on on which another program listens."""
    is_new = _lacks_daemon_set(facts, addon.name)
    wanted = [_ports.Port(addon.name, number, _ports.ALL_ADDRESSES) for number in addon.host_ports]
    for name in nodes:
        observation = facts.observations.get(name)
        if not observation:
            continue
        # Where the add-on may run already, the listener may be its pod, or the runtime that reserves its hostPort.
        if is_new or "kubelet" not in observation["components"]:
            for port in _ports.find_taken(wanted, observation["system"]["listeners"], started=()):
                yield name, port.number


def _lacks_daemon_set(facts: PreflightFacts, addon: str) -> bool:
    """Return whether the add-on has no DaemonSet yet. False if no master of the run can tell."""
    for name in facts.topology["masters"]:
        observation = facts.observations.get(name)
        if observation and "addons" in observation:
            texts = observation["addons"]["records"]
            record = _model.parse_record(texts[addon]) if addon in texts else _model.AddonRecord()
            return record is not None and all(identity.kind != "DaemonSet" for identity in record.objects)
    return False
