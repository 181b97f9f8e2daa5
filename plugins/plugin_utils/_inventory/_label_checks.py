# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the labels and taints that an inventory gives to nodes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import (
    label_key_problem,
    label_value_problem,
    taint_problem,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory

# kubelet sets these labels of its node, and sets them back if somebody changes them.
OF_KUBELET = (
    "kubernetes.io/arch",
    "kubernetes.io/hostname",
    "kubernetes.io/os",
    "beta.kubernetes.io/arch",
    "beta.kubernetes.io/os",
)

# kubelet does not start with a label of these domains in its flags, except for those below. node_labels are set through
# the API.
RESERVED_DOMAINS = ("kubernetes.io", "k8s.io")
ALLOWED_DOMAINS = ("kubelet.kubernetes.io", "node.kubernetes.io")
ALLOWED_LABELS = ("topology.kubernetes.io/zone", "topology.kubernetes.io/region", *OF_KUBELET)
ALLOWED_OLD_LABELS = (
    "beta.kubernetes.io/instance-type",
    "failure-domain.beta.kubernetes.io/zone",
    "failure-domain.beta.kubernetes.io/region",
)


def problems(inventory: Inventory) -> Iterator[Problem]:
    """Report labels and taints that Kubernetes would refuse."""
    for host in inventory.hosts:
        for what in _check_host(inventory, host):
            yield Problem(hosts=(host,), what=what, remedy="Correct it; it becomes a property of the Kubernetes node")


def _check_host(inventory: Inventory, host: str) -> Iterator[str]:
    for name in ("node_zone", "node_region"):
        value = inventory.of(host, name, "")
        if reason := label_value_problem(value):
            yield f"{name} {show(value)} {reason}"
    labels = inventory.of(host, "node_labels", {})
    taints = inventory.of(host, "node_taints", [])
    yield from reasons(labels, taints, prefix="node_")


def reasons(labels: Mapping[str, Any], taints: Sequence[str], *, prefix: str) -> Iterator[str]:
    """Yield what is wrong with the labels and taints of a node. C(prefix) starts the names of their variables."""
    for key, value in labels.items():
        reason = "belongs to kubelet, which sets it itself" if key in OF_KUBELET else label_key_problem(key)
        if reason:
            yield f"the key {show(key)} in {prefix}labels {reason}"
        if not isinstance(value, str):
            yield f"the value {show(value)} of {show(key)} in {prefix}labels is no text: quote it"
        elif reason := label_value_problem(value):
            yield f"the value {show(value)} of {show(key)} in {prefix}labels {reason}"
    for taint in taints:
        if reason := taint_problem(taint):
            yield f"{show(taint)} in {prefix}taints {reason}"


def kubelet_may_set(key: str) -> bool:
    """Return whether kubelet starts with this label in its flag C(--node-labels)."""
    domain = key.rpartition("/")[0]

    def is_below(domains: Sequence[str]) -> bool:
        return any(domain == parent or domain.endswith(f".{parent}") for parent in domains)

    if key in ALLOWED_LABELS or key in ALLOWED_OLD_LABELS:
        return True
    return is_below(ALLOWED_DOMAINS) or not is_below(RESERVED_DOMAINS)
