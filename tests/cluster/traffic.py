"""Clients of the API, of DNS and of a Service, whose results have the same form."""

from __future__ import annotations

import contextlib
import json
import shlex
import subprocess
from collections.abc import Iterator, Mapping
from typing import Any

from lab import podman

from .api import Api
from .dns import dns_address
from .hosts import SCRIPTS
from .probe import READ_OBJECT, ProbeProcess
from .ssh import ssh_command
from .wait import wait_until

Results = dict[str, dict[str, Any]]


@contextlib.contextmanager
def traffic(clients: Mapping[str, Api], *, service: str, source: str) -> Iterator[Results]:
    """Send requests throughout the block. Afterwards the result has `requests`, `failures` and `longest_gap` of each client.

    A failure is a first attempt that failed. Clients of the API repeat it for 30 s. They also have `abandoned` requests and `lost` writes.

    Args:
        clients: those of the API, by name.
        service: the name of a Service of agnhost in the namespace default.
        source: the address of the node that asks DNS and the Service.
    """
    api, *_others = clients.values()
    probes = {
        name: ProbeProcess(api=client, name=name, reads=1, writes=2, retry_seconds=30)
        for name, client in clients.items()
    }
    results: Results = {}
    with contextlib.ExitStack() as stack:
        for probe in probes.values():
            podman.give_priority_of_hosts(stack.enter_context(probe).pid)
        on_host = stack.enter_context(service_traffic(api, service=service, source=source))
        _wait_for_writes(probes)
        yield results
        # The search for lost writes has one attempt, so the load balancer has to know by then which servers the block has left broken.
        wait_until(
            "ten reads in a row",
            lambda: all(api.request(READ_OBJECT, timeout=3).status == 200 for _time in range(10)),
            within=60,
        )
        # A gap counts only when it has ended.
        _wait_for_writes(probes)
    results |= on_host
    for name, probe in probes.items():
        found = probe.result
        results[f"API with the {name}"] = {
            "requests": found.reads + len(found.acknowledged_writes) + len(found.failed),
            "failures": found.retried,
            "longest_gap": found.longest_gap,
            "abandoned": found.failed,
            "lost": found.lost,
        }


@contextlib.contextmanager
def service_traffic(api: Api, *, service: str, source: str) -> Iterator[Results]:
    """The part of `traffic` that runs on the node: the clients DNS and Service."""
    address = api.get(f"/api/v1/namespaces/default/services/{service}")["spec"]["clusterIP"]
    script = (SCRIPTS / "traffic.py").read_text(encoding="utf-8")
    command = shlex.join(["python3", "-c", script, dns_address(api), f"{service}.default.svc.cluster.local", address])
    results: Results = {}
    with subprocess.Popen([*ssh_command(source), command], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as on_host:
        assert on_host.stdout
        assert on_host.stdout.readline(), f"the clients on {source} did not start"
        yield results
        results |= json.loads(on_host.communicate(b"\n")[0])


def _wait_for_writes(probes: Mapping[str, ProbeProcess]) -> None:
    def written(name: str) -> int:
        return len(probes[name].fetch_result().acknowledged_writes)

    before = {name: written(name) for name in probes}
    wait_until(
        "a write of each client", lambda: all(written(name) > number for name, number in before.items()), within=60
    )
