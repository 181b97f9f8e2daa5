"""CHANGELOG.md has all changes, with the newest and the most urgent ones first."""

from __future__ import annotations

import re
import shutil

import yaml

from tests.gate import changelog
from tests.gate.pages import ROOT
from tests.manual.pages import PARSER


def test_order_of_changes(tmp_path):
    shutil.copy(ROOT / "changelogs/config.yaml", tmp_path)
    releases = {
        "1.10.0": {"release_date": "2027-02-01", "changes": {"bugfixes": ["newer"]}},
        "1.9.0": {"release_date": "2027-01-01", "changes": {"bugfixes": ["older"]}},
    }
    (tmp_path / "changelog.yaml").write_text(yaml.safe_dump({"releases": releases}))
    (tmp_path / "fragments").mkdir()
    (tmp_path / "fragments/a.yml").write_text("{major_changes: [first], trivial: [hidden]}")
    (tmp_path / "fragments/b.yaml").write_text("{major_changes: [second], security_fixes: [run ``site``]}")

    lines = changelog.render(tmp_path).splitlines()

    entries = [line.removeprefix("- ") for line in lines if line.startswith("- ")]
    assert entries == ["run `site`", "first", "second", "newer", "older"]


def test_cell_of_a_table_may_have_several_lines():
    table = "Steps:\n\n.. list-table::\n\n  * - If\n    - Then\n  * - a run\n    - it fails - but\n      only once\n"
    assert "  | a run | it fails - but only once |" in changelog._render_entry(table).splitlines()


def test_entry_keeps_its_list_and_the_text_after_its_table():
    entry = "Steps:\n\n- one\n  and more\n\n.. list-table::\n\n  * - If\n    - Then\n\nThe end.\n"
    assert changelog._render_entry(entry) == (
        "- Steps:\n\n  - one\n    and more\n\n  | If | Then |\n  | --- | --- |\n\n  The end.\n"
    )


def test_reader_sees_each_word_of_each_release():
    """Markdown drops the surplus cells of a row, and hides what looks like a tag."""
    tokens = PARSER.parse(changelog.render(ROOT / "changelogs"))
    parts = [part for token in tokens for part in token.children or () if part.type in ("text", "code_inline")]
    shown = " ".join(re.findall(r"\w+", " ".join(part.content for part in parts)))
    releases = yaml.safe_load((ROOT / "changelogs/changelog.yaml").read_text(encoding="utf-8"))["releases"]
    sections = [section for release in releases.values() for section in release["changes"].values()]
    entries = [entry for section in sections for entry in ([section] if isinstance(section, str) else section)]
    texts = [re.sub(r"\.\. list-table::|:header-rows: 1", "", entry) for entry in entries]
    assert texts
    assert [text for text in texts if " ".join(re.findall(r"\w+", text)) not in shown] == []
