# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the symptoms of leaders and of aggregated APIs."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cluster_state, _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import (
    CLOUD_CONTROLLER,
    Symptom,
    about,
    field,
    seconds_of,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Listing, Look

LEASES = Listing(
    "/apis/coordination.k8s.io/v1", "leases", fields=f"metadata.namespace={_cluster_state.LEASE_NAMESPACE}"
)
API_SERVICES = Listing("/apis/apiregistration.k8s.io/v1", "apiservices")

ELECTION_SECONDS = 10
"""Time for another candidate to take a Lease that has expired."""
START_SECONDS = 60


def leaders(look: Look) -> Iterator[Symptom]:
    """Leases that nobody renews. Those of other software are left out, because they stay when it is removed."""
    leases = {lease["metadata"]["name"]: lease for lease in look.objects(LEASES)}
    holders = _cluster_state.holders(leases)
    for name in (*_cluster_state.CONTROLLERS, CLOUD_CONTROLLER):
        if name not in leases:
            if name != CLOUD_CONTROLLER and not look.limits:
                yield Symptom(name, "its Lease does not exist", is_serious=True)
            continue
        renewed = seconds_of(field(leases[name], "spec", "renewTime"))
        if look.now - renewed > (field(leases[name], "spec", "leaseDurationSeconds") or 0) + ELECTION_SECONDS:
            cause = (
                f"{holders[name]} does not renew the Lease, and no other takes it"
                if name in holders
                else "nobody takes its Lease"
            )
            yield about(
                Symptom(name, cause, is_serious=True, node=holders.get(name, ""), since=renewed), "lease", leases[name]
            )


def aggregated_apis(look: Look) -> Iterator[Symptom]:
    """APIServices that the API servers cannot reach. One whose pods may still be starting is not serious."""
    for one in look.objects(API_SERVICES):
        available = _readiness.condition(one, "Available")
        if field(one, "spec", "service") and available.get("status") == "False":
            since = seconds_of(available.get("lastTransitionTime"))
            is_serious = look.now - since > START_SECONDS or available.get("reason") in (
                "ServiceNotFound",
                "ServicePortError",
            )
            symptom = Symptom(
                one["metadata"]["name"], _readiness.explanation(available, absent=""), is_serious, since=since
            )
            yield about(symptom, "apiservice", one)
