# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds webhooks for admission and conversion that an API server cannot call."""

from __future__ import annotations

import base64
import dataclasses
import socket
import ssl
import urllib.parse
from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Symptom, Thing, field
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Listing, Look

CONFIGURATIONS = {
    kind: Listing("/apis/admissionregistration.k8s.io/v1", f"{kind}s", page=100)
    for kind in ("mutatingwebhookconfiguration", "validatingwebhookconfiguration")
}
DEFINITION = "customresourcedefinition"

MOST_BACKENDS = 40
CONNECT_SECONDS = 3.0

REJECTED_BY_GO_TOO = (7, 9, 10, 19, 20, 21, 62, 64)
"""Codes of OpenSSL for a wrong signature, time, issuer or name. It has further rules that an API server does not have."""
SELF_SIGNED = 18
"""OpenSSL also reports this for a certificate with the same subject as its CA, which an API server accepts."""


@dataclasses.dataclass(frozen=True)
class Backend:
    """The server of webhooks: a Service, or the host of a URL if there is no namespace. C(bundle) has its CAs in Base64."""

    namespace: str
    name: str
    port: int
    bundle: str

    @classmethod
    def of(cls, client: Thing) -> Backend:
        bundle = client.get("caBundle") or ""
        if service := client.get("service"):
            return cls(service["namespace"], service["name"], service.get("port", 443), bundle)
        # The path of a URL may be a secret.
        url = urllib.parse.urlsplit(client["url"])
        return cls("", url.hostname or "", url.port or 443, bundle)

    def __str__(self) -> str:
        return f"the Service {self.namespace}/{self.name}" if self.namespace else f"{self.name}:{self.port}"


@dataclasses.dataclass(frozen=True)
class Trouble:
    """Why a backend cannot be called, whether that is certain, and whether its Service shows more."""

    cause: str
    is_certain: bool = True
    in_service: bool = False


def configured(look: Look) -> Iterator[tuple[Backend, Symptom]]:
    """Each webhook that requests can reach, with its symptom if it is down."""
    for kind, listing in CONFIGURATIONS.items():
        for configuration in look.objects(listing):
            for one in configuration.get("webhooks") or []:
                if one.get("rules"):
                    symptom = Symptom(
                        one["name"],
                        "",
                        one.get("failurePolicy") != "Ignore",
                        kind,
                        name=configuration["metadata"]["name"],
                    )
                    yield Backend.of(one["clientConfig"]), symptom
    for definition in look.objects(_reader.DEFINITIONS):
        client, name = (
            field(definition, "spec", "conversion", "webhook", "clientConfig"),
            definition["metadata"]["name"],
        )
        versions = {one["name"] for one in definition["spec"]["versions"] if one.get("served") or one.get("storage")}
        if client and len(versions.union(field(definition, "status", "storedVersions") or [])) > 1:
            yield Backend.of(client), Symptom(f"{name} (conversion)", "", True, DEFINITION, name=name)


def webhooks(look: Look) -> Iterator[Symptom]:
    """Webhooks whose backend is down. It is serious if their requests fail then."""
    found = sorted(configured(look), key=lambda one: not one[1].is_serious)
    backends = look.first(
        MOST_BACKENDS, dict.fromkeys(backend for backend, _symptom in found), noun="servers of webhooks"
    )
    served = _served(look, backends)
    with ThreadPoolExecutor(8) as pool:
        troubles = dict(zip(backends, pool.map(lambda backend: _trouble(look, backend, served=served), backends)))
    for backend, symptom in found:
        if trouble := troubles.get(backend):
            place = (
                ("service", backend.namespace, backend.name) if trouble.in_service else (symptom.kind, "", symptom.name)
            )
            yield Symptom(
                symptom.subject, f"{backend} {trouble.cause}", symptom.is_serious and trouble.is_certain, *place
            )


def _served(look: Look, backends: Collection[Backend]) -> Optional[set[tuple[str, str]]]:
    """Namespace and name of the Services with an endpoint that takes connections; None if that is not known of all."""
    # The API accepts any text as the name of a webhook's Service, also one that would spoil the selector.
    names = {one.name for one in backends if one.namespace and len(one.name) < 64 and one.name.strip("-") == one.name}
    names = {name for name in names if name.isascii() and name.replace("-", "").isalnum()}
    slices, is_complete = look.source.objects(_reader.endpoint_slices(names), fresh=look.fresh) if names else ([], True)
    served = {
        (one["metadata"]["namespace"], one["metadata"]["labels"]["kubernetes.io/service-name"])
        for one in slices
        for endpoint in one.get("endpoints") or []
        if field(endpoint, "conditions", "ready") is not False or field(endpoint, "conditions", "serving")
    }
    return served if is_complete else None


def _trouble(look: Look, backend: Backend, *, served: Optional[Collection[tuple[str, str]]]) -> Optional[Trouble]:
    """Finds the backend as an API server does, which connects to the cluster IP of a Service."""
    if not backend.namespace:
        return handshake(backend, address=backend.name, name=backend.name)
    service = look.get(_reader.SERVICES, name=backend.name, namespace=backend.namespace)
    if service is None:
        return Trouble("does not exist")
    spec, name = service["spec"], f"{backend.name}.{backend.namespace}.svc"
    if spec.get("type") == "ExternalName":
        return handshake(backend, address=spec["externalName"], name=name)
    if spec.get("clusterIP") == "None":
        return Trouble("has no cluster IP", in_service=True)
    if all(port["port"] != backend.port for port in spec.get("ports") or []):
        return Trouble(f"has no port {backend.port}", in_service=True)
    if served is not None and (backend.namespace, backend.name) not in served:
        return Trouble("has no ready endpoint", in_service=True)
    return handshake(backend, address=spec["clusterIP"], name=name)


def handshake(backend: Backend, *, address: str, name: str) -> Optional[Trouble]:
    """Connect with TLS, and send no request."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.verify_flags |= getattr(ssl, "VERIFY_X509_PARTIAL_CHAIN", 0x80000)
    try:
        if backend.bundle:
            context.load_verify_locations(cadata=base64.b64decode(backend.bundle).decode("ascii", "ignore"))
        else:
            context.load_default_certs()
    except (ssl.SSLError, ValueError):
        return Trouble("cannot be verified, because the caBundle has no certificate")
    try:
        with socket.create_connection((address, backend.port), timeout=CONNECT_SECONDS) as connection:
            return _verified(context, connection, name=name)
    except (OSError, ValueError) as error:
        return Trouble(
            f"does not answer ({getattr(error, 'strerror', '') or error})", in_service=bool(backend.namespace)
        )


def _verified(context: ssl.SSLContext, connection: socket.socket, *, name: str) -> Optional[Trouble]:
    try:
        context.wrap_socket(connection, server_hostname=name).close()
    except ssl.SSLCertVerificationError as error:
        if error.verify_code in (*REJECTED_BY_GO_TOO, SELF_SIGNED):
            return Trouble(
                f"has a certificate that is not trusted ({error.verify_message})",
                is_certain=error.verify_code != SELF_SIGNED,
            )
    except ssl.SSLError as error:
        # An alert is an answer. The server may want the client certificate of the API server.
        if "ALERT" not in str(error.reason):
            return Trouble(f"does not speak TLS ({error.reason or 'it closes the connection'})")
    return None
