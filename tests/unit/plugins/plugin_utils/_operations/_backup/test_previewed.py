"""Which restore a preview counts for."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _previewed


@pytest.mark.parametrize(
    ("names", "hours", "expected"),
    [
        pytest.param({"latest", "/b.db"}, 1, "abc", id="latest has moved on"),
        pytest.param({"a.db", "/a.db"}, 23, "abc", id="the same file by another name"),
        pytest.param({"b.db", "/b.db"}, 1, "", id="another file"),
        pytest.param({"latest", "/b.db"}, 25, "", id="an old preview"),
    ],
)
def test_preview_counts_for_its_names_and_for_a_day(tmp_path, names, hours, expected):
    _previewed.remember(str(tmp_path), names={"latest", "/a.db"}, sha256="abc", now=0)
    assert _previewed.find_checksum(str(tmp_path), names=names, now=hours * 3600) == expected


@pytest.mark.parametrize("content", ["", "[]", "{}"])
def test_damaged_file_stops_no_restore(tmp_path, content):
    (tmp_path / _previewed.FILE).write_text(content)
    assert _previewed.find_checksum(str(tmp_path), names={"latest"}, now=0) == ""
