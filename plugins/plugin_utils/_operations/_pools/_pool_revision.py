# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the revision of a pool. A run updates the nodes that have another one.

Python code does not count as it is written, but by its entry in code_revisions.json. C(make raise-revision) changes
that entry. Its text has no other meaning: it is what went into the revision of the pools that run today.
"""

from __future__ import annotations

import functools
import hashlib
import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ....module_utils._component_table import SCRIPT_DIRECTORY
from ....module_utils._pools._definition import DefinitionContent
from ..._settings._variables._templates import ROLES

CODE_REVISIONS = Path(__file__).with_name("code_revisions.json")


def compute(definition: DefinitionContent) -> str:
    """Compute the digest of what the machines of a pool do.

    Refactored code, and comments in the templates of the collection, reach running nodes with the next revision.
    """
    code_revisions = json.loads(CODE_REVISIONS.read_text(encoding="utf-8"))
    components = [_replace_scripts(component, code_revisions) for component in definition["components"]]
    content = _without_comments({**definition, "components": components})
    agent = code_revisions["agent with trusted CAs" if "trusted_cas" in definition else "agent"]
    text = json.dumps(content, sort_keys=True) + agent
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def _replace_scripts(component: Mapping[str, Any], code_revisions: Mapping[str, str]) -> Mapping[str, Any]:
    """Return a component in which the revision of each script takes the place of its content."""
    if not component.get("files"):
        return component
    files = []
    for file in component["files"]:
        revision = code_revisions.get(file["path"].removeprefix(SCRIPT_DIRECTORY))
        files.append({**file, "content": revision} if revision else file)
    return {**component, "files": files}


def _without_comments(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key: _without_comments(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_without_comments(item) for item in value]
    if isinstance(value, str):
        return "\n".join(line for line in value.split("\n") if line not in _read_template_comments())
    return value


@functools.cache
def _read_template_comments() -> frozenset[str]:
    """Read the comment lines of the collection's templates. In a text of a user, such a line may have a meaning."""
    lines = []
    for path in ROLES.glob("*/templates/*.j2"):
        lines += path.read_text(encoding="utf-8").splitlines()
    return frozenset(line for line in lines if line.lstrip().startswith("# "))
