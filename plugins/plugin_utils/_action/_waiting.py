# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of the actions that run a module until the cluster has followed."""

from __future__ import annotations

import time
from typing import Any

from . import _api


def _merge_results(earlier: _api.Result, latest: _api.Result) -> _api.Result:
    """Return the latest result, with the changes and the diffs of both executions."""
    prepared = ""
    for result in (earlier, latest):
        diff = result.get("diff") or {}
        prepared += str(diff.get("prepared", ""))
    changed = bool(earlier.get("changed") or latest.get("changed"))
    return {**latest, "changed": changed, "diff": {"prepared": prepared}}


class WaitingAction(_api.ApiAction):
    """Runs a module until it waits for nothing, and tells each execution when the first one has begun.

    Attributes:
        SECONDS: the default of the option C(wait_timeout).
    """

    SECONDS: int

    def perform(self) -> dict[str, Any]:
        arguments = {"since": int(time.time()), **self.build_arguments()}
        timeout = float(arguments.get("wait_timeout", self.SECONDS))
        return self.poll(arguments, timeout=timeout, merge=_merge_results)
