"""Which old values a diff shows in a run that uses Ansible Vault."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _old_values


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        pytest.param("  key: old and long", "  key: (secret)", "  key: (hidden)", id="YAML"),
        pytest.param("- name: old and long", "", "- name: (hidden)", id="mapping in a list"),
        pytest.param("  - user:password", "", "  - (hidden)", id="item with a colon"),
        pytest.param("  - abcdefgh=ij", "", "  - (hidden)", id="item with an equals sign"),
        pytest.param("  YWJjZGVmZ2hpams=", "", "  (hidden)", id="line of base64"),
        pytest.param('  "key": "old and long",', "", '  "key": "(hidden)",', id="JSON"),
        pytest.param('X-Key = ["old and long"]', "", 'X-Key = ["(hidden)"]', id="TOML"),
        pytest.param("  --flag=old-and-long \\", "", "  --flag=(hidden) \\", id="flag"),
        pytest.param("key: a1,b2,c3,d4", "", "key: (hidden)", id="short items of a long value"),
        pytest.param("key: 12345678", "", "key: (hidden)", id="long number"),
        pytest.param("key: 192.0.2.11", "key: 192.0.2.12", "key: (hidden)", id="address"),
        pytest.param("--list=stays-here,goes-away", "--list=stays-here", "--list=stays-here,(hidden)", id="list"),
    ],
)
def test_unknown_value_is_hidden(before, after, expected):
    assert _old_values.hide_in_file(before + "\n", after=after) == expected + "\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        pytest.param("key: does not change", "key: does not change\nother: 1", id="unchanged"),
        pytest.param("maxPods: 110", "", id="short"),
        pytest.param("former: only-renamed", "present: only-renamed", id="in the new text"),
        pytest.param("ExecStart=/opt/k/1.36.8/kubelet \\", "ExecStart=/opt/k/1.37.10/kubelet \\", id="version"),
        pytest.param("root: /var/lib/etcd", "root: /data", id="default"),
        pytest.param("key: (secret)", "", id="hidden before"),
    ],
)
def test_harmless_value_is_shown(before, after):
    assert _old_values.hide_in_file(before, after=after) == before


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("--v: (unset) -> 2", "--v: (unset) -> 2"),
        ("maxPods: 110 -> 150", "maxPods: 110 -> 150"),
        ("a.b: oldandlong -> (unset)", "a.b: (hidden) -> (unset)"),
        ("--a: old -> and long -> new", "--a: (hidden) -> new"),
    ],
)
def test_changed_setting(line, expected):
    assert _old_values.hide_in_setting(line) == expected
