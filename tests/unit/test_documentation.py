"""The documentation is correct: links, names and messages exist, and generated pages are up to date."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.gate import pages

ROOT = Path(__file__).resolve().parents[2]
PAGES = sorted({*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("roles/*/README.md"), *ROOT.glob("lab/*.md")})
FENCE = re.compile(r"^ *```(\w*)[^\n]*\n(.*?)^ *```", re.MULTILINE | re.DOTALL)


def params(result: list[Path]) -> list[Any]:
    return [pytest.param(path, id=str(path.relative_to(ROOT))) for path in result]


# Pages for users, except generated ones. architecture.md is for contributors and names internals.
GENERATED = pages.generated()
FOR_USERS = params(
    [path for path in PAGES if path.is_relative_to(ROOT / "docs") and path.name != "architecture.md" and path not in GENERATED]
)


def test_generated_pages_are_up_to_date() -> None:
    assert [str(path) for path, text in GENERATED.items() if path.read_text(encoding="utf-8") != text] == [], "run: make docs"


# --- links -------------------------------------------------------------------------------------------------------------


def anchor(heading: str) -> str:
    """The anchor that GitHub and the site give a heading."""
    text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading).strip().lower()
    return re.sub(r"[^\w\- ]", "", text).replace(" ", "-")


@cache
def anchors(path: Path) -> frozenset[str]:
    text = FENCE.sub("", path.read_text(encoding="utf-8"))
    return frozenset(anchor(heading) for heading in re.findall(r"^#+ (.*)$", text, re.MULTILINE))


def broken_links(path: Path) -> Iterator[str]:
    text = re.sub(r"`[^`\n]*`", "", FENCE.sub("", path.read_text(encoding="utf-8")))
    for link in re.findall(r"\]\(([^)\s]+)\)", text):
        if re.match(r"[a-z]+:", link):
            continue
        name, _hash, heading = link.partition("#")
        target = (path.parent / name).resolve() if name else path
        if not target.exists() or (heading and heading not in anchors(target)):
            yield link


@pytest.mark.parametrize("path", params(PAGES))
def test_links_have_a_target(path: Path) -> None:
    assert list(broken_links(path)) == []


@pytest.mark.parametrize(
    ("text", "broken"),
    [
        pytest.param("[x](b.md) [x](b.md#the-second-one) [x](https://example.com) [x](#a)\n# A", [], id="valid links"),
        pytest.param("[x](c.md)", ["c.md"], id="missing file"),
        pytest.param("[x](b.md#third)", ["b.md#third"], id="missing heading"),
        pytest.param("`[x](c.md)`\n```\n[x](c.md)\n```", [], id="code"),
    ],
)
def test_broken_links(text: str, broken: list[str], tmp_path: Path) -> None:
    (tmp_path / "b.md").write_text("# B\n\n## The `second` one\n", encoding="utf-8")
    (tmp_path / "a.md").write_text(text, encoding="utf-8")
    assert list(broken_links(tmp_path / "a.md")) == broken


# --- names -------------------------------------------------------------------------------------------------------------


@cache
def variables() -> frozenset[str]:
    specs = [pages.specs_of(path.parents[1]) for path in ROOT.glob("roles/*/meta/argument_specs.yml")]
    return frozenset(name for spec in specs for entry in spec.values() for name in entry.get("options") or {})


@cache
def modules() -> frozenset[str]:
    routes = yaml.safe_load((ROOT / "meta/runtime.yml").read_text(encoding="utf-8"))["plugin_routing"]
    return frozenset([*(path.stem for path in ROOT.glob("plugins/*/*.py")), *(name for kind in routes.values() for name in kind)])


@cache
def playbooks() -> frozenset[str]:
    return frozenset(path.stem for path in [*ROOT.glob("playbooks/*.yml"), *ROOT.glob("extensions/eda/**/*")])


GROUPS = {"etcd_spares"}
STEPS = {"reboot_hosts"}  # a value of hook_step, which starts like the variables of the role reboot
RULEBOOK = {"etcd_arguments", "etcd_inventory"}  # variables of the rulebook heal_etcd
PREFIXES = tuple(f"{path.name}_" for path in ROOT.glob("roles/*"))


@pytest.mark.parametrize("path", FOR_USERS)
def test_variables_exist(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    named = set(re.findall(r"`([a-z]+_[a-z_]+)(?::[^`]*)?`", text)) | set(re.findall(r"-e ([a-z_]+)=", text))
    for _kind, block in FENCE.findall(text):
        named |= set(re.findall(r"^ *([a-z]+_[a-z_]+):", block, re.MULTILINE))
    known = variables() | modules() | playbooks() | GROUPS | STEPS | RULEBOOK
    assert {name for name in named if name.startswith(PREFIXES)} - known == set()


@pytest.mark.parametrize("path", FOR_USERS)
def test_playbooks_and_modules_exist(path: Path) -> None:
    named = set(re.findall(r"\bquorate\.kubernetes\.([a-z_]+)", path.read_text(encoding="utf-8")))
    assert named - playbooks() - modules() == set()


@pytest.mark.parametrize("path", FOR_USERS)
def test_yaml_examples_are_valid(path: Path) -> None:
    for kind, block in FENCE.findall(path.read_text(encoding="utf-8")):
        if kind == "yaml":
            assert yaml.safe_load(block)


# --- messages ----------------------------------------------------------------------------------------------------------

TROUBLESHOOTING = ROOT / "docs/troubleshooting.md"


def texts_of_python(path: Path) -> Iterator[str]:
    """All texts of a Python file. A null character replaces each computed value."""
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value
        elif isinstance(node, ast.JoinedStr):
            yield "".join(str(part.value) if isinstance(part, ast.Constant) else "\0" for part in node.values)


@cache
def messages() -> str:
    result = [text for path in ROOT.glob("plugins/**/*.py") for text in texts_of_python(path)]
    result += [path.read_text(encoding="utf-8") for path in ROOT.glob("roles/*/*/**/*.yml")]
    return "\n".join(re.sub(r"\s+", " ", text) for text in result)


def quoted() -> list[str]:
    """Messages of the collection in the first column of each table."""
    rows = re.findall(r"^\| (`.*?) \| ", TROUBLESHOOTING.read_text(encoding="utf-8"), re.MULTILINE)
    return [message for row in rows if not row.startswith("`kubectl`") for message in re.findall(r"`([^`]+)`", row)]


@pytest.mark.parametrize("message", quoted())
def test_quoted_messages_exist_in_the_code(message: str) -> None:
    """If this fails after a message was reworded, update docs/troubleshooting.md."""
    assert [part for part in message.split("…") if part.strip(" :,.") and part.strip() not in messages()] == []


def test_messages_are_found() -> None:
    assert len(quoted()) > 30
