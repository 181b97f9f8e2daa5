#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: certificates
short_description: Internal. Issue certificates for a host, with private keys that never leave it
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The host generates each key with openssl, and the key stays there. The control node signs the names that the task gives. It ignores the
    names in a signing request.
  - An external signer gets the signing request only if that has exactly the names of the task, and no other extension.
  - A certificate is renewed if it expires soon, if it is valid for longer than wanted, if it cannot be read, or if its key is missing or does not
    belong to it. It is also renewed if its subject, names, usages, issuer or type of key differ from the task.
  - A renewal keeps the key, so only one file is replaced. A new key is generated if the old one is missing, damaged, of another type or does
    not belong to the certificate.
  - A new key is also generated if the certificate was for another name, such as on a cloned host. The old key stays in use until the new
    certificate is installed.
  - The module also writes CA bundles.
  - If the fact C(host_observation) shows that there are no changes, the host is not contacted.
  - M(quorate.kubernetes.authorities) creates the authorities.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  certificates:
    description:
      - Certificates that the host should have.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Absolute path of the certificate. It identifies the certificate.
          - The mode is 0644.
        type: path
        required: true
      key:
        description:
          - Absolute path of the key. The mode is 0600.
          - By default O(certificates[].path) with the extension C(.key).
        type: path
      name:
        description:
          - Name of the certificate for reports.
        type: str
      authority:
        description:
          - Authority that signs it.
        type: str
        choices: [kubernetes, etcd, front_proxy]
        required: true
      common_name:
        description:
          - Common name of the subject. Kubernetes and etcd use it as the user name.
        type: str
        required: true
      organizations:
        description:
          - Organizations of the subject. Kubernetes uses them as the groups of the user.
        type: list
        elements: str
        default: []
      dns:
        description:
          - DNS names that the certificate is valid for. IP addresses in this list are added as addresses.
        type: list
        elements: str
        default: []
      addresses:
        description:
          - IP addresses that the certificate is valid for.
        type: list
        elements: str
        default: []
      usages:
        description:
          - Extended key usages, V(server), V(client) or both.
        type: list
        elements: str
        choices: [server, client]
        required: true
      owner:
        description:
          - User that owns certificate and key. If it does not exist, it is created as a system user.
        type: str
        default: root
      group:
        description:
          - Group that owns them.
          - By default the group with the name of O(certificates[].owner).
        type: str
      days:
        description:
          - Validity in days. It never exceeds that of the CA.
          - With V(0) the certificate lasts as long as the CA, or a year if that has an external signer.
        type: int
        default: 365
      key_type:
        description:
          - Algorithm and size of the key.
        type: str
        choices: [ecdsa-p256, ecdsa-p384, rsa-2048, rsa-3072, rsa-4096]
        default: ecdsa-p256
      rekey:
        description:
          - Whether the key is a new one. Set by the action plugin.
        type: bool
        default: false
      content:
        description:
          - The signed certificate. Set by the action plugin.
        type: str
      public_key:
        description:
          - SHA-256 of its public key. Set by the action plugin.
        type: str
  trust:
    description:
      - CA bundles that the host should have.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Absolute path of the bundle.
        type: path
        required: true
      authorities:
        description:
          - Authorities in the bundle.
        type: list
        elements: str
        choices: [kubernetes, etcd, front_proxy]
        required: true
      chain:
        description:
          - Whether to include the certificates above the trusted ones, up to the root. Programs that use OpenSSL need them to verify servers if
            an authority is an intermediate.
          - Do not use such a bundle to verify clients. It would accept every certificate below that root.
        type: bool
        default: false
      owner:
        description:
          - User that owns the bundle. If it does not exist, it is created as a system user.
        type: str
        default: root
      group:
        description:
          - Group that owns it.
          - By default the group with the name of O(trust[].owner).
        type: str
      mode:
        description:
          - Permission bits, four octal digits.
        type: str
        default: "0644"
      content:
        description:
          - Content of the bundle. Set by the action plugin.
        type: str
  pki_directory:
    description:
      - Directory of the CAs on the control node. It is not sent to the host.
      - Required in a task. Only the action plugin calls the module without it.
    type: path
  passphrase:
    description:
      - Passphrase of the CA keys. It is not sent to the host.
    type: str
    default: ""
  renew:
    description:
      - Certificates to renew now, by the first word of O(certificates[].name), or V(all).
    type: list
    elements: str
    default: []
  renew_only:
    description:
      - Whether to apply no other change. Certificates that expire soon, and those in O(renew), are renewed with the names that they have.
      - Missing certificates are not issued, and no bundle is written.
    type: bool
    default: false
  renew_before_days:
    description:
      - Renew a certificate this many days before it expires, but never before half of its validity has passed.
    type: int
    default: 1825
  restart:
    description:
      - Components that run with a banned certificate, and have to restart with the new one. Set by the action plugin.
    type: list
    elements: str
    default: []
  retired:
    description:
      - Paths of certificates and bundles that the host no longer uses. Paths that are also in O(certificates) or O(trust) are ignored.
      - The playbook C(status) and the metrics of the host then no longer report their expiry.
      - Their files stay on the host until M(quorate.kubernetes.host_reset) removes them. Nothing is retired with O(renew_only).
    type: list
    elements: path
    default: []
  state:
    description:
      - With V(present), the certificates and bundles are installed.
      - The other two are for the action plugin. With V(requested), the host generates missing keys and returns signing requests. With
        V(observed), it only reports what is installed.
    type: str
    choices: [present, requested, observed]
    default: present
