# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the cluster that a survey has found, and what follows from it."""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import API_SERVER, CONTROLLERS

CONTROL_PLANE = "node-role.kubernetes.io/control-plane"


@dataclasses.dataclass(frozen=True)
class Carry:
    """A variable that keeps a behaviour of the cluster. Mappings for the same variable add up."""

    variable: str
    value: Any


@dataclasses.dataclass(frozen=True)
class Need:
    """A variable that the user has to set, because its value is secret."""

    variable: str
    why: str


@dataclasses.dataclass(frozen=True)
class Differ:
    """Something that the adoption changes."""

    what: str


@dataclasses.dataclass(frozen=True)
class Refuse:
    """Something that prevents the adoption."""

    what: str
    remedy: str


Finding = Carry | Need | Differ | Refuse


@dataclasses.dataclass(frozen=True)
class Host:
    """A node of the cluster.

    Attributes:
        name: its name in the proposed inventory.
        given: its name in the inventory of this run.
        answer: what the module kubeadm_info has returned.
        node: what the API says about its Node.
    """

    name: str
    given: str
    answer: Mapping[str, Any]
    node: Mapping[str, Any]

    @property
    def address(self) -> str:
        return str(self.node["addresses"][0])

    @property
    def is_master(self) -> bool:
        return bool(self.answer["pods"])

    @property
    def is_worker(self) -> bool:
        return not self.is_master or not any((one["key"], one["effect"]) == (CONTROL_PLANE, "NoSchedule") for one in self.node["taints"])

    def flag(self, pod: str, name: str, default: str = "") -> str:
        return str(self.answer["pods"][pod]["flags"].get(name, [default])[-1])

    def file(self, pod: str, flag: str) -> Any:
        """The content of the file that a flag names; None without the flag."""
        return self.answer["pods"][pod]["files"].get(flag)

    def kubelet_setting(self, flag: str, key: str, default: Any = None) -> Any:
        """A flag wins over the configuration file."""
        kubelet = self.answer["kubelet"]
        return kubelet["flags"].get(flag, [kubelet["config"].get(key, default)])[-1]


@dataclasses.dataclass(frozen=True)
class Cluster:
    """All nodes, and the variables of the collection that the inventory of this run has."""

    hosts: Sequence[Host]
    given: Mapping[str, Any]

    @functools.cached_property
    def masters(self) -> list[Host]:
        return [host for host in self.hosts if host.is_master]

    @property
    def api(self) -> Any:
        return self.masters[0].answer["api"]

    @property
    def domain(self) -> str:
        return str(self.masters[0].kubelet_setting("cluster-domain", "clusterDomain", ""))

    @property
    def pods(self) -> list[str]:
        return [network for network in self.masters[0].flag(CONTROLLERS, "cluster-cidr").split(",") if network]

    @property
    def services(self) -> list[str]:
        return self.masters[0].flag(API_SERVER, "service-cluster-ip-range").split(",")

    @property
    def groups(self) -> dict[str, list[str]]:
        return {"masters": [host.name for host in self.masters], "workers": [host.name for host in self.hosts if host.is_worker]}


@dataclasses.dataclass
class Proposal:
    """The result of a survey.

    Attributes:
        cluster: None if the hosts are no kubeadm cluster that can be described.
        variables: those of each host, by its proposed name.
        notes: all other findings, each with its hosts. Those of the whole cluster have none.
    """

    cluster: Cluster | None = None
    variables: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)
    notes: dict[Need | Differ | Refuse, list[str]] = dataclasses.field(default_factory=dict)

    def note(self, finding: Need | Differ | Refuse, *hosts: str) -> None:
        known = self.notes.setdefault(finding, [])
        known += [host for host in hosts if host not in known]

    @property
    def is_refused(self) -> bool:
        return any(isinstance(finding, Refuse) for finding in self.notes)
