# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells the user what to do after hosts were banned."""

from __future__ import annotations

from collections.abc import Collection

from ....module_utils import _component_table
from ....module_utils._etcd._snapshot_plan import UPLOAD_KIND
from ....module_utils._kubernetes._exposure import ExposedSecrets
from ....module_utils._problem import show_hosts
from ..._settings._hosts._expulsion import FILE
from . import _authorization


def list_secrets_to_rotate(kinds: Collection[str], exposed: ExposedSecrets) -> list[str]:
    """Describe the keys and Secrets that hosts of these kinds had, and what each opens until it is rotated."""
    lines = []
    if "master" in kinds:
        lines.append("the service account signing key (pki/service_account): it makes tokens of any service account")
        lines.append("the keys that encrypt Secrets (pki/encryption): they decrypt all Secrets in an etcd snapshot")
        lines.append(
            "the CAs kubernetes and front_proxy: "
            "certificates of the control plane give access to the API and every kubelet, and cannot be banned"
        )
    if _has_etcd_access(kinds):
        lines.append("the CA etcd: its client certificates read and write everything in etcd, and cannot be banned")
        lines.append("all Secrets of the cluster")
        return lines
    if "pool" in kinds:
        lines.append(
            "the token of its pool, with which other machines can join: "
            "raise its token_version, and run the playbooks site and user_data"
        )
    if exposed.secrets:
        lines.append(f"these Secrets, which its pods could read: {', '.join(exposed.secrets)}")
        lines.append(
            "tokens in Secrets of the type kubernetes.io/service-account-token: "
            "each is valid until its Secret is deleted"
        )
    return lines


def list_exposed_variables(kinds: Collection[str], *, has_pools: bool) -> list[str]:
    """Return the inventory variables with credentials that hosts of these kinds could read."""
    is_node = any(kind in kinds for kind in ("node", "master", "worker", "pool"))
    # Every kubelet may read the files of all pools, and etcd stores them.
    reads_pool_files = has_pools and (is_node or "etcd" in kinds)
    possible_kinds = list(kinds)
    if reads_pool_files or is_node:
        # The kinds of an expelled host may lack its container runtime.
        possible_kinds += ["node", *_component_table.RUNTIMES]
    if reads_pool_files:
        possible_kinds += _component_table.list_option_variables()
    variables: list[str] = []
    for component in _component_table.iter_components():
        if component.runs_on(possible_kinds):
            variables += component.credentials
    if UPLOAD_KIND in kinds:
        variables.append("cluster_remote_member_settings")
    if reads_pool_files:
        variables.append("artifacts_mirror")
    return list(dict.fromkeys(variables))


def build_report(
    hosts: Collection[str],
    *,
    kinds: Collection[str],
    exposed: ExposedSecrets,
    unreachable_masters: Collection[str],
    has_pools: bool = False,
) -> list[str]:
    """Return the instructions for the user after hosts were expelled.

    Args:
        hosts: the names of the expelled hosts.
        kinds: their kinds, such as C(master) or C(worker). A node of a pool has the kind C(pool).
        exposed: what their pods could read.
        unreachable_masters: masters that did not answer, so that their API servers do not ban the hosts yet.
        has_pools: whether the cluster has pools.
    """
    names = ", ".join(hosts)
    lines = [
        (
            f"Switch off {names}, and do not use the disks again. "
            "If you cannot switch off a host, block it in the network."
        ),
        (
            f"The API servers refuse {names} until all certificates have expired. "
            f"{FILE} beside the inventory says so: keep that file with the inventory."
        ),
    ]
    if unreachable_masters:
        lines.append(
            f"{', '.join(unreachable_masters)} did not answer, so the API server there still lets {names} in. "
            "Run the playbook site as soon as it is back."
        )

    to_rotate = list_secrets_to_rotate(kinds, exposed)
    if to_rotate:
        lines.append(f"Rotate what {names} had:")
        lines += [f"- {secret}" for secret in to_rotate]
    else:
        lines.append(
            f"The API knows of no Secrets that pods on {names} had. "
            "If an earlier run deleted its pods, the report of that run names them."
        )

    variables = list_exposed_variables(kinds, has_pools=has_pools)
    if variables:
        where = ", also in the settings of every pool," if has_pools else ""
        lines.append(
            f"If these variables{where} have passwords, tokens or keys, "
            f"{names} could read them: {', '.join(variables)}. "
            "Replace them at their services and in the inventory, and run the playbook site."
        )
    if _has_etcd_access(kinds):
        lines.append(
            "Run the playbook rotate_all. "
            "Until then, an attacker who has the CAs and keys controls the cluster: see "
            "docs/security.md#a-master-or-an-etcd-node-is-compromised."
        )
    return lines


def build_removal_report(
    hosts: Collection[str], *, uninformed: Collection[str], with_own_file: Collection[str]
) -> list[str]:
    """Return what is left to do until each API server refuses hosts that have left in the ordinary way.

    Args:
        hosts: the names of their nodes.
        uninformed: the masters that have not got the ban.
        with_own_file: the masters whose API servers do not read it, because of the user's flags.
    """
    names = show_hosts(hosts)
    lines = []
    if uninformed:
        lines.append(
            f"The run has not reached {', '.join(uninformed)}, so the API server there lacks the ban of {names}. "
            "Run the playbook site as soon as it is back."
        )
    if with_own_file:
        lines.append(
            f"The API server of {', '.join(with_own_file)} has your own authorization-config. It accepts the keys of "
            f"{names} until you copy the authorizers expelled-hosts* from {_authorization.PATH} to the top of your file."
        )
    return lines


def describe_valid_keys(host: str, *, is_master: bool) -> str:
    """Say which keys of a former master or etcd member no ban reaches."""
    keys = "its etcd certificates, which read and write all of etcd"
    if is_master:
        keys = (
            "the certificates of the control plane and for etcd, the service account signing key and the encryption key"
        )
    return f"These keys of {host} stay valid: {keys}. If its disk or a copy of it may still have them, run the playbook rotate_all."


def _has_etcd_access(kinds: Collection[str]) -> bool:
    return "master" in kinds or "etcd" in kinds
