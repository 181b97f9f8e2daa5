# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds the question for the module witness, and parses the answer of a host."""

from __future__ import annotations

import base64
import binascii
import dataclasses
import hashlib
import json
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils import _pem
from ....module_utils._adoption._model import RECORD as ADOPTION
from ....module_utils._adoption._survey_model import MANIFESTS
from ....module_utils._pki._model import POOLS
from ....module_utils._pools._model import POOL
from ....module_utils._witness._question import Question
from ..._common._facts._cluster_topology import Topology
from ..._common._facts._observation_shape import (
    BOOLEAN,
    MAX_OBSERVATION_BYTES,
    TEXT,
    allow_none,
    expect_fields,
    expect_list,
    expect_mapping,
)
from ..._settings._network._network import FIXED_SETTINGS_FILES
from .._expulsion import _authorization
from .._pki import _host_files, _pool_secrets, _rotation

BUNDLES = {
    "kubernetes": _host_files.KUBERNETES_CA,
    "etcd": _host_files.ETCD_CA,
    "front_proxy": _host_files.FRONT_PROXY_CA,
    _rotation.SERVICE_ACCOUNT: _host_files.PUBLIC_KEYS,
}
CERTIFICATES = {authority: path for path, authority in reversed([*_host_files.CERTIFICATES["master"].items()])}
"""One certificate of a master for each CA."""
MEMBER_CERTIFICATE = next(iter(_host_files.CERTIFICATES["etcd"]))
ETCD_CLIENT_FILES = ("/etc/systemd/system/kube-apiserver.service", "/etc/kubernetes/etcd-load-balancer/haproxy.cfg")
"""The files that name the members of etcd which an API server uses."""
RUNTIME_CONFIG_FILES = ("/etc/containerd/config.toml", "/etc/crio/crio.conf")
"""Besides units, these files name binaries."""
STATIC_API_SERVER = f"{MANIFESTS}/kube-apiserver.yaml"
SIGNING_KEYS = (_host_files.SIGNING_KEY, _host_files.CONTROLLER_SIGNING_KEY)


_PEERS_SHAPE = expect_list(expect_fields({"name": TEXT, "address": TEXT, "runs": BOOLEAN}))
_PEER_LIST_SHAPE = allow_none(expect_fields({"is_current": BOOLEAN, "others": _PEERS_SHAPE}))
ANSWER_SHAPE = expect_fields(
    {
        "components": expect_list(TEXT),
        "encryption_keys": expect_list(TEXT),
        "nodes": allow_none(expect_list(TEXT)),
        "contents": expect_mapping(TEXT),
        "digests": expect_mapping(TEXT),
        "members": _PEER_LIST_SHAPE,
        "masters": _PEER_LIST_SHAPE,
        "endpoints": _PEERS_SHAPE,
    },
    {"versions": expect_list(TEXT)},
)


@dataclasses.dataclass(frozen=True)
class Peer:
    """A master or a member whose name or address the inventory does not have. It C(runs) if its port is open."""

    name: str
    address: str
    runs: bool


@dataclasses.dataclass(frozen=True)
class PeerList:
    """The unexpected masters or members. The list C(is_current) if it comes from the API, or through the quorum."""

    is_current: bool
    others: Sequence[Peer]


@dataclasses.dataclass(frozen=True)
class HostReport:
    """What one host reports about itself and its cluster.

    Attributes:
        host: Its name in the inventory.
        error: Why it has given no valid answer. If this is set, the fields below are empty.
        components: The components that are installed on it.
        certificates: One of its certificates for each CA, as PEM.
        trusted: The IDs of the CAs and keys that it accepts, by the name of their rotation. The first encryption key
            is the one that encrypts.
        signing_key: The digest of the key that signs tokens. It is empty if the two copies of the key differ, because
            that only shows that one of them is damaged.
        pools: Its record of the pools, if it has one.
        authorization: The content of the file with the hosts that its API server bans.
        settings: Its files with the settings that cannot change, by path. The preflight compares them.
        members: The unexpected members of etcd, or None if no member has answered the host.
        masters: The unexpected masters, or None if the host has no API server.
        endpoints: The unexpected members that its API server uses.
        nodes: All Nodes except those of pools, if the host was asked for them. None if it could not list them.
        versions: PACKAGE/VERSION of each binary that its components use.
        adoption: Its record of an adoption that is not finished.
        has_static_api_server: Whether it has the API server of another installer, such as kubeadm.
    """

    host: str
    error: str = ""
    components: Sequence[str] = ()
    certificates: Mapping[str, str] = dataclasses.field(default_factory=dict)
    trusted: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    signing_key: str = ""
    pools: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    authorization: str = ""
    settings: Mapping[str, str] = dataclasses.field(default_factory=dict)
    members: PeerList | None = None
    masters: PeerList | None = None
    endpoints: Sequence[Peer] = ()
    nodes: Sequence[str] | None = ()
    versions: Sequence[str] = ()
    adoption: str = ""
    has_static_api_server: bool = False

    @property
    def has_api_server(self) -> bool:
        return _host_files.API_SERVER in self.components

    @property
    def has_reached_api(self) -> bool:
        return self.masters is not None and self.masters.is_current


