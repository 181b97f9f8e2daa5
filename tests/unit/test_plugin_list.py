"""ansible-doc --list shows only the start of each short description. So that has to tell whom a plugin is for."""

from __future__ import annotations

import pytest

from tests import ansible_doc
from tests.gate import pages


def find_due_mark(folder, name):
    path = pages.ROOT / "plugins" / folder / f"{name.replace('.', '/')}.py"
    documentation = pages.document(path, "DOCUMENTATION")
    fragments = documentation.get("extends_documentation_fragment", ())
    is_internal = any(fragment.startswith(pages.INTERNAL) for fragment in fragments)
    return pages.INTERNAL_MARK if is_internal else None


def find_mark(summary):
    first_word = summary.split()[0]
    return first_word if first_word == pages.INTERNAL_MARK else None


@pytest.mark.parametrize("folder", ["modules", "filter", "lookup", "callback", "inventory"])
def test_list_marks_exactly_the_internal_plugins(folder):
    listed = ansible_doc.list_plugins(folder.replace("modules", "module"))
    assert listed
    shown = {name: find_mark(summary) for name, summary in listed.items()}
    assert shown == {name: find_due_mark(folder, name) for name in listed}
