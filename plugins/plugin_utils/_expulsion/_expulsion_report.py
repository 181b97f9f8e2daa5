# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells the user what to do after hosts were expelled."""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._exposure import ExposedSecrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._expulsion import FILE


def to_rotate(kinds: Collection[str], exposed: ExposedSecrets) -> list[str]:
    """Keys and Secrets to rotate because hosts of these kinds had them, and what each gives access to until then."""
    lines = []
    if "master" in kinds:
        lines += [
            "the key that signs tokens (pki/service_account): it makes tokens of any service account",
            "the keys that encrypt Secrets (pki/encryption): they open all Secrets in an etcd snapshot",
            "the authorities kubernetes and front_proxy: certificates of the control plane open the API and every kubelet, and cannot be refused",
        ]
    if "master" in kinds or "etcd" in kinds:
        return [
            *lines,
            "the authority etcd: its client certificates read and write everything in etcd, and cannot be refused",
            "all Secrets of the cluster",
        ]
    if "pool" in kinds:
        lines.append(
            "the token of its pool, with which other machines can join: raise its token_version, and run the playbooks site and user_data"
        )
    if exposed.secrets:
        lines += [
            f"these Secrets, which its pods could read: {', '.join(exposed.secrets)}",
            "tokens in Secrets of the type kubernetes.io/service-account-token: each is valid until its Secret is deleted",
        ]
    return lines


def credentials(kinds: Collection[str], *, has_pools: bool) -> list[str]:
    """Credentials of the inventory that hosts of these kinds could read. The files of all pools are open to every kubelet."""
    is_node = not {"node", "master", "worker", "pool"}.isdisjoint(kinds)
    reads_pools = has_pools and (is_node or "etcd" in kinds)
    return [
        *(["log_shipper_headers", "log_shipper_tls"] if reads_pools or "node_logs" in kinds else []),
        *(["container_runtime_registries", "container_runtime_proxy"] if reads_pools or is_node else []),
        *(["artifacts_mirror"] if reads_pools else []),
    ]


def report(
    hosts: Collection[str],
    *,
    kinds: Collection[str],
    exposed: ExposedSecrets,
    unreachable_masters: Collection[str],
    has_pools: bool = False,
) -> list[str]:
    """Instructions for the user after hosts were expelled.

    Args:
        hosts: names of the expelled hosts.
        kinds: their kinds, such as C(master) or C(worker). A node of a pool has the kind C(pool).
        exposed: what their pods could read.
        unreachable_masters: masters that did not answer, so that their API servers do not refuse the hosts yet.
        has_pools: whether the cluster has pools.
    """
    names, rotate = ", ".join(hosts), to_rotate(kinds, exposed)
    lines = [
        f"Switch off {names}, and do not use the disks again. If you cannot switch off a host, block it in the network.",
        f"The API servers refuse {names} until all certificates have expired. {FILE} beside the inventory says so: keep that file with the inventory.",
    ]
    if unreachable_masters:
        lines.append(
            f"{', '.join(unreachable_masters)} did not answer, so the API server there still lets {names} in. Run the playbook site as soon as it is back."
        )
    if rotate:
        lines += [f"Rotate what {names} had:", *(f"- {line}" for line in rotate)]
    else:
        lines.append(
            f"The API knows of no Secrets that pods on {names} had. If an earlier run deleted its pods, the report of that run names them."
        )
    if variables := credentials(kinds, has_pools=has_pools):
        where = ", also in the settings of every pool," if has_pools else ""
        lines.append(
            f"If these variables{where} have passwords, tokens or keys, {names} could read them: {', '.join(variables)}. "
            "Replace them at their services and in the inventory, and run the playbook site."
        )
    if {"master", "etcd"} & {*kinds}:
        lines.append(
            "Run the playbooks rotate_ca and rotate_keys. Until then, an attacker who has the CAs and keys controls the cluster: see "
            "docs/security.md#a-master-or-an-etcd-node-is-compromised."
        )
    return lines
