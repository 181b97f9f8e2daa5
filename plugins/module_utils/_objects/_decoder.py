# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns values of etcd into objects, with a throwaway etcd and API server.

Built-in objects are stored as Protocol Buffers, and only an API server has their schemas.
"""

from __future__ import annotations

import base64
import contextlib
import secrets
import shutil
import ssl
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import BinaryIO

from .._host import _host, _throwaway
from .._kubernetes import _client
from ._model import Manifest, RestoreError, StoredName

# These addresses are in the network of the sandbox.
ETCD_URL = "http://127.0.0.1:12379"
API_PORT = 16443

ETCD_FLAGS = (
    "--data-dir=throwaway-data",
    f"--listen-client-urls={ETCD_URL}",
    f"--advertise-client-urls={ETCD_URL}",
    "--listen-peer-urls=http://127.0.0.1:12380",
    # The cluster may have higher limits than the defaults.
    f"--max-request-bytes={10 << 20}",
    "--quota-backend-bytes=-1",
    "--log-level=error",
)
API_SERVER_FLAGS = (
    f"--etcd-servers={ETCD_URL}",
    "--bind-address=127.0.0.1",
    "--advertise-address=127.0.0.1",
    f"--secure-port={API_PORT}",
    "--cert-dir=.",
    "--token-auth-file=tokens.csv",
    "--service-account-issuer=https://throwaway.invalid",
    "--service-account-key-file=signing.key",
    "--service-account-signing-key-file=signing.key",
    "--service-cluster-ip-range=10.0.0.0/24",
    "--endpoint-reconciler-type=none",
    "--enable-priority-and-fairness=false",
    "--watch-cache=false",
)
ENVIRONMENT = {"GOGC": "50", "GOMAXPROCS": "1"}


class Decoder:
    """Writes a value into the throwaway etcd, and reads it from the throwaway API server."""

    def __init__(self, *, etcd: _client.Client, api: _client.Client) -> None:
        self._etcd = etcd
        self._api = api
        self._resources: dict[str, _client.Resource] = {}

    def discover(self) -> None:
        """Find the preferred version of each built-in resource."""
        versions = ["v1"]
        for group in self._api.request("GET", _client.ApiPath("apis"))["groups"]:
            versions += [version["groupVersion"] for version in group["versions"]]
        for version in versions:
            prefix = _client.build_group_prefix(version)
            for entry in self._api.request("GET", _client.ApiPath.parse(prefix))["resources"]:
                self._resources.setdefault(entry["name"], _client.Resource(prefix, entry["name"], entry["namespaced"]))

    def decode(self, path: str, content: str) -> Manifest | None:
        """Return the object in a value, which is given in base64. Return None if the API server cannot read it."""
        stored = StoredName.parse(path)
        if stored is None or stored.plural not in self._resources:
            return None
        key = base64.b64encode(path.encode()).decode()
        self._etcd.request("POST", _client.ApiPath("v3", "kv", "put"), body={"key": key, "value": content})
        try:
            resource = self._resources[stored.plural]
            return self._api.request("GET", resource.path(name=stored.name, namespace=stored.namespace))
        except _client.KubernetesError as error:
            if error.status in _client.RETRY_STATUSES:
                raise
            # The message may quote the value.
            return None


@contextlib.contextmanager
def start(*, etcd: str, api_server: str, flags: Sequence[str], signing_key: str, timeout: float) -> Iterator[Decoder]:
    """Start both servers in a sandbox, which this process never leaves.

    They have no network, so they reach no webhook or aggregated API that an object names.
    """
    _throwaway.raise_oom_score()
    # They get other paths, because status would report an installed file that runs outside of its unit.
    with open(etcd, "rb") as etcd_file:
        _throwaway.enter_sandbox()
        # An upload is not executable.
        _copy_binary(etcd_file, "throwaway-etcd")
    _throwaway.bind_file(api_server, "throwaway-api")
    token = secrets.token_hex(16)
    Path("signing.key").write_text(signing_key, encoding="ascii")
    Path("tokens.csv").write_text(f"{token},decoder,decoder,system:masters\n", encoding="ascii")

    # Nobody else can listen in the sandbox.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    etcd_client = _client.Client(ETCD_URL, context=None)
    api_client = _client.Client(f"https://127.0.0.1:{API_PORT}", context=context, token=token)

    servers = (
        ("etcd", ["./throwaway-etcd", *ETCD_FLAGS], etcd_client),
        ("kube-apiserver", ["./throwaway-api", *API_SERVER_FLAGS, *flags], api_client),
    )
    with contextlib.ExitStack() as stack:
        for name, command, client in servers:
            server = _throwaway.run_server(command, log_file=f"{name}.log", environment=ENVIRONMENT)
            _wait_until_ready(name, stack.enter_context(server), client=client, timeout=timeout)
        # The values come only now, so the API server does not reconcile them as it starts.
        decoder = Decoder(etcd=etcd_client, api=api_client)
        decoder.discover()
        yield decoder


def _copy_binary(source: BinaryIO, name: str) -> None:
    with open(name, "wb") as target:
        shutil.copyfileobj(source, target)
    Path(name).chmod(0o700)


def _wait_until_ready(name: str, server: subprocess.Popen[bytes], *, client: _client.Client, timeout: float) -> None:
    deadline = time.monotonic() + timeout
    while server.poll() is None and time.monotonic() < deadline:
        with contextlib.suppress(_client.KubernetesError):
            client.wait_ready(0)
            return
        time.sleep(_host.POLL_SECONDS)

    outcome = f"has ended with exit code {server.returncode}"
    if server.returncode is None:
        outcome = f"is not ready after {timeout:g} s (restore_objects_timeout)"
    log = Path(f"{name}.log").read_text(encoding="utf-8", errors="replace")
    last_line = log.strip().rpartition("\n")[2]
    raise RestoreError(f"The throwaway {name} {outcome}. Its log ends with: {last_line}")
