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

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import address_problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _expulsion,
    _replacement,
    _scale,
    _versions,
)

GROUPS = ("masters", "workers", "etcd", "etcd_spares")
# Groups that the playbook remove creates: hosts to remove completely, and hosts to remove only from etcd.
LEAVING, LEAVING_ETCD = "leaving", "leaving_etcd"

KUBERNETES = "kubernetes"  # the default store of the subnets of nodes; the other one is etcd
NONE = "none"


@dataclasses.dataclass(frozen=True)
class Inventory:
    """The content of the inventory.

    Attributes:
        groups: the hosts of each group.
        variables: for each host, the variables of the collection, already checked.
        connections: C(ansible_host) of each host.
        defaults: defaults of the variables that must be the same for the whole cluster.
        host_defaults: defaults of the other variables.
        replacements: members of etcd that were replaced by spares.
        expulsions: expelled hosts, which API servers refuse.
        found_addresses: addresses that runs have found on hosts, because the inventory does not have them.
        image_digests: the digests of images in the checksum file, by package and version.
        scale: what the cluster has been laid out for so far.
        dns_port: the port of the pods of CoreDNS.
        is_new: whether the cluster has no keys yet.
        asks_for_iptables: whether a setting of another installer asks for this mode of kube-proxy.
        choice: the versions of the packages, also of those that the inventory does not name.
    """

    groups: Mapping[str, Sequence[str]]
    variables: Mapping[str, Mapping[str, Any]]
    connections: Mapping[str, str]
    defaults: Mapping[str, Any]
    replacements: Sequence[_replacement.Replacement] = ()
    expulsions: Sequence[_expulsion.Expulsion] = ()
    host_defaults: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    found_addresses: Mapping[str, str] = dataclasses.field(default_factory=dict)
    image_digests: Mapping[tuple[str, str], str] = dataclasses.field(default_factory=dict)
    scale: _scale.Scale = dataclasses.field(default_factory=_scale.Scale)
    dns_port: int = _scale.FORMER_DNS_PORT
    is_new: bool = False
    asks_for_iptables: bool = False
    choice: _versions.Choice = dataclasses.field(default_factory=_versions.Choice)

    def group(self, name: str) -> list[str]:
        return sorted(set(self.groups.get(name, ())))

    def staying(self, name: str) -> list[str]:
        """The hosts of a group, without those that are being removed from the cluster."""
        leaving = set(self.group(LEAVING))
        return [host for host in self.group(name) if host not in leaving]

    @functools.cached_property
    def masters(self) -> list[str]:
        return self.staying("masters")

    @functools.cached_property
    def workers(self) -> list[str]:
        return self.staying("workers")

    @functools.cached_property
    def _workers(self) -> frozenset[str]:
        return frozenset(self.workers)

    def is_worker(self, host: str) -> bool:
        return host in self._workers

    @functools.cached_property
    def nodes(self) -> list[str]:
        return sorted({*self.masters, *self.workers})

    @functools.cached_property
    def named_members(self) -> list[str]:
        """Members of etcd by the groups, without replacements. If there is no group etcd, the masters are the members."""
        return self.group("etcd") or self.group("masters")

    @functools.cached_property
    def _effective(self) -> _replacement.Effective:
        return _replacement.effective(
            members=self.named_members, spares=self.group("etcd_spares"), replacements=self.replacements
        )

    @functools.cached_property
    def etcd_replaced(self) -> Mapping[str, str]:
        """For each replaced member, the spare that replaced it."""
        return self._effective.replaced

    @functools.cached_property
    def members(self) -> list[str]:
        """Members of etcd after all replacements, including those that are being removed."""
        return list(self._effective.members)

    @functools.cached_property
    def etcd(self) -> list[str]:
        leaving = {*self.group(LEAVING), *self.group(LEAVING_ETCD)}
        return [host for host in self.members if host not in leaving]

    @functools.cached_property
    def etcd_spares(self) -> list[str]:
        return [host for host in self._effective.spares if host not in self.group(LEAVING)]

    @functools.cached_property
    def hosts(self) -> list[str]:
        gone = set(self.etcd_replaced).difference(self.masters, self.workers, self.etcd)
        return sorted({host for name in GROUPS for host in self.staying(name)} - gone)

    @functools.cached_property
    def leaving(self) -> dict[str, tuple[str, ...]]:
        """For each host that is being removed, the kinds that it loses."""
        was = {"etcd": self.members, "master": self.group("masters"), "worker": self.group("workers")}
        found = {host: tuple(kind for kind, hosts in was.items() if host in hosts) for host in self.group(LEAVING)}
        return {**{host: ("etcd",) for host in self.group(LEAVING_ETCD) if host in self.members}, **found}

    @functools.cached_property
    def versions(self) -> dict[str, Any]:
        """cluster_versions without the v that the tags of most projects begin with, and the versions that the cluster keeps."""
        kept = {package: version for package, version in self.choice.chosen.items() if package != _versions.KUBERNETES}
        given = {**kept, **self.setting("cluster_versions")}.items()
        return {
            package: re.sub(r"^v(?=[0-9])", "", version) if isinstance(version, str) else version
            for package, version in given
        }

    def of(self, host: str, name: str, default: Any) -> Any:
        """Value of a variable for a host."""
        value = self.variables.get(host, {}).get(name)
        return default if value is None else value

    def flags(self, host: str, name: str) -> dict[str, Any]:
        """The flags of a program of Kubernetes in this variable, by the names that the program reads."""
        return _go_flags.normalize(self.of(host, name, {}))

    def option(self, host: str, name: str) -> Any:
        """Value of a variable for a host, or the default of its role."""
        return self.of(host, name, self.host_defaults.get(name))

    def connection(self, host: str) -> str:
        """Name or address at which the control node reaches a host."""
        return self.connections.get(host) or host

    def address(self, host: str) -> str:
        """Address at which other hosts reach this one: node_address, the one that a run has found, or ansible_host. Empty if it is not known yet."""
        connection = "" if address_problem(self.connection(host)) else self.connection(host)
        return str(self.of(host, "node_address", "") or self.found_addresses.get(host) or connection)

    def values(self, name: str, hosts: Optional[Iterable[str]] = None) -> dict[str, list[str]]:
        """All values of a variable, as JSON, each with its hosts. Without C(hosts) it looks at all hosts."""
        found: dict[str, list[str]] = {}
        # Thousands of hosts share the value of their group.
        texts: dict[int, str] = {}
        for host in self.hosts if hosts is None else hosts:
            value = self.of(host, name, self.defaults.get(name))
            if id(value) not in texts:
                texts[id(value)] = json.dumps(value, sort_keys=True, default=str)
            found.setdefault(texts[id(value)], []).append(host)
        return found

    def setting(self, name: str) -> Any:
        """Value of a variable that must be the same everywhere. If it is not, the most common value."""
        found = self.values(name)
        if not found:
            return self.defaults[name]
        return json.loads(max(found, key=lambda value: len(found[value])))
