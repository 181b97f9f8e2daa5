"""The public names of the collection: python -m tests.gate.released_names [CHECKOUT ...] (make docs) adds them to released_names.txt.

It never removes a name. tests/unit/test_released_names.py fails if the collection no longer has one of them.
It does not add internal names: plugins with the fragment _internal, and whatever has a description that begins with "Internal.".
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
INTERNAL_FRAGMENT = "quorate.kubernetes._internal"
INTERNAL_MARK = "Internal."

# A name, and whether it is public.
Name = tuple[str, bool]


def _load(text: str) -> dict[str, Any]:
    return yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}  # noqa: S506 - safe loaders


def _blocks(path: Path) -> dict[str, str]:
    """The texts that a file or its classes assign to names, such as DOCUMENTATION."""
    assignments = [
        node for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))) if isinstance(node, ast.Assign)
    ]
    return {
        node.targets[0].id: node.value.value
        for node in assignments
        if isinstance(node.targets[0], ast.Name)
        and isinstance(node.value, ast.Constant)
        and isinstance(node.value.value, str)
    }


def _is_marked(description: str | list[str] | None) -> bool:
    return "".join(description or "").startswith(INTERNAL_MARK)


def _nested(prefix: str, entries: Mapping[str, Any] | None, *, public: bool) -> Iterator[Name]:
    """Options or return values, with their aliases, choices, settings and inner names."""
    for name, entry in (entries or {}).items():
        shown = public and not _is_marked(entry.get("description"))
        choices = entry.get("choices", ())
        for path in (f"{prefix}{alias}" for alias in (name, *entry.get("aliases", ()))):
            yield path, shown
            yield from (
                (f"{path}={one}", shown and not (isinstance(choices, dict) and _is_marked(choices[one])))
                for one in choices
            )
            yield from ((f"{path} env {one['name']}", shown) for one in entry.get("env", ()))
            yield from ((f"{path} ini {one['section']}.{one['key']}", shown) for one in entry.get("ini", ()))
            yield from _nested(
                f"{path}.", entry.get("suboptions") or entry.get("options") or entry.get("contains"), public=shown
            )


def _of_plugin(root: Path, kind: str, *, name: str, path: Path) -> Iterator[Name]:
    blocks = _blocks(path)
    documentation = _load(blocks.get("DOCUMENTATION", ""))
    fragments = documentation.get("extends_documentation_fragment", ())
    public = not any(fragment.startswith(INTERNAL_FRAGMENT) for fragment in fragments)
    yield f"{kind} {name}", public
    yield from _nested(f"{kind} {name} option ", documentation.get("options"), public=public)
    yield from _nested(f"{kind} {name} result ", _load(blocks.get("RETURN", "")), public=public)
    for fragment in fragments:
        if fragment.startswith("quorate.kubernetes."):
            file, _dot, part = fragment.removeprefix("quorate.kubernetes.").partition(".")
            shared = _blocks(root / f"plugins/doc_fragments/{file}.py")[part.upper() or "DOCUMENTATION"]
            yield from _nested(f"{kind} {name} option ", _load(shared).get("options"), public=public)


def _names(root: Path) -> Iterator[Name]:
    yield from ((f"playbook {path.stem}", True) for path in root.glob("playbooks/*.yml"))
    for path in root.glob("extensions/eda/rulebooks/*.yml"):
        yield f"extension {path.relative_to(root / 'extensions').with_suffix('')}", True
    routes = _load((root / "meta/runtime.yml").read_text(encoding="utf-8")).get("plugin_routing", {})
    for kind in KINDS:
        files = {path.stem: path for path in root.glob(f"plugins/{kind}/[a-z]*.py")}
        redirects = {
            name: route["redirect"].split(".")[2:]
            for name, route in routes.get(kind, {}).items()
            if "redirect" in route
        }
        targets = {name: root.joinpath("plugins", kind, *parts).with_suffix(".py") for name, parts in redirects.items()}
        files |= {name: path for name, path in targets.items() if path.exists()}
        for name, path in files.items():
            yield from _of_plugin(root, kind, name=name, path=path)
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        role = path.parents[1]
        yield f"role {role.name}", True
        entries = _load(path.read_text(encoding="utf-8"))["argument_specs"]
        for specification in entries.values():
            yield from _nested("variable ", specification.get("options"), public=True)
        # Each tasks file works as an entry point. Only a documented one is public.
        yield from (
            (f"role {role.name} entry {one.stem}", one.stem in entries and one.stem != "main")
            for one in role.glob("tasks/*.yml")
        )


def promised(root: Path) -> set[str]:
    """The names that a checkout promises."""
    return {name for name, is_public in _names(root) if is_public}


def offered(root: Path) -> set[str]:
    """The names that work in a checkout."""
    return {name for name, _is_public in _names(root)}


def released() -> set[str]:
    return {line for line in LIST.read_text(encoding="utf-8").splitlines() if not line.startswith("#")}


def main() -> None:
    names = released().union(*(promised(Path(root)) for root in sys.argv[1:] or [str(ROOT)]))
    LIST.write_text(HEADING + "".join(f"{name}\n" for name in sorted(names)), encoding="utf-8")


if __name__ == "__main__":
    main()
