"""Settings that have valid types, but would fail later in the run."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values._variables import DeclaredVariables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _value_checks

KNOWN = DeclaredVariables(
    specs={
        "artifacts_source": {"default": "official"},
        "artifacts_mirror": {"default": ""},
        "artifacts_directory": {"default": ""},
        "container_runtime_classes": {"default": {}},
        "container_runtime_config": {"default": {}},
        "container_runtime_name": {"default": "containerd"},
        "container_runtime_proxy": {"default": {}},
        "container_runtime_registries": {"default": {}},
        "flannel_backend": {"default": {"Type": "vxlan"}},
        "flannel_flags": {"default": {}},
        "flannel_network": {"default": {}},
        "flannel_store": {"default": "kubernetes"},
        "masters_api_server_flags": {"default": {}},
        "masters_encrypted_resources": {"default": ["secrets"]},
        "etcd_unit_template": {"default": "etcd.service.j2"},
        "node_sysctl_template": {"default": "sysctl.conf.j2"},
        "node_unit_templates": {"default": {}},
    },
    roles=("artifacts", "etcd", "flannel", "node"),
)
TEMPLATES = ("mine.j2", "/srv/mine.j2")


def problems(hosts: dict[str, dict[str, Any]], *, later: str = "", installs: bool = True, **versions: str) -> list[str]:
    """Problems of the host variables. `later` is a variable of each host that cannot be rendered yet."""
    given = {host: {*values, *([later] if later else [])} for host, values in hosts.items()}
    settings = _value_checks.InventorySettings(values=hosts, given=given, known=KNOWN)
    result = list(
        _value_checks.find_problems(
            settings,
            pods="10.244.0.0/16",
            versions=versions,
            installs=installs,
            has_template=TEMPLATES.__contains__,
            tasks_problem=lambda path: "" if path == "/srv/tasks.yml" else "it cannot be read",
        )
    )
    assert all(problem.remedy and len(problem.hosts) == 1 for problem in result)
    return [f"{problem.hosts[0]}: {problem.what}" for problem in result]


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        pytest.param({}, [], id="nothing set"),
        pytest.param({"etcd_unit_template": "mine.j2"}, [], id="template"),
        pytest.param({"etcd_unit_template": "/srv/mine.j2"}, [], id="template with a path"),
        pytest.param({"node_unit_templates": {"node-exporter": "/srv/mine.j2"}}, [], id="unit template"),
        pytest.param(
            {"node_unit_templates": {"node-exporter": "/srv/your.j2"}},
            ['node_unit_templates.node-exporter is "/srv/your.j2", but there is no such'],
            id="missing unit template",
        ),
        pytest.param(
            {"node_unit_templates": {"etcd": "/srv/mine.j2"}},
            [
                'node_unit_templates names "etcd", but has an effect on kube-network-policies, kube-network-policies.wait.sh, '
                "pod-firewall, pod-firewall.rules.nft, pod-source-check, pod-source-check.rules.nft, "
                "pod-isolation, pod-isolation.rules.nft, pod-isolation.tables.sh, node-exporter only"
            ],
            id="unit that has its own template variable",
        ),
        pytest.param(
            {"etcd_unit_template": "your.j2", "node_sysctl_template": "/srv/your.j2"},
            [
                'etcd_unit_template is "your.j2", but there is no such',
                'node_sysctl_template is "/srv/your.j2", but there is no such',
            ],
            id="missing template",
        ),
        pytest.param({"cluster_hooks": {"before_run": "/srv/tasks.yml", "after_run": None}}, [], id="hook"),
        pytest.param(
            {"cluster_hooks": {"before_run": "/srv/tasks.yml", "after_run": "/srv/none.yml"}},
            ['cluster_hooks.after_run is "/srv/none.yml", but it cannot be read'],
            id="hook without a file",
        ),
        pytest.param({"flannel_backend": {"Type": "host-gw"}}, [], id="backend"),
        pytest.param(
            {"flannel_backend": {"VNI": 1}},
            ["with flannel_backend, the Type of flannel's Backend is null"],
            id="backend without a type",
        ),
        pytest.param(
            {"flannel_backend": {"VNI": 1}, "flannel_network": {"Backend": {"Type": "vxlan"}}},
            [],
            id="type in flannel_network",
        ),
        pytest.param({"flannel_network": {"SubnetLen": 31}}, [], id="subnets of Kubernetes"),
        pytest.param(
            {"flannel_network": {"SubnetLen": 31}, "flannel_store": "etcd"},
            ["the subnets of nodes would be /31"],
            id="subnets of flannel",
        ),
        pytest.param({"flannel_flags": {"etcd-keyfile": None}}, [], id="etcd flag without etcd as the store"),
        pytest.param(
            {"flannel_flags": {"etcd-keyfile": None}, "flannel_store": "etcd"},
            ["flannel_flags takes etcd-keyfile away"],
            id="etcd flag removed",
        ),
        pytest.param(
            {"masters_encrypted_resources": ["secrets", "bears.example.com", "*.apps"]}, [], id="encrypted resources"
        ),
        pytest.param(
            {"masters_encrypted_resources": ["*.", "bears.example.com"]}, [], id="encrypted group without a name"
        ),
        pytest.param({"masters_encrypted_resources": ["*.*"]}, [], id="all resources encrypted"),
        pytest.param(
            {"masters_encrypted_resources": ["secrets", "*.", "bears.example.com"]},
            ['masters_encrypted_resources includes "secrets" more than once'],
            id="resource and its group encrypted",
        ),
        pytest.param(
            {"masters_encrypted_resources": ["*.apps", "*.*"]},
            ['masters_encrypted_resources includes "*.apps" more than once'],
            id="group and all resources encrypted",
        ),
        pytest.param(
            {"masters_api_server_flags": {"encryption-provider-config": "/srv/kms.yaml"}},
            [],
            id="own encryption configuration",
        ),
        pytest.param(
            {"masters_api_server_flags": {"encryption-provider-config": None}},
            ["masters_api_server_flags removes encryption-provider-config"],
            id="encryption configuration removed",
        ),
        pytest.param(
            {"masters_encrypted_resources": []}, ["masters_encrypted_resources is empty"], id="nothing encrypted"
        ),
        pytest.param(
            {"masters_encrypted_resources": ["secrets", "*", "Secret"]},
            ['masters_encrypted_resources names "*", "Secret", which is not a resource'],
            id="invalid resource names",
        ),
        pytest.param({"artifacts_mirror": ""}, [], id="defaults"),
        pytest.param(
            {"artifacts_source": "mirror", "artifacts_mirror": "https://a"},
            [],
            id="mirror",
        ),
        pytest.param({"artifacts_source": "mirror"}, ["artifacts_mirror (not set) is not a URL"], id="no mirror"),
        pytest.param(
            {"artifacts_source": "directory"},
            ["artifacts_directory (not set) is not a directory"],
            id="missing directory",
        ),
        pytest.param(
            {"artifacts_source": "directory", "artifacts_directory": "/nonexistent"},
            ['artifacts_directory "/nonexistent" is not a directory'],
            id="directory that does not exist",
        ),
    ],
)
def test_problems(values: dict[str, Any], expected: list[str]) -> None:
    result = problems({"m1": values, "m2": {}})
    assert len(result) == len(expected), result
    assert all(text.startswith(f"m1: {start}") for text, start in zip(result, expected))


@pytest.mark.parametrize(
    ("values", "later"),
    [
        pytest.param({"artifacts_source": "mirror"}, "artifacts_mirror", id="mirror"),
        pytest.param({"artifacts_mirror": "a"}, "artifacts_source", id="source"),
        pytest.param({"flannel_backend": {"VNI": 1}}, "flannel_network", id="flannel"),
        pytest.param({"flannel_flags": {"etcd-keyfile": None}}, "flannel_store", id="flags of flannel"),
        pytest.param({}, "etcd_unit_template", id="template"),
    ],
)
def test_invalid_and_later_variables_are_not_checked(values: dict[str, Any], later: str) -> None:
    assert problems({"m1": values}, later=later) == []


def test_existing_directory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    assert problems({"m1": {"artifacts_source": "directory", "artifacts_directory": "~"}}) == []


@pytest.mark.parametrize(
    ("directory", "count"),
    [pytest.param("/nonexistent", 0, id="path that does not exist"), pytest.param("", 1, id="empty path")],
)
def test_directory_may_be_missing_if_nothing_is_installed(directory: str, count: int) -> None:
    """A backup or a restore does not need the directory with artifacts."""
    values = {"artifacts_source": "directory", "artifacts_directory": directory}
    assert len(problems({"m1": values}, installs=False)) == count


NEXT, NEWEST = _version.NEXT_MINOR["kubernetes"], _version.NEWEST.packages


@pytest.mark.parametrize(
    ("runtime", "versions", "what"),
    [
        pytest.param("docker", {"kubernetes": "1.37.9"}, "", id="Docker with the feature gate"),
        pytest.param(
            "docker",
            {"kubernetes": "1.38.0-rc.0"},
            "with Kubernetes 1.38 cri-dockerd breaks kubectl exec",
            id="Docker without it",
        ),
        pytest.param("docker", {}, "", id="invalid version of Kubernetes"),
        pytest.param("containerd", {**NEWEST, "kubernetes": f"{NEXT}.0"}, "", id="containerd"),
        pytest.param(
            "crio", {**NEWEST, "kubernetes": f"{NEXT}.0"}, f"is not made for Kubernetes {NEXT}", id="default CRI-O"
        ),
        pytest.param("crio", {"kubernetes": f"{NEXT}.0", "crio": f"{NEXT}.1"}, "", id="matching CRI-O"),
        pytest.param("crio", {"kubernetes": f"{NEXT}.0"}, "", id="invalid version of CRI-O"),
        pytest.param("crio", {**NEWEST, "crio": "1.35.1"}, "", id="pin of CRI-O for a supported version"),
    ],
)
def test_runtime_has_to_work_with_kubernetes(runtime: str, versions: dict[str, Any], what: str) -> None:
    found = problems({"w1": {"container_runtime_name": runtime}}, **versions)
    assert [what in line for line in found] == ([True] if what else [])
