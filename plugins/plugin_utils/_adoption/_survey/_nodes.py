# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over the Node of a host, and the settings of its system."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Host,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import scalar
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _topology,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._system_checks import SUPPORTED_GLIBC
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

# What the role node sets. A test compares them.
LIMITS = {"fs.inotify.max_user_instances": 8192, "fs.inotify.max_user_watches": 524288}
LOCATION = {"topology.kubernetes.io/zone": "node_zone", "topology.kubernetes.io/region": "node_region"}
_PASSING_TAINT = re.compile(r"node\.(cloudprovider\.)?kubernetes\.io/.*|.*agent-not-ready|.*ClusterAutoscaler|weave\.works/kured.*")
_OWN_LABEL = re.compile(r"[^/]+|node-role\.kubernetes\.io/(?!control-plane$).+")
"""Labels with another domain may belong to a controller. They stay on the Node."""


def node(cluster: Cluster, host: Host) -> Iterator[Finding]:
    if not host.node["ready"]:
        yield Refuse("The Node is NotReady", "Repair it, or remove it from the cluster")
    yield Carry("node_address", host.address)
    if cluster.pods[1:] and (ipv6 := [address for address in host.node["addresses"] if ":" in address]):
        yield Carry("node_address_ipv6", ipv6[0])
    for key, value in host.node["labels"].items():
        if key in LOCATION:
            yield Carry(LOCATION[key], value)
        elif _OWN_LABEL.fullmatch(key):
            yield Carry("node_labels", {key: value})
    lasting = [taint for taint in host.node["taints"] if not _PASSING_TAINT.fullmatch(taint["key"])]
    taints = [f"{taint['key']}={taint.get('value', '')}".removesuffix("=") + f":{taint['effect']}" for taint in lasting]
    if own := [taint for taint in taints if host.is_worker or taint != _topology.CONTROL_PLANE_TAINT]:
        yield Carry("node_taints", own)
    if host.name != host.given:
        yield Differ(f"The host {show(host.given)} has the name of its Node in the new inventory.")


def system(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    found = host.answer["system"]
    if found["has_swap"] or scalar(host.kubelet_setting("fail-swap-on", "failSwapOn")) == "false":
        yield Carry("node_keep_swap", value=True)
    if found["unloadable"]:
        yield Carry("node_modules", [name for name in _expressions.known().default("node_modules") if name not in found["unloadable"]])
    for name, value in found["limits"].items():
        if value > LIMITS[name]:
            yield Carry("node_sysctls", {name: value})
    if found["glibc"] and tuple(map(int, found["glibc"].split(".")[:2])) < SUPPORTED_GLIBC:
        yield Carry("container_runtime_static", value=True)


def units(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    for name, replaced in (("kubelet", r"PATH|KUBELET_\w*ARGS"), ("containerd", r"PATH|(?i:(https?|no)_proxy)")):
        unit = host.answer[name] or {}
        if unit.get("is_outdated"):
            yield Refuse(f"The configuration of {name} has changed since its start, so it may run with other settings", f"Restart {name}")
        for variable in unit.get("lost_environment", ()):
            if not re.fullmatch(replaced, variable):
                yield Refuse(
                    f"{name} has the environment variable {show(variable)}, which its new unit would lack",
                    "Set it with Environment in a drop-in that has no ExecStart, or remove it",
                )
