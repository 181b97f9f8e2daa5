"""Generated pages with the variables of roles."""

from __future__ import annotations

from typing import Any

import pytest

from tests.gate import pages, variable_page

SPECS: dict[str, Any] = {
    "main": {
        "short_description": "Run the member",
        "description": ["Runs a member.", "More."],
        "options": {
            "etcd_flags": {"type": "dict", "default": {}, "description": "Flags. See O(etcd_port) and V(a|b)."},
            "etcd_name": {"type": "str", "required": True, "description": ["The name."]},
            "etcd_mode": {
                "type": "list",
                "elements": "str",
                "default": ["x"],
                "choices": ["x", "y"],
                "description": "Modes.",
            },
        },
    },
    "plan": {"short_description": "Compare"},
}
DEFAULTS: dict[str, Any] = {"etcd_flags": {}, "etcd_mode": ["x"]}


@pytest.mark.parametrize(
    "line",
    [
        pytest.param("| `etcd_flags` | dict | `{}` | Flags. See `etcd_port` and `a\\|b`. |", id="markup"),
        pytest.param("| `etcd_name` | str | required | The name. |", id="required"),
        pytest.param("| `etcd_mode` | list of str | `[x]` | Modes. One of `x`, `y`. |", id="choices"),
    ],
)
def test_variables(line: str) -> None:
    assert line in pages.variables(SPECS, defaults=DEFAULTS).splitlines()


@pytest.mark.parametrize(
    ("text", "start"),
    [
        pytest.param("", "# quorate.kubernetes.etcd\n\nRuns a member. More.\n\n## Variables\n", id="new page"),
        pytest.param(
            f"# Mine\n\nKept.\n\n## Variables\n\nToo.\n\n{pages.TABLE}\nold",
            f"# Mine\n\nKept.\n\n## Variables\n\nToo.\n\n{pages.TABLE}\n",
            id="existing page",
        ),
        pytest.param(
            f"# Mine\n\n## Variables\n\n{pages.NONE}\n",
            f"# Mine\n\n## Variables\n\n{pages.TABLE}\n",
            id="page of a role without variables so far",
        ),
    ],
)
def test_manual_text_of_a_page_is_kept(text: str, start: str) -> None:
    made = pages.page(text, role="etcd", specs=SPECS, defaults=DEFAULTS)
    assert made.startswith(start)
    assert pages.page(made, role="etcd", specs=SPECS, defaults=DEFAULTS) == made
    assert "old" not in made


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
