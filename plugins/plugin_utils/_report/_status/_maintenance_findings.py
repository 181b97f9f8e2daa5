# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reports the hosts that are out for maintenance.

That is only a warning, unless etcd or the API needs the host. The other checks leave these hosts out, but still report what their absence breaks.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterator

from ....module_utils._problem import ERROR, WARNING, Finding
from ....module_utils._timestamp import parse_api_time
from ..._common._facts._cluster_topology import get_maintenance
from ..._settings._hosts import _maintenance
from ._control_plane import describe_fault_tolerance
from ._model import ClusterFacts
from ._terms import API, ETCD, HOSTS, format_playbook


def check_maintenance(facts: ClusterFacts) -> Iterator[Finding]:
    for name, since in get_maintenance(facts.topology).items():
        what = _maintenance.describe(name, since)
        option = _maintenance.format_return_option(shlex.quote(name))
        command = format_playbook(facts, "maintenance", option)
        if _is_needed_for_quorum(facts, name):
            what += ", but it must stay on: another etcd member is down, and without both etcd has no quorum"
            yield Finding(ERROR, what, command, (name,), category=ETCD, since=parse_api_time(since))
            continue
        if _has_last_api_server(facts, name):
            what += ", but it must stay on: no other API server is ready"
            yield Finding(ERROR, what, command, (name,), category=API, since=parse_api_time(since))
            continue
        if any(member.name == name and not member.healthy for member in facts.etcd.members):
            what += describe_fault_tolerance(facts)
        node = facts.api.nodes.get(name)
        if node and node.ready and not node.cordoned:
            what += ", but its node takes pods. Take it out again before you switch it off, or bring it back"
        yield Finding(WARNING, what, command, (name,), category=HOSTS, since=parse_api_time(since))


def _is_needed_for_quorum(facts: ClusterFacts, name: str) -> bool:
    """Whether the failure of another member has used up the tolerance that let this one be shut down."""
    health = {member.name: member.healthy for member in facts.etcd.members if not member.learner}
    return health.get(name, False) and not all(health.values()) and not facts.etcd.spare


def _has_last_api_server(facts: ClusterFacts, name: str) -> bool:
    """Whether the other API servers have failed. Whoever takes the only master out has accepted the downtime."""
    ready = [host for host, server in facts.api.servers.items() if not server.cause]
    return ready == [name] and len(facts.api.servers) > 1
