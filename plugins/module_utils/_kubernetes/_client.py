# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a client for the Kubernetes API that needs only Python's standard library.

It keeps one connection open, because a run sends many small requests.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import http.client
import json
import os
import re
import ssl
import tempfile
import time
import urllib.parse
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import IO, Any, Optional

from .._problem import show

APPLY = "application/apply-patch+yaml"
MERGE = "application/merge-patch+json"
METADATA = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"

PAGE_SIZE = 500
SMALL_PAGE_SIZE = 20
"""For Secrets and ConfigMaps, each of which may have 1 MiB."""

RETRY_STATUSES = (0, 429, 503, 504)
RETRY_SECONDS = 0.25
TRANSIENT_STATUSES = (*RETRY_STATUSES, 408, 500, 502)
"""For callers that wait anyway.

The API server answers 500 while a webhook is down, and a proxy answers 502 while the API server is.
"""
UNSENT = "Unsent"
"""The reason of an error that kept the client from sending a request."""

EXEC_PROTOCOL = "v5.channel.k8s.io"
"""The WebSocket protocol of kubectl exec. The first byte of each message is its channel."""
STDOUT = b"\x01"
STATUS = b"\x03"
MAX_MESSAGE_BYTES = 2**20


class KubernetesError(Exception):
    """A request to the Kubernetes API failed.

    Attributes:
        status: HTTP status; 0 if there was no response.
        reason: the field C(reason) of the response, such as C(NotFound) or C(Conflict).
        details: the field C(details) of the response.
        continue_token: after status 410, the token with which a list continues whose own token has expired.
    """

    def __init__(
        self,
        message: str,
        *,
        status: int = 0,
        reason: str = "",
        details: Optional[Mapping[str, Any]] = None,
        continue_token: str = "",
    ) -> None:
        super().__init__(message)
        self.status = status
        self.reason = reason
        self.details = dict(details or {})
        self.continue_token = continue_token

    @property
    def is_transient(self) -> bool:
        """Whether the same request may succeed later."""
        return self.status in TRANSIENT_STATUSES and self.reason != UNSENT


@dataclasses.dataclass(frozen=True)
class ClientCredentials:
    """Credentials of a client, as PEM.

    Attributes:
        certificate: client certificate, with its chain if it has one.
        key: its private key.
        trusted: certificates of the CAs that may sign the API server's certificate.
    """

    certificate: str
    key: str = dataclasses.field(repr=False)
    trusted: str


class ApiPath(str):
    """The path of a request, made of quoted segments. C(path / name) appends one.

    The client takes no other type. Formatting or adding text gives a plain string, so mypy finds a name that was not
    quoted.
    """

    __slots__ = ()

    def __new__(cls, *segments: str) -> ApiPath:
        for segment in segments:
            # The API server decodes a path before it splits it. So quoting would not keep these from naming another
            # object.
            if segment in ("", ".", "..") or "/" in segment:
                problem = f"{show(segment)} is not a valid name in the Kubernetes API, which allows neither a slash nor only dots."
                raise KubernetesError(problem, reason=UNSENT)
        quoted_segments = [urllib.parse.quote(segment, safe="", errors="replace") for segment in segments]
        return super().__new__(cls, "".join(f"/{segment}" for segment in quoted_segments))

    @classmethod
    def parse(cls, text: str) -> ApiPath:
        """Return the path for a text whose slashes all separate segments, such as C(/apis/apps/v1)."""
        return cls(*text.removeprefix("/").split("/"))

    def __truediv__(self, segment: str) -> ApiPath:
        return str.__new__(ApiPath, self + ApiPath(segment))

    def __reduce__(self) -> tuple[Any, ...]:
        """Copy the path without quoting it again."""
        return str.__new__, (ApiPath, str(self))


def select_by_field(field: str, value: str) -> dict[str, str]:
    """Return the query for the objects whose field has a value. The value cannot add a condition."""
    return {"fieldSelector": field + "=" + re.sub(r"([\\,=])", r"\\\1", value)}


