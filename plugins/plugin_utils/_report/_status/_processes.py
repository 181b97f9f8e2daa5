# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: findings about processes and pods that do not run as the collection has defined them."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ....module_utils._problem import WARNING, Finding, show_hosts
from ..._observe import _outdated_pods
from ._model import ClusterFacts
from ._terms import HOSTS, NODES, format_on_host, format_playbook, group_hosts_by


def check_overrides(facts: ClusterFacts) -> Iterator[Finding]:
    """Report drop-ins, files and processes that override the definition of a component."""
    for (component, override), names in group_hosts_by(facts, lambda host: host.overrides).items():
        command = format_on_host(facts, names, f"systemctl cat {component}")
        yield Finding(WARNING, f"{show_hosts(names)}: {override}", command, names, category=HOSTS)


def check_processes(facts: ClusterFacts) -> Iterator[Finding]:
    """Report processes whose binary, flags or environment differ from their unit."""
    for (component, deviation), names in group_hosts_by(facts, lambda host: host.deviations).items():
        what = f"{component} on {show_hosts(names)} needs a restart: {deviation}"
        yield Finding(WARNING, what, format_playbook(facts, "site"), names, category=HOSTS)


def check_apparmor(facts: ClusterFacts) -> Iterator[Finding]:
    names = tuple(name for name, host in facts.hosts.items() if host.denies_signals)
    if names:
        what = f"AppArmor denies signals within containers on {show_hosts(names)}, see docs/hosts.md#apparmor"
        reboot = format_playbook(facts, "reboot", "-e reboot_all=true", "--limit", shlex.quote(",".join(names)))
        yield Finding(WARNING, what, f"{format_playbook(facts, 'site')} && {reboot}", names, category=NODES)


def check_outdated_pods(facts: ClusterFacts) -> Iterator[Finding]:
    """Report pods that still use a former container runtime or former network settings."""
    host_reasons = {name: host.outdated_pods for name, host in facts.hosts.items()}
    for what, names in _outdated_pods.describe(host_reasons):
        command = format_playbook(facts, "site", _outdated_pods.DRAIN_OPTION)
        if package := _outdated_pods.find_package(what):
            # The host may lack the wanted version too, which site would refuse.
            command = format_playbook(facts, "upgrade", f"-e upgrade_only={package}")
        yield Finding(WARNING, what, command, names, category=NODES)
    pool_reasons = {
        name: {node.outdated_pods: ()} for name, node in facts.api.nodes.items() if node.pool and node.outdated_pods
    }
    for what, names in _outdated_pods.describe(pool_reasons):
        drain = f"kubectl drain {min(names)} --ignore-daemonsets --delete-emptydir-data"
        yield Finding(
            WARNING, f"{what}. Replace these machines, or drain and reboot them", drain, names, category=NODES
        )
