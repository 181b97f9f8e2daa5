# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: leader election through a Lease. It needs no synchronized clocks."""

from __future__ import annotations

import os
import time
from typing import Any

from . import _client

LEASES = _client.Resource("/apis/coordination.k8s.io/v1", "leases", namespaced=True)

DURATION_SECONDS = 20
"""Another process takes the Lease if it has not changed for so long."""
RENEW_SECONDS = 4


class Lease:
    """One candidate for a Lease."""

    def __init__(self, client: _client.Client, *, namespace: str, name: str) -> None:
        self._client = client
        self._namespace = namespace
        self._name = name
        self._holder = f"{os.uname().nodename}_{os.urandom(8).hex()}"
        self._seen_version = ""
        self._seen_at = 0.0
        self._renewed = float("-inf")

    def is_held(self) -> bool:
        """Renew the Lease, or take it if it is free. Ask before each action that only the leader may do."""
        now = time.monotonic()
        if now - self._renewed < RENEW_SECONDS:
            return True
        path = LEASES.path(name=self._name, namespace=self._namespace)
        live = self._client.get(path)
        if live and not self._is_available(live, now=now):
            return False
        timestamp = time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime())
        wanted = dict(live or {"metadata": {"name": self._name}})
        wanted["spec"] = {
            "holderIdentity": self._holder,
            "leaseDurationSeconds": DURATION_SECONDS,
            "renewTime": timestamp,
        }
        try:
            if live:
                self._client.request("PUT", path, body=wanted)
            else:
                self._client.request("POST", LEASES.path(namespace=self._namespace), body=wanted)
        except _client.KubernetesError as error:
            if error.status == 409:
                return False
            raise
        self._renewed = now
        return time.monotonic() - now < DURATION_SECONDS / 2

    def _is_available(self, live: dict[str, Any], *, now: float) -> bool:
        """Return whether this process holds the Lease, or has not seen it change for its whole duration."""
        version = live["metadata"]["resourceVersion"]
        if version != self._seen_version:
            self._seen_version = version
            self._seen_at = time.monotonic()
        holder = (live.get("spec") or {}).get("holderIdentity")
        return holder == self._holder or now - self._seen_at > DURATION_SECONDS
