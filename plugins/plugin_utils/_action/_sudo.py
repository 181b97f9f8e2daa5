# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: adds the remedy to failures with sudo-rs, whose words Ansible may not know."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleError

PROMPT_TIMEOUT = re.compile(r"waiting for (privilege escalation|become success)")
MISSING_PASSWORD = re.compile(r"sudo(-rs)?: interactive authentication is required")


def run_with_remedy(work: Callable[[], dict[str, Any]], *, become: Any) -> dict[str, Any]:
    """The result of some work on a host. C(become) is the become plugin of the connection, or None."""
    if become is None or become.name != "sudo":
        return work()
    try:
        result = work()
    except AnsibleError as error:
        if not (PROMPT_TIMEOUT.search(str(error)) and _misses_prompt(become)):
            raise
        # The remedy comes first, because reports shorten the message. The type decides whether the host is unreachable.
        raise type(error)(
            "Timeout waiting for the password prompt. With sudo-rs, as on Ubuntu 26.04, "
            "set ansible_become_exe: sudo.ws for this host, or update ansible-core."
        ) from None
    output = f"{result.get('module_stderr')} {result.get('module_stdout')}"
    if result.get("failed") and MISSING_PASSWORD.search(output):
        return {"failed": True, "msg": "Missing sudo password. Add --ask-become-pass, or set ansible_become_password."}
    return result


def _misses_prompt(become: Any) -> bool:
    """Whether the plugin has a password, but would not know the prompt in the form that sudo-rs gives it."""
    return bool(become.prompt) and not become.check_password_prompt(f"[sudo: {become.prompt}] Password: ".encode())
