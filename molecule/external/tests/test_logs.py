"""Hosts send their logs, also those that they wrote while the endpoint was unreachable."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from urllib.parse import urlsplit

import pytest
from testinfra.host import Host

from tests.cluster import logs
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.wait import wait_until_empty

POD = "quorate-test-logs"


@pytest.fixture(scope="module")
def sink(variables: Mapping[str, Mapping[str, str]], group_hosts: Callable[[str], list[str]]) -> logs.LogSink:
    """The endpoint that the inventory names. It is on this machine."""
    endpoint = urlsplit(variables[group_hosts("masters")[0]]["log_shipper_endpoint"])
    return logs.LogSink(str(endpoint.hostname), int(endpoint.port or 0))


@pytest.fixture
def pod(kubectl: Callable[..., str], workload_image: str) -> Iterator[str]:
    """A pod that writes a line for each request."""
    kubectl("delete", "pod", POD, "--ignore-not-found", "--grace-period=0", "--force")
    kubectl("run", POD, f"--image={workload_image}", "--image-pull-policy=Never", "--", "netexec", "--http-port=8080")
    kubectl("wait", "--for=condition=Ready", f"pod/{POD}", "--timeout=60s")
    yield POD
    kubectl("delete", "pod", POD, "--grace-period=0", "--force")


def test_logs_arrive_also_after_the_endpoint_was_unreachable(
    sink: logs.LogSink, pod: str, hosts: Mapping[str, Host], kubectl: Callable[..., str]
) -> None:
    def write(text: str) -> None:
        """Write to the journal of each host, to the log of the pod, and by a request to the audit log."""
        run_parallel(lambda name: run_command(hosts[name], "logger --tag quorate-test %s", text), hosts)
        kubectl("get", "--raw", f"/api/v1/namespaces/default/pods/{pod}:8080/proxy/echo?msg={text}")

    def missing(text: str) -> set[str]:
        entries = sink.with_text(text)
        journals = {
            str(entry.resource["k8s.node.name"])
            for entry in entries
            if entry.attributes.get("syslog.identifier") == "quorate-test"
        }
        others = {
            "pod": [entry for entry in entries if entry.resource.get("k8s.pod.name") == pod],
            "audit log": [
                entry for entry in entries if isinstance(entry.body, dict) and entry.body.get("kind") == "Event"
            ],
        }
        return ({*hosts} - journals) | {name for name, found in others.items() if not found}

    write("quorate-while-unreachable")
    with sink:
        # The first start sends the whole journal.
        wait_until_empty("logs from before", lambda: missing("quorate-while-unreachable"), within=180)
        write("quorate-while-reachable")
        wait_until_empty("new logs", lambda: missing("quorate-while-reachable"), within=60)


def test_shipper_sees_no_keys(hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]) -> None:
    """It may read every file that it sees, so its unit hides the others."""
    host = hosts[group_hosts("masters")[0]]
    process = run_command(host, "systemctl show --property=MainPID --value log-shipper").strip()
    seen = run_command(host, f"nsenter --target={process} --mount find /etc/kubernetes /etc/ssh /var/lib -type f")
    folders = ("/etc/kubernetes/log-shipper/", "/var/lib/quorate/logs/")
    assert [path for path in seen.splitlines() if not path.startswith(folders)] == []
