# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the check for members of etcd whose data is damaged."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _damage_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd._damage_plan import EVENTS, OBJECTS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._control_plane import margin
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import BROKEN, ETCD, Finding, playbook


def damaged(facts: Facts) -> Iterator[Finding]:
    members = {name: facts.hosts[name] for name in facts.topology["etcd"] if name in facts.hosts}
    quorum = {OBJECTS: not facts.etcd.problem, EVENTS: any(one.events_quorum for one in members.values())}
    for component in (OBJECTS, EVENTS):
        found = {name: one.etcd_damage[component] for name, one in members.items() if component in one.etcd_damage}
        # An API server is ready only if both have quorum.
        remedy = _damage_plan.remedy(
            found, members=len(facts.topology["etcd"]), has_quorum=quorum[component] or facts.api.answers
        )
        give_up = (
            ("restore", "-e restore_snapshot=latest")
            if component == OBJECTS
            else ("site", "-e cluster_events_store=shared")
        )
        commands = {
            _damage_plan.REJOIN: playbook(facts, "maintain_etcd", _damage_plan.option(found)),
            _damage_plan.START_OTHERS: playbook(facts, "site"),
            _damage_plan.RESTORE: playbook(facts, *give_up),
        }
        rest = margin(facts) if component == OBJECTS else ""
        if remedy != _damage_plan.REJOIN:
            rest = f". {_damage_plan.advice(remedy, found, component=component).removesuffix('.')}"
        for name, damage in found.items():
            yield Finding(BROKEN, ETCD, _damage_plan.finding(component, name, damage) + rest, commands[remedy], (name,))
