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
from collections.abc import Iterable, Mapping
from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._etcd import _client, _model

KUBERNETES_PREFIX = "/registry/"
PAGE_SIZE = 500
PAGE_SECONDS = 60.0
ENCRYPTION_PREFIX = re.compile(rb"k8s:enc:[a-z0-9]+:v\d+:([^:]+):")
RESOURCE_PATH = re.compile(r"/registry/(services/[^/]+|[^/]*\.[^/]*/[^/]+|[^/]+)")
"""The path of a resource. That of a custom resource starts with its group, which has a dot."""

Counts = Counter[tuple[str, str]]
"""Number of values for each path and key. The key is empty without encryption."""


def count_values(entries: Iterable[Mapping[str, Any]]) -> tuple[Counts, Optional[str]]:
    """Count the values of a page. Also return its last name, or None if no value of Kubernetes follows."""
    counts: Counts = Counter()
    name = None
    for entry in entries:
        name = base64.b64decode(entry["key"]).decode("utf-8", "surrogateescape")
        resource = RESOURCE_PATH.match(name)
        if not resource:
            return counts, None
        value = base64.b64decode(entry.get("value", ""))
        encryption = ENCRYPTION_PREFIX.match(value)
        key_name = encryption[1].decode() if encryption else ""
        counts[resource[1], key_name] += 1
    return counts, name


def read_page(client: _client.EtcdClient, endpoint: str, start: str) -> tuple[Counts, Optional[str]]:
    """Count the values of one page. Also return where the next page starts, or None after the last page."""
    arguments = ["get", start, "--from-key", f"--limit={PAGE_SIZE}"]
    output = client.run_etcdctl(arguments, endpoints=[endpoint], timeout=PAGE_SECONDS)
    entries = json.loads(output).get("kvs") or []
    counts, last_name = count_values(entries)
    if last_name is None or len(entries) != PAGE_SIZE:
        return counts, None
    # A space sorts before all characters of a name, so the next page starts right after the last name.
    return counts, f"{last_name} "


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
    totals: Counts = Counter()
    start: Optional[str] = KUBERNETES_PREFIX
    with module.failing_on(_model.EtcdError, ValueError, prefix="Reading the values of Kubernetes from etcd failed"):
        client = _client.EtcdClient(_client.EtcdConnection.from_params(module.params))
        endpoint = client.find_quorum_endpoint()
        while start:
            counts, start = read_page(client, endpoint, start)
            totals += counts
    module.exit_json(changed=False, **summarize(totals))


if __name__ == "__main__":
    main()
