# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of etcd and of the API servers."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils._etcd import _defragment_plan, _quorum
from ....module_utils._kubernetes import _cluster_state
from ....module_utils._problem import ERROR, WARNING, Finding, format_count, show_hosts
from ....module_utils._status import _model as _probes
from ..._state._etcd_data import _recovery_plan
from . import _symptoms
from ._model import ClusterFacts
from ._terms import API, ETCD, KEYS, format_on_host, format_playbook, group_hosts

JOURNAL = "journalctl --unit={} --lines=50"


def describe_fault_tolerance(facts: ClusterFacts) -> str:
    """Return a suffix for a finding that says how many more etcd members may fail."""
    if facts.etcd.problem:
        return ""
    if not facts.etcd.spare:
        return "; no further member may fail"
    return f"; {format_count(facts.etcd.spare, 'more member')} may fail"


def check_etcd(facts: ClusterFacts) -> Iterator[Finding]:
    """Check the quorum, members, alarms, leader and database size of etcd."""
    journal_command = format_on_host(facts, facts.topology["etcd"], JOURNAL.format("etcd"))
    if facts.etcd.problem:
        yield from _report_unreachable_etcd(facts, journal_command)
        return
    yield from _check_members(facts, journal_command)
    for alarm in facts.etcd.alarms:
        # With an alarm, etcd refuses the writes of the API.
        command = format_playbook(facts, "maintain_etcd")
        yield Finding(ERROR, f"there is the alarm {alarm}", command, category=ETCD, also=(API,))
    if not facts.etcd.leader:
        yield Finding(ERROR, "there is no leader", journal_command, category=ETCD)
    percent_used = {member.name: 100 * member.size / member.quota for member in facts.etcd.members if member.quota}
    yield from _check_database_size(facts, percent_used, database="the database of")


def _check_members(facts: ClusterFacts, journal_command: str) -> Iterator[Finding]:
    reported = facts.get_broken_hosts(ETCD)
    for member in facts.etcd.members:
        if not member.healthy and member.name not in reported:
            cause = member.cause or "no cause is known"
            what = f"the member {member.name} is not healthy: {cause}{describe_fault_tolerance(facts)}"
            command = journal_command
            # The name comes from etcd. A compromised host could lead the operator to a server of its own.
            if member.name in facts.topology["etcd"]:
                command = format_on_host(facts, [member.name], JOURNAL.format("etcd"))
            yield Finding(ERROR, what, command, (member.name,), category=ETCD)
        elif member.learner:
            what = f"{member.name} is still a learner and has no vote"
            yield Finding(WARNING, what, format_playbook(facts, "site"), (member.name,), category=ETCD)


def _check_database_size(facts: ClusterFacts, percent_used: Mapping[str, float], *, database: str) -> Iterator[Finding]:
    """Report the member with the fullest database, if that is near its quota."""
    fullest = max(percent_used, key=lambda name: percent_used[name], default="")
    if fullest and percent_used[fullest] >= _defragment_plan.FULL_PERCENT:
        what = f"{database} {fullest} has {percent_used[fullest]:.0f} % of its maximum size"
        yield Finding(WARNING, what, format_playbook(facts, "maintain_etcd"), (fullest,), category=ETCD)


def _report_unreachable_etcd(facts: ClusterFacts, command: str) -> Iterator[Finding]:
    members = set(facts.topology["etcd"])
    # An API server is ready only if etcd has quorum. With --limit, the run may have observed no member.
    if facts.api.is_ready or members.isdisjoint(facts.hosts):
        yield Finding(ERROR, f"the members could not be queried: {facts.etcd.problem}", command, category=ETCD)
    elif recovery := _find_recovery(facts):
        yield recovery
    elif not members.issubset(facts.get_broken_hosts(ETCD)):
        what = f"there is no quorum, so the API does not work. {facts.etcd.problem}"
        yield Finding(ERROR, what, command, tuple(facts.topology["masters"]), category=ETCD, also=(API,))


def _find_recovery(facts: ClusterFacts) -> Finding | None:
    """Name the recovery that loses least, if too few members are left for a quorum."""
    members = facts.topology["etcd"]
    observed = [name for name in members if name in facts.hosts and not facts.hosts[name].problem]
    absent = [name for name in members if name not in observed]
    survivors = [name for name in observed if not facts.hosts[name].lacks_etcd_data]
    if not observed or len(survivors) >= _quorum.compute_quorum(len(members)):
        return None

    sentences = ["there is no quorum, so the API does not work"]
    if absent:
        sentences.append(f"First try to bring back {show_hosts(absent)} with the data, which loses least")
    if survivors:
        sentences.append(f"The data on {show_hosts(survivors)} can rebuild etcd")
        option = _recovery_plan.OPTION
    else:
        sentences.append(f"There is no etcd data on {show_hosts(observed)}")
        option = "-e restore_snapshot=latest"
    command = format_playbook(facts, "restore", option)
    return Finding(ERROR, ". ".join(sentences), command, tuple(facts.topology["masters"]), category=ETCD, also=(API,))