@dataclasses.dataclass(frozen=True)
class Resource:
    """Where the API serves a kind of object.

    Attributes:
        prefix: path of the group and version, such as C(/apis/apps/v1).
        plural: name of the collection, such as C(deployments).
        namespaced: whether its objects live in namespaces.
    """

    prefix: str
    plural: str
    namespaced: bool

    def path(self, *, name: str = "", namespace: str = "") -> ApiPath:
        """Return the path of one object, or of the collection if there is no name."""
        path = ApiPath.parse(self.prefix)
        if self.namespaced and namespace:
            path = path / "namespaces" / namespace
        path = path / self.plural
        return path / name if name else path


NODES = Resource("/api/v1", "nodes", namespaced=False)
PODS = Resource("/api/v1", "pods", namespaced=True)
EVENTS = Resource("/api/v1", "events", namespaced=True)
SECRETS = Resource("/api/v1", "secrets", namespaced=True)
CONFIG_MAPS = Resource("/api/v1", "configmaps", namespaced=True)
SERVICES = Resource("/api/v1", "services", namespaced=True)
NAMESPACES = Resource("/api/v1", "namespaces", namespaced=False)
DEPLOYMENTS = Resource("/apis/apps/v1", "deployments", namespaced=True)
DAEMON_SETS = Resource("/apis/apps/v1", "daemonsets", namespaced=True)
ENDPOINT_SLICES = Resource("/apis/discovery.k8s.io/v1", "endpointslices", namespaced=True)
NETWORK_POLICIES = Resource("/apis/networking.k8s.io/v1", "networkpolicies", namespaced=True)
BUDGETS = Resource("/apis/policy/v1", "poddisruptionbudgets", namespaced=True)
SIGNING_REQUESTS = Resource("/apis/certificates.k8s.io/v1", "certificatesigningrequests", namespaced=False)
READY = ApiPath("readyz")


def build_group_prefix(api_version: str) -> str:
    """Return the path of an API group and version. The core group has no name, and a path of its own."""
    return f"/apis/{api_version}" if "/" in api_version else f"/api/{api_version}"


def encode_json(body: Mapping[str, Any]) -> bytes:
    """Encode an object as JSON that means the same as YAML, which server-side apply parses.

    YAML refuses an emoji as two escapes, and folds some characters without one.
    """
    text = json.dumps(body, ensure_ascii=False, separators=(",", ":"))
    escaped = re.sub(
        r"[\x7f-\x9f\u2028\u2029\ud800-\udfff\ufeff\ufffe\uffff]", lambda match: f"\\u{ord(match[0]):04x}", text
    )
    return escaped.encode()


def _open_memory_file() -> IO[bytes]:
    if hasattr(os, "memfd_create"):
        return os.fdopen(os.memfd_create("quorate-identity", os.MFD_CLOEXEC), "wb")
    # A Python that was built for an old glibc, such as that of conda-forge, lacks the function. This file has no name
    # either.
    return tempfile.TemporaryFile(dir="/dev/shm")


def build_tls_context(identity: ClientCredentials) -> ssl.SSLContext:
    """Build the TLS context with the client certificate.

    The key is passed in an anonymous file in memory, so it is never on a disk.
    """
    try:
        # Since Python 3.13 create_default_context() rejects some CA certificates that API servers and kubectl accept.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.minimum_version = ssl.TLSVersion.TLSv1_2
        context.load_verify_locations(cadata=identity.trusted)
        # Accept an intermediate CA without its root, which a user may have provided. Python 3.9 has no name for this
        # flag.
        context.verify_flags |= getattr(ssl, "VERIFY_X509_PARTIAL_CHAIN", 0x80000)
        with _open_memory_file() as memory:
            memory.write(f"{identity.certificate.strip()}\n{identity.key.strip()}\n".encode())
            memory.flush()
            context.load_cert_chain(f"/proc/self/fd/{memory.fileno()}")
    except (OSError, ssl.SSLError, ValueError) as error:
        raise KubernetesError(f"Loading the client certificate for the Kubernetes API failed: {error}.") from error
    return context


