#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_encryption_info
short_description: Internal. Find out which keys encrypt the values that Kubernetes stores in etcd
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads all values of Kubernetes from etcd, in pages, and counts them by the name of their key. No value leaves the host.
  - Also returns which resources have encrypted values.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._etcd
  - quorate.kubernetes._internal
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import base64
import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..module_utils import _module
from ..module_utils._etcd import _client, _model

KUBERNETES_PREFIX = "/registry"
LARGE_RESOURCES = ("apiextensions.k8s.io", "configmaps", "secrets")
"""Each of their values may have a megabyte. A page is in the memory of etcd, of etcdctl and of this module."""
PAGE_SIZE = 500
SMALL_PAGE_SIZE = 20
PAGE_SECONDS = 60.0
ENCRYPTION_PREFIX = re.compile(rb"k8s:enc:[a-z0-9]+:v\d+:([^:]+):")
RESOURCE_PATH = re.compile(r"/registry/(services/[^/]+|[^/]*\.[^/]*/[^/]+|[^/]+)")
"""The path of a resource. That of a custom resource starts with its group, which has a dot."""

Entry = Mapping[str, Any]
Counts = Counter[tuple[str, str]]
"""Number of values for each path and key. The key is empty without encryption."""


def list_ranges() -> Iterator[tuple[str, str, int]]:
    """Yield the start, the end and the page size of ranges that together have all values of Kubernetes."""
    start = f"{KUBERNETES_PREFIX}/"
    # In the order of names, 0 follows the slash.
    for resource in sorted(LARGE_RESOURCES):
        path = f"{KUBERNETES_PREFIX}/{resource}"
        yield start, f"{path}/", PAGE_SIZE
        yield f"{path}/", f"{path}0", SMALL_PAGE_SIZE
        start = f"{path}0"
    yield start, f"{KUBERNETES_PREFIX}0", PAGE_SIZE


def read_entries(client: _client.EtcdClient) -> Iterator[Entry]:
    """Yield all values of Kubernetes with their names. Only one page is in memory."""
    endpoint = client.find_quorum_endpoint()
    for start, end, size in list_ranges():
        page_start = start
        while True:
            arguments = ["get", page_start, end, f"--limit={size}"]
            output = client.run_etcdctl(arguments, endpoints=[endpoint], timeout=PAGE_SECONDS)
            entries = json.loads(output).get("kvs") or []
            yield from entries
            if len(entries) < size:
                break
            # A space sorts before all characters of a name, so the next page starts right after the last name.
            page_start = f"{decode_name(entries[-1])} "


def decode_name(entry: Entry) -> str:
    return base64.b64decode(entry["key"]).decode("utf-8", "surrogateescape")


def count_values(entries: Iterable[Entry]) -> Counts:
    counts: Counts = Counter()
    for entry in entries:
        resource = RESOURCE_PATH.match(decode_name(entry))
        encryption = ENCRYPTION_PREFIX.match(base64.b64decode(entry.get("value", "")))
        key_name = encryption[1].decode() if encryption else ""
        counts[resource[1] if resource else "", key_name] += 1
    return counts


def summarize(counts: Counts) -> dict[str, Any]:
    """Build the result of the module."""
    values_by_key: Counter[str] = Counter()
    encrypted_paths = set()
    unencrypted = 0
    for (path, key_name), number in counts.items():
        if key_name:
            values_by_key[key_name] += number
            encrypted_paths.add(path)
        else:
            unencrypted += number
    return {"keys": dict(values_by_key), "unencrypted": unencrypted, "paths": sorted(encrypted_paths)}


def main() -> None:
    module = _module.HostModule(argument_spec=_client.ETCD_ARGUMENTS, supports_check_mode=True)
    with module.failing_on(_model.EtcdError, ValueError, prefix="Reading the values of Kubernetes from etcd failed"):
        client = _client.EtcdClient(_client.EtcdConnection.from_params(module.params))
        counts = count_values(read_entries(client))
    module.exit_json(changed=False, **summarize(counts))


if __name__ == "__main__":
    main()
