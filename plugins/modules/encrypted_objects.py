#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: encrypted_objects
short_description: Internal. Encrypt stored objects with the current key
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Sends an update without changes to the API server for each object of O(resources) and O(paths).
  - The API server then encrypts objects that are stored with an older key or unencrypted. It decrypts objects of resources that are no longer encrypted.
  - If an object is already stored as configured, the API server does not write it to etcd again.
  - Run it after every API server encrypts with the new key. An object that changes at the same time is encrypted with it anyway.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
attributes:
  diff_mode:
    support: none
    details:
      - No object is changed.
options:
  resources:
    description:
      - The resources, as in C(masters_encrypted_resources). V(*.*) means all resources, and V(*.GROUP) all of a group.
    type: list
    elements: str
    required: true
  paths:
    description:
      - Paths of further resources in etcd, as M(quorate.kubernetes.etcd_encryption_info) returns them.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from collections.abc import Iterable, Iterator
from typing import Any

from ..module_utils import _module
from ..module_utils._kubernetes import _client

STORED_AS = {
    "endpoints": "services/endpoints",
    "ingresses": "ingress",
    "nodes": "minions",
    "replicationcontrollers": "controllers",
    "services": "services/specs",
}
"""Resources whose path in etcd has another name."""
IGNORED_STATUSES = (404, 409)
"""The object was deleted or changed in the meantime."""


def is_wanted(plural: str, group: str, *, patterns: Iterable[str], paths: Iterable[str]) -> bool:
    """Return whether a resource matches a pattern of an encryption configuration, or one of the paths in etcd."""
    full_name = f"{plural}.{group}" if group else plural
    names = {full_name, f"*.{group}", "*.*"}
    # Only custom resources have their group in the path.
    stored = {STORED_AS.get(plural, plural), f"{group}/{plural}"}
    return bool(names & set(patterns) or stored & set(paths))


def find_resources(
    client: _client.Client, *, patterns: Iterable[str], paths: Iterable[str]
) -> Iterator[tuple[str, _client.ApiPath, str]]:
    """Yield the name, path and kind of each wanted resource."""
    groups = client.request("GET", _client.ApiPath("apis")).get("groups") or []
    versions = {"": "v1"}
    for api_group in groups:
        versions[api_group["name"]] = api_group["preferredVersion"]["groupVersion"]
    for group, version in versions.items():
        prefix = _client.ApiPath.parse(_client.build_group_prefix(version))
        for entry in client.request("GET", prefix).get("resources") or []:
            can_be_written = "/" not in entry["name"] and {"list", "update"} <= set(entry["verbs"])
            if can_be_written and is_wanted(entry["name"], group, patterns=patterns, paths=paths):
                yield entry["name"], prefix / entry["name"], entry["kind"]


def rewrite_object(client: _client.Client, collection: str, kind: str, entry: dict[str, Any]) -> None:
    """Replace an object by itself, so that the API server stores it with the current key."""
    prefix, _slash, plural = collection.rpartition("/")
    resource = _client.Resource(prefix, plural, namespaced=bool(entry["metadata"].get("namespace")))
    path = resource.path(name=entry["metadata"]["name"], namespace=entry["metadata"].get("namespace", ""))
    # The items of a list have neither apiVersion nor kind.
    api_version = prefix.removeprefix("/apis/").removeprefix("/api/")
    body = {**entry, "apiVersion": api_version, "kind": kind}
    try:
        client.request("PUT", path, body=body)
    except _client.KubernetesError as error:
        if error.status not in IGNORED_STATUSES:
            raise


def main() -> None:
    spec = {
        **_client.API_OPTIONS,
        "resources": {"type": "list", "elements": "str", "required": True},
        "paths": {"type": "list", "elements": "str", "default": []},
    }
    module = _module.HostModule(argument_spec=spec, supports_check_mode=True)
    counts: dict[str, int] = {}
    try:
        client = _client.build_module_client(module.params)
        for name, path, kind in find_resources(
            client, patterns=module.params["resources"], paths=module.params["paths"]
        ):
            for entry in _client.iterate_objects(client, path, size=_client.SMALL_PAGE_SIZE):
                if not module.check_mode:
                    rewrite_object(client, path, kind, entry)
                counts[name] = counts.get(name, 0) + 1
    except _client.KubernetesError as error:
        module.fail_json(msg=f"Encrypting the stored objects stopped after {sum(counts.values())}: {error}. Run again.")
    module.exit_json(changed=bool(counts), objects=counts)


if __name__ == "__main__":
    main()
