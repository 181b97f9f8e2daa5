# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which flags of a program are carried over."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Finding,
    Refuse,
)

LISTS = re.compile(r"feature-gates|runtime-config|(en|dis)able-admission-plugins|api-audiences|controllers|node-labels|tls-cipher-suites")
"""Repeating such a flag is the same as joining its values."""

_FILE_NAME = re.compile(r".*(file|kubeconfig|-dir|-path)")
_FILE_VALUE = re.compile(r"(^|[,=])(\.{0,2}/|unix:)")
_NO_FILES = ("etcd-prefix", "etcd-servers-overrides")


def carried(
    program: str,
    flags: Mapping[str, Sequence[str]],
    *,
    variable: str,
    required: Mapping[str, str] | None = None,
    usual: Mapping[str, str] | None = None,
    handled: str = "",
    sees_host: bool = False,
) -> Iterator[Finding]:
    """Each flag is carried over or refused, unless the arguments say otherwise.

    Args:
        program: its name for messages.
        flags: all values of each flag.
        variable: the variable for its flags.
        required: flags that must have this value. The empty value means that the flag must not be set.
        usual: flags that the collection replaces if they have this value.
        handled: pattern of the flags that other code decides.
        sees_host: whether the program sees the same files before and after the adoption.
    """
    required = required or {}
    for name, value in required.items():
        if (found := ",".join(flags.get(name, ()))) != value:
            has = f"has --{name}={show(found)}" if found else f"lacks --{name}"
            yield Refuse(f"{program} {has}, which the adoption does not support", f"Set it to {value}" if value else "Remove the flag")
    for name, values in flags.items():
        value, flag = ",".join(values), f"--{show_name(name)}"
        if not re.fullmatch(r"[a-z0-9][a-z0-9-]*", name):
            yield Refuse(f"{program} has an argument that is no flag", "Start it directly, with flags as --NAME=VALUE")
        elif name in required or re.fullmatch(handled, name) or (usual or {}).get(name) == value:
            continue
        elif len(set(values)) > 1 and not LISTS.fullmatch(name):
            yield Refuse(f"{program} has {flag} several times, but a unit of the collection has each flag once", "Keep one of them")
        elif not value or "$(" in value:
            yield Refuse(f"{flag} of {program} is empty, or comes from the environment", "Write its value out, or remove the flag")
        elif not sees_host and name not in _NO_FILES and (_FILE_NAME.fullmatch(name) or _FILE_VALUE.search(value)):
            yield Refuse(
                f"{flag} of {program} names a file that the survey does not understand",
                f"Remove the flag. After the adoption, add it to {variable}, with a file that the unit can read",
            )
        else:
            yield Carry(variable, {name: value if LISTS.fullmatch(name) else values[-1]})
