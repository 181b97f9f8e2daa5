from __future__ import annotations

import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records._revision import (
    PINS,
    advance,
    list_entries,
    merge,
    parse_revision,
    update,
)

FIRST = advance("1  a\n")
SECOND = advance(FIRST + "2  b\n")
WITHOUT_A = advance(SECOND.replace("1  a\n", ""))
RELEASED = re.sub(" It follows .*", "", WITHOUT_A)


def test_only_other_entries_make_a_revision():
    assert [parse_revision(text).number for text in ("1  a\n", FIRST, SECOND, WITHOUT_A)] == [0, 1, 2, 3]
    for text in (SECOND, SECOND + "# a note\n\n", SECOND.replace("\n", "\r\n")):
        assert advance(text) == text


@pytest.mark.parametrize(
    ("ours", "theirs", "result"),
    [
        pytest.param("", SECOND, ["1 a", "2 b"], id="missing"),
        pytest.param(FIRST, SECOND, ["1 a", "2 b"], id="stale"),
        pytest.param(SECOND, WITHOUT_A, ["2 b"], id="stale, with a line that was removed"),
        pytest.param(SECOND.replace("2  b\n", ""), SECOND, ["1 a"], id="a line removed on purpose"),
        pytest.param(SECOND, FIRST, ["1 a", "2 b"], id="the host has missed a run"),
        pytest.param(FIRST + "3  c\n", SECOND, ["1 a", "2 b", "3 c"], id="stale, with a new line"),
        pytest.param("9  a\n3  c", SECOND, ["1 a", "2 b", "3 c"], id="never stored"),
        pytest.param(advance(FIRST + "3  c\n"), SECOND, ["1 a", "2 b", "3 c"], id="side by side"),
        pytest.param(
            advance(FIRST + "3  c\n"),
            advance(SECOND + "4  d\n"),
            ["1 a", "2 b", "4 d", "3 c"],
            id="the other run went on",
        ),
        pytest.param(
            advance(SECOND + "4  d\n"), advance(FIRST + "3  c\n"), ["1 a", "2 b", "4 d", "3 c"], id="this run went on"
        ),
        pytest.param(SECOND, RELEASED, ["2 b"], id="stale, and a released version has removed a line"),
    ],
)
def test_stale_record_is_updated_and_an_edit_counts(ours, theirs, result):
    new = update(PINS, ours=ours, theirs=theirs)
    assert list_entries(new) == result
    assert update(PINS, ours=new, theirs=theirs) == new


def test_older_inventory_keeps_a_replacement_unless_it_was_cancelled():
    one = _replacement.Replacement("e2", "s1", "2026-11-21T12:00:00Z")
    ours = advance(_replacement.render([one]))
    cancelled = advance(ours.replace(f"{one}\n", ""))
    assert list_entries(update(_replacement.FILE, ours=ours, theirs=cancelled)) == []
    assert list_entries(
        update(_replacement.FILE, ours=ours, theirs=cancelled + _replacement.render([], settled=[one]))
    ) == [str(one)]
    back = _replacement.Replacement("s1", "e2", "2026-12-01T12:00:00Z")
    assert (
        list_entries(
            update(_replacement.FILE, ours=ours, theirs=cancelled + _replacement.render([], settled=[one, back]))
        )
        == []
    )


def test_stale_line_does_not_bring_back_a_lifted_denial():
    line = "w1 expelled at 2026-01-01T00:00:00Z, its certificates end by {}-01-01T00:00:00Z"
    assert list_entries(update("expelled_hosts.txt", ours=line.format(2027), theirs=advance(line.format(2026)))) == [
        line.format(2026)
    ]


def test_line_that_is_removed_after_two_runs_were_merged_stays_removed():
    one, other = SECOND, advance(FIRST + "3  c\n")
    both = merge(PINS, one, other)
    assert (sorted(list_entries(both)), merge(PINS, other, one)) == (["1 a", "2 b", "3 c"], both)
    later = advance(both.replace("2  b\n", "").replace("3  c\n", ""))
    for _step in range(8):
        for stale in (one, other, both):
            assert update(PINS, ours=stale, theirs=later) == merge(PINS, stale, later) == later
        later = advance(later + f"9  {parse_revision(later).number}\n")
