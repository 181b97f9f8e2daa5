"""What the survey of a run concludes from the observation of a host."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _decide

VERSIONS = {"kubernetes": "1.37.1", "etcd": "3.7.3", "containerd": "2.4.2", "runc": "1.1.5"}


def observation(
    *, kubelet: str = "1.37.1", containerd: str = "2.4.2", haproxy: str | None = "/usr/sbin/haproxy"
) -> dict[str, Any]:
    programs = {
        "kubelet": f"/opt/quorate/kubernetes/{kubelet}/kubelet",
        "containerd": f"/opt/quorate/containerd/{containerd}/containerd",
    }
    components = {name: {"unit": {"program": program, "active": "active"}} for name, program in programs.items()}
    return {"commands": {"haproxy": haproxy}, "components": components}


@pytest.mark.parametrize(
    ("observed", "versions", "expected"),
    [
        pytest.param({}, VERSIONS, [], id="not observed"),
        pytest.param(observation(), VERSIONS, [], id="up to date"),
        pytest.param(observation(haproxy=None), VERSIONS, ["host_lacks_command"], id="missing program"),
        pytest.param(
            {**observation(), "unmanaged_services": ["firewalld"]}, VERSIONS, ["host_runs_firewalld"], id="firewalld"
        ),
        pytest.param(observation(kubelet="1.36.4"), VERSIONS, ["host_other_version"], id="other Kubernetes version"),
        pytest.param(
            observation(containerd="2.4.1"), VERSIONS, ["host_other_version"], id="other version of containerd"
        ),
        pytest.param(observation(kubelet="1.36.4"), {}, [], id="no wanted versions"),
        pytest.param(
            observation(kubelet="1.36.4", haproxy=None),
            VERSIONS,
            ["host_lacks_command", "host_other_version"],
            id="both",
        ),
        pytest.param(
            {**observation(), "etcd": {"quorum": True}}, VERSIONS, ["etcd_with_quorum"], id="etcd member with quorum"
        ),
        pytest.param({**observation(), "etcd": {"quorum": False}}, VERSIONS, [], id="etcd member without quorum"),
        pytest.param({**observation(), "etcd": None}, VERSIONS, [], id="no etcd member"),
        pytest.param(
            {**observation(), "reboot": {"planned": True}}, VERSIONS, ["reboot_interrupted"], id="left to reboot"
        ),
        pytest.param(
            {**observation(), "reboot": {"rebooted": True}},
            VERSIONS,
            ["reboot_interrupted"],
            id="left after its reboot",
        ),
        pytest.param({**observation(), "reboot": {"planned": False}}, VERSIONS, [], id="not left to reboot"),
    ],
)
def test_conclusions(observed: dict[str, Any], versions: dict[str, str], expected: list[str]) -> None:
    conclusions = {
        "host_lacks_command": _decide.lacks_command(observed),
        "host_runs_firewalld": _decide.runs_firewalld(observed),
        "host_other_version": _decide.runs_other_version(observed, versions),
        "etcd_with_quorum": _decide.has_quorum(observed),
        "reboot_interrupted": _decide.has_reboot_record(observed),
    }
    assert [name for name, holds in conclusions.items() if holds] == expected
