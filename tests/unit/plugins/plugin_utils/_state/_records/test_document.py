from __future__ import annotations

import hmac
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records._document import (
    Document,
    list_rejoined,
    merge,
    sign,
    verify,
    with_drill_begun,
    with_drill_passed,
    with_rejoined,
)

OLD = _revision.advance("1  a\n")
NEW = _revision.advance(OLD + "2  b\n")
TEXT = sign(Document({"a": OLD}), secret="former")
FORMAT = (
    '{"backup": {"keys": false, "time": 0}, "records": {}, "rotation": {"number": 0, "stages": {}}, '
    '"signature": "72f22d283d52930a29058079cb5e939a2b97ef34610b994b1413431471f74c2a"}'
)


def test_any_of_the_secrets_verifies():
    assert verify(TEXT, secrets=["current", "former"]) == Document({"a": OLD})
    assert verify(TEXT, secrets=["current"]) is None


def test_released_format_opens():
    assert verify(FORMAT, secrets=["former"]) == Document()


@pytest.mark.parametrize(
    "text",
    ["", "[]", "5", "{}", '{"signature": 1}', '{"signature": "ä"}', TEXT.replace("1  a", "9  a"), "[" * 10**5],
    ids=len,
)
def test_other_text_is_not_believed(text):
    assert verify(text, secrets=["former"]) is None


def test_newest_of_each_part_counts():
    one = Document({"a": NEW, "b": OLD}, backup={"time": 5, "keys": True})
    other = Document({"a": OLD}, rotation={"number": 1, "stages": {"etcd": {}}})
    assert merge(one, other) == merge(other, one) == Document(one.records, other.rotation, one.backup)


PASSED = with_drill_passed(with_drill_begun(Document(), now=100), snapshot="a.db", now=130)


def test_released_versions_verify_a_document_with_a_drill():
    """They sign all other fields, and need those of their own format."""
    content = json.loads(sign(PASSED, secret="former"))
    assert set(json.loads(FORMAT)) < set(content)
    assert (
        content.pop("signature")
        == hmac.new(b"former", json.dumps(content, sort_keys=True).encode(), "sha256").hexdigest()
    )
    assert verify(sign(PASSED, secret="former"), secrets=["former"]) == PASSED


@pytest.mark.parametrize(
    "now", [pytest.param(200, id="later"), pytest.param(130, id="same second"), pytest.param(50, id="clock behind")]
)
def test_last_drill_counts_also_beside_the_copy_of_a_host_that_missed_it(now):
    failed = with_drill_begun(PASSED, now=now)
    assert merge(PASSED, failed, Document()) == merge(Document(), failed, PASSED) == failed
    assert (failed.drill["time"], failed.drill["snapshot"]) == (130, "a.db")
    assert failed.drill["begun"] > failed.drill["time"]
    passed = with_drill_passed(with_drill_begun(failed, now=now), snapshot="b.db", now=now)
    assert merge(PASSED, failed, passed) == merge(passed, failed, PASSED) == passed
    assert passed.drill["begun"] <= passed.drill["time"]


def test_host_has_rejoined_until_its_next_removal():
    line = "w2 removed at {}-01-01T00:00:00Z, its certificates end by 2999-01-01T00:00:00Z\n"
    first = _revision.advance(line.format(2027))
    removed = Document({_expulsion.FILE: first})
    assert list_rejoined(with_rejoined(removed, ["w1"])) == []
    rejoined = with_rejoined(removed, ["w1", "w2"])
    assert list_rejoined(merge(rejoined, removed)) == list_rejoined(merge(removed, rejoined)) == ["w2"]

    removed_again = merge(rejoined, Document({_expulsion.FILE: _revision.advance(first + line.format(2028))}))
    assert list_rejoined(removed_again) == []
    assert list_rejoined(merge(with_rejoined(removed_again, ["w2"]), rejoined)) == ["w2"]
