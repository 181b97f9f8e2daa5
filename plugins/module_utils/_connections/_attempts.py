# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: connects to the ports of other hosts, and to their addresses in the pod network.

An attempt that fails is repeated until the time is over. The best outcome counts.
"""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import time
from collections.abc import Collection, Sequence

from .._host import _files, _host, _netlink, _network, _tcp
from .._node_network import _model as _flannel
from .._node_network import _rules
from . import _model, _observe, _probe_pod
from ._model import Attempts, PodAttempt, Target

ATTEMPT_SECONDS = 3.5
"""The kernel repeats a SYN after 1 s and after 3 s."""
MIN_ATTEMPTS = 2
PAUSE_SECONDS = 1.0
GATEWAY_SECONDS = 5.0

CLOSED_PORT = 9
"""If a firewall keeps pods from kubelet, the refusal of this port still shows that packets travel both ways."""

WIREGUARD_PORTS = {"flannel-wg": ("listenport", 51820), "flannel-wg-v6": ("listenportv6", 51821)}
"""The option of flannel_backend with the port of each tunnel, and its default."""


def connect(
    ports: Sequence[Target], pods: Sequence[Target], *, cni_directories: Sequence[str], seconds: float
) -> Attempts:
    """Try all targets. With C(cni_directories), those in the pod network are tried from a pod."""
    port_outcomes = _repeat(ports, deadline=time.monotonic() + seconds, in_pod_network=False)

    deadline = time.monotonic() + seconds
    # flanneld is ready before it has added the routes. Without one, packets would leave through the default gateway.
    _host.wait_until(lambda: all(_find_links(pods)), timeout=seconds, poll=PAUSE_SECONDS / 4)
    attempts = None
    pod_problem = ""
    if pods and cni_directories:
        try:
            with _probe_pod.create(cni_directories) as namespace:
                attempts = _connect_from_pod(namespace, pods, deadline=deadline)
        except _host.HostError as error:
            pod_problem = str(error)
    if attempts is None:
        attempts = _explain(pods, _repeat(pods, deadline=deadline, in_pod_network=True))
    return {"ports": port_outcomes, "pods": attempts, "pod_problem": pod_problem}


def _connect_from_pod(namespace: str, targets: Sequence[Target], *, deadline: float) -> list[PodAttempt]:
    try_all = functools.partial(_repeat, targets, deadline=deadline, in_pod_network=True)
    attempts = _explain(targets, _network.call_in_namespace(namespace, try_all))

    # If only the host has got an answer, the network may have begun to work after the last attempt of the pod.
    silent = [index for index, attempt in enumerate(attempts) if attempt["outcome"] == _tcp.SILENT]
    late = [index for index in silent if attempts[index]["from_host"] != _tcp.SILENT]
    if late:
        try_late = functools.partial(_try_once, [targets[index] for index in late], further_ports=[CLOSED_PORT])
        for index, outcome in zip(late, _network.call_in_namespace(namespace, try_late)):
            attempts[index]["outcome"] = outcome
    return attempts


def _repeat(targets: Sequence[Target], *, deadline: float, in_pod_network: bool) -> list[str]:
    final_outcomes = (_tcp.OPEN, _tcp.REFUSED) if in_pod_network else (_tcp.OPEN,)
    outcomes = [_tcp.SILENT] * len(targets)
    pending = list(range(len(targets)))
    attempts = 0
    while pending and (attempts < MIN_ATTEMPTS or time.monotonic() < deadline):
        if attempts:
            time.sleep(PAUSE_SECONDS)
        attempts += 1
        latest = _try_once([targets[index] for index in pending], further_ports=[CLOSED_PORT] if in_pod_network else [])
        for index, outcome in zip(pending, latest):
            outcomes[index] = _tcp.choose_best([outcomes[index], outcome])
        pending = [index for index in pending if outcomes[index] not in final_outcomes]
    return outcomes


def _try_once(targets: Sequence[Target], *, further_ports: Collection[int]) -> list[str]:
    endpoints = [(target["address"], target["port"]) for target in targets]
    outcomes = _tcp.try_endpoints(endpoints, timeout=ATTEMPT_SECONDS, large=True)
    for port in further_ports:
        silent = [endpoint for endpoint in endpoints if outcomes[endpoint] == _tcp.SILENT]
        addresses = [address for address, _port in silent]
        unresponsive = _network.find_unresponsive(addresses, port=port, timeout=ATTEMPT_SECONDS)
        answering = [endpoint for endpoint in silent if endpoint[0] not in unresponsive]
        # The network may have begun to work between the two attempts.
        outcomes.update(_tcp.try_endpoints(answering, timeout=ATTEMPT_SECONDS, large=True))
        for endpoint in answering:
            outcomes[endpoint] = _tcp.choose_best([outcomes[endpoint], _tcp.REFUSED])
    return [outcomes[endpoint] for endpoint in endpoints]


def _find_links(targets: Sequence[Target]) -> list[_netlink.Link | None]:
    """Return the interface of the route to each target. Routes that are wider than the pod network do not count."""
    subnets = _observe.read_subnets()
    if subnets is None:
        return [None] * len(targets)
    links = {link.number: link for link in _netlink.list_links()}
    pod_networks = {version: ipaddress.ip_network(network) for version, network in subnets.networks.items()}
    routes = {ipaddress.ip_network(route.network): route.link for route in _netlink.list_routes()}
    found = []
    for target in targets:
        network = ipaddress.ip_network(target["address"])
        pod_network = pod_networks.get(network.version, network)
        while network not in routes and network.prefixlen > pod_network.prefixlen:
            network = network.supernet()
        found.append(links.get(routes.get(network, 0)))
    return found


def _explain(targets: Sequence[Target], outcomes: Sequence[str]) -> list[PodAttempt]:
    """Add the route of each target, and try the failed ones from the host, whose packets are not forwarded."""
    failed = [target for target, outcome in zip(targets, outcomes) if outcome != _tcp.OPEN]
    failed_addresses = [target["address"] for target in failed]
    from_host = dict(zip(failed_addresses, _try_once(failed, further_ports=[CLOSED_PORT])))
    versions = set(map(_flannel.get_ip_version, failed_addresses))
    drop_policies = {version: _rules.find_hidden_drop_policy(version) for version in versions}
    attempts: list[PodAttempt] = []
    for target, outcome, link in zip(targets, outcomes, _find_links(targets)):
        route, port = _describe_route(link)
        attempts.append(
            {
                "outcome": outcome,
                "from_host": from_host.get(target["address"], outcome),
                "route": route,
                "port": port,
                "drop_policy": drop_policies.get(_flannel.get_ip_version(target["address"]), ""),
            }
        )
    return attempts


def _describe_route(link: _netlink.Link | None) -> tuple[str, int]:
    """Return the kind and the UDP port of a tunnel."""
    if link is None:
        return _model.NO_ROUTE, 0
    if not link.name.startswith("flannel"):
        return _model.DIRECT, 0
    if link.name in WIREGUARD_PORTS:
        option, default = WIREGUARD_PORTS[link.name]
        content = _files.read_file(_flannel.NODE_SETTINGS) or _files.read_file(_flannel.ETCD_COPY)
        config = _flannel.FlannelConfig.parse(content)
        return "wireguard", config.get_number(option, default) if config else default
    return link.kind, link.vxlan.port if link.vxlan else 0


def create_bridge(cni_directories: Sequence[str]) -> None:
    """Have the CNI plugins set up the bridge. Without a tunnel, a node has no other address in the pod network."""
    # L(connect) reports the problem.
    with contextlib.suppress(_host.HostError), _probe_pod.create(cni_directories):
        # The kernel checks a new IPv6 address only while the bridge has a port.
        _host.wait_until(_observe.has_gateways, timeout=GATEWAY_SECONDS)
