# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether the CAs, the service account signing key and the encryption keys can be imported."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
    PKI,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Differ,
    Finding,
    Host,
    Refuse,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _x509


def names(certificate: str) -> set[str]:
    """The DNS names and addresses of a certificate."""
    content = _x509.read_content(certificate, ())
    if content is None:
        raise _x509.X509Error("a certificate cannot be read")
    return {*content.dns, *content.addresses}


def holder(cluster: Cluster) -> Host:
    """The master from which the private keys are imported."""
    return min(cluster.masters, key=lambda host: len(host.answer["missing_keys"]))


def secretbox_keys(config: Mapping[str, Any] | None) -> list[dict[str, str]]:
    """The keys of an EncryptionConfiguration. The first one encrypts."""
    return next(filter(None, map(_keys_of, (config or {}).get("resources", ()))), [])


def _keys_of(entry: Mapping[str, Any]) -> list[dict[str, str]]:
    return [key for provider in entry["providers"] for key in _values.at(provider, "secretbox", "keys") or ()]


def authorities(cluster: Cluster) -> Iterator[Finding]:
    for name in holder(cluster).answer["missing_keys"]:
        yield Refuse(f"{PKI}/{show_name(name)} is missing, as with an external CA", "Put all keys on one master. adopt_finish removes them")
    for name in (*(f"{one}.crt" for one in _survey_model.AUTHORITIES.values()), _survey_model.TOKEN_PUBLIC_KEY):
        text, *others = {host.answer["public"][name] for host in cluster.masters}
        if others:
            yield Refuse(f"The masters differ in {PKI}/{name}", "Finish the rotation of this key first")
        elif text.count("-----BEGIN") != 1:
            yield Refuse(
                f"{PKI}/{name} does not have exactly one certificate or key", "Finish its rotation first. A chain cannot be imported"
            )
        elif name.endswith(".crt") and not all(_x509.issued(one, one) for one in _x509.read_bundle(text)):
            yield Refuse(f"{PKI}/{name} is an intermediate CA", "Only root CAs can be imported")


def encryption(cluster: Cluster) -> Iterator[Finding]:
    config, *others = (host.file(API_SERVER, _survey_model.ENCRYPTION) or {} for host in cluster.masters)
    entries, keys = config.get("resources", ()), secretbox_keys(config)
    if any(other != config for other in others):
        yield Refuse("The masters differ in their EncryptionConfiguration", "Give all of them the same file")
    for kind in sorted({kind for entry in entries for provider in entry["providers"] for kind in provider} - {"secretbox", "identity"}):
        yield Refuse(
            f"The cluster has the encryption provider {show(kind)}", "Encrypt all objects again with secretbox, and remove the provider"
        )
    encrypted = [name for entry in entries if "secretbox" in entry["providers"][0] for name in entry["resources"]]
    has_exceptions = "*" in "".join(encrypted) and any("identity" in entry["providers"][0] for entry in entries)
    if has_exceptions or any(_keys_of(entry) not in ([], keys) for entry in entries):
        yield Refuse(
            "Resources have different encryption keys, or are exempt from a wildcard", "Use one entry in the EncryptionConfiguration"
        )
    if len(keys) > 1:
        yield Differ("Several encryption keys count as an unfinished rotation. After adopt_finish, rotate_keys drops all but the first.")
    yield Carry("masters_encryption", bool(encrypted))
    if encrypted:
        yield Carry("masters_encrypted_resources", encrypted)
