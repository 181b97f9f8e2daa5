"""The units and configuration files of each container runtime, as the role defines them."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import tomllib

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import (
    _containerd_imports,
    _model,
    _override_plan,
    _overrides,
)
from lab import paths, platform

ROOT = Path(__file__).resolve().parents[3]
PACKAGES = _component_table.versions("1.37")
PAUSE = {"archives": "registry.k8s.io/pause:3.10", "registry": "registry.k8s.io/pause@sha256:1"}
NETWORK = {
    "pods": ["10.244.0.0/16"],
    "cni_directories": ["/opt/quorate/cni_plugins/1", "/opt/quorate/flannel_cni/1", "/opt/cni/bin"],
}
TOPOLOGY = {
    "binaries": {name: f"/opt/quorate/{name}/1" for name in PACKAGES},
    "versions": dict.fromkeys(PACKAGES, "1"),
    "network": NETWORK,
    "images": {"pause": PAUSE},
    "hosts": {"w1": {"kinds": ["node"]}},
}
COMMON = {
    "container_runtime_registries": {"quay.io": {"username": "me", "password": "secret word"}},
    "container_runtime_classes": {"kata": {"path": "/usr/bin/kata"}},
}
CASES: dict[str, dict[str, Any]] = {
    **{name: {"container_runtime_name": name} for name in _component_table.RUNTIMES},
    "defaults": {},
    "upgraded": {
        "cluster_topology": {
            **TOPOLOGY,
            "binaries": {name: f"/opt/quorate/{name}/2" for name in PACKAGES},
            "network": {**NETWORK, "cni_directories": ["/opt/quorate/cni_plugins/2", "/opt/cni/bin"]},
        },
        **COMMON,
    },
    "own imports": {"container_runtime_config": {"imports": ["/etc/own/*.toml"]}},
    "archives": {"artifacts_images": "archives"},
    "docker with dual stack": {
        "container_runtime_name": "docker",
        "cluster_topology": {**TOPOLOGY, "network": {**NETWORK, "pods": ["10.244.0.0/16", "fd00:10:244::/52"]}},
    },
    "docker with settings": {
        "container_runtime_name": "docker",
        "container_runtime_config": {"log-opts": {"max-size": "1m"}},
        "artifacts_images": "archives",
    },
    **{f"{name} with common settings": {"container_runtime_name": name, **COMMON} for name in ("containerd", "crio")},
}

Components = dict[str, _model.Component]


@pytest.fixture(scope="module")
def components() -> dict[str, Components]:
    """The components of the role, for each case."""
    settings = [
        {"cluster_topology": TOPOLOGY, "inventory_hostname": "w1", "workers_ready_timeout": 240, **case}
        for case in CASES.values()
    ]
    command = [sys.executable, str(Path(__file__).with_name("render_components.py")), "container_runtime"]
    environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    done = subprocess.run(
        command, input=json.dumps(settings), capture_output=True, text=True, check=False, cwd=ROOT, env=environment
    )
    assert done.returncode == 0, done.stderr
    results = json.loads(done.stdout)
    return {name: {entry["name"]: _model.parse(entry) for entry in entries} for name, entries in zip(CASES, results)}


def contents(component: _model.Component) -> dict[str, str]:
    return {file.path: file.content for file in component.files}


def test_default_settings_do_not_restart_containerd(components: dict[str, Components]) -> None:
    """If you change this digest, the next run restarts containerd on all nodes of all clusters. Then say so in the changelog."""
    found = components["defaults"]
    inputs = _model.compute_inputs_digest(found["containerd"], {})
    assert inputs == "791e692caa982fe3ad4d39c28bbf8e16abc03442e74466d517d14f137be24e03"
    assert found["container-images"].state == "absent"


@pytest.mark.parametrize("runtime", _component_table.RUNTIMES)
def test_slow_hosts_can_give_the_runtime_more_time(components: dict[str, Components], runtime: str) -> None:
    assert {one.ready.timeout for one in components[runtime].values() if one.state == "started"} == {240}


def test_images_are_imported_by_an_unchanged_unit(components: dict[str, Components]) -> None:
    unit = components["archives"]["container-images"].unit
    assert (
        hashlib.sha256(unit.encode()).hexdigest() == "5e35ccd388d60ac546d2a68df845f31b0fb3b6e5df98a6471ec66d921f3e0416"
    )


def test_docker_imports_images(components: dict[str, Components]) -> None:
    unit = components["docker with settings"]["container-images"].unit
    assert "After=docker.service" in unit.splitlines()
    assert (
        "ExecStart=/opt/quorate/docker/1/docker --host unix:///run/docker.sock load --input /opt/quorate/pause/1/pause.tar"
        in unit.splitlines()
    )


@pytest.mark.parametrize("runtime", _component_table.RUNTIMES)
def test_each_runtime_runs_the_components_of_the_table(components: dict[str, Components], runtime: str) -> None:
    started = {name for name, component in components[runtime].items() if component.state == "started"}
    assert started == set(_component_table.list_host_components([runtime]))


def test_configuration_of_crio(components: dict[str, Components]) -> None:
    config = tomllib.loads(contents(components["crio"]["crio"])["/etc/crio/crio.conf"])["crio"]
    assert config["api"]["listen"] == "/run/crio/crio.sock"
    assert config["runtime"]["cgroup_manager"] == "systemd"
    assert config["image"]["pause_image"] == PAUSE["registry"]
    assert config["network"]["plugin_dirs"] == [
        "/opt/quorate/cni_plugins/1",
        "/opt/quorate/flannel_cni/1",
        "/opt/cni/bin",
    ]
    crun = config["runtime"]["runtimes"]["crun"]
    assert (crun["runtime_path"], crun["monitor_path"]) == ("/opt/quorate/crio/1/crun", "/opt/quorate/crio/1/conmon")


def test_configuration_of_docker(components: dict[str, Components]) -> None:
    found = components["docker with settings"]
    config = json.loads(contents(found["docker"])["/etc/docker/daemon.json"])
    assert config["exec-opts"] == ["native.cgroupdriver=systemd"]
    assert config["log-opts"] == {"max-size": "1m", "max-file": "5"}
    assert (config["bridge"], config["iptables"]) == ("none", False)
    assert "  --container-runtime-endpoint=unix:///run/cri-dockerd.sock \\" in found["cri-dockerd"].unit.splitlines()
    assert f"  --pod-infra-container-image={PAUSE['archives']} \\" in found["cri-dockerd"].unit.splitlines()


def test_docker_reports_both_addresses_of_a_pod_only_with_dual_stack(components: dict[str, Components]) -> None:
    single, dual = (components[case]["cri-dockerd"].unit for case in ("docker", "docker with dual stack"))
    assert dual != single
    assert dual.replace("  --ipv6-dual-stack \\\n", "") == single
    assert "\\\n\n" not in single, "an empty line would end the command"


@pytest.mark.parametrize(
    ("runtime", "path"), [("containerd", "/etc/containerd/config.toml"), ("crio", "/etc/crio/crio.conf")]
)
def test_common_settings_are_in_the_configuration(components: dict[str, Components], runtime: str, path: str) -> None:
    found = components[f"{runtime} with common settings"][runtime]
    config = contents(found)[path]
    assert "/usr/bin/kata" in config
    assert "logins." in config
    assert [file.path for file in found.files if "secret word" in file.content and not file.secret] == []


def test_own_imports_stay_as_they_are(components: dict[str, Components]) -> None:
    [config] = contents(components["own imports"]["containerd"]).values()
    assert tomllib.loads(config)["imports"] == ["/etc/own/*.toml"]


@pytest.mark.lab  # needs containerd
def test_drop_in_with_a_copy_of_the_settings_does_not_hold_back_an_upgrade(
    components: dict[str, Components], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """NVIDIA's toolkit writes such a drop-in. The real containerd merges the files."""
    old = contents(components["defaults"]["containerd"])
    new = components["upgraded"]["containerd"]
    plugin = "io.containerd.cri.v1.runtime"
    copied = old[_containerd_imports.CONFIG].partition(f'[plugins."{plugin}"')[1:]
    added = f'[plugins."{plugin}".containerd.runtimes.nvidia]\nruntime_type = "io.containerd.runc.v2"\n'
    drop_in = tmp_path / "conf.d/99-nvidia.toml"
    drop_in.parent.mkdir()
    drop_in.write_text("".join(["version = 3\n", *copied, added]))
    monkeypatch.setattr(_overrides.EffectiveUnit, "list_included_files", lambda _self: [str(drop_in)])
    overrides = _overrides.find_overrides("containerd", old)
    assert overrides["settings"]
    assert _override_plan.find_refusals(new, {**overrides, "blocking": []}) == []
    afterwards = _overrides.find_overrides("containerd", contents(new))["settings"].values()
    assert [setting for setting in afterwards if setting["written"] not in ("", setting["value"])] == []

    binary = paths.cache().artifact(
        package="containerd", version=PACKAGES["containerd"], architecture=platform.architecture()
    )
    for path, text in contents(new).items():
        (tmp_path / Path(path).name).write_text(text.replace("/etc/containerd", str(tmp_path)))
    command = [f"{binary}/containerd", f"--config={tmp_path}/config.toml", "config", "dump"]
    merged = tomllib.loads(subprocess.check_output(command, text=True))["plugins"]
    runtimes = merged[plugin]["containerd"]["runtimes"]
    assert sorted(runtimes) == ["kata", "nvidia", "runc"]
    assert runtimes["runc"]["options"]["BinaryName"] == "/opt/quorate/runc/2/runc"
    assert runtimes["runc"]["options"]["SystemdCgroup"] is True
    assert merged[plugin]["cni"]["bin_dirs"] == ["/opt/quorate/cni_plugins/2", "/opt/cni/bin"]
    assert merged["io.containerd.cri.v1.images"]["registry"]["configs"]["quay.io"]["auth"]["username"] == "me"