class Client:
    """Client of one API server. It reuses one connection, and opens a new one if that fails."""

    def __init__(
        self,
        server: str,
        *,
        context: Optional[ssl.SSLContext],
        timeout: float = 15.0,
        retry_seconds: float = 15.0,
        token: str = "",
        headers: Optional[Mapping[str, str]] = None,
    ) -> None:
        """Prepare a client. It connects with the first request.

        Args:
            server: URL of the API server.
            context: TLS context; None only if the URL is plain HTTP.
            timeout: seconds that one request may take.
            retry_seconds: seconds during which a request is retried if the server is unavailable or overloaded.
            token: a bearer token, for a context without a client certificate.
            headers: further headers for each request.
        """
        self.server = server.rstrip("/")
        self._context = context
        self._timeout = timeout
        self._retry_seconds = retry_seconds
        self._headers = dict(headers or {})
        if token:
            self._headers["Authorization"] = f"Bearer {token}"
        self.warnings: list[str] = []
        """Warnings of the API server, for example about deprecated API versions."""
        self._connection: Optional[http.client.HTTPConnection] = None
        self._served: dict[str, dict[str, Resource]] = {}

    # --- objects ------------------------------------------------------------------------------------------------------

    def get(self, path: ApiPath, *, query: Optional[Mapping[str, str]] = None) -> Optional[dict[str, Any]]:
        """Return an object; None if it does not exist."""
        try:
            return self.request("GET", path, query=query)
        except KubernetesError as error:
            if error.status == 404:
                return None
            raise

    def get_metadata(self, path: ApiPath) -> Optional[dict[str, Any]]:
        """Return the metadata of an object, which spares the transfer of its data; None if it does not exist."""
        try:
            return dict(self.request("GET", path, accept=METADATA)["metadata"])
        except KubernetesError as error:
            if error.status == 404:
                return None
            raise

    def list_objects(self, path: ApiPath, *, query: Optional[Mapping[str, str]] = None) -> list[dict[str, Any]]:
        """Return the objects of a small collection. For one that grows with the user's data, use L(iterate_objects)."""
        return self.request("GET", path, query=query).get("items") or []

    def apply(self, path: ApiPath, wanted: Mapping[str, Any], *, manager: str, dry_run: bool = False) -> dict[str, Any]:
        """Apply an object with server-side apply.

        The manager owns the given fields afterwards. Fields that it owned before, and that are not given, are removed.
        """
        query = {"fieldManager": manager, "force": "true"}
        if dry_run:
            query["dryRun"] = "All"
        return self.request("PATCH", path, query=query, body=wanted, content_type=APPLY)

    def merge(self, path: ApiPath, patch: Mapping[str, Any], *, manager: str) -> dict[str, Any]:
        """Change some fields with a merge patch. A null value removes a field."""
        return self.request("PATCH", path, query={"fieldManager": manager}, body=patch, content_type=MERGE)

    def delete(self, path: ApiPath, *, grace_period: Optional[int] = None, uid: str = "") -> bool:
        """Delete an object and, in the background, its dependents. Returns whether it existed.

        Args:
            path: path of the object.
            grace_period: seconds that a pod gets to terminate, instead of its own value. With 0 the API does not wait
                for the kubelet.
            uid: UID of the object. Another one that has the same name by now is not deleted.
        """
        options: dict[str, Any] = {"apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Background"}
        if grace_period is not None:
            options["gracePeriodSeconds"] = grace_period
        if uid:
            options["preconditions"] = {"uid": uid}
        try:
            self.request("DELETE", path, body=options)
        except KubernetesError as error:
            # With a UID, a conflict means that another object has the name now.
            if error.status == 404 or (uid and error.status == 409):
                return False
            raise
        return True

    # --- discovery ----------------------------------------------------------------------------------------------------

    def find_resource(self, api_version: str, kind: str) -> Optional[Resource]:
        """Return the resource of a kind; None if the API does not serve it."""
        if api_version not in self._served:
            prefix = build_group_prefix(api_version)
            discovery = self.get(ApiPath.parse(prefix)) or {}
            self._served[api_version] = {
                entry["kind"]: Resource(prefix, entry["name"], bool(entry.get("namespaced")))
                for entry in discovery.get("resources") or []
                if "/" not in entry["name"]
            }
        return self._served[api_version].get(kind)

    def forget(self, api_version: str) -> None:
        """Discard the cached kinds of an API version, because a CustomResourceDefinition has added one."""
        self._served.pop(api_version, None)

    # --- requests -----------------------------------------------------------------------------------------------------

    def is_reachable(self) -> bool:
        """Return whether the server answers at all. This is not retried."""
        try:
            return self._send("GET", READY, None, {})[0] != 0
        except KubernetesError:
            return True  # it answers, but its certificate is not trusted; the next request reports that

    def wait_ready(self, timeout: float) -> None:
        """Wait until the API server is ready to serve."""
        deadline = time.monotonic() + timeout
        while True:
            status, text = self._send("GET", READY, None, {})
            if status == 200:
                return
            if time.monotonic() >= deadline:
                raise KubernetesError(
                    f"The API server {self.server} did not get ready within {timeout:g} s: "
                    f"{_describe_response(status, text)}",
                    status=status,
                )
            time.sleep(RETRY_SECONDS)

    def get_text(self, path: ApiPath) -> str:
        """Return the text at a path that is not an object, such as C(/metrics). This is not retried."""
        status, text = self._send("GET", path, None, {"User-Agent": "quorate.kubernetes"})
        if status != 200:
            raise self._build_error(f"GET {self.server}{path}", status, text)
        return text

    def execute(self, pod: ApiPath, command: Sequence[str]) -> str:
        """Run a command in the only container of the pod at this path, and return its standard output.

        This is not retried.
        """
        request_line = f"GET {self.server}{pod}/exec"
        query = urllib.parse.urlencode({"command": command, "stdout": "true", "stderr": "true"}, doseq=True)
        headers = {
            "Connection": "Upgrade",
            "Upgrade": "websocket",
            "Sec-WebSocket-Key": base64.b64encode(os.urandom(16)).decode(),
            "Sec-WebSocket-Protocol": EXEC_PROTOCOL,
            "Sec-WebSocket-Version": "13",
            "User-Agent": "quorate.kubernetes",
        }
        try:
            # After the upgrade a connection is of no use for other requests.
            self.close()
            connection = self._connect()
            connection.request("GET", f"{pod}/exec?{query}", headers=headers)
            with connection.getresponse() as response:
                if response.status != 101:
                    raise self._build_error(request_line, response.status, response.read().decode("utf-8", "replace"))
                output, status = _read_command_result(response.fp)
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise KubernetesError(f"{request_line} failed: {type(error).__name__}: {error}") from error
        finally:
            self.close()
        if status.get("status") != "Success":
            raise KubernetesError(
                f"{request_line} failed: {status.get('message') or 'the connection ended before the command'}"
            )
        return output

    def request(
        self,
        method: str,
        path: ApiPath,
        *,
        query: Optional[Mapping[str, str]] = None,
        body: Optional[Mapping[str, Any]] = None,
        content_type: str = "application/json",
        accept: str = "application/json",
    ) -> dict[str, Any]:
        """Send a request and return the JSON response.

        All methods but POST are safe to retry, and are retried while the server is unavailable.
        """
        target = path + ("?" + urllib.parse.urlencode(query) if query else "")
        content = encode_json(body) if body is not None else None
        headers = {"Accept": accept, "Content-Type": content_type, "User-Agent": "quorate.kubernetes"}
        deadline = time.monotonic() + (0 if method == "POST" else self._retry_seconds)
        while True:
            status, text = self._send(method, target, content, headers)
            if not _is_retryable(status, text) or time.monotonic() >= deadline:
                break
            time.sleep(RETRY_SECONDS)
        if 200 <= status < 300:
            return json.loads(text) if text else {}
        raise self._build_error(f"{method} {self.server}{path}", status, text)

    def await_change(self, path: ApiPath, *, query: Mapping[str, str], since: str, seconds: int) -> None:
        """Wait until an object of a collection changes after a resource version, at most for some seconds."""
        watch_query = {**query, "watch": "true", "resourceVersion": since, "timeoutSeconds": seconds}
        target = f"{path}?{urllib.parse.urlencode(watch_query)}"
        try:
            # A watch that is left early makes its connection useless for other requests.
            self.close()
            connection = self._connect()
            connection.timeout = seconds + self._timeout
            connection.request("GET", target, headers={"User-Agent": "quorate.kubernetes", **self._headers})
            with connection.getresponse() as response:
                if response.status != 200:
                    raise self._build_error(
                        f"GET {self.server}{path}", response.status, response.read().decode("utf-8", "replace")
                    )
                response.read(1)
        except (OSError, http.client.HTTPException) as error:
            raise KubernetesError(f"Watching {self.server}{path} failed: {type(error).__name__}: {error}.") from error
        finally:
            self.close()

    def use(self, context: ssl.SSLContext) -> None:
        """Send the next requests with other certificates."""
        self.close()
        self._context = context

    def close(self) -> None:
        if self._connection:
            self._connection.close()
            self._connection = None

    def _send(self, method: str, target: str, content: Optional[bytes], headers: Mapping[str, str]) -> tuple[int, str]:
        is_new_connection = self._connection is None
        try:
            connection = self._connection or self._connect()
            connection.request(method, target, content, {**headers, **self._headers})
            response = connection.getresponse()
            self._note_warnings(response.headers.get_all("Warning") or [])
            return response.status, response.read().decode("utf-8", "replace")
        except ssl.SSLCertVerificationError as error:
            self.close()
            problem = f"{self.server} is not trusted: {error.verify_message}. It may belong to another cluster"
            raise KubernetesError(problem, reason=UNSENT) from error
        except (OSError, http.client.HTTPException) as error:
            self.close()
            # The server may have closed an idle connection. So retry once on a new one before this counts as
            # unavailable.
            if not is_new_connection and method != "POST":
                return self._send(method, target, content, headers)
            return 0, f"{type(error).__name__}: {error}"

    def _note_warnings(self, headers: Iterable[str]) -> None:
        for header in headers:
            match = re.match(r'299 \S+ "(.*)"', header)
            # The header escapes quotes and backslashes.
            warning = re.sub(r"\\(.)", r"\1", match[1]) if match else ""
            if warning and warning not in self.warnings:
                self.warnings.append(warning)

    def _connect(self) -> http.client.HTTPConnection:
        parts = urllib.parse.urlsplit(self.server)
        host = parts.hostname or ""
        port = parts.port
        if parts.scheme == "https":
            self._connection = http.client.HTTPSConnection(host, port, context=self._context, timeout=self._timeout)
        else:
            self._connection = http.client.HTTPConnection(host, port, timeout=self._timeout)
        return self._connection

    def _build_error(self, request_line: str, status: int, text: str) -> KubernetesError:
        answer: Any = {}
        with contextlib.suppress(ValueError):
            answer = json.loads(text)
        if not isinstance(answer, dict):
            answer = {}
        message = f"{request_line} failed: {_describe_response(status, answer.get('message') or text)}"
        return KubernetesError(
            message,
            status=status,
            reason=answer.get("reason") or "",
            details=answer.get("details"),
            continue_token=(answer.get("metadata") or {}).get("continue") or "",
        )


