# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: detects whether AWX has started the run, and explains errors that AWX causes.

AWX gives a job no inventory of the project. It writes one script from its database, without the disabled hosts and
those of other slices.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any


def is_job(variables: Mapping[str, Any]) -> bool:
    return "awx_job_id" in variables


def is_slice(variables: Mapping[str, Any]) -> bool:
    """Return whether the job is one slice of a sliced job.

    AWX sets no variable for slices. It runs them as a workflow that it names after the job template.
    """
    workflow = variables.get("awx_workflow_job_name")
    return bool(workflow) and workflow == variables.get("awx_job_template_name")


def add_advice(refusal: str, variables: Mapping[str, Any], *, folder: str) -> str:
    """Add the likely cause to an error that names the inventory directory, if that has only the script of AWX."""
    if not is_job(variables) or not folder or folder not in refusal:
        return refusal
    project = Path(folder).parent / "project"
    if not project.is_dir() or Path(folder).name != "inventory":
        return refusal
    return (
        f"{refusal}\nIn AWX, {folder} has no file of your project, and so no pki. Give the job template the extra variable inventory_dir "
        f"with the directory of your inventory, such as {project}/inventory."
    )
