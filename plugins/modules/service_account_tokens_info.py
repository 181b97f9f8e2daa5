#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: service_account_tokens_info
short_description: Internal. Find out how long tokens of a former signing key are used
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - API servers must accept the former key for service account tokens until all its tokens have expired.
  - The module returns how long tokens are valid. This follows from the flags of the API servers, and from the tokens that pods ask for.
  - It also lists the Secrets of the type C(kubernetes.io/service-account-token) whose token another key signed. Such tokens never expire.
  - Tokens that somebody got with C(kubectl create token) are stored nowhere. Their validity is only limited by the flag
    C(service-account-max-token-expiration).
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  api_server_flags:
    description:
      - The flags of the API servers, by name without the leading C(--).
    type: dict
    default: {}
  key_id:
    description:
      - ID of the key that signs tokens now, as in the header of a token.
      - By default that of the key in O(pki_directory).
    type: str
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import base64
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ..module_utils import _duration, _go_flags, _module
from ..module_utils._kubernetes import _client, _tokens

MAX_EXPIRATION_FLAG = "service-account-max-token-expiration"
EXTEND_EXPIRATION_FLAG = "service-account-extend-token-expiration"
EXTENDED_SECONDS = 365 * 86400.0
"""Validity of the tokens of pods if the API server extends it."""


def list_requested_lifetimes(pods: Iterable[Mapping[str, Any]]) -> Iterator[float]:
    """Yield the validity of each token that pods ask for, in seconds."""
    for pod in pods:
        for volume in pod["spec"].get("volumes") or []:
            projected = volume.get("projected") or {}
            for source in projected.get("sources") or []:
                token = source.get("serviceAccountToken") or {}
                yield float(token.get("expirationSeconds") or 0)


def compute_max_lifetime(flags: Mapping[str, Any], pods: Iterable[Mapping[str, Any]]) -> float:
    """Return the longest validity of tokens, in seconds."""
    flags = _go_flags.normalize(flags)
    limit = _duration.parse_seconds(str(flags.get(MAX_EXPIRATION_FLAG) or ""))
    if not limit:
        limit = max(list_requested_lifetimes(pods), default=0.0)
    # Kubernetes extends the tokens of pods by default.
    extended = 0.0 if _go_flags.parse_bool(flags.get(EXTEND_EXPIRATION_FLAG)) is False else EXTENDED_SECONDS
    return max(limit, extended)


def find_outdated_secrets(secrets: Iterable[Mapping[str, Any]], current_key_id: str) -> list[str]:
    """Return the Secrets with a token that another key signed. Those without a token get one from the current key."""
    names = []
    for secret in secrets:
        data = secret.get("data") or {}
        token = base64.b64decode(data.get("token") or "").decode("ascii", "replace")
        if token and _tokens.read_key_id(token) != current_key_id:
            names.append(f"{secret['metadata']['namespace']}/{secret['metadata']['name']}")
    return sorted(names)


def main() -> None:
    spec = {
        **_client.API_OPTIONS,
        "api_server_flags": {"type": "dict", "default": {}},
        "key_id": {"type": "str", "no_log": False},
    }
    module = _module.HostModule(argument_spec=spec, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        client = _client.build_module_client(module.params)
        pods = _client.iterate_objects(client, _client.PODS.path())
        seconds = compute_max_lifetime(module.params["api_server_flags"], pods)
        query = _client.select_by_field("type", _tokens.SECRET_TYPE)
        secrets = _client.iterate_objects(client, _client.SECRETS.path(), query=query)
        outdated = find_outdated_secrets(secrets, module.params["key_id"])
    module.exit_json(changed=False, seconds=seconds, secrets=outdated)


if __name__ == "__main__":
    main()
