"""CHANGELOG.md has all changes, with the newest and the most urgent ones first."""

from __future__ import annotations

import shutil

import yaml

from tests.gate import changelog
from tests.gate.pages import ROOT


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
