# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: fetches upstream's files with the CustomResourceDefinitions of add-ons.

They stay on the control node.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ...module_utils import _component_table
from ...module_utils._artifacts._plan import ARCHITECTURES, ArtifactError
from .._settings._variables._expressions import ExpressionError
from . import _artifact_settings, _binaries


def fetch(action: ActionBase, task_vars: Mapping[str, Any], package: str) -> Path:
    """Fetch and verify the file of a package from the source of the binaries.

    Check mode downloads it too, but pins nothing.
    """
    try:
        variables = {**task_vars, **_artifact_settings.evaluate_variables(action._templar, task_vars)}
        settings = _artifact_settings.build_arguments(action._templar, variables, kinds=_component_table.ADDONS)
    except ExpressionError as error:
        raise ArtifactError(
            f"{package} cannot be fetched: {error}. Correct the variables of the role artifacts."
        ) from error
    # Each architecture gives the same file.
    settings.update(packages={package: settings["packages"][package]}, architecture=ARCHITECTURES[0])
    wanted, everything = _binaries.expand(settings, {}, control_node=True)
    if len(wanted) != 1:
        raise ArtifactError(
            f"artifacts_extra gives {package} {len(wanted)} files, but it must have one. Change only its url there."
        )
    resolver = _binaries.build_resolver(
        settings, host=task_vars["inventory_hostname"], check=bool(action._task.check_mode)
    )
    files = resolver.resolve(wanted, everything=everything, observed={})
    return Path(files[0].source)
