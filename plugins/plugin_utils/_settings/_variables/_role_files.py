# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the files of the roles."""

from __future__ import annotations

import functools
from pathlib import Path
from typing import Any

import yaml

from ._templates import ROLES

DEFAULTS = "defaults/main.yml"
INTERNAL = "vars/**/*.yml"


def load_yaml(path: Path) -> Any:
    return yaml.load(path.read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506 - safe loaders


@functools.cache
def load_by_role(pattern: str) -> dict[str, dict[str, Any]]:
    """Load the variables from the files of each role that match this pattern."""
    variables_by_role: dict[str, dict[str, Any]] = {}
    for role in ROLES.iterdir():
        variables_by_role[role.name] = {}
        for path in sorted(role.glob(pattern)):
            variables_by_role[role.name].update(load_yaml(path) or {})
    return variables_by_role


def load_variables(role: str) -> dict[str, Any]:
    """Return the defaults and the internal variables of a role, as they are written."""
    return {**load_by_role(INTERNAL)[role], **load_by_role(DEFAULTS)[role]}


def find_role(name: str) -> str:
    """Return the role that has the default of a variable, or an empty string."""
    return next((role for role, defaults in load_by_role(DEFAULTS).items() if name in defaults), "")
