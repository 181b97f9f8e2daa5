# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds programs on the ports that an add-on is about to take on a node."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _ports
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import INGRESS_PORTS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import ERROR, WARNING, Facts, Finding

SPEAKER_PORTS = (7946, 9120, 17472)


def check(facts: Facts) -> Iterator[Finding]:
    if not facts.applies_inventory:
        return
    if facts.topology["implies_host_ports"]:
        yield from _of_traefik(facts)
    if "load-balancer" in facts.topology["addons"]:
        for name, port in _taken(facts, "load-balancer", nodes=facts.topology["nodes"], ports=SPEAKER_PORTS):
            yield Finding(
                f"{_in_use(port)} MetalLB needs this port. Stop that program, or give it another port.",
                WARNING,
                (name,),
            )


def _of_traefik(facts: Facts) -> Iterator[Finding]:
    """A hostPort is a rule of the firewall. So nothing would fail, but the program would lose its clients."""
    nodes, hosts = facts.topology["nodes"], facts.topology["hosts"]
    chosen = [name for name in nodes if not hosts[name]["taints"]] or facts.topology["masters"]
    for name, port in _taken(facts, "ingress", nodes=chosen, ports=INGRESS_PORTS):
        yield Finding(
            f"{_in_use(port)} Traefik would take its connections. Stop that program, or give Traefik an address with "
            "addons_load_balancer_addresses. To take the port all the same, set addons_ingress_host_ports: true.",
            ERROR,
            (name,),
        )


def _in_use(port: int) -> str:
    return f"Its port {port} is in use, and 'ss -tlpn sport = {port}' shows the program."


def _taken(facts: Facts, addon: str, *, nodes: Collection[str], ports: Collection[int]) -> Iterator[tuple[str, int]]:
    """Where the add-on may run already, the listener may be its pod, or the runtime that reserves its hostPort."""
    is_new = _lacks_daemon_set(facts, addon)
    wanted = [_ports.Port(addon, number, _ports.ALL) for number in ports]
    for name in nodes:
        if (seen := facts.observations.get(name)) and (is_new or "kubelet" not in seen["components"]):
            yield from ((name, port.number) for port in _ports.taken(wanted, seen["system"]["listeners"], started=()))


def _lacks_daemon_set(facts: Facts, addon: str) -> bool:
    """False if no master of the run can tell."""
    for name in facts.topology["masters"]:
        if (seen := facts.observations.get(name)) and "addons" in seen:
            texts = seen["addons"]["records"]
            record = _model.parse(texts[addon]) if addon in texts else _model.Record()
            return record is not None and all(one.kind != "DaemonSet" for one in record.objects)
    return False
