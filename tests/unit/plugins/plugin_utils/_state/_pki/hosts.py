"""Observations of hosts that get the CAs and keys of a directory, and whose components are restarted or not."""

from __future__ import annotations

import dataclasses
import datetime
import time
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _host_files,
    _pool_secrets,
)
from tests.observations import NETWORK

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
KINDS = {**{name: ["etcd", "master", "node"] for name in ("m1", "m2", "m3")}, "w1": ["worker", "node", "node_metrics"]}


class Hosts:
    """Three masters and a worker. At the start they run with the files of the directory."""

    def __init__(self, directory: Path, *, pools: bool = False) -> None:
        self.directory = directory
        self.topology: dict[str, Any] = {
            "run": "7",
            "in_use": list(KINDS),
            "masters": [name for name, kinds in KINDS.items() if "master" in kinds],
            "name": "kubernetes",
            "hosts": {
                name: {"kinds": kinds, "address": f"192.0.2.{number}"}
                for number, (name, kinds) in enumerate(KINDS.items(), 1)
            },
            "network": NETWORK,
            "api": {"balanced": True},
        }
        for name in self.topology["masters"] if pools else ():
            self.topology["hosts"][name]["kinds"] = [*KINDS[name], "pool_approver"]
        self.observations: dict[str, Any] = {
            name: {"run": "7", "files": {}, "certificates": {}, "components": {}} for name in KINDS
        }
        _authority_apply.AuthorityMaker(self.store(), SETTINGS, pools=pools).carry_out()
        self.apply()

    def store(self) -> _authority.AuthorityStore:
        return _authority.AuthorityStore(str(self.directory))

    def apply(self, *, leave_out: Mapping[str, Collection[str]] | None = None) -> None:
        """Install all files, and restart all components but some."""
        self.install()
        for host in KINDS:
            for component in self._components(host):
                if component.name not in (leave_out or {}).get(host, ()):
                    self._start(host, component)

    def install(self) -> None:
        """Install all files, and restart nothing."""
        store = self.store()
        key = _x509.make_key("ecdsa-p256").public_key()
        for host, observation in self.observations.items():
            for path, name in _host_files.select_for_host(_host_files.BUNDLES, self.topology, host).items():
                self._write(
                    host, _model.File(path, store.read_chain(name) if "chain" in path else store.read_trusted(name))
                )
            for path, name in _host_files.select_for_host(_host_files.CERTIFICATES, self.topology, host).items():
                if not store.is_without_key(name):
                    pem = store.sign(name, _x509.Subject(host), public_key=key, life=datetime.timedelta(days=1))
                    observation["certificates"][path] = {"pem": pem, "authority": name, "key_matches": True}
            named = {
                "kube-apiserver": [key["name"] for key in store.read_encryption_keys()],
                "api-load-balancer": [_model.File("", store.read_chain("kubernetes")).digest],
            }
            for component in self._components(host):
                for file in component.list_written_files():
                    self._write(host, file)
                observation["components"].setdefault(component.name, {}).update(
                    recorded=[*(file.path for file in component.list_written_files()), component.inputs_path],
                    named_keys=named.get(component.name, []),
                )

    def let_pass(self, seconds: float) -> None:
        """Move all times of the observations into the past."""
        for observation in self.observations.values():
            for file in observation["files"].values():
                file["changed"] -= seconds
            for component in observation["components"].values():
                component["unit"]["started"] -= seconds

    def _components(self, host: str) -> list[_model.Component]:
        store = self.store()
        contents = {
            _host_files.SIGNING_KEY: store.read_service_account_key(),
            _host_files.CONTROLLER_SIGNING_KEY: store.read_service_account_key(),
            _host_files.KUBELET_CA: _pool_secrets.build_kubelet_bundle(store),
            _host_files.POOL_SIGNER: _pool_secrets.read_signing_certificate(store),
            _host_files.PUBLIC_KEYS: store.read_service_account_public_keys(),
            _host_files.ENCRYPTION_CONFIG: str(store.read_encryption_keys()),
        }
        readers = [
            _model.Component(
                name,
                unit="[Service]",
                files=(
                    _model.File(f"/etc/{name}/no-input", "", restart=False),
                    *(_model.File(path, contents[path]) for path in paths if path in contents),
                ),
                watch=tuple(path for path in paths if path not in contents),
            )
            for name, paths in _host_files.select_for_host(_host_files.READERS, self.topology, host).items()
        ]
        config = _model.File(
            _host_files.LOAD_BALANCER_CONFIG, store.read_chain("kubernetes"), restart=False, reload=True
        )
        return [*readers, _model.Component("api-load-balancer", unit="[Service]", files=(config,))]

    def _write(self, host: str, file: _model.File) -> None:
        files = self.observations[host]["files"]
        if files.get(file.path, {}).get("digest") != file.digest:
            files[file.path] = {"digest": file.digest, "changed": time.time()}

    def _start(self, host: str, component: _model.Component) -> None:
        observation = self.observations[host]
        unit = _model.Unit(
            active="active",
            process=True,
            inputs=_model.compute_inputs_digest(component, observation["files"]),
            started=time.time(),
        )
        observation["components"][component.name].update(
            unit=dataclasses.asdict(unit), reloaded=_model.compute_reload_digest(component)
        )
