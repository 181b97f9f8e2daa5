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

from ....module_utils._artifacts._download import BLOCK_SIZE, is_image
from ....module_utils._version import Image

_SERVERS = {"docker.io": "registry-1.docker.io"}
_DOCKER_OFFICIAL_PREFIX = "docker.io/library/"
"""Docker builds its official images again under the same tag, so a known one is asked for by its digest."""


def build_manifest_url(image: Image, version: str) -> str:
    repository, _colon, tag = image.tagged.format(version=version).rpartition(":")
    registry, name = repository.split("/", 1)
    reference = image.digests.get(version, tag) if repository.startswith(_DOCKER_OFFICIAL_PREFIX) else tag
    return f"https://{_SERVERS.get(registry, registry)}/v2/{name}/manifests/{reference}"


def open_with_token(open_url: Callable[..., Any], url: str, **options: Any) -> Any:
    """Send one request. Docker Hub wants a token even for a public image, and gives one to anybody."""
    try:
        return open_url(url, **options)
    except urllib.error.HTTPError as error:
        if error.code != 401 or not is_image(url):
            raise
        token_url = _parse_challenge(error.headers.get("WWW-Authenticate", ""))
        if not token_url:
            raise
        error.close()

    # The registry has chosen this server, so it gets no login.
    options["use_netrc"] = False
    token_options = {**options, "method": "GET", "headers": {}}
    with open_url(token_url, **token_options) as response:
        try:
            token = json.loads(response.read(BLOCK_SIZE))["token"]
        except (LookupError, TypeError, ValueError) as error:
            raise ValueError(f"{token_url} has given no token") from error
    options["headers"] = {**options["headers"], "Authorization": f"Bearer {token}"}
    return open_url(url, **options)


def _parse_challenge(challenge: str) -> str:
    """Return the URL of the token that the header WWW-Authenticate asks for. Empty unless it has one with HTTPS."""
    if not challenge.startswith("Bearer "):
        return ""
    fields = dict(re.findall(r'\b(realm|service|scope)="([^"]*)"', challenge))
    realm = fields.pop("realm", "")
    if not realm.startswith("https://"):
        return ""
    return f"{realm}?{urllib.parse.urlencode(fields)}"
