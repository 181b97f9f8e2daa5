# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
short_description: Send events when an etcd member is dead
description:
  - Checks etcd at an interval. Sends an event if the decision changes, and each time that something has to be done.
  - A check runs the playbook C(quorate.kubernetes.heal) with C(heal_mode=look). It queries every member on its own host over SSH, and changes
    nothing.
  - The rules are the same as those of the playbook C(watch_etcd). Variables of the inventory such as C(heal_after) set the limits.
  - An event has C(action), C(reason), C(members) and C(inventory). C(action) is V(nothing), V(wait), V(refuse), V(failed), V(heal) or V(cancel).
  - Run the playbook heal on V(heal) and V(cancel). V(cancel) means that a member is running again that was to be replaced.
options:
  ansible_playbook:
    description:
      - Path of the C(ansible-playbook) binary.
    type: str
    default: ansible-playbook
  arguments:
    description:
      - Further arguments of C(ansible-playbook), such as C(--vault-password-file=/etc/quorate/vault).
    type: list
    elements: str
    default: []
  every:
    description:
      - Seconds between two checks.
    type: float
    default: 30
  inventory:
    description:
      - The inventory, a file or a directory. The state of the checks is stored next to it.
    type: str
    required: true
  playbook:
    description:
      - The playbook that runs the check.
    type: str
    default: quorate.kubernetes.heal
  timeout:
    description:
      - Timeout of a check in seconds.
    type: float
    default: 300
"""

EXAMPLES = r"""
- name: Heal etcd
  hosts: all
  sources:
    - quorate.kubernetes.etcd_health:
        inventory: /srv/production/hosts.yml
  rules:
    - name: Replace a dead member with a spare
      condition: event.action == "heal" or event.action == "cancel"
      action:
        run_playbook:
          name: quorate.kubernetes.heal_by_event
          extra_vars:
            heal_inventory: "{{ event.inventory }}"
"""

import asyncio
import contextlib
import json
import os
from pathlib import Path
from typing import Any

# The file that the step heal writes next to the inventory.
STATE_FILE = ".quorate-watch.json"

# Decisions that the playbook heal has to carry out. A check only reports them.
ACTIONABLE = ("heal", "cancel")


def state_path(inventory: str) -> Path:
    """Path of the file with the last decision, in the directory of the inventory."""
    path = Path(inventory).resolve()
    return (path if path.is_dir() else path.parent) / STATE_FILE


def command(args: dict[str, Any]) -> list[str]:
    """The command that runs the check."""
    program = str(args.get("ansible_playbook", "ansible-playbook"))
    arguments = [str(word) for word in args.get("arguments", [])]
    return [
        program,
        f"--inventory={args['inventory']}",
        "--extra-vars=heal_mode=look",
        *arguments,
        str(args.get("playbook", "quorate.kubernetes.heal")),
    ]


def read_decision(path: Path) -> dict[str, Any]:
    """The last decision and its time. Empty if there is none."""
    try:
        state = json.loads(path.read_text(encoding="utf-8"))
        return {"looked": state["looked"], **state["decision"]}
    except (OSError, ValueError, KeyError, TypeError):
        return {}


def event_of(decision: dict[str, Any], *, code: int, output: str, inventory: str) -> dict[str, Any]:
    """The event for the result of a check."""
    if code != 0 or "action" not in decision:
        reason = output.strip()[-2000:] or f"ansible-playbook failed with exit code {code} and printed nothing."
        return {"action": "failed", "reason": reason, "members": [], "inventory": inventory}
    return {name: decision[name] for name in ("action", "reason", "members")} | {"inventory": inventory}


def is_relevant(event: dict[str, Any], previous: dict[str, Any]) -> bool:
    """Whether to send an event: always if something has to be done, otherwise only if the decision has changed."""
    return event["action"] in ACTIONABLE or (event["action"], event["members"]) != (
        previous.get("action"),
        previous.get("members"),
    )


async def run_check(args: dict[str, Any]) -> dict[str, Any]:
    """Run the playbook once. Kill it after the timeout."""
    process = await asyncio.create_subprocess_exec(
        *command(args),
        stdin=asyncio.subprocess.DEVNULL,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.STDOUT,
        env={**os.environ, "ANSIBLE_NOCOLOR": "1"},
    )
    try:
        output, _stderr = await asyncio.wait_for(process.communicate(), timeout=float(args.get("timeout", 300)))
    except (asyncio.TimeoutError, asyncio.CancelledError) as error:
        with contextlib.suppress(ProcessLookupError):
            process.kill()
        await process.wait()
        if isinstance(error, asyncio.CancelledError):
            raise
        output = b"The check did not end within its timeout."
    inventory = str(args["inventory"])
    decision = read_decision(state_path(inventory))
    return event_of(
        decision, code=process.returncode or 0, output=output.decode("utf-8", "replace"), inventory=inventory
    )


async def main(queue: asyncio.Queue[dict[str, Any]], args: dict[str, Any]) -> None:
    """Entry point of ansible-rulebook."""
    if not args.get("inventory"):
        raise ValueError(
            "The event source etcd_health needs the argument inventory: the file or directory of the cluster's inventory."
        )
    previous: dict[str, Any] = {}
    while True:
        event = await run_check(args)
        if is_relevant(event, previous):
            await queue.put(event)
        previous = event
        await asyncio.sleep(float(args.get("every", 30)))
