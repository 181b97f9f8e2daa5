# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the pod network of a node with the settings of flanneld, and repairs it.

There are two kinds of differences. B(Drift) needs a restart of flanneld. A B(repair) is made in place, and interrupts
nothing.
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

from .. import _effects
from .._effects import Difference
from .._host import _files, _host, _netlink, _processes, _units
from . import _bridge, _host_ports, _model, _reservations, _rules, _store, _tunnel_plan
from ._bridge import Repair
from ._tunnel_plan import Drift, KernelNetwork

COMPONENT = "flanneld"
SERVICE = f"{COMPONENT}.service"

SETTLE_SECONDS = 1.0
"""A difference counts if it lasts this long. flanneld and the plugins make several changes for one node or pod."""

START_SECONDS = 15.0
"""flanneld is ready before it adds the routes.

A difference counts only if it lasts until flanneld has been ready for this long.
"""

PLUGIN_SECONDS = 5.0
"""How much longer a difference has to last while a plugin connects a pod.

The first pod of a node sets up the bridge.
"""

REPAIR_ROUNDS = 5
"""One repair uncovers the next: a new bridge lacks its address."""

Found = TypeVar("Found", Drift, Repair)


class NodeNetwork:
    """The pod network of this node."""

    def __init__(
        self, subnets: _model.NodeSubnets, flags: dict[str, str], store: _store.KubernetesStore | _store.EtcdStore
    ) -> None:
        self.subnets = subnets
        self.flags = flags
        self.store = store

    @functools.cached_property
    def config(self) -> _model.FlannelConfig | None:
        """The configuration of flannel. None if the store does not answer: what depends on it is not compared then."""
        return self.store.read_config()

    @property
    def _has_forward_rules(self) -> bool:
        return _model.is_true(self.flags.get("iptables-forward-rules", "true"))

    def find_drift(self, *, seconds: float) -> list[Drift]:
        """Return the drift of tunnels and routes. flanneld gets C(seconds) to add missing entries for other nodes."""
        config = self.config
        if config is None or config.backend not in _tunnel_plan.OVERHEAD:
            return []
        initial_state = read_kernel_network()
        sampled_routes = list(
            itertools.islice(find_routes_to_nodes(self.subnets, initial_state), _store.MAX_SAMPLED_NODES)
        )
        # WireGuard has one route for all nodes.
        with_others = len(sampled_routes) < _store.MAX_SAMPLED_NODES and config.backend != "wireguard"

        def read_store() -> _model.Announcements | None:
            return self.store.read_announcements(config, self.subnets, with_others=with_others)

        def compare(state: KernelNetwork, announced: _model.Announcements | None) -> list[Drift]:
            return list(_tunnel_plan.find_drift(config, self.subnets, state, flags=self.flags, announced=announced))

        announced = read_store()
        differences = compare(initial_state, announced)
        # Once flanneld is ready, it adds only the entries for other nodes.
        lacks_entries = any(difference.item for difference in differences)
        timeout = seconds if lacks_entries else SETTLE_SECONDS
        differences = _keep_persistent(differences, lambda: compare(read_kernel_network(), announced), seconds=timeout)
        # Read the store again, because a node may have left or changed meanwhile.
        return _keep_persistent(differences, lambda: compare(read_kernel_network(), read_store()), seconds=0)

    def find_missing_rules(self) -> list[Difference]:
        if self.config is None:
            return []
        texts = _rules.find_missing_flannel_rules(self.config, self.subnets, forwards=self._has_forward_rules)
        return [Difference(text, _effects.NO_OTHER_NETWORKS) for text in texts]

    def plan_repairs(self) -> list[Repair]:
        """Return the repairs for the differences that do not go away by themselves."""
        needed = list(self._find_repairs())
        needed = _keep_persistent(needed, self._find_repairs, seconds=SETTLE_SECONDS)
        if needed and _reservations.find_connecting_sandboxes():
            return _keep_persistent(needed, self._find_repairs, seconds=PLUGIN_SECONDS)
        return needed

    def _find_repairs(self) -> Iterator[Repair]:
        state = read_kernel_network(with_entries=False)
        cni = read_cni()
        if self.config:
            yield from _plan_tunnel_repairs(self.config, self.subnets, state)
            if self.config.nftables and os.path.exists(_model.NFTABLES_SCRIPT):
                for text, effect in _rules.find_missing_script_rules(self.subnets, forwards=self._has_forward_rules):
                    yield Repair(text, _rules.run_script, effect=effect)
        if cni is None:
            return
        reserved = _reservations.read(cni)
        yield from _bridge.plan_repairs(cni, self.subnets, state, reserved)
        yield from self._plan_address_release(cni, state, reserved)
        yield from _host_ports.plan_repairs(cni, self.subnets)

    def _plan_address_release(
        self, cni: _model.CniConfig, state: KernelNetwork, reserved: dict[_reservations.Address, str]
    ) -> Iterator[Repair]:
        in_subnets = {address: owner for address, owner in reserved.items() if self.subnets.contains(address)}
        versions = [address.version for address in in_subnets]
        # On a healthy node each pod has one port, and one address of each version.
        if max(versions.count(4), versions.count(6)) <= len(_bridge.list_ports(cni, state)):
            return
        leaked = _reservations.find_leaked(cni, in_subnets)
        if leaked:
            text, effect = _reservations.describe_leak(cni, self.subnets.gateways, in_subnets, leaked)
            yield Repair(text, functools.partial(_reservations.release, cni, leaked), effect=effect)


