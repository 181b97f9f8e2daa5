# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: warns of settings that an adoption from kubeadm has left behind."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._addons._model import EXCLUDE_FROM_LOAD_BALANCERS
from ....module_utils._host_observation import Observation
from ....module_utils._problem import WARNING, Finding
from ..._settings._versions import _versions
from .._observation_options import is_adopted
from ._model import PreflightFacts

SURVEYED_PACKAGES = ("containerd", "coredns", "etcd")
"""In format 4, adopt_survey wrote their versions into cluster_versions."""


def check_pinned_versions(facts: PreflightFacts) -> Iterator[Finding]:
    """Name the versions that an upgrade of an adopted cluster leaves behind."""
    if not facts.upgrades or not any(map(is_adopted, facts.observations.values())):
        return
    versions = facts.topology["versions"]
    named = {_versions.KUBERNETES: versions[_versions.KUBERNETES]}
    unpinned = _versions.choose(named=named, recorded=versions, renewed=SURVEYED_PACKAGES)
    for package in SURVEYED_PACKAGES:
        if package in facts.topology["named_versions"] and unpinned[package] != versions[package]:
            yield Finding(
                WARNING,
                f"{package} stays at {versions[package]}, because cluster_versions names it. "
                f"If adopt_survey has written that line, delete it, and upgrade installs {unpinned[package]}.",
            )


def check_announcing_nodes(facts: PreflightFacts) -> Iterator[Finding]:
    """Warn if MetalLB may announce from no node. kubeadm excludes its masters, also if they are the only nodes."""
    hosts = [name for name, host in facts.topology["hosts"].items() if "load_balancer_addresses" in host["kinds"]]
    if hosts and not facts.topology["pools"] and all(_is_excluded(facts.observations.get(name, {})) for name in hosts):
        yield Finding(
            WARNING,
            f"MetalLB announces no address, because all its nodes have the label {EXCLUDE_FROM_LOAD_BALANCERS}. "
            f"Remove it: kubectl label nodes --all {EXCLUDE_FROM_LOAD_BALANCERS}-",
        )


def _is_excluded(observation: Observation) -> bool:
    node = observation.get("node")
    return node is not None and EXCLUDE_FROM_LOAD_BALANCERS in (node["metadata"]["labels"] or {})
