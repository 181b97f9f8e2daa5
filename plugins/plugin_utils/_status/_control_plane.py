# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of etcd and of the API servers."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _maintenance_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cluster_state
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _symptoms
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    API,
    BROKEN,
    ETCD,
    WARNING,
    Finding,
    count,
    grouped,
    playbook,
    ssh,
)


def margin(facts: Facts) -> str:
    """How many more members of etcd may fail."""
    if facts.etcd.problem:
        return ""
    if not facts.etcd.spare:
        return "; no further member may fail"
    return f"; {count(facts.etcd.spare, 'more member')} may fail"


def etcd(facts: Facts) -> Iterator[Finding]:
    reported = facts.reported(ETCD)
    found, command = facts.etcd, ssh(facts, facts.topology["etcd"], "journalctl --unit=etcd --lines=50")
    if found.problem:
        yield from _unreachable_etcd(facts, reported, command)
        return
    for member in found.members:
        if not member.healthy and member.name not in reported:
            what = f"the member {member.name} is not healthy: {member.cause or 'no cause is known'}{margin(facts)}"
            # The name of another member comes from etcd. A compromised host could lead the operator to a server of its own.
            known = member.name in facts.topology["etcd"]
            yield Finding(
                BROKEN,
                ETCD,
                what,
                ssh(facts, [member.name], "systemctl status etcd") if known else command,
                (member.name,),
            )
        elif member.learner:
            yield Finding(
                WARNING,
                ETCD,
                f"{member.name} is still a learner and has no vote",
                playbook(facts, "site"),
                (member.name,),
            )
    for alarm in found.alarms:
        yield Finding(BROKEN, ETCD, f"there is the alarm {alarm}", playbook(facts, "maintain_etcd"))
    if not found.leader:
        yield Finding(BROKEN, ETCD, "there is no leader", command)
    used = {member.name: 100 * member.size / member.quota for member in found.members if member.quota}
    yield from _filling(facts, used, database="the database of")


def _filling(facts: Facts, used: Mapping[str, float], *, database: str) -> Iterator[Finding]:
    """The fullest database, if it is nearly full. C(used) has the percent of the quota for each member."""
    fullest = max(used, key=lambda name: used[name], default="")
    if fullest and used[fullest] >= _maintenance_plan.FULL_PERCENT:
        what = f"{database} {fullest} has {used[fullest]:.0f} % of its maximum size"
        yield Finding(WARNING, ETCD, what, playbook(facts, "maintain_etcd"), (fullest,))


def _unreachable_etcd(facts: Facts, reported: Collection[str], command: str) -> Iterator[Finding]:
    """What it means that no member has answered."""
    if facts.api.answers or not facts.hosts.keys() & set(facts.topology["etcd"]):
        # An API server is ready only if etcd has quorum. With --limit, the run may have no member.
        yield Finding(WARNING, ETCD, f"the members could not be queried: {facts.etcd.problem}", command)
    elif not set(facts.topology["etcd"]) <= set(reported):
        what = f"there is no quorum, so the API does not work. {facts.etcd.problem}"
        yield Finding(BROKEN, ETCD, what, command, tuple(facts.topology["masters"]), also=(API,))


def events(facts: Facts) -> Iterator[Finding]:
    """The etcd for Events. If the other one does not answer either, that comes first."""
    reported = facts.reported(ETCD)
    members = {
        name: one for name, one in facts.hosts.items() if "etcd_events" in facts.topology["hosts"][name]["kinds"]
    }
    built = {name: one for name, one in members.items() if not one.problem and "etcd-events" in one.units}
    if not built or facts.etcd.problem:
        return
    if not facts.api.answers and not any(one.events_quorum for one in built.values()):
        what = "the etcd for Events has no quorum, so no API server is ready. If site cannot start it, add -e cluster_events_store=shared"
        yield Finding(BROKEN, ETCD, what, playbook(facts, "site"), tuple(facts.topology["masters"]), also=(API,))
        return
    troubled = [((one.events_trouble, one.events_quorum), name) for name, one in built.items() if name not in reported]
    for (trouble, quorum), names in grouped(troubled).items():
        # A member with a quorum reports only alarms.
        command = playbook(facts, "maintain_etcd") if quorum else ssh(facts, names, "systemctl status etcd-events")
        if trouble or not quorum:
            yield Finding(
                BROKEN,
                ETCD,
                f"etcd-events is not healthy on {show_hosts(names)}: {trouble or 'it does not answer'}",
                command,
                names,
            )
    for finding in _filling(
        facts, {name: one.events_percent for name, one in built.items()}, database="the database of etcd-events on"
    ):
        if not built[finding.hosts[0]].events_trouble:
            yield finding


