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

from .. import _protobuf
from .._etcd._model import compute_prefix_end
from .._host import _files, _grpc, _host, _http
from . import _model

MAX_SAMPLED_NODES = 16
"""How many other nodes are read at most.

A node with routes to as many reads none, so a large cluster gets one small request from each node.
"""


class KubernetesStore:
    """Reads the annotations of the Nodes, for C(flannel_store: kubernetes). C(name) is that of this node."""

    def __init__(self, flags: Mapping[str, str], name: str) -> None:
        self._flags = flags
        self._name = name

    def read_config(self) -> _model.FlannelConfig | None:
        return _model.FlannelConfig.parse(_files.read_file(self._flags.get("net-config-path", _model.NODE_SETTINGS)))

    def read_announcements(
        self, config: _model.FlannelConfig, subnets: _model.NodeSubnets, *, with_others: bool
    ) -> _model.Announcements | None:
        """Read the endpoints of this node, and optionally of some others. Return None if the API does not answer."""
        nodes = {}
        if with_others:
            items = self._get(f"nodes?limit={MAX_SAMPLED_NODES + 1}").get("items")
            if items is None:
                return None
            nodes = {node["metadata"]["name"]: node for node in items}
        own_node = nodes.pop(self._name, None)
        if not own_node:
            own_node = self._get(f"nodes/{urllib.parse.quote(self._name, safe='')}")
        if "spec" not in own_node:
            return None

        prefix = self._get_annotation_prefix()
        parse = functools.partial(
            _model.parse_node_endpoints, prefix=prefix, backend=config.backend, versions=subnets.networks
        )
        others = []
        for node in nodes.values():
            others.extend(parse(node))
        annotations = own_node["metadata"].get("annotations") or {}
        overwritten = any(annotations.get(f"{prefix}public-{name}-overwrite") for name in ("ip", "ipv6"))
        return _model.Announcements(own=parse(own_node), others=others, overwritten=overwritten)

    def _get_annotation_prefix(self) -> str:
        """Return the prefix with the separator that flanneld adds to it."""
        prefix = self._flags.get("kube-annotation-prefix", "flannel.alpha.coreos.com")
        if "/" not in prefix:
            return f"{prefix}/"
        if prefix.endswith(("/", "-")):
            return prefix
        return f"{prefix}-"

    def _get(self, path: str) -> dict[str, Any]:
        """Read an object with the kubeconfig of flanneld. Return an empty one if that fails."""
        content = _files.read_file(self._flags.get("kubeconfig-file", "")) or b""
        kubeconfig = dict(re.findall(r"(?m)^\s*([a-z-]+): (\S+)$", content.decode("utf-8", "replace")))
        required = {"server", "certificate-authority", "client-certificate", "client-key"}
        if not self._name or not required.issubset(kubeconfig):
            return {}
        response = _http.get_with_certificate(
            f"{kubeconfig['server']}/api/v1/{path}",
            ca=kubeconfig["certificate-authority"],
            certificate=kubeconfig["client-certificate"],
            key=kubeconfig["client-key"],
        )
        if not response or response.status != 200:
            return {}
        return _model.parse_object(response.body)


class KeyRange(NamedTuple):
    """Keys of etcd with their values, at a revision."""

    values: dict[str, bytes]
    revision: int


