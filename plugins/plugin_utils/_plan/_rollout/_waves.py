# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: chooses the workers that change at the same time, unless the user sets a batch."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Collection, Mapping, Sequence

from ....module_utils._kubernetes._wave_limits import Limit
from ....module_utils._problem import to_one_line

AUTO = "auto"
"""The value of a batch with which the run chooses the waves."""

MAX_SHOWN_LIMITS = 5


@dataclasses.dataclass(frozen=True)
class Rules:
    """What a wave has to keep to.

    Attributes:
        size: the most nodes in a wave.
        limits: what drained nodes use up. Nodes that are not drained move no pod, and use nothing.
        alone: the nodes that share a wave with no other.
    """

    size: int = 1
    limits: Sequence[Limit] = ()
    alone: Collection[str] = ()


ONE_AT_A_TIME = Rules()


def build_rules(
    size: int, *, limits: Sequence[Limit] | None, drained: Mapping[str, str], unguarded: Collection[str] = ()
) -> Rules:
    """Return the rules for some hosts.

    Args:
        size: the most nodes in a wave.
        limits: by the names of Nodes; None if the API has not told them.
        drained: the name of the Node of each host that is drained.
        unguarded: the hosts that stop their pods without a drain, so that no budget protects these.
    """
    if limits is None:
        return Rules(size, alone={*drained, *unguarded})
    hosts = {node: host for host, node in drained.items()}
    host_limits = []
    for limit in limits:
        uses = {hosts[node]: amount for node, amount in limit["uses"].items() if node in hosts}
        host_limits.append(Limit(name=limit["name"], most=limit["most"], uses=uses))
    return Rules(size, host_limits, alone=set(unguarded))


def split(hosts: Sequence[str], rules: Rules) -> tuple[list[list[str]], list[str]]:
    """Put each host into the first wave that has room for it. Also return the limits that have kept hosts apart.

    A wave has at least one host, even if this alone exceeds a limit.
    """
    uses: dict[str, dict[int, int]] = collections.defaultdict(dict)
    for number, limit in enumerate(rules.limits):
        for host, amount in limit["uses"].items():
            uses[host][number] = amount

    waves: list[list[str]] = []
    open_waves: list[tuple[list[str], collections.Counter[int]]] = []
    reasons: set[str] = set()
    for host in hosts:
        if host in rules.alone:
            waves.append([host])
            continue
        open_waves = [(wave, used) for wave, used in open_waves if len(wave) < rules.size]
        for wave, used in open_waves:
            exceeded = _list_exceeded(rules.limits, used=used, added=uses[host])
            if not exceeded:
                wave.append(host)
                used.update(uses[host])
                break
            reasons.update(exceeded)
        else:
            waves.append([host])
            open_waves.append((waves[-1], collections.Counter(uses[host])))
    return waves, sorted(reasons)


def _list_exceeded(limits: Sequence[Limit], *, used: collections.Counter[int], added: Mapping[int, int]) -> list[str]:
    """A host may join a wave in which it is the only one that uses a limit."""
    return [
        limits[number]["name"]
        for number, amount in added.items()
        if used[number] and used[number] + amount > limits[number]["most"]
    ]


def describe_limits(names: Sequence[str]) -> str:
    """Return why waves are smaller. The names come from any user of the cluster."""
    shown = ", ".join(to_one_line(name) for name in names[:MAX_SHOWN_LIMITS])
    if len(names) > MAX_SHOWN_LIMITS:
        shown += f" and {len(names) - MAX_SHOWN_LIMITS} more"
    return f"nodes are kept apart for {shown}" if names else ""
