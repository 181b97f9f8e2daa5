# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: HTTP requests and TLS client contexts.

Separate from _host, because few modules need it and its imports are slow.
"""

from __future__ import annotations

import contextlib
import dataclasses
import http.client
import os
import ssl
import urllib.parse
from collections.abc import Mapping

from ._host import HostError

OBSERVATION_TIMEOUT = 2.0
"""How long an observation waits for the API or for etcd. Without a response, their state is unknown."""


@dataclasses.dataclass(frozen=True)
class HttpResponse:
    """Response to an HTTP request. If the request failed, the status is 0 and the body says why."""

    status: int
    body: str


def create_tls_context(
    *, ca: str | None = None, certificate: str | None = None, key: str | None = None
) -> ssl.SSLContext:
    """Create a TLS client context from certificate files.

    Without a CA the server is not verified: use that only for probes on localhost.
    """
    try:
        # Not create_default_context: without a CA it loads all CAs of the operating system, which takes 50 ms.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        if ca:
            context.load_verify_locations(cafile=ca)
        else:
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
        # The bundle may contain an intermediate CA without its root. Python 3.9 has no name for the flag.
        context.verify_flags |= getattr(ssl, "VERIFY_X509_PARTIAL_CHAIN", 0x80000)
        if certificate:
            context.load_cert_chain(certificate, key)
    except (OSError, ssl.SSLError) as error:
        raise HostError(f"Loading the certificates {ca}, {certificate} and the key {key} failed: {error}.") from error
    return context


def send_request(
    url: str,
    *,
    method: str = "GET",
    body: bytes | None = None,
    headers: Mapping[str, str] | None = None,
    context: ssl.SSLContext | None = None,
    timeout: float = 5.0,
) -> HttpResponse:
    """Send an HTTP or HTTPS request. If it fails, the answer has status 0; no exception is raised."""
    try:
        parts = urllib.parse.urlsplit(url)
        connection: http.client.HTTPConnection
        if parts.scheme == "https":
            connection = http.client.HTTPSConnection(parts.hostname or "", parts.port, context=context, timeout=timeout)
        else:
            connection = http.client.HTTPConnection(parts.hostname or "", parts.port, timeout=timeout)
        target = f"{parts.path}?{parts.query}" if parts.query else parts.path
        with contextlib.closing(connection):
            connection.request(method, target, body, dict(headers or {}))
            response = connection.getresponse()
            return HttpResponse(response.status, response.read().decode("utf-8", "replace"))
    # ValueError: the URL is not valid. A member of etcd announces its own.
    except (OSError, ValueError, http.client.HTTPException) as error:
        return HttpResponse(0, f"{type(error).__name__}: {error}")


def get_with_certificate(url: str, *, ca: str, certificate: str, key: str) -> HttpResponse | None:
    """Send a request with a client certificate.

    Return None if the host does not have the certificate, or cannot use it.
    """
    if not os.path.exists(certificate):
        return None
    try:
        context = create_tls_context(ca=ca, certificate=certificate, key=key)
    except HostError:
        return None
    return send_request(url, context=context, timeout=OBSERVATION_TIMEOUT)
