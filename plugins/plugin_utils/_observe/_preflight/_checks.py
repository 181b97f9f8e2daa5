# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the list of all checks of the preflight, and the lines that their findings become.

A check gets PreflightFacts, and yields findings. A test fails if a function check_* is never used.
"""

from __future__ import annotations

from collections.abc import Iterable

from ....module_utils._problem import Finding, Severity, show_hosts
from . import (
    _addon_ports,
    _adopted,
    _fitness,
    _immutable,
    _maintenance_findings,
    _moved_hosts,
    _network_findings,
    _network_policies,
    _new_versions,
    _overlap_findings,
    _proxy_findings,
    _public_addresses,
    _system_checks,
    _token_findings,
    _trial_findings,
    _upgrade,
    _version_changes,
)
from ._model import Check, PreflightFacts, combine_host_checks

MAX_LINES = 30

CHECKS: tuple[Check, ...] = (
    combine_host_checks(_immutable.check_identity, _fitness.check, _system_checks.check, _proxy_findings.check),
    _immutable.check_settings,
    _immutable.check_data_directories,
    _overlap_findings.check,
    _token_findings.check,
    _moved_hosts.check,
    combine_host_checks(
        _network_findings.check_kernel,
        _network_findings.check_proxy,
        _network_findings.check_ipv6,
    ),
    _network_findings.check_virtual_address,
    _network_findings.check_isolation,
    _network_findings.check_room,
    _public_addresses.check,
    _network_policies.check_engine,
    _network_policies.check_policies,
    _addon_ports.check,
    _adopted.check_announcing_nodes,
    _adopted.check_pinned_versions,
    _new_versions.check,
    _trial_findings.check,
    _maintenance_findings.check,
    _upgrade.check,
    _version_changes.check,
)


def run_checks(facts: PreflightFacts) -> list[Finding]:
    """Run all checks."""
    return _collect_findings(CHECKS, facts)


def run_host_checks(facts: PreflightFacts) -> list[Finding]:
    """Run all checks but the one that compares the inventory with the settings that the cluster was built with."""
    checks = [check for check in CHECKS if check is not _immutable.check_settings]
    return _collect_findings(checks, facts)


def _collect_findings(checks: Iterable[Check], facts: PreflightFacts) -> list[Finding]:
    collected: list[Finding] = []
    for check in checks:
        collected.extend(check(facts))
    return collected


def format_findings(all_findings: Iterable[Finding], severity: Severity) -> list[str]:
    """Format the findings of one severity.

    Hosts with the same finding share a line. The number of these lines is limited, so that they fit on a screen.
    """
    hosts_by_text: dict[str, list[str]] = {}
    cluster_lines = []
    for finding in all_findings:
        if finding.severity is not severity:
            continue
        if finding.hosts:
            hosts_by_text.setdefault(finding.what, []).extend(finding.hosts)
        else:
            cluster_lines.append(finding.what)
    shown = list(hosts_by_text.items())[:MAX_LINES]
    host_lines = [f"{show_hosts(hosts)}: {text}" for text, hosts in shown]
    if len(hosts_by_text) > MAX_LINES:
        host_lines.append(f"... and {len(hosts_by_text) - MAX_LINES} more.")
    return host_lines + cluster_lines
