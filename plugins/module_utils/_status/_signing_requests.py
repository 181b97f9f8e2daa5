# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds CertificateSigningRequests that are approved, and that nothing signs."""

from __future__ import annotations

from collections.abc import Iterator

from .._kubernetes import _readiness
from .._timestamp import parse_api_time
from ._model import Symptom, attach_object, get_field
from ._reader import Listing, ProbeContext

SIGNING_REQUESTS = Listing("/apis/certificates.k8s.io/v1", "certificatesigningrequests")

SIGNING_SECONDS = 300
"""Time for a signer to work off a burst, or to ask a CA outside of the cluster."""


def probe_signing_requests(context: ProbeContext) -> Iterator[Symptom]:
    """Find the requests. The cause of a symptom is the name of the signer."""
    for request in context.list_objects(SIGNING_REQUESTS):
        approval = _readiness.get_condition(request, "Approved")
        is_answered = get_field(request, "status", "certificate") or _readiness.get_condition(request, "Failed")
        approved_at = parse_api_time(approval.get("lastTransitionTime"))
        if approval and not is_answered and context.now - approved_at > SIGNING_SECONDS:
            symptom = Symptom(request["metadata"]["name"], request["spec"]["signerName"], since=approved_at)
            yield attach_object(symptom, "certificatesigningrequest", request)
