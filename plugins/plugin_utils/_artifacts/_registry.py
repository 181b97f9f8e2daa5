# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: how the control node asks a public registry for a manifest."""

from __future__ import annotations

import json
import re
import urllib.error
import urllib.parse
from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._download import BLOCK, is_image
from ansible_collections.quorate.kubernetes.plugins.module_utils._version import Image

_SERVERS = {"docker.io": "registry-1.docker.io"}
_REBUILT = "docker.io/library/"
"""Docker builds its official images again under the same tag, so a known one is asked for by its digest."""


def manifest_url(image: Image, version: str) -> str:
    repository, _colon, tag = image.tagged.format(version=version).rpartition(":")
    registry, name = repository.split("/", 1)
    reference = image.digests.get(version, tag) if repository.startswith(_REBUILT) else tag
    return f"https://{_SERVERS.get(registry, registry)}/v2/{name}/manifests/{reference}"


def open_with_token(open_url: Callable[..., Any], url: str, **options: Any) -> Any:
    """Send one request. Docker Hub wants a token even for a public image, and gives one to anybody."""
    try:
        return open_url(url, **options)
    except urllib.error.HTTPError as error:
        address = _token_url(error.headers.get("WWW-Authenticate", "")) if error.code == 401 and is_image(url) else ""
        if not address:
            raise
        error.close()
    # The registry has chosen this server, so it gets no login.
    options["use_netrc"] = False
    with open_url(address, **{**options, "method": "GET", "headers": {}}) as answer:
        try:
            token = json.loads(answer.read(BLOCK))["token"]
        except (LookupError, TypeError, ValueError) as error:
            raise ValueError(f"{address} has given no token") from error
    return open_url(url, **{**options, "headers": {**options["headers"], "Authorization": f"Bearer {token}"}})


def _token_url(challenge: str) -> str:
    """Empty unless the header WWW-Authenticate asks for a token from a server with HTTPS."""
    fields = (
        dict(re.findall(r'\b(realm|service|scope)="([^"]*)"', challenge)) if challenge.startswith("Bearer ") else {}
    )
    realm = fields.pop("realm", "")
    return f"{realm}?{urllib.parse.urlencode(fields)}" if realm.startswith("https://") else ""
