# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what programs demand of their configuration files, beyond the types of a schema.

These rules follow the validation of the programs. tests/integration/new_version gives the same files to the binaries.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ....module_utils import _duration
from .._model import ProblemTexts
from . import _authentication_rules

AUDIT_POLICY = "audit-policy"
AUTHENTICATION = "authentication"
POD_SECURITY = "PodSecurity"
EVENT_RATE_LIMIT = "EventRateLimit"


_AUDIT_LEVELS = ("Metadata", "None", "Request", "RequestResponse")
_AUDIT_STAGES = ("RequestReceived", "ResponseStarted", "ResponseComplete", "Panic")
_ENFORCEMENTS = (
    "pods",
    "none",
    "kube-reserved",
    "kube-reserved-compressible",
    "system-reserved",
    "system-reserved-compressible",
)
_LOG_FORMATS = ("text", "json")
_PROXY_SYNC_SECONDS = 30
_SCORING_STRATEGIES = ("LeastAllocated", "MostAllocated", "RequestedToCapacityRatio")
_SECURITY_LEVELS = ("privileged", "baseline", "restricted")
_SECURITY_MODES = ("enforce", "audit", "warn")
_SECURITY_VERSION = re.compile(r"latest|v1\.(0|[1-9]\d*)")


def _list_versions(group: str) -> tuple[str, ...]:
    return f"{group}/v1", f"{group}/v1beta1", f"{group}/v1alpha1"


WORDS: Mapping[str, Mapping[str, Sequence[str]]] = {
    AUDIT_POLICY: {
        "apiVersion": ("audit.k8s.io/v1",),
        "kind": ("Policy",),
        "omitStages.*": _AUDIT_STAGES,
        "rules.*.level": _AUDIT_LEVELS,
        "rules.*.omitStages.*": _AUDIT_STAGES,
    },
    AUTHENTICATION: {
        "apiVersion": _list_versions("apiserver.config.k8s.io"),
        "kind": ("AuthenticationConfiguration",),
        "jwt.*.issuer.audienceMatchPolicy": ("MatchAny",),
    },
    EVENT_RATE_LIMIT: {
        "apiVersion": ("eventratelimit.admission.k8s.io/v1alpha1",),
        "kind": ("Configuration",),
        "limits.*.type": ("Server", "Namespace", "User", "SourceAndObject"),
    },
    POD_SECURITY: {
        "apiVersion": _list_versions("pod-security.admission.config.k8s.io"),
        "kind": ("PodSecurityConfiguration",),
        **{f"defaults.{mode}": _SECURITY_LEVELS for mode in _SECURITY_MODES},
    },
    "kube-proxy": {
        "apiVersion": ("kubeproxy.config.k8s.io/v1alpha1",),
        "kind": ("KubeProxyConfiguration",),
        "detectLocalMode": ("ClusterCIDR", "NodeCIDR", "BridgeInterface", "InterfaceNamePrefix"),
        "logging.format": _LOG_FORMATS,
        "mode": ("iptables", "ipvs", "nftables"),
    },
    "kube-scheduler": {
        "apiVersion": ("kubescheduler.config.k8s.io/v1",),
        "kind": ("KubeSchedulerConfiguration",),
        "leaderElection.resourceLock": ("leases",),
        "profiles.*.pluginConfig.*.args.scoringStrategy.type": _SCORING_STRATEGIES,
    },
    "kubelet": {
        "apiVersion": ("kubelet.config.k8s.io/v1beta1",),
        "kind": ("KubeletConfiguration",),
        "authorization.mode": ("Webhook", "AlwaysAllow"),
        "configMapAndSecretChangeDetectionStrategy": ("Watch", "Cache", "Get"),
        "cpuManagerPolicy": ("none", "static"),
        "enforceNodeAllocatable.*": _ENFORCEMENTS,
        "hairpinMode": ("promiscuous-bridge", "hairpin-veth", "none"),
        "logging.format": _LOG_FORMATS,
        "memoryManagerPolicy": ("None", "Static"),
        "memorySwap.swapBehavior": ("NoSwap", "LimitedSwap"),
        "registerWithTaints.*.effect": ("NoSchedule", "PreferNoSchedule", "NoExecute"),
        "tlsMinVersion": ("VersionTLS13", "VersionTLS12", "VersionTLS11", "VersionTLS10"),
        "topologyManagerPolicy": ("none", "best-effort", "restricted", "single-numa-node"),
        "topologyManagerScope": ("container", "pod"),
    },
}
"""For each file of a schema, the allowed words by their path. A star stands for each item of a list."""

