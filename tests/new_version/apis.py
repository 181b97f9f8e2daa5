"""Generate the table of the APIs that a release of Kubernetes can serve.

Upstream records the discovery of an API server with all APIs turned on, and ships it with the sources.
tests/integration/new_version/test_preview.py compares the table with the binary.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import _apis


def list_kinds(discovery: Mapping[str, Any]) -> dict[str, list[str]]:
    """The kinds of each apiVersion in an aggregated discovery, which has the preferred version of a group first."""
    kinds = {}
    for group in sorted(discovery["items"], key=lambda item: item["metadata"]["name"]):
        for version in group["versions"]:
            api_version = f"{group['metadata']['name']}/{version['version']}"
            kinds[api_version] = sorted(resource["responseKind"]["kind"] for resource in version["resources"])
    return kinds


def generate(version: str, sources: Path) -> Path:
    """Write the table of a release from the folder of the module k8s.io/kubernetes."""
    discovery = json.loads((sources / "api/discovery/aggregated_v2.json").read_bytes())
    path = _apis.get_path(version)
    path.write_text(json.dumps(list_kinds(discovery), indent=1) + "\n", encoding="utf-8")
    return path
