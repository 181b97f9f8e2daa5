# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the command that repeats a run, and accepts the downtime of applications."""

from __future__ import annotations

import json
import re
import shlex
import sys
from collections.abc import Collection, Iterable, Sequence

from ...module_utils._kubernetes._replicas import Workload
from .._common import _ansible
from .._settings._variables import _expressions

VARIABLE = "cluster_accept_downtime"

_PLAIN_VALUE = re.compile(r"[\w.,/*%+-]*|[\d:TZ+-]+")
"""Names, numbers and times. A URL may have a password."""
_APPLICATION = re.compile(r"[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}")


def advise(applications: Iterable[str], *, accepted: Sequence[str]) -> str:
    """Return the lines that end the error. The names of the applications come from a host."""
    places = [f"{name.namespace}/{name.name}" for name in map(Workload.parse, applications)]
    patterns = dict.fromkeys([*accepted, *filter(_APPLICATION.fullmatch, places)])
    specs = _expressions.load_declared_variables().specs
    words, hidden = remove_secrets(
        sys.argv[1:],
        extra_vars=_ansible.get_command_line().get("extra_vars") or (),
        public={name for name, spec in specs.items() if not spec.get("no_log")},
    )
    command = shlex.join(["ansible-playbook", *words, "-e", f"{VARIABLE}={','.join(patterns)}"])
    addition = ", and add the -e variables that it leaves out as possible secrets" if hidden else ""
    return f"To accept the downtime, run this command{addition}:\n  {command}"


def remove_secrets(
    arguments: Sequence[str], *, extra_vars: Iterable[str], public: Collection[str]
) -> tuple[list[str], bool]:
    """Return the arguments of ansible-playbook without the variables that may be secret, and whether there were any."""
    hidden = [text for text in extra_vars if not _is_public(text, public)]
    words: list[str] = []
    for word in arguments:
        if word in hidden and words and words[-1].startswith("-"):
            words.pop()
        elif not any(word.endswith(text) for text in hidden):
            words.append(word)
    return words, bool(hidden)


def _is_public(text: str, public: Collection[str]) -> bool:
    if not text or text.startswith("@"):
        return True
    try:
        variables = json.loads(text) if text.startswith("{") else dict(word.split("=", 1) for word in text.split())
    except ValueError:
        return False
    for name, value in variables.items():
        items = value if isinstance(value, list) else [value]
        if name not in public or not all(_PLAIN_VALUE.fullmatch(str(item)) for item in items):
            return False
    return True
