"""Find the messages that a page quotes, and look for them in the code."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import yaml

from tests.manual import pages
from tests.manual.pages import ROOT

FOREIGN = Path(__file__).with_name("foreign_messages.txt")
COMMAND = re.compile(
    r"(ansible[\w-]*|apt|chmod|crictl|ctr|dnf|docker|etcd[cu]tl|git|helm|ip|journalctl|kubeadm|kubectl|make|nft"
    r"|openssl|pip|rclone|ssh[\w-]*|sudo|systemctl|velero) "
)
# Code that is no message: it has options, an assignment, a template or a collection, or begins with a variable.
CODE = re.compile(r"(^| )--?[a-z]|^\S+ ?=|[{\[]|^[a-z]+_\w+: ")
# What a message computes, and a page shows as an example: an ellipsis, a host, a number, a placeholder.
EXAMPLE = re.compile(r"…|\.\.\.|\b[mwe]\d\b|\b\d[\d.]*\b|\b(?:NAME|HOST|PATH|FILE|N)\b")


def quoted(page: Path) -> list[str]:
    """All code in running text that has three words or more, and is no command or setting."""
    return [
        span
        for span in pages.code_spans(page)
        if len(span.split()) >= 3 and not COMMAND.match(span) and not CODE.search(span)
    ]


def texts_of_python(source: str) -> Iterator[str]:
    """The texts of a file, except documentation. A null character replaces each computed value."""
    tree = ast.parse(source)
    documentation = {id(node.value) for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    for node in tree.body:
        if isinstance(node, ast.Assign) and getattr(node.targets[0], "id", "") in (
            "DOCUMENTATION",
            "EXAMPLES",
            "RETURN",
        ):
            documentation.add(id(node.value))
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and id(node) not in documentation:
            yield node.value
        elif isinstance(node, ast.JoinedStr):
            yield "".join(str(part.value) if isinstance(part, ast.Constant) else "\0" for part in node.values)


@cache
def texts() -> tuple[str, ...]:
    """All texts that the product can print."""
    python = [
        path for pattern in ("plugins/**/*.py", "roles/**/*.py", "extensions/**/*.py") for path in ROOT.glob(pattern)
    ]
    found = [text for path in python for text in texts_of_python(path.read_text(encoding="utf-8"))]
    for path in [*ROOT.glob("roles/*/[tv]*/**/*.yml"), *ROOT.glob("playbooks/**/*.yml")]:
        found += [
            getattr(event, "value", "")
            for event in yaml.parse(path.read_text(encoding="utf-8"), Loader=yaml.CSafeLoader)
        ]
    found += [path.read_text(encoding="utf-8") for path in ROOT.glob("roles/*/templates/**/*.j2")]
    return tuple(" ".join(text.split()) for text in found)


@cache
def _all() -> str:
    return "\n".join(texts()).lower()


def is_ours(message: str) -> bool:
    parts = [part.strip(" :;,.") for part in EXAMPLE.split(message)]
    return all(part.lower() in _all() for part in parts)


def foreign() -> list[str]:
    return [line for line in FOREIGN.read_text(encoding="utf-8").splitlines() if line and not line.startswith("#")]


def unknown(page: Path) -> list[str]:
    return [message for message in quoted(page) if message not in foreign() and not is_ours(message)]
