"""Preflight checks of a single host."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import host_facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _fitness

GIB = 1 << 30
FIT: dict[str, Any] = {
    "platform": {"architecture": "amd64", "python": "3.11.2"},
    "clock_skew": 0.0,
    "components": {},
    "unmanaged_services": ["etcd"],
    "contents": {"/sys/fs/selinux/enforce": "0"},
    "space": {"/opt": 10 * GIB, "/var/lib": 10 * GIB, "/etc": 0},
    "kernel": {
        "cgroup": 2,
        "modules": False,
        "features": {"overlay": True, "/proc/sys/net/bridge": True},
        "memory": GIB,
        "memory_cgroup": True,
    },
}


REQUIREMENTS = {
    "clock_skew": 5,
    "free_space": 4 * GIB,
    "features": ["overlay", "/proc/sys/net/bridge"],
    "cgroup_v1": False,
    "firewall_configured": False,
    "allows_selinux": False,
}


def problems(
    observation: dict[str, Any], *, kinds: tuple[str, ...] = ("node", "worker", "containerd"), **required: Any
) -> list[str]:
    return [
        one.what
        for one in _fitness.check_requirements(observation, kinds=kinds, requirements={**REQUIREMENTS, **required})
    ]


def fit_host_except(**sections: Any) -> dict[str, Any]:
    """A suitable host, except for these sections."""
    return {**FIT, **sections}


def python(version: str) -> dict[str, Any]:
    return fit_host_except(platform={"architecture": "arm64", "python": version})


def kernel(**changes: Any) -> dict[str, Any]:
    return fit_host_except(kernel={**FIT["kernel"], **changes})


OLD_CGROUPS = kernel(cgroup=1)
SMALL = {"/opt": GIB, "/var/lib": 10 * GIB}
LACKING = kernel(features={"overlay": True, "/proc/sys/net/bridge": False})


@pytest.mark.parametrize(
    "observation",
    [
        pytest.param(FIT, id="suitable host"),
        pytest.param(python("3.9.0"), id="oldest Python"),
        pytest.param(python("3.14.0rc2"), id="pre-release of Python"),
        pytest.param(python("3.11.2+"), id="distribution build of Python"),
        pytest.param(fit_host_except(clock_skew=5.0), id="maximum clock skew"),
        pytest.param(fit_host_except(space=SMALL, components={"etcd": {}}), id="little space on an existing member"),
        pytest.param(kernel(**{**LACKING["kernel"], "modules": True}), id="feature that a kernel module may add"),
    ],
)
def test_suitable_hosts(observation: dict[str, Any]) -> None:
    assert problems(observation) == []


@pytest.mark.parametrize(
    ("observation", "words"),
    [
        pytest.param(
            fit_host_except(platform={"architecture": "s390x", "python": "3.11.2"}),
            ["s390x", "amd64 and arm64"],
            id="architecture",
        ),
        pytest.param(
            fit_host_except(unmanaged_services=["firewalld"]),
            ["firewalld", "node_firewall_networks", "hosts.md#open-the-firewall"],
            id="firewall",
        ),
        pytest.param(
            fit_host_except(contents={"/sys/fs/selinux/enforce": "1"}),
            ["SELINUX=permissive", "setenforce 0"],
            id="SELinux",
        ),
        pytest.param(python("3.8.10"), ["3.8.10", "install Python 3.9"], id="old Python"),
        pytest.param(python("3.8.10rc1"), ["3.8.10rc1", "install Python 3.9"], id="pre-release of an old Python"),
        pytest.param(OLD_CGROUPS, ["cgroup v1", "failCgroupV1"], id="cgroups of version 1"),
        pytest.param(fit_host_except(clock_skew=5.2), ["+5.2 s", "node_clock_skew", "chrony"], id="clock ahead"),
        pytest.param(fit_host_except(clock_skew=-300.0), ["-300.0 s"], id="clock behind"),
        pytest.param(
            fit_host_except(unmanaged_services=["containerd", "etcd"]),
            ["containerd.service", "stop and disable it"],
            id="unmanaged service",
        ),
        pytest.param(
            fit_host_except(components={"kube-apiserver": {}, "kubelet": {}}),
            ["It still has kube-apiserver from", "remove"],
            id="former master",
        ),
        pytest.param(
            fit_host_except(space=SMALL), ["/opt", "1.0 GiB", "4.0 GiB", "node_free_space"], id="little space"
        ),
        pytest.param(LACKING, ["/proc/sys/net/bridge", "cannot load modules"], id="kernel lacks a feature"),
        pytest.param(
            kernel(features={"overlay": True}),
            ["/proc/sys/net/bridge"],
            id="feature not observed",
        ),
        pytest.param(
            kernel(memory_cgroup=False), ["cgroup_enable=memory", "cmdline.txt", "reboot"], id="memory cgroup is off"
        ),
        pytest.param(kernel(memory=(GIB >> 1) - 1), ["511 MiB", "worker", "512 MiB"], id="little memory for a worker"),
    ],
)
def test_unsuitable_hosts(observation: dict[str, Any], words: list[str]) -> None:
    (problem,) = problems(observation)
    assert [word for word in words if word not in problem] == []


@pytest.mark.parametrize(
    ("sections", "words"),
    [
        pytest.param({"space": {"/opt": GIB, "/var/lib": GIB}}, [], id="enough space"),
        pytest.param(
            {"space": {"/opt": 10 * GIB, "/var/lib": GIB - 1, "/etc": GIB - 1}},
            ["1024 MiB free below /var/lib, /etc"],
            id="one full disk",
        ),
        pytest.param(
            {"space": {"/opt": 5 << 20, "/var/lib": 10 * GIB}, "etcd": {"free": 0, "trouble": ""}},
            ["0 MiB free below the etcd data directory", "5 MiB free below /opt"],
            id="full disks, sorted by free space",
        ),
        pytest.param(
            {"space": {}, "etcd": {"free": GIB, "trouble": "ALARM NOSPACE"}},
            ["ALARM NOSPACE. The database is full"],
            id="full database",
        ),
        pytest.param(
            {"space": {}, "etcd": {"free": GIB, "trouble": "RAFT NO LEADER"}},
            ["reports a problem: RAFT NO LEADER."],
            id="no leader",
        ),
        pytest.param({"space": {}, "etcd": None}, [], id="no member"),
        pytest.param({"space": {}, "etcd": {"free": GIB, "sd_card": True}}, ["SD card"], id="SD card of a new member"),
        pytest.param(
            {"space": {}, "etcd": {"free": GIB, "sd_card": True}, "components": {"etcd": {}}},
            [],
            id="SD card of a member",
        ),
    ],
)
def test_warnings(sections: dict[str, Any], words: list[str]) -> None:
    result = _fitness.find_warnings(fit_host_except(**sections))
    assert len(result) == len(words)
    assert [part for part, sentence in zip(words, result) if part not in sentence] == []


def test_kernel_features_are_not_needed_without_pods() -> None:
    assert problems(LACKING, kinds=("etcd_spare",)) == []
    assert problems(kernel(memory_cgroup=False), kinds=("etcd_spare",)) == []


@pytest.mark.parametrize(
    ("kinds", "memory", "components", "expected"),
    [
        pytest.param(("master", "node"), GIB, {}, 0, id="smallest master"),
        pytest.param(("etcd", "master", "node"), GIB - 1, {}, 1, id="master with little memory"),
        pytest.param(("etcd",), GIB - 1, {}, 0, id="etcd member"),
        pytest.param(("etcd",), GIB // 2 - 1, {}, 1, id="etcd member with little memory"),
        pytest.param(("master", "node"), GIB // 2, {"kubelet": {}}, 0, id="existing master"),
    ],
)
def test_needed_memory(kinds: tuple[str, ...], memory: int, components: dict[str, Any], expected: int) -> None:
    observation = {**kernel(memory=memory), "components": components, "unmanaged_services": []}
    assert len(problems(observation, kinds=kinds)) == expected


def test_all_problems_are_reported() -> None:
    worst = {
        "platform": {"architecture": "arm", "python": "3.6.8"},
        "clock_skew": 60.0,
        "components": {},
        "unmanaged_services": ["kubelet", "firewalld"],
        "space": {"/opt": 0, "/var/lib": 0},
        "kernel": {"cgroup": 1, "modules": False, "features": {}, "memory": 0, "memory_cgroup": False},
        "contents": {"/sys/fs/selinux/enforce": "1\n"},
    }
    assert len(problems(worst)) == 13


def test_firewalld_is_accepted_with_a_setting() -> None:
    observation = fit_host_except(unmanaged_services=["firewalld"])
    assert problems(observation, firewall_configured=True) == []


def test_cgroup_v1_is_allowed_without_pods_or_if_accepted() -> None:
    assert problems(OLD_CGROUPS, kinds=("etcd_spare",)) == []
    assert problems(OLD_CGROUPS, cgroup_v1=True) == []


def test_binaries_of_a_first_try_count_as_free_space(tmp_path) -> None:
    binary, image = tmp_path / "programs/kubernetes/kubelet", tmp_path / "pause.tar"
    binary.parent.mkdir(parents=True)
    binary.write_bytes(b"1234")
    image.write_bytes(b"56")
    used = host_facts._measure_binaries(str(tmp_path / "programs"), [str(binary), str(image)], [str(tmp_path), "/proc"])
    assert used == {str(tmp_path): 6, "/proc": 0}
    space = dict.fromkeys(("/opt", "/var/lib"), 3.5 * GIB)
    assert len(problems(fit_host_except(space=space))) == 2
    assert problems(fit_host_except(space=space, binary_space=dict.fromkeys(space, 0.5 * GIB))) == []
