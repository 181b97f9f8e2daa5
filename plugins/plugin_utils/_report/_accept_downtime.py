# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the command that repeats a run, and accepts the downtime of applications."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from ...module_utils._kubernetes._replicas import Workload
from .._settings import _repetition

VARIABLE = "cluster_accept_downtime"

_APPLICATION = re.compile(r"[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}")


def advise(applications: Iterable[str], *, accepted: Sequence[str]) -> str:
    """Return the lines that end the error. The names of the applications come from a host."""
    places = [f"{name.namespace}/{name.name}" for name in map(Workload.parse, applications)]
    patterns = dict.fromkeys([*accepted, *filter(_APPLICATION.fullmatch, places)])
    return _repetition.format_repetition("To accept the downtime", f"{VARIABLE}={','.join(patterns)}")
