# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: findings about processes and pods that do not run as the collection has defined them."""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    HOSTS,
    NODES,
    WARNING,
    Finding,
    grouped,
    playbook,
    ssh,
)


def overrides(facts: Facts) -> Iterator[Finding]:
    for (component, what), names in grouped(
        (one, name) for name, host in facts.hosts.items() for one in host.overrides
    ).items():
        yield Finding(
            WARNING, HOSTS, f"{show_hosts(names)}: {what}", ssh(facts, names, f"systemctl status {component}"), names
        )


def deviations(facts: Facts) -> Iterator[Finding]:
    for (component, what), names in grouped(
        (one, name) for name, host in facts.hosts.items() for one in host.deviations
    ).items():
        yield Finding(
            WARNING,
            HOSTS,
            f"{component} on {show_hosts(names)} needs a restart: {what}",
            playbook(facts, "site"),
            names,
        )


def find_denied_signals(facts: Facts) -> Iterator[Finding]:
    names = tuple(name for name, host in facts.hosts.items() if host.denies_signals)
    if names:
        what = f"AppArmor denies signals within containers on {show_hosts(names)}, see docs/hosts.md#apparmor"
        reboot = playbook(facts, "reboot", "-e reboot_all=true", "--limit", shlex.quote(",".join(names)))
        yield Finding(WARNING, NODES, what, f"{playbook(facts, 'site')} && {reboot}", names)


def outdated_pods(facts: Facts) -> Iterator[Finding]:
    for what, names in _outdated_pods.sentences({name: host.outdated_pods for name, host in facts.hosts.items()}):
        yield Finding(WARNING, NODES, what, playbook(facts, "site", _outdated_pods.RENEWS), names)
    of_pools = {
        name: {node.outdated_pods: ()} for name, node in facts.api.nodes.items() if node.pool and node.outdated_pods
    }
    for what, names in _outdated_pods.sentences(of_pools):
        drain = f"kubectl drain {min(names)} --ignore-daemonsets --delete-emptydir-data"
        yield Finding(WARNING, NODES, f"{what}. Replace these machines, or drain and reboot them", drain, names)
