"""Record files in the directory of the inventory, which users may edit."""

from __future__ import annotations

import re
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import (
    _addresses,
    _expulsion,
    _replacement,
    _tokens,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins

PATTERN = re.compile(r"(\w+) is (\w+)")
NOON = "2027-03-01T12:00:00Z"
TRIAL = "kubernetes 1.36.7\nkubernetes_trial "


@pytest.mark.parametrize(
    ("text", "entries"),
    [
        pytest.param("", [], id="empty file"),
        pytest.param("# a heading\n\n  \n", [], id="comments and empty lines"),
        pytest.param("a is b\n  c is d  # why\n", [("a", "b"), ("c", "d")], id="two lines, one with a comment"),
    ],
)
def test_entries(text: str, entries: list[tuple[str, ...]]) -> None:
    assert _record.parse(text, PATTERN, file="record.txt", example="a is b") == entries


def test_error_names_the_line_and_shows_a_valid_example() -> None:
    with pytest.raises(
        _record.RecordError, match=r'^Line 2 of record\.txt cannot be read: "c is"\. Write it as: a is b$'
    ):
        _record.parse("a is b\nc is\n", PATTERN, file="record.txt", example="a is b")


@pytest.mark.parametrize(
    ("written", "value"),
    [
        ("1.37.3", "1.37.3"),
        ("v1.37.3+running", "1.37.3"),
        ("1.37.0-rc.1+rolled-back", "1.37.0-rc.1+rolled-back"),
        ("1.37.3+rollback", "1.37.3+rolled-back"),
        ("1.37.3+Rolled_Back", "1.37.3+rolled-back"),
        ("1.37.3-rolled-back", "1.37.3+rolled-back"),
        ("1.37.3+complete", "1.37.3+completed"),
    ],
)
def test_state_of_a_trial(written: str, value: str) -> None:
    assert _versions.parse(TRIAL + written) == {"kubernetes": "1.36.7", "kubernetes_trial": value}


@pytest.mark.parametrize(
    ("written", "time"),
    [
        (NOON, NOON),
        ("2027-03-01T13:00:00+01:00", NOON),
        ("2027-03-01 07:00:00 -0500", NOON),
        ("2027-03-01 12:00:00 UTC", NOON),
        ("2027-03-01T12:00:00.123Z", NOON),
        ("2027-03-01 12:00", NOON),
        ("2027-03-01", "2027-03-01T00:00:00Z"),
    ],
)
def test_time(written: str, time: str) -> None:
    ban = _expulsion.parse(f"w2 expelled at {written}, its certificates end by {written}")
    assert ban == [_expulsion.Expulsion("w2", time, time)]
    assert _replacement.parse(f"a replaced by b at {written}") == [_replacement.Replacement("a", "b", time)]


@pytest.mark.parametrize(("host", "node"), [("Worker_2", "worker-2"), ("node/w2", "w2"), ("192.0.2.1", "ip-192-0-2-1")])
def test_ban_is_for_the_name_that_api_servers_know(host: str, node: str) -> None:
    [ban] = _expulsion.parse(f"{host} expelled at {NOON}, its certificates end by {NOON}")
    assert ban.host == node


def test_highest_token_version_counts() -> None:
    assert _tokens.parse("web needs token_version 3\nweb needs token_version 2\n") == {"web": 3}


def test_package_of_the_user_is_no_misspelling() -> None:
    assert _versions.parse("crun 1.20\nrunc v1.5.2\n") == {"crun": "1.20", "runc": "1.5.2"}


@pytest.mark.parametrize("text", ["runc=1.5.4", "runc==1.5.4", "runc@v1.5.4", "runc: 1.5.4", "runc 1.5.4\n"])
def test_release_as_other_tools_write_it(text: str) -> None:
    assert _pins.parse_release(text) == ("runc", "1.5.4")


def test_checksum_may_name_its_algorithm() -> None:
    assert _pins.parse_lock(f"sha256:{'a' * 64}  runc/1/amd64/runc", "") == {"runc/1/amd64/runc": "a" * 64}


@pytest.mark.parametrize(
    ("kind", "text", "advice"),
    [
        (_versions, TRIAL + "1.37.3+aborted", "+rolled-back"),
        (_versions, TRIAL + "1.37.3+", "+rolled-back"),
        (_versions, TRIAL + "1.37.3+completed+rolled-back", "+rolled-back"),
        (_versions, TRIAL + "rollback", "not a version"),
        (_versions, "kubernetes_trial 1.37.3", "no line kubernetes"),
        (_versions, "kubernetes 1.36.7\nkubernetes_trail 1.37.3", "Write kubernetes_trial"),
        (_versions, "Kubernetes 1.37.3", "Write kubernetes"),
        (_versions, "CoreDNS 1.15.0", "Write coredns"),
        (_expulsion, f"w2 expelled at {NOON}, its certificates end by 2028-31-01T12:00:00Z", "not a time"),
        (_expulsion, f"w1,w2 expelled at {NOON}, its certificates end by {NOON}", "Line 1"),
        (_addresses, "a has the address 192.0.2.300", "not an address"),
        (_addresses, "a has the address 192.0.2.1\na has the address 192.0.2.2", "two addresses"),
    ],
)
def test_edit_without_a_clear_meaning_is_refused(kind: Any, text: str, advice: str) -> None:
    with pytest.raises(_record.RecordError, match=re.escape(advice)):
        kind.parse(text)
