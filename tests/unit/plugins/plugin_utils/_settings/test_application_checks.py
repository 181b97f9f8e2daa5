"""Settings of the add-ons for volumes, addresses, ingress and the dashboard that cannot work."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import (
    _application_checks,
    _inventory_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._application_checks import (
    ADDRESSES,
    AUTHENTICATION,
    DASHBOARD_HOST,
    DIRECTORY,
    OIDC_CLIENT,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from tests.unit.plugins.plugin_utils._settings._network.test_network_checks import DUAL
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory
from tests.unit.roles.test_addons import ISSUERS, load, templar

FREE = ["192.0.2.240-192.0.2.249"]
FLAGS = "masters_api_server_flags"
DASHBOARD = {
    "addons_headlamp": True,
    "addons_ingress": True,
    "addons_ingress_certificate": "example-tls",
    DASHBOARD_HOST: "dashboard.example.com",
}
DEFAULTS = {**load("etcd/defaults/main.yml"), **load("addons/defaults/main.yml")}


def problems(**settings):
    given = inventory(**{"groups": DUAL["groups"], **settings})
    return {
        one.what
        for one in _inventory_checks.find_problems(
            dataclasses.replace(given, host_defaults={**DEFAULTS, **given.host_defaults})
        )
    }


@pytest.mark.parametrize(
    "settings",
    [
        {ADDRESSES: ["192.0.2.13 - 192.0.2.15", "192.0.2.16/28", "192.0.2.10", "198.51.100.0/24"]},
        {**DUAL, ADDRESSES: [*FREE, "2001:db8::100/120", "2001:db8::1-2001:db8::10"]},
        {ADDRESSES: FREE, "workers_kube_proxy_config": {"mode": "ipvs", "ipvs": {"strictARP": True}}},
        {"addons_storage": True},
        {"addons_storage": True, DIRECTORY: "/var/lib/etcd-volumes"},
        {"hosts": {"m1": {"addons_storage": True}}},
        {"addons_ingress": True, "cluster_api_port": 443},
        {"addons_ingress": True, "cluster_api_local_port": 443, ADDRESSES: FREE},
        DASHBOARD,
        {DASHBOARD_HOST: "dashboard.example.com"},
        {**DASHBOARD, AUTHENTICATION: ISSUERS, OIDC_CLIENT: "dashboard"},
        {**DASHBOARD, AUTHENTICATION: {"anonymous": {"conditions": [{"path": "/readyz"}]}}},
        {**DASHBOARD, AUTHENTICATION: {"anonymous": None}, FLAGS: {"anonymous-auth": False}},
        {"addons_headlamp": True, AUTHENTICATION: {"anonymous": None}},
    ],
)
def test_valid_settings(settings):
    assert problems(**settings) == set()


@pytest.mark.parametrize(
    "text",
    [
        *("", "lan", "192.0.2.240-249", "192.0.2.249-192.0.2.240", "192.0.2.1-192.0.2.2-192.0.2.3", "192.0.2.241/28"),
        *("192.0.2.240/255.255.255.240", "192.0.2.240-2001:db8::1", "2001:db8::1%eth0"),
    ],
)
def test_malformed_range(text):
    [what] = problems(**{ADDRESSES: [text]})
    assert f'"{text}", which is not an address' in what


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({ADDRESSES: [*FREE, "192.0.2.249"]}, 'overlaps its item "192.0.2.240-192.0.2.249"'),
        ({ADDRESSES: ["192.0.2.12-192.0.2.20"]}, "the address of w1 (192.0.2.12)"),
        ({ADDRESSES: ["10.244.1.0/24"]}, "cluster_pod_network"),
        ({ADDRESSES: ["10.95.0.0-10.97.0.0"]}, "cluster_service_network"),
        ({ADDRESSES: ["127.0.0.2"]}, "reserved"),
        ({ADDRESSES: ["192.0.2.255"]}, "are not used"),
        ({ADDRESSES: ["2001:db8::1"]}, "only IPv4"),
        ({**DUAL, ADDRESSES: ["2001:db8::/64"]}, "the address of m1"),
        ({**DUAL, ADDRESSES: ["fd00:10:96::5"]}, "cluster_service_network_ipv6"),
        ({ADDRESSES: FREE, "cluster_api_virtual_address": "192.0.2.240"}, "cluster_api_virtual_address"),
        ({ADDRESSES: FREE, "cluster_api_endpoint": "192.0.2.241:6443"}, "cluster_api_endpoint"),
        ({ADDRESSES: FREE, "cluster_pools": {"web": {"network": "192.0.2.128/25", "maximum": 2}}}, "the pool web"),
        ({ADDRESSES: FREE, "cluster_cloud_provider": "external"}, "both claim"),
        ({ADDRESSES: FREE, "workers_kube_proxy_config": {"mode": "ipvs"}}, "strictARP"),
        ({"hosts": {"w1": {DIRECTORY: "/srv/volumes"}}}, "must be the same everywhere"),
        (
            {"groups": {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}, "hosts": {"m1": {"addons_ingress": True}}},
            "false on m2",
        ),
        (
            {"addons_ingress": True, "cluster_api_port": 443, "groups": {"masters": ["m1"], "workers": ["m1"]}},
            "host port of Traefik",
        ),
        ({DIRECTORY: "/var/lib/etcd/volumes"}, "etcd_data_directory"),
        ({DIRECTORY: "/var/lib"}, "overlaps"),
        ({DIRECTORY: "/opt/quorate/volumes"}, "cluster_binaries_directory"),
        ({DIRECTORY: "/data/volumes", "hosts": {"w1": {"workers_kubelet_flags": {"root-dir": "/data/"}}}}, "root-dir"),
        ({DIRECTORY: "/data", "reset_runtime_directories": ["/data"]}, "reset_runtime_directories"),
        ({"addons_headlamp": True, DASHBOARD_HOST: "dashboard.example.com"}, "only by HTTPS"),
        ({**DASHBOARD, "addons_ingress": False}, "only by HTTPS"),
        ({**DASHBOARD, "addons_ingress_certificate": ""}, "only by HTTPS"),
        ({**DASHBOARD, AUTHENTICATION: {"anonymous": None}}, "without a login"),
        ({**DASHBOARD, AUTHENTICATION: {"anonymous": {"conditions": None}}}, "without a login"),
        ({**DASHBOARD, AUTHENTICATION: {"anonymous": {"conditions": []}}}, "without a login"),
        ({**DASHBOARD, FLAGS: {"authentication-config": None}}, "without a login"),
        ({**DASHBOARD, OIDC_CLIENT: "dashboard"}, "no tokens of this client"),
        ({**DASHBOARD, AUTHENTICATION: ISSUERS, OIDC_CLIENT: "headlamp"}, "no tokens of this client"),
        ({"addons_headlamp": True, AUTHENTICATION: ISSUERS, OIDC_CLIENT: "dashboard"}, "no address to return to"),
    ],
)
def test_one_clear_error(settings, words):
    [what] = problems(addons_storage=True, **settings)
    assert words in what


def test_volumes_are_in_no_directory_that_reset_deletes():
    paths = templar().template(load("reset/defaults/main.yml")["reset_runtime_directories"])
    assert "/var/lib/kubelet" in paths
    assert [path for path in paths if not problems(addons_storage=True, **{DIRECTORY: f"{path}/volumes"})] == []


@pytest.mark.parametrize(("ranges", "count"), [(["192.0.2.240-192.0.2.249"], 1), (["192.0.2.240/28"], 0), ([], 0)])
def test_fixed_address_outside_the_ranges_is_a_warning(ranges, count):
    variables = {
        "addons_ingress": True,
        "addons_load_balancer_addresses": ranges,
        "addons_ingress_service_annotations": {"metallb.io/loadBalancerIPs": "192.0.2.250"},
    }
    found = _application_checks.find_warnings(Inventory({"masters": ["m1"]}, {"m1": variables}, {}, {}))
    assert ["192.0.2.250" in warning for warning in found] == [True] * count
