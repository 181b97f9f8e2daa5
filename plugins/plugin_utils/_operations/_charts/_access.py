# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: connects the control node and its Helm to an API server."""

from __future__ import annotations

import ssl
import urllib.parse
from collections.abc import Sequence

from ....module_utils._kubernetes import _client
from ....module_utils._problem import to_one_line
from ..._action import _api
from ..._common import _local
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _run_folder
from ..._state._pki import _authority, _kubeconfig
from ._helm import Helm
from ._row import ChartError

CA_NAME = "kubernetes"
PROBE_SECONDS = 5.0
_LAST_SERVER_FILE = "charts/server"


class ApiUnreachableError(ChartError):
    """No API server answers the control node."""


def list_server_urls(topology: Topology) -> list[str]:
    """Return the URLs to try: the endpoint, and then each master by each of its addresses."""
    api = topology["api"]
    urls = [api["endpoint"]]
    for master in topology["masters"]:
        outside_address = topology["hosts"][master]["outside"]
        if outside_address:
            urls.append(f"https://{outside_address}:{api['port']}")
    urls.extend(api["servers"].values())
    return list(dict.fromkeys(str(url) for url in urls))


def connect(candidates: Sequence[str], *, store: _authority.AuthorityStore, helm: Helm, minutes: int) -> _client.Client:
    """Return a client of the first server that is ready. Helm then uses the same one."""
    pair = store.issue(
        authority=CA_NAME, common_name=_api.INSTALLER, organizations=[_api.INSTALLER_GROUP], minutes=minutes
    )
    context = _build_tls_context(pair, str(helm.directory / "identity.pem"))
    server = _find_ready_server(candidates, context)
    config = _kubeconfig.Kubeconfig(
        cluster="cluster", server=server, others=(), common_name=_api.INSTALLER, organizations=(), trusted=pair.trusted
    )
    kubeconfig = _kubeconfig.render(config, certificate=pair.certificate, key=pair.key)
    _local.write_private(helm.environment["KUBECONFIG"], kubeconfig.encode())
    # The proxy of the user is for downloads.
    no_proxy = helm.environment.get("NO_PROXY") or helm.environment.get("no_proxy", "")
    helm.environment["NO_PROXY"] = f"{no_proxy},{urllib.parse.urlsplit(server).hostname}"
    return _client.Client(server, context=context)


def _build_tls_context(pair: _authority.IssuedPair, path: str) -> ssl.SSLContext:
    """Build the TLS context through a private file. The way of the modules, a file in memory, needs Linux."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=pair.trusted)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    _local.write_private(path, f"{pair.certificate}\n{pair.key}".encode())
    context.load_cert_chain(path)
    _local.remove(path)
    return context


def _find_ready_server(candidates: Sequence[str], context: ssl.SSLContext) -> str:
    """Return the first server that is ready. The one that this run has used last is tried first."""
    last_used = _run_folder.read(_LAST_SERVER_FILE)
    reasons = []
    for server in sorted(candidates, key=lambda url: url != last_used):
        client = _client.Client(server, context=context, timeout=PROBE_SECONDS)
        try:
            # One that has answered in this run may only be busy.
            client.wait_ready(PROBE_SECONDS * 2 if server == last_used else 0)
        except _client.KubernetesError as error:
            # Drop the introduction of the error, and its advice, which is meant for hosts.
            cause = str(error).split(" s: ", 1)[-1].partition(". Does ")[0]
            reasons.append(f"{server}: {to_one_line(cause)}")
        else:
            _run_folder.write(_LAST_SERVER_FILE, server)
            return server
        finally:
            client.close()
    raise ApiUnreachableError(
        f"Helm runs on the control node, which reaches no API server that is ready: {'; '.join(reasons)}. "
        "Open this port for the control node, or set cluster_api_endpoint to an address that it reaches."
    )
