# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the store of flannel as flanneld does, with its flags and its certificate."""

from __future__ import annotations

import contextlib
import functools
import re
import urllib.parse
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _grpc, _host, _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model

SAMPLE = 16
"""How many other nodes are read at most. A node with routes to as many reads none, so a large cluster gets one small request from each node."""


class Nodes:
    """flannel_store: kubernetes."""

    def __init__(self, flags: Mapping[str, str], name: str) -> None:
        self._flags = flags
        self._name = name

    def config(self) -> _model.Config | None:
        return _model.Config.parse(_files.read_file(self._flags.get("net-config-path", _model.NODE_SETTINGS)))

    def announcements(
        self, config: _model.Config, subnets: _model.Subnets, *, with_others: bool
    ) -> _model.Announcements | None:
        listed = self._get(f"nodes?limit={SAMPLE + 1}").get("items") if with_others else []
        if listed is None:
            return None
        nodes = {node["metadata"]["name"]: node for node in listed}
        own = nodes.pop(self._name, None) or self._get(f"nodes/{urllib.parse.quote(self._name, safe='')}")
        if "spec" not in own:
            return None
        prefix = self._flags.get("kube-annotation-prefix", "flannel.alpha.coreos.com")
        prefix += "/" if "/" not in prefix else "" if prefix.endswith(("/", "-")) else "-"
        notes = own["metadata"].get("annotations") or {}
        ends = functools.partial(_model.ends_of_node, prefix=prefix, backend=config.backend, versions=subnets.networks)
        return _model.Announcements(
            own=ends(own),
            others=[end for node in nodes.values() for end in ends(node)],
            overwritten=any(notes.get(f"{prefix}public-{name}-overwrite") for name in ("ip", "ipv6")),
        )

    def _get(self, path: str) -> dict[str, Any]:
        text = (_files.read_file(self._flags.get("kubeconfig-file", "")) or b"").decode("utf-8", "replace")
        found = dict(re.findall(r"(?m)^\s*([a-z-]+): (\S+)$", text))
        if not (self._name and found.keys() >= {"server", "certificate-authority", "client-certificate", "client-key"}):
            return {}
        url = f"{found['server']}/api/v1/{path}"
        answer = _http.ask(
            url, ca=found["certificate-authority"], certificate=found["client-certificate"], key=found["client-key"]
        )
        return _model.parse_object(answer.body) if answer and answer.status == 200 else {}


class Keys(NamedTuple):
    """Keys of etcd with their values, at a revision."""

    values: dict[str, bytes]
    revision: int


class Etcd:
    """A client of etcd. The numbers of the fields are from its rpc.proto and kv.proto."""

    def __init__(
        self, endpoints: Sequence[str], *, ca: str, certificate: str, key: str, timeout: float = _http.ANSWER_SECONDS
    ) -> None:
        self._endpoints = list(endpoints)
        self._tls = {"ca": ca, "certificate": certificate, "key": key}
        self._timeout = timeout

    def read(self, key: str, *, is_prefix: bool = False, limit: int = 0) -> Keys:
        answer = self._call(
            "KV/Range", _grpc.encode((1, key.encode()), (2, _end_of(key) if is_prefix else b""), (3, limit))
        )
        values = {
            _grpc.data(pair, 1).decode("utf-8", "replace"): _grpc.data(pair, 5) for pair in _grpc.values(answer, 2)
        }
        return Keys(values, _grpc.integer(_grpc.data(answer, 1), 3))

    def create(self, values: Mapping[str, bytes], *, prefix: str, since: int, seconds: int) -> bool:
        """Write keys that expire, unless a key with the prefix was created after the revision C(since)."""
        lease = _grpc.integer(self._call("Lease/LeaseGrant", _grpc.encode((1, seconds))), 2)
        less, by_creation = 2, 1
        guard = _grpc.encode((1, less), (2, by_creation), (3, prefix.encode()), (5, since + 1), (64, _end_of(prefix)))
        puts = [
            (2, _grpc.encode((2, _grpc.encode((1, key.encode()), (2, value), (3, lease)))))
            for key, value in values.items()
        ]
        return bool(_grpc.integer(self._call("KV/Txn", _grpc.encode((1, guard), *puts)), 2))

    def _call(self, method: str, request: bytes) -> bytes:
        context = _http.tls_context(**self._tls) if self._tls["ca"] else None
        # Later calls do not wait again for a member that is down.
        while len(self._endpoints) > 1:
            with contextlib.suppress(_host.HostError):
                return _grpc.call(
                    self._endpoints[0], f"etcdserverpb.{method}", request, context=context, timeout=self._timeout
                )
            del self._endpoints[0]
        return _grpc.call(self._endpoints[0], f"etcdserverpb.{method}", request, context=context, timeout=self._timeout)


def _end_of(prefix: str) -> bytes:
    return prefix.encode()[:-1] + bytes([prefix.encode()[-1] + 1])


class Leases:
    """flannel_store: etcd."""

    def __init__(self, flags: Mapping[str, str]) -> None:
        ca, certificate, key = (flags.get(f"etcd-{name}file", "") for name in ("ca", "cert", "key"))
        self._etcd = Etcd(flags["etcd-endpoints"].split(","), ca=ca, certificate=certificate, key=key)
        self._prefix = flags.get("etcd-prefix", "/coreos.com/network").rstrip("/")

    def config(self) -> _model.Config | None:
        key = f"{self._prefix}/config"
        try:
            return _model.Config.parse(self._etcd.read(key).values.get(key))
        except _host.HostError:
            return None

    def announcements(
        self, config: _model.Config, subnets: _model.Subnets, *, with_others: bool
    ) -> _model.Announcements | None:
        own = _model.key_of_subnets(self._prefix, [str(one.network) for one in subnets.gateways])
        try:
            leases = (
                self._etcd.read(_model.key_of_subnets(self._prefix, []), is_prefix=True, limit=SAMPLE + 1).values
                if with_others
                else {}
            )
            if own not in leases:
                leases.update(self._etcd.read(own).values)
        except _host.HostError:
            return None
        ends = {
            key: _model.ends_of_lease(key, value, backend=config.backend, versions=subnets.networks)
            for key, value in leases.items()
        }
        return _model.Announcements(own=ends.pop(own, []), others=[end for found in ends.values() for end in found])


def of(flags: Mapping[str, str], environment: Mapping[str, str]) -> Nodes | Leases:
    if "etcd-endpoints" in flags and not _model.is_true(flags.get("kube-subnet-mgr", "")):
        return Leases(flags)
    return Nodes(flags, environment.get("NODE_NAME", ""))
