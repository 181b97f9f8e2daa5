# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: sends one HTTP request through Traefik to a server of the smoke test."""

from __future__ import annotations

from .._host import _http

PORTS = {"http": 80, "https": 443}


def check_request(address: str, host: str) -> str:
    """Return why a request for a host name does not get the answer of CoreDNS; empty if it does."""
    for scheme, port in PORTS.items():
        # No certificate is valid for the host name of the test, and the request has no secret.
        answer = _http.send_request(
            f"{scheme}://{address}:{port}/health", headers={"Host": host}, context=_http.create_tls_context()
        )
        # Users may redirect all requests to HTTPS.
        if not 300 <= answer.status < 400:
            break
    if answer.status == 200 and answer.body == "OK":
        return ""
    return f"HTTP {answer.status} {answer.body.strip()[:60]!r}" if answer.status else answer.body
