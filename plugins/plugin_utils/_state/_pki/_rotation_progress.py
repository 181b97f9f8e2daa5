# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the hosts that do not run with the CAs and keys of the control node.

It uses only observations and the files in pki_directory, not the plan of a run. What an observation does not show
counts as missing.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping, Sequence

from ....module_utils._host_observation import Certificate, Observation
from ..._common._facts._cluster_topology import Topology
from ..._common._formats import _x509
from . import _authority, _host_files, _inputs, _pool_secrets


def find_outdated_hosts(
    store: _authority.AuthorityStore,
    topology: Topology,
    observations: Mapping[str, Observation],
    *,
    names: Collection[str],
    certificates: bool,
) -> dict[str, list[str]]:
    """Return what each host lacks, in words. Hosts that lack nothing are left out.

    Args:
        store: the CAs and keys that the hosts should have.
        topology: the fact cluster_topology.
        observations: the fact host_observation of each host to check.
        names: the CAs and keys to check.
        certificates: whether the signing CA must have issued all certificates. A CA without a key cannot do that before
            it is replaced.
    """
    if not names:
        return {}
    checker = _HostChecker(store, topology, names)
    outdated = {}
    for host, observation in observations.items():
        problems = list(checker.check_files(host, observation))
        if certificates:
            problems.extend(checker.check_certificates(host, observation))
        problems.extend(checker.check_processes(host, observation))
        if problems:
            outdated[host] = problems
    return outdated


class _HostChecker:
    """Compares hosts with some CAs and keys of the control node."""

    def __init__(self, store: _authority.AuthorityStore, topology: Topology, names: Collection[str]) -> None:
        self._store = store
        self._topology = topology
        self._names = names
        self._digests: dict[str, str] = {}

    def check_files(self, host: str, observation: Observation) -> Iterator[str]:
        for path, name in self._find_rotated_files(host).items():
            if path == _host_files.ENCRYPTION_CONFIG:
                # Its content also depends on variables. The order of the keys says which one encrypts.
                expected_names = [key["name"] for key in self._store.read_encryption_keys()]
                is_current = _get_named_keys(observation, _host_files.API_SERVER) == expected_names
            else:
                file = (observation.get("files") or {}).get(path)
                is_current = file is not None and file.get("digest") == self._get_expected_digest(path, name)
            if not is_current:
                yield f"{path} is outdated"

    def check_certificates(self, host: str, observation: Observation) -> Iterator[str]:
        installed = observation.get("certificates") or {}
        for path, authority in _host_files.select_for_host(_host_files.CERTIFICATES, self._topology, host).items():
            if authority in self._names and not self._is_certificate_current(installed.get(path), authority):
                yield f"{path} is outdated"

    def _is_certificate_current(self, certificate: Certificate | None, authority: str) -> bool:
        issuer = self._store.read_issuer(authority)
        if not certificate or not certificate.get("key_matches"):
            return False
        content = _x509.read_content(certificate.get("pem") or "", self._store.read_known(authority))
        if content is None or issuer is None:
            return False
        return content.issuer == issuer.fingerprint and content.chain == issuer.chain

    def check_processes(self, host: str, observation: Observation) -> Iterator[str]:
        paths = self._find_rotated_files(host)
        outdated = []
        for component, inputs in _host_files.select_for_host(_host_files.READERS, self._topology, host).items():
            is_affected = any(path in paths for path in inputs)
            if is_affected and not _inputs.was_started_with(observation, component, inputs):
                outdated.append(component)
        affects_load_balancer = _host_files.KUBERNETES_CA in paths and self._topology["api"]["balanced"]
        if affects_load_balancer and not self._is_load_balancer_current(observation):
            outdated.append(_host_files.LOAD_BALANCER)

        for component in outdated:
            if _inputs.is_running(observation, component):
                yield f"{component} runs with other files"
            else:
                yield f"{component} does not run"

    def _is_load_balancer_current(self, observation: Observation) -> bool:
        """Return whether the load balancer has loaded the current CA bundle.

        Its configuration has the digest of the bundle, which causes the reload. A template of the user may have none.
        """
        digests = _get_named_keys(observation, _host_files.LOAD_BALANCER)
        if not _inputs.has_reloaded(observation, _host_files.LOAD_BALANCER, _host_files.LOAD_BALANCER_CONFIG):
            return False
        return not digests or self._get_expected_digest(_host_files.KUBERNETES_CHAIN, "kubernetes") in digests

    def _find_rotated_files(self, host: str) -> dict[str, str]:
        """Return the bundles and key files of a host that are checked, each with the name of its CA or key."""
        names_by_path = _host_files.select_for_host(_host_files.BUNDLES, self._topology, host)
        names_by_path.update(_host_files.select_for_host(_host_files.KEYS, self._topology, host))
        return {path: name for path, name in names_by_path.items() if name in self._names}

    def _get_expected_digest(self, path: str, name: str) -> str:
        if path not in self._digests:
            content = self._read_expected_content(path, name)
            self._digests[path] = hashlib.sha256(content.encode()).hexdigest()
        return self._digests[path]

    def _read_expected_content(self, path: str, name: str) -> str:
        if path in (_host_files.SIGNING_KEY, _host_files.CONTROLLER_SIGNING_KEY):
            return self._store.read_service_account_key()
        if path == _host_files.KUBELET_CA:
            return _pool_secrets.build_kubelet_bundle(self._store)
        if path == _host_files.POOL_SIGNER:
            return _pool_secrets.read_signing_certificate(self._store)
        if path == _host_files.PUBLIC_KEYS:
            return self._store.read_service_account_public_keys()
        if path == _host_files.KUBERNETES_CHAIN:
            return self._store.read_chain(name)
        return self._store.read_trusted(name)


def _get_named_keys(observation: Observation, component: str) -> Sequence[str]:
    """Return the key names or bundle digests in the configuration of a component."""
    record = (observation.get("components") or {}).get(component)
    return list(record.get("named_keys") or ()) if record else []
