# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: words which pods are outdated, for the summary of a run and for the playbook status."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts

RENEWS = "-e workers_drain=true"
"""The option with which site drains such nodes, and ends the pods that stay."""

MOST_REASONS = 8
SHOWN_PODS = 3


def of(observation: Observation) -> dict[str, list[str]]:
    """The reasons of a host with their pods, fit for a terminal."""
    found = itertools.islice(observation.get("outdated_pods", {}).items(), MOST_REASONS)
    return {one_line(reason): [one_line(pod) for pod in pods] for reason, pods in found}


def sentences(hosts: Mapping[str, Mapping[str, Sequence[str]]]) -> Iterator[tuple[str, tuple[str, ...]]]:
    """One for each reason, with its hosts."""
    for reason in dict.fromkeys(reason for reasons in hosts.values() for reason in reasons):
        names = tuple(name for name in hosts if reason in hosts[name])
        pods = sorted(pod for name in names for pod in hosts[name][reason])
        more = f" and {len(pods) - SHOWN_PODS} more" if len(pods) > SHOWN_PODS else ""
        yield (
            f"pods on {show_hosts(names)} still {reason}" + (f": {', '.join(pods[:SHOWN_PODS])}{more}" if pods else ""),
            names,
        )
