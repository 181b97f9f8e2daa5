# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the command of this run with further variables, such as a confirmation."""

from __future__ import annotations

import json
import re
import shlex
import sys
from collections.abc import Collection, Iterable, Sequence

from .._common import _ansible
from ._variables import _expressions

CONFIRMATION = "To confirm"

_PLAIN_VALUE = re.compile(r"[\w.,/*%+@~-]*|[\d:TZ+-]+")
"""Names, paths, numbers and times. A URL may have a password."""


def ask_to_confirm(*assignments: str) -> str:
    """Return the lines that end a preview which waits for these variables, each as NAME=VALUE."""
    return format_repetition(CONFIRMATION, *assignments)


def is_waiting_for_confirmation(message: str) -> bool:
    """Whether a message ends with the lines of L(ask_to_confirm)."""
    lines = message.strip().splitlines()
    return len(lines) > 1 and lines[-2].startswith(f"{CONFIRMATION}, run this command")


def format_repetition(purpose: str, *assignments: str) -> str:
    """Return a sentence that begins with the purpose, and below it the command with these variables as NAME=VALUE."""
    specs = _expressions.load_declared_variables().specs
    words, has_hidden = remove_secrets(
        sys.argv[1:],
        extra_vars=_ansible.get_command_line().get("extra_vars") or (),
        public={name for name, spec in specs.items() if not spec.get("no_log")},
    )
    # Of two values for one variable, the last one counts.
    for assignment in assignments:
        if assignment not in words[-2 * len(assignments) :]:
            words += ["-e", assignment]
    addition = ", and add the -e variables that it leaves out as possible secrets" if has_hidden else ""
    return f"{purpose}, run this command{addition}:\n  {shlex.join(['ansible-playbook', *words])}"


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
