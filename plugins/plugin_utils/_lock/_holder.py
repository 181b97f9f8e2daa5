# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says who runs which playbook, from where and from which commit."""

from __future__ import annotations

import os
import socket
import subprocess
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _run_lock

USER_VARIABLES = ("GITLAB_USER_LOGIN", "GITHUB_ACTOR", "SUDO_USER")
"""Variables of the environment that name the person behind a shared account."""


def of_this_run(variables: Mapping[str, Any]) -> dict[str, str]:
    """Nothing verifies these values. Extra variables are left out, because they may be secrets."""
    options = _ansible.command_line()
    person = variables.get("awx_user_name") or next(filter(None, map(os.environ.get, USER_VARIABLES)), "")
    return {
        "user": str(person or _run_lock.user()),
        "machine": socket.gethostname(),
        "since": _run_lock.now(),
        "playbook": " ".join(os.path.basename(str(path)).removeprefix("quorate.kubernetes.") for path in options.get("args") or ()),
        "limit": str(options.get("subset") or ""),
        "commit": commit(_cluster_topology.of(variables)["inventory_directory"]) or str(variables.get("awx_project_revision") or "")[:12],
    }


def commit(directory: str) -> str:
    """The Git commit of a folder, marked if tracked files differ from it. Empty outside a repository."""
    head = _git(directory, "rev-parse", "--short=12", "HEAD")
    return f"{head} (modified)" if head and _git(directory, "status", "--porcelain", "--untracked-files=no") else head


def _git(directory: str, *words: str) -> str:
    try:
        done = subprocess.run(
            ["git", "--no-optional-locks", *words], cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, timeout=10, check=True
        )
    except (OSError, subprocess.SubprocessError):
        return ""
    return done.stdout.decode("utf-8", "replace").strip()
