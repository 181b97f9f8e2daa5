"""A check that its table lacks would never run, and its own tests would still pass."""

from __future__ import annotations

import ast
import collections
import re
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools._program import resolve_import

PLUGINS = Path(__file__).resolve().parents[4] / "plugins"
CHECK = re.compile(r"_?(check|survey|find_problems)(_\w+)?")


def find_unused_checks(sources: dict[Path, str]) -> list[str]:
    """Find the checks that no source names, neither in their own module nor as MODULE.NAME, nor by an import."""
    checks = []
    uses = collections.defaultdict(set)
    for path, source in sources.items():
        tree = ast.parse(source)
        checks += [(path, node.name) for node in tree.body if isinstance(node, ast.FunctionDef)]
        modules = {}
        for node in ast.walk(tree):
            if isinstance(node, ast.ImportFrom):
                origin = resolve_import(node, package=".".join(path.parent.parts)).split(".")
                for alias in node.names:
                    modules[alias.asname or alias.name] = (origin[-1], alias.name)
                    uses[alias.name].add(tuple(origin[-2:]))
        for node in ast.walk(tree):
            if isinstance(node, ast.Name):
                uses[node.id].add((path.parent.name, path.stem))
            elif isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
                uses[node.attr].add(modules.get(node.value.id))
    return [
        f"{path}: {name}"
        for path, name in checks
        if CHECK.fullmatch(name) and (path.parent.name, path.stem) not in uses[name]
    ]


def test_check_that_its_table_lacks_is_found():
    sources = {
        Path("_report/_status/_hosts.py"): "def check_disk(): ...\ndef check_time(): ...",
        Path(
            "_report/_status/_checks.py"
        ): "from . import _hosts, _nodes\nCHECKS = (_hosts.check_disk, _nodes.check_time)",
    }
    assert find_unused_checks(sources) == ["_report/_status/_hosts.py: check_time"]


def test_each_check_is_used():
    paths = [*PLUGINS.glob("plugin_utils/**/*.py"), *PLUGINS.glob("action/*.py"), *PLUGINS.glob("filter/**/*.py")]
    assert find_unused_checks({path: path.read_text(encoding="utf-8") for path in paths}) == []
