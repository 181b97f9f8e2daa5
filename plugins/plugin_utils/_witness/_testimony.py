# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a witness is asked, and what it says."""

from __future__ import annotations

import base64
import binascii
import dataclasses
import hashlib
import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._model import RECORD as ADOPTION
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki._model import POOLS
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed._observation_options import FIXED_SETTINGS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed._observation_shape import (
    BOOLEAN,
    LARGEST,
    TEXT,
    by_name,
    fields,
    items,
    nullable,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _host_files, _pool_secrets, _rotation

BUNDLES = {
    "kubernetes": _host_files.KUBERNETES_CA,
    "etcd": _host_files.ETCD_CA,
    "front_proxy": _host_files.FRONT_PROXY_CA,
    _rotation.SERVICE_ACCOUNT: _host_files.PUBLIC_KEYS,
}
CERTIFICATES = {authority: path for path, authority in reversed([*_host_files.CERTIFICATES["master"].items()])}
"""One certificate of a master for each CA."""
MEMBER_CERTIFICATE = next(iter(_host_files.CERTIFICATES["etcd"]))
STORAGE = ("/etc/systemd/system/kube-apiserver.service", "/etc/kubernetes/etcd-load-balancer/haproxy.cfg")
"""The files that name the members of etcd which an API server uses."""
CONFIGURATIONS = ("/etc/containerd/config.toml", "/etc/crio/crio.conf")
"""Besides units, the files that name binaries."""
SIGNING_KEYS = (_host_files.SIGNING_KEY, _host_files.CONTROLLER_SIGNING_KEY)

PEM = re.compile(r"-----BEGIN [A-Z ]+-----([^-]*)-----END")

_OTHERS = items(fields({"name": TEXT, "address": TEXT, "runs": BOOLEAN}))
_PEERS = nullable(fields({"is_current": BOOLEAN, "others": _OTHERS}))
SHAPE = fields(
    {
        **dict.fromkeys(("components", "encryption_keys", "nodes"), items(TEXT)),
        **dict.fromkeys(("contents", "digests"), by_name(TEXT)),
        **dict.fromkeys(("members", "masters"), _PEERS),
        "endpoints": _OTHERS,
    },
    {"versions": items(TEXT)},
)


@dataclasses.dataclass(frozen=True)
class Peer:
    """A master or a member whose name or address the inventory does not have. It C(runs) if its port is open."""

    name: str
    address: str
    runs: bool


@dataclasses.dataclass(frozen=True)
class Peers:
    """The unexpected masters or members. The list C(is_current) if it comes from the API, or through the quorum."""

    is_current: bool
    others: Sequence[Peer]


@dataclasses.dataclass(frozen=True)
class Testimony:
    """What one host says.

    Attributes:
        host: its name in the inventory.
        silence: why it has not answered; empty if it has.
        components: those that are installed.
        certificates: one of its certificates for each CA, as PEM.
        trusted: the IDs of the CAs and keys that it accepts, by the name of their rotation. The first encryption key encrypts.
        signing: digest of the key that signs tokens. Empty if its two copies differ, because one of them is only damaged.
        pools: its record of the pools; empty if it has none.
        authorization: the file with the hosts that its API server refuses.
        settings: its files with the settings that cannot change, by path. The preflight compares them.
        members: None if no member has answered it.
        masters: None if it has no API server.
        endpoints: the unexpected members that its API server uses.
        nodes: all Nodes but those of pools, if it was asked for them.
        versions: PACKAGE/VERSION of what its components use.
        adoption: its record of an adoption that is not finished.
    """

    __test__ = False  # for pytest, which goes by the name

    host: str
    silence: str = ""
    components: Sequence[str] = ()
    certificates: Mapping[str, str] = dataclasses.field(default_factory=dict)
    trusted: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    signing: str = ""
    pools: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    authorization: str = ""
    settings: Mapping[str, str] = dataclasses.field(default_factory=dict)
    members: Peers | None = None
    masters: Peers | None = None
    endpoints: Sequence[Peer] = ()
    nodes: Sequence[str] = ()
    versions: Sequence[str] = ()
    adoption: str = ""

    @property
    def has_api_server(self) -> bool:
        return _host_files.API_SERVER in self.components


def question(topology: Topology, *, all_nodes: bool = False) -> dict[str, Any]:
    """The option of the module witness."""
    hosts = topology["hosts"]
    return {
        "contents": [
            *BUNDLES.values(),
            *CERTIFICATES.values(),
            _host_files.MEMBER_CA,
            MEMBER_CERTIFICATE,
            _pool_secrets.RECORD,
            _authorization.PATH,
            *FIXED_SETTINGS,
            ADOPTION,
        ],
        "storage": list(STORAGE),
        "programs": {
            "directory": os.path.dirname(os.path.dirname(topology["binaries"]["kubernetes"])),
            "files": [*(f"/etc/systemd/system/{name}.service" for name in topology["components"]), *CONFIGURATIONS],
        },
        "digests": list(SIGNING_KEYS),
        "encryption": _host_files.ENCRYPTION_CONFIG,
        "balancer": _host_files.LOAD_BALANCER_CONFIG,
        "port": topology["api"]["port"],
        "endpoints": [url for name, url in topology["etcd_urls"].items() if hosts[name]["address"]],
        "members": {name: hosts[name]["address"] for name in topology["etcd"]},
        "masters": {hosts[name]["name"]: hosts[name]["address"] for name in topology["masters"]},
        "nodes": f"!{POOL}" if all_nodes else "",
    }


def parse(host: str, answer: Any) -> Testimony:
    """What the module has returned. A host may have returned anything."""
    if problem := next(SHAPE("its answer", answer), ""):
        return Testimony(host, silence=problem)
    if len(json.dumps(answer)) > LARGEST:
        return Testimony(host, silence="its answer is too long")
    contents, pools = dict(answer["contents"]), _pool_secrets.recorded(answer)
    # A host that only runs etcd has that CA in other files.
    for path, own in ((BUNDLES["etcd"], _host_files.MEMBER_CA), (CERTIFICATES["etcd"], MEMBER_CERTIFICATE)):
        contents[path] = contents.get(path) or contents.get(own, "")
    signing = {answer["digests"].get(path, "") for path in SIGNING_KEYS}
    return Testimony(
        host,
        components=answer["components"],
        certificates={authority: contents[path] for authority, path in CERTIFICATES.items() if contents.get(path)},
        trusted={
            **{name: list(identities(contents.get(path, ""))) for name, path in BUNDLES.items()},
            _rotation.ENCRYPTION: answer["encryption_keys"],
            POOLS: pools.get("trusted", []),
        },
        signing=signing.pop() if len(signing) == 1 else "",
        pools=pools,
        authorization=contents.get(_authorization.PATH, ""),
        settings={path: contents.get(path, "") for path in FIXED_SETTINGS},
        members=_peers(answer["members"]),
        masters=_peers(answer["masters"]),
        endpoints=[Peer(**one) for one in answer["endpoints"]],
        nodes=answer["nodes"],
        versions=answer.get("versions", []),
        adoption=contents.get(ADOPTION, ""),
    )


def of_data(data: Mapping[str, Any]) -> Testimony:
    """The testimony from the data that C(dataclasses.asdict) has made of it."""
    peers = {name: _peers(data[name]) for name in ("members", "masters")}
    return Testimony(**{**data, **peers, "endpoints": [Peer(**one) for one in data["endpoints"]]})


def identities(bundle: str) -> Iterator[str]:
    """The ID of each certificate or public key in a bundle, as C(_checkout.Keys) has it."""
    for block in PEM.findall(bundle):
        try:
            yield hashlib.sha256(base64.b64decode(block.encode())).hexdigest()
        except binascii.Error:
            continue


def _peers(data: Mapping[str, Any] | None) -> Peers | None:
    return Peers(data["is_current"], [Peer(**one) for one in data["others"]]) if data else None
