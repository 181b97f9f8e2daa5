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

from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from . import _reader
from ._model import Symptom, get_field
from ._reader import Listing, ProbeContext

CONFIGURATIONS = {
    kind: Listing("/apis/admissionregistration.k8s.io/v1", f"{kind}s", page=100)
    for kind in ("mutatingwebhookconfiguration", "validatingwebhookconfiguration")
}
CRD_KIND = "customresourcedefinition"

MAX_BACKENDS = 40
CONNECT_SECONDS = 3.0
NO_SERVICE = "does not exist"

REJECTED_BY_GO_TOO = (7, 9, 10, 19, 20, 21, 62, 64)
"""Codes of OpenSSL for a wrong signature, time, issuer or name.

It has further rules that an API server does not have.
"""
SELF_SIGNED = 18
"""OpenSSL also reports this for a certificate with the same subject as its CA, which an API server accepts."""


@dataclasses.dataclass(frozen=True)
class WebhookBackend:
    """The server of webhooks: a Service, or the host of a URL if there is no namespace.

    C(bundle) has its CAs in Base64.
    """

    namespace: str
    name: str
    port: int
    bundle: str

    @classmethod
    def from_client_config(cls, client_config: KubernetesObject) -> WebhookBackend:
        bundle = client_config.get("caBundle") or ""
        service = client_config.get("service")
        if service:
            return cls(service["namespace"], service["name"], service.get("port", 443), bundle)
        # The path of a URL may be a secret.
        url = urllib.parse.urlsplit(client_config["url"])
        return cls("", url.hostname or "", url.port or 443, bundle)

    def __str__(self) -> str:
        return f"the Service {self.namespace}/{self.name}" if self.namespace else f"{self.name}:{self.port}"


@dataclasses.dataclass(frozen=True)
class CallFailure:
    """Why a backend cannot be called. C(in_service) says that the user should inspect the Service, not the webhook."""

    cause: str
    is_certain: bool = True
    in_service: bool = False


def list_webhooks(context: ProbeContext) -> Iterator[tuple[WebhookBackend, Symptom]]:
    """Yield the backend of each webhook in use, with the symptom to report if it is down. Its cause is still empty."""
    for kind, listing in CONFIGURATIONS.items():
        for configuration in context.list_objects(listing):
            for webhook in configuration.get("webhooks") or []:
                if not webhook.get("rules"):
                    continue
                fails_closed = webhook.get("failurePolicy") != "Ignore"
                name = configuration["metadata"]["name"]
                symptom = Symptom(webhook["name"], cause="", is_serious=fails_closed, kind=kind, name=name)
                yield WebhookBackend.from_client_config(webhook["clientConfig"]), symptom
    for crd in context.list_objects(_reader.CRDS):
        client_config = get_field(crd, "spec", "conversion", "webhook", "clientConfig")
        if client_config and _needs_conversion(crd):
            name = crd["metadata"]["name"]
            symptom = Symptom(f"{name} (conversion)", cause="", is_serious=True, kind=CRD_KIND, name=name)
            yield WebhookBackend.from_client_config(client_config), symptom


def _needs_conversion(crd: KubernetesObject) -> bool:
    in_use = {version["name"] for version in crd["spec"]["versions"] if version.get("served") or version.get("storage")}
    in_use.update(get_field(crd, "status", "storedVersions") or [])
    return len(in_use) > 1


def probe_webhooks(context: ProbeContext) -> Iterator[Symptom]:
    """Find webhooks whose backend is down. It is serious if their requests fail then."""
    webhooks = sorted(list_webhooks(context), key=lambda webhook: not webhook[1].is_serious)
    all_backends = dict.fromkeys(backend for backend, _symptom in webhooks)
    backends = context.take_first(MAX_BACKENDS, all_backends, noun="servers of webhooks")
    ready_services = find_ready_services(context, backends)
    with ThreadPoolExecutor(8) as pool:
        results = pool.map(lambda backend: _check_backend(context, backend, ready_services=ready_services), backends)
        failures = dict(zip(backends, results))
    for backend, template in webhooks:
        failure = failures.get(backend)
        if failure is None:
            continue
        # An uninstall keeps the CRDs of an operator. Without objects, they need no conversion.
        if template.kind == CRD_KIND and failure.cause == NO_SERVICE and _has_no_objects(context, template.name):
            continue
        is_serious = template.is_serious and failure.is_certain
        symptom = dataclasses.replace(template, cause=f"{backend} {failure.cause}", is_serious=is_serious)
        if failure.in_service:
            symptom = dataclasses.replace(symptom, kind="service", namespace=backend.namespace, name=backend.name)
        yield symptom