RANGES: Mapping[str, Mapping[str, tuple[int, int | None]]] = {
    "kube-proxy": {
        "conntrack.maxPerCore": (0, None),
        "conntrack.min": (0, None),
        "iptables.masqueradeBit": (0, 31),
        "nftables.masqueradeBit": (0, 31),
        "oomScoreAdj": (-1000, 1000),
    },
    "kube-scheduler": {
        "parallelism": (1, None),
        "percentageOfNodesToScore": (0, 100),
        "podInitialBackoffSeconds": (1, None),
        "profiles.*.percentageOfNodesToScore": (0, 100),
    },
    "kubelet": {
        **dict.fromkeys(("eventBurst", "eventRecordQPS", "kubeAPIBurst", "kubeAPIQPS"), (0, None)),
        **dict.fromkeys(("maxOpenFiles", "maxPods", "podsPerCore", "registryBurst", "registryPullQPS"), (0, None)),
        "containerLogMaxFiles": (2, None),
        "containerLogMaxWorkers": (1, None),
        "imageGCHighThresholdPercent": (0, 100),
        "imageGCLowThresholdPercent": (0, 100),
        "maxParallelImagePulls": (1, None),
        "oomScoreAdj": (-1000, 1000),
        "readOnlyPort": (0, 65535),
    },
}
"""Likewise the smallest and the largest number."""


def find_problems(file: str, config: Mapping[str, Any], *, place: str) -> ProblemTexts:
    """Yield why a program does not start with a file. Values of the wrong type are left to the schema."""
    for path, words in WORDS.get(file, {}).items():
        for word_place, word in _select(config, path.split("."), place=place):
            if word and isinstance(word, str) and word not in words:
                yield f"{word_place} has a value that is outdated or unknown", f"Write {' or '.join(words)}"
    yield from _check_ranges(RANGES.get(file, {}), config, place=place)
    if file == AUTHENTICATION:
        yield from _authentication_rules.find_problems(config, place=place)
    elif file == "kube-proxy":
        yield from _check_proxy(config, place=place)
    elif file == "kube-scheduler":
        yield from _check_scheduler(config, place=place)
    elif file == AUDIT_POLICY:
        yield from _check_audit_policy(config, place=place)
        yield from _check_audit_targets(config, place=place)
    elif file == POD_SECURITY:
        yield from _check_security_versions(config, place=place)
    elif file == EVENT_RATE_LIMIT:
        yield from _check_limits(config, place=place)


def _select(value: Any, path: Sequence[str], *, place: str) -> Iterator[tuple[str, Any]]:
    """Yield each value at a path, after its place for messages."""
    if not path:
        yield place, value
    elif path[0] == "*" and isinstance(value, list):
        for index, item in enumerate(value):
            yield from _select(item, path[1:], place=f"{place}[{index}]")
    elif isinstance(value, Mapping) and path[0] in value:
        yield from _select(value[path[0]], path[1:], place=f"{place}.{path[0]}")


def _select_mappings(config: Mapping[str, Any], path: str, *, place: str) -> list[tuple[str, Mapping[str, Any]]]:
    selected = _select(config, path.split("."), place=place)
    return [(item_place, item) for item_place, item in selected if isinstance(item, Mapping)]


def _check_ranges(
    ranges: Mapping[str, tuple[int, int | None]], config: Mapping[str, Any], *, place: str
) -> ProblemTexts:
    for path, (low, high) in ranges.items():
        for number_place, number in _select(config, path.split("."), place=place):
            if type(number) is int and (number < low or (high is not None and number > high)):
                allowed = f"at least {low}" if high is None else f"a number from {low} to {high}"
                yield f"{number_place} is out of range", f"Write {allowed}"


