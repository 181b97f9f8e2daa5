# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the cluster that a survey has found, and the survey's findings about it."""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Mapping, Sequence
from typing import Any

from .....module_utils._adoption._survey_model import API_SERVER, CONTROLLERS
from .....module_utils._problem import Problem

CONTROL_PLANE_ROLE = "node-role.kubernetes.io/control-plane"

Flags = Mapping[str, Sequence[str]]
"""All values of each flag of a command line, by the name of the flag without its dashes."""


@dataclasses.dataclass(frozen=True)
class ImportedSetting:
    """An inventory variable that keeps a behaviour of the cluster. Several mappings for one variable are merged."""

    variable: str
    value: Any


@dataclasses.dataclass(frozen=True)
class ManualSetting:
    """A variable that the user has to add to the inventory, because its value may be secret."""

    variable: str
    reason: str


@dataclasses.dataclass(frozen=True)
class Difference:
    """Something that will be different after the adoption."""

    what: str


Note = ManualSetting | Difference | Problem
"""A Problem is a setting of the cluster that prevents the adoption."""
SurveyResult = ImportedSetting | Note


@dataclasses.dataclass(frozen=True)
class KubeadmHost:
    """A node of the cluster.

    Attributes:
        name: its name in the proposed inventory.
        original_name: its name in the inventory of this run.
        answer: what the module kubeadm_info has returned.
        node: what the API says about its Node.
    """

    name: str
    original_name: str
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
        """A master without the control-plane taint is a worker too."""
        if not self.is_master:
            return True
        taints = ((taint["key"], taint["effect"]) for taint in self.node["taints"])
        return (CONTROL_PLANE_ROLE, "NoSchedule") not in taints

    def get_flags(self, pod: str) -> Flags:
        """Return all flags of a static pod."""
        return self.answer["pods"][pod]["flags"]

    def get_flag(self, pod: str, name: str, default: str = "") -> str:
        """Return a flag of a static pod. If the flag is repeated, its last value counts."""
        return str(self.get_flags(pod).get(name, [default])[-1])

    def get_file(self, pod: str, flag: str) -> Any:
        """Return the parsed file that a flag of a static pod names, or None without the flag."""
        return self.answer["pods"][pod]["files"].get(flag)

    def get_kubelet_flag(self, name: str, default: Any) -> Any:
        return self.answer["kubelet"]["flags"].get(name, [default])[-1]

    def get_kubelet_setting(self, flag: str, key: str, default: Any = None) -> Any:
        """Return a setting that kubelet accepts both as a flag and in its configuration file. The flag wins."""
        configured = self.answer["kubelet"]["config"].get(key, default)
        return self.get_kubelet_flag(flag, configured)


@dataclasses.dataclass(frozen=True)
class KubeadmCluster:
    """The surveyed cluster. Its first master speaks for the settings that all masters share.

    Attributes:
        hosts: all nodes, sorted by name.
        user_choices: the variables of the collection that the survey keeps from the inventory of this run.
    """

    hosts: Sequence[KubeadmHost]
    user_choices: Mapping[str, Any]

    @functools.cached_property
    def masters(self) -> list[KubeadmHost]:
        return [host for host in self.hosts if host.is_master]

    @property
    def api(self) -> Any:
        """What the first master has read from the Kubernetes API."""
        return self.masters[0].answer["api"]

    @property
    def domain(self) -> str:
        return str(self.masters[0].get_kubelet_setting("cluster-domain", "clusterDomain", ""))

    @property
    def pod_networks(self) -> list[str]:
        networks = self.masters[0].get_flag(CONTROLLERS, "cluster-cidr").split(",")
        return [network for network in networks if network]

    @property
    def service_networks(self) -> list[str]:
        return self.masters[0].get_flag(API_SERVER, "service-cluster-ip-range").split(",")

    @property
    def groups(self) -> dict[str, list[str]]:
        return {
            "masters": [host.name for host in self.masters],
            "workers": [host.name for host in self.hosts if host.is_worker],
        }


@dataclasses.dataclass
class Proposal:
    """The result of a survey.

    Attributes:
        cluster: None if the hosts are not a kubeadm cluster that can be described.
        variables: the imported settings of each host, by its proposed name.
        notes: all other findings, each with its hosts. Those of the whole cluster have no hosts.
    """

    cluster: KubeadmCluster | None = None
    variables: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)
    notes: dict[Note, list[str]] = dataclasses.field(default_factory=dict)

    def add_note(self, note: Note, *hosts: str) -> None:
        noted_hosts = self.notes.setdefault(note, [])
        new_hosts = [host for host in hosts if host not in noted_hosts]
        noted_hosts.extend(new_hosts)

    def add_setting(self, setting: ImportedSetting, *hosts: str) -> None:
        """Set a variable for these hosts, or for all hosts if none is named."""
        for host in hosts or self.variables:
            variables = self.variables[host]
            if isinstance(setting.value, Mapping):
                variables[setting.variable] = {**variables.get(setting.variable, {}), **setting.value}
            else:
                variables[setting.variable] = setting.value

    @property
    def is_refused(self) -> bool:
        return any(isinstance(note, Problem) for note in self.notes)
