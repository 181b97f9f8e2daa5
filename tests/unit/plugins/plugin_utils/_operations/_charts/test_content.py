"""Which files of a chart count."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._local import LocalError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts._content import ChartContent


@pytest.mark.parametrize(
    ("name", "rules", "counts"),
    [
        ("templates/a.yaml", "# *\n\n", True),
        (".git/HEAD", "", False),
        ("templates/a.swp", "*.swp", False),
        ("ci/a.yaml", "ci/", False),
        ("files/ci", "ci/", True),
        ("files/a.txt", "/*.txt", True),
        ("files/more/a.txt", "files/*.txt", True),
        ("a.txt", "*.txt\n!a.txt", True),
    ],
)
def test_digest_of_a_directory(name, rules, counts, tmp_path):
    (tmp_path / ".helmignore").write_text(rules)
    before = ChartContent(str(tmp_path)).digest
    (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
    (tmp_path / name).touch()
    assert (ChartContent(str(tmp_path)).digest != before) == counts


@pytest.mark.parametrize("chart", ["", "huge"], ids=["directory", "archive"])
def test_huge_chart_is_refused_unread(chart, tmp_path):
    with (tmp_path / "huge").open("wb") as file:
        file.truncate(1 << 40)
    with pytest.raises(LocalError, match="huge is larger than 100 MiB"):
        assert ChartContent(str(tmp_path / chart)).files