def list_pages(
    client: Client, path: ApiPath, *, size: int, query: Optional[Mapping[str, str]] = None
) -> Iterator[dict[str, Any]]:
    """Yield the pages of a collection, each with at most C(size) objects.

    The token for the next page expires after five minutes, since etcd is compacted then. The list then continues with
    newer objects.
    """
    page_query = {**(query or {}), "limit": str(size)}
    while True:
        try:
            page = client.request("GET", path, query=page_query)
        except KubernetesError as error:
            if not error.continue_token:
                raise
            page = {"metadata": {"continue": error.continue_token}}
        yield page
        continue_token = (page.get("metadata") or {}).get("continue")
        if not continue_token:
            return
        page_query = {**page_query, "continue": continue_token}


def iterate_objects(
    client: Client, path: ApiPath, *, size: int = PAGE_SIZE, query: Optional[Mapping[str, str]] = None
) -> Iterator[dict[str, Any]]:
    """Yield the objects of a collection. Only one page is in memory."""
    for page in list_pages(client, path, size=size, query=query):
        yield from page.get("items") or []


def _read_command_result(stream: IO[bytes]) -> tuple[str, dict[str, Any]]:
    """Return the standard output of a command, and its Status object, which comes last.

    That is empty if the connection ends before.
    """
    output = b""
    for message in _read_messages(stream):
        channel = message[:1]
        content = message[1:]
        if channel == STDOUT:
            output = (output + content)[:MAX_MESSAGE_BYTES]
        elif channel == STATUS and content:
            status = json.loads(content)
            return output.decode("utf-8", "replace"), status if isinstance(status, dict) else {}
    return "", {}


