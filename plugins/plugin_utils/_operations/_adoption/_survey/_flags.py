# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which flags of a component are imported into the inventory."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from .....module_utils._problem import Problem, show, show_name
from ._model import Flags, ImportedSetting, SurveyResult

_LIST_FLAG = re.compile(
    r"feature-gates|runtime-config|(en|dis)able-admission-plugins|api-audiences|controllers|node-labels"
    r"|tls-cipher-suites"
)
"""Repeating such a flag is the same as joining its values."""

_FLAG_NAME = re.compile(r"[a-z0-9][a-z0-9-]*")
_FILE_FLAG = re.compile(r".*(file|kubeconfig|-dir|-path)")
_FILE_VALUE = re.compile(r"(^|[,=])(\.{0,2}/|unix:)")
_ETCD_KEY_FLAGS = ("etcd-prefix", "etcd-servers-overrides")
"""Their values look like paths, but are no files."""


def import_flags(
    component: str,
    flags: Flags,
    *,
    variable: str,
    required: Mapping[str, str] | None = None,
    defaults: Mapping[str, str] | None = None,
    handled: str = "",
    runs_on_host: bool = False,
) -> Iterator[SurveyResult]:
    """Import or refuse each flag of a component, so that none is dropped unnoticed.

    Args:
        component: its name for messages.
        flags: the flags with which it runs.
        variable: the inventory variable for its flags.
        required: flags that must have this value. The empty value means that the flag must not be set.
        defaults: flags that are left to the collection if they have this value.
        handled: a pattern of the flags that other code decides.
        runs_on_host: whether it runs outside a container, and so sees the same files after the adoption.
    """
    required = required or {}
    defaults = defaults or {}
    yield from _check_required_flags(component, flags, required)
    for name, values in flags.items():
        value = ",".join(values)
        flag = f"--{show_name(name)}"
        is_list = _LIST_FLAG.fullmatch(name)
        if not _FLAG_NAME.fullmatch(name):
            yield Problem(
                f"{component} has an argument that is not a flag", "Start it directly, with flags as --NAME=VALUE"
            )
        elif name in required or re.fullmatch(handled, name) or defaults.get(name) == value:
            continue
        elif len(set(values)) > 1 and not is_list:
            yield Problem(
                f"{component} has {flag} several times, but the survey imports only one value",
                "Keep one of them",
            )
        elif not value or "$(" in value:
            yield Problem(
                f"{flag} of {component} is empty, or comes from the environment",
                "Give it a literal value, or remove the flag",
            )
        elif not runs_on_host and _refers_to_file(name, value):
            yield Problem(
                f"{flag} of {component} names a file that the survey does not understand",
                f"Remove the flag. After the adoption, add it to {variable}, with a file that the unit can read",
            )
        else:
            yield ImportedSetting(variable, {name: value if is_list else values[-1]})


def _check_required_flags(component: str, flags: Flags, required: Mapping[str, str]) -> Iterator[Problem]:
    for name, expected in required.items():
        actual = ",".join(flags.get(name, ()))
        if actual == expected:
            continue
        problem = f"has --{name}={show(actual)}" if actual else f"lacks --{name}"
        remedy = f"Set it to {expected}" if expected else "Remove the flag"
        yield Problem(f"{component} {problem}, which the adoption does not support", remedy)


def _refers_to_file(name: str, value: str) -> bool:
    if name in _ETCD_KEY_FLAGS:
        return False
    return bool(_FILE_FLAG.fullmatch(name) or _FILE_VALUE.search(value))
