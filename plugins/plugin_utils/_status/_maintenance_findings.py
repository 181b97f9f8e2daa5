# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reports the hosts that are out for maintenance.

That is only a warning. The other checks leave these hosts out, but still report what their absence breaks.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._timestamp import parse_api_time
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import get_maintenance
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _maintenance
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._control_plane import describe_fault_tolerance
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import ClusterFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    HOSTS,
    WARNING,
    StatusFinding,
    format_playbook,
)


def check_maintenance(facts: ClusterFacts) -> Iterator[StatusFinding]:
    for name, since in get_maintenance(facts.topology).items():
        what = _maintenance.describe(name, since)
        option = _maintenance.format_return_option(shlex.quote(name))
        if any(member.name == name and not member.healthy for member in facts.etcd.members):
            what += describe_fault_tolerance(facts)
        node = facts.api.nodes.get(name)
        if node and node.ready and not node.cordoned:
            what += ", but its node takes pods. Take it out again before you switch it off, or bring it back"
        command = format_playbook(facts, "maintenance", option)
        yield StatusFinding(WARNING, HOSTS, what, command, (name,), since=parse_api_time(since))
