# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the symptoms of leaders and of aggregated APIs."""

from __future__ import annotations

from collections.abc import Iterator

from .._kubernetes import _cluster_state, _readiness
from .._timestamp import parse_api_time
from ._model import CLOUD_CONTROLLER, Symptom, attach_object, get_field
from ._reader import Listing, ProbeContext

LEASES = Listing(
    "/apis/coordination.k8s.io/v1", "leases", fields=f"metadata.namespace={_cluster_state.LEASE_NAMESPACE}"
)
API_SERVICES = Listing("/apis/apiregistration.k8s.io/v1", "apiservices")

ELECTION_SECONDS = 10
"""Time for another candidate to take a Lease that has expired."""
START_SECONDS = 60


def probe_leaders(context: ProbeContext) -> Iterator[Symptom]:
    """Find leader Leases that nobody renews. Those of other software are left out: they stay when it is removed."""
    leases = {lease["metadata"]["name"]: lease for lease in context.list_objects(LEASES)}
    holders = _cluster_state.find_lease_holders(leases)
    for name in (*_cluster_state.CONTROLLERS, CLOUD_CONTROLLER):
        lease = leases.get(name)
        if lease is None:
            if name != CLOUD_CONTROLLER and not context.limits:
                yield Symptom(name, "its Lease does not exist", is_serious=True)
            continue
        renewed_at = parse_api_time(get_field(lease, "spec", "renewTime"))
        duration = get_field(lease, "spec", "leaseDurationSeconds") or 0
        if context.now - renewed_at <= duration + ELECTION_SECONDS:
            continue
        cause = "nobody takes its Lease"
        if name in holders:
            cause = f"{holders[name]} does not renew the Lease, and no other takes it"
        symptom = Symptom(name, cause, is_serious=True, node=holders.get(name, ""), since=renewed_at)
        yield attach_object(symptom, "lease", lease)


def probe_aggregated_apis(context: ProbeContext) -> Iterator[Symptom]:
    """Find APIServices that the API servers cannot reach. One whose pods may still be starting is not serious."""
    for api_service in context.list_objects(API_SERVICES):
        available = _readiness.get_condition(api_service, "Available")
        if not get_field(api_service, "spec", "service") or available.get("status") != "False":
            continue
        since = parse_api_time(available.get("lastTransitionTime"))
        is_misconfigured = available.get("reason") in ("ServiceNotFound", "ServicePortError")
        is_serious = is_misconfigured or context.now - since > START_SECONDS
        cause = _readiness.explain_condition(available, absent="")
        symptom = Symptom(api_service["metadata"]["name"], cause, is_serious, since=since)
        yield attach_object(symptom, "apiservice", api_service)
