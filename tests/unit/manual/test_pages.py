"""The reader of code blocks."""

from __future__ import annotations

import pytest

from tests.manual import pages

PAGE = """\
# Title

<!-- run: build -->
```yaml
# inventory/hosts.yml
all: {}
```

1. Run it:

   <!-- run: build -->

   ```sh
   # example.com is not a path
   true
   ```

   <!-- output: build -->
   ```text
   ```

<!-- run: lost -->
Text between a marker and a block.

```yaml
# The servers
a: 1
```
"""


@pytest.fixture
def page(tmp_path):
    (tmp_path / "a.md").write_text(PAGE)
    return tmp_path / "a.md"


def test_blocks(page):
    assert [(str(one), one.language, one.path, one.run, one.output) for one in pages.blocks(page)] == [
        ("a.md:4", "yaml", "inventory/hosts.yml", "build", None),
        ("a.md:13", "sh", None, "build", None),
        ("a.md:19", "text", None, None, "build"),
        ("a.md:25", "yaml", None, None, None),
    ]
    assert [one.text for one in pages.to_run(page, "build")] == [
        "# inventory/hosts.yml\nall: {}\n",
        "# example.com is not a path\ntrue\n",
    ]


def test_output_replaces_only_its_block(page):
    pages.write_output(page, "build", "old\nand\nlonger\n")
    pages.write_output(page, "build", "\n  one  \n\ntwo")
    assert page.read_text() == PAGE.replace("   ```text\n", "   ```text\n     one\n\n   two\n")


def test_unknown_names_and_fences_are_refused(page):
    with pytest.raises(LookupError, match="run: lost"):
        pages.to_run(page, "lost")
    with pytest.raises(LookupError, match="0 blocks"):
        pages.write_output(page, "other", "text")
    with pytest.raises(ValueError, match="backticks"):
        pages.write_output(page, "build", "```")
    assert page.read_text() == PAGE
