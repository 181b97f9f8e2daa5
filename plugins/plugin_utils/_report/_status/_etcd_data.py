# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the check for members of etcd whose data is damaged."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._problem import ERROR, Finding
from ..._plan._etcd import _damage_plan
from ..._plan._etcd._damage_plan import EVENTS_ETCD, MAIN_ETCD
from ..._state._etcd_data import _recovery_plan
from ._control_plane import describe_fault_tolerance
from ._model import ClusterFacts
from ._terms import ETCD, format_playbook


def check_etcd_data(facts: ClusterFacts) -> Iterator[Finding]:
    """Report damaged members of the main etcd and of the etcd for Events, with the playbook that repairs them."""
    members = {name: facts.hosts[name] for name in facts.topology["etcd"] if name in facts.hosts}
    quorums = {MAIN_ETCD: not facts.etcd.problem, EVENTS_ETCD: any(host.events_quorum for host in members.values())}
    for component in (MAIN_ETCD, EVENTS_ETCD):
        damaged = {name: host.etcd_damage[component] for name, host in members.items() if component in host.etcd_damage}
        # An API server is ready only if both have quorum.
        has_quorum = quorums[component] or facts.api.is_ready
        remedy = _damage_plan.choose_remedy(damaged, members=len(facts.topology["etcd"]), has_quorum=has_quorum)
        if component == MAIN_ETCD:
            last_resort = format_playbook(facts, "restore", _recovery_plan.OPTION)
            suffix = describe_fault_tolerance(facts)
        else:
            last_resort = format_playbook(facts, "site", "-e cluster_events_store=shared")
            suffix = ""
        if remedy != _damage_plan.REJOIN:
            advice = _damage_plan.describe_remedy(remedy, damaged, component=component)
            suffix = f". {advice.removesuffix('.')}"
        commands = {
            _damage_plan.REJOIN: format_playbook(facts, "maintain_etcd", _damage_plan.format_repair_option(damaged)),
            _damage_plan.START_OTHERS: format_playbook(facts, "site"),
            _damage_plan.RESTORE: last_resort,
        }
        for name, damage in damaged.items():
            what = _damage_plan.describe_damage(component, name, damage) + suffix
            yield Finding(ERROR, what, commands[remedy], (name,), category=ETCD)
