# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a check of the preflight gets, and what it yields."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._host_observation import Observation
from ....module_utils._problem import Finding, strip_unprintable
from ..._common import _command
from ..._common._facts._cluster_topology import Host, Topology


@dataclasses.dataclass(frozen=True)
class VersionChange:
    """What a run knows if a host runs another version than the wanted one.

    Attributes:
        observations: those of all hosts of the cluster that the run has observed.
        cluster: the result of the module cluster_info; empty if it did not run.
        etcd: the result of the module etcd_info; empty if it did not run.
        minor: whether the playbook may change a minor version.
    """

    observations: Mapping[str, Observation]
    cluster: Mapping[str, Any]
    etcd: Mapping[str, Any]
    minor: bool


@dataclasses.dataclass(frozen=True)
class CommandLine:
    """What a suggested command takes over from that of the run. Values of extra variables may be secret."""

    commands: _command.Commands = dataclasses.field(default_factory=_command.Commands)
    limit: str = ""
    variable_names: Collection[str] = ()


@dataclasses.dataclass(frozen=True)
class PreflightFacts:
    """The input of all checks of the preflight.

    Attributes:
        topology: the cluster that the inventory describes.
        observations: those of the hosts of the play.
        flannel_network: the wanted configuration of flannel.
        trusts_network: whether the inventory allows plain text between public addresses.
        restores: whether the run restores a snapshot.
        applies_inventory: whether the playbook is site or upgrade, whose success says that the hosts run as the
            inventory has it.
        upgrades: whether it is the playbook upgrade.
        version_change: None if all hosts run the wanted versions.
        witnesses: the files with fixed settings of each master that the run has asked, also outside its limit.
        witness_components: the components of these masters.
        in_maintenance: the hosts that the run leaves alone, each with the time since when it is out.
        brings_back: the host whose maintenance the run ends.
        nodes_to_configure: the nodes that get the settings of the inventory.
        rebuilds_runtime: those of them whose container runtime starts again without data.
        keep_versions: the running hosts that the run may change, but not to other versions.
        pool_nodes: likewise the nodes of pools, among others of the module nodes_info.
        command_line: that of the run.
    """

    topology: Topology
    observations: Mapping[str, Observation]
    flannel_network: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    restores: bool = False
    version_change: VersionChange | None = None
    applies_inventory: bool = False
    upgrades: bool = False
    witnesses: Mapping[str, Mapping[str, str]] = dataclasses.field(default_factory=dict)
    witness_components: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    in_maintenance: Mapping[str, str] = dataclasses.field(default_factory=dict)
    brings_back: str = ""
    nodes_to_configure: Sequence[str] = ()
    rebuilds_runtime: Sequence[str] = ()
    keep_versions: Sequence[str] = ()
    pool_nodes: Sequence[Mapping[str, Any]] = ()
    command_line: CommandLine = CommandLine()
    trusts_network: bool = False

    def list_hosts_with(self, component: str) -> tuple[str, ...]:
        """Return the observed hosts and the witnesses that have a component."""
        hosts = {name for name, components in self.witness_components.items() if component in components}
        hosts.update(name for name, observed in self.observations.items() if component in observed["components"])
        return tuple(sorted(hosts))


Check = Callable[[PreflightFacts], Iterable[Finding]]

HostCheck = Callable[[PreflightFacts, Host, Observation], Iterable[Finding]]
"""Checks one host. L(combine_host_checks) makes a check of the cluster from it."""


def combine_host_checks(*checks: HostCheck) -> Check:
    """Yield a check that runs these for each observed host, and names the host in their findings."""

    def check_hosts(facts: PreflightFacts) -> Iterator[Finding]:
        for name, observation in facts.observations.items():
            host = facts.topology["hosts"][name]
            for check in checks:
                for finding in check(facts, host, observation):
                    # The texts quote what the host has returned.
                    yield Finding(finding.severity, strip_unprintable(finding.what), hosts=(name,))

    return check_hosts
