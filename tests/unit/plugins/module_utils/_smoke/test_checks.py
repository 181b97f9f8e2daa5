"""The requests of the smoke test, in a simulated network. The integration tests run all checks with an API server."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _checks, _cluster, _objects
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CheckOutcome

NODES = ["m1", "m2", "w1"]


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_cluster, "POLL_SECONDS", 0)


def run(
    check: str, ask: Callable[[_dns.DnsQuery], str], *, proxy: Exception | None = None, dns_required: bool = True
) -> CheckOutcome:
    """Run a check. The address of a client is the name of its node, and there is no DNS server."""
    pods = [
        {"metadata": {"name": _objects.build_pod_name("client", node)}, "status": {"podIP": node}} for node in NODES
    ]
    client = mock.create_autospec(_client.Client, instance=True)
    client.list_objects.side_effect = lambda path, **_query: pods if path.endswith("/pods") else []
    client.request.return_value = {"spec": {"clusterIP": "10.96.0.7"}}
    client.get_text.side_effect = proxy
    unused: dict[str, Any] = {
        "server": "",
        "namespace": "test",
        "image": "",
        "domain": "local",
        "sample": 9,
        "cordoned": False,
    }
    settings = _checks.SmokeTestSettings(
        nodes=NODES, runner="m1", api_servers={"m1": "", "m2": ""}, dns_required=dns_required, wait_timeout=0, **unused
    )
    return _checks.SmokeTest(settings, connect=lambda _server: client, ask=ask).run(check, preview=False)


def test_one_lost_request_is_no_failure() -> None:
    seen: set[_dns.DnsQuery] = set()

    def ask(query: _dns.DnsQuery) -> str:
        first = query not in seen
        seen.add(query)
        return "no answer" if first else ""

    assert run("network", ask).state == "passed"
    # Three kinds of requests, to three clients and from each of them to three servers.
    assert len(seen) == 3 * (3 + 3 * 3)


def isolated_master(query: _dns.DnsQuery) -> str:
    return (
        ""
        if query.address == "m1"
        and query.expected in (_objects.build_pod_name(part, "m1") for part in ("client", "server"))
        else "no answer"
    )


def test_other_master_shows_that_this_one_is_broken() -> None:
    outcome = run("network", isolated_master)
    assert [finding.hosts for finding in outcome.findings] == [("m1",)]
    # This master could ask no other client.
    assert outcome.nodes == []


def test_network_that_fails_from_all_masters_is_one_finding() -> None:
    outcome = run("network", isolated_master, proxy=_client.KubernetesError("no answer"))
    assert [finding.hosts for finding in outcome.findings] == [tuple(NODES)]


def test_node_without_services_is_left_out_of_later_checks() -> None:
    outcome = run("services", lambda query: "no answer" if query.address == "w1" and not query.tcp else "")
    assert [finding.hosts for finding in outcome.findings] == [("w1",)]
    assert outcome.nodes == ["m1", "m2"]


@pytest.mark.parametrize(("required", "state"), [(True, "failed"), (False, "skipped")])
def test_cluster_without_dns(required: bool, state: str) -> None:
    assert run("dns", lambda _query: "SERVFAIL", dns_required=required).state == state


def test_master_without_a_route_to_services_fails_and_stays_in_later_checks() -> None:
    outcome = run("services", lambda query: "Network is unreachable" if query.address == "10.96.0.7" else "")
    assert [(finding.hosts, "no route" in finding.remedy) for finding in outcome.findings] == [(("m1",), True)]
    assert outcome.nodes == NODES
