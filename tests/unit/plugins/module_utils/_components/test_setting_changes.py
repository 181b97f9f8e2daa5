"""The lines that name changed flags and keys."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._setting_changes import (
    describe,
    hide_secrets,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats._unit_arguments import (
    format_unit_arguments,
)


def unit(flags):
    return f"[Service]\nExecStart=/opt/program \\\n{format_unit_arguments({'same': 1, **flags})}\nRestart=always\n"


@pytest.mark.parametrize(
    ("old", "new", "line"),
    [
        ({}, {"v": 2}, "--v: (unset) -> 2"),
        ({"a": "x y"}, {"a": "z"}, "--a: x y -> z"),
        ({"token-auth-file": "/a"}, {}, "--token-auth-file: /a -> (unset)"),
        ({"client-secret": "old"}, {"client-secret": "new"}, "--client-secret: (secret) -> (secret)"),
        ({}, {"url": "https://anna:hidden@example.com"}, "--url: (unset) -> https://(secret)@example.com"),
    ],
)
def test_flags(old, new, line):
    assert describe("/a.service", before=unit(old), after=unit(new)) == [line]


@pytest.mark.parametrize(
    ("path", "before", "after", "lines"),
    [
        ("/a.yaml", "a: 1\nb:\n  c: [x]\n", "a: 1\nb:\n  c:\n    - x\n    - y\n", ["b.c: x -> x,y"]),
        ("/a.yaml", "a: 1\n", "a: 1\nheaders:\n  X-Token:\n    - hidden\n", ["headers.X-Token: (unset) -> (secret)"]),
        ("/a.yaml", "a: 1\n", "a: 1\nsecret:\n  value: hidden\n", ["secret.value: (unset) -> (secret)"]),
        ("/a.toml", "[debug]\nlevel = 'info'\n", "[debug]\nlevel = 'warn'\n", ["debug.level: info -> warn"]),
        ("/new.yaml", "", "a: 1\n", []),
    ],
)
def test_keys(path, before, after, lines):
    assert describe(path, before=before, after=after) == lines


@pytest.mark.parametrize(
    "text",
    [
        "X-Token:\n- hidden\n",
        "a:\n  X-Token:\n    - hidden\n",
        "secret:\n  value: hidden\n",
        "- password: |\n    hidden\n",
    ],
)
def test_diff_hides_a_secret_on_a_later_line_and_keeps_the_rest(text):
    rest = "authorization:\n  mode: Webhook\nmaxPods: 150\n"
    shown = hide_secrets("/a.yaml", text + rest)
    assert ("hidden" in shown, shown.endswith(rest)) == (False, True)


def test_directive_of_a_drop_in_keeps_its_words():
    path = "/etc/systemd/system/systemd-sysctl.service.d/10-quorate.conf"
    before, after = (f"[Service]\nExecStartPost=systemctl restart {units}\n" for units in ("a", "a b"))
    assert describe(path, before=before, after=after) == ["ExecStartPost: systemctl restart a -> systemctl restart a b"]
