import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions


@pytest.mark.parametrize(
    "text", ["{{ a }}", "{% if a %}{% endif %}", "a{# b #}", "#jinja2:variable_start_string:'<'\n< a }}"]
)
def test_text_that_ansible_would_change_is_not_plain(text):
    assert not _expressions.is_plain({"key": [text]})


@pytest.mark.parametrize("value", ['{"a": {"b": 1}}', "# comment", "100%", 1, None])
def test_other_values_are_plain(value):
    assert _expressions.is_plain({"key": [value]})
