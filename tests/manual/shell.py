"""Find the commands that a page shows."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from pathlib import Path

from tests.manual import pages

HERE_DOCUMENT = re.compile(r"<<-?['\"]?(\w+)['\"]?([^\n]*\n).*?^\s*\1$", re.MULTILINE | re.DOTALL)
SUBSTITUTION = re.compile(r"\$\(([^()]*)\)")
WORD = re.compile(r"""#[^\n]*|\d*[<>]+&?|[;&|()\n]+|(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\;&|()<>])+""", re.DOTALL)
BEFORE_A_COMMAND = re.compile(r"\w+=.*|sudo|env|time|if|then|else|do|while|until|!|\{", re.DOTALL)


def commands(script: str) -> Iterator[list[str]]:
    """The words of each simple command, also in pipelines, in $(...) and after ssh. Redirections are left out."""
    script = HERE_DOCUMENT.sub(r"\2", script).replace("\\\n", " ")
    while inner := SUBSTITUTION.search(script):
        yield from commands(inner[1])
        script = script.replace(inner[0], "value")
    words: list[str] = []
    found = iter([*WORD.findall(script), "\n"])
    for word in found:
        if re.fullmatch(r"\d*[<>]+&?", word):
            next(found, None)
        elif word[0] in ";&|()\n":
            yield from _unwrapped(words)
            words = []
        elif word[0] != "#":
            words += shlex.split(word)


def _unwrapped(words: list[str]) -> Iterator[list[str]]:
    while words and BEFORE_A_COMMAND.fullmatch(words[0]):
        words = words[1:]
    if words[:1] == ["ssh"] and len(words) > 2 and not words[1].startswith("-"):
        yield from commands(" ".join(words[2:]))
    elif words:
        yield words


def of_page(page: Path) -> list[list[str]]:
    """The commands in the blocks of a page, and whatever looks like one in its running text."""
    scripts = [block.text for block in pages.blocks(page) if block.language == "sh"]
    return [words for script in [*scripts, *pages.code_spans(page)] for words in commands(script + "\n")]