def build_question(topology: Topology, *, all_nodes: bool = False) -> Question:
    """Return the option C(question) of the module witness: the files to read, and the peers to expect."""
    hosts = topology["hosts"]
    binary_directory = os.path.dirname(os.path.dirname(topology["binaries"]["kubernetes"]))
    units = [f"/etc/systemd/system/{name}.service" for name in topology["components"]]
    return {
        "contents": [
            *BUNDLES.values(),
            *CERTIFICATES.values(),
            _host_files.MEMBER_CA,
            MEMBER_CERTIFICATE,
            _pool_secrets.RECORD,
            _authorization.PATH,
            *FIXED_SETTINGS_FILES,
            ADOPTION,
        ],
        "storage": list(ETCD_CLIENT_FILES),
        "programs": {"directory": binary_directory, "files": [*units, *RUNTIME_CONFIG_FILES]},
        "digests": [*SIGNING_KEYS, STATIC_API_SERVER],
        "encryption": _host_files.ENCRYPTION_CONFIG,
        "balancer": _host_files.LOAD_BALANCER_CONFIG,
        "port": topology["api"]["port"],
        "endpoints": [url for name, url in topology["etcd_urls"].items() if hosts[name]["address"]],
        "members": {name: hosts[name]["address"] for name in topology["etcd"]},
        "masters": {hosts[name]["name"]: hosts[name]["address"] for name in topology["masters"]},
        "nodes": f"!{POOL}" if all_nodes else "",
    }


def parse(host: str, answer: Any) -> HostReport:
    """Turn the result of the module into a report. The host is not trusted, and may have returned anything."""
    problem = next(ANSWER_SHAPE("its answer", answer), "")
    if problem:
        return HostReport(host, error=problem)
    if len(json.dumps(answer)) > MAX_OBSERVATION_BYTES:
        return HostReport(host, error="its answer is too long")

    contents = dict(answer["contents"])
    # A host that only runs etcd has that CA in other files than a master.
    member_paths = {BUNDLES["etcd"]: _host_files.MEMBER_CA, CERTIFICATES["etcd"]: MEMBER_CERTIFICATE}
    for master_path, member_path in member_paths.items():
        contents[master_path] = contents.get(master_path) or contents.get(member_path, "")

    pools = _pool_secrets.parse_record(answer)
    trusted = {name: list_pem_ids(contents.get(path, "")) for name, path in BUNDLES.items()}
    trusted[_rotation.ENCRYPTION] = answer["encryption_keys"]
    trusted[POOLS] = pools.get("trusted", [])
    signing_keys = {answer["digests"].get(path, "") for path in SIGNING_KEYS}
    return HostReport(
        host,
        components=answer["components"],
        certificates={ca: contents[path] for ca, path in CERTIFICATES.items() if contents.get(path)},
        trusted=trusted,
        signing_key=signing_keys.pop() if len(signing_keys) == 1 else "",
        pools=pools,
        authorization=contents.get(_authorization.PATH, ""),
        settings={path: contents.get(path, "") for path in FIXED_SETTINGS_FILES},
        members=_parse_peer_list(answer["members"]),
        masters=_parse_peer_list(answer["masters"]),
        endpoints=[Peer(**peer) for peer in answer["endpoints"]],
        nodes=answer["nodes"],
        versions=answer.get("versions", []),
        adoption=contents.get(ADOPTION, ""),
        has_static_api_server=STATIC_API_SERVER in answer["digests"],
    )


def from_dict(data: Mapping[str, Any]) -> HostReport:
    """Rebuild a report from the result of C(dataclasses.asdict)."""
    values = dict(data)
    values["members"] = _parse_peer_list(data["members"])
    values["masters"] = _parse_peer_list(data["masters"])
    values["endpoints"] = [Peer(**peer) for peer in data["endpoints"]]
    return HostReport(**values)


def list_pem_ids(bundle: str) -> list[str]:
    """Return the ID of each certificate or public key in a bundle, which is the SHA-256 of its DER form."""
    ids = []
    for block in _pem.find_blocks(bundle):
        try:
            der = base64.b64decode(block.body.encode())
        except binascii.Error:
            continue
        ids.append(hashlib.sha256(der).hexdigest())
    return ids


def _parse_peer_list(data: Mapping[str, Any] | None) -> PeerList | None:
    if not data:
        return None
    return PeerList(data["is_current"], [Peer(**peer) for peer in data["others"]])
