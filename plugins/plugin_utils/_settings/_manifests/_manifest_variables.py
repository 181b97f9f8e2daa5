# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the manifests that an inventory names, so that a mistake stops a run before it
changes a host.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from typing import Any

from ....module_utils._problem import Problem
from .._model import Inventory
from ._model import InputNames

NETWORK_VARIABLES = InputNames("addons_network_objects", "addons_network_text", "addons_network_files")
CLOUD_VARIABLES = InputNames("addons_cloud_objects", "addons_cloud_text", "addons_cloud_files")
GENERAL_VARIABLES = InputNames("addons_objects", "addons_text", "addons_files")
MANIFEST_VARIABLES = (NETWORK_VARIABLES, CLOUD_VARIABLES, GENERAL_VARIABLES)


def check(inventory: Inventory, *, directory: str, loader: Any) -> tuple[list[Problem], list[str]]:
    """Return the problems and the warnings of the manifests. C(directory) is the inventory directory."""
    variables = list(_find_variables(inventory))
    if not variables:
        return [], []

    # Every playbook checks the inventory, but most inventories have no manifests.
    from . import _reader

    problems: list[Problem] = []
    warnings: list[str] = []
    checked_inputs = []
    for names, objects, text, files in variables:
        manifest_input = _reader.ManifestInput.from_variables(objects, text, files, directory=directory, names=names)
        # Mostly all masters have the same.
        if manifest_input in checked_inputs:
            continue
        checked_inputs.append(manifest_input)
        result = _reader.read(manifest_input, loader=loader)
        for problem in result.problems:
            # A problem of a file does not name the variable itself.
            names_variable = problem.what.startswith(dataclasses.astuple(names))
            problems.append(dataclasses.replace(problem, place="" if names_variable else names.files))
        warnings += result.warnings
    return problems, warnings


def _find_variables(inventory: Inventory) -> Iterator[tuple[InputNames, Any, Any, Any]]:
    """Yield the names and values of the variables with manifests. Any master may be the one that applies them."""
    for names in MANIFEST_VARIABLES:
        for master in inventory.masters:
            objects = inventory.get_variable(master, names.objects, None)
            text = inventory.get_variable(master, names.text, None)
            files = inventory.get_variable(master, names.files, None)
            if objects or text or files:
                yield names, objects, text, files
