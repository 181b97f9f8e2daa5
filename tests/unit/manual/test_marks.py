"""Each command of the manual is in a block that a test runs, or that says why none can."""

from __future__ import annotations

import re

import pytest

from tests.manual import pages

# The name of a program alone, such as `kubectl drain`, is no command to copy.
CHANGING_COMMAND = re.compile(
    r"(sudo )?(ansible-playbook|systemctl (start|stop|restart|disable)"
    r"|kubectl (annotate|apply -f|create \w+|delete \w+|drain|label|patch|rollout restart|scale|taint|uncordon)) \S"
)
# It marks the blocks of a page of its own.
TEST_OF_THE_PARSER = pages.ROOT / "tests/unit/manual/test_pages.py"


def list_unmarked(page):
    shell_blocks = [block for block in pages.blocks(page) if block.language == "sh"]
    return [str(block) for block in shell_blocks if not block.run and not block.not_run]


def list_commands_in_sentences(page):
    return [span for span in pages.code_spans(page) if CHANGING_COMMAND.match(span)]


@pytest.mark.parametrize("page", pages.with_tested_commands(), ids=pages.label)
def test_each_shell_block_has_a_mark(page):
    assert list_unmarked(page) == [], (
        "Let a test run it (<!-- run: NAME -->), or say why none can (<!-- not-run: WHY -->)"
    )


@pytest.mark.parametrize("page", pages.with_tested_commands(), ids=pages.label)
def test_commands_that_change_a_cluster_are_in_blocks(page):
    assert list_commands_in_sentences(page) == []


def test_unmarked_block_and_command_in_a_sentence_are_found(tmp_path):
    page = tmp_path / "a.md"
    page.write_text(
        "Unlike `kubectl drain`, run `kubectl delete node w1`, and then `kubectl get nodes`.\n\n"
        "```sh\ntrue\n```\n\n<!-- not-run: needs a GPU -->\n```sh\ntrue\n```\n\n<!-- not-run: -->\n```sh\ntrue\n```\n"
    )
    assert list_unmarked(page) == ["a.md:3", "a.md:13"]
    assert list_commands_in_sentences(page) == ["kubectl delete node w1"]


@pytest.mark.parametrize(
    ("kind", "call"),
    [("run", r"follow\(|follow_on\(.*?, |blocks\(|read_playbook\(|to_run\(.*?, "), ("output", r"sees\(")],
)
def test_marks_are_those_that_tests_use(kind, call):
    sources = {*pages.ROOT.glob("molecule/**/*.py"), *pages.ROOT.glob("tests/**/*.py")} - {TEST_OF_THE_PARSER}
    used = {
        name for path in sources for name in re.findall(rf'\b(?:{call})"([\w-]+)"', path.read_text(encoding="utf-8"))
    }
    marked = {
        (getattr(block, kind), page)
        for page in pages.with_tested_commands()
        for block in pages.blocks(page)
        if getattr(block, kind)
    }
    assert {name for name, _page in marked} == used
    assert kind == "output" or len(marked) == len(used), "the blocks of one task must be on one page"
