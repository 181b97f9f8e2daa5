# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: summary of the restarts of a run, and how long each component was not ready."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation, Sections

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


def restarts(observations: Mapping[str, Observation]) -> list[Restart]:
    """Restarts of this run in chronological order, as the module components reported them."""
    found = [
        # Hosts report the time of their own clock. Without the correction, restarts on two hosts could seem to overlap.
        Restart(host, name, round(float(restart["at"]) - float(observation.get("clock_skew") or 0), 3), float(restart["seconds"]))
        for host, observation in observations.items()
        for name, restart in (observation.get("restarts") or {}).items()
    ]
    return sorted(found, key=lambda restart: (restart.at, restart.host, restart.component))


def downtimes(returned: Sections, observation: Observation) -> dict[str, tuple[float, float]]:
    """Start and length of each restart in the observation that a module has returned. The other one is the fact of its host."""
    found = restarts({"": {"restarts": returned.get("restarts", {}), "clock_skew": observation.get("clock_skew", 0.0)}})
    return {one.component: (one.at, one.seconds) for one in found}


def most_at_once(found: Iterable[Restart]) -> int:
    """Highest number of components that were not ready at the same time."""
    # Sorting puts an end before a start at the same moment, so these two do not overlap.
    changes = sorted(change for restart in found for change in ((restart.at, 1), (restart.at + restart.seconds, -1)))
    highest = not_ready = 0
    for _time, difference in changes:
        not_ready += difference
        highest = max(highest, not_ready)
    return highest


def summary(found: Sequence[Restart]) -> list[str]:
    """One line for each component: its hosts, the longest interruption, and how many were not ready at once."""
    lines = []
    for name in dict.fromkeys(restart.component for restart in found):
        of_component = [restart for restart in found if restart.component == name]
        longest = max(of_component, key=lambda restart: restart.seconds)
        names = list(dict.fromkeys(restart.host for restart in of_component))
        hosts = ", ".join(names) if len(names) <= SHOWN_HOSTS else f"{len(names)} hosts"
        lines.append(
            f"{name}: restarted on {hosts}; not ready for {longest.seconds:.1f} s at most ({longest.host}), {most_at_once(of_component)} at a time"
        )
    return lines
