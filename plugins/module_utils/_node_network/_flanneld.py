# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: holds the pod network of a node, as it is now, against the settings of flanneld.

A B(loss) needs a start of flanneld. A B(repair) is made in place, and interrupts nothing.
"""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import itertools
import os
import time
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import (
    _files,
    _host,
    _netlink,
    _processes,
    _units,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import (
    _bridge,
    _host_ports,
    _model,
    _reservations,
    _rules,
    _store,
    _tunnel_plan,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._bridge import Repair
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._tunnel_plan import Kernel, Loss

COMPONENT = "flanneld"
SERVICE = f"{COMPONENT}.service"

SETTLE_SECONDS = 1.0
"""A difference counts if it lasts this long. flanneld and the plugins make several changes for one node or pod."""

START_SECONDS = 15.0
"""flanneld is ready before it adds the routes. A difference counts only if it lasts until flanneld has been ready for this long."""

PLUGIN_SECONDS = 5.0
"""How much longer a difference has to last while a plugin connects a pod. The first pod of a node sets up the bridge."""

REPAIR_ROUNDS = 5
"""One repair uncovers the next: a new bridge lacks its address."""

Difference = TypeVar("Difference", Loss, Repair)


class Network:
    """The pod network of this node."""

    def __init__(self, subnets: _model.Subnets, flags: dict[str, str], store: _store.Nodes | _store.Leases) -> None:
        self.subnets = subnets
        self.flags = flags
        self.store = store

    @functools.cached_property
    def config(self) -> _model.Config | None:
        """None if the store does not answer. What depends on it is not compared then."""
        return self.store.config()

    def losses(self, *, seconds: float) -> list[Loss]:
        """The store is asked again at the end, because a node may have left or changed meanwhile."""
        config = self.config
        if config is None or config.backend not in _tunnel_plan.OVERHEAD:
            return []
        first = kernel()
        known = len(list(itertools.islice(routes_to_nodes(self.subnets, first), _store.SAMPLE)))
        # WireGuard has one route for all nodes.
        with_others = known < _store.SAMPLE and config.backend != "wireguard"
        ask = functools.partial(self.store.announcements, config, self.subnets, with_others=with_others)

        def compare(now: Kernel, announced: _model.Announcements | None) -> list[Loss]:
            return list(_tunnel_plan.losses(config, self.subnets, now, flags=self.flags, announced=announced))

        announced = ask()
        found = compare(first, announced)
        # Only entries come after the start.
        found = _lasting(
            found,
            lambda: compare(kernel(), announced),
            seconds=seconds if any(one.item for one in found) else SETTLE_SECONDS,
        )
        return _lasting(found, lambda: compare(kernel(), ask()), seconds=0)

    def lost_rules(self) -> list[str]:
        return _rules.of_flannel(self.config, self.subnets, forwards=self._forwards) if self.config else []

    @property
    def _forwards(self) -> bool:
        return _model.is_true(self.flags.get("iptables-forward-rules", "true"))

    def repairs(self) -> list[Repair]:
        found = _lasting(list(self._repairs()), self._repairs, seconds=SETTLE_SECONDS)
        is_busy = bool(found and _reservations.being_connected())
        return _lasting(found, self._repairs, seconds=PLUGIN_SECONDS) if is_busy else found

    def _repairs(self) -> Iterator[Repair]:
        now, cni = kernel(with_entries=False), read_cni()
        if self.config:
            yield from _tunnel_repairs(self.config, self.subnets, now)
        if self.config and self.config.nftables and os.path.exists(_model.NFTABLES_SCRIPT):
            for text in _rules.of_script(self.subnets, forwards=self._forwards):
                yield Repair(text, _rules.run_script)
        if cni is None:
            return
        reserved = _reservations.read(cni)
        yield from _bridge.repairs(cni, self.subnets, now, reserved)
        own = {
            address: owner
            for address, owner in reserved.items()
            if any(address in one.network for one in self.subnets.gateways)
        }
        # On a healthy node each pod has one port, and one address of each version.
        most = max(sum(address.version == version for address in own) for version in (4, 6))
        if most > len(_bridge.ports(cni, now)) and (lost := _reservations.leaked(cni, own)):
            text = _reservations.describe(cni, self.subnets.gateways, own, lost)
            yield Repair(text, functools.partial(_reservations.release, cni, lost))
        yield from _host_ports.repairs(cni, self.subnets)


def _tunnel_repairs(config: _model.Config, subnets: _model.Subnets, now: Kernel) -> Iterator[Repair]:
    wanted = _tunnel_plan.tunnel_mtus(config, subnets, now)
    for name, link in now.links.items():
        if link.mtu != wanted.get(name, link.mtu):
            text = _tunnel_plan.mtu_difference(f"the interface {name}", link.mtu, wanted[name])
            yield Repair(text, functools.partial(_netlink.set_mtu, link, wanted[name]))
        elif len(wanted) == len(subnets.gateways) and name not in wanted and _model.VXLAN_TUNNEL.fullmatch(name):
            yield Repair(f"the interface {name} of a former VNI is left over", functools.partial(_netlink.delete, link))


def _lasting(found: list[Difference], look: Callable[[], Iterable[Difference]], *, seconds: float) -> list[Difference]:
    """Those of the differences that each look finds again."""

    def are_gone() -> bool:
        former = {(one.text, one.item) for one in found}
        found[:] = [one for one in look() if (one.text, one.item) in former]
        return not found

    if found:
        _host.wait_until(are_gone, timeout=seconds, poll=0.25)
    return found


def routes_to_nodes(subnets: _model.Subnets, now: Kernel) -> Iterator[_netlink.Route]:
    """The IPv4 routes to the pods of other nodes."""
    pods = ipaddress.ip_network(subnets.networks[4])
    return (
        route for route in now.routes if route.gateway and ipaddress.ip_address(route.network.partition("/")[0]) in pods
    )


def read_subnets() -> _model.Subnets | None:
    return _model.Subnets.parse(_files.read_file(_model.SUBNET_FILE))


def read_cni() -> _model.Cni | None:
    return _model.Cni.parse(_files.read_file(_model.CNI_FILE))


def kernel(*, with_entries: bool = True) -> Kernel:
    port = (_files.read_file("/sys/module/vxlan/parameters/udp_port") or b"").strip()
    return Kernel(
        links={link.name: link for link in _netlink.links()},
        addresses=_netlink.addresses(),
        routes=_netlink.routes(),
        neighbours=_netlink.neighbours() if with_entries else (),
        forwarding=_netlink.forwarding_entries() if with_entries else (),
        vxlan_port=int(port) if port.isdigit() else Kernel.vxlan_port,
    )


def _network(pid: int) -> Network | None:
    """With the flags of the running process, if there is one. None if the node has no subnet."""
    subnets = read_subnets()
    if subnets is None:
        return None
    environment = _processes.environment(pid)
    arguments = (_files.read_file(f"/proc/{pid}/cmdline") or b"").decode("utf-8", "replace").split("\0")[1:-1]
    flags = _model.parse_flags(arguments, environment)
    return Network(subnets, flags, _store.of(flags, environment))


def losses(pid: int) -> list[str]:
    """What a running flanneld has set up at its start, and does not set up again while it runs. A sentence each."""
    network = _network(pid)
    if network is None:
        return [f"{_model.SUBNET_FILE} is {'damaged' if os.path.exists(_model.SUBNET_FILE) else 'missing'}"]
    ready_for = 0.0
    with contextlib.suppress(OSError):
        ready_for = abs(time.time() - os.path.getmtime(_model.SUBNET_FILE))
    found = network.losses(seconds=max(SETTLE_SECONDS, START_SECONDS - ready_for))
    return _once([*(one.text for one in found), *network.lost_rules()])


def repairs(pid: int) -> list[str]:
    """What no start of flanneld sets right, a sentence each."""
    network = _network(pid)
    return _once(one.text for one in network.repairs()) if network else []


def outdated_pods() -> Iterator[tuple[str, str]]:
    """What only new pods set right. Their names are unknown."""
    subnets, cni = read_subnets(), read_cni()
    if (
        subnets
        and cni
        and (reason := _bridge.outdated(cni, subnets, Kernel({link.name: link for link in _netlink.links()})))
    ):
        yield reason, ""


def _once(texts: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(texts))


def prepare_start(pid: int) -> None:
    """Delete the tunnels that the next start of flanneld would take over with their faults, or with entries of former nodes."""
    network = _network(pid)
    damaged = {one.tunnel for one in network.losses(seconds=SETTLE_SECONDS) if one.tunnel} if network else set()
    if not damaged:
        return
    # A running flanneld would create them again. It keeps no state, so it need not end in order.
    _units.systemctl("stop", "--no-block", SERVICE)
    _host.run(["systemctl", "kill", "--signal=KILL", SERVICE], check=False)
    _units.systemctl("stop", SERVICE)
    for link in _netlink.links():
        if link.name in damaged:
            _netlink.delete(link)


def repair(pid: int) -> None:
    """Make all repairs. One may fail because its pod has ended, so only a difference that stays is an error."""
    network, errors = _network(pid), []
    for _round in range(REPAIR_ROUNDS):
        found = network.repairs() if network else []
        if not found:
            return
        errors = [error for one in found if (error := _attempt(one))]
    if network and (left := _once(one.text for one in network.repairs())):
        cause = (
            errors[0] if errors else "Other software undoes the repair. Keep it from the interfaces and rules of pods."
        )
        raise _host.HostError(f"The pod network could not be repaired: {'; '.join(left)}. {cause}")


def _attempt(one: Repair) -> str:
    try:
        one.apply()
    except (_host.HostError, OSError) as error:
        return str(error)
    return ""
