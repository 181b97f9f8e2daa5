# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the list of all checks of the preflight, and the lines that their findings become."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import (
    _addon_ports,
    _fitness,
    _immutable,
    _network_findings,
    _new_versions,
    _system_checks,
    _upgrade,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import (
    Check,
    Facts,
    Finding,
    Severity,
    on_each_host,
)

MOST_LINES = 30

CHECKS: tuple[Check, ...] = (
    on_each_host(_immutable.check_identity, _fitness.check, _system_checks.check),
    _immutable.check_settings,
    on_each_host(
        _network_findings.check_kernel,
        _network_findings.check_proxy,
        _network_findings.check_engine,
        _network_findings.check_ipv6,
    ),
    _network_findings.check_virtual_address,
    _network_findings.check_policies,
    _addon_ports.check,
    _new_versions.check,
    _upgrade.check,
)


def findings(facts: Facts) -> list[Finding]:
    return [finding for check in CHECKS for finding in check(facts)]


def of_hosts(facts: Facts) -> list[Finding]:
    """Without those that compare the inventory with what an earlier run has set up."""
    return [finding for check in CHECKS if check is not _immutable.check_settings for finding in check(facts)]


def lines(found: Iterable[Finding], severity: Severity) -> list[str]:
    """The findings of one severity. Hosts with the same one share a line. If each of many hosts has its own, they would not fit on a screen."""
    chosen = [one for one in found if one.severity is severity]
    hosts: dict[str, list[str]] = {}
    for one in chosen:
        if one.hosts:
            hosts.setdefault(one.text, []).extend(one.hosts)
    shown = [f"{show_hosts(names)}: {text}" for text, names in [*hosts.items()][:MOST_LINES]]
    more = [f"... and {len(hosts) - MOST_LINES} more."] if len(hosts) > MOST_LINES else []
    return [*shown, *more, *(one.text for one in chosen if not one.hosts)]
