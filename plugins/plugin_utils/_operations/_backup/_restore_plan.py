# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: fits each value of a snapshot to the current CAs, keys and tokens of the cluster.

The control node applies this to a copy of the snapshot, before anything stops. So no master gets a former key, no API
server ever serves a dropped CA or token, and the data in etcd is readable wherever a restore is interrupted. No webhook
of the snapshot can refuse a change either.
"""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import json
import re
from collections.abc import Collection, Mapping

from ....module_utils._kubernetes import _tokens
from ....module_utils._pools import _model as _pools
from ....module_utils._version import Version
from . import _encryption, _objects, _snapshot

_SECRETS = f"/registry/secrets/{_pools.NAMESPACE}/"
_BOOTSTRAP_TOKEN = f"{_SECRETS}bootstrap-token-"
_POOL_DEFINITION = _SECRETS + _pools.get_secret_name("")
_POOL_SETTINGS = f"/registry/configmaps/{_pools.NAMESPACE}/{_pools.APPROVER_OBJECT}"
_SERVICE_CIDR = "/registry/servicecidrs/kubernetes"
_NODES = "/registry/minions/"

_ROOT_CA = "/registry/configmaps/kube-system/kube-root-ca.crt"
_CA_BUNDLES = re.compile(
    r"/registry/configmaps/([^/]+/kube-root-ca\.crt"
    r"|kube-system/(extension-apiserver-authentication|quorate-kubelet-ca))"
    r"|/registry/clustertrustbundles/kubernetes\.io:kube-apiserver-serving:.*"
)
"""Objects that the control plane or the run creates again if they are missing.

