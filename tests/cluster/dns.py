"""The DNS of a cluster, and a stream of queries to it."""

from __future__ import annotations

import contextlib
import json
import shlex
import subprocess
import uuid
from collections.abc import Iterator
from typing import Any

from .api import Api
from .hosts import SCRIPTS
from .ssh import ssh_command

QUERY = (SCRIPTS / "dns.py").read_text(encoding="utf-8")


def dns_address(api: Api) -> str:
    return str(api.get("/api/v1/namespaces/kube-system/services/kube-dns")["spec"]["clusterIP"])


def dns_ports(api: Api) -> set[int]:
    """The ports to which the Service sends queries. Pods that are stopping count too."""
    selector = {"labelSelector": "kubernetes.io/service-name=kube-dns"}
    slices = api.get("/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices", query=selector)["items"]
    return {
        port["port"] for one in slices if one.get("endpoints") for port in one["ports"] if port["name"] != "metrics"
    }


@contextlib.contextmanager
def queries(api: Api, *, address: str) -> Iterator[dict[str, Any]]:
    """A host asks the Service throughout the block. Afterwards the result has the number of queries and the failures of each kind."""
    stop, result = f"/run/stop-{uuid.uuid4().hex}", {}
    script = shlex.join(["python3", "-c", QUERY, dns_address(api), "stream", stop])
    with subprocess.Popen(
        [*ssh_command(address), f"{script}; rm -f {stop}"], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE
    ) as process:
        try:
            yield result
        finally:
            subprocess.run([*ssh_command(address), f"touch {stop}"], stdin=subprocess.DEVNULL, check=True)
            output = process.communicate()[0]
    result.update(json.loads(output))
