# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps two clusters from sharing CAs by accident, and from deleting the backups of each other."""

from __future__ import annotations

import contextlib
import os
import urllib.parse
from collections.abc import Mapping
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _kubeconfig, _owner, _x509


def this_cluster(variables: Mapping[str, Any]) -> Optional[_owner.Owner]:
    """The cluster of a run. None if a task runs without a topology."""
    if not (topology := _cluster_topology.find(variables)):
        return None
    hosts = {name: _ansible.raw_variables(variables["hostvars"], name) for name in _control_hosts(topology)}
    if not hosts:
        return None
    source = next(iter(hosts.values())).get("inventory_file")
    machines = {
        str(topology["hosts"][name]["address"]): str(own.get("ansible_host") or name) for name, own in hosts.items()
    }
    return _owner.Owner(str(topology["name"]), os.path.realpath(source) if source else "", machines)


def check_authorities(
    store: _authority.AuthorityStore,
    variables: Mapping[str, Any],
    observed: Mapping[str, Observation],
    *,
    kubeconfig: str = "",
) -> list[str]:
    """Fail if the CAs belong to another cluster, unless this one uses them already. Return a warning if both may use them.

    Args:
        store: the CAs.
        variables: variables of the task.
        observed: the observation of each host.
        kubeconfig: path of the kubeconfig of the administrator. It tells whose CAs they are if the folder has no record yet.
    """
    if not store.exists("kubernetes"):
        return []
    evidence = store.path(_owner.FILE)
    former = next(iter(_read(store.directory)), None)
    if former is None and kubeconfig:
        evidence, former = kubeconfig, _of_kubeconfig(kubeconfig, store)
    own = this_cluster(variables) if former else None
    if former is None or own is None or own.shares_a_machine(former):
        return []
    if own.is_same(former) or _is_in_use(store, _cluster_topology.of(variables), observed):
        return [
            f"The CAs in {store.directory} were last used by {former}. If that cluster still runs, each of the two accepts the certificates of the "
            "other. Then give this one its own copy of the directory, and run the playbooks rotate_ca and rotate_keys for it."
        ]
    raise _authority.AuthorityError(
        f"Nothing was changed. The CAs in {store.directory} belong to {former}, but this run is for {own}. With the same CAs, the administrators "
        "and hosts of each cluster could enter the other. Give this inventory a directory of its own, without a copy of pki, snapshots and "
        f"admin.kubeconfig. If it is the same cluster on other hosts, delete {evidence} and the old kubeconfig of the administrator, and run again."
    )


def claim_authorities(store: _authority.AuthorityStore, variables: Mapping[str, Any]) -> None:
    """Record that the CAs belong to the cluster of this run."""
    if own := this_cluster(variables):
        _write(store.directory, [own])


def claim_backups(folder: str, variables: Mapping[str, Any], *, apply: bool) -> list[str]:
    """Record that this cluster saves backups in a folder. Return a warning if another one does too. Then no backup may be deleted."""
    own = this_cluster(variables)
    if own is None:
        return []
    others = [one for one in _read(folder) if not own.is_same(one)]
    if apply:
        _local.make_private_directory(folder)
        _write(folder, [*others, own])
    if not others:
        return []
    return [
        f"No old backup is deleted in {folder}, because {others[0]} has saved backups there too. Give each cluster a directory of its own. Then "
        f"delete {os.path.join(folder, _owner.FILE)}."
    ]


def _control_hosts(topology: Topology) -> list[str]:
    return list(dict.fromkeys([*(topology.get("masters") or ()), *(topology.get("etcd") or ())]))


def _is_in_use(store: _authority.AuthorityStore, topology: Topology, observed: Mapping[str, Observation]) -> bool:
    """Whether a master or a member has a certificate of these CAs. A worker proves nothing: it may come from the other cluster."""
    entries = [
        entry
        for name in _control_hosts(topology)
        for entry in (observed.get(name, {}).get("certificates") or {}).values()
    ]
    known = [*store.known("kubernetes"), *store.known("etcd")]
    contents = (_x509.read_content(entry.get("pem") or "", known) for entry in entries)
    return any(content and content.issuer for content in contents)


def _of_kubeconfig(path: str, store: _authority.AuthorityStore) -> Optional[_owner.Owner]:
    try:
        there, content = _kubeconfig.read(_local.read(path), store.known("kubernetes"))
    except _kubeconfig.UnusableError:
        return None
    addresses = [urllib.parse.urlsplit(server).hostname or "" for server in there.servers]
    return _owner.Owner(there.cluster, "", dict.fromkeys(addresses, "")) if content.issuer else None


def _read(folder: str) -> list[_owner.Owner]:
    return _owner.parse(_local.read(os.path.join(folder, _owner.FILE)) or b"")


def _write(folder: str, owners: list[_owner.Owner]) -> None:
    # A read-only folder has to keep working.
    with contextlib.suppress(_local.LocalError):
        if _read(folder) != owners:
            _local.write_private(os.path.join(folder, _owner.FILE), _owner.render(owners))
