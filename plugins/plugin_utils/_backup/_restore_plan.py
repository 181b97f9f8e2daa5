# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what becomes of each value of a snapshot, so that it fits the current keys of the cluster.

The control node applies this to a copy of the snapshot, before anything stops. So no master gets a former key, no API server ever serves a
dropped CA or token, and the data in etcd is readable wherever a restore is interrupted. No webhook of the snapshot can refuse a change either.
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import json
import re
from collections.abc import Collection, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _tokens
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model as _pools
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _encryption, _objects, _snapshot

_SECRETS = f"/registry/secrets/{_pools.NAMESPACE}/"
_BOOTSTRAP_TOKEN = f"{_SECRETS}bootstrap-token-"
_POOL_DEFINITION = _SECRETS + _pools.secret_name("")
_POOL_SETTINGS = f"/registry/configmaps/{_pools.NAMESPACE}/{_pools.APPROVER_OBJECT}"
_SERVICE_CIDR, _NODES = "/registry/servicecidrs/kubernetes", "/registry/minions/"
_ROOT_CA = "/registry/configmaps/kube-system/kube-root-ca.crt"
_PUBLISHES_CAS = re.compile(
    r"/registry/configmaps/([^/]+/kube-root-ca\.crt|kube-system/(extension-apiserver-authentication|quorate-kubelet-ca))"
    r"|/registry/clustertrustbundles/kubernetes\.io:kube-apiserver-serving:.*"
)
"""Objects that the control plane or the run creates again if they are missing. API servers never remove a CA from theirs."""


@dataclasses.dataclass(frozen=True)
class Current:
    """What the cluster uses and trusts after the restore.

    Attributes:
        key: encrypts. None if pki has none yet, or if the API servers have an encryption configuration of the user.
        resources: those that the API servers encrypt, as in C(masters_encrypted_resources).
        certificates: of the trusted CAs, as L(_objects.certificates) returns them.
        signing_keys: the IDs of the keys that verify tokens of service accounts. None if the user configures these keys.
        pool_tokens: the token of each pool.
    """

    key: _encryption.Key | None
    resources: Collection[str]
    certificates: frozenset[bytes]
    signing_keys: Collection[str] | None
    pool_tokens: Mapping[str, str] = dataclasses.field(repr=False)

    def encrypts(self, resource: str) -> bool:
        """Whether a resource is surely encrypted. A path does not show the group of a built-in resource, so wildcards count only for Secrets."""
        names = ["secrets" if name in ("*.", "*.*") else name for name in self.resources]
        return any(
            resource in (plural, f"{group}/{plural}") for plural, _dot, group in (name.partition(".") for name in names)
        )


class Plan:
    """Decides on one value after the other, and remembers what it has found.

    Args:
        current: what the values have to fit.
        keys: decrypt the values, by name. None leaves encrypted values as they are.

    Attributes:
        encrypted: the number of values that get the current key.
        outdated: the values that are left out, because they have a CA or token that was dropped.
        renewed: Secrets that lose a token which a dropped key has signed. The controller manager gives them a new one.
        unreadable: the values that are left out because no key decrypts them, by the name of their key.
        root_bundle: the CAs of Kubernetes at the time of the snapshot, as PEM.
        token_versions: those of the pools at that time.
        service_networks: those that the API servers had.
        node_subnets: the pod subnets of all Nodes.
    """

    def __init__(self, current: Current, keys: Mapping[str, _encryption.Key] | None) -> None:
        self._current = current
        self._keys = keys
        self.encrypted = 0
        self.outdated: list[str] = []
        self.renewed: list[str] = []
        self.unreadable: dict[str, list[str]] = collections.defaultdict(list)
        self.root_bundle = b""
        self.token_versions: dict[str, int] = {}
        self.service_networks: list[_objects.Network] = []
        self.node_subnets: list[_objects.Network] = []

    @property
    def changes(self) -> bool:
        return bool(self.encrypted or self.outdated or self.renewed or self.unreadable)

    def content(self, value: _snapshot.Value) -> bytes | None:
        """What to restore in place of a value. None leaves it out."""
        found = _encryption.encrypted_by(value.content)
        if not value.resource or (found and self._keys is None):
            return value.content
        if not found:
            return self._stored(value, value.content, former=None)
        key = (self._keys or {}).get(found[1])
        plain = _encryption.decrypt(value.content, key) if key else None
        if plain is None:
            self.unreadable[found[1]].append(value.path)
            return None
        return self._stored(value, plain, former=key)

    def _stored(self, value: _snapshot.Value, plain: bytes, *, former: _encryption.Key | None) -> bytes | None:
        self._note(value.path, plain)
        if self._is_outdated(value.path, plain):
            self.outdated.append(value.path)
            return None
        is_renewed = value.resource == "secrets" and self._has_dead_token(plain)
        if is_renewed:
            self.renewed.append(value.path)
            plain = _objects.without(plain, "token")
        key = (self._current.key or former) if former or self._current.encrypts(value.resource) else None
        self.encrypted += key != former
        if key == former and not is_renewed:
            return value.content
        return _encryption.encrypt(plain, key) if key else plain

    def _note(self, path: str, plain: bytes) -> None:
        if path == _ROOT_CA:
            self.root_bundle = _objects.data(plain).get("ca.crt", b"")
        if path == _SERVICE_CIDR:
            self.service_networks = _objects.networks(plain, _objects.SERVICE_CIDRS)
        if path.startswith(_NODES):
            self.node_subnets += _objects.networks(plain, _objects.POD_CIDRS)
        if path == _POOL_SETTINGS:
            with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):  # somebody has edited it
                pools = json.loads(_objects.data(plain)["settings.json"])["pools"]
                self.token_versions = {name: int(pool["token_version"]) for name, pool in pools.items()}

    def _is_outdated(self, path: str, plain: bytes) -> bool:
        tokens = self._current.pool_tokens
        if path.startswith(_BOOTSTRAP_TOKEN):
            data = {name: value.decode(errors="replace") for name, value in _objects.data(plain).items()}
            is_of_pool = data.get("auth-extra-groups", "").startswith(_pools.token_group(""))
            return is_of_pool and f"{data.get('token-id')}.{data.get('token-secret')}" not in tokens.values()
        is_definition = path.startswith(_POOL_DEFINITION) and "definition.json" in _objects.data(plain)
        if is_definition and path.removeprefix(_POOL_DEFINITION) not in tokens:
            return True
        return (
            bool(is_definition or _PUBLISHES_CAS.fullmatch(path))
            and not _objects.certificates(plain) <= self._current.certificates
        )

    def _has_dead_token(self, secret: bytes) -> bool:
        if (
            self._current.signing_keys is None
            or _objects.type_of(secret) != _tokens.SECRET_TYPE
            or _objects.is_immutable(secret)
        ):
            return False
        signer = _tokens.key_id(_objects.data(secret).get("token", b"").decode(errors="replace"))
        return bool(signer) and signer not in self._current.signing_keys
