# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the settings in which containerd differs from its own defaults.

containerd keeps its version during the adoption, so these defaults stay the same.
"""

from __future__ import annotations

import copy
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

from .....module_utils._components._containerd_imports import DROP_INS
from .....module_utils._problem import Problem, show
from . import _answer, _values
from ._model import Difference, ImportedSetting, KubeadmCluster, KubeadmHost, ManualSetting, SurveyResult

MIN_VERSION = (2, 1)
"""The first version with bin_dirs, which the configuration of the collection has."""

IMAGES_PLUGIN = "io.containerd.cri.v1.images"
RUNTIME_PLUGIN = "io.containerd.cri.v1.runtime"
CNI_BINARY_DIRECTORY = "/opt/cni/bin"
CGROUPFS_REFUSAL = Problem(
    "The node has the cgroup driver cgroupfs",
    "Drain it, and set SystemdCgroup of containerd and cgroupDriver of kubelet for systemd",
)
_DEFAULT_SOCKET_OR_EMPTY = re.compile(r"(unix://)?(/var)?/run/containerd/containerd\.sock|")
_RUNC_OPTIONS = (RUNTIME_PLUGIN, "containerd", "runtimes", "runc", "options")
_PROXY_KEYS = {"http_proxy": "http", "https_proxy": "https"}


def get_version(host: KubeadmHost) -> str:
    """Return the version of containerd without a distribution's suffix, or an empty string for another runtime."""
    match = re.match(r"containerd://v?(\d+\.\d+\.\d+)", host.node["runtime"])
    return match[1] if match else ""


def survey_containerd(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    unit = host.answer["containerd"]
    version = get_version(host)
    if not (version and unit and _uses_default_socket(host)):
        yield Problem(
            f"The runtime {show(host.node['runtime'])} is not containerd.service with its usual socket",
            "Switch the node to containerd.service first",
        )
    elif tuple(map(int, version.split("."))) < MIN_VERSION:
        yield Problem(
            f"containerd {version} cannot read the configuration of the collection",
            f"Upgrade it to {MIN_VERSION[0]}.{MIN_VERSION[1]} or later, with the package containerd.io of Docker's repository "
            "or a release of github.com/containerd/containerd",
        )
    else:
        yield from _survey_unit(unit)
        yield from _check_config(unit["config"])
        yield from _check_drop_ins(unit)
        yield from _import_config(unit)


def _uses_default_socket(host: KubeadmHost) -> bool:
    endpoint = host.get_kubelet_setting("container-runtime-endpoint", "containerRuntimeEndpoint", "")
    return bool(_DEFAULT_SOCKET_OR_EMPTY.fullmatch(endpoint))


def _survey_unit(unit: Mapping[str, Any]) -> Iterator[SurveyResult]:
    if unit["kill_mode"] != "process":
        yield Problem(
            f"containerd.service has KillMode {show(unit['kill_mode'])}, so its stop may end all containers",
            "Set KillMode=process",
        )
    for flag in _values.without_keys(unit["flags"], "config", "c"):
        yield Problem(f"containerd has the flag {show(flag)}", "Move the setting to its config.toml")
    if unit["open_files"] != "1024":
        yield Difference(
            f"containerd has LimitNOFILE {show(unit['open_files'])}. "
            "Without a drop-in, new containers get the default of systemd."
        )

    environment = unit["proxy"]
    proxy = {key: environment[name] for name, key in _PROXY_KEYS.items() if environment.get(name)}
    if _answer.SECRET_PLACEHOLDER in proxy.values():
        yield ManualSetting("container_runtime_proxy", "the proxy of containerd has a password")
    elif proxy:
        proxy["no_proxy"] = re.findall(r"[^,\s]+", environment.get("no_proxy", ""))
        yield ImportedSetting("container_runtime_proxy", proxy)


def _check_config(config: Mapping[str, Any]) -> Iterator[Problem]:
    if _get_plugin_table(config, *_RUNC_OPTIONS).get("SystemdCgroup") is not True:
        yield CGROUPFS_REFUSAL
    cni = _get_plugin_table(config, RUNTIME_PLUGIN, "cni")
    binary_directories = {cni.get("bin_dir", ""), *cni.get("bin_dirs", ())}
    if binary_directories - {"", CNI_BINARY_DIRECTORY} or "conf_dir" in cni:
        yield Problem(
            "containerd uses CNI directories that differ from those of the collection",
            f"Use {CNI_BINARY_DIRECTORY} and /etc/cni/net.d",
        )


def _check_drop_ins(unit: Mapping[str, Any]) -> Iterator[Problem]:
    if _values.without_keys(unit["with_drop_ins"], "imports") != _values.without_keys(unit["config"], "imports"):
        yield Problem(
            f"{DROP_INS} has settings that are not in effect, but would be after the adoption",
            "Move these files away, or make them the last imports of config.toml and restart containerd",
        )


def _import_config(unit: Mapping[str, Any]) -> Iterator[SurveyResult]:
    """Import what neither the collection nor a drop-in sets. The drop-ins stay with the software that wrote them."""
    config = copy.deepcopy(unit["without_drop_ins"])
    # The collection has to know where the data is.
    config.update({key: unit["config"][key] for key in ("root", "state") if key in unit["config"]})
    runc_options = _get_plugin_table(config, *_RUNC_OPTIONS)
    runc_options.pop("SystemdCgroup", None)
    if os.path.basename(runc_options.get("BinaryName", "")) == "runc":
        del runc_options["BinaryName"]
    for key in ("bin_dir", "bin_dirs", "conf_dir"):
        _get_plugin_table(config, RUNTIME_PLUGIN, "cni").pop(key, None)

    pinned_images = _get_plugin_table(config, IMAGES_PLUGIN, "pinned_images")
    if pinned_images.get("sandbox", "").startswith("registry.k8s.io/pause"):
        del pinned_images["sandbox"]

    registries = _get_plugin_table(config, IMAGES_PLUGIN, "registry", "configs")
    for registry, settings in registries.items():
        if settings.pop("auth", None):
            yield ManualSetting("container_runtime_registries", f"containerd has a login for {show(registry)}")

    imported_files = set(config.pop("imports", ()))
    if imported_files - {"/etc/containerd/config.toml", DROP_INS}:
        yield Difference("The settings that containerd imports from outside conf.d move into container_runtime_config.")

    overrides = _without_empty_tables(_values.without_keys(config, "version", "required_plugins"))
    if overrides:
        yield ImportedSetting("container_runtime_config", overrides)


def _get_plugin_table(config: Mapping[str, Any], *path: str) -> dict[str, Any]:
    return _values.get_nested(config, "plugins", *path) or {}


def _without_empty_tables(config: Mapping[str, Any]) -> dict[str, Any]:
    trimmed = {}
    for name, value in config.items():
        if isinstance(value, Mapping):
            value = _without_empty_tables(value)
        if value != {}:
            trimmed[name] = value
    return trimmed
