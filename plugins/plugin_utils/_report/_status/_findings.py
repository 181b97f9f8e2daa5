# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the table of checks on the facts about a cluster, and sums up their findings."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable

from ....module_utils._problem import ERROR, NOTE, Finding, show_hosts
from ..._state._witness._categories import Category
from ..._state._witness._validation import RESTORE_OPTION
from . import _inventory_drift, _symptoms
from ._checks import CHECKS
from ._model import ClusterFacts
from ._terms import (
    ADDONS,
    ADMISSION,
    API,
    BROKEN,
    CATEGORIES,
    CERTIFICATES,
    DNS,
    HEALTHY,
    HOSTS,
    INVENTORY,
    KEYS,
    LOAD_BALANCERS,
    NETWORK,
    NODES,
    UNKNOWN,
    VERSIONS,
    WARNING,
    WORKLOADS,
    format_playbook,
    get_state,
)
from ._workloads import get_category


def run_checks(facts: ClusterFacts) -> list[Finding]:
    """Return all problems of the cluster: what is broken first, then in the order of the categories."""
    lost = [problem for problem in facts.outdated if problem.category == Category.LOST_CLUSTER]
    if lost:
        # Each other finding would follow from this one, and many would name site.
        command = format_playbook(facts, "restore", RESTORE_OPTION)
        what = f"the cluster is lost. {lost[0].what}"
        return [Finding(ERROR, what, command, tuple(facts.hosts), category=INVENTORY, name="inventory")]
    if facts.hosts and all(host.is_empty for host in facts.hosts.values()):
        if foreign := tuple(name for name, host in facts.hosts.items() if host.has_other_installation):
            finding = _inventory_drift.report_other_installation(facts, foreign, severity=ERROR)
            return [dataclasses.replace(finding, name="inventory")]
        # A run with a limit knows nothing about the other hosts.
        has_all_hosts = facts.hosts.keys() == facts.topology["hosts"].keys()
        what = "the cluster is not built yet" if has_all_hosts else f"nothing is installed on {show_hosts(facts.hosts)}"
        command = format_playbook(facts, "site")
        return [Finding(ERROR, what, command, tuple(facts.hosts), category=INVENTORY, name="inventory")]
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


def validate(finding: Finding) -> None:
    """Refuse what the report would misread, or leave out."""
    if finding.severity is NOTE or {finding.category, *finding.also}.difference(CATEGORIES):
        raise ValueError(f"A finding has a severity or a category that status does not know: {finding}")


def compute_category_states(facts: ClusterFacts, findings: Iterable[Finding]) -> dict[str, str]:
    """Return the state of each category that the cluster has. It is UNKNOWN if it could not be checked."""
    states = dict.fromkeys(CATEGORIES, HEALTHY)
    if facts.hosts and all(host.problem for host in facts.hosts.values()):
        states.update(dict.fromkeys((NETWORK, LOAD_BALANCERS, CERTIFICATES, KEYS, VERSIONS, HOSTS), UNKNOWN))
    if facts.is_locked_out:
        states[API] = UNKNOWN
    if not facts.api.is_complete:
        states.update(dict.fromkeys((NODES, DNS, ADDONS, ADMISSION, WORKLOADS), UNKNOWN))
    elif not facts.topology.get("addons") and all(get_category(addon.name) == DNS for addon in facts.api.addons):
        del states[ADDONS]
    states.update({category: UNKNOWN for category, _what in _symptoms.list_unchecked(facts)})
    if not facts.topology["api"]["balanced"]:
        del states[LOAD_BALANCERS]
    if not facts.settings.coredns:
        del states[DNS]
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
