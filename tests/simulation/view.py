"""What the invariants see of hosts, checkouts and the remote. Played hosts and the lab show it in the same form."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Mapping

API_SERVER = "/etc/kubernetes/kube-apiserver"
ENCRYPTION, AUTHORIZATION = f"{API_SERVER}/encryption.yaml", f"{API_SERVER}/authorization.yaml"
SIGNING_KEY, PUBLIC_KEYS = f"{API_SERVER}/service-account.key", f"{API_SERVER}/service-account.pub"
BUNDLES = (
    *(f"/etc/kubernetes/pki/{name}.crt" for name in ("ca", "ca-chain", "etcd-ca", "front-proxy-ca")),
    "/etc/etcd/pki/ca.crt",
    f"{API_SERVER}/kubelet-ca.crt",
    "/etc/kubernetes/kube-controller-manager/pool-ca.crt",
)
BALANCER = "/etc/kubernetes/load-balancer/haproxy.cfg"
RECORDS = "/var/lib/quorate/records.json"
PATHS = (ENCRYPTION, AUTHORIZATION, SIGNING_KEY, PUBLIC_KEYS, *BUNDLES, BALANCER, RECORDS)
ADDON = "shop"
"""An add-on, and its namespace."""
INVENTORY = "hosts.json"
UPDATED = ".updated"
"""A checkout with this file uses the collection with the newer defaults."""

Files = Mapping[str, bytes]
"""The content of the files of a folder, by their relative path."""


@dataclasses.dataclass(frozen=True)
class Host:
    """A host that is up.

    Attributes:
        files: the text of those PATHS that it has.
        state: changes with each file that a run manages.
        is_ready: whether its API server is ready.
        tokens: the tokens of pools that its API server accepts.
        is_updated: whether it has the runc of the newer collection.
        objects: the ConfigMaps of ADDON that its API server has. Only played hosts show them.
        api_server: the minor version of its binary, and the one that it behaves as. Only played hosts show them.
        setup: like state, but without the records. Only played hosts show it.
        versions: of each package, if it has kubelet. Likewise.
    """

    files: Mapping[str, str]
    state: str = ""
    is_ready: bool = False
    tokens: tuple[str, ...] = ()
    is_updated: bool = False
    objects: tuple[str, ...] = ()
    api_server: tuple[str, str] | None = None
    setup: str = ""
    versions: Mapping[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class View:
    """C(hosts) has None for each host that is down."""

    hosts: Mapping[str, Host | None]
    checkouts: Mapping[str, Files]
    remote: Files

    @property
    def up(self) -> dict[str, Host]:
        return {name: host for name, host in self.hosts.items() if host}

    @property
    def ready(self) -> set[str]:
        return {name for name, host in self.up.items() if host.is_ready}

    @property
    def objects(self) -> set[str]:
        return {name for host in self.up.values() for name in host.objects}

    def wanted_objects(self, checkout: str) -> set[str]:
        addon = self.inventory(checkout).get("all", {}).get("vars", {}).get("addons_extra", {}).get(ADDON, {})
        return {one["metadata"]["name"] for one in addon.get("objects", ()) if one["kind"] == "ConfigMap"}

    def inventory(self, checkout: str) -> dict:
        return json.loads(self.checkouts[checkout][INVENTORY])

    def listed(self, checkout: str, *groups: str) -> set[str]:
        """The hosts of these groups in the inventory of a checkout."""
        return {name for group in groups for name in self.inventory(checkout)[group]["hosts"]}

    def pki(self, checkout: str) -> Files:
        return below(self.checkouts[checkout], "pki/")


def below(files: Files, folder: str) -> Files:
    """The files of a folder, without locks and other hidden ones."""
    return {path: content for path, content in files.items() if path.startswith(folder) and "/." not in f"/{path}"}


@dataclasses.dataclass(frozen=True)
class Outage:
    """A moment of a run: the hosts whose voter or API server was C(down), and those of them that the run had C(taken) down."""

    kind: str
    down: frozenset[str]
    taken: frozenset[str]


@dataclasses.dataclass(frozen=True)
class Outcome:
    """What a run has done.

    Attributes:
        code: its exit code, which is negative if it was killed.
        output: what it has printed.
        outages: what was down after each of its changes.
        failed_requests: those of the probe.
        interim_hosts: the name and the state of a host after each change, and before each rollback.
            Only simulated hosts show them.
        drained: the nodes that it has drained, in this order. Likewise.
        waves: the same, with those together that were cordoned at the same time. Likewise.
        rebooted: the hosts that it has rebooted. Likewise.
        late_room: what has made room for pods after its first drain. Likewise.
    """

    code: int = 0
    output: str = ""
    outages: tuple[Outage, ...] = ()
    failed_requests: tuple[str, ...] = ()
    interim_hosts: tuple[tuple[str, Host], ...] = ()
    drained: tuple[str, ...] = ()
    waves: tuple[tuple[str, ...], ...] = ()
    rebooted: tuple[str, ...] = ()
    late_room: tuple[str, ...] = ()

    @property
    def was_killed(self) -> bool:
        return self.code < 0