class EtcdGrpcClient:
    """A client of etcd. The numbers of the fields are from its rpc.proto and kv.proto."""

    def __init__(
        self,
        endpoints: Sequence[str],
        *,
        ca: str,
        certificate: str,
        key: str,
        timeout: float = _http.OBSERVATION_TIMEOUT,
    ) -> None:
        self._endpoints = list(endpoints)
        self._tls = {"ca": ca, "certificate": certificate, "key": key}
        self._timeout = timeout

    @_grpc.parsing_answers()
    def read(self, key: str, *, is_prefix: bool = False, limit: int = 0) -> KeyRange:
        range_end = compute_prefix_end(key).encode() if is_prefix else b""
        request = _protobuf.encode_message([(1, key.encode()), (2, range_end), (3, limit)])
        response = self._call("KV/Range", request)
        values = {}
        for pair in _protobuf.read_repeated_field(response, 2):
            name = _protobuf.read_field(pair, 1).decode("utf-8", "replace")
            values[name] = _protobuf.read_field(pair, 5)
        header = _protobuf.read_field(response, 1)
        return KeyRange(values, revision=_protobuf.read_integer(header, 3))

    @_grpc.parsing_answers()
    def create(self, values: Mapping[str, bytes], *, prefix: str, since: int, seconds: int) -> bool:
        """Write keys that expire, unless a key with the prefix was created after the revision C(since)."""
        grant = self._call("Lease/LeaseGrant", _protobuf.encode_message([(1, seconds)]))
        lease_id = _protobuf.read_integer(grant, 2)
        result_less = 2
        target_create_revision = 1
        comparison = _protobuf.encode_message(
            [
                (1, result_less),
                (2, target_create_revision),
                (3, prefix.encode()),
                (5, since + 1),
                (64, compute_prefix_end(prefix).encode()),
            ]
        )
        transaction = [(1, comparison)]
        for key, value in values.items():
            put_request = _protobuf.encode_message([(1, key.encode()), (2, value), (3, lease_id)])
            operation = _protobuf.encode_message([(2, put_request)])
            transaction.append((2, operation))
        response = self._call("KV/Txn", _protobuf.encode_message(transaction))
        succeeded = _protobuf.read_integer(response, 2)
        return bool(succeeded)

    def _call(self, method: str, request: bytes) -> bytes:
        context = _http.create_tls_context(**self._tls) if self._tls["ca"] else None
        # Later calls do not wait again for a member that is down.
        while len(self._endpoints) > 1:
            with contextlib.suppress(_host.HostError):
                return _grpc.call(
                    self._endpoints[0], f"etcdserverpb.{method}", request, context=context, timeout=self._timeout
                )
            del self._endpoints[0]
        return _grpc.call(self._endpoints[0], f"etcdserverpb.{method}", request, context=context, timeout=self._timeout)


class EtcdStore:
    """Reads the subnet leases in etcd, for C(flannel_store: etcd)."""

    def __init__(self, flags: Mapping[str, str]) -> None:
        self._etcd = EtcdGrpcClient(
            flags["etcd-endpoints"].split(","),
            ca=flags.get("etcd-cafile", ""),
            certificate=flags.get("etcd-certfile", ""),
            key=flags.get("etcd-keyfile", ""),
        )
        self._prefix = flags.get("etcd-prefix", "/coreos.com/network").rstrip("/")

    def read_config(self) -> _model.FlannelConfig | None:
        key = f"{self._prefix}/config"
        try:
            return _model.FlannelConfig.parse(self._etcd.read(key).values.get(key))
        except _host.HostError:
            return None

    def read_announcements(
        self, config: _model.FlannelConfig, subnets: _model.NodeSubnets, *, with_others: bool
    ) -> _model.Announcements | None:
        """Read the endpoints of this node, and optionally of some others. Return None if etcd does not answer."""
        own_key = _model.build_lease_key(self._prefix, [str(gateway.network) for gateway in subnets.gateways])
        leases = {}
        try:
            if with_others:
                lease_prefix = _model.build_lease_key(self._prefix, [])
                leases = self._etcd.read(lease_prefix, is_prefix=True, limit=MAX_SAMPLED_NODES + 1).values
            if own_key not in leases:
                leases.update(self._etcd.read(own_key).values)
        except _host.HostError:
            return None
        own = []
        others = []
        for key, value in leases.items():
            endpoints = _model.parse_lease_endpoints(key, value, backend=config.backend, versions=subnets.networks)
            if key == own_key:
                own = endpoints
            else:
                others.extend(endpoints)
        return _model.Announcements(own=own, others=others)


def open_store(flags: Mapping[str, str], environment: Mapping[str, str]) -> KubernetesStore | EtcdStore:
    """Return the store that a flanneld with these flags and this environment uses."""
    if "etcd-endpoints" in flags and not _model.is_true(flags.get("kube-subnet-mgr", "")):
        return EtcdStore(flags)
    return KubernetesStore(flags, environment.get("NODE_NAME", ""))
