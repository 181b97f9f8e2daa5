"""Generated pages with the variables of roles."""

from __future__ import annotations

import pytest

from tests.gate import pages, variable_page


@pytest.mark.parametrize(
    ("option", "default", "cells"),
    [
        pytest.param(
            {"type": "dict", "description": "Flags. See O(etcd_port) and V(a|b)."},
            {},
            "dict | `{}` | Flags. See `etcd_port` and `a\\|b`.",
            id="markup",
        ),
        pytest.param(
            {"type": "list", "elements": "str", "choices": ["x", "y"], "description": "Modes."},
            ["x"],
            "list of str | `[x]` | Modes. One of `x`, `y`.",
            id="choices",
        ),
        pytest.param(
            {"choices": ["x", "y"], "description": "V(x) or V(y)."},
            "{{ other }}",
            "str | *computed* | `x` or `y`.",
            id="choices that the text explains",
        ),
    ],
)
def test_variable(option, default, cells):
    assert pages.variable_row("etcd_mode", option, default=default) == f"| `etcd_mode` | {cells} |"


def test_own_text_of_a_role_is_kept():
    made = pages.page("# Mine\n\n## Variables\n\nKept.\n")
    assert made == f"# Mine\n\n## Variables\n\nKept.\n\n{pages.VARIABLES}\n"
    assert pages.page(made) == made


def test_modules_are_listed_by_their_fragment() -> None:
    modules: list[dict[str, object]] = [
        {"module": "alone", "short_description": "Work alone"},
        {
            "module": "step",
            "short_description": "Internal. Be a step",
            "extends_documentation_fragment": [pages.INTERNAL],
        },
    ]
    text = pages.with_modules(
        f"{pages.MODULES}\n| --- | --- |\n| `gone` | |\n\n{pages.INTERNAL_MODULES}\n| --- | --- |\n", modules
    )
    assert [table.splitlines()[2:] for table in text.split("\n\n")] == [
        ["| `alone` | Work alone |"],
        ["| `step` | Be a step |"],
    ]


def test_addresses_become_links() -> None:
    text = pages.linked(
        "See docs/reference/ports.md#metrics. Copy `docs/alerts.md`.", directory=pages.ROOT / "roles/node"
    )
    assert text == "See [Ports](../../docs/reference/ports.md#metrics). Copy `docs/alerts.md`."


def test_playbook_is_described_by_its_comment() -> None:
    comment = "---\n# Runs the playbook heal: ansible-playbook a.b\n# More.\n# Usual variables: a_b, c\n"
    assert (
        pages.playbook_row("x", f"{comment}# Manual: docs/etcd.md#y\n")
        == "| [`x`](../etcd.md#y) | Runs `heal`. | `a_b`, `c` |"
    )
    with pytest.raises(ValueError, match="Manual:"):
        pages.playbook_row("x", comment)


def test_page_of_variables_refuses_unknown_and_unplaced_names() -> None:
    rows = pages.variable_rows(sorted(pages.ROOT.glob("roles/*")))
    with pytest.raises(ValueError, match=r"do not exist: node_labels$"):
        variable_page.page({name: row for name, row in rows.items() if name != "node_labels"})
    with pytest.raises(ValueError, match=r"SUBJECTS .*: cluster_colour$"):
        variable_page.page({**rows, "cluster_colour": ""})
