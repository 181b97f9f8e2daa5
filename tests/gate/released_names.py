"""The public names of the collection: python -m tests.gate.released_names [CHECKOUT ...] (make docs) adds them to released_names.txt.

It never removes a name. tests/unit/test_released_names.py fails if the collection no longer has one of them.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
LIST = Path(__file__).with_suffix(".txt")
HEADING = "# Every public name that a version has had. `make docs` adds new ones. Remove a line only in a major release, or if no release had the name.\n"
KINDS = ("modules", "filter", "lookup", "callback", "vars", "inventory", "test")


def _load(text: str) -> dict[str, Any]:
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}  # noqa: S506 - safe loaders


def _blocks(path: Path) -> dict[str, str]:
    """The texts that a file or its classes assign to names, such as DOCUMENTATION."""
    assignments = [node for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))) if isinstance(node, ast.Assign)]
    return {
        node.targets[0].id: node.value.value
        for node in assignments
        if isinstance(node.targets[0], ast.Name) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
    }


def _nested(prefix: str, entries: Mapping[str, Any] | None) -> Iterator[str]:
    """Options or return values, with their aliases, choices, settings and inner names."""
    for name, entry in (entries or {}).items():
        for path in (f"{prefix}{alias}" for alias in (name, *entry.get("aliases", ()))):
            yield path
            yield from (f"{path}={choice}" for choice in entry.get("choices", ()))
            yield from (f"{path} env {one['name']}" for one in entry.get("env", ()))
            yield from (f"{path} ini {one['section']}.{one['key']}" for one in entry.get("ini", ()))
            yield from _nested(f"{path}.", entry.get("suboptions") or entry.get("options") or entry.get("contains"))


def _of_plugin(root: Path, kind: str, *, name: str, path: Path) -> Iterator[str]:
    blocks = _blocks(path)
    documentation = _load(blocks.get("DOCUMENTATION", ""))
    yield f"{kind} {name}"
    yield from _nested(f"{kind} {name} option ", documentation.get("options"))
    yield from _nested(f"{kind} {name} result ", _load(blocks.get("RETURN", "")))
    for fragment in documentation.get("extends_documentation_fragment", ()):
        if fragment.startswith("quorate.kubernetes."):
            file, _dot, part = fragment.removeprefix("quorate.kubernetes.").partition(".")
            shared = _blocks(root / f"plugins/doc_fragments/{file}.py")[part.upper() or "DOCUMENTATION"]
            yield from _nested(f"{kind} {name} option ", _load(shared).get("options"))


def documented(root: Path) -> set[str]:
    """The names that a checkout documents."""
    found = {f"playbook {path.stem}" for path in root.glob("playbooks/*.yml")}
    found |= {f"extension {path.relative_to(root / 'extensions').with_suffix('')}" for path in root.glob("extensions/eda/rulebooks/*.yml")}
    routes = _load((root / "meta/runtime.yml").read_text(encoding="utf-8")).get("plugin_routing", {})
    for kind in KINDS:
        files = {path.stem: path for path in root.glob(f"plugins/{kind}/[a-z]*.py")}
        redirects = {name: route["redirect"].split(".")[2:] for name, route in routes.get(kind, {}).items() if "redirect" in route}
        targets = {name: root.joinpath("plugins", kind, *parts).with_suffix(".py") for name, parts in redirects.items()}
        files |= {name: path for name, path in targets.items() if path.exists()}
        found.update(entry for name, path in files.items() for entry in _of_plugin(root, kind, name=name, path=path))
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        role = path.parents[1].name
        found.add(f"role {role}")
        for entry, specification in _load(path.read_text(encoding="utf-8"))["argument_specs"].items():
            found.update(_nested("variable ", specification.get("options")))
            if entry != "main" and (path.parents[1] / f"tasks/{entry}.yml").exists():
                found.add(f"role {role} entry {entry}")
    return found


def offered(root: Path) -> set[str]:
    """The names that work in a checkout. Each tasks file of a role is an entry point, also without documentation."""
    return documented(root) | {f"role {path.parents[1].name} entry {path.stem}" for path in root.glob("roles/*/tasks/*.yml")}


def released() -> set[str]:
    return {line for line in LIST.read_text(encoding="utf-8").splitlines() if not line.startswith("#")}


def main() -> None:
    names = released().union(*(documented(Path(root)) for root in sys.argv[1:] or [str(ROOT)]))
    LIST.write_text(HEADING + "".join(f"{name}\n" for name in sorted(names)), encoding="utf-8")


if __name__ == "__main__":
    main()
