# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the Node of a host, and the settings of its operating system."""

from __future__ import annotations

import re
from collections.abc import Iterator

from .....module_utils import _go_flags
from .....module_utils._problem import Problem, show
from ...._common._formats._unit_arguments import format_scalar
from ...._observe._preflight._system_checks import SUPPORTED_GLIBC
from ...._settings import _topology
from ...._settings._variables import _expressions
from ._model import Difference, ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult

# What the role node sets. A test compares them.
SYSCTL_LIMITS = {"fs.inotify.max_user_instances": 8192, "fs.inotify.max_user_watches": 524288}
LOCATION_VARIABLES = {"topology.kubernetes.io/zone": "node_zone", "topology.kubernetes.io/region": "node_region"}
_TEMPORARY_TAINT = re.compile(
    r"node\.(cloudprovider\.)?kubernetes\.io/.*|.*agent-not-ready|.*ClusterAutoscaler|weave\.works/kured.*"
)
_USER_LABEL = re.compile(r"[^/]+|node-role\.kubernetes\.io/(?!control-plane$).+")
"""Labels with another domain may belong to a controller. They stay on the Node."""

_REPLACED_ENVIRONMENT = {"kubelet": r"PATH|KUBELET_\w*ARGS", "containerd": r"PATH|(?i:(https?|no)_proxy)"}
"""For each unit, the environment variables that it may lose."""


def survey_node(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    if not host.node["ready"]:
        yield Problem("The Node is NotReady", "Repair it, or remove it from the cluster")
    yield ImportedSetting("node_address", host.address)
    is_dual_stack = len(cluster.pod_networks) > 1
    if is_dual_stack:
        ipv6_addresses = [address for address in host.node["addresses"] if ":" in address]
        if ipv6_addresses:
            yield ImportedSetting("node_address_ipv6", ipv6_addresses[0])

    for key, value in host.node["labels"].items():
        if key in LOCATION_VARIABLES:
            yield ImportedSetting(LOCATION_VARIABLES[key], value)
        elif _USER_LABEL.fullmatch(key):
            yield ImportedSetting("node_labels", {key: value})
    taints = _list_user_taints(host)
    if taints:
        yield ImportedSetting("node_taints", taints)
    if host.name != host.original_name:
        yield Difference(f"The host {show(host.original_name)} has the name of its Node in the new inventory.")


def _list_user_taints(host: KubeadmHost) -> list[str]:
    """Return the taints that neither a controller nor the collection sets, as KEY[=VALUE]:EFFECT."""
    taints = []
    for taint in host.node["taints"]:
        if _TEMPORARY_TAINT.fullmatch(taint["key"]):
            continue
        key_and_value = f"{taint['key']}={taint.get('value', '')}".removesuffix("=")
        text = f"{key_and_value}:{taint['effect']}"
        if host.is_worker or text != _topology.CONTROL_PLANE_TAINT:
            taints.append(text)
    return taints


def survey_system(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    system = host.answer["system"]
    if system["has_swap"] or format_scalar(host.get_kubelet_setting("fail-swap-on", "failSwapOn")) in _go_flags.FALSE:
        yield ImportedSetting("node_keep_swap", value=True)
    if system["unloadable"]:
        default_modules = _expressions.load_declared_variables().get_default("node_modules")
        loadable_modules = [name for name in default_modules if name not in system["unloadable"]]
        yield ImportedSetting("node_modules", loadable_modules)
    for name, value in system["limits"].items():
        if value > SYSCTL_LIMITS[name]:
            yield ImportedSetting("node_sysctls", {name: value})
    if system["glibc"]:
        glibc_version = tuple(map(int, system["glibc"].split(".")[:2]))
        if glibc_version < SUPPORTED_GLIBC:
            yield ImportedSetting("container_runtime_static", value=True)


def check_units(_cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Check that kubelet and containerd run with the settings in their files, and will keep their environment."""
    for name, replaced in _REPLACED_ENVIRONMENT.items():
        unit = host.answer[name] or {}
        if unit.get("is_outdated"):
            yield Problem(
                f"The configuration of {name} has changed since its start, so it may run with other settings",
                f"Restart {name}",
            )
        for variable in unit.get("lost_environment", ()):
            if not re.fullmatch(replaced, variable):
                yield Problem(
                    f"{name} has the environment variable {show(variable)}, which its new unit would lack",
                    "Set it with Environment in a drop-in that has no ExecStart, or remove it",
                )
