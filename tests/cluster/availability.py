"""Client traffic during a test, and the check that the cluster stays available."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterator, Mapping
from types import MappingProxyType

from lab import podman

from . import tls
from .api import Api
from .monitor import AvailabilityMonitor, HealthCheck
from .probe import ProbeProcess, is_leader_change
from .ssh import forward_port
from .wait import wait_until

# The load from each node. With a TLS handshake for each read, five probes would take more than one core, and delay the writes that they measure.
# On a slow machine the load leaves the playbook less than one core, so `make test-lab` reads half as often.
UPGRADE_LOAD = {"timeout": 10, "reads": 5 if os.environ.get("QUORATE_TEST_SHORT") else 10, "keep_seconds": 0.5}


def readiness_checks(api: Api, addresses: Mapping[str, str], servers: list[str]) -> dict[str, HealthCheck]:
    """Checks by host name whether each API server is ready.

    They leave out etcd, which the probes cover. During an election, no API server has it. And ten checks a second of each server would be 60 reads
    with a quorum, which delay the writes of the test.
    """
    path = "/readyz?exclude=etcd&exclude=etcd-readiness"
    return {
        name: HealthCheck(f"https://{addresses[name]}:{api.port}{path}", context=tls.anonymous_context())
        for name in servers
    }


@contextlib.contextmanager
def run_probes(
    api: Api,
    addresses: Mapping[str, str],
    names: list[str],
    *,
    timeout: float = 15,
    reads: float = 5,
    writes: float = 2,
    retry_seconds: float = 0,
    keep_seconds: float = 0,
) -> Iterator[dict[str, ProbeProcess]]:
    """Read and write through the load balancer of each host during the block. Yields the probes by host name."""
    with contextlib.ExitStack() as tunnels:
        ports = {name: tunnels.enter_context(forward_port(addresses[name], port=7443)) for name in names}
        probes = {
            name: ProbeProcess(
                api=api.at_server(f"https://127.0.0.1:{port}", timeout=timeout),
                name=name,
                reads=reads,
                writes=writes,
                retry_seconds=retry_seconds,
                keep_seconds=keep_seconds,
            )
            for name, port in ports.items()
        }
        with contextlib.ExitStack() as running:
            for probe in probes.values():
                running.enter_context(probe)
                # If it had to wait for a processor, that would look like a gap.
                podman.give_priority_of_hosts(probe.pid)
            wait_until(
                "the first reads and writes",
                lambda: all(
                    probe.fetch_result().reads and probe.result.acknowledged_writes for probe in probes.values()
                ),
                within=60,
            )
            yield probes


@contextlib.contextmanager
def assert_available(
    api: Api,
    addresses: Mapping[str, str],
    *,
    through: str,
    servers: list[str],
    etcd: Mapping[str, Callable[[], bool]] = MappingProxyType({}),
    host_killed: bool = False,
    retry_seconds: float = 0,
    writes: int = 2,
) -> Iterator[ProbeProcess]:
    """Assert that the cluster stays available to a client during the block. Yields the probe, which has its result afterwards.

    No request fails and no acknowledged write is lost. At most one API server is unavailable at a time, and at most one of the
    monitored etcd members. A member that is down from the start counts.

    Args:
        through: the host whose load balancer the client uses.
        servers: the masters whose API servers are monitored.
        etcd: liveness checks of the etcd members to monitor.
        host_killed: the test kills a host, so first attempts may fail.
        retry_seconds: how long the client repeats failed requests.
        writes: writes per second.
    """
    members = AvailabilityMonitor(etcd)
    api_servers = AvailabilityMonitor(readiness_checks(api, addresses, servers))
    # Start the probes first: each forks this process, which should have only one thread at that time.
    with contextlib.ExitStack() as stack:
        probes = stack.enter_context(run_probes(api, addresses, [through], writes=writes, retry_seconds=retry_seconds))
        stack.enter_context(api_servers)
        stack.enter_context(members)
        yield probes[through]
    result = probes[through].result
    assert not result.failed, result.failed
    assert not result.lost, result.lost
    assert host_killed or all(map(is_leader_change, result.retried)), result.retried
    # It depends on the machine, so it is only reported.
    print(f"longest gap between two writes: {result.gap}")
    samples = {**api_servers.samples, **members.samples}
    assert all(samples.values()), samples
    assert len(api_servers.most_unavailable) <= 1, api_servers.outages
    assert len(members.most_unavailable) <= 1, (members.most_unavailable, members.outages)
