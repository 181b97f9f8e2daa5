# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says what a restore changes in a snapshot, and why it cannot restore one."""

from __future__ import annotations

import collections
import ipaddress
from collections.abc import Collection, Iterator, Mapping, Sequence

from ....module_utils import _version
from ....module_utils._problem import show_hosts, show_name
from . import _encryption, _keys, _restore_plan, _snapshot

MAX_SHOWN = 5
SUBNET_FLAGS = ("allocate-node-cidrs", "cidr-allocator-type")
"""With these flags of the controller manager, the subnets of Nodes may be outside the pod network."""


def describe_changes(plan: _restore_plan.RestorePlan, search: _keys.KeySearch) -> Iterator[str]:
    """Yield a sentence for each way in which the restored data differs from the snapshot."""
    if plan.encrypted:
        noun = "value" if plan.encrypted == 1 else "values"
        sentence = f"The run encrypts {plan.encrypted} {noun} with the current key."
        for name, source in search.found_in.items():
            sentence += f" The key {show_name(name)} of the snapshot is in {source}."
        yield sentence
    if plan.outdated:
        yield (
            "These objects contain a CA or token that the cluster has dropped. "
            f"They get the current one, or stay deleted: {_format_paths(plan.outdated)}."
        )
    if plan.renewed:
        yield (
            "These Secrets get a new token, because a dropped key signed the old one. "
            f"Update the clients that use them: {_format_paths(plan.renewed)}."
        )
    for name, paths in plan.without_key.items():
        yield (
            f"LOST FOR GOOD, because no key {show_name(name)} decrypts them: {_format_resource_counts(paths)}. "
            f"The cluster will not have {_format_paths(paths)}."
        )
    damaged = plan.list_damaged()
    if damaged:
        yield f"LEFT OUT, because they are damaged. Create them again: {_format_paths(damaged, most=len(damaged))}."


def describe_newer_version(plan: _restore_plan.RestorePlan, *, kubernetes: str) -> str:
    """Warn of a snapshot from a later minor version. Return an empty string if no Node shows one.

    A kubelet is never newer than the API servers. But each node reports its own version, so this is no proof.
    """
    wanted = _version.parse(kubernetes)
    newer = {
        name: version
        for name, version in plan.kubelet_versions.items()
        if (version.major, version.minor) > (wanted.major, wanted.minor)
    }
    if not newer:
        return ""
    return (
        f"The snapshot is from a NEWER KUBERNETES: it has kubelet {max(newer.values()).minor_version} on "
        f"{show_hosts(newer)}, but a restore would start {kubernetes}. Older API servers drop the fields that they do "
        "not know, and may fail to read objects."
    )


def explain_damage(paths: Sequence[str]) -> str:
    """Name the damaged objects, and say what the user can do. Return an empty string if there are none."""
    if not paths:
        return ""
    return (
        f"These objects are damaged, so API servers could not read them: {_format_paths(paths)}. "
        "No key is missing for them. The checksum of the snapshot is right, so etcd had them like this.\n"
        "If the cluster still has them, delete each with 'etcdctl del /registry/NAME', because kubectl cannot. "
        "Then create them again, and run backup. An older snapshot may have them intact.\n"
        "To restore everything else, run restore with -e restore_skip_damaged=true"
    )


def explain_missing_keys(
    unreadable: Mapping[str, Sequence[str]], search: _keys.KeySearch, *, lost: Collection[str]
) -> str:
    """Explain why values cannot be decrypted, and what the user can do.

    Return an empty string if the user has declared all of these keys as lost.
    """
    if set(unreadable).issubset(lost):
        return ""

    lines = ["API servers could not read these values of the snapshot, because no key that was found decrypts them:"]
    for name, paths in unreadable.items():
        lines.append(f"- key {show_name(name)}: {_format_resource_counts(paths)}, such as {_format_paths(paths[:1])}")
    if search.searched:
        sources = ", ".join(search.searched[:MAX_SHOWN])
        if len(search.searched) > MAX_SHOWN:
            sources += f" and {len(search.searched) - MAX_SHOWN} more archives"
        lines.append(f"Searched: {sources}.")
    lines.extend(search.problems[:MAX_SHOWN])

    other_providers = sorted({key.provider for key in search.missing} - {_encryption.SECRETBOX})
    if other_providers:
        lines.append(
            f"The provider {', '.join(other_providers)} is not that of the collection. "
            "Set the flag encryption-provider-config as it was then."
        )
    lines.append(
        "Put a key archive (*.pki.vault) from that time or later beside the snapshot, "
        "and set its pki_archive_passphrase. Or choose another snapshot."
    )
    names = ",".join(show_name(name) for name in unreadable)
    or_damaged = ", or the objects are damaged" if search.unproved else ""
    lines.append(
        f"If the keys are lost for good{or_damaged}, nobody can read these values. "
        f"To restore everything else, run restore with -e restore_lost_keys={names}"
    )
    return "\n".join(lines)


def explain_network_mismatch(
    plan: _restore_plan.RestorePlan,
    *,
    pods: Sequence[str],
    services: Sequence[str],
    api_flags: Collection[str],
    controller_flags: Collection[str],
) -> str:
    """Explain why the addresses in the snapshot do not fit the networks of the inventory.

    Return an empty string if they fit, or if the snapshot does not tell.
    """
    reasons = _compare_service_networks(plan, services, api_flags)
    if not any(flag in controller_flags for flag in SUBNET_FLAGS):
        reasons += _compare_pod_networks(plan, pods)
    if not reasons:
        return ""
    return (
        "The snapshot is from a cluster with other networks, so pods and Services would not work. "
        f"{' '.join(reasons)} Choose another snapshot, or set cluster_pod_network, "
        "cluster_service_network and their IPv6 variables as they were then. "
        "If the hosts run with the new networks, run reset before the restore."
    )


def _compare_service_networks(
    plan: _restore_plan.RestorePlan, services: Sequence[str], api_flags: Collection[str]
) -> list[str]:
    in_snapshot = set(plan.service_networks)
    in_inventory = {ipaddress.ip_network(network) for network in services}
    if not in_snapshot or in_inventory == in_snapshot:
        return []
    # The flag may add an IPv6 network to that of the inventory.
    if "service-cluster-ip-range" in api_flags and in_inventory.issubset(in_snapshot):
        return []
    networks = ", ".join(str(network) for network in plan.service_networks)
    return [f"Its service network is {networks}, but the inventory has {', '.join(services)}."]


def _compare_pod_networks(plan: _restore_plan.RestorePlan, pods: Sequence[str]) -> list[str]:
    if not plan.node_subnets:
        return []
    reasons = []
    for cidr in pods:
        network = ipaddress.ip_network(cidr)
        # A snapshot has only the subnets, not their network. One Node with a wrong subnet must not prevent a restore.
        if not any(subnet.network_address in network for subnet in plan.node_subnets):
            subnets = ", ".join(str(subnet) for subnet in plan.node_subnets[:MAX_SHOWN])
            reasons.append(
                f"Its Nodes have pod subnets such as {subnets}, but the inventory has the pod network {network}."
            )
    return reasons


def _format_paths(paths: Sequence[str], *, most: int = 2 * MAX_SHOWN) -> str:
    names = [path.removeprefix("/registry/") for path in paths]
    return show_hosts(names, most=most)


def _format_resource_counts(paths: Sequence[str]) -> str:
    counts = collections.Counter(_snapshot.StoredValue(path, b"").resource for path in paths)
    return ", ".join(f"{count} of {show_name(resource)}" for resource, count in sorted(counts.items()))
