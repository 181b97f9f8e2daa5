"""The objects of the smoke test do not disturb other pods. The integration tests give them to an API server and to CoreDNS."""

from __future__ import annotations

import re
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _objects

OBJECTS = _objects.SmokeTestObjects("quorate-smoke-test-a", "coredns", lifetime=60)
PODS = {
    "server": OBJECTS.build_server("w1")["spec"],
    "client": OBJECTS.build_client("w1", targets={}, domain="cluster.local")["spec"],
    "deployment": OBJECTS.build_deployment("version-1", nodes=["w1"])["spec"]["template"]["spec"],
}


@pytest.mark.parametrize("spec", PODS.values(), ids=PODS)
def test_pods_reserve_nothing_and_yield_to_all_others(spec: dict[str, Any]) -> None:
    (priority,) = (
        one
        for one in OBJECTS.build_prerequisites()
        if one["metadata"]["name"] == spec["priorityClassName"] and "value" in one
    )
    assert priority["value"] < -10
    assert priority["preemptionPolicy"] == "Never"
    resources = spec["containers"][0]["resources"]
    # A limit without a request would be the request too.
    assert {**resources["limits"], **resources["requests"]} == {"memory": "0"}
    assert spec["automountServiceAccountToken"] is False


def test_pods_without_a_controller_end_by_themselves() -> None:
    assert PODS["server"]["activeDeadlineSeconds"] == PODS["client"]["activeDeadlineSeconds"] == 60


def test_services_open_no_port_of_a_host() -> None:
    assert {service["spec"].get("type", "ClusterIP") for service in OBJECTS.build_services()} == {"ClusterIP"}


def test_names_of_pods_are_dns_labels_for_any_node() -> None:
    names = {_objects.build_pod_name("server", node) for node in ("w1", "w1.example.com", "a" * 253, "a" * 252)}
    assert len(names) == 4
    assert all(re.fullmatch(r"[a-z0-9-]{1,63}", name) for name in names)