def _read_messages(stream: IO[bytes]) -> Iterator[bytes]:
    """Yield the messages of a WebSocket server, until it closes the connection. See RFC 6455, section 5.2."""
    message = b""
    while len(head := stream.read(2)) == 2:
        final = head[0] & 0x80
        opcode = head[0] & 0x0F
        length = head[1] & 0x7F
        if length >= 126:
            length = int.from_bytes(stream.read(2 if length == 126 else 8), "big")
        if len(message) + length > MAX_MESSAGE_BYTES:
            raise ValueError(f"a message has more than {MAX_MESSAGE_BYTES} bytes")
        payload = stream.read(length)
        if opcode == 8:
            return
        # Higher codes are ping and pong.
        if opcode < 8:
            message += payload
            if final:
                yield message
                message = b""


def _is_retryable(status: int, text: str) -> bool:
    # During a leader election of etcd the API server returns an internal error.
    return status in RETRY_STATUSES or (status == 500 and "etcdserver:" in text)


def _describe_response(status: int, text: str) -> str:
    explanation = " ".join(text.split())[:2000] or "no explanation"
    if status == 0:
        return f"no answer ({explanation}). Check that kube-apiserver runs on this host"
    return f"{explanation} (HTTP {status})"


# --- common options of the modules ------------------------------------------------------------------------------------

