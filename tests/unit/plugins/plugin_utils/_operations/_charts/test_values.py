"""The values of a release."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts import _row, _values


def test_later_values_win(tmp_path):
    (tmp_path / "a.yml").write_text(
        "image: {name: shop, tag: a}\nports: [1, 2]\nprobe: {path: /}\ntext: '{{ .Release.Name }}'"
    )
    (tmp_path / "b.yml").write_text("image: {tag: b}\nports: [3]")
    chart = _row.Chart("shop", values={"image": {"tag": "c"}, "probe": None}, values_files=["a.yml", "b.yml"])
    expected = {"image": {"name": "shop", "tag": "c"}, "ports": [3], "probe": None, "text": "{{ .Release.Name }}"}
    assert _values.read_values(chart, directory=str(tmp_path), loader=None) == expected


@pytest.mark.parametrize(
    ("one", "other", "expected"), [(1, 1.0, True), (2**60 + 1, 2**60, True), (1, True, False), ("1", 1, False)]
)
def test_equality(one, other, expected):
    assert _values.are_equal({"a": one}, {"a": other}) == expected


def test_only_clear_text_is_public(tmp_path):
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text(
        "v: {tag: new, port: 80, password: weak, word: !vault '$ANSIBLE_VAULT', pin: '{{ pin }}'}"
    )
    clear = _values.find_clear_text(_row.Chart("shop"), directory=str(tmp_path), inventories=[""])
    secret, public = _values.split_by_secrecy(
        [{"tag": "new", "port": 80, "password": "weak", "word": "port", "pin": 1234}, {"tag": "old"}], clear
    )
    assert secret == {"weak", "port", "1234", "old"}
    assert {"new", "80"} < public


def test_label_remembers_the_clear_text():
    label = _values.encode_clear_text_label({"word": "secret", "tag": "old"}, {("tag", "old")})
    assert _values.decode_clear_text_label({"tag": "old", "word": "secret"}, label) == {("tag", "old")}
    assert (
        _values.decode_clear_text_label({"word": "secret"}, label)
        == _values.decode_clear_text_label({"word": "secret"}, "")
        == set()
    )
    assert len(_values.encode_clear_text_label({"a": ["b"] * 10_000}, {("a", "b")})) <= 63


def test_aliases_beyond_the_limit_are_not_expanded(tmp_path):
    (tmp_path / "group_vars").mkdir()
    levels = [f"a{level + 1}: &a{level + 1} [{f'*a{level}, ' * 10}]" for level in range(7)]
    (tmp_path / "group_vars/all.yml").write_text("\n".join(["a0: &a0 text", *levels]))
    assert _values.find_clear_text(_row.Chart("shop"), directory=str(tmp_path), inventories=[""]) == set()
