# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: packs the agent and the approver from the files of module_utils that they import.

They are packed in a canonical form, so that comments and formatting make no new revision.
"""

from __future__ import annotations

import ast
import io
import zipfile
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _python_source

PLUGINS = Path(__file__).parents[2]
PACKAGE = "ansible_collections.quorate.kubernetes.plugins"


def _imports(text: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom) and node.module and node.module.startswith(PACKAGE):
            yield from (node.module, *(f"{node.module}.{alias.name}" for alias in node.names))


def files(name: str) -> dict[str, str]:
    """The content of a folder that Python can run, by path. C(name) is C(agent) or C(approver)."""
    found = {"__main__.py": f"from {PACKAGE}.module_utils._pools._{name} import main\n\nmain()\n"}
    unread = list(found.values())
    while unread:
        for module in _imports(unread.pop()):
            path, source = f"{module.replace('.', '/')}.py", PLUGINS.joinpath(*module.split(".")[4:]).with_suffix(".py")
            if path not in found and source.is_file():
                found[path] = _python_source.canonical(source.read_text(encoding="utf-8"))
                unread.append(found[path])
    # Without these, an installed Ansible could take the place of the folders.
    packages = {f"{folder}/__init__.py": "" for path in found for folder in Path(path).parents if folder.name}
    return dict(sorted({**found, **packages}.items()))


def archive(name: str) -> bytes:
    """The same as a zip file. It is not compressed, so that every control node makes the same bytes."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as packed:
        for path, text in files(name).items():
            packed.writestr(zipfile.ZipInfo(path), text)
    return content.getvalue()
