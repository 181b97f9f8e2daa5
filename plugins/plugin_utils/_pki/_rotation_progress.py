# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the hosts that do not run with the CAs and keys of the control node.

It uses only observations and the files in pki_directory, not the plan of a run. What an observation does not show counts as missing.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
    _authority,
    _host_files,
    _inputs,
    _pool_secrets,
    _x509,
)


def behind(
    store: _authority.AuthorityStore,
    topology: Topology,
    observations: Mapping[str, Observation],
    *,
    names: Collection[str],
    certificates: bool,
) -> dict[str, list[str]]:
    """What each host lacks, in words. Hosts that lack nothing are left out.

    Args:
        store: the CAs and keys that the hosts should have.
        topology: the fact cluster_topology.
        observations: the fact host_observation of each host to check.
        names: the authorities and keys to check.
        certificates: whether the signing CA must have issued all certificates. A CA without a key cannot do that before it is replaced.
    """
    if not names:
        return {}
    check = _Check(store, topology, names)
    found = {
        host: [
            *check.files(host, one),
            *(check.certificates(host, one) if certificates else ()),
            *check.processes(host, one),
        ]
        for host, one in observations.items()
    }
    return {host: words for host, words in found.items() if words}


class _Check:
    """Compares hosts with some authorities and keys of the control node."""

    def __init__(self, store: _authority.AuthorityStore, topology: Topology, names: Collection[str]) -> None:
        self._store = store
        self._topology = topology
        self._names = names
        self._digests: dict[str, str] = {}

    def files(self, host: str, observation: Observation) -> Iterator[str]:
        for path, name in self._paths(host).items():
            if path == _host_files.ENCRYPTION_CONFIG:
                # Its content also depends on variables. The order of the keys says which one encrypts.
                current = _named_keys(observation, _host_files.API_SERVER) == [
                    key["name"] for key in self._store.encryption_keys()
                ]
            else:
                file = (observation.get("files") or {}).get(path)
                current = file is not None and file.get("digest") == self._digest(path, name)
            if not current:
                yield f"{path} is outdated"

    def certificates(self, host: str, observation: Observation) -> Iterator[str]:
        for path, authority in _host_files.of_host(_host_files.CERTIFICATES, self._topology, host).items():
            if authority not in self._names:
                continue
            found, issuer = (observation.get("certificates") or {}).get(path), self._store.issuer(authority)
            content = (
                _x509.read_content(found.get("pem") or "", self._store.known(authority))
                if found and found.get("key_matches")
                else None
            )
            if not (content and issuer and (content.issuer, content.chain) == (issuer.fingerprint, issuer.chain)):
                yield f"{path} is outdated"

    def processes(self, host: str, observation: Observation) -> Iterator[str]:
        paths = self._paths(host)
        current = {
            component: _inputs.was_started_with(observation, component, inputs)
            for component, inputs in _host_files.of_host(_host_files.READERS, self._topology, host).items()
            if paths.keys() & set(inputs)
        }
        if _host_files.KUBERNETES_CA in paths and self._topology["api"]["balanced"]:
            current[_host_files.LOAD_BALANCER] = self._load_balancer_is_current(observation)
        for component in (component for component, is_current in current.items() if not is_current):
            yield (
                f"{component} runs with other files"
                if _inputs.is_running(observation, component)
                else f"{component} does not run"
            )

    def _load_balancer_is_current(self, observation: Observation) -> bool:
        """It is reloaded because its configuration has the digest of the bundle. A template of the user may have none."""
        named = _named_keys(observation, _host_files.LOAD_BALANCER)
        reloaded = _inputs.has_reloaded(observation, _host_files.LOAD_BALANCER, _host_files.LOAD_BALANCER_CONFIG)
        return reloaded and (not named or self._digest(_host_files.KUBERNETES_CHAIN, "kubernetes") in named)

    def _paths(self, host: str) -> dict[str, str]:
        tables = (_host_files.of_host(table, self._topology, host) for table in (_host_files.BUNDLES, _host_files.KEYS))
        return {path: name for table in tables for path, name in table.items() if name in self._names}

    def _digest(self, path: str, name: str) -> str:
        if path not in self._digests:
            self._digests[path] = _digest(self._content(path, name))
        return self._digests[path]

    def _content(self, path: str, name: str) -> str:
        if path in (_host_files.SIGNING_KEY, _host_files.CONTROLLER_SIGNING_KEY):
            return self._store.service_account_key()
        if path == _host_files.KUBELET_CA:
            return _pool_secrets.kubelet_bundle(self._store)
        if path == _host_files.POOL_SIGNER:
            return _pool_secrets.signer(self._store)
        if path == _host_files.PUBLIC_KEYS:
            return self._store.service_account_trusted()
        return self._store.chain(name) if path == _host_files.KUBERNETES_CHAIN else self._store.trusted(name)


def _named_keys(observation: Observation, component: str) -> Sequence[str]:
    found = (observation.get("components") or {}).get(component)
    return list(found.get("named_keys") or ()) if found else []


def _digest(content: str) -> str:
    return hashlib.sha256(content.encode()).hexdigest()
