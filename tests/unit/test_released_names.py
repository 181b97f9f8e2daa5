"""No released name disappears. docs/reference/deprecated.md says how a name is replaced."""

from __future__ import annotations

import pytest

from tests.gate import released_names
from tests.gate.released_names import ROOT

MODULE = '''
DOCUMENTATION = """
extends_documentation_fragment: [{fragment}]
options:
  state: {{description: What to do., aliases: [mode], choices: {{present: Create it., planned: Internal. Only plan it.}}}}
  steps: {{description: [Internal. The steps of a playbook.], suboptions: {{name: {{description: Its name.}}}}}}
"""
RETURN = """
made: {{description: What it has made.}}
notes: {{description: Internal. For the next step.}}
"""
'''
PUBLIC = {"", " option state", " option state=present", " option mode", " option mode=present", " result made"}
MARKED = {" option state=planned", " option mode=planned", " option steps", " option steps.name", " result notes"}


def test_each_released_name_still_exists() -> None:
    assert sorted(released_names.released() - released_names.offered(ROOT)) == [], "keep it as a deprecated name"


def test_each_public_name_is_in_the_list() -> None:
    assert sorted(released_names.promised(ROOT) - released_names.released()) == [], (
        "run: python -m tests.gate.released_names"
    )


@pytest.mark.parametrize(
    ("fragment", "promised"), [("", PUBLIC), ("quorate.kubernetes._internal", set())], ids=["public", "internal"]
)
def test_internal_names_work_but_are_not_promised(fragment, promised, tmp_path) -> None:
    files = {
        "meta/runtime.yml": "",
        "plugins/doc_fragments/_internal.py": "DOCUMENTATION = 'options: {}'",
        "plugins/modules/new.py": MODULE.format(fragment=fragment),
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    assert released_names.offered(tmp_path) == {f"modules new{name}" for name in PUBLIC | MARKED}
    assert released_names.promised(tmp_path) == {f"modules new{name}" for name in promised}