def api_servers(facts: Facts) -> Iterator[Finding]:
    reported = facts.reported(API)
    api, masters = facts.api, facts.topology["masters"]
    if facts.is_locked_out:
        return
    if api.problem and not set(masters) <= set(reported):
        # With --limit, the run may have no master.
        state = BROKEN if facts.hosts.keys() & set(masters) else WARNING
        yield Finding(
            state,
            API,
            f"no API server could be queried: {api.problem}",
            ssh(facts, masters, "systemctl status kube-apiserver"),
        )
    for name, server in api.servers.items():
        if name in masters and server.cause and name not in reported:
            what = f"the API server of {name} is not ready: {server.cause}"
            yield Finding(BROKEN, API, what, ssh(facts, [name], "systemctl status kube-apiserver"), (name,))
    for line in api.unread if api.answers else ():
        yield Finding(WARNING, API, f"not readable: {line}", playbook(facts, "site"))


def virtual_address(facts: Facts) -> Iterator[Finding]:
    address, masters = facts.topology["api"]["virtual_address"], facts.topology["masters"]
    running = [
        name for name in masters if address and name in facts.hosts and "api-virtual-address" in facts.hosts[name].units
    ]
    holders = tuple(name for name in running if address in facts.hosts[name].addresses)
    if len(holders) > 1 or (not holders and len(running) == len(masters)):
        what = f"the virtual address {address} is on {show_hosts(holders) if holders else 'no master'}"
        yield Finding(
            BROKEN,
            API,
            what,
            ssh(facts, holders or running, "journalctl --unit=api-virtual-address --lines=50"),
            holders,
        )


def leaders(facts: Facts) -> Iterator[Finding]:
    """A process that runs may still do nothing, for example if it hangs or cannot write its Lease."""
    masters = facts.topology["masters"]
    for one in _symptoms.of(facts, _symptoms_model.LEADERS):
        what = f"{one.subject} has no working leader: {one.cause}"
        if one.subject == _symptoms_model.CLOUD_CONTROLLER:
            if facts.topology["has_cloud_provider"]:
                yield Finding(BROKEN, API, what, _symptoms.kubectl(one), since=one.since)
        elif one.subject in _cluster_state.CONTROLLERS and one.subject not in facts.settings.without_election:
            # Those that were not observed may run. Those that do not run have been reported.
            running = [
                name
                for name in masters
                if name not in facts.hosts or facts.hosts[name].units.get(one.subject) == "active"
            ]
            if running:
                host = (
                    one.node if one.node in running else min(running, key=lambda name: (name not in facts.hosts, name))
                )
                yield Finding(
                    BROKEN,
                    API,
                    what,
                    ssh(facts, [host], f"journalctl --unit={one.subject} --lines=50"),
                    since=one.since,
                )


def aggregated_apis(facts: Facts) -> Iterator[Finding]:
    for group in _symptoms.groups(_symptoms.of(facts, _symptoms_model.AGGREGATED_APIS)):
        first = group[0]
        what = f"the aggregated API {_symptoms.subjects(group)} does not answer, so no namespace can be deleted: {first.cause}"
        yield Finding(_symptoms.state_of(first), API, what, _symptoms.kubectl(first), since=first.since)