API servers never remove a CA from theirs.
"""


@dataclasses.dataclass(frozen=True)
class CurrentCredentials:
    """What the cluster uses and trusts after the restore.

    Attributes:
        key: the key that encrypts. None if pki has none yet, or if the API servers have an encryption configuration of
            the user.
        resources: those that the API servers encrypt, as in C(masters_encrypted_resources).
        certificates: the trusted CAs, as L(_objects.find_certificates) returns them.
        signing_keys: the IDs of the keys that verify tokens of service accounts. None if the user configures these
            keys.
        pool_tokens: the token of each pool.
    """

    key: _encryption.EncryptionKey | None
    resources: Collection[str]
    certificates: frozenset[bytes]
    signing_keys: Collection[str] | None
    pool_tokens: Mapping[str, str] = dataclasses.field(repr=False)

    def encrypts(self, resource: str) -> bool:
        """Return whether a resource is surely encrypted.

        A path does not show the group of a built-in resource, so wildcards count only for Secrets.
        """
        for pattern in self.resources:
            name = "secrets" if pattern in ("*.", "*.*") else pattern
            plural, _dot, group = name.partition(".")
            if resource in (plural, f"{group}/{plural}"):
                return True
        return False


class RestorePlan:
    """Transforms the values of a snapshot one after the other, and collects what it has changed and found.

    Args:
        current: what the values have to fit.
        keys: the keys that decrypt the values, by name. None leaves encrypted values as they are.
        preview: whether only the attributes are wanted. Nothing is encrypted then.

    Attributes:
        decrypted: the number of values that each key has decrypted, by its name.
        encrypted: the number of values that get the current key.
        outdated: the values that are left out, because they have a CA or token that was dropped.
        renewed: Secrets that lose a token which a dropped key has signed. The controller manager gives them a new one.
        unreadable: the values that are left out because no key decrypts them, by the name of their key.
        malformed: the Secrets that are left out because they are neither encrypted nor an object.
        root_bundle: the CAs of Kubernetes at the time of the snapshot, as PEM.
        token_versions: those of the pools at that time.
        service_networks: those that the API servers had.
        node_subnets: the pod subnets of all Nodes.
        kubelet_versions: the version of each Node that reports one.
    """

    def __init__(
        self,
        current: CurrentCredentials,
        keys: Mapping[str, _encryption.EncryptionKey] | None,
        *,
        preview: bool = False,
    ) -> None:
        self._current = current
        self._keys = keys
        self._preview = preview
        self.decrypted: collections.Counter[str] = collections.Counter()
        self.encrypted = 0
        self.outdated: list[str] = []
        self.renewed: list[str] = []
        self.unreadable: dict[str, list[str]] = collections.defaultdict(list)
        self.malformed: list[str] = []
        self.root_bundle = b""
        self.token_versions: dict[str, int] = {}
        self.service_networks: list[_objects.Network] = []
        self.node_subnets: list[_objects.Network] = []
        self.kubelet_versions: dict[str, Version] = {}

    @property
    def without_key(self) -> dict[str, list[str]]:
        """The unreadable values whose key has decrypted no other value either."""
        return {name: paths for name, paths in self.unreadable.items() if not self.decrypted[name]}

    def list_damaged(self, *, except_keys: Collection[str] = ()) -> list[str]:
        """List the values that are left out although no key is missing."""
        damaged = list(self.malformed)
        for name, paths in self.unreadable.items():
            if self.decrypted[name] and name not in except_keys:
                damaged += paths
        return sorted(damaged)

    def transform(self, value: _snapshot.StoredValue) -> bytes | None:
        """Return the content to restore in place of a value, or None to leave it out."""
        if not value.resource:
            return value.content
        encryption = _encryption.parse_prefix(value.content)
        if encryption is None:
            if value.resource == "secrets" and _objects.is_damaged_secret(value.content):
                self.malformed.append(value.path)
                return None
            return self._transform_plain(value, value.content, former_key=None)
        if self._keys is None:
            return value.content

        _provider, key_name = encryption
        key = self._keys.get(key_name)
        plain = _encryption.decrypt(value.content, key) if key else None
        if plain is None:
            self.unreadable[key_name].append(value.path)
            return None
        self.decrypted[key_name] += 1
        return self._transform_plain(value, plain, former_key=key)

    def _transform_plain(
        self, value: _snapshot.StoredValue, plain: bytes, *, former_key: _encryption.EncryptionKey | None
    ) -> bytes | None:
        self._collect_facts(value.path, plain)
        if self._is_outdated(value.path, plain):
            self.outdated.append(value.path)
            return None

        needs_new_token = value.resource == "secrets" and self._has_invalid_token(plain)
        if needs_new_token:
            self.renewed.append(value.path)
            plain = _objects.remove_data_entry(plain, "token")

        key = self._choose_key(value.resource, former_key)
        if key != former_key:
            self.encrypted += 1
        elif not needs_new_token:
            return value.content
        if self._preview:
            return value.content
        return _encryption.encrypt(plain, key) if key else plain

    def _choose_key(
        self, resource: str, former_key: _encryption.EncryptionKey | None
    ) -> _encryption.EncryptionKey | None:
        """Choose the key of a restored value. A value that was encrypted stays encrypted."""
        if former_key:
            return self._current.key or former_key
        if self._current.encrypts(resource):
            return self._current.key
        return None

    def _collect_facts(self, path: str, plain: bytes) -> None:
        """Remember what an object says about the cluster at the time of the snapshot."""
        if path == _ROOT_CA:
            self.root_bundle = _objects.parse_data(plain).get("ca.crt", b"")
        if path == _SERVICE_CIDR:
            self.service_networks = _objects.parse_networks(plain, _objects.SERVICE_CIDRS_FIELD)
        if path.startswith(_NODES):
            self.node_subnets += _objects.parse_networks(plain, _objects.POD_CIDRS_FIELD)
            if version := _objects.parse_kubelet_version(plain):
                self.kubelet_versions[path.removeprefix(_NODES)] = version
        if path == _POOL_SETTINGS:
            with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):  # somebody has edited it
                pools = json.loads(_objects.parse_data(plain)["settings.json"])["pools"]
                self.token_versions = {name: int(pool["token_version"]) for name, pool in pools.items()}

    def _is_outdated(self, path: str, plain: bytes) -> bool:
        """Return whether an object has a CA, a token or a pool that the cluster has dropped."""
        if path.startswith(_BOOTSTRAP_TOKEN):
            return self._is_dropped_pool_token(plain)
        if path.startswith(_POOL_DEFINITION) and "definition.json" in _objects.parse_data(plain):
            pool = path.removeprefix(_POOL_DEFINITION)
            return pool not in self._current.pool_tokens or self._has_dropped_ca(plain)
        if _CA_BUNDLES.fullmatch(path):
            return self._has_dropped_ca(plain)
        return False

    def _is_dropped_pool_token(self, secret: bytes) -> bool:
        data = {name: value.decode(errors="replace") for name, value in _objects.parse_data(secret).items()}
        belongs_to_pool = data.get("auth-extra-groups", "").startswith(_pools.get_token_group(""))
        token = f"{data.get('token-id')}.{data.get('token-secret')}"
        return belongs_to_pool and token not in self._current.pool_tokens.values()

    def _has_dropped_ca(self, plain: bytes) -> bool:
        return not _objects.find_certificates(plain).issubset(self._current.certificates)

    def _has_invalid_token(self, secret: bytes) -> bool:
        """Return whether a Secret has a service account token of a dropped signing key, and can get a new one."""
        if self._current.signing_keys is None:
            return False
        # This search is much quicker than parsing each Secret.
        if _tokens.SECRET_TYPE.encode() not in secret:
            return False
        if _objects.parse_secret_type(secret) != _tokens.SECRET_TYPE or _objects.is_immutable(secret):
            return False
        token = _objects.parse_data(secret).get("token", b"").decode(errors="replace")
        signing_key = _tokens.read_key_id(token)
        return bool(signing_key) and signing_key not in self._current.signing_keys
