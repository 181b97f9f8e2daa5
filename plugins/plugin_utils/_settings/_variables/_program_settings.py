# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds flags and settings that a component would refuse, or that turn a guard off."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ....module_utils import _duration
from ....module_utils._problem import show
from ..._common._formats._unit_arguments import format_flag_value
from .._model import ProblemTexts
from .._upstream import _text_formats
from .._values import _empty_values
from . import _expressions

CONFIGURATIONS = ("masters_scheduler_config", "workers_kubelet_config", "workers_kube_proxy_config")
RESOURCES = re.compile(r"addons_\w+_resources")

# Kubernetes and etcd name their durations like this. A test compares it with the help of the programs.
DURATION_FLAG = re.compile(
    r".*-(backoff|deadline|delay|duration|frequency|interval|max-wait|period|stabilization|time|timeout|ttl)"
    r"|conntrack-(tcp|udp)-timeout-.*|service-account-max-token-expiration"
)
DURATION_KEY = re.compile(r"\w+(Deadline|Duration|Frequency|GCAge|Interval|Period|PeriodCriticalPods|TTL|Timeout)")
NO_DURATIONS = (
    # Flags of etcd
    "auth-token-ttl",
    "election-timeout",
    "heartbeat-interval",
    # Flags of Kubernetes
    "disable-force-detach-on-timeout",
    "eviction-max-pod-grace-period",
    "eviction-soft-grace-period",
    "min-request-timeout",
    # Keys of configuration files
    "args",
    "evictionMaxPodGracePeriod",
    "featureGates",
    "flushFrequency",
)


def is_duration_flag(name: str) -> bool:
    return name not in NO_DURATIONS and DURATION_FLAG.fullmatch(name) is not None


def find_problems(variable: str, value: Any) -> ProblemTexts:
    """Yield the errors in the value of a variable that has its type."""
    if variable.endswith("_flags"):
        yield from _check_flags(variable, value)
    elif variable in CONFIGURATIONS:
        yield from _check_configuration(variable, value)
    elif RESOURCES.fullmatch(variable):
        yield from _check_resources(variable, value)
    elif variable == "artifacts_extra":
        yield from _check_official(variable, value)


def _check_flags(variable: str, flags: Mapping[str, Any]) -> ProblemTexts:
    for name, value in flags.items():
        place = f"{name} in {variable}"
        if value is None:
            continue
        if isinstance(value, list) and None in value:
            yield f"{place} has an item without a value, which would become the text None", "Take the item out"
        elif not format_flag_value(value):
            if _empty_values.is_empty(value) and name in _expressions.list_role_flags(variable):
                yield (
                    f"{place} is empty, which would remove a flag that the collection sets",
                    "Give it a value. To remove it, write null",
                )
        elif is_duration_flag(name):
            yield from _check_duration(place, format_flag_value(value))


def _check_configuration(place: str, value: Any, *, is_duration: bool = False) -> ProblemTexts:
    if isinstance(value, Mapping):
        for key, item in value.items():
            if key not in NO_DURATIONS:
                is_duration_key = DURATION_KEY.fullmatch(str(key)) is not None
                yield from _check_configuration(f"{place}.{key}", item, is_duration=is_duration or is_duration_key)
    elif isinstance(value, list):
        for number, item in enumerate(value):
            yield from _check_configuration(f"{place}[{number}]", item)
    elif is_duration and value is not None:
        yield from _check_duration(place, value)


def _check_duration(place: str, value: Any) -> ProblemTexts:
    if not (isinstance(value, str) and _duration.PATTERN.fullmatch(re.sub(r"^[+-]", "", value))):
        text = format_flag_value(value)
        example = f"{text}s" if text.isdigit() else "1h30m"
        yield (
            f"{place} is {show(value)}, but a duration with a unit is needed",
            f"Write it with ms, s, m or h, such as {example}",
        )


def _check_resources(variable: str, resources: Mapping[str, Any]) -> ProblemTexts:
    for section in ("requests", "limits"):
        for name, amount in resources.get(section, {}).items():
            if amount is not None and not _text_formats.QUANTITY.accepts(str(amount).strip()):
                yield (
                    f"{variable}.{section}.{name} is {show(amount)}, but a quantity is needed",
                    f"Write it like {_text_formats.QUANTITY.example}",
                )


def _check_official(place: str, entries: Mapping[str, Any]) -> ProblemTexts:
    """Check that each C(official) is a boolean.

    Any value that Python takes for false turns the check of the official digest off.
    """
    for key, value in entries.items():
        if isinstance(value, Mapping):
            yield from _check_official(f"{place}.{key}", value)
        elif key == "official" and not isinstance(value, bool):
            yield f"{place}.{key} is {show(value)}, but true or false is needed", "Write it out, without quotes"
