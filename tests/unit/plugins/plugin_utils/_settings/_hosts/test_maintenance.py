"""The record of the hosts that are out for maintenance."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _maintenance
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _revision

OUT = {"m2": "2026-11-21T12:00:00Z", "w1": "2026-11-22T08:30:00Z"}


def test_record_is_read_as_it_was_written():
    assert _maintenance.parse(_maintenance.render(OUT)) == OUT


def test_time_of_a_user_becomes_utc():
    assert _maintenance.parse("m2  is out since 2026-11-21 13:00 +01:00  # fan") == {"m2": OUT["m2"]}


@pytest.mark.parametrize("line", ["m2", "m2 is out since yesterday", "m2 is out since 2026-02-30"])
def test_line_that_cannot_be_read_is_an_error(line):
    with pytest.raises(_record.RecordError):
        _maintenance.parse(line)


def test_outdated_copy_does_not_take_the_last_host_out_again():
    outdated = _revision.advance(_maintenance.render(OUT))
    current = _revision.advance(_record.preserve_comments(_maintenance.render({}), of=outdated))
    assert _maintenance.parse(_revision.update(_maintenance.FILE, ours=outdated, theirs=current)) == {}
    assert _maintenance.parse(_revision.merge(_maintenance.FILE, outdated, current)) == {}
