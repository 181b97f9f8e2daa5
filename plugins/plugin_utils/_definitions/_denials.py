# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the hosts that API servers have to refuse, from the record of expelled hosts and from what masters refuse already.

Only masters are believed. A compromised worker could otherwise lock other hosts out.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _inventory_records, _memory

AUTHORITY = "kubernetes"
LIFT = f"To lift a ban, write its line into {_expulsion.FILE} with the current time as its end"


@dataclasses.dataclass(frozen=True)
class Denials:
    """All expelled hosts of a cluster.

    Attributes:
        folder: the folder of the record.
        lines: the line of each host that has to be refused, sorted by name.
        unrecorded: those that only masters know.
    """

    folder: str
    lines: Mapping[str, str]
    unrecorded: tuple[_expulsion.Expulsion, ...]

    def refuse(self, names: Collection[str]) -> None:
        """Fail if one of these hosts is expelled, although the record does not say so. It must not get certificates."""
        if found := [str(one) for one in self.unrecorded if one.host in names]:
            shown = "\n".join(found)
            raise _authority.AuthorityError(
                f"Nothing was changed. The masters refuse hosts of the inventory, and {_expulsion.FILE} in {self.folder} lacks their lines:\n{shown}\n"
                f"Your copy of the inventory may be outdated. Take these hosts out of it, and give a new machine another name. {LIFT}."
            )

    def record(self, *, apply: bool) -> list[str]:
        """Add the missing lines to the record, so that they outlive the masters. Return a warning if there are any."""
        if not self.unrecorded or not self.folder:
            return []
        outcome = "Their lines are added to it."
        try:
            if apply:
                _inventory_records.add_expulsions(self.unrecorded, directory=self.folder)
        except _local.LocalError:
            outcome = "It cannot be written."
        names = ", ".join(one.host for one in self.unrecorded)
        return [f"The masters refuse {names}, but {_expulsion.FILE} in {self.folder} does not say so. They stay refused. {outcome} {LIFT}."]


def find(variables: Mapping[str, Any], store: _authority.AuthorityStore, *, files: Iterable[str] = ()) -> Denials:
    """Combine the record with the observations of the masters, and with the authorization C(files) of masters that were not observed."""
    topology, hostvars, now = _cluster_topology.find(variables), variables.get("hostvars") or {}, time.time()
    masters = topology.get("masters", []) if topology else []
    observed = _observation.of_hosts(masters, hostvars, run=_observation.run_of(variables)).values()
    texts = [*files, *_of_witnesses(masters), *((one.get("contents") or {}).get(_authorization.PATH) or "" for one in observed)]
    denied = [one for text in texts for one in _authorization.parse_bans(text)]
    folder = str(topology.get("directory") or "") if topology else ""
    of_topology = _expulsion.parse("\n".join(topology.get("expelled", {}).values()) if topology else "")
    # Read again, because this run may have added lines since it made the topology.
    recorded = [*of_topology, *_inventory_records.read_expulsions(folder)]
    unrecorded = _expulsion.missing(recorded, denied, now=now, **_times(store, now=now)) if denied else []
    valid = sorted([*_expulsion.unexpired(recorded, now=now), *unrecorded], key=lambda one: (one.host, one.end))
    return Denials(folder, {one.host: str(one) for one in valid}, tuple(unrecorded))


def _of_witnesses(masters: Collection[str]) -> list[str]:
    """The authorization files of the masters that the run has asked, also outside its limit."""
    return [report.authorization for report in _memory.read().reports if report.host in masters]


def _times(store: _authority.AuthorityStore, *, now: float) -> dict[str, str]:
    """When a rotation made the oldest trusted CA, and when no certificate of today can be valid any more."""
    trusted = store.trusted_certificates(AUTHORITY)
    former = store.certificates(f"{AUTHORITY}/{_authority.FORMER}")
    rotated = trusted and former and not any(entry in former for entry in trusted)
    made = [(entry.not_valid_before_utc + _x509.BACKDATED).timestamp() for entry in trusted]
    ends = [now + _expulsion.SHORTEST_DAYS * _expulsion.DAY, *(entry.not_valid_after_utc.timestamp() for entry in trusted)]
    return {"replaced": _expulsion.stamp(min(made)) if rotated else "", "latest_end": _expulsion.stamp(max(ends))}