notes:
  - The host needs openssl.
requirements:
  - cryptography >= 42 on the control node
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import dataclasses
from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._host import _files, _host
from ..module_utils._pki import _apply, _model, _observe

ARGUMENT_SPEC: dict[str, Any] = {
    "certificates": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "path": {"type": "path", "required": True},
            "key": {"type": "path", "no_log": False},
            "name": {"type": "str"},
            "authority": {"type": "str", "choices": list(_model.AUTHORITIES), "required": True},
            "common_name": {"type": "str", "required": True},
            "organizations": {"type": "list", "elements": "str", "default": []},
            "dns": {"type": "list", "elements": "str", "default": []},
            "addresses": {"type": "list", "elements": "str", "default": []},
            "usages": {"type": "list", "elements": "str", "choices": list(_model.USAGES), "required": True},
            "owner": {"type": "str", "default": "root"},
            "group": {"type": "str"},
            "days": {"type": "int", "default": 365},
            "key_type": {"type": "str", "choices": list(_model.KEY_TYPES), "default": _model.KEY_TYPES[0]},
            "rekey": {"type": "bool", "default": False},
            "content": {"type": "str"},
            "public_key": {"type": "str", "no_log": False},
        },
    },
    "trust": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "path": {"type": "path", "required": True},
            "authorities": {"type": "list", "elements": "str", "choices": list(_model.AUTHORITIES), "required": True},
            "chain": {"type": "bool", "default": False},
            "owner": {"type": "str", "default": "root"},
            "group": {"type": "str"},
            "mode": {"type": "str", "default": _model.CERTIFICATE_MODE},
            "content": {"type": "str"},
        },
    },
    "pki_directory": {"type": "path"},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "renew": {"type": "list", "elements": "str", "default": []},
    "renew_only": {"type": "bool", "default": False},
    "renew_before_days": {"type": "int", "default": _model.RENEW_BEFORE_DAYS},
    "restart": {"type": "list", "elements": "str", "default": []},
    "retired": {"type": "list", "elements": "path", "default": []},
    "state": {"type": "str", "choices": ["present", "requested", "observed"], "default": "present"},
}


@dataclasses.dataclass(frozen=True)
class CertificateEntry:
    """A certificate, and what the action plugin sent with it."""

    certificate: _model.Certificate
    rekey: bool
    content: Optional[str]
    public_key: Optional[str]


def _parse_entry(options: dict[str, Any]) -> CertificateEntry:
    definition = dict(options)
    rekey = definition.pop("rekey")
    content = definition.pop("content")
    public_key = definition.pop("public_key")
    return CertificateEntry(_model.parse_certificate(definition), rekey, content, public_key)


def _parse_bundle(options: dict[str, Any]) -> tuple[_model.TrustBundle, str]:
    """Return the definition of a CA bundle, and its content."""
    definition = dict(options)
    content = definition.pop("content") or ""
    return _model.parse_trust(definition), content


class CertificatesOnHost:
    """Certificates and bundles on this host.

    The action plugin has decided what to do, because only the control node can parse certificates.
    """

    def __init__(self, params: dict[str, Any]) -> None:
        self._entries = [_parse_entry(options) for options in params["certificates"]]
        self._trust = [_parse_bundle(options) for options in params["trust"]]
        self._retired = params.get("retired") or []
        self._restart = params.get("restart") or []

    def create_requests(self) -> dict[str, Any]:
        requests = {
            entry.certificate.path: dataclasses.asdict(_apply.create_request(entry.certificate, rekey=entry.rekey))
            for entry in self._entries
        }
        return {"changed": any(request["new_key"] for request in requests.values()), "requests": requests}

    def install(self) -> dict[str, Any]:
        installed: dict[str, tuple[_model.Certificate, str]] = {}
        try:
            for entry in self._entries:
                if entry.content is None or entry.public_key is None:
                    _apply.set_owner(entry.certificate)
                    continue
                _apply.install(entry.certificate, content=entry.content, new_key=entry.rekey)
                installed[entry.certificate.path] = (entry.certificate, entry.public_key)
            for trust, content in self._trust:
                _apply.write_trust(trust, content)
        finally:
            # Record the files that were installed, even if a later one failed.
            _apply.record_installed(installed, [trust.path for trust, _content in self._trust])
        if self._retired:
            _apply.retire(self._retired)
        for name in self._restart:
            # The unit may be gone. A later step waits until the components are ready.
            _host.run(["systemctl", "try-restart", "--no-block", f"{name}.service"], check=False)
        return {"changed": bool(self._entries or self._trust or self._retired)}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, _model.CertificateError):
        host = CertificatesOnHost(module.params)
        result: dict[str, Any] = {"changed": False}
        if module.params["state"] != "observed" and not module.check_mode:
            with _files.hold_lock("certificates"):
                result = host.create_requests() if module.params["state"] == "requested" else host.install()
        result["observation"] = _observe.observe()
    module.exit_json(**result)


if __name__ == "__main__":
    main()
