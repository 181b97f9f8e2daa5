# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what a running cluster has of the objects of a snapshot."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import Any

from .._kubernetes import _client
from ._model import BATCH_BYTES, Manifest


def read_objects(client: _client.Client, references: Iterable[Manifest], *, namespace: str) -> list[dict[str, Any]]:
    """Read the first of some objects, until they fill a batch.

    Only their own API groups are asked, so an aggregated API that is down does not matter.
    """
    answers: list[dict[str, Any]] = []
    size = 0
    for reference in references:
        resource = client.find_resource(reference["apiVersion"], reference["kind"])
        live = None
        if resource:
            live = client.get(resource.path(name=reference["metadata"]["name"], namespace=namespace))
        answers.append({"served": resource is not None, "object": live})
        size += len(json.dumps(live))
        if size >= BATCH_BYTES:
            break
    return answers


def list_services(client: _client.Client) -> list[Manifest]:
    """Return the addresses and ports of all Services."""
    fields = ("clusterIPs", "healthCheckNodePort", "ports")
    specs = (service["spec"] for service in _client.iterate_objects(client, _client.SERVICES.path()))
    return [{"spec": {field: spec[field] for field in fields if field in spec}} for spec in specs]


def list_releases(client: _client.Client, namespace: str) -> list[Manifest]:
    """Return the Secrets of Helm, without their data."""
    path = _client.SECRETS.path(namespace=namespace)
    secrets = _client.iterate_objects(client, path, size=_client.SMALL_PAGE_SIZE, query={"labelSelector": "owner=helm"})
    return [{"metadata": secret["metadata"], "type": secret.get("type")} for secret in secrets]
