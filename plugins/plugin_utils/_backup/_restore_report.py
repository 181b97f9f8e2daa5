# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says what a restore changes in a snapshot, and why it cannot restore one."""

from __future__ import annotations

import collections
import ipaddress
from collections.abc import Collection, Iterator, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import (
    _encryption,
    _keys,
    _restore_plan,
    _snapshot,
)

SHOWN = 5
OWN_SUBNETS = ("allocate-node-cidrs", "cidr-allocator-type")
"""With these flags of the controller manager, the subnets of Nodes may be outside the pod network."""


def steps(plan: _restore_plan.Plan, search: _keys.Search) -> Iterator[str]:
    """A sentence for each way in which the restored data differs from the snapshot."""
    if plan.encrypted:
        places = "".join(
            f" The key {show_name(name)} of the snapshot is in {place}." for name, place in search.places.items()
        )
        yield f"The run encrypts {_count(plan.encrypted)} with the current key.{places}"
    if plan.outdated:
        yield f"These objects contain a CA or token that the cluster has dropped. They get the current one, or stay deleted: {_names(plan.outdated)}."
    if plan.renewed:
        yield f"These Secrets get a new token, because a dropped key signed the old one. Update the clients that use them: {_names(plan.renewed)}."
    for name, paths in plan.unreadable.items():
        yield f"LOST FOR GOOD, because the key {show_name(name)} is lost: {_by_resource(paths)}. The cluster will not have {_names(paths)}."


def missing_keys(unreadable: Mapping[str, Sequence[str]], search: _keys.Search, *, lost: Collection[str]) -> str:
    """Why values cannot be decrypted, and the ways out. Empty if the user has given up all of these keys."""
    if unreadable.keys() <= set(lost):
        return ""
    lines = ["API servers could not read these values of the snapshot, because no key that was found decrypts them:"]
    lines += [
        f"- key {show_name(name)}: {_by_resource(paths)}, such as {_names(paths[:1])}"
        for name, paths in unreadable.items()
    ]
    if search.searched:
        more = f" and {len(search.searched) - SHOWN} more archives" if len(search.searched) > SHOWN else ""
        lines.append(f"Searched: {', '.join(search.searched[:SHOWN])}{more}.")
    lines += search.problems[:SHOWN]
    if providers := sorted({need.provider for need in search.missing} - {_encryption.SECRETBOX}):
        lines.append(
            f"The provider {', '.join(providers)} is not that of the collection. Set the flag encryption-provider-config as it was then."
        )
    names = ",".join(map(show_name, unreadable))
    lines += [
        "Put a key archive (*.pki.vault) from that time or later beside the snapshot, and set its pki_archive_passphrase. Or choose another snapshot.",
        f"If the keys are lost for good, nobody can read these values. To restore everything else, add -e restore_lost_keys={names}",
    ]
    return "\n".join(lines)


def other_networks(
    plan: _restore_plan.Plan,
    *,
    pods: Sequence[str],
    services: Sequence[str],
    api_flags: Collection[str],
    controller_flags: Collection[str],
) -> str:
    """Why the addresses in the snapshot do not fit the networks of the inventory. Empty if they do, or if the snapshot does not tell."""
    reasons = []
    then, now = set(plan.service_networks), set(map(ipaddress.ip_network, services))
    # The flag may add an IPv6 network to that of the inventory.
    if then and not (now <= then if "service-cluster-ip-range" in api_flags else now == then):
        reasons.append(
            f"Its service network is {', '.join(map(str, plan.service_networks))}, but the inventory has {', '.join(services)}."
        )
    if plan.node_subnets and not any(flag in controller_flags for flag in OWN_SUBNETS):
        for network in map(ipaddress.ip_network, pods):
            # A snapshot has only the subnets, not their network. One Node with a wrong subnet must not prevent a restore.
            if not any(subnet.network_address in network for subnet in plan.node_subnets):
                subnets = ", ".join(map(str, plan.node_subnets[:SHOWN]))
                reasons.append(
                    f"Its Nodes have pod subnets such as {subnets}, but the inventory has the pod network {network}."
                )
    if not reasons:
        return ""
    return (
        f"The snapshot is from a cluster with other networks, so pods and Services would not work. {' '.join(reasons)} Choose another snapshot, "
        "or set cluster_pod_network, cluster_service_network and their IPv6 variables as they were then. If the hosts run with the new networks, "
        "run reset before the restore."
    )


def _count(values: int) -> str:
    return f"{values} value{'s' * (values != 1)}"


def _names(paths: Sequence[str]) -> str:
    return show_hosts((path.removeprefix("/registry/") for path in paths), most=2 * SHOWN)


def _by_resource(paths: Sequence[str]) -> str:
    counts = collections.Counter(_snapshot.Value(path, b"").resource for path in paths)
    return ", ".join(f"{count} of {show_name(resource)}" for resource, count in sorted(counts.items()))
