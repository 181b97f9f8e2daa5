# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses new CAs and keys in a directory that is thrown away after the job."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ..._common import _awx
from ..._common._facts import _cluster_topology
from . import _authority


def refuse(directory: str, variables: Mapping[str, Any], *, allowed: bool) -> None:
    """Fail if the directory is in the workspace of a CI job, and no backup storage would keep the keys."""
    topology = _cluster_topology.find_topology(variables)
    if allowed or variables.get("ansible_check_mode") or (topology and topology.get("remote")):
        return
    workspaces = {
        "AWX": "/runner" if _awx.is_job(variables) else None,
        "GitHub Actions": os.environ.get("GITHUB_WORKSPACE"),
        "GitLab CI": os.environ.get("CI_PROJECT_DIR"),
        "Jenkins": os.environ.get("WORKSPACE") if os.environ.get("JENKINS_URL") else None,
    }
    for system, workspace in workspaces.items():
        if workspace and Path(directory).resolve().is_relative_to(Path(workspace).resolve()):
            raise _authority.AuthorityError(
                "Nothing was changed. "
                f"This run would write CAs or keys to {directory}, which is lost with the workspace of {system}. "
                "Set cluster_remote, or run this once from a machine that keeps the directory. "
                "If the job saves it, or if the cluster is only a test, set pki_allow_workspace to true."
            )
