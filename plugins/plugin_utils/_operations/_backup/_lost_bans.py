# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether a restore may have lost bans, and says what follows from that.

Neither a backup nor a checkout knows what was revoked after it. Nor does it know the files that were written since.
So unless a master has the current bans, a restore revokes all client certificates.
"""

from __future__ import annotations

import dataclasses
import re
import shlex
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from ....module_utils import _protobuf
from ....module_utils._host_observation import Observation
from ....module_utils._problem import show_hosts
from ..._common import _command
from ..._settings._hosts import _expulsion
from ..._state._etcd_data._recovery_plan import MemberData
from ..._state._expulsion import _authorization
from ..._state._witness import _host_report
from . import _snapshot, _snapshot_origin

KEEP_OPTION = "-e restore_keep_kubeconfigs=true"

_BINDINGS = ("/registry/rolebindings/", "/registry/clusterrolebindings/")
_BINDING_PREFIX = "/quorate:"
_USER = re.compile(r"[\w.@+-]+", re.ASCII)
"""Whoever may create a binding chooses its name, which becomes part of a printed command."""


@dataclasses.dataclass(frozen=True)
class Remains:
    """What is left of a cluster.

    Attributes:
        masters: the observations of the masters of the inventory.
        with_records: the hosts that have a signed copy of the records.
        stored_bans: the record of bans in these copies.
        members: the etcd data that hosts still have.
        has_quorum: whether etcd has its quorum.
        origin: the members and the index of the data that is restored.
    """

    masters: Mapping[str, Observation]
    with_records: Collection[str]
    stored_bans: str
    members: Sequence[MemberData]
    has_quorum: bool
    origin: _snapshot_origin.SnapshotOrigin


def find_doubt(remains: Remains, *, known: Collection[_expulsion.Expulsion]) -> str:
    """Return why no master is known to have the current bans, or an empty text if one has them.

    C(known) are the bans in force that the control node has recorded.
    """
    survivors = [name for name, observation in remains.masters.items() if _has_survived(name, observation, remains)]
    if not survivors:
        return "No master has survived with the bans of the cluster"

    bans = _expulsion.parse(remains.stored_bans)
    for name in survivors:
        bans += _authorization.parse_bans(_get_authorization(remains.masters[name]))
    # A file of an earlier version has its bans without times.
    times = {ban.host: ban.time or _authorization.NEVER for ban in sorted(bans, key=lambda ban: ban.time)}
    if any(times.get(ban.host, "") < ban.time for ban in known):
        return f"{_expulsion.FILE} has bans that never reached {show_hosts(survivors)}, so others may be missing too"

    indexes = [member.position.entry for member in remains.members if member.member in remains.origin.members]
    if 0 < max(indexes, default=0) < remains.origin.index:
        return f"The snapshot is newer than the data of {show_hosts(survivors)}, so later bans may be missing there"

    # A ban is stored on a majority of the hosts.
    remaining = {*survivors, *(member.host for member in remains.members)}
    if remains.has_quorum or 2 * len(remaining) > len(remains.origin.members):
        return ""
    if all(_has_been_down(remains.masters[name]) for name in survivors):
        return f"The API server of {show_hosts(survivors)} has been down, and may have missed bans of the lost masters"
    return ""


def _has_survived(name: str, observation: Observation, remains: Remains) -> bool:
    """An interrupted restore has removed the file with the bans. It gives a new master certificates only after this decision."""
    has_certificate = _host_report.CERTIFICATES["kubernetes"] in observation.get("certificates", {})
    return bool(_get_authorization(observation)) or (has_certificate and name in remains.with_records)


def _get_authorization(observation: Observation) -> str:
    return observation.get("contents", {}).get(_authorization.PATH) or ""


def _has_been_down(observation: Observation) -> bool:
    """An API server keeps running when etcd loses its quorum, but does not start without it."""
    api_server = observation.get("components", {}).get("kube-apiserver")
    return api_server is not None and api_server["unit"]["active"] != "active"


def describe_refusal(doubt: str, *, unreached: Collection[str], has_pools: bool) -> list[str]:
    """Return the notes of the preview for a restore that revokes all client certificates."""
    exempt = "kubeconfigs of the group system:masters" + (", and of the nodes of pools" if has_pools else "")
    notes = [
        f"{doubt}. So the API servers will REFUSE ALL EARLIER KUBECONFIGS of people and pipelines, and the certificates "
        "of hosts that have left. The run writes a new admin.kubeconfig, and ends with the commands for other files.",
        f"If you know that nobody was revoked or removed since {_expulsion.FILE} was saved, {KEEP_OPTION} keeps them valid.",
        f"Only the playbook rotate_ca ends the certificates of {exempt}.",
    ]
    if unreached:
        notes.append(
            f"The run does not reach {show_hosts(unreached)}, so their nodes are refused until site has run there."
        )
    return notes


def describe_keeping(doubt: str, *, has_own_authorization: bool) -> list[str]:
    """Return the notes of the preview for a restore that may lift bans."""
    cause = "your own authorization-config" if has_own_authorization else "restore_keep_kubeconfigs"
    return [
        f"{doubt}. Because of {cause}, this run revokes nothing. Revoked kubeconfigs and the certificates of hosts "
        f"that have left WORK AGAIN, unless {_expulsion.FILE} has their bans."
    ]


def list_commands(
    users: Mapping[str, Sequence[str]],
    *,
    since: str,
    commands: _command.Commands,
    has_metrics: bool,
    unreached: Collection[str],
) -> list[str]:
    """Return the steps that replace the refused files.

    Args:
        users: the groups of each user who is known to have had a file.
        since: the time of the revocation.
        commands: those for this cluster.
        has_metrics: whether Prometheus may have a certificate.
        unreached: the nodes that the run has not reached.
    """
    lines = [
        f"API servers refuse the kubeconfigs from before {since}. Write a new one for each person and pipeline that "
        f"should still have access, with the pki_user_groups and pki_user_days that it had: {commands.format_playbook('kubeconfig', '-e pki_user=NAME')}"
    ]
    for name, groups in sorted(users.items()):
        options = ["-e", f"pki_user={name}"]
        if groups:
            options += ["-e", f"pki_user_groups={','.join(groups)}"]
        lines.append(f"unless {name} was revoked: {commands.format_playbook('kubeconfig', shlex.join(options))}")
    if has_metrics:
        lines.append(f"give Prometheus a new certificate: {commands.format_playbook('monitoring')}")
    if unreached:
        lines.append(
            f"give {show_hosts(unreached)} new certificates, if they are still yours: {commands.format_playbook('site')}"
        )
    return lines


def read_bound_users(snapshot: Path) -> set[str]:
    """Read the users to whom the playbook kubeconfig had given a role. Encrypted bindings are left out."""
    is_bound = {}
    with _snapshot.open_database(snapshot) as database:
        for _revision, record in database.read_items(_snapshot.RECORDS_BUCKET):
            # Parsing each record would take much longer.
            if _BINDING_PREFIX.encode() not in record:
                continue
            path = _protobuf.read_field(record, _snapshot.PATH_FIELD).decode(errors="replace")
            if path.startswith(_BINDINGS):
                user = path.rpartition(_BINDING_PREFIX)[2]
                subject = _protobuf.encode_message(
                    [(1, b"User"), (2, b"rbac.authorization.k8s.io"), (3, user.encode())]
                )
                # The record of a deletion has no content.
                is_bound[path, user] = subject in _protobuf.read_field(record, _snapshot.CONTENT_FIELD)
    return {user for (_path, user), bound in is_bound.items() if bound and _USER.fullmatch(user)}
