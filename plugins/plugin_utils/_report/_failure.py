# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the report of a failed run, with the command that continues it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._problem import show_hosts
from .._settings import _repetition
from . import _run_report


def format_report(failures: Mapping[str, Mapping[str, Any]], *, restarted: Sequence[str] = ()) -> str:
    """Format the failures of all hosts, and the restarts before them.

    Args:
        failures: result of the failed task, by host.
        restarted: restarts of the run until then, one line for each component.
    """
    texts = {host: _describe_failure(_run_report.find_failed_item(result)) for host, result in failures.items()}
    groups = _run_report.group_alike(sorted(texts), describe=lambda host: (host, texts[host]))
    lines = [f"{show_hosts(alike)}: {texts[alike[0]]}" for alike in groups]
    if restarted:
        lines.append("This run restarted these components, which are ready again:")
        lines.extend(f"  {line}" for line in restarted)
    hosts = "the host" if len(failures) == 1 else "the hosts"
    lines.append(f"Hosts that were not reached yet are unchanged. Fix the cause on {hosts} or in the inventory.")
    return "\n".join([*lines, _repetition.format_repetition("To continue")])


def _describe_failure(result: Mapping[str, Any]) -> str:
    failure = result.get("failure") or {}
    if not failure.get("component"):
        return str(result.get("msg") or "it became unreachable")
    state = (
        "it was rolled back, and it runs again" if failure.get("rolled_back") else "IT IS NOT READY: repair it first"
    )
    lines = [f"{failure['component']} did not become ready: {failure.get('cause')}; {state}."]
    journal = str(failure.get("journal") or "").strip()
    if journal:
        lines.append("Its journal says:")
        lines.extend(f"  {line}" for line in journal.splitlines())
    else:
        lines.append("Its journal is empty.")
    if failure.get("advice"):
        lines.append(str(failure["advice"]))
    return "\n".join(lines)
