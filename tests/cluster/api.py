"""A minimal client of the Kubernetes API. It does not start kubectl for each request."""

from __future__ import annotations

import base64
import http.client
import json
import ssl
import tempfile
import urllib.parse
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml


@dataclass(frozen=True)
class Response:
    """The response of a server to one request."""

    status: int
    text: str

    @property
    def data(self) -> Any:
        return json.loads(self.text)


class Api:
    """One API server or load balancer. Each request opens a new connection, unless it is given one."""

    def __init__(self, *, server: str, context: ssl.SSLContext, timeout: float = 20) -> None:
        self._address = urllib.parse.urlsplit(server)
        self._context = context
        self._timeout = timeout

    @property
    def host(self) -> str:
        return str(self._address.hostname)

    @property
    def port(self) -> int:
        return int(self._address.port or 443)

    def at_server(self, server: str, *, timeout: float = 20) -> Api:
        """The same client certificate for another server URL."""
        return Api(server=server, context=self._context, timeout=timeout)

    def connection(self, *, timeout: float | None = None) -> http.client.HTTPSConnection:
        """A connection for several requests. If it is closed, the next request opens it."""
        return http.client.HTTPSConnection(
            self.host, self.port, context=self._context, timeout=timeout or self._timeout
        )

    def request(
        self,
        path: str,
        *,
        method: str = "GET",
        query: Mapping[str, str] | None = None,
        body: Any = None,
        timeout: float | None = None,
        headers: Mapping[str, str] | None = None,
        connection: http.client.HTTPSConnection | None = None,
    ) -> Response:
        """Send a request and return the response, whatever its status. Raises OSError if there is none."""
        target = path if not query else f"{path}?{urllib.parse.urlencode(query)}"
        used = connection or self.connection(timeout=timeout)
        try:
            used.request(
                method,
                target,
                body=body if body is None else json.dumps(body),
                headers={"Content-Type": "application/json", **(headers or {})},
            )
            response = used.getresponse()
            return Response(status=response.status, text=response.read().decode("utf-8", "replace"))
        except http.client.HTTPException as error:
            raise ConnectionError(f"{method} {target}: {error!r}") from error
        finally:
            if connection is None:
                used.close()

    def get(self, path: str, *, query: Mapping[str, str] | None = None) -> Any:
        """GET a path and return the decoded body. Any status other than 200 fails the test."""
        response = self.request(path, query=query)
        assert response.status == 200, f"GET {path}: {response.status} {response.text[:500]}"
        return response.data

    def watch(self, path: str, *, query: Mapping[str, str]) -> Iterator[Any]:
        """Yield the events of a watch until the server ends it. A refusal is an event of the type ERROR. Raises OSError if it breaks."""
        target = f"{path}?{urllib.parse.urlencode({**query, 'watch': '1'})}"
        connection = self.connection()
        try:
            connection.request("GET", target)
            with connection.getresponse() as response:
                if response.status != 200:
                    yield {"type": "ERROR", "object": {"code": response.status}}
                    return
                for line in response:
                    # A server that is killed may send only a part of the last event.
                    if line.endswith(b"\n"):
                        yield json.loads(line)
        except http.client.HTTPException as error:
            raise ConnectionError(f"GET {target}: {error!r}") from error
        finally:
            connection.close()


def load_kubeconfig(kubeconfig: Path) -> Mapping[str, Any]:
    """The cluster and the user of the first context of a kubeconfig."""
    config = yaml.safe_load(kubeconfig.read_text(encoding="utf-8"))
    return {"cluster": config["clusters"][0]["cluster"], "user": config["users"][0]["user"]}


def decode_field(part: Mapping[str, str], name: str) -> str:
    """Decode a certificate or key that a kubeconfig holds in base64."""
    return base64.b64decode(part[name]).decode()


def connect(kubeconfig: Path) -> Api:
    """A client with the server, CA and client certificate of a kubeconfig."""
    parts = load_kubeconfig(kubeconfig)
    context = ssl.create_default_context(cadata=decode_field(parts["cluster"], "certificate-authority-data"))
    with tempfile.NamedTemporaryFile("w", suffix=".pem") as file:
        file.write(
            decode_field(parts["user"], "client-certificate-data")
            + "\n"
            + decode_field(parts["user"], "client-key-data")
        )
        file.flush()
        context.load_cert_chain(file.name)
    return Api(server=parts["cluster"]["server"], context=context)


class KubeconfigApi(Api):
    """A client that reads its kubeconfig for each connection, as kubectl does. So it keeps working while the CAs are rotated."""

    def __init__(self, kubeconfig: Path, *, server: str = "", timeout: float = 20) -> None:
        self._kubeconfig = kubeconfig
        self._content = kubeconfig.read_bytes()
        server = server or load_kubeconfig(kubeconfig)["cluster"]["server"]
        super().__init__(server=server, context=connect(kubeconfig)._context, timeout=timeout)

    def at_server(self, server: str, *, timeout: float = 20) -> Api:
        return KubeconfigApi(self._kubeconfig, server=server, timeout=timeout)

    def connection(self, *, timeout: float | None = None) -> http.client.HTTPSConnection:
        if (content := self._kubeconfig.read_bytes()) != self._content:
            self._context, self._content = connect(self._kubeconfig)._context, content
        return super().connection(timeout=timeout)


class TokenApi(Api):
    """A client with the server and CA of a kubeconfig, and a bearer token instead of its certificate."""

    def __init__(self, kubeconfig: Path, token: str) -> None:
        cluster = load_kubeconfig(kubeconfig)["cluster"]
        context = ssl.create_default_context(cadata=decode_field(cluster, "certificate-authority-data"))
        super().__init__(server=cluster["server"], context=context)
        self._token = token

    def request(self, path: str, *, headers: Mapping[str, str] | None = None, **options: Any) -> Response:
        return super().request(path, headers={"Authorization": f"Bearer {self._token}", **(headers or {})}, **options)
