# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the labels and taints that an inventory gives to nodes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._names import check_label_key, check_label_value, check_taint
from ....module_utils._problem import Problem, show
from .._model import Inventory

# kubelet sets these labels of its node, and sets them back if somebody changes them.
KUBELET_LABELS = (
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
ALLOWED_LABELS = ("topology.kubernetes.io/zone", "topology.kubernetes.io/region", *KUBELET_LABELS)
ALLOWED_OLD_LABELS = (
    "beta.kubernetes.io/instance-type",
    "failure-domain.beta.kubernetes.io/zone",
    "failure-domain.beta.kubernetes.io/region",
)


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Report labels and taints that Kubernetes would refuse."""
    for host in inventory.hosts:
        for what in _check_host(inventory, host):
            yield Problem(hosts=(host,), what=what, remedy="Correct it; it becomes a property of the Kubernetes node")


def _check_host(inventory: Inventory, host: str) -> Iterator[str]:
    for name in ("node_zone", "node_region"):
        value = inventory.get_variable(host, name, "")
        if reason := check_label_value(value):
            yield f"{name} {show(value)} {reason}"
    labels = inventory.get_variable(host, "node_labels", {})
    taints = inventory.get_variable(host, "node_taints", [])
    yield from check_labels_and_taints(labels, taints, prefix="node_")


def check_labels_and_taints(labels: Mapping[str, Any], taints: Sequence[str], *, prefix: str) -> Iterator[str]:
    """Yield what is wrong with the labels and taints of a node. C(prefix) starts the names of their variables."""
    for key, value in labels.items():
        reason = "belongs to kubelet, which sets it itself" if key in KUBELET_LABELS else check_label_key(key)
        if reason:
            yield f"the key {show(key)} in {prefix}labels {reason}"
        if not isinstance(value, str):
            yield f"the value {show(value)} of {show(key)} in {prefix}labels is not a string: quote it"
        elif reason := check_label_value(value):
            yield f"the value {show(value)} of {show(key)} in {prefix}labels {reason}"
    for taint in taints:
        if reason := check_taint(taint):
            yield f"{show(taint)} in {prefix}taints {reason}"


def is_allowed_in_kubelet_flag(key: str) -> bool:
    """Return whether kubelet starts with this label in its flag C(--node-labels)."""
    domain = key.rpartition("/")[0]

    def is_below(domains: Sequence[str]) -> bool:
        return any(domain == parent or domain.endswith(f".{parent}") for parent in domains)

    if key in ALLOWED_LABELS or key in ALLOWED_OLD_LABELS:
        return True
    return is_below(ALLOWED_DOMAINS) or not is_below(RESERVED_DOMAINS)
