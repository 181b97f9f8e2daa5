#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: timer_check
short_description: Internal. Run a command as systemd would run it for a timer
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The command gets no terminal, no input, and only the environment of a service. The module fails if the command does.
  - The command has to change nothing, because it also runs in check mode.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._internal
options:
  command:
    description:
      - The program and its arguments.
    type: list
    elements: str
    required: true
  directory:
    description:
      - Working directory of the service.
    type: path
    required: true
  remedy:
    description:
      - What the error tells the user to do.
    type: str
    required: true
  user:
    description:
      - User of the service, by name or number. Another one than that of the task needs root.
    type: str
    required: true
  variables:
    description:
      - The environment variables that the unit sets.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import os
import pwd
import subprocess
from typing import Any

from ..module_utils import _module

ARGUMENT_SPEC: dict[str, Any] = {
    "command": {"type": "list", "elements": "str", "required": True},
    "directory": {"type": "path", "required": True},
    "remedy": {"type": "str", "required": True},
    "user": {"type": "str", "required": True},
    "variables": {"type": "dict", "default": {}},
}

COMMAND_TIMEOUT = 600
MAX_OUTPUT_LENGTH = 2000


def try_command(params: dict[str, Any]) -> str:
    """Run the command as the timer's service would. Return why it fails, or an empty text if it succeeds."""
    try:
        user = pwd.getpwuid(int(params["user"])) if params["user"].isdigit() else pwd.getpwnam(params["user"])
    except KeyError:
        return f"There is no user {params['user']}."
    login_variables = {"HOME": user.pw_dir, "LOGNAME": user.pw_name, "SHELL": user.pw_shell, "USER": user.pw_name}
    credentials: dict[str, Any] = {}
    if user.pw_uid != os.geteuid():
        credentials = {
            "user": user.pw_uid,
            "group": user.pw_gid,
            "extra_groups": os.getgrouplist(user.pw_name, user.pw_gid),
        }
    try:
        # run_command cannot change the user, or start with an empty environment.
        result = subprocess.run(  # pylint: disable=ansible-bad-function
            params["command"],
            cwd=params["directory"],
            env={**login_variables, **params["variables"]},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            # Without a terminal, so that nothing can ask for a password.
            start_new_session=True,
            umask=0o077,
            timeout=COMMAND_TIMEOUT,
            check=False,
            **credentials,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return f"It cannot run as {user.pw_name}: {error}."
    if result.returncode == 0:
        return ""
    before_recap = result.stdout.decode("utf-8", "replace").partition("PLAY RECAP")[0]
    output = before_recap.strip()[-MAX_OUTPUT_LENGTH:]
    return f"A trial as {user.pw_name}, with the environment of the service, has ended like this:\n\n{output}\n"


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    if problem := try_command(module.params):
        module.fail_json(
            msg=f"The timer was not installed, because it would fail. {problem}\n{module.params['remedy']}"
        )
    module.exit_json(changed=False, user=module.params["user"])


if __name__ == "__main__":
    main()
