"""kubelet, kube-proxy, the scheduler and containerd refuse exactly those settings that the rules of the inventory check refuse.

The cases of words and ranges come from the tables of the check, so a new row is tested without a change here.
"""

from __future__ import annotations

import json
import subprocess

import pytest
import tomllib

from ansible_collections.quorate.kubernetes.plugins.filter.to_toml import to_toml
from ansible_collections.quorate.kubernetes.plugins.module_utils._merge import merge
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Effect
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import (
    _config_files,
    _containerd_rules,
    _partial_settings,
)
from lab import paths, platform
from lab.versions import CURRENT
from tests.config_files import REFUSED_ON_A_NODE

pytestmark = pytest.mark.long

# kubelet reads its ciphers after it has validated its file, and before it touches the host.
LAST_CIPHER = "STOP_HERE"
CGROUPS = {"kubeReservedCgroup": "/kube.slice", "systemReservedCgroup": "/system.slice"}
BASES = {
    "kubelet": {"tlsCipherSuites": [LAST_CIPHER], "failCgroupV1": False},
    "kube-proxy": {},
    "kube-scheduler": {},
}
# What a valid value at a path needs beside it.
CONTEXTS = {
    "enforceNodeAllocatable.*": CGROUPS,
    "imageGCHighThresholdPercent": {"imageGCLowThresholdPercent": 0},
    "imageGCLowThresholdPercent": {"imageGCHighThresholdPercent": 100},
    "iptables.masqueradeBit": {"mode": "iptables"},
    "nftables.masqueradeBit": {"mode": "nftables"},
    "detectLocalMode": {"detectLocal": {"bridgeInterface": "cni0", "interfaceNamePrefix": "veth"}},
}
RULES = {
    "kubelet": [
        {"enforceNodeAllocatable": ["none", "pods"]},
        {"enforceNodeAllocatable": ["kube-reserved"]},
        {"enforceNodeAllocatable": ["system-reserved-compressible"]},
        {"enforceNodeAllocatable": ["pods"], "cgroupsPerQOS": False},
        {"enforceNodeAllocatable": ["none"], "cgroupsPerQOS": False},
        {"reservedSystemCPUs": "0"},
        {"reservedSystemCPUs": "0", "kubeReservedCgroup": "/kube.slice"},
        {"reservedSystemCPUs": "0", "systemReservedCgroup": "/system.slice"},
        {"maxParallelImagePulls": 2},
        {"maxParallelImagePulls": 2, "serializeImagePulls": True},
        {"imageMaximumGCAge": "2m"},
        {"imageMaximumGCAge": "3m"},
        {"imageMaximumGCAge": "3m", "imageMinimumGCAge": "5m"},
        {"imageGCLowThresholdPercent": 84},
        {"imageGCLowThresholdPercent": 85},
        {"shutdownGracePeriod": "30s", "shutdownGracePeriodCriticalPods": "30s"},
        {"shutdownGracePeriod": "30s", "shutdownGracePeriodCriticalPods": "31s"},
        {"shutdownGracePeriodByPodPriority": [{"priority": 0, "shutdownGracePeriodSeconds": 9}]},
        {
            "shutdownGracePeriodByPodPriority": [{"priority": 0, "shutdownGracePeriodSeconds": 9}],
            "shutdownGracePeriod": "30s",
        },
    ],
    "kube-proxy": [
        {"mode": "nftables", "nftables": {"minSyncPeriod": "30s"}},
        {"mode": "nftables", "nftables": {"minSyncPeriod": "31s"}},
        {"mode": "nftables", "iptables": {"minSyncPeriod": "31s"}},
        {"mode": "iptables", "iptables": {"minSyncPeriod": "31s", "syncPeriod": "1m"}},
        {"nodePortAddresses": ["192.0.2.1"]},
        {"nodePortAddresses": ["192.0.2.1/32"]},
        {"nodePortAddresses": ["primary"]},
    ],
    "kube-scheduler": [
        {"profiles": [{}]},
        {"profiles": [{"schedulerName": "a"}, {}]},
        {"profiles": [{"schedulerName": "a"}, {"schedulerName": "a"}]},
        {"profiles": [{"schedulerName": "a"}, {"schedulerName": "b"}]},
        {"podInitialBackoffSeconds": 10},
        {"podInitialBackoffSeconds": 11},
    ],
}


def find_binary(package, name):
    return (
        paths.cache().artifact(package=package, version=CURRENT[package], architecture=platform.architecture()) / name
    )


