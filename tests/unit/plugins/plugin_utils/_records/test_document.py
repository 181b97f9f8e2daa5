from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records._document import Document, merged, signed, verified

OLD = _revision.advanced("1  a\n")
NEW = _revision.advanced(OLD + "2  b\n")
TEXT = signed(Document({"a": OLD}), secret="former")
FORMAT = (
    '{"backup": {"keys": false, "time": 0}, "records": {}, "rotation": {"number": 0, "stages": {}}, '
    '"signature": "72f22d283d52930a29058079cb5e939a2b97ef34610b994b1413431471f74c2a"}'
)


def test_any_of_the_secrets_verifies():
    assert verified(TEXT, secrets=["current", "former"]) == Document({"a": OLD})
    assert verified(TEXT, secrets=["current"]) is None


def test_released_format_opens():
    assert verified(FORMAT, secrets=["former"]) == Document()


@pytest.mark.parametrize(
    "text", ["", "[]", "5", "{}", '{"signature": 1}', '{"signature": "ä"}', TEXT.replace("1  a", "9  a"), "[" * 10**5], ids=len
)
def test_other_text_is_not_believed(text):
    assert verified(text, secrets=["former"]) is None


def test_newest_of_each_part_counts():
    one = Document({"a": NEW, "b": OLD}, backup={"time": 5, "keys": True})
    other = Document({"a": OLD}, rotation={"number": 1, "stages": {"etcd": {}}})
    assert merged(one, other) == merged(other, one) == Document(one.records, other.rotation, one.backup)
