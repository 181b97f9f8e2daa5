# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: packs the agent and the approver from the files of module_utils that they import."""

from __future__ import annotations

import ast
import importlib.util
import io
import zipfile
from collections.abc import Iterator
from pathlib import Path

PLUGINS = Path(__file__).parents[3]
PACKAGE = "ansible_collections.quorate.kubernetes.plugins"


def read_modules(name: str) -> dict[str, str]:
    """Return the sources of the program C(agent) or C(approver), by the dotted names of their modules."""
    sources = {"__main__": f"from {PACKAGE}.module_utils._pools._{name} import main\n\nmain()\n"}
    pending = list(_list_imports(ast.parse(sources["__main__"]), package=""))
    while pending:
        imported = pending.pop()
        if imported in sources or not imported.startswith(f"{PACKAGE}."):
            continue
        relative_name = imported.removeprefix(f"{PACKAGE}.")
        path = PLUGINS / (relative_name.replace(".", "/") + ".py")
        if path.is_file():
            sources[imported] = path.read_text(encoding="utf-8")
            pending += _list_imports(ast.parse(sources[imported]), package=imported.rpartition(".")[0])
        else:
            # It is a name in a module.
            pending.append(imported.rpartition(".")[0])
    return sources


def resolve_import(node: ast.ImportFrom, *, package: str) -> str:
    """Return the full name of the module or package from which a statement in this package imports."""
    return importlib.util.resolve_name("." * node.level + (node.module or ""), package)


def _list_imports(node: ast.AST, *, package: str) -> Iterator[str]:
    """List the full dotted names that code imports at run time."""
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom):
        yield from (f"{resolve_import(node, package=package)}.{alias.name}" for alias in node.names)
    elif not _is_for_type_checkers(node):
        for child in ast.iter_child_nodes(node):
            if not isinstance(child, ast.expr):
                yield from _list_imports(child, package=package)


def _is_for_type_checkers(node: ast.AST) -> bool:
    return isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING" and not node.orelse


def collect_files(name: str) -> dict[str, str]:
    """Return the content of a directory that Python can run as this program, by path. The sources are unchanged."""
    files = {}
    for module_name, source in read_modules(name).items():
        path = module_name.replace(".", "/") + ".py"
        files[path] = source
        # Without these, an installed Ansible could take the place of the directories.
        for directory in Path(path).parents:
            if directory.name:
                files[f"{directory}/__init__.py"] = ""
    return dict(sorted(files.items()))


def build_archive(name: str) -> bytes:
    """Pack a program into a zip file. It is not compressed, so that every control node makes the same bytes."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for path, text in collect_files(name).items():
            archive.writestr(zipfile.ZipInfo(path), text)
    return content.getvalue()


def compress(archive: bytes) -> bytes:
    """Compress the files of a zip file. Python still runs it, but its bytes depend on the zlib of the control node."""
    content = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(archive)) as original, zipfile.ZipFile(content, "w") as compressed:
        for path in original.namelist():
            compressed.writestr(zipfile.ZipInfo(path), original.read(path), zipfile.ZIP_DEFLATED)
    return content.getvalue()


def list_approver_files(directory: str) -> list[dict[str, str]]:
    """List the sources. Each of them restarts the approver, so that it never keeps running code that somebody has altered."""
    return [{"path": f"{directory}/{path}", "content": text} for path, text in collect_files("approver").items()]
