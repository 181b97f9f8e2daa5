"""The encryption configuration of API servers. While it changes, API servers with the old and the new one read the same values."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _encryption_config

PROVIDERS: list[dict[str, Any]] = [{"secretbox": {"keys": []}}, {"identity": {}}]


def providers(configured: list[dict[str, Any]], resource: str) -> list[str]:
    """The providers that an API server uses for a resource, in their order."""
    return next(
        [name for provider in entry["providers"] for name in provider]
        for entry in configured
        if {resource, "*.*"} & {*entry["resources"]}
    )


@pytest.mark.parametrize(
    ("resources", "encrypted"),
    [
        pytest.param(["secrets"], ["secrets"], id="default"),
        pytest.param(["secrets", "configmaps"], ["secrets", "configmaps"], id="more resources"),
        pytest.param(["*.*"], ["secrets", "configmaps", "pods"], id="all resources"),
        pytest.param([], [], id="disabled"),
    ],
)
def test_listed_resources_are_encrypted_and_all_can_be_read(resources: list[str], encrypted: list[str]) -> None:
    configured = _encryption_config.list_resources(resources, providers=PROVIDERS)
    for resource in ("secrets", "configmaps", "pods"):
        expected = ["secretbox", "identity"] if resource in encrypted else ["identity", "secretbox"]
        assert providers(configured, resource) == expected


@pytest.mark.parametrize("resources", [["*.*"], [], ["secrets"], ["*.apps", "secrets"]])
def test_no_entry_follows_that_of_all_resources(resources: list[str]) -> None:
    """An API server does not start with a resource that an earlier entry includes."""
    names = [entry["resources"] for entry in _encryption_config.list_resources(resources, providers=PROVIDERS)]
    assert names[-1] == ["*.*"]
    assert ["*.*"] not in names[:-1]
