# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: summary of the restarts of a run, and how long each component was not ready."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence

from ...module_utils._host_observation import Observation, Sections

SHOWN_HOSTS = 10


@dataclasses.dataclass(frozen=True)
class Restart:
    """One restart of a component.

    Attributes:
        host: name of the host.
        component: name of the component.
        at: start of the restart, in seconds since the epoch, by the clock of the control node.
        seconds: seconds until the component was ready again.
    """

    host: str
    component: str
    at: float
    seconds: float


def collect_restarts(observations: Mapping[str, Observation]) -> list[Restart]:
    """Return the restarts of this run in chronological order, as the module components reported them."""
    restarts = []
    for host, observation in observations.items():
        for component, reported in (observation.get("restarts") or {}).items():
            # Hosts report the time of their own clock. Without the correction, restarts on two hosts could seem to
            # overlap.
            start = float(reported["at"]) - float(observation.get("clock_skew") or 0)
            restarts.append(Restart(host, component, at=round(start, 3), seconds=float(reported["seconds"])))
    return sorted(restarts, key=lambda restart: (restart.at, restart.host, restart.component))


def collect_downtimes(returned: Sections, observation: Observation) -> dict[str, tuple[float, float]]:
    """Return the start and the length of each restart that a module has returned, by component.

    C(observation) is the fact of the host, which has the skew of its clock.
    """
    combined: Observation = {"restarts": returned.get("restarts", {}), "clock_skew": observation.get("clock_skew", 0.0)}
    return {restart.component: (restart.at, restart.seconds) for restart in collect_restarts({"": combined})}


def count_max_concurrent(restarts: Iterable[Restart]) -> int:
    """Return the highest number of components that were not ready at the same time."""
    events = []
    for restart in restarts:
        events.append((restart.at, 1))
        events.append((restart.at + restart.seconds, -1))
    highest = 0
    not_ready = 0
    # Sorting puts an end before a start at the same moment, so these two do not overlap.
    for _time, difference in sorted(events):
        not_ready += difference
        highest = max(highest, not_ready)
    return highest


def summarize(restarts: Sequence[Restart]) -> list[str]:
    """Return a line for each component: its hosts, the longest interruption, and how many were not ready at once."""
    by_component: dict[str, list[Restart]] = {}
    for restart in restarts:
        by_component.setdefault(restart.component, []).append(restart)
    return [_summarize_component(name, group) for name, group in by_component.items()]


def _summarize_component(name: str, restarts: Sequence[Restart]) -> str:
    longest = max(restarts, key=lambda restart: restart.seconds)
    hosts = list(dict.fromkeys(restart.host for restart in restarts))
    shown_hosts = ", ".join(hosts) if len(hosts) <= SHOWN_HOSTS else f"{len(hosts)} hosts"
    return (
        f"{name}: restarted on {shown_hosts}; not ready for {longest.seconds:.1f} s at most ({longest.host}), "
        f"{count_max_concurrent(restarts)} at a time"
    )