def check_events_etcd(facts: ClusterFacts) -> Iterator[Finding]:
    """Check the etcd for Events. If the main etcd does not answer, only that is reported."""
    members = {name: host for name, host in facts.hosts.items() if _has_events_member(facts, name)}
    if not members or facts.etcd.problem:
        return
    if not facts.api.is_ready and not any(host.events_quorum for host in members.values()):
        what = (
            "the etcd for Events has no quorum, so no API server is ready. "
            "If site cannot start it, add -e cluster_events_store=shared"
        )
        masters = tuple(facts.topology["masters"])
        yield Finding(ERROR, what, format_playbook(facts, "site"), masters, category=ETCD, also=(API,))
        return

    reported = facts.get_broken_hosts(ETCD)
    states = [
        ((host.events_trouble, host.events_quorum), name) for name, host in members.items() if name not in reported
    ]
    for (trouble, has_quorum), names in group_hosts(states).items():
        what = f"etcd-events is not healthy on {show_hosts(names)}: {trouble or 'it does not answer'}"
        if not has_quorum:
            yield Finding(ERROR, what, format_playbook(facts, "site"), names, category=ETCD)
        elif trouble:
            # A member with a quorum reports only alarms.
            yield Finding(ERROR, what, format_playbook(facts, "maintain_etcd"), names, category=ETCD)

    percent_used = {name: host.events_percent for name, host in members.items()}
    for finding in _check_database_size(facts, percent_used, database="the database of etcd-events on"):
        if not members[finding.hosts[0]].events_trouble:
            yield finding


def _has_events_member(facts: ClusterFacts, name: str) -> bool:
    host = facts.hosts[name]
    is_wanted = "etcd_events" in facts.topology["hosts"][name]["kinds"]
    return is_wanted and not host.problem and "etcd-events" in host.units


def check_api_servers(facts: ClusterFacts) -> Iterator[Finding]:
    """Report API servers that are not ready. An API that cannot be queried is an error too, whatever the cause."""
    if facts.is_locked_out:
        return  # The check of the checkout has the error and its remedy.
    if facts.api.lacks_certificate:
        what = f"no API server could be queried, because pki issues no client certificate: {facts.api.problem}"
        what = f"{what.rstrip('.')}. First let pki sign, such as with the right pki_passphrase"
        yield Finding(ERROR, what, format_playbook(facts, "status"), category=KEYS)
        return

    masters = facts.topology["masters"]
    journal = JOURNAL.format("kube-apiserver")
    unreported = set(masters) - facts.get_broken_hosts(API)
    not_ready = {name: server for name, server in facts.api.servers.items() if server.cause and name in unreported}
    for name, server in not_ready.items():
        what = f"the API server of {name} is not ready: {server.cause}"
        yield Finding(ERROR, what, format_on_host(facts, [name], journal), (name,), category=API)

    is_explained = bool(not_ready) or (API in facts.broken and not unreported)
    if facts.api.is_ready:
        for line in facts.api.unread:
            yield Finding(ERROR, f"not readable: {line}", _symptoms.READINESS_COMMAND, category=API)
    elif not is_explained:
        what = f"no API server could be queried: {facts.api.problem or 'none is ready'}"
        yield Finding(ERROR, what, format_on_host(facts, masters, journal), category=API)


def check_virtual_address(facts: ClusterFacts) -> Iterator[Finding]:
    """Check that exactly one master holds the virtual address of the API."""
    address = facts.topology["api"]["virtual_address"]
    if not address:
        return
    masters = facts.topology["masters"]
    candidates = [name for name in masters if name in facts.hosts and "api-virtual-address" in facts.hosts[name].units]
    holders = tuple(name for name in candidates if address in facts.hosts[name].addresses)
    has_moved = any(facts.hosts[name].lost_address for name in candidates)
    journal = JOURNAL.format("api-virtual-address")
    if len(holders) > 1:
        what = f"the virtual address {address} is on {show_hosts(holders)}"
        yield Finding(ERROR, what, format_on_host(facts, holders, journal), holders, category=API)
    elif not holders and len(candidates) == len(masters) and not has_moved:
        what = f"the virtual address {address} is on no master"
        yield Finding(ERROR, what, format_on_host(facts, candidates, journal), category=API)


def check_leaders(facts: ClusterFacts) -> Iterator[Finding]:
    """Report controllers without a leader. A process that runs may still hang, or be unable to write its Lease."""
    for symptom in _symptoms.get_symptoms(facts, _probes.LEADERS):
        component = symptom.subject
        what = f"{component} has no working leader: {symptom.cause}"
        if component == _probes.CLOUD_CONTROLLER:
            if facts.topology["has_cloud_provider"]:
                yield Finding(ERROR, what, _symptoms.format_kubectl(symptom), category=API, since=symptom.since)
        elif component in _cluster_state.CONTROLLERS and component not in facts.settings.without_election:
            master = _choose_master_to_inspect(facts, component, last_leader=symptom.node)
            if master is not None:
                command = format_on_host(facts, [master], JOURNAL.format(component))
                yield Finding(ERROR, what, command, category=API, since=symptom.since)


def _choose_master_to_inspect(facts: ClusterFacts, component: str, *, last_leader: str) -> str | None:
    """Return a master on which the component may run. None if it runs nowhere, which an earlier check has reported."""
    masters = facts.topology["masters"]
    running = [name for name in masters if name in facts.hosts and facts.hosts[name].units.get(component) == "active"]
    unobserved = [name for name in masters if name not in facts.hosts]
    if last_leader in running or last_leader in unobserved:
        return last_leader
    if running:
        return min(running)
    return min(unobserved, default=None)


def check_aggregated_apis(facts: ClusterFacts) -> Iterator[Finding]:
    symptoms = _symptoms.get_symptoms(facts, _probes.AGGREGATED_APIS)
    for group in _symptoms.group_symptoms(symptoms):
        first = group[0]
        names = _symptoms.format_subjects(group)
        what = f"the aggregated API {names} does not answer, so no namespace can be deleted: {first.cause}"
        yield Finding(
            _symptoms.get_severity(first), what, _symptoms.format_kubectl(first), category=API, since=first.since
        )