API_OPTIONS: dict[str, dict[str, Any]] = {
    "server": {"type": "str", "default": "https://127.0.0.1:6443"},
    "ca": {"type": "path"},
    "pki_directory": {"type": "path"},
    "pki_passphrase": {"type": "str", "no_log": True},
    "identity": {
        "type": "dict",
        "options": {
            "certificate": {"type": "str", "required": True},
            "key": {"type": "str", "required": True, "no_log": True},
            "trusted": {"type": "str", "default": ""},
        },
    },
    "wait_part": {
        "type": "dict",
        "options": {"seconds": {"type": "float", "required": True}, "last": {"type": "bool", "required": True}},
    },
}
"""Options of every module for the Kubernetes API."""


def build_module_context(parameters: Mapping[str, Any]) -> ssl.SSLContext:
    """Build the TLS context for the options of a module."""
    identity = parameters["identity"]
    if not identity:
        raise KubernetesError(
            "The client certificate is missing. "
            "The action plugin of the module creates one, unless the task sets identity."
        )
    trusted = identity["trusted"]
    if parameters["ca"]:
        try:
            with open(parameters["ca"], encoding="ascii") as file:
                trusted = file.read()
        except OSError as error:
            raise KubernetesError(f"Reading the authority {parameters['ca']} failed: {error.strerror}.") from error
    return build_tls_context(ClientCredentials(identity["certificate"], identity["key"], trusted))


def build_module_client(parameters: Mapping[str, Any]) -> Client:
    """Return the client for the options of a module."""
    return Client(parameters["server"], context=build_module_context(parameters))


def read_wait_part(parameters: Mapping[str, Any]) -> tuple[float, bool]:
    """Return the seconds that this execution of a module may wait, and whether it is the last one of the task."""
    part = parameters["wait_part"] or {"seconds": parameters["wait_timeout"], "last": True}
    return float(part["seconds"]), bool(part["last"])
