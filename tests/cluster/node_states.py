"""What the API says about the nodes during an upgrade or a reboot."""

from __future__ import annotations

from .api import Api
from .workload import is_ready

NODES = "/api/v1/nodes"


def list_cordoned(api: Api) -> list[str]:
    return sorted(node["metadata"]["name"] for node in api.get(NODES)["items"] if node["spec"].get("unschedulable"))


def list_not_ready(api: Api) -> list[str]:
    return sorted(node["metadata"]["name"] for node in api.get(NODES)["items"] if not is_ready(node))


def read_kubelet_versions(api: Api) -> dict[str, str]:
    nodes = api.get(NODES)["items"]
    return {node["metadata"]["name"]: node["status"]["nodeInfo"]["kubeletVersion"].removeprefix("v") for node in nodes}


def read_pod_capacities(api: Api) -> dict[str, int]:
    return {node["metadata"]["name"]: int(node["status"]["capacity"]["pods"]) for node in api.get(NODES)["items"]}
