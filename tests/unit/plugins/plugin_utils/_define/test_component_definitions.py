from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _component_definitions


@pytest.mark.parametrize("key", ["content", "secret"])
@pytest.mark.parametrize("data", [{"debug": True, "proxy": None}, ["a"]])
def test_data_in_place_of_a_text_is_written_as_json(key, data):
    entry = {"name": "hello", "unit": "[Service]\n", "files": [{"path": "/etc/hello.json", key: data}]}
    _entries, (component,) = _component_definitions.parse([entry], None)
    assert json.loads(component.files[0].content) == data
