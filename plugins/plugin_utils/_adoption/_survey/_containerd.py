# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over the settings in which containerd differs from its own defaults. It keeps its version."""

from __future__ import annotations

import copy
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _answer,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Host,
    Need,
    Refuse,
)

OLDEST = (2, 1)
"""The first version with bin_dirs, which the configuration of the collection has."""

IMAGES, RUNTIME = "io.containerd.cri.v1.images", "io.containerd.cri.v1.runtime"
CNI_PLUGINS = "/opt/cni/bin"
CGROUPFS = Refuse(
    "The node has the cgroup driver cgroupfs", "Drain it, and set SystemdCgroup of containerd and cgroupDriver of kubelet for systemd"
)
_SOCKET = re.compile(r"(unix://)?(/var)?/run/containerd/containerd\.sock|")
_PROXY = {"http_proxy": "http", "https_proxy": "https"}


def version(host: Host) -> str:
    """Without the suffix of a distribution. Empty for another runtime."""
    return "".join(re.findall(r"^containerd://v?(\d+\.\d+\.\d+)", host.node["runtime"]))


def settings(_cluster: Cluster, host: Host) -> Iterator[Finding]:
    unit = host.answer["containerd"]
    if not (
        version(host) and unit and _SOCKET.fullmatch(host.kubelet_setting("container-runtime-endpoint", "containerRuntimeEndpoint", ""))
    ):
        yield Refuse(
            f"The runtime {show(host.node['runtime'])} is not containerd.service with its usual socket", "Switch the node to that first"
        )
    elif tuple(map(int, version(host).split("."))) < OLDEST:
        yield Refuse(
            f"containerd {version(host)} cannot read the configuration of the collection", f"Upgrade it to {OLDEST[0]}.{OLDEST[1]} or later"
        )
    else:
        yield from _unit(unit)
        yield from _config(copy.deepcopy(unit["config"]))


def _unit(unit: Mapping[str, Any]) -> Iterator[Finding]:
    if unit["kill_mode"] != "process":
        yield Refuse(
            f"containerd.service has KillMode {show(unit['kill_mode'])}, so its stop may end all containers", "Set KillMode=process"
        )
    for flag in _values.without(unit["flags"], "config", "c"):
        yield Refuse(f"containerd has the flag {show(flag)}", "Move the setting to its config.toml")
    if unit["open_files"] != "1024":
        yield Differ(
            f"containerd has LimitNOFILE {show(unit['open_files'])}. Without a drop-in, new containers get the default of systemd."
        )
    proxy = {key: unit["proxy"][name] for name, key in _PROXY.items() if unit["proxy"].get(name)}
    if _answer.SECRET in proxy.values():
        yield Need("container_runtime_proxy", "the proxy of containerd has a password")
    elif proxy:
        yield Carry("container_runtime_proxy", {**proxy, "no_proxy": re.findall(r"[^,\s]+", unit["proxy"].get("no_proxy", ""))})


def _config(config: dict[str, Any]) -> Iterator[Finding]:
    def section(*path: str) -> dict[str, Any]:
        return _values.at(config, "plugins", *path) or {}

    options, cni = section(RUNTIME, "containerd", "runtimes", "runc", "options"), section(RUNTIME, "cni")
    if options.pop("SystemdCgroup", None) is not True:
        yield CGROUPFS
    if os.path.basename(options.get("BinaryName", "")) == "runc":
        del options["BinaryName"]
    if {cni.pop("bin_dir", ""), *cni.pop("bin_dirs", ())} - {"", CNI_PLUGINS} or "conf_dir" in cni:
        yield Refuse("containerd has other directories for CNI than the collection", f"Use {CNI_PLUGINS} and /etc/cni/net.d")
    if section(IMAGES, "pinned_images").get("sandbox", "").startswith("registry.k8s.io/pause"):
        del section(IMAGES, "pinned_images")["sandbox"]
    for registry, own in section(IMAGES, "registry", "configs").items():
        if own.pop("auth", None):
            yield Need("container_runtime_registries", f"containerd has a login for {show(registry)}")
    if set(config.pop("imports", ())) - {"/etc/containerd/config.toml"}:
        yield Differ("The settings of the files that containerd imports move into container_runtime_config.")
    if own := _without_empty_tables(_values.without(config, "version", "required_plugins")):
        yield Carry("container_runtime_config", own)


def _without_empty_tables(config: Mapping[str, Any]) -> dict[str, Any]:
    inner = {name: _without_empty_tables(value) if isinstance(value, Mapping) else value for name, value in config.items()}
    return {name: value for name, value in inner.items() if value != {}}
