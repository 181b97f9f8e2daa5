# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: describes pods that still run with former settings, for summaries and for status."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping, Sequence

from ...module_utils._components._outdated_pods import PACKAGES
from ...module_utils._host_observation import Observation
from ...module_utils._problem import show_hosts, to_one_line

DRAIN_OPTION = "-e workers_drain=true"
"""The option with which site drains such nodes, and ends the pods that stay."""

MAX_REASONS = 8
MAX_SHOWN_PODS = 3


def read_reasons(observation: Observation) -> dict[str, list[str]]:
    """Return the outdated pods of a host by reason. All texts are safe to print."""
    reported = observation.get("outdated_pods", {})
    reasons = {}
    for reason, pods in itertools.islice(reported.items(), MAX_REASONS):
        reasons[to_one_line(reason)] = [to_one_line(pod) for pod in pods]
    return reasons


def describe(hosts: Mapping[str, Mapping[str, Sequence[str]]]) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield a sentence and the affected hosts for each reason. C(hosts) has the pods of each host by reason."""
    hosts_by_reason: dict[str, list[str]] = {}
    pods_by_reason: dict[str, list[str]] = {}
    for name, reasons in hosts.items():
        for reason, pods in reasons.items():
            hosts_by_reason.setdefault(reason, []).append(name)
            pods_by_reason.setdefault(reason, []).extend(pods)
    for reason, names in hosts_by_reason.items():
        sentence = f"pods on {show_hosts(names)} still {reason}"
        pods = sorted(pods_by_reason[reason])
        if pods:
            sentence += f": {', '.join(pods[:MAX_SHOWN_PODS])}"
        if len(pods) > MAX_SHOWN_PODS:
            sentence += f" and {len(pods) - MAX_SHOWN_PODS} more"
        yield sentence, tuple(names)


def find_package(sentence: str) -> str:
    """Return the package whose former version the pods of a sentence use; empty if they have another reason."""
    return next((package for package in PACKAGES if f" still use {package} " in sentence), "")
