# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps two clusters from sharing CAs by accident, or deleting each other's backups."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import urllib.parse
from collections.abc import Mapping
from typing import Any, Optional

from ....module_utils._host_observation import Observation
from ..._common import _ansible, _git, _local
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._common._formats import _x509
from . import _authority, _kubeconfig, _owner


def identify_cluster(variables: Mapping[str, Any]) -> Optional[_owner.DirectoryOwner]:
    """Return the cluster of a run, or None if a task runs without a topology."""
    topology = _cluster_topology.find_topology(variables)
    if not topology:
        return None
    hosts = {name: _ansible.get_raw_variables(variables["hostvars"], name) for name in _list_control_hosts(topology)}
    if not hosts:
        return None
    first_host = next(iter(hosts.values()))
    inventory_file = first_host.get("inventory_file")
    machines = {}
    for name, host_variables in hosts.items():
        address = str(topology["hosts"][name]["address"])
        machines[address] = str(host_variables.get("ansible_host") or name)
    inventory = os.path.realpath(inventory_file) if inventory_file else ""
    return _owner.DirectoryOwner(str(topology["name"]), inventory, machines)


def check_authorities(
    store: _authority.AuthorityStore,
    variables: Mapping[str, Any],
    observed: Mapping[str, Observation],
    *,
    kubeconfig: str = "",
) -> list[str]:
    """Fail if the CAs belong to another cluster, unless this one uses them already.

    Return a warning if both may use them.

    Args:
        store: the CAs.
        variables: variables of the task.
        observed: the observation of each host.
        kubeconfig: path of the kubeconfig of the administrator. It tells whose CAs they are if the directory has no
            record yet.
    """
    if not store.exists("kubernetes"):
        return []
    evidence_path = store.path(_owner.FILE)
    last_owner = next(iter(_read_owners(store.directory)), None)
    if last_owner is None and kubeconfig:
        evidence_path = kubeconfig
        last_owner = _read_kubeconfig_owner(kubeconfig, store)
    if last_owner is None:
        return []
    cluster = identify_cluster(variables)
    if cluster is None or cluster.shares_a_machine(last_owner):
        return []
    if cluster.is_same(last_owner) or _is_in_use(store, _cluster_topology.get_topology(variables), observed):
        return [
            f"The CAs in {store.directory} were last used by {last_owner}. "
            "If that cluster still runs, each of the two accepts the certificates of the other. Then give this one "
            "its own copy of the directory, and run the playbook rotate_all for it."
        ]
    raise _authority.AuthorityError(
        f"Nothing was changed. The CAs in {store.directory} belong to {last_owner}, but this run is for {cluster}. "
        "With the same CAs, the administrators and hosts of each cluster could access the other. "
        "Give this inventory a directory of its own, without a copy of pki, snapshots and admin.kubeconfig. If it "
        f"is the same cluster on other hosts, delete {evidence_path} and the old kubeconfig of the administrator, "
        "and run again."
    )


def claim_authorities(store: _authority.AuthorityStore, variables: Mapping[str, Any]) -> None:
    """Record that the CAs belong to the cluster of this run."""
    cluster = identify_cluster(variables)
    if cluster:
        _write_owners(store.directory, [cluster])


def claim_backups(directory: str, variables: Mapping[str, Any], *, apply: bool) -> list[str]:
    """Record that this cluster saves backups in a directory.

    Return a warning if another one does too. Then no backup may be deleted.
    """
    cluster = identify_cluster(variables)
    if cluster is None:
        return []
    others = [owner for owner in _read_owners(directory) if not cluster.is_same(owner)]
    if apply:
        _local.make_private_directory(directory)
        _git.ignore(directory, _owner.FILE)
        footprint = _build_footprint(_cluster_topology.get_topology(variables))
        _write_owners(directory, [*others, dataclasses.replace(cluster, footprint=footprint)])
    if not others:
        return []
    return [
        f"No old backup is deleted in {directory}, because {others[0]} has saved backups there too. "
        f"Give each cluster a directory of its own. Then delete {os.path.join(directory, _owner.FILE)}."
    ]


def find_other_owner(directory: str, variables: Mapping[str, Any]) -> Optional[_owner.DirectoryOwner]:
    """Return the cluster whose backups a directory has, unless this one saves there too."""
    cluster = identify_cluster(variables)
    owners = _read_owners(directory)
    if cluster is None or any(map(cluster.is_same, owners)):
        return None
    return next(iter(owners), None)


def _build_footprint(topology: Topology) -> _owner.Footprint:
    addresses = set()
    for host in topology["hosts"].values():
        addresses.update([host["address"], host.get("address_ipv6"), host.get("outside")])
    if api := topology.get("api"):
        addresses.update([api["virtual_address"], urllib.parse.urlsplit(api["endpoint"]).hostname or ""])
    remote = topology.get("remote") or {}
    return _owner.Footprint(tuple(sorted(str(text) for text in addresses if text)), str(remote.get("path", "")))


def _list_control_hosts(topology: Topology) -> list[str]:
    masters = topology.get("masters") or ()
    members = topology.get("etcd") or ()
    return list(dict.fromkeys([*masters, *members]))


def _is_in_use(store: _authority.AuthorityStore, topology: Topology, observed: Mapping[str, Observation]) -> bool:
    """Return whether a master or a member has a certificate of these CAs.

    A worker proves nothing: it may come from the other cluster.
    """
    known_cas = store.read_known("kubernetes") + store.read_known("etcd")
    for name in _list_control_hosts(topology):
        certificates = observed.get(name, {}).get("certificates") or {}
        for certificate in certificates.values():
            content = _x509.read_content(certificate.get("pem") or "", known_cas)
            if content and content.issuer:
                return True
    return False


def _read_kubeconfig_owner(path: str, store: _authority.AuthorityStore) -> Optional[_owner.DirectoryOwner]:
    """Return the cluster in a kubeconfig, if one of these CAs has signed its certificate."""
    try:
        kubeconfig, content = _kubeconfig.read(_local.read(path), store.read_known("kubernetes"))
    except _kubeconfig.KubeconfigError:
        return None
    addresses = [urllib.parse.urlsplit(server).hostname or "" for server in kubeconfig.servers]
    return _owner.DirectoryOwner(kubeconfig.cluster, "", dict.fromkeys(addresses, "")) if content.issuer else None


def _read_owners(directory: str) -> list[_owner.DirectoryOwner]:
    return _owner.parse(_local.read(os.path.join(directory, _owner.FILE)) or b"")


def _write_owners(directory: str, owners: list[_owner.DirectoryOwner]) -> None:
    # A read-only directory has to keep working.
    with contextlib.suppress(_local.LocalError):
        if _read_owners(directory) != owners:
            _local.write_private(os.path.join(directory, _owner.FILE), _owner.render(owners))
