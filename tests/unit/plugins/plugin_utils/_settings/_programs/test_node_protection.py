"""The defaults that protect a host give way to the settings of the user."""

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _node_protection

CPU = {"cpu": "60m"}
MEMORY = {"memory": "512Mi"}
PID = {"pid": "1000"}
ALL = CPU | MEMORY | PID
CGROUPS = {"kubeReservedCgroup": "/kube.slice", "systemReservedCgroup": "/system.slice"}


def enforce(*reservations):
    return {"enforceNodeAllocatable": ["pods", *reservations]}


@pytest.mark.parametrize(
    ("config", "flags", "expected"),
    [
        ({}, {}, {"kubeReserved": CPU | MEMORY}),
        ({"systemReserved": {"memory": "1Gi"}}, {}, {"kubeReserved": CPU}),
        ({"reservedSystemCPUs": "0"}, {}, {"kubeReserved": MEMORY}),
        ({}, {"reserved-cpus": 0, "reserved-memory": "0:memory=100Mi"}, {}),
        ({}, {"system-reserved": "cpu=1, memory=1Gi"}, {}),
        ({}, {"kube-reserved": {"cpu": 1}}, {"systemReserved": MEMORY}),
    ],
)
def test_no_resource_is_reserved_twice(config, flags, expected):
    assert (
        _node_protection.build_settings(CPU | MEMORY, graceful_shutdown=False, config=config, flags=flags) == expected
    )


@pytest.mark.parametrize(
    ("config", "flags", "expected"),
    [
        pytest.param(CGROUPS, {}, {"systemReserved": ALL}, id="cgroups that are not enforced"),
        pytest.param(CGROUPS | enforce("kube-reserved"), {}, {"systemReserved": ALL}, id="only the other cgroup"),
        pytest.param(CGROUPS | enforce("kube-reserved", "system-reserved"), {}, {}, id="both cgroups"),
        pytest.param(enforce("system-reserved"), {}, {"kubeReserved": ALL}, id="the other key is free"),
        pytest.param(enforce("system-reserved"), {"kube-reserved": "cpu=1"}, {}, id="a flag has the other key"),
        pytest.param(CGROUPS, {"enforce-node-allocatable": "pods,system-reserved"}, {}, id="enforced by a flag"),
        pytest.param(
            CGROUPS | enforce("system-reserved"),
            {"enforce-node-allocatable": ["pods"]},
            {"systemReserved": ALL},
            id="the flag wins",
        ),
        pytest.param(
            CGROUPS | enforce("system-reserved-compressible"), {}, {"systemReserved": MEMORY | PID}, id="only CPU"
        ),
    ],
)
def test_no_amount_becomes_a_limit_of_the_system_services(config, flags, expected):
    assert _node_protection.build_settings(ALL, graceful_shutdown=False, config=config, flags=flags) == expected


@pytest.mark.parametrize(
    ("config", "flags", "has_default"),
    [
        ({"featureGates": {"GracefulNodeShutdown": True}}, {}, True),
        ({"shutdownGracePeriod": "5s"}, {}, False),
        ({"shutdownGracePeriodCriticalPods": "15s"}, {}, True),
        ({"shutdownGracePeriodCriticalPods": "0s"}, {}, False),
        ({"shutdownGracePeriodByPodPriority": [{"priority": 0, "shutdownGracePeriodSeconds": 9}]}, {}, False),
        ({"featureGates": {"GracefulNodeShutdown": False}}, {}, False),
        ({}, {"feature-gates": "Other=true,GracefulNodeShutdown=False"}, False),
    ],
)
def test_grace_periods_never_contradict_those_of_the_user(config, flags, has_default):
    assert bool(_node_protection.build_settings({}, graceful_shutdown=True, config=config, flags=flags)) is has_default
