"""The topology of the cluster, computed from the inventory, and problems of its settings."""

from __future__ import annotations

import dataclasses
import json
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._facts import _observation_shape
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._facts._cluster_topology import (
    Topology,
    list_common_pool_kinds,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _inventory_checks, _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from tests.defaults import DEFAULTS

HOST_DEFAULTS: dict[str, Any] = {
    "node_clock_skew": 5,
    "node_features": ["overlay"],
    "node_free_space": 1000,
    "flannel_store": "kubernetes",
}
STACKED = {"masters": ["m2", "m1", "m3"], "workers": ["w1", "w2"]}


def inventory(
    groups: dict[str, list[str]] | None = None, *, hosts: dict[str, dict[str, Any]] | None = None, **settings: Any
) -> Inventory:
    """An inventory. All hosts have the settings; `hosts` adds variables of single hosts."""
    groups = STACKED if groups is None else groups
    names = sorted({host for members in groups.values() for host in members})
    return Inventory(
        groups=groups,
        variables={name: {**settings, **(hosts or {}).get(name, {})} for name in names},
        connections={name: f"192.0.2.{number}" for number, name in enumerate(names, start=11)},
        defaults=DEFAULTS,
        host_defaults=HOST_DEFAULTS,
    )


def fact(*args: Any, **settings: Any) -> dict[str, Any]:
    cluster = inventory(*args, **settings)
    assert list(_inventory_checks.find_problems(cluster)) == []
    return _topology.build_topology(cluster)


def test_enabled_options_are_kinds_of_a_host() -> None:
    """Only hosts with the option get its programs and components."""
    on = {"node_metrics": True}
    result = fact({"masters": ["m1"], "workers": ["w1", "w2"], "etcd": ["e1"]}, hosts={"w1": on, "e1": on})["hosts"]
    assert {name: host["kinds"] for name, host in result.items()} == {
        "e1": ["etcd", "node_metrics"],
        "m1": ["master", "node", "vxlan_filter", "source_check"],
        "w1": ["node", "worker", "node_metrics", "vxlan_filter", "source_check"],
        "w2": ["node", "worker", "vxlan_filter", "source_check"],
    }


def test_the_container_runtime_is_a_kind_of_each_node() -> None:
    hosts = {"w1": {"container_runtime_name": "crio"}, "e1": {"container_runtime_name": "crio"}}
    result = fact(
        {"masters": ["m1"], "workers": ["w1"], "etcd": ["e1"]}, hosts=hosts, container_runtime_name="containerd"
    )["hosts"]
    assert {name: host["kinds"] for name, host in result.items()} == {
        "e1": ["etcd"],
        "m1": ["master", "node", "containerd", "vxlan_filter", "source_check"],
        "w1": ["node", "worker", "crio", "vxlan_filter", "source_check"],
    }


def test_only_masters_run_metrics_server() -> None:
    """They get its certificate and, with artifacts_images=archives, its image."""
    result = fact({"masters": ["m1"], "workers": ["w1"], "etcd": ["e1"]}, addons_metrics_server=True)["hosts"]
    assert [name for name, host in result.items() if "metrics_server" in host["kinds"]] == ["m1"]


@pytest.mark.parametrize(
    ("kind", "value", "packages", "in_pools"),
    [
        ("storage", True, {"local_path_provisioner", "busybox"}, False),
        (
            "load_balancer_addresses",
            ["192.0.2.240/28"],
            {"metallb_controller", "metallb_speaker", "metallb_definitions"},
            True,
        ),
        ("ingress", True, {"traefik", "gateway_api"}, True),
    ],
)
def test_addon_of_the_masters_brings_its_packages_to_all_nodes(
    kind: str, value: object, packages: set[str], in_pools: bool
) -> None:
    groups = {"masters": ["m1"], "workers": ["w1"], "etcd": ["e1"]}
    without, result = (
        fact(groups),
        fact(groups, hosts={"m1": {f"addons_{kind}": value}}, addons_storage_directory="/srv/volumes"),
    )
    assert [name for name, host in result["hosts"].items() if kind in host["kinds"]] == ["m1", "w1"]
    assert set(result["packages"]) - set(without["packages"]) == packages
    assert packages.isdisjoint(result["binaries"])
    assert (kind in list_common_pool_kinds(without), kind in list_common_pool_kinds(result)) == (False, in_pools)


def test_stacked_cluster() -> None:
    result = fact(
        hosts={"m1": {"node_zone": "a"}, "w1": {"node_labels": {"disk": "ssd"}, "node_taints": ["gpu:NoSchedule"]}}
    )
    assert {key: result[key] for key in ("name", "domain", "layout", "networks", "services")} == {
        "name": "kubernetes",
        "domain": "cluster.local",
        "layout": "stacked",
        "networks": {"pods": "10.244.0.0/16", "services": "10.96.0.0/16"},
        "services": {"api": "10.96.0.1", "dns": "10.96.0.10"},
    }
    assert result["masters"] == result["etcd"] == ["m1", "m2", "m3"]
    assert result["workers"] == ["w1", "w2"]
    assert result["nodes"] == ["m1", "m2", "m3", "w1", "w2"]
    assert result["etcd_spares"] == []
    assert result["in_use"] == ["m1", "m2", "m3", "w1", "w2"]
    assert result["etcd_urls"] == {
        "m1": "https://192.0.2.11:2379",
        "m2": "https://192.0.2.12:2379",
        "m3": "https://192.0.2.13:2379",
    }
    assert (
        result["etcd_initial_cluster"]
        == "m1=https://192.0.2.11:2380,m2=https://192.0.2.12:2380,m3=https://192.0.2.13:2380"
    )
    assert result["api"]["servers"] == {
        "m1": "https://192.0.2.11:6443",
        "m2": "https://192.0.2.12:6443",
        "m3": "https://192.0.2.13:6443",
    }
    assert result["hosts"]["m1"] == {
        "name": "m1",
        "address": "192.0.2.11",
        "address_ipv6": "",
        "address_is_set": False,
        "lacks_address": False,
        "outside": "",
        "expects": {
            "modules": [],
            "programs_directory": "/opt/quorate",
            "data_directories": {"root-dir": "/var/lib/kubelet"},
            "moved_ports": [],
            "moved_metrics": {},
            "own_resolver": False,
            "own_firewall": False,
            "own_programs": False,
            "abilities": {"flannel_iptables": True, "iptables": True, "pod_firewall": True, "source_check": True},
        },
        "peer_url": "https://192.0.2.11:2380",
        "kinds": ["etcd", "master", "node", "vxlan_filter", "source_check", "etcd_balancer"],
        "zone": "a",
        "region": "",
        "labels": {},
        "taints": ["node-role.kubernetes.io/control-plane:NoSchedule"],
        "requirements": {
            "clock_skew": 5,
            "free_space": 1000,
            "features": ["overlay"],
            "cgroup_v1": False,
            "firewall_configured": False,
            "allows_selinux": False,
        },
    }
    assert result["hosts"]["w1"]["labels"] == {"disk": "ssd"}
    assert result["hosts"]["w1"]["taints"] == ["gpu:NoSchedule"]


def test_fact_can_be_serialized_as_json() -> None:
    result = fact()
    assert json.loads(json.dumps(result)) == result


def test_order_of_groups_and_hosts_does_not_matter() -> None:
    assert fact({"workers": ["w2", "w1"], "masters": ["m3", "m2", "m1"]}) == fact()


@pytest.mark.parametrize(
    ("groups", "layout", "kinds"),
    [
        pytest.param(
            {"masters": ["a"], "workers": ["a"]},
            "stacked",
            {"a": ["etcd", "master", "node", "worker", "vxlan_filter", "source_check"]},
            id="single host",
        ),
        pytest.param(
            {"masters": ["a"], "workers": ["b"], "etcd": ["a"]},
            "stacked",
            {
                "a": ["etcd", "master", "node", "vxlan_filter", "source_check"],
                "b": ["node", "worker", "vxlan_filter", "source_check"],
            },
            id="group etcd equals masters",
        ),
        pytest.param(
            {"masters": ["a"], "workers": ["b"], "etcd": ["c"], "etcd_spares": ["d"]},
            "external",
            {
                "a": ["master", "node", "vxlan_filter", "source_check"],
                "b": ["node", "worker", "vxlan_filter", "source_check"],
                "c": ["etcd"],
                "d": ["etcd_spare"],
            },
            id="external",
        ),
        pytest.param(
            {"masters": ["a"], "workers": ["b"], "etcd": ["a", "c", "d"]},
            "external",
            {
                "a": ["etcd", "master", "node", "vxlan_filter", "source_check", "etcd_balancer"],
                "b": ["node", "worker", "vxlan_filter", "source_check"],
                "c": ["etcd"],
                "d": ["etcd"],
            },
            id="move from stacked to external etcd",
        ),
    ],
)
def test_layout_and_kinds(groups: dict[str, list[str]], layout: str, kinds: dict[str, list[str]]) -> None:
    result = fact(groups)
    assert result["layout"] == layout
    assert {name: host["kinds"] for name, host in result["hosts"].items()} == kinds
    assert result["in_use"] == sorted(name for name, its in kinds.items() if its != ["etcd_spare"])


@pytest.mark.parametrize(
    ("groups", "taints"),
    [
        pytest.param(
            {"masters": ["a"], "workers": ["b"]}, ["x:NoSchedule", _topology.CONTROL_PLANE_TAINT], id="only a master"
        ),
        pytest.param({"masters": ["a"], "workers": ["a"]}, ["x:NoSchedule"], id="master and worker"),
    ],
)
def test_masters_are_tainted_unless_they_are_workers(groups: dict[str, list[str]], taints: list[str]) -> None:
    assert fact(groups, hosts={"a": {"node_taints": ["x:NoSchedule"]}})["hosts"]["a"]["taints"] == taints


def test_versions_and_binaries() -> None:
    result = fact(
        cluster_version="v1.36.4",
        cluster_versions={"runc": "1.1.5", "pause": "3.10"},
        cluster_binaries_directory="/srv/bin",
    )
    assert result["versions"] == {**_version.DEFAULT_VERSIONS["1.36"].packages, "kubernetes": "1.36.4", "runc": "1.1.5"}
    assert result["binaries"]["kubernetes"] == "/srv/bin/kubernetes/1.36.4"
    assert result["binaries"]["runc"] == "/srv/bin/runc/1.1.5"
    assert not {"pause", "coredns"} & set(result["binaries"])


@pytest.mark.parametrize(
    ("version", "registry"),
    [
        pytest.param("3.10", f"registry.k8s.io/pause@{_version.IMAGES['pause'].digests['3.10']}", id="known digest"),
        pytest.param("3.11", "registry.k8s.io/pause:3.11", id="unknown digest"),
    ],
)
def test_images_from_the_registry_are_pinned_by_digest(version: str, registry: str) -> None:
    result = fact(cluster_versions={"pause": version})
    assert result["images"]["pause"] == {"archives": f"registry.k8s.io/pause:{version}", "registry": registry}


@pytest.mark.parametrize(
    ("settings", "local", "endpoint"),
    [
        pytest.param({}, "https://127.0.0.1:7443", "https://192.0.2.11:6443", id="default"),
        pytest.param({"cluster_api_port": 443}, "https://127.0.0.1:7443", "https://192.0.2.11:443", id="port"),
        pytest.param(
            {"cluster_api_endpoint": "kube.example.com:443"},
            "https://127.0.0.1:7443",
            "https://kube.example.com:443",
            id="endpoint",
        ),
        pytest.param(
            {"cluster_api_endpoint": "192.0.2.10:443", "cluster_api_balanced": False},
            "https://192.0.2.10:443",
            "https://192.0.2.10:443",
            id="external load balancer for nodes",
        ),
    ],
)
def test_api_addresses(settings: dict[str, Any], local: str, endpoint: str) -> None:
    api = fact(**settings)["api"]
    assert (api["local"], api["endpoint"]) == (local, endpoint)


def test_names_and_addresses_in_the_api_server_certificate() -> None:
    api = fact(
        cluster_domain="example.org",
        cluster_api_endpoint="kube.example.com:443",
        cluster_api_names=["192.0.2.9", "k8s.example.com"],
    )["api"]
    assert api["names"] == [
        "k8s.example.com",
        "kube.example.com",
        "kubernetes",
        "kubernetes.default",
        "kubernetes.default.svc",
        "kubernetes.default.svc.example.org",
        "localhost",
    ]
    assert api["addresses"] == ["10.96.0.1", "127.0.0.1", "192.0.2.9"]


@pytest.mark.parametrize(
    ("settings", "what"),
    [
        pytest.param({"cluster_name": "a/../b"}, 'cluster_name "a/../b" is not a valid name', id="name"),
        pytest.param(
            {"cluster_domain": "Cluster.local"}, 'cluster_domain "Cluster.local" is not a DNS name', id="domain"
        ),
        pytest.param({"cluster_domain": "x\ny"}, 'cluster_domain "x\\ny" is not a DNS name', id="newline"),
        pytest.param(
            {"cluster_version": "1.99.0"},
            'cluster_version "1.99.0": Kubernetes 1.99 is not known',
            id="unknown version",
        ),
        pytest.param(
            {"cluster_version": "1.37"}, "cluster_version \"1.37\": '1.37' is not a version", id="no patch version"
        ),
        pytest.param(
            {"cluster_versions": {"ectd": "3.7.3"}}, 'cluster_versions names "ectd"; did you mean etcd?', id="package"
        ),
        pytest.param(
            {"cluster_versions": {"podman": "1"}},
            'cluster_versions names "podman"; known are etcd',
            id="unknown package",
        ),
        pytest.param(
            {"cluster_versions": {"kubernetes": "1.36.4"}},
            "cluster_versions names kubernetes",
            id="kubernetes in cluster_versions",
        ),
        pytest.param(
            {"cluster_versions": {"pause": 3.1}},
            "cluster_versions says pause is 3.1, which is not a string: quote it",
            id="not quoted",
        ),
        pytest.param(
            {"cluster_versions": {"runc": "../1"}},
            'cluster_versions says runc is "../1", which is not a version',
            id="version as path",
        ),
        pytest.param(
            {"cluster_versions": {"etcd": "3.6"}}, 'cluster_versions says etcd is "3.6"', id="etcd without patch"
        ),
        pytest.param(
            {"cluster_versions": {"etcd": "3.5.1"}},
            "cluster_versions says etcd 3.5.1: etcd 3.5.1 can lose data",
            id="broken etcd",
        ),
        pytest.param(
            {"cluster_versions": {"etcd": "3.5.9"}},
            "cluster_versions says etcd 3.5.9: etcd 3.5.9 is too old",
            id="old etcd",
        ),
        pytest.param(
            {"cluster_pod_network": "10.244.0.1/16"},
            'cluster_pod_network "10.244.0.1/16" is not an IPv4 network',
            id="host bits",
        ),
        pytest.param(
            {"cluster_pod_network": "10.244.0.0/22"},
            "cluster_pod_network 10.244.0.0/22 has room for 4 nodes",
            id="too few node subnets",
        ),
        pytest.param(
            {"cluster_service_network": "172.0.0.0/8"},
            "cluster_service_network 172.0.0.0/8 is too large",
            id="too large",
        ),
        pytest.param(
            {"cluster_service_network": "10.96.0.0/29"},
            "cluster_service_network 10.96.0.0/29 is too small",
            id="too small",
        ),
        pytest.param(
            {"cluster_pod_network": "10.0.0.0/8"},
            "cluster_pod_network 10.0.0.0/8 overlaps cluster_service_network",
            id="overlap",
        ),
        pytest.param(
            {"cluster_pod_network": "192.0.2.12/30", "masters_controller_manager_flags": {"node-cidr-mask-size": 32}},
            "the address lies in cluster_pod_network 192.0.2.12/30",
            id="host addresses inside, with a custom mask size",
        ),
        pytest.param({"cluster_api_port": 0}, "cluster_api_port 0 is not a port", id="port"),
        pytest.param(
            {"cluster_api_local_port": 6443}, "cluster_api_local_port 6443 is also cluster_api_port", id="same port"
        ),
        pytest.param({"cluster_api_endpoint": "kube"}, 'cluster_api_endpoint "kube" is not HOST:PORT', id="endpoint"),
        pytest.param(
            {"cluster_api_balanced": False},
            "cluster_api_balanced is false, but there is no",
            id="no load balancer at all",
        ),
        pytest.param({"cluster_api_names": ["ok", "a b"]}, 'cluster_api_names contains "a b"', id="names"),
    ],
)
def test_problems(settings: dict[str, Any], what: str) -> None:
    result = [problem.what for problem in _inventory_checks.find_problems(inventory(**settings))]
    assert len(result) == 1, result
    assert result[0].startswith(what)


@pytest.mark.parametrize("quota", [(8 << 30) + 1, -1])
def test_etcd_quota_has_a_maximum(quota: int) -> None:
    [problem] = _inventory_checks.find_problems(inventory(hosts={"m1": {"etcd_quota_bytes": quota}}))
    assert problem.hosts == ("m1",)
    assert problem.what.startswith(f"etcd_quota_bytes is {quota}, but must be a number of bytes up to 8589934592")


def test_flannel_mode_may_differ_between_nodes_unless_etcd_has_the_configuration() -> None:
    hosts = {"w1": {"flannel_mode": "iptables"}}
    assert list(_inventory_checks.find_problems(inventory(hosts=hosts))) == []
    [problem] = _inventory_checks.find_problems(inventory(hosts=hosts, flannel_store="etcd"))
    assert problem.what.startswith("flannel_mode is not the same for all nodes")


def test_flannel_store_must_be_the_same_for_all_nodes() -> None:
    [problem] = _inventory_checks.find_problems(inventory(hosts={"w1": {"flannel_store": "etcd"}}))
    assert problem.what.startswith("flannel_store is not the same for all nodes (w1: etcd; ")
    assert _topology.build_topology(inventory(flannel_store="etcd"))["flannel_store"] == "etcd"
    assert _topology.build_topology(inventory())["flannel_store"] == "kubernetes"


def test_fixed_settings() -> None:
    result = fact(cluster_pod_network="10.0.0.0/16")
    assert result["fixed_settings"] == {
        "cluster_domain": "cluster.local",
        "cluster_pod_network": "10.0.0.0/16",
        "cluster_service_network": "10.96.0.0/16",
        "etcd-prefix in masters_api_server_flags": "/registry",
        "flannel_store": "kubernetes",
    }


def test_etcd_flags_must_exist_in_its_version() -> None:
    """etcd does not start with an unknown flag."""
    flags = {"m1": {"etcd_flags": {"experimental-initial-corrupt-check": True}}}
    assert list(_inventory_checks.find_problems(inventory(hosts=flags, cluster_version="1.36.4"))) == []
    [problem] = _inventory_checks.find_problems(inventory(hosts=flags))
    assert problem.hosts == ("m1",)
    assert "not known to etcd 3.7" in problem.what
    assert list(_inventory_checks.find_problems(inventory(hosts={"w1": {"etcd_flags": {"nothing": 1}}}))) == [], (
        "no etcd runs there"
    )


def test_invalid_etcd_version_is_reported_once() -> None:
    [problem] = _inventory_checks.find_problems(
        inventory(cluster_versions={"etcd": 3.7}, hosts={"m1": {"etcd_flags": {"nothing": 1}}})
    )
    assert "which is not a string: quote it" in problem.what


def test_problem_names_hosts_inside_the_pod_network() -> None:
    shares = {"node-cidr-mask-size": 32}
    result = list(
        _inventory_checks.find_problems(
            inventory(cluster_pod_network="192.0.2.12/30", masters_controller_manager_flags=shares)
        )
    )
    assert [problem.hosts for problem in result] == [("m2", "m3", "w1", "w2")]


def test_firewall_networks_contain_all_hosts() -> None:
    """Only w1 filters. It would refuse m1, although m1 has no list itself."""
    networks = {"w1": {"node_firewall_networks": ["198.51.100.0/24", "192.0.2.12/30"]}}
    [problem] = _inventory_checks.find_problems(inventory(hosts=networks))
    assert (problem.hosts, "node_firewall_networks of w1" in problem.what) == (("m1",), True)


def test_endpoint_for_logs_is_required() -> None:
    [problem] = _inventory_checks.find_problems(inventory(hosts={"w1": {"node_logs": True}}))
    assert (problem.hosts, problem.what) == (("w1",), "node_logs is true, but log_shipper_endpoint is empty")
    assert (
        list(
            _inventory_checks.find_problems(
                inventory(node_logs=True, log_shipper_endpoint="https://logs.example.com:4318")
            )
        )
        == []
    )


def test_uploads_need_snapshots() -> None:
    settings = {"cluster_remote_member_settings": {"type": "s3"}}
    [problem] = _inventory_checks.find_problems(inventory(**settings, etcd_snapshot_schedule=""))
    assert "no member saves snapshots" in problem.what
    hosts = _topology.build_topology(inventory(**settings, etcd_snapshot_schedule="daily"))["hosts"].values()
    assert {("etcd" in host["kinds"], "etcd_upload" in host["kinds"]) for host in hosts} == {
        (True, True),
        (False, False),
    }


def test_all_problems_are_reported() -> None:
    groups = {"masters": ["m1"], "leaving_etcd": ["m1"]}
    cluster = inventory(groups, cluster_version="1.99.0", cluster_domain="-", cluster_api_port=70000)
    assert len(list(_inventory_checks.find_problems(cluster))) == 5


def test_leaving_hosts_are_listed_separately_with_their_addresses() -> None:
    groups = {"masters": ["m1", "m2", "m3"], "workers": ["w1"], "leaving": ["m3"], "leaving_etcd": ["m2"]}
    result = fact(groups)
    assert (sorted(result["hosts"]), result["etcd"], result["masters"]) == (["m1", "m2", "w1"], ["m1"], ["m1", "m2"])
    assert {name: (host["address"], host["kinds"]) for name, host in result["leaving"].items()} == {
        "m2": (result["hosts"]["m2"]["address"], ["etcd"]),
        "m3": ("192.0.2.13", ["etcd", "master"]),
    }


@pytest.mark.parametrize(
    ("connection", "outside"),
    [
        ("203.0.113.9", "203.0.113.9"),
        ("M1.example.com", "m1.example.com"),
        ("alias", ""),
        ("127.0.0.1", ""),
        ("10.0.0.5", ""),
    ],
)
def test_api_is_reached_from_outside_as_ansible_reaches_the_master(connection: str, outside: str) -> None:
    cluster = inventory({"masters": ["M_1"], "workers": ["M_1"]})
    result = _topology.build_topology(
        dataclasses.replace(cluster, connections={"M_1": connection}, found_addresses={"M_1": "10.0.0.5"})
    )
    api = result["api"]
    assert (api["endpoint"], api["servers"]) == (
        f"https://{outside or '10.0.0.5'}:6443",
        {"M_1": "https://10.0.0.5:6443"},
    )
    assert (connection.lower() in [*api["names"], *api["addresses"]]) == (bool(outside) or connection == "127.0.0.1")
    assert (result["hosts"]["M_1"]["name"], result["etcd_initial_cluster"]) == ("m-1", "M_1=https://10.0.0.5:2380")


def test_prefixes_in_etcd_cannot_change() -> None:
    fixed = fact(masters_api_server_flags={"etcd-prefix": "/a"}, flannel_store="etcd", flannel_etcd_prefix="/b")[
        "fixed_settings"
    ]
    assert (fixed["etcd-prefix in masters_api_server_flags"], fixed["flannel_etcd_prefix"]) == ("/a", "/b")


def test_moved_ports_are_not_checked() -> None:
    host = fact(workers_kube_proxy_config={"metricsBindAddress": "127.0.0.1:1"}, flannel_backend={"Type": "host-gw"})[
        "hosts"
    ]["w1"]
    assert host["expects"]["moved_ports"] == [8472, 10249]
    assert host["expects"]["moved_metrics"] == {"kube-proxy": "http://127.0.0.1:1/metrics"}


def test_domain_as_the_name_of_the_cluster_leads_to_its_variable():
    [problem] = _inventory_checks.find_problems(inventory(cluster_name="cluster.local"))
    assert "cluster_domain" in problem.remedy


@pytest.mark.parametrize(
    ("settings", "room"),
    [
        ({}, 256),
        ({"masters_controller_manager_flags": {"node-cidr-mask-size": "26"}}, 1024),
        ({"flannel_store": "etcd"}, 255),
        ({"flannel_store": "etcd", "flannel_network": {"SubnetLen": 25}}, 511),
        ({"flannel_store": "etcd", "flannel_network": {"SubnetMin": "10.244.9.0"}}, 0),
    ],
    ids=str,
)
def test_room_of_the_pod_network(settings, room):
    assert _topology.build_topology(inventory(**settings))["room_for_nodes"] == room


def test_fact_has_its_type() -> None:
    """mypy does not see the values of variables, and those that come from the classes Scale and Pool."""
    found = fact(cluster_pools={"web": {"network": "10.0.1.0/24", "maximum": 20}})
    assert found["pools"]
    assert list(_observation_shape.build_shape(Topology)("topology", found)) == []


def test_each_version_may_begin_with_v() -> None:
    versions = {"etcd": "3.7.3", "containerd": "2.4.2", "pause": "3.10"}
    assert fact(cluster_versions={name: f"v{version}" for name, version in versions.items()}) == fact(
        cluster_versions=versions
    )


def test_masters_with_pools_need_no_worker() -> None:
    found = fact({"masters": ["m1"]}, cluster_pools={"web": {"network": "10.0.1.0/24", "maximum": 5}})
    assert (found["workers"], found["hosts"]["m1"]["taints"]) == ([], [_topology.CONTROL_PLANE_TAINT])


@pytest.mark.parametrize(
    ("settings", "filtering"),
    [
        ({"flannel_backend": {"Type": "vxlan", "DirectRouting": True}}, ["m1", "w1"]),
        ({"flannel_peer_networks": ["198.51.100.0/24"]}, ["m1", "w1"]),
        ({"hosts": {"w1": {"flannel_peer_networks": ["0.0.0.0/0"]}}}, ["m1"]),
        ({"flannel_backend": {"Type": "wireguard"}}, []),
        ({"flannel_network": {"Backend": {"Type": "host-gw"}}}, []),
        ({"cluster_network": "none"}, []),
    ],
)
def test_only_nodes_that_filter_vxlan_need_nftables_for_it(settings: dict[str, Any], filtering: list[str]) -> None:
    hosts = fact({"masters": ["m1"], "workers": ["w1"], "etcd": ["e1"]}, **settings)["hosts"]
    assert [name for name, host in hosts.items() if "vxlan_filter" in host["kinds"]] == filtering
    assert [name for name, host in hosts.items() if host["expects"]["abilities"].get("pod_firewall")] == filtering


@pytest.mark.parametrize(
    ("settings", "checking"),
    [
        ({"flannel_backend": {"Type": "wireguard"}}, ["m1", "w1"]),
        ({"flannel_peer_networks": ["0.0.0.0/0"]}, ["m1", "w1"]),
        ({"flannel_exempt_namespaces": ["vpn"]}, ["m1", "w1"]),
        ({"hosts": {"w1": {"flannel_exempt_namespaces": ["*"]}}}, ["m1"]),
        ({"cluster_network": "none"}, []),
    ],
)
def test_nodes_with_flannel_check_the_sources_of_pods(settings: dict[str, Any], checking: list[str]) -> None:
    hosts = fact({"masters": ["m1"], "workers": ["w1"], "etcd": ["e1"]}, **settings)["hosts"]
    assert [name for name, host in hosts.items() if "source_check" in host["kinds"]] == checking
    assert [name for name, host in hosts.items() if host["expects"]["abilities"].get("source_check")] == checking


def test_reads_of_variables_grow_with_the_hosts_and_not_with_their_square(monkeypatch: pytest.MonkeyPatch) -> None:
    reads = []
    get_variable = Inventory.get_variable

    def record(*arguments: Any) -> Any:
        reads.append(arguments)
        return get_variable(*arguments)

    def count_reads(workers: int) -> int:
        reads.clear()
        _topology.build_topology(inventory({"masters": ["m1"], "workers": [f"w{number}" for number in range(workers)]}))
        return len(reads)

    monkeypatch.setattr(Inventory, "get_variable", record)
    assert count_reads(200) <= 10 * count_reads(20)


def test_both_addresses_of_a_node_with_a_public_address_may_send_vxlan() -> None:
    groups = {"masters": ["m1"], "workers": ["w1"]}
    assert fact(groups)["network"]["tunnel_addresses"] == []
    topology = fact(groups, hosts={"w1": {"flannel_flags": {"public-ip": "203.0.113.7"}}})
    assert set(topology["network"]["tunnel_addresses"]) == {"203.0.113.7", topology["hosts"]["w1"]["address"]}