def _check_proxy(config: Mapping[str, Any], *, place: str) -> ProblemTexts:
    # kube-proxy checks only the section of its mode, and the collection may choose that.
    for section_place, section in _select_mappings(config, str(config.get("mode")), place=place):
        longest = _duration.parse_seconds(str(section.get("syncPeriod"))) or _PROXY_SYNC_SECONDS
        if _duration.parse_seconds(str(section.get("minSyncPeriod"))) > longest:
            yield f"{section_place}.minSyncPeriod is longer than its syncPeriod", "Set both, with a longer syncPeriod"
    for item_place, network in _select(config, ["nodePortAddresses", "*"], place=place):
        if isinstance(network, str) and re.fullmatch(r"[\d.]+|[\da-f]*:[\da-f:]*", network):
            yield f"{item_place} is an address, and not a network", "Add its prefix length, such as /32"


def _check_scheduler(config: Mapping[str, Any], *, place: str) -> ProblemTexts:
    names = [profile.get("schedulerName") for _place, profile in _select_mappings(config, "profiles.*", place=place)]
    if len(names) > 1 and (not all(names) or len(set(map(str, names))) < len(names)):
        yield f"{place}.profiles do not have a schedulerName of their own", "Name each, and one default-scheduler"
    first = config.get("podInitialBackoffSeconds", 1)
    longest = config.get("podMaxBackoffSeconds", 10)
    if type(first) is int and type(longest) is int and first > longest:
        yield f"{place}.podInitialBackoffSeconds is above podMaxBackoffSeconds", "Set both, with a larger maximum"


def _check_audit_policy(policy: Mapping[str, Any], *, place: str) -> ProblemTexts:
    # Unlike the other files, it is not merged over one of the collection.
    if not policy.get("apiVersion"):
        yield f"{place} has no apiVersion", "Add apiVersion: audit.k8s.io/v1"
    if not policy.get("rules"):
        yield f"{place} has no rules", "Add some. To log nothing, write rules: [{level: None}]"
    for rule_place, rule in _select_mappings(policy, "rules.*", place=place):
        if not rule.get("level"):
            yield f"{rule_place} has no level", f"Add one of {', '.join(_AUDIT_LEVELS)}"
        if rule.get("nonResourceURLs") and (rule.get("resources") or rule.get("namespaces")):
            yield f"{rule_place} has nonResourceURLs beside resources or namespaces", "Make two rules of it"


def _check_audit_targets(policy: Mapping[str, Any], *, place: str) -> ProblemTexts:
    for url_place, url in _select(policy, ["rules", "*", "nonResourceURLs", "*"], place=place):
        if isinstance(url, str) and not re.fullmatch(r"\*|/[^*]*\*?", url):
            yield f"{url_place} is not a path", "Begin it with a slash, and use a star only at its end"
    for entry_place, entry in _select_mappings(policy, "rules.*.resources.*", place=place):
        if "/" in str(entry.get("group")):
            yield f"{entry_place}.group has a version", "Write only the group, such as apps"
        if entry.get("resourceNames") and not entry.get("resources"):
            yield f"{entry_place} has resourceNames without resources", "Name the resources too"


def _check_security_versions(config: Mapping[str, Any], *, place: str) -> ProblemTexts:
    for mode in _SECURITY_MODES:
        for version_place, version in _select(config, ["defaults", f"{mode}-version"], place=place):
            if version and isinstance(version, str) and not _SECURITY_VERSION.fullmatch(version):
                yield f"{version_place} is not a version of Pod Security", "Write latest, or a minor version like v1.36"


def _check_limits(config: Mapping[str, Any], *, place: str) -> ProblemTexts:
    if "limits" in config and not config["limits"]:
        yield f"{place} has no limits", "Add one, or remove the key for the limit of the collection"
    for limit_place, limit in _select_mappings(config, "limits.*", place=place):
        if missing := [key for key in ("type", "qps", "burst") if not limit.get(key)]:
            yield f"{limit_place} has no {' and no '.join(missing)}", "Write it like {type: User, qps: 50, burst: 500}"
