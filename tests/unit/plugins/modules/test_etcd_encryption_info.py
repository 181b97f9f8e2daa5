"""Which keys encrypt the values in etcd, and of which resources they are."""

from __future__ import annotations

import base64
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import etcd_encryption_info

PLAIN = b"k8s\x00\n\x0c"


def entry(name: str, value: bytes = PLAIN) -> dict[str, str]:
    return {"key": base64.b64encode(name.encode()).decode(), "value": base64.b64encode(value).decode()}


def encrypted(key: str) -> bytes:
    return f"k8s:enc:secretbox:v1:{key}:".encode() + b"\x00\xff"


@pytest.mark.parametrize(
    ("entries", "expected"),
    [
        pytest.param([], {"keys": {}, "unencrypted": 0, "paths": []}, id="nothing stored"),
        pytest.param(
            [entry("/registry/secrets/a/b", encrypted("key-1")), entry("/registry/secrets/a/c", encrypted("key-2"))],
            {"keys": {"key-1": 1, "key-2": 1}, "unencrypted": 0, "paths": ["secrets"]},
            id="two keys",
        ),
        pytest.param(
            [entry("/registry/configmaps/a/b"), entry("/registry/secrets/a/b", encrypted("key-1"))],
            {"keys": {"key-1": 1}, "unencrypted": 1, "paths": ["secrets"]},
            id="one of two resources encrypted",
        ),
        pytest.param(
            [
                entry("/registry/example.com/bears/a/b", encrypted("key-1")),
                entry("/registry/services/specs/a/b", encrypted("key-1")),
            ],
            {"keys": {"key-1": 2}, "unencrypted": 0, "paths": ["example.com/bears", "services/specs"]},
            id="paths of two parts",
        ),
        pytest.param(
            [entry("/registry/namespaces/a.b", encrypted("key-1"))],
            {"keys": {"key-1": 1}, "unencrypted": 0, "paths": ["namespaces"]},
            id="object with a dot in its name",
        ),
        pytest.param(
            [entry("/registry/configmaps/a/b", b"a: k8s:enc:secretbox:v1:key-1:")],
            {"keys": {}, "unencrypted": 1, "paths": []},
            id="value that contains the prefix",
        ),
        pytest.param(
            [{"key": entry("/registry/secrets/a/b")["key"]}],
            {"keys": {}, "unencrypted": 1, "paths": []},
            id="empty value",
        ),
    ],
)
def test_summary(entries: list[dict[str, Any]], expected: dict[str, Any]) -> None:
    found, _last = etcd_encryption_info.count_values(entries)
    assert etcd_encryption_info.summarize(found) == expected


@pytest.mark.parametrize(
    ("names", "last"),
    [
        pytest.param(["/registry/a/1", "/registry/a/2"], "/registry/a/2", id="more may follow"),
        pytest.param(["/registry/a/1", "/values/of/others"], None, id="end of the values of Kubernetes"),
        pytest.param([], None, id="no values"),
    ],
)
def test_last_name_of_a_page(names: list[str], last: str | None) -> None:
    found, name = etcd_encryption_info.count_values(map(entry, names))
    assert name == last
    assert sum(found.values()) == sum(name.startswith("/registry/") for name in names)
