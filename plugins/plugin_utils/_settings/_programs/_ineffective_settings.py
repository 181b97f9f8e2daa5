# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds settings with which components start, but that do not do what they say."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils._problem import Effect, Problem, show
from ..._common._formats._unit_arguments import format_flag_value
from .. import _cluster_checks
from .._model import NONE, Inventory, ProblemTexts
from .._network._network_plugin import NodeSubnets
from .._upstream import _apis, _text_formats
from . import _partial_values, _pasted_settings
from ._host_settings import API_SERVER, KUBELET, PROXY, SCHEDULER, HostSettings

# With a configuration file, kube-proxy reads only these flags.
PROXY_READS = re.compile(r"config|hostname-override|v|vmodule|log.*|master|cleanup|init-only")
SCHEDULER_IGNORES = re.compile(r"kubeconfig|profiling|contention-profiling|kube-api-.*")

TOKEN_KEYS = "/etc/kubernetes/kube-apiserver/service-account.pub"
SHORT_NAMES = {"cm": "configmaps", "sa": "serviceaccounts"}
"""kubectl takes these names. An API server accepts them too, as resources that do not exist."""
SIZE_OF_OTHER_PROGRAM = re.compile(r"[\d.]+ ?([KMGT](iB?|B)|[kmgt]b?)")
"""journald takes 500M, and none of 500Mi, 500MB and 500m."""
RESERVED_ADDRESSES = 3
"""Of each subnet: the network, the bridge, and broadcast."""


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    masters = set(inventory.masters)
    nodes = set(inventory.nodes)
    subnets = _cluster_checks.compute_subnets(inventory)
    for name in inventory.hosts:
        host = HostSettings(inventory, name)
        problems = list(_check_journald(host.get_given("node_journald_config") or {}))
        if name in masters:
            problems += _check_master(host)
        if name in nodes:
            problems += check_node(host, subnets=subnets)
        for what, remedy in problems:
            yield Problem(hosts=(name,), what=what, remedy=remedy, effect=Effect.INEFFECTIVE)


def check_node(host: HostSettings, *, subnets: NodeSubnets | None) -> ProblemTexts:
    """Check a host, or the machines of a pool."""
    ignored = [name for name in host.get_flags(PROXY) if not PROXY_READS.fullmatch(name)]
    yield from _check_ignored_flags(host, PROXY, names=ignored)
    yield from _pasted_settings.check_networks(host)
    # A CNI of the user may take the addresses of pods from elsewhere.
    if subnets and host.get_value("cluster_network") != NONE:
        yield from _check_max_pods(host, subnets)


def _check_max_pods(host: HostSettings, subnets: NodeSubnets) -> ProblemTexts:
    in_file = host.get_config("workers_kubelet_config", "maxPods") or ""
    max_pods = host.get_flags(KUBELET).get("max-pods", format_flag_value(in_file))
    addresses = 2 ** (32 - subnets.prefix) - RESERVED_ADDRESSES
    if max_pods.isdecimal() and int(max_pods) > addresses:
        yield (
            f"maxPods of kubelet is {max_pods}, but the /{subnets.prefix} of a node has addresses for {addresses} pods",
            f"Lower it. A new cluster can have larger subnets, with {subnets.setting}",
        )


def _check_master(host: HostSettings) -> ProblemTexts:
    ignored = [name for name in host.get_flags(SCHEDULER) if SCHEDULER_IGNORES.fullmatch(name)]
    yield from _check_ignored_flags(host, SCHEDULER, names=ignored)
    yield from _check_admission_plugins(host)
    yield from _check_token_keys(host.get_flags(API_SERVER))
    yield from _check_encrypted_resources(host.get_given("masters_encrypted_resources") or ())
    for variable in _partial_values.RESOURCES:
        yield from _check_amounts(variable, host.get_given(variable) or {})


def _check_ignored_flags(host: HostSettings, variable: str, *, names: Iterable[str]) -> ProblemTexts:
    if not host.keeps_flag(variable, "config"):
        return
    for name in names:
        yield (
            f"{show(name)} in {variable} has no effect, because the component has a configuration file",
            f"Use {variable.removesuffix('flags')}config",
        )


def _check_admission_plugins(host: HostSettings) -> ProblemTexts:
    if "enable-admission-plugins" not in host.inventory.get_flags(host.name, API_SERVER):
        return
    enabled = host.get_flags(API_SERVER).get("enable-admission-plugins", "").split(",")
    if lost := [name for name in host.get_given("masters_admission_plugins") or () if name not in enabled]:
        yield (
            f"enable-admission-plugins in {API_SERVER} replaces masters_admission_plugins, and so leaves out {', '.join(lost)}",
            "Name them in the flag too, or remove it",
        )


def _check_token_keys(flags: Mapping[str, str]) -> ProblemTexts:
    files = flags.get("service-account-key-file")
    signs_with_own_key = "service-account-signing-key-file" in flags
    if files and not signs_with_own_key and TOKEN_KEYS not in files.split(","):
        yield (
            f"service-account-key-file in {API_SERVER} replaces the keys of the cluster, so API servers would refuse the tokens that they sign",
            f"Write a list that also has {TOKEN_KEYS}",
        )


def _check_encrypted_resources(resources: Iterable[str]) -> ProblemTexts:
    """Report names that Kubernetes does not have. Those of other groups may be custom resources."""
    for resource in resources:
        known = _apis.list_resources()
        name, _dot, group = resource.partition(".")
        is_built_in = "." not in group or group in {"events.k8s.io", *(other.partition(".")[2] for other in known)}
        if name == "*" or not is_built_in or resource.rstrip(".") in known:
            continue
        names = {other.partition(".")[0]: other for other in sorted(known, key=len, reverse=True)}
        similar = difflib.get_close_matches(SHORT_NAMES.get(name, name), names, n=1)
        yield (
            f"masters_encrypted_resources has {resource}, which is no resource, so it encrypts nothing",
            f"Write {names[similar[0]]}" if similar else "Write the plural and the group, as in deployments.apps",
        )


def _check_amounts(variable: str, resources: Mapping[str, Any]) -> ProblemTexts:
    for section in ("requests", "limits"):
        for name, amount in resources.get(section, {}).items():
            if _text_formats.is_fraction_of_byte(name, str(amount)):
                what = f"{variable}.{section}.{name} ends with m, which means thousandths of a byte"
                yield what, "For mebibytes, write Mi"


def _check_journald(settings: Mapping[str, Any]) -> ProblemTexts:
    for name, value in settings.items():
        if name.endswith(("Use", "Free", "Size")) and SIZE_OF_OTHER_PROGRAM.fullmatch(str(value)):
            yield f"journald ignores {name} in node_journald_config, because of its unit", "Write it like 500M or 2G"
