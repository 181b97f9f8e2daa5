# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates keys and signing requests on a host, and installs certificates and CA bundles.

A key is created on its host and never leaves it. A new key is stored as C(KEY.new) until its certificate is signed.
Then both are installed together. If only the certificate is renewed, the key file is not touched.
"""

from __future__ import annotations

import dataclasses
import hashlib
import os
from collections.abc import Collection, Mapping
from typing import Optional

from .._host import _files, _host, _http, _users
from . import _model, _observe

NEW_SUFFIX = ".new"

_REQUEST_COMMAND = ("openssl", "req", "-new", "-sha256", "-config", "/dev/stdin")
_KEY_END = "-----END PRIVATE KEY-----\n"


@dataclasses.dataclass(frozen=True)
class SigningRequest:
    """A certificate signing request, and whether it is for a new key, which is not installed yet."""

    pem: str
    new_key: bool


def create_request(certificate: _model.Certificate, *, rekey: bool) -> SigningRequest:
    """Create a signing request for the existing key.

    With C(rekey), or if the key is missing or damaged, create a new key.
    """
    _files.make_parent_directory(certificate.key)
    if not rekey:
        pem = _request_for_key(certificate)
        if pem is not None:
            return SigningRequest(pem, new_key=False)
    key, pem = _create_key_and_request(certificate)
    _files.write_file(certificate.key + NEW_SUFFIX, key.encode(), mode=_model.KEY_MODE)
    return SigningRequest(pem, new_key=True)


def _create_key_and_request(certificate: _model.Certificate) -> tuple[str, str]:
    """Create a key and a signing request in one process, because starting openssl takes most of the time."""
    algorithm, _dash, size = certificate.key_type.partition("-")
    if algorithm == "rsa":
        options = ["rsa", "-pkeyopt", f"rsa_keygen_bits:{size}"]
    else:
        curve = size.upper().replace("P", "P-")
        options = ["ec", "-pkeyopt", f"ec_paramgen_curve:{curve}"]
    command = [*_REQUEST_COMMAND, "-nodes", "-keyout", "-", "-newkey", *options]
    output = _host.run(command, stdin=_build_request_configuration(certificate)).out
    key, end, pem = output.partition(_KEY_END)
    return key + end, pem


def _request_for_key(certificate: _model.Certificate) -> Optional[str]:
    """Create a signing request for the existing key. Return None if the key is missing or damaged."""
    if not os.path.exists(certificate.key):
        return None
    # With an empty password openssl fails on an encrypted key, instead of prompting for the password.
    completed = _host.run(
        [*_REQUEST_COMMAND, "-key", certificate.key, "-passin", "pass:"],
        stdin=_build_request_configuration(certificate),
        check=False,
    )
    return completed.out if completed.code == 0 else None


def _build_request_configuration(certificate: _model.Certificate) -> bytes:
    """Return the configuration of openssl for a request with the names of a certificate.

    An external signer may copy these names. The control node does not trust them: it compares them with its own.
    """
    subject = [f"{index}.O = {_escape(name)}" for index, name in enumerate(certificate.organizations)]
    subject.append(f"CN = {_escape(certificate.common_name)}")
    names = [f"DNS.{index} = {name}" for index, name in enumerate(certificate.dns)]
    names += [f"IP.{index} = {address}" for index, address in enumerate(certificate.addresses)]
    lines = ["[req]", "prompt = no", "distinguished_name = subject"]
    if names:
        lines += ["req_extensions = extensions", "[extensions]", "subjectAltName = @names", "[names]", *names]
    return "\n".join([*lines, "[subject]", *subject, ""]).encode()


def _escape(value: str) -> str:
    """Quote a value for the configuration of openssl, where # and $ have a meaning."""
    return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'


# --- installation -----------------------------------------------------------------------------------------------------


def install(certificate: _model.Certificate, *, content: str, new_key: bool) -> None:
    """Install a signed certificate, together with its key if that is new."""
    signed_key = certificate.key + NEW_SUFFIX if new_key else certificate.key
    new_path = certificate.path + NEW_SUFFIX
    _create_owner(certificate.owner)
    _files.make_parent_directory(certificate.path)
    attributes = {"owner": certificate.owner, "group": certificate.group}
    _files.write_file(new_path, content.encode(), mode=_model.CERTIFICATE_MODE, **attributes)
    # Loading fails if certificate and key do not match, for example because a concurrent run created another key.
    _http.create_tls_context(certificate=new_path, key=signed_key)
    if new_key:
        _files.set_attributes(signed_key, mode=_model.KEY_MODE, **attributes)
        # Do nothing between the two renames: a server that reloads now would read a new key with an old certificate.
        _files.rename_file(signed_key, certificate.key)
    else:
        set_owner(certificate)
    _files.rename_file(new_path, certificate.path)
    for directory in sorted({os.path.dirname(certificate.key), os.path.dirname(certificate.path)}):
        _files.sync_directory(directory)


def set_owner(certificate: _model.Certificate) -> None:
    """Set owner and mode of a certificate and its key."""
    _create_owner(certificate.owner)
    for path, mode in ((certificate.path, _model.CERTIFICATE_MODE), (certificate.key, _model.KEY_MODE)):
        if os.path.exists(path):
            _files.set_attributes(path, mode=mode, owner=certificate.owner, group=certificate.group)


def write_trust(trust: _model.TrustBundle, content: str) -> None:
    """Write a CA bundle."""
    _create_owner(trust.owner)
    _files.make_parent_directory(trust.path)
    _files.write_file(trust.path, content.encode(), mode=trust.mode, owner=trust.owner, group=trust.group)


def record_installed(installed: Mapping[str, tuple[_model.Certificate, str]], trust: list[str]) -> None:
    """Add installed certificates, each with the digest of its public key, and bundles to the record."""
    record = _observe.read_record()
    for path, (certificate, public_key) in installed.items():
        record["certificates"][path] = {
            "key": certificate.key,
            "key_digest": hashlib.sha256(_files.read_file(certificate.key) or b"").hexdigest(),
            "public_key": public_key,
            "authority": certificate.authority,
        }
    record["trust"] = sorted({*record["trust"], *trust})
    key_paths = [entry["key"] for entry in record["certificates"].values()]
    in_use = {*record["certificates"], *key_paths, *record["trust"]}
    record["retired"] = [path for path in record["retired"] if path not in in_use]
    _files.write_json(_observe.RECORD, record)


def retire(paths: Collection[str]) -> None:
    """Record that certificates and bundles are no longer in use.

    Their files stay, because a program may read them until its restart.
    """
    record = _observe.read_record()
    files = [path for path in record["trust"] if path in paths]
    for path in paths:
        entry = record["certificates"].pop(path, None)
        if entry:
            files += [path, entry["key"]]
    record["trust"] = [path for path in record["trust"] if path not in paths]
    record["retired"] = sorted({*record["retired"], *files})
    _files.write_json(_observe.RECORD, record)


def _create_owner(name: str) -> None:
    """Create the owner of a key. Keys are installed before the component that usually creates this user."""
    if not name.isdigit():
        _users.make_system_user(name)
