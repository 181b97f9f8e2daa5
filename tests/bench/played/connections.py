"""How a played host answers the module connection_probe.

Its state may have C(blocks): the ports at which nothing arrives from other hosts. C(VXLAN) cuts off its pods.
"""

from __future__ import annotations

import ipaddress
import json

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._tcp import OPEN, SILENT
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import NODE_SETTINGS
from tests.bench.played.machine import Machine

VXLAN = 8472
COMPONENTS = {
    2379: "etcd",
    2380: "etcd",
    2382: "etcd-events",
    2383: "etcd-events",
    6443: "kube-apiserver",
    10250: "kubelet",
}
FIRST_ADDRESS = ipaddress.ip_address("198.18.0.0")


def take_step(host: Machine, given: dict) -> dict:
    if given["step"] == "connect":
        return _connect(host, given)
    if given.get("unchecked") is not None:
        host.state["unchecked"] = given["unchecked"]
    listeners = given.get("listen") or host.state.pop("listeners", [])
    if given.get("listen"):
        host.state["listeners"] = listeners
    host.save()
    return {
        "is_running": host.runs("etcd") or host.runs("kubelet"),
        "ports": [port for port in given["ports"] if port in listeners or host.runs(COMPONENTS.get(port, ""))],
        "runs_flannel": host.runs("flanneld"),
        "has_stopped_firewall": False,
        "pod_addresses": [
            str(network[_get_number(host) % network.num_addresses]) for network in _list_pod_networks(host)
        ],
    }


def _list_pod_networks(host: Machine) -> list:
    """Only a node with the default store knows them."""
    config = json.loads(host.state["contents"].get(NODE_SETTINGS, "{}")) if host.runs("flanneld") else {}
    return [ipaddress.ip_network(config[key]) for key in ("Network", "IPv6Network") if key in config]


def _get_number(host: Machine) -> int:
    return int(ipaddress.ip_address(host.state["address"])) % 2**16


def _connect(host: Machine, given: dict) -> dict:
    ports = [_try(target["port"], host.at(f"{target['address']}:0")) for target in given["targets"]]
    pods = []
    for target in given["pod_targets"]:
        number = int(ipaddress.ip_address(target["address"])) % 2**16
        outcome = _try(VXLAN, host, host.at(f"{FIRST_ADDRESS + number}:0"))
        pods.append({"outcome": outcome, "from_host": outcome, "route": "vxlan", "port": VXLAN, "drop_policy": ""})
    return {"ports": ports, "pods": pods, "pod_problem": ""}


def _try(port: int, *receivers: Machine | None) -> str:
    states = [receiver.state for receiver in receivers if receiver]
    return SILENT if any(state.get("dead") or port in state.get("blocks", ()) for state in states) else OPEN