def _has_no_objects(context: ProbeContext, name: str) -> bool:
    spec = next((crd["spec"] for crd in context.list_objects(_reader.CRDS) if crd["metadata"]["name"] == name), None)
    if not spec:
        return False
    stored = next(version["name"] for version in spec["versions"] if version.get("storage"))
    path = _client.ApiPath("apis", spec["group"], stored, spec["names"]["plural"])
    try:
        with context.reader.connect(headers=_reader.METADATA_ONLY) as client:
            return not client.request("GET", path, query={"limit": "1"}).get("items")
    except _client.KubernetesError:
        # The list fails if objects are stored in another version.
        return False


def find_ready_services(context: ProbeContext, backends: Collection[WebhookBackend]) -> Optional[set[tuple[str, str]]]:
    """Return namespace and name of the Services with an endpoint that takes connections. None if not all were read."""
    # The API accepts any text as the name of a webhook's Service, also one that would spoil the selector.
    names = {backend.name for backend in backends if backend.namespace and is_service_name(backend.name)}
    if not names:
        return set()
    slices, is_complete = context.reader.list_objects(_reader.select_endpoint_slices(names), fresh=context.fresh)
    if not is_complete:
        return None
    services = set()
    for endpoint_slice in slices:
        if any(_takes_connections(endpoint) for endpoint in endpoint_slice.get("endpoints") or []):
            metadata = endpoint_slice["metadata"]
            services.add((metadata["namespace"], metadata["labels"]["kubernetes.io/service-name"]))
    return services


def is_service_name(name: str) -> bool:
    if len(name) > 63 or name.startswith("-") or name.endswith("-"):
        return False
    return name.isascii() and name.replace("-", "").isalnum()


def _takes_connections(endpoint: KubernetesObject) -> bool:
    conditions = endpoint.get("conditions") or {}
    return conditions.get("ready") is not False or bool(conditions.get("serving"))


def _check_backend(
    context: ProbeContext, backend: WebhookBackend, *, ready_services: Optional[Collection[tuple[str, str]]]
) -> Optional[CallFailure]:
    """Try to reach a backend as an API server does, which connects to the cluster IP of a Service."""
    if not backend.namespace:
        return check_connection(backend, address=backend.name, name=backend.name)
    service = context.get(_reader.SERVICES, name=backend.name, namespace=backend.namespace)
    if service is None:
        return CallFailure(NO_SERVICE)
    spec = service["spec"]
    name = f"{backend.name}.{backend.namespace}.svc"
    if spec.get("type") == "ExternalName":
        return check_connection(backend, address=spec["externalName"], name=name)
    if spec.get("clusterIP") == "None":
        return CallFailure("has no cluster IP", in_service=True)
    if all(port["port"] != backend.port for port in spec.get("ports") or []):
        return CallFailure(f"has no port {backend.port}", in_service=True)
    if ready_services is not None and (backend.namespace, backend.name) not in ready_services:
        return CallFailure("has no ready endpoint", in_service=True)
    return check_connection(backend, address=spec["clusterIP"], name=name)


def check_connection(backend: WebhookBackend, *, address: str, name: str) -> Optional[CallFailure]:
    """Connect with TLS, and send no request."""
    tls_context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls_context.verify_flags |= getattr(ssl, "VERIFY_X509_PARTIAL_CHAIN", 0x80000)
    try:
        if backend.bundle:
            tls_context.load_verify_locations(cadata=base64.b64decode(backend.bundle).decode("ascii", "ignore"))
        else:
            tls_context.load_default_certs()
    except (ssl.SSLError, ValueError):
        return CallFailure("cannot be verified, because the caBundle has no certificate")
    try:
        with socket.create_connection((address, backend.port), timeout=CONNECT_SECONDS) as connection:
            return _check_handshake(tls_context, connection, name=name)
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", "") or error
        return CallFailure(f"does not answer ({reason})", in_service=bool(backend.namespace))


def _check_handshake(tls_context: ssl.SSLContext, connection: socket.socket, *, name: str) -> Optional[CallFailure]:
    try:
        tls_context.wrap_socket(connection, server_hostname=name).close()
    except ssl.SSLCertVerificationError as error:
        if error.verify_code in (*REJECTED_BY_GO_TOO, SELF_SIGNED):
            return CallFailure(
                f"has a certificate that is not trusted ({error.verify_message})",
                is_certain=error.verify_code != SELF_SIGNED,
            )
    except ssl.SSLError as error:
        # An alert is an answer. The server may want the client certificate of the API server.
        if "ALERT" not in str(error.reason):
            return CallFailure(f"does not speak TLS ({error.reason or 'it closes the connection'})")
    return None
