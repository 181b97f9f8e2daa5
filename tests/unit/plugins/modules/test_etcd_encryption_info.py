"""Which keys encrypt the values in etcd, and of which resources they are."""

from __future__ import annotations

import base64
import json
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
    assert etcd_encryption_info.summarize(etcd_encryption_info.count_values(entries)) == expected


class Etcd:
    """Answers requests for ranges, and notes the names of each page."""

    def __init__(self, names: list[str]) -> None:
        self._names = sorted(names)
        self.pages: list[list[str]] = []

    def find_quorum_endpoint(self) -> str:
        return "member"

    def run_etcdctl(self, arguments: list[str], **_options: Any) -> str:
        _get, start, end, limit = arguments
        names = [name for name in self._names if start <= name < end]
        page = names[: int(limit.removeprefix("--limit="))]
        self.pages.append(page)
        return json.dumps({"kvs": [entry(name) for name in page]})


def test_each_value_of_kubernetes_is_read_once_and_large_ones_in_small_pages() -> None:
    resources = ("clusterroles", "configmaps", "configmaps.example.com", "pods", "secrets", "secrets0", "zoo")
    names = [f"/registry/{resource}/a/{number}" for resource in resources for number in range(600)]
    etcd = Etcd([*names, "/other", "/registry-of-others/a", "/values/of/others"])
    entries = etcd_encryption_info.read_entries(etcd)  # type: ignore[arg-type]
    assert list(map(etcd_encryption_info.decode_name, entries)) == sorted(names)
    with_large = [page for page in etcd.pages if any("/secrets/" in name or "/configmaps/" in name for name in page)]
    assert max(map(len, with_large)) == 20
