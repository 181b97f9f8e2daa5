"""Values in flags and configurations that a program would refuse, or that would turn a guard off."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats._unit_arguments import (
    format_unit_arguments,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _program_settings

API_SERVER, KUBELET = "masters_api_server_flags", "workers_kubelet_config"


@pytest.mark.parametrize(
    ("variable", "value", "words"),
    [
        (API_SERVER, {"event-ttl": 3600}, "such as 3600s"),
        (API_SERVER, {"event-ttl": 1800.0}, "such as 1800s"),
        (API_SERVER, {"event-ttl": "7d"}, "with a unit"),
        ("masters_controller_manager_flags", {"leader-elect-lease-duration": "60"}, "such as 60s"),
        ("etcd_flags", {"grpc-keepalive-min-time": 5}, "such as 5s"),
        (KUBELET, {"shutdownGracePeriod": 0}, "such as 0s"),
        (
            KUBELET,
            {"evictionSoftGracePeriod": {"memory.available": 90}},
            "evictionSoftGracePeriod.memory.available is 90",
        ),
        ("workers_kube_proxy_config", {"conntrack": {"udpTimeout": 30}}, "conntrack.udpTimeout"),
        ("masters_scheduler_config", {"extenders": [{"httpTimeout": 5}]}, "extenders[0].httpTimeout"),
        (API_SERVER, {"authorization-config": ""}, "write null"),
        (API_SERVER, {"encryption-provider-config": ""}, "write null"),
        (API_SERVER, {"profiling": ""}, "write null"),
        ("etcd_flags", {"client-cert-auth": ""}, "write null"),
        (API_SERVER, {"api-audiences": ["a", None]}, "the text None"),
        ("addons_coredns_resources", {"limits": {"cpu": 1, "memory": "512MB"}}, "limits.memory"),
        ("addons_ingress_resources", {"requests": {"cpu": "2 cores", "memory": "1e9"}}, "requests.cpu"),
        ("artifacts_extra", {"runc": {"official": ""}}, "true or false"),
        ("artifacts_extra", {"runc": {"files": {"runc": {"official": None}}}}, "true or false"),
    ],
    ids=str,
)
def test_refused(variable, value, words):
    [found] = _program_settings.find_problems(variable, value)
    assert words in ". ".join(found)


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        (
            API_SERVER,
            {
                "event-ttl": "1h30m",
                "request-timeout": 0,
                "min-request-timeout": 1800,
                "audit-log-maxage": None,
                "v": "",
            },
        ),
        ("etcd_flags", {"election-timeout": 2500, "heartbeat-interval": 250, "auto-compaction-retention": 1}),
        ("workers_kubelet_flags", {"cloud-provider": "", "eviction-soft-grace-period": {"memory.available": "1m"}}),
        (
            KUBELET,
            {
                "evictionMaxPodGracePeriod": 30,
                "syncFrequency": "1m",
                "shutdownGracePeriod": None,
                "featureGates": {"ATimeout": True},
            },
        ),
        ("artifacts_extra", {"runc": {"official": False}}),
    ],
    ids=str,
)
def test_accepted(variable, value):
    assert list(_program_settings.find_problems(variable, value)) == []


@pytest.mark.parametrize(
    ("value", "text"),
    [(1600 / 2, "800"), ("800.0", "800"), (0.5, "0.5"), ("1.30.0", "1.30.0"), ({"v": "1.0"}, "v=1.0")],
)
def test_flag_has_a_whole_number_without_a_point(value, text):
    assert format_unit_arguments({"a": value}) == f"  --a={text}"
