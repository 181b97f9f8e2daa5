"""Which resources are written again, and how their objects are read."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.modules import encrypted_objects


@pytest.mark.parametrize(
    ("plural", "group", "patterns", "paths", "expected"),
    [
        pytest.param("secrets", "", ["secrets"], [], True, id="core resource"),
        pytest.param("configmaps", "", ["secrets"], [], False, id="another core resource"),
        pytest.param("secrets", "example.com", ["secrets"], [], False, id="core name in another group"),
        pytest.param("deployments", "apps", ["deployments.apps"], [], True, id="resource of a group"),
        pytest.param("deployments", "apps", ["*.apps"], [], True, id="all resources of the group"),
        pytest.param("deployments", "apps", ["*."], [], False, id="all core resources, and another group"),
        pytest.param("configmaps", "", ["*."], [], True, id="all core resources"),
        pytest.param("deployments", "apps", ["*.*"], [], True, id="all resources"),
        pytest.param("configmaps", "", ["secrets"], ["configmaps"], True, id="stored encrypted, no longer in the list"),
        pytest.param("deployments", "apps", [], ["deployments"], True, id="path without the group"),
        pytest.param("bears", "example.com", [], ["example.com/bears"], True, id="path of a custom resource"),
        pytest.param(
            "bears", "example.com", [], ["example.org/bears"], False, id="path of a custom resource of another group"
        ),
        pytest.param("services", "", [], ["services/specs"], True, id="services"),
        pytest.param("services", "", [], ["services/endpoints"], False, id="endpoints are not services"),
        pytest.param("nodes", "", [], ["minions"], True, id="nodes"),
        pytest.param("ingresses", "networking.k8s.io", [], ["ingress"], True, id="ingresses"),
    ],
)
def test_wanted_resources(plural: str, group: str, patterns: list[str], paths: list[str], *, expected: bool) -> None:
    assert encrypted_objects.is_wanted(plural, group, patterns=patterns, paths=paths) is expected


class FakeClient:
    """A collection of two pages."""

    def __init__(self, *, expired: bool) -> None:
        self._expired = expired

    def request(self, _method: str, _path: str, *, query: Mapping[str, str]) -> dict[str, Any]:
        token = query.get("continue")
        if token is None:
            return {"items": [{"metadata": {"name": "a"}}], "metadata": {"continue": "first"}}
        if token == "first" and self._expired:
            raise _client.KubernetesError("expired", status=410, continue_token="second")
        return {"items": [{"metadata": {"name": "b"}}]}


@pytest.mark.parametrize("expired", [pytest.param(False, id="valid token"), pytest.param(True, id="expired token")])
def test_objects_of_all_pages(*, expired: bool) -> None:
    found = _client.iterate_objects(FakeClient(expired=expired), "/api/v1/secrets")  # type: ignore[arg-type]
    assert [entry["metadata"]["name"] for entry in found] == ["a", "b"]