def _plan_tunnel_repairs(
    config: _model.FlannelConfig, subnets: _model.NodeSubnets, state: KernelNetwork
) -> Iterator[Repair]:
    wanted_mtus = _tunnel_plan.compute_tunnel_mtus(config, subnets, state)
    has_all_tunnels = len(wanted_mtus) == len(subnets.gateways)
    for name, link in state.links.items():
        if name in wanted_mtus:
            if link.mtu != wanted_mtus[name]:
                subject = f"the interface {name}"
                text, effect = _tunnel_plan.describe_mtu_difference(subject, link.mtu, wanted_mtus[name])
                yield Repair(text, functools.partial(_netlink.set_mtu, link, wanted_mtus[name]), effect=effect)
        elif has_all_tunnels and _model.VXLAN_TUNNEL.fullmatch(name):
            text = f"the interface {name} of a former VNI is left over"
            yield Repair(text, functools.partial(_netlink.delete, link), effect=_effects.HARMLESS)


def _keep_persistent(
    differences: list[Found], compare: Callable[[], Iterable[Found]], *, seconds: float
) -> list[Found]:
    """Repeat a comparison for some seconds, and return those of the differences that it finds every time."""

    def are_gone() -> bool:
        nonlocal differences
        previous = {(difference.text, difference.item) for difference in differences}
        differences = [difference for difference in compare() if (difference.text, difference.item) in previous]
        return not differences

    if differences:
        _host.wait_until(are_gone, timeout=seconds, poll=0.25)
    return differences


def find_routes_to_nodes(subnets: _model.NodeSubnets, state: KernelNetwork) -> Iterator[_netlink.Route]:
    """Yield the IPv4 routes to the pods of other nodes."""
    pod_network = ipaddress.ip_network(subnets.networks[4])
    for route in state.routes:
        destination = route.network.partition("/")[0]
        if route.gateway and ipaddress.ip_address(destination) in pod_network:
            yield route


def read_subnets() -> _model.NodeSubnets | None:
    return _model.NodeSubnets.parse(_files.read_file(_model.SUBNET_FILE))


def read_cni() -> _model.CniConfig | None:
    return _model.CniConfig.parse(_files.read_file(_model.CNI_FILE))


def read_kernel_network(*, with_entries: bool = True) -> KernelNetwork:
    """Read the interfaces, addresses and routes of the host. C(with_entries) adds the neighbour and FDB entries."""
    port = (_files.read_file("/sys/module/vxlan/parameters/udp_port") or b"").strip()
    return KernelNetwork(
        links={link.name: link for link in _netlink.list_links()},
        addresses=_netlink.list_addresses(),
        routes=_netlink.list_routes(),
        neighbours=_netlink.list_neighbours() if with_entries else (),
        forwarding=_netlink.list_forwarding_entries() if with_entries else (),
        vxlan_port=int(port) if port.isdigit() else KernelNetwork.vxlan_port,
    )


