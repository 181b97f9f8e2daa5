# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the table of checks on the facts about a cluster, and sums up their findings."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Sequence

from ....module_utils._problem import ERROR, NOTE, Finding, show_hosts
from ..._state._witness._categories import Category
from ..._state._witness._validation import RESTORE_OPTION
from . import _inventory_drift, _unchecked
from ._checks import CHECKS
from ._model import ClusterFacts
from ._terms import (
    ADDONS,
    BROKEN,
    CATEGORIES,
    DNS,
    HEALTHY,
    INVENTORY,
    LOAD_BALANCERS,
    UNKNOWN,
    WARNING,
    format_playbook,
    get_state,
)
from ._workloads import get_category


def run_checks(facts: ClusterFacts) -> list[Finding]:
    """Return all problems of the cluster: what is broken first, then in the order of the categories."""
    if absence := _find_absent_cluster(facts):
        return [dataclasses.replace(absence, name="inventory")]
    findings: list[Finding] = []
    # Each check sees what the earlier ones have found broken.
    broken: dict[str, set[str]] = {}
    facts = dataclasses.replace(facts, broken=broken)
    for check in CHECKS:
        new_findings = [dataclasses.replace(finding, name=check.name) for finding in check.run(facts)]
        for finding in new_findings:
            validate(finding)
            if finding.severity is ERROR:
                for category in (finding.category, *finding.also):
                    broken.setdefault(category, set()).update(finding.hosts)
        findings.extend(new_findings)
    return sorted(findings, key=lambda finding: (finding.severity is not ERROR, CATEGORIES.index(finding.category)))


def _find_absent_cluster(facts: ClusterFacts) -> Finding | None:
    """Report hosts that have no cluster. Each other finding would follow from this one, and many would name site."""
    lost = [problem for problem in facts.outdated if problem.category == Category.LOST_CLUSTER]
    if lost:
        command = format_playbook(facts, "restore", RESTORE_OPTION)
        return Finding(ERROR, f"the cluster is lost. {lost[0].what}", command, tuple(facts.hosts), category=INVENTORY)
    if not facts.hosts or not all(host.is_empty for host in facts.hosts.values()):
        return None
    if foreign := tuple(name for name, host in facts.hosts.items() if host.has_other_installation):
        return _inventory_drift.report_other_installation(facts, foreign, severity=ERROR)
    # A run with a limit has not observed the other hosts.
    has_all_hosts = facts.hosts.keys() == facts.topology["hosts"].keys()
    what = "the cluster is not built yet" if has_all_hosts else f"nothing is installed on {show_hosts(facts.hosts)}"
    return Finding(ERROR, what, format_playbook(facts, "site"), tuple(facts.hosts), category=INVENTORY)


def validate(finding: Finding) -> None:
    """Refuse what the report would misread, or leave out."""
    if finding.severity is NOTE or {finding.category, *finding.also}.difference(CATEGORIES):
        raise ValueError(f"A finding has a severity or a category that status does not know: {finding}")


def compute_category_states(facts: ClusterFacts, findings: Sequence[Finding]) -> dict[str, str]:
    """Return the state of each category that the cluster has. It is HEALTHY only if all of it was checked."""
    states = dict.fromkeys(_list_categories(facts), HEALTHY)
    is_absent = _find_absent_cluster(facts) is not None
    unknown = CATEGORIES if is_absent else _unchecked.find_unknown_categories(facts)
    states.update({category: UNKNOWN for category in states if category in unknown})
    if findings and not is_absent:
        # The absence of a host in maintenance is only a warning, whatever is down there.
        is_broken = compute_cluster_state(findings) == BROKEN
        for category, state in _compute_worst_states(_find_effects(facts)).items():
            if states.get(category) == HEALTHY:
                states[category] = state if is_broken else WARNING
    return states | _compute_worst_states(findings)


def _list_categories(facts: ClusterFacts) -> list[str]:
    has_addons = facts.topology.get("addons") or any(get_category(addon.name) == ADDONS for addon in facts.api.addons)
    is_present = {
        ADDONS: has_addons or not facts.api.is_complete,
        LOAD_BALANCERS: facts.topology["api"]["balanced"],
        DNS: facts.settings.coredns,
    }
    return [category for category in CATEGORIES if is_present.get(category, True)]


def _find_effects(facts: ClusterFacts) -> Iterator[Finding]:
    """Yield what each check finds if it knows of no cause. The report leaves these out, but they are still faults."""
    hosts = {name: dataclasses.replace(host, lost_address="") for name, host in facts.hosts.items()}
    unexplained = dataclasses.replace(facts, hosts=hosts, topology={**facts.topology, "maintenance": {}}, broken={})
    for check in CHECKS:
        yield from check.run(unexplained)


def _compute_worst_states(findings: Iterable[Finding]) -> dict[str, str]:
    """Return the state of each category that has a finding."""
    states: dict[str, str] = {}
    # Warnings come first, so that BROKEN overwrites them.
    for finding in sorted(findings, key=lambda finding: finding.severity is ERROR):
        states.update(dict.fromkeys((finding.category, *finding.also), get_state(finding)))
    return states


def compute_cluster_state(findings: Iterable[Finding]) -> str:
    states = {get_state(finding) for finding in findings}
    if BROKEN in states:
        return BROKEN
    if WARNING in states:
        return WARNING
    return HEALTHY
