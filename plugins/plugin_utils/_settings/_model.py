# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the inventory as data."""

from __future__ import annotations

import dataclasses
import functools
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from ...module_utils import _go_flags
from ...module_utils._names import check_host_address
from ._hosts import _expulsion, _replacement
from ._sizes import _initial_defaults
from ._versions import _trial, _versions

ProblemTexts = Iterable[tuple[str, str]]
"""What is wrong, and what to do. The caller makes a Problem of each pair, because it knows the hosts."""

GROUPS = ("masters", "workers", "etcd", "etcd_spares")
# Groups that the playbook remove creates: hosts to remove completely, and hosts to remove only from etcd.
LEAVING = "leaving"
LEAVING_ETCD = "leaving_etcd"

KUBERNETES = "kubernetes"  # the default store of the subnets of nodes; the other one is etcd
NONE = "none"


@dataclasses.dataclass(frozen=True)
class Inventory:
    """The groups and checked variables of an inventory, with what earlier runs have recorded.

    Attributes:
        groups: the hosts of each group.
        variables: for each host, the variables of the collection, already checked.
        connections: C(ansible_host) of each host.
        defaults: defaults of the variables that must be the same for the whole cluster.
        host_defaults: defaults of the other variables.
        role_flags: the flags that the roles set in every cluster, by the variable that is merged over them.
        replacements: members of etcd that were replaced by spares.
        expulsions: expelled hosts, which API servers refuse.
        maintenance: since when each host is out for maintenance.
        found_addresses: addresses that runs have found on hosts, because the inventory does not have them.
        image_digests: the digests of images in the checksum file, by package and version.
        scale: what the cluster has been laid out for so far.
        dns_port: the port of the pods of CoreDNS.
        is_new: whether the cluster has no keys yet.
        asks_for_iptables: whether a setting of another installer asks for this mode of kube-proxy.
        choice: the versions of the packages, also of those that the inventory does not name.
        trial: the trial of the next minor version.
        unanswered: for each host, the variables that describe its machine, and for which the inventory has no value.
    """

    groups: Mapping[str, Sequence[str]]
    variables: Mapping[str, Mapping[str, Any]]
    connections: Mapping[str, str]
    defaults: Mapping[str, Any]
    replacements: Sequence[_replacement.Replacement] = ()
    expulsions: Sequence[_expulsion.Expulsion] = ()
    host_defaults: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    role_flags: Mapping[str, frozenset[str]] = dataclasses.field(default_factory=dict)
    maintenance: Mapping[str, str] = dataclasses.field(default_factory=dict)
    found_addresses: Mapping[str, str] = dataclasses.field(default_factory=dict)
    image_digests: Mapping[tuple[str, str], str] = dataclasses.field(default_factory=dict)
    scale: _initial_defaults.InitialDefaults = dataclasses.field(default_factory=_initial_defaults.InitialDefaults)
    dns_port: int = _initial_defaults.FORMER_DNS_PORT
    is_new: bool = False
    asks_for_iptables: bool = False
    choice: _versions.VersionChoice = dataclasses.field(default_factory=_versions.VersionChoice)
    trial: _trial.Trial = dataclasses.field(default_factory=_trial.Trial)
    unanswered: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)

    def group(self, name: str) -> list[str]:
        """Return the sorted hosts of a group."""
        return sorted(set(self.groups.get(name, ())))

    def _list_remaining(self, name: str) -> list[str]:
        """Return the hosts of a group, without those that are being removed from the cluster."""
        leaving = set(self.group(LEAVING))
        return [host for host in self.group(name) if host not in leaving]

    @functools.cached_property
    def masters(self) -> list[str]:
        return self._list_remaining("masters")

    @functools.cached_property
    def workers(self) -> list[str]:
        return self._list_remaining("workers")

    @functools.cached_property
    def _worker_set(self) -> frozenset[str]:
        return frozenset(self.workers)

    def is_worker(self, host: str) -> bool:
        return host in self._worker_set

    @functools.cached_property
    def nodes(self) -> list[str]:
        return sorted({*self.masters, *self.workers})

    @functools.cached_property
    def named_members(self) -> list[str]:
        """Members of etcd by the groups, without replacements.

        If there is no group etcd, the masters are the members.
        """
        return self.group("etcd") or self.group("masters")

    @functools.cached_property
    def _etcd_membership(self) -> _replacement.EtcdMembership:
        return _replacement.apply_replacements(
            members=self.named_members, spares=self.group("etcd_spares"), replacements=self.replacements
        )

    @functools.cached_property
    def etcd_replaced(self) -> Mapping[str, str]:
        """For each replaced member, the spare that replaced it."""
        return self._etcd_membership.replaced

    @functools.cached_property
    def members(self) -> list[str]:
        """Members of etcd after all replacements, including those that are being removed."""
        return list(self._etcd_membership.members)

    @functools.cached_property
    def etcd(self) -> list[str]:
        """Members of etcd after all replacements and removals."""
        leaving = {*self.group(LEAVING), *self.group(LEAVING_ETCD)}
        return [host for host in self.members if host not in leaving]

    @functools.cached_property
    def etcd_spares(self) -> list[str]:
        return [host for host in self._etcd_membership.spares if host not in self.group(LEAVING)]

    @functools.cached_property
    def hosts(self) -> list[str]:
        """All hosts of the cluster, without those that are being removed or that spares have replaced."""
        hosts: set[str] = set()
        for name in GROUPS:
            hosts.update(self._list_remaining(name))
        replaced = set(self.etcd_replaced).difference(self.masters, self.workers, self.etcd)
        return sorted(hosts - replaced)

    @functools.cached_property
    def leaving(self) -> dict[str, tuple[str, ...]]:
        """For each host that is being removed, the kinds that it loses."""
        hosts_by_kind = {"etcd": self.members, "master": self.group("masters"), "worker": self.group("workers")}
        lost_kinds: dict[str, tuple[str, ...]] = {}
        for host in self.group(LEAVING_ETCD):
            if host in self.members:
                lost_kinds[host] = ("etcd",)
        for host in self.group(LEAVING):
            lost_kinds[host] = tuple(kind for kind, hosts in hosts_by_kind.items() if host in hosts)
        return lost_kinds

    @functools.cached_property
    def versions(self) -> dict[str, Any]:
        """The versions that the cluster keeps, overridden by cluster_versions. None has a leading v."""
        versions = dict(self.choice.chosen)
        versions.pop(_versions.KUBERNETES, None)
        versions.update(self.get_setting("cluster_versions"))
        for package, version in versions.items():
            if isinstance(version, str):
                versions[package] = re.sub(r"^v(?=[0-9])", "", version)
        return versions

    def get_variable(self, host: str, name: str, default: Any) -> Any:
        """Return the value of a variable for a host, or C(default) if it is not set."""
        value = self.variables.get(host, {}).get(name)
        return default if value is None else value

    def get_flags(self, host: str, name: str) -> dict[str, Any]:
        """Return the flags of a program of Kubernetes in this variable, by the names that the program reads."""
        return _go_flags.normalize(self.get_variable(host, name, {}))

    def get_option(self, host: str, name: str) -> Any:
        """Return the value of a variable for a host, or the default of its role."""
        return self.get_variable(host, name, self.host_defaults.get(name))

    def get_connection(self, host: str) -> str:
        """Return the name or address at which the control node reaches a host."""
        return self.connections.get(host) or host

    def get_address(self, host: str) -> str:
        """Return the address at which other hosts reach this one; empty if it is not known yet.

        It is node_address, the one that a run has detected, or ansible_host.
        """
        connection = "" if check_host_address(self.get_connection(host)) else self.get_connection(host)
        return str(self.get_variable(host, "node_address", "") or self.found_addresses.get(host) or connection)

    def values(self, name: str, hosts: Optional[Iterable[str]] = None) -> dict[str, list[str]]:
        """Group hosts by their value of a variable, as JSON. Without C(hosts), group all hosts."""
        hosts_by_value: dict[str, list[str]] = {}
        # Thousands of hosts share the value of their group.
        json_by_id: dict[int, str] = {}
        if hosts is None:
            hosts = self.hosts
        for host in hosts:
            value = self.get_variable(host, name, self.defaults.get(name))
            if id(value) not in json_by_id:
                json_by_id[id(value)] = json.dumps(value, sort_keys=True, default=str)
            hosts_by_value.setdefault(json_by_id[id(value)], []).append(host)
        return hosts_by_value

    def get_setting(self, name: str) -> Any:
        """Return the value of a cluster-wide variable. If the hosts differ, return the most common value."""
        if not self.hosts:
            return self.defaults[name]
        if name not in self._settings_as_json:
            hosts_by_value = self.values(name)
            self._settings_as_json[name] = max(hosts_by_value, key=lambda value: len(hosts_by_value[value]))
        return json.loads(self._settings_as_json[name])

    @functools.cached_property
    def _settings_as_json(self) -> dict[str, str]:
        """The results of L(get_setting). Rules ask for a setting once for each host, and each answer reads all hosts."""
        return {}
