# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: waits until a controller manager leads.

After a restart of the leader, none does until its lease has expired. A pod that is evicted meanwhile stays in its
Services, and is not replaced.
"""

from __future__ import annotations

import contextlib
import time

from .._timestamp import parse_api_time
from . import _client, _lease

LEASE = _lease.LEASES.path(name="kube-controller-manager", namespace="kube-system")
POLL_SECONDS = 0.25
START_SECONDS = 6
"""For a new leader to start its controllers."""


def await_leader(client: _client.Client) -> None:
    """Return when the lease is renewed.

    A broken cluster has to be drained too, so this gives up after two durations of the lease.
    """
    with contextlib.suppress(_client.KubernetesError, KeyError, ValueError):
        first = client.request("GET", LEASE)["spec"]
        age = max(0.0, time.time() - parse_api_time(first["renewTime"]))
        deadline = time.monotonic() + 2 * first["leaseDurationSeconds"] + START_SECONDS - age
        current = first
        while time.monotonic() < deadline:
            if current != first:
                seconds_as_leader = parse_api_time(current["renewTime"]) - parse_api_time(current["acquireTime"])
                if seconds_as_leader >= START_SECONDS:
                    return
            time.sleep(POLL_SECONDS)
            current = client.request("GET", LEASE)["spec"]