def build(path, value):
    """The settings with this value at a path. The items of lists get what they need beside it."""
    items = {"registerWithTaints": {"key": "a"}, "pluginConfig": {"name": "NodeResourcesFit"}}
    shape = {"requestedToCapacityRatio": {"shape": [{"utilization": 0, "score": 0}]}}
    keys = path.split(".")
    if value == "RequestedToCapacityRatio":
        value = {keys.pop(): value, **shape}
    for position in reversed(range(len(keys))):
        if keys[position] != "*":
            value = {keys[position]: value}
        elif isinstance(value, dict):
            value = [{**items.get(keys[position - 1], {}), **value}]
        else:
            value = [value]
    return merge(CONTEXTS.get(path, {}), value)


def list_cases():
    for program in BASES:
        for path, words in _config_files.WORDS[program].items():
            yield from ((program, build(path, word)) for word in (*words, "Unknown"))
        for path, (low, high) in _config_files.RANGES[program].items():
            numbers = [low - 1, low] if high is None else [low - 1, low, high, high + 1]
            yield from ((program, build(path, number)) for number in numbers)
        yield from ((program, settings) for settings in RULES[program])


def is_refused_by_check(program, settings):
    if any(_config_files.find_problems(program, settings, place="")):
        return True
    if program != "kubelet":
        return False
    problems = _partial_settings.check_kubelet({}, settings, protection={}, merges_eviction=True)
    return any(problem.effect == Effect.NO_START for problem in problems)


@pytest.mark.parametrize("settings", REFUSED_ON_A_NODE, ids=str)
def test_check_refuses_what_kubelet_refuses_on_a_node(settings):
    assert is_refused_by_check("kubelet", settings)


def find_refusal(program, settings, folder):
    """Return what the program says if it does not accept the settings."""
    words = _config_files.WORDS[program]
    header = {"apiVersion": words["apiVersion"][0], "kind": words["kind"][0]}
    (folder / "config").write_text(json.dumps({**header, **BASES[program], **settings}))
    options = {
        "kubelet": [f"--cert-dir={folder}", f"--root-dir={folder}"],
        "kube-proxy": [f"--write-config-to={folder}/written"],
        "kube-scheduler": [f"--write-config-to={folder}/written", "--master=http://127.0.0.1:9", "--secure-port=0"],
    }
    command = [find_binary("kubernetes", program), f"--config={folder}/config", *options[program]]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    is_accepted = f"Cipher suite {LAST_CIPHER}" in done.stderr if program == "kubelet" else done.returncode == 0
    return "" if is_accepted else done.stderr.strip().splitlines()[-1][:400]


@pytest.mark.parametrize(
    ("program", "settings"), [case for case in list_cases() if case[1] not in REFUSED_ON_A_NODE], ids=str
)
def test_check_agrees_with_the_program(program, settings, tmp_path):
    refusal = find_refusal(program, settings, tmp_path)
    assert is_refused_by_check(program, settings) == bool(refusal), refusal


@pytest.mark.parametrize("table", [_containerd_rules.SERVER, "cri"])
@pytest.mark.parametrize(
    "settings",
    [
        {"max_concurrent_downloads": 77},
        {"max_container_log_line_size": 77},
        {"sandbox_image": "other"},
        {"systemd_cgroup": True},
        {"containerd": {"default_runtime_name": "other"}},
        {"containerd": {"disable_snapshot_annotations": False}},
        {"containerd": {"discard_unpacked_layers": True}},
        {"containerd": {"snapshotter": "native"}},
        {"containerd": {"runtimes": {"other": {"runtime_type": "io.containerd.other.v1"}}}},
        {"containerd": {"runtimes": {"runc": {"options": {"NoPivotRoot": True}}}}},
    ],
    ids=str,
)
def test_check_refuses_what_containerd_ignores(table, settings, tmp_path):
    def read_effective(plugins):
        runc = {"runtime_type": "io.containerd.runc.v2", "options": {"SystemdCgroup": True}}
        of_collection = {
            _containerd_rules.IMAGES: {"pinned_images": {"sandbox": "pause"}},
            _containerd_rules.RUNTIME: {"containerd": {"runtimes": {"runc": runc}}},
        }
        (tmp_path / "config").write_text(to_toml({"version": 3, "plugins": {**of_collection, **plugins}}))
        command = [find_binary("containerd", "containerd"), f"--config={tmp_path}/config", "config", "dump"]
        dump = tomllib.loads(subprocess.run(command, capture_output=True, text=True, check=True).stdout)
        return [dump["plugins"][name] for name in (_containerd_rules.IMAGES, _containerd_rules.RUNTIME)]

    is_ignored = read_effective({table: settings}) == read_effective({})
    assert any(_containerd_rules.find_problems({"plugins": {table: settings}})) == is_ignored
