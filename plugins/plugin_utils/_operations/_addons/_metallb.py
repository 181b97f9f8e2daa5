# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes MetalLB's CustomResourceDefinitions work without its webhook."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping
from typing import Any

BGP_PEERS = "bgppeers.metallb.io"


def drop_conversion_webhook(definitions: Iterable[Mapping[str, Any]], objects: Iterable[Mapping[str, Any]]) -> None:
    """Let the API server convert BGPPeers itself, unless a template of the user has the Service of the webhook.

    The deprecated version must still be served, because MetalLB looks it up when it starts. Its fields are a subset
    of the stored version. It gets that schema, so that a client of the deprecated version drops no field.
    """
    services = {manifest["metadata"]["name"] for manifest in objects if manifest["kind"] == "Service"}
    for definition in definitions:
        spec = definition["spec"]
        webhook = spec.get("conversion", {}).get("webhook")
        if definition["metadata"]["name"] != BGP_PEERS or not webhook:
            continue
        if webhook["clientConfig"]["service"]["name"] in services:
            continue
        spec["conversion"] = {"strategy": "None"}
        stored = next(version for version in spec["versions"] if version["storage"])
        for version in spec["versions"]:
            version["schema"] = copy.deepcopy(stored["schema"])
