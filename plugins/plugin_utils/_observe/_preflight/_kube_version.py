# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates the field kubeVersion of a chart.

A control node needs no Helm for releases that others have installed. A test compares the answers with those of Helm.
"""

from __future__ import annotations

import itertools
import re

from ....module_utils._version import Version

_CONDITION = re.compile(
    r"(?P<operator>[<>!]=|=[<>]|~>|[<>=~^]|) ?v?(?P<numbers>(\d{1,9}|[xX*])(\.(\d{1,9}|[xX*])){0,2})"
    r"(?P<prerelease>-[\w.-]+)?(\+[\w.-]+)?( ?, ?| |$)"
)
_ALIASES = {"": "=", "=>": ">=", "=<": "<=", "~>": "~"}


def excludes(constraint: str, version: Version) -> bool:
    """Return whether a constraint excludes a version. One that cannot be parsed does not.

    A release candidate counts as its release.
    """
    text = re.sub(r"([^ ,|]+) - ([^ ,|]+)", r">=\1 <=\2", " ".join(constraint.split()))
    for alternative in text.split("||"):
        is_understood = not _CONDITION.sub("", alternative).strip()
        if not is_understood or all(_holds(condition, version) for condition in _CONDITION.finditer(alternative)):
            return False
    return True


def _holds(condition: re.Match[str], version: Version) -> bool:
    # Numbers that are left out or are wildcards match all.
    bound = [int(number) for number in itertools.takewhile(str.isdecimal, condition["numbers"].split("."))]
    actual = [version.major, version.minor, version.patch][: len(bound)]
    is_below = actual < bound
    # 1.37.0 comes after 1.37.0-0.
    is_above = actual > bound or (actual == bound and len(bound) == 3 and bool(condition["prerelease"]))
    results = {
        "=": not is_below and not is_above,
        "!=": is_below or is_above or bool(condition["prerelease"]),
        "<": is_below,
        "<=": not is_above,
        ">": is_above or not bound,
        ">=": not is_below,
        "~": not is_below and (actual[:2] == bound[:2] or bound == [0, 0, 0]),
        "^": not is_below and actual[:1] == bound[:1],
    }
    return results[_ALIASES.get(condition["operator"], condition["operator"])]