def _read_network(pid: int) -> NodeNetwork | None:
    """Return the pod network, with the flags of flanneld if it runs. None if the node has no subnet."""
    subnets = read_subnets()
    if subnets is None:
        return None
    environment = _processes.read_environment(pid)
    command_line = _files.read_file(f"/proc/{pid}/cmdline") or b""
    arguments = command_line.decode("utf-8", "replace").split("\0")[1:-1]
    flags = _model.parse_flags(arguments, environment)
    return NodeNetwork(subnets, flags, _store.open_store(flags, environment))


def describe_drift(pid: int) -> list[Difference]:
    """Describe each thing that is lost or wrong, and that flanneld sets up only at its start."""
    network = _read_network(pid)
    if network is None:
        state = "damaged" if os.path.exists(_model.SUBNET_FILE) else "missing"
        return [Difference(f"{_model.SUBNET_FILE} is {state}", _effects.CUT_OFF)]
    ready_seconds = 0.0
    with contextlib.suppress(OSError):
        ready_seconds = abs(time.time() - os.path.getmtime(_model.SUBNET_FILE))
    timeout = max(SETTLE_SECONDS, START_SECONDS - ready_seconds)
    return _deduplicate([*network.find_drift(seconds=timeout), *network.find_missing_rules()])


def describe_repairs(pid: int) -> list[Difference]:
    """Describe each difference that a restart of flanneld would not correct."""
    network = _read_network(pid)
    if network is None:
        return []
    return _deduplicate(network.plan_repairs())


def find_outdated_pods() -> Iterator[tuple[str, str]]:
    """Yield why pods have to be replaced. The second value is for the name of the pod, which is unknown here."""
    subnets = read_subnets()
    cni = read_cni()
    if subnets is None or cni is None:
        return
    links = {link.name: link for link in _netlink.list_links()}
    reason = _bridge.describe_outdated_pods(cni, subnets, KernelNetwork(links))
    if reason:
        yield reason, ""


def _deduplicate(found: Iterable[Drift | Repair | Difference]) -> list[Difference]:
    return list(dict.fromkeys(Difference(one.text, one.effect) for one in found))


def prepare_start(pid: int) -> None:
    """Delete the tunnels that the next start of flanneld would take over with their faults, or with entries of former nodes."""
    network = _read_network(pid)
    if network is None:
        return
    damaged = {drift.tunnel for drift in network.find_drift(seconds=SETTLE_SECONDS) if drift.tunnel}
    if not damaged:
        return
    # A running flanneld would create them again. It keeps no state, so it can be killed.
    _units.systemctl("stop", "--no-block", SERVICE)
    _host.run(["systemctl", "kill", "--signal=KILL", SERVICE], check=False)
    _units.systemctl("stop", SERVICE)
    for link in _netlink.list_links():
        if link.name in damaged:
            _netlink.delete(link)


def repair(pid: int) -> None:
    """Make all repairs. One may fail because its pod has ended, so only a difference that stays is an error."""
    network = _read_network(pid)
    if network is None:
        return
    errors: list[str] = []
    for _round in range(REPAIR_ROUNDS):
        steps = network.plan_repairs()
        if not steps:
            return
        errors = _apply_repairs(steps)
    remaining = [difference.text for difference in _deduplicate(network.plan_repairs())]
    if not remaining:
        return
    cause = errors[0] if errors else "Other software undoes the repair. Keep it from the interfaces and rules of pods."
    raise _host.HostError(f"The pod network could not be repaired: {'; '.join(remaining)}. {cause}")


def _apply_repairs(steps: Iterable[Repair]) -> list[str]:
    """Try each repair, and return the error messages."""
    messages = []
    for step in steps:
        try:
            step.apply()
        except (_host.HostError, OSError) as error:
            messages.append(str(error))
    return [message for message in messages if message]
