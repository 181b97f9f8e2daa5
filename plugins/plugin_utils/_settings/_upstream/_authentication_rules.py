# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the API server demands of the JWT authenticators in its authentication file."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .._model import ProblemTexts

ISSUER_URL = re.compile(r"(?i)https://[^/@?#]*(/[^?#]*)?[?#]?")


def find_problems(config: Mapping[str, Any], *, place: str) -> ProblemTexts:
    """Yield why the API server does not start with a file. Values of the wrong type are left to the schema."""
    authenticators = config.get("jwt")
    urls = []
    for index, authenticator in enumerate(authenticators if isinstance(authenticators, list) else ()):
        if not isinstance(authenticator, Mapping):
            continue
        issuer = _get_mapping(authenticator, "issuer")
        issuer_place = f"{place}.jwt[{index}].issuer"
        if issuer.get("url") and issuer["url"] in urls:
            yield f"{issuer_place} repeats the url of another one", "Make one entry of them, with several audiences"
        urls.append(issuer.get("url"))
        yield from _check_issuer(issuer, place=issuer_place)
        mappings = _get_mapping(authenticator, "claimMappings")
        yield from _check_claim_mappings(mappings, place=f"{place}.jwt[{index}].claimMappings")


def _get_mapping(parent: Mapping[str, Any], key: str) -> Mapping[str, Any]:
    value = parent.get(key)
    return value if isinstance(value, Mapping) else {}


def _check_issuer(issuer: Mapping[str, Any], *, place: str) -> ProblemTexts:
    if not ISSUER_URL.fullmatch(str(issuer.get("url"))):
        yield f"{place}.url is not an HTTPS URL without a login and a query", "Write it like https://login.example.com"
    if issuer.get("discoveryURL") and str(issuer["discoveryURL"]).rstrip("/") == str(issuer.get("url")).rstrip("/"):
        yield f"{place}.discoveryURL is the same as its url", "Remove discoveryURL"
    authority = issuer.get("certificateAuthority")
    if authority and "-----BEGIN CERTIFICATE-----" not in str(authority):
        yield (
            f"{place}.certificateAuthority is not a certificate in PEM",
            "Write the text of the certificate, for example with lookup('ansible.builtin.file', PATH)",
        )
    audiences = issuer.get("audiences")
    if not audiences:
        yield f"{place} has no audiences", "Add the client ID: audiences: [kubernetes]"
    elif isinstance(audiences, list) and len(audiences) > 1 and not issuer.get("audienceMatchPolicy"):
        yield f"{place} has several audiences, but no audienceMatchPolicy", "Add audienceMatchPolicy: MatchAny"


def _check_claim_mappings(mappings: Mapping[str, Any], *, place: str) -> ProblemTexts:
    username = _get_mapping(mappings, "username")
    if not username.get("claim") and not username.get("expression"):
        yield f"{place} has no username", 'Add one, such as username: {claim: email, prefix: ""}'
    for name in ("username", "groups", "uid"):
        mapping = _get_mapping(mappings, name)
        has_prefix = mapping.get("prefix") is not None
        if mapping.get("claim") and mapping.get("expression"):
            yield f"{place}.{name} has both a claim and an expression", "Keep one of them"
        elif mapping.get("claim") and not has_prefix and name != "uid":
            yield f"{place}.{name} has a claim, but no prefix", 'Add one, such as prefix: "oidc:". For none, write ""'
        elif mapping.get("expression") and has_prefix:
            yield f"{place}.{name} has a prefix beside its expression", "Let the expression add the prefix"
