# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out who runs which playbook, from where and from which commit."""

from __future__ import annotations

import os
import re
import shlex
import socket
from collections.abc import Mapping
from typing import Any

from ..._common import _ansible, _git
from ..._common._facts import _cluster_topology
from . import _run_lock

USER_VARIABLES = ("GITLAB_USER_LOGIN", "GITHUB_ACTOR", "SUDO_USER")
"""Variables of the environment that name the person behind a shared account."""

_PLAIN_VALUE = re.compile(r"[\w.,/@+-]+")


def describe_run(variables: Mapping[str, Any]) -> dict[str, str]:
    """Return what other users see of this run, in the lock and in the history.

    Nothing verifies these values.
    """
    options = _ansible.get_command_line()
    playbooks = [os.path.basename(str(path)) for path in options.get("args") or ()]
    inventory_directory = _cluster_topology.get_topology(variables)["inventory_directory"]
    awx_revision = str(variables.get("awx_project_revision") or "")
    return {
        "user": _find_person(variables),
        "machine": socket.gethostname(),
        "since": _run_lock.format_now(),
        "playbook": " ".join(name.removeprefix("quorate.kubernetes.") for name in playbooks),
        "limit": str(options.get("subset") or ""),
        "commit": _describe_commit(inventory_directory) or awx_revision[:12],
        "command": shlex.join(str(path) for path in options.get("args") or ()),
    }


def format_options(specs: Mapping[str, Mapping[str, Any]]) -> str:
    """Return the variables of these specifications that the run has got as NAME=VALUE, without secrets and confirmations."""
    texts = _ansible.get_command_line().get("extra_vars") or ()
    words = []
    for assignment in " ".join(texts).split():
        name, _equals, value = assignment.partition("=")
        is_public = name in specs and not specs[name].get("no_log") and not name.endswith("_confirmed")
        if is_public and _PLAIN_VALUE.fullmatch(value):
            words += ["-e", assignment]
    return " ".join(words)


def _find_person(variables: Mapping[str, Any]) -> str:
    if variables.get("awx_user_name"):
        return str(variables["awx_user_name"])
    for name in USER_VARIABLES:
        if os.environ.get(name):
            return os.environ[name]
    return _run_lock.get_user_name()


def _describe_commit(directory: str) -> str:
    """Return the Git commit of a directory, marked if tracked files differ from it. Empty outside a repository."""
    head = _git.run(directory, "rev-parse", "--short=12", "HEAD")
    if head and _git.run(directory, "status", "--porcelain", "--untracked-files=no"):
        return f"{head} (modified)"
    return head
