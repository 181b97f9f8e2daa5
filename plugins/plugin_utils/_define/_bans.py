# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the banned hosts, which the API servers have to refuse.

The bans come from the record of expelled hosts, and from what the masters refuse already. Only masters are believed,
because a compromised worker could otherwise lock other hosts out.
"""

from __future__ import annotations

import dataclasses
import datetime
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ...module_utils._pki import _model
from .._common._facts import _cluster_topology, _observation
from .._common._formats import _x509
from .._settings._hosts import _expulsion
from .._state._expulsion import _authorization
from .._state._pki import _authority
from .._state._records import _inventory_records, _memory

CA_NAME = "kubernetes"
EVERYONE = _expulsion.USER_PREFIX + _expulsion.EVERYONE
HOW_TO_LIFT = f"To lift a ban, write its line into {_expulsion.FILE} with the current time as its end"


@dataclasses.dataclass(frozen=True)
class Bans:
    """All banned hosts of a cluster.

    Attributes:
        directory: the directory of the record.
        lines: the line of each host that has to be refused, sorted by name.
        unrecorded: those that only masters know.
        revocations: the users whose new certificates need a group, each with its time. A ban that has ended counts too,
            because a master may not know that yet.
        pool_names: the patterns of the nodes that a revocation for everyone exempts. Former ones count too, because
            running machines keep their names.
    """

    directory: str
    lines: Mapping[str, str]
    unrecorded: tuple[_expulsion.Expulsion, ...]
    revocations: Mapping[str, str]
    pool_names: Sequence[str] = ()

    @property
    def hosts(self) -> list[str]:
        return [name for name in self.lines if not name.startswith(_expulsion.USER_PREFIX)]

    @property
    def revocations_in_force(self) -> dict[str, str]:
        return _authorization.list_revocations(_expulsion.parse("\n".join(self.lines.values())))

    def exempt(self, certificate: _model.Certificate) -> _model.Certificate:
        """Give a client certificate the group that tells it from the revoked ones of its user, if there are any."""
        exempting = self.list_exempting_groups(certificate.common_name)
        if not exempting or certificate.authority != CA_NAME or "client" not in certificate.usages:
            return certificate
        return dataclasses.replace(certificate, organizations=tuple(sorted([*certificate.organizations, *exempting])))

    def list_exempting_groups(self, user: str) -> list[str]:
        """Return the group that a new certificate of a user needs, or none."""
        revoked_at = _authorization.find_revocation_time(self.revocations, user)
        return [_authorization.GROUP_PREFIX + revoked_at] if revoked_at else []

    def refuse(self, names: Collection[str]) -> None:
        """Fail if one of these hosts is expelled, although the record does not say so. It must not get certificates."""
        lines = "\n".join(str(ban) for ban in _expulsion.select_expelled(self.unrecorded) if ban.host in names)
        if lines:
            raise _authority.AuthorityError(
                f"Nothing was changed. The masters ban hosts of the inventory, and {_expulsion.FILE} in "
                f"{self.directory} lacks their lines:\n{lines}\n"
                "Your copy of the inventory may be outdated. Take these hosts out of it, and give a new machine "
                f"another name. {HOW_TO_LIFT}."
            )

    def record(self, *, apply: bool) -> list[str]:
        """Add the missing lines to the record, so that they outlive the masters. Return a warning if there are any."""
        if not self.unrecorded or not self.directory:
            return []
        if apply:
            _inventory_records.add_expulsions(self.unrecorded, directory=self.directory)
        names = ", ".join(ban.host for ban in self.unrecorded)
        return [
            f"The masters ban {names}, but {_expulsion.FILE} in {self.directory} does not say so. "
            f"They stay banned. Their lines are added to it. {HOW_TO_LIFT}."
        ]


def find(
    variables: Mapping[str, Any],
    store: _authority.AuthorityStore,
    *,
    files: Iterable[str] = (),
    planned: Iterable[str] = (),
) -> Bans:
    """Combine the recorded bans with those that the masters enforce.

    C(files) are the contents of the authorization files of masters that were not observed.
    C(planned) are lines that the record may not have yet.
    """
    now = time.time()
    masters = []
    directory = ""
    expelled = {}
    pool_names: set[str] = set()
    if topology := _cluster_topology.find_topology(variables):
        masters = topology.get("masters", [])
        directory = str(topology.get("directory") or "")
        expelled = topology.get("expelled", {})
        pool_names.update(pool["names"] for pool in topology.get("pools", {}).values())

    enforced = []
    for text in [*files, *_get_reported_files(masters), *_get_observed_files(masters, variables)]:
        enforced.extend(_authorization.parse_bans(text))
        pool_names.update(_authorization.parse_pool_names(text))
    recorded = list(_expulsion.parse("\n".join([*expelled.values(), *planned, *_memory.read().planned_bans])))
    # Read the record again, because this run may have added lines since it made the topology.
    recorded.extend(_inventory_records.read_expulsions(directory))
    unrecorded = []
    if enforced:
        unrecorded = _expulsion.find_unrecorded_bans(recorded, enforced, now=now, **_get_ca_times(store, now=now))

    bans = [*_expulsion.select_unexpired(recorded, now=now), *unrecorded]
    return Bans(
        directory,
        lines={ban.host: str(ban) for ban in sorted(bans, key=_rank)},
        unrecorded=tuple(unrecorded),
        revocations=_authorization.list_revocations([*recorded, *enforced]),
        pool_names=sorted(pool_names) if any(ban.host == EVERYONE for ban in bans) else (),
    )


def _rank(ban: _expulsion.Expulsion) -> tuple[str, bool, str]:
    """Of several bans of one host, the expulsion that ends last counts, and otherwise the latest removal."""
    is_expelled = ban.verb == _expulsion.EXPELLED
    return ban.host, is_expelled, ban.end if is_expelled else ban.time


def plan_lines(
    hosts: Iterable[str], *, verb: str, nodes: Collection[str], directory: str, store: _authority.AuthorityStore
) -> list[str]:
    """Return the lines that the record needs, so that it bans these hosts until the CA expires.

    A removed host that is among the C(nodes) of the API gets another line, because it has joined since its last ban.
    A person may have got another kubeconfig.
    """
    now = time.time()
    recorded = _expulsion.select_unexpired(_inventory_records.read_expulsions(directory), now=now)
    end = _get_ca_times(store, now=now)["latest_end"]
    lines = []
    for host in hosts:
        earlier = [ban.time for ban in recorded if (ban.host, ban.verb) == (host, verb)]
        has_new_certificates = verb == _expulsion.REVOKED or (verb == _expulsion.REMOVED and host in nodes)
        if earlier and not has_new_certificates:
            continue
        earlier += [ban.time for ban in recorded if ban.host == EVERYONE]
        lines.append(str(_expulsion.Expulsion(host, _choose_time(now, after=earlier), end, verb)))
    return lines


def plan_revoking_everyone(variables: Mapping[str, Any], store: _authority.AuthorityStore) -> None:
    """Let this run revoke all client certificates that exist. It gives new ones to the hosts that it reaches."""
    now = time.time()
    revoked_at = _choose_time(now, after=find(variables, store).revocations.values())
    end = _get_ca_times(store, now=now)["latest_end"]
    with _memory.edit() as memory:
        memory.planned_bans = [str(_expulsion.Expulsion(EVERYONE, revoked_at, end, _expulsion.REVOKED))]


def record_planned(directory: str, *, apply: bool) -> list[str]:
    """Add to the record what this run has planned. Return the steps."""
    planned = _expulsion.parse("\n".join(_memory.read().planned_bans))
    missing = [ban for ban in planned if ban not in _inventory_records.read_expulsions(directory)]
    if missing and apply and directory:
        _inventory_records.add_expulsions(missing, directory=directory)
    return [f"add to {_expulsion.FILE}: {ban}" for ban in missing]


def _choose_time(now: float, *, after: Iterable[str]) -> str:
    """Return the time of a new ban. It is later than earlier ones, even if the clock of another control node was ahead."""
    earlier = [datetime.datetime.fromisoformat(text).timestamp() + 1 for text in after]
    return _expulsion.format_time(max([now, *earlier]))


def _get_observed_files(masters: Collection[str], variables: Mapping[str, Any]) -> list[str]:
    """Return the authorization files in the observations of the masters."""
    observations = _observation.get_for_hosts(
        masters, variables.get("hostvars") or {}, run=_observation.get_run_id(variables)
    )
    files = []
    for observation in observations.values():
        contents = observation.get("contents") or {}
        files.append(contents.get(_authorization.PATH) or "")
    return files


def _get_reported_files(masters: Collection[str]) -> list[str]:
    """Return the authorization files of the masters that the run has asked, also outside its limit."""
    return [report.authorization for report in _memory.read().reports if report.host in masters]


def _get_ca_times(store: _authority.AuthorityStore, *, now: float) -> dict[str, str]:
    """Return when a rotation made the oldest trusted CA, and when no certificate of today can be valid any more."""
    trusted = store.read_trusted_certificates(CA_NAME)
    former = store.read_certificates(f"{CA_NAME}/{_authority.FORMER}")
    replaced = ""
    if trusted and former and not any(ca in former for ca in trusted):
        created = min(ca.not_valid_before_utc for ca in trusted) + _x509.CLOCK_SKEW
        replaced = _expulsion.format_time(created.timestamp())
    ends = [ca.not_valid_after_utc.timestamp() for ca in trusted]
    ends.append(now + _expulsion.MIN_CERTIFICATE_DAYS * _expulsion.SECONDS_PER_DAY)
    return {"replaced": replaced, "latest_end": _expulsion.format_time(max(ends))}
