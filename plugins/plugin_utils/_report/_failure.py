# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the report of a failed run, with the command that continues it."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from typing import Any

from . import _run_report


def format_report(failures: Mapping[str, Mapping[str, Any]], *, command: str, restarted: Sequence[str] = ()) -> str:
    """Format the failures of all hosts, and the restarts before them.

    Args:
        failures: result of the failed task, by host.
        command: command line that continues the run.
        restarted: restarts of the run until then, one line for each component.
    """
    lines = []
    for host, result in sorted(failures.items()):
        lines += _describe_failure(host, _run_report.find_failed_item(result))
    if restarted:
        lines.append("This run restarted these components, which are ready again:")
        lines.extend(f"  {line}" for line in restarted)
    hosts = "the host" if len(failures) == 1 else "the hosts"
    lines.append(
        f"Hosts that were not reached yet are unchanged. Fix the cause on {hosts} or in the inventory. "
        "Then continue with this command, and add the other options and -e variables of this run:"
    )
    return "\n".join([*lines, f"  {command}"])


def _describe_failure(host: str, result: Mapping[str, Any]) -> list[str]:
    failure = result.get("failure") or {}
    if not failure.get("component"):
        return [f"{host}: {result.get('msg') or 'it became unreachable'}"]
    state = (
        "it was rolled back, and it runs again" if failure.get("rolled_back") else "IT IS NOT READY: repair it first"
    )
    lines = [f"{host}: {failure['component']} did not become ready: {failure.get('cause')}; {state}."]
    journal = str(failure.get("journal") or "").strip()
    if journal:
        lines.append("Its journal says:")
        lines.extend(f"  {line}" for line in journal.splitlines())
    else:
        lines.append("Its journal is empty.")
    if failure.get("advice"):
        lines.append(str(failure["advice"]))
    return lines


def format_command(
    arguments: Sequence[str],
    *,
    inventories: Sequence[str],
    limit: str,
    version: str,
    only: Sequence[str] = (),
    trial: str = "",
) -> str:
    """Format the command line that continues a run. It leaves out other extra variables, because they may be secret.

    Args:
        arguments: playbooks of the run.
        inventories: inventories of the run.
        limit: value of --limit; empty for none.
        version: target version of Kubernetes.
        only: value of upgrade_only. Without it, the next run would upgrade more.
        trial: value of upgrade_trial.
    """
    words = ["ansible-playbook"]
    for inventory in inventories:
        words += ["-i", inventory]
    if limit:
        words += ["--limit", limit]
    words += [*arguments, "-e", f"cluster_version={version}"]
    if only:
        words += ["-e", f"upgrade_only={','.join(only)}"]
    if trial:
        words += ["-e", f"upgrade_trial={trial}"]
    return shlex.join(words)
