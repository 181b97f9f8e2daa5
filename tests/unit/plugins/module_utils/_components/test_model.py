"""Parsing and checking the definition of a component."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import (
    Component,
    Directory,
    File,
    ReadinessChecks,
)

CONFIG = "/etc/web/config"
KEY = "/etc/web/key"


def test_parse_fills_in_defaults() -> None:
    value = {
        "name": "web",
        "unit": None,
        "directories": [{"path": "/var/lib/web", "owner": "web"}],
        "files": [
            {"path": CONFIG, "content": "", "restart": False},
            {"path": KEY, "secret": "hush", "owner": "web", "mode": "0600"},
        ],
        "watch": None,
        "ready": {"url": "http://127.0.0.1/", "status": None, "paths": ["/run/x"], "timeout": 5.0},
    }
    assert _model.parse(value) == Component(
        name="web",
        directories=(Directory("/var/lib/web", mode="0755", owner="web", group="web"),),
        files=(
            File(CONFIG, "", restart=False),
            File(KEY, "hush", mode="0600", owner="web", group="web", secret=True),
        ),
        ready=ReadinessChecks(url="http://127.0.0.1/", paths=("/run/x",), timeout=5.0),
    )


def test_parse_converts_scalar_content_to_text() -> None:
    """The action plugin sees values before the module has converted them to text."""
    assert _model.parse({"name": "web", "files": [{"path": CONFIG, "content": 5}]}).files[0].content == "5"


@pytest.mark.parametrize(
    ("value", "message"),
    [
        pytest.param({"name": ""}, "not a component name", id="no name"),
        pytest.param({"name": "web.service"}, "without '.service'", id="name with the suffix of a unit"),
        pytest.param({"name": "../web"}, "not a component name", id="name is a path"),
        pytest.param({"name": "web", "files": [{"path": CONFIG}]}, "either 'content' or 'secret'", id="no content"),
        pytest.param(
            {"name": "web", "files": [{"path": CONFIG, "content": "", "secret": ""}]}, "either", id="content and secret"
        ),
        pytest.param({"name": "web", "files": [{"path": "etc/x", "content": ""}]}, "not absolute", id="relative file"),
        pytest.param(
            {"name": "web", "files": [{"path": "/etc/../x", "content": ""}]}, "not absolute", id="file path with '..'"
        ),
        pytest.param(
            {"name": "web", "directories": [{"path": "/etc/.."}]}, "not absolute", id="directory path with '..'"
        ),
        pytest.param({"name": "web", "watch": ["ca.crt"]}, "not absolute", id="relative watch"),
        pytest.param(
            {"name": "web", "files": [{"path": CONFIG, "content": c} for c in "ab"]}, "a file twice", id="file twice"
        ),
        pytest.param(
            {"name": "web", "unit": "x", "files": [{"path": "/etc/systemd/system/web.service", "content": ""}]},
            "twice",
            id="file that is also the unit",
        ),
        pytest.param(
            {"name": "web", "files": [{"path": CONFIG, "content": "", "mode": 420}]}, "octal", id="mode without quotes"
        ),
        pytest.param(
            {"name": "web", "directories": [{"path": "/etc/web", "mode": "u+rwx"}]}, "octal", id="symbolic mode"
        ),
    ],
)
def test_parse_rejects_invalid_definitions(value: dict[str, Any], message: str) -> None:
    with pytest.raises(_model.ComponentError, match=message):
        _model.parse(value)


def test_secret_words_are_the_values_in_secret_files() -> None:
    content = 'kind: Encryption\nkeys:\n  - secret: "c2VjcmV0c2VjcmV0c2VjcmV0"\n    name: key1\n'
    component = Component(name="web", files=(File(KEY, content, secret=True), File(CONFIG, "public-public-public")))
    assert _model.collect_secret_words([component]) == {"c2VjcmV0c2VjcmV0c2VjcmV0"}
