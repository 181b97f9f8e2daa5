# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over the stacked etcd of kubeadm."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import (
    API_SERVER,
    ETCD,
    MANIFESTS,
    PKI,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _flags,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Finding,
    Host,
    Refuse,
)

FLAGS = "etcd_flags"
LOCAL = "https://127.0.0.1:2379"
REQUIRED = {
    "cert-file": f"{PKI}/etcd/server.crt",
    "key-file": f"{PKI}/etcd/server.key",
    "peer-cert-file": f"{PKI}/etcd/peer.crt",
    "peer-key-file": f"{PKI}/etcd/peer.key",
    **dict.fromkeys(("trusted-ca-file", "peer-trusted-ca-file"), f"{PKI}/etcd/ca.crt"),
    **dict.fromkeys(("client-cert-auth", "peer-client-cert-auth"), "true"),
    **dict.fromkeys(("force-new-cluster", "peer-cert-allowed-cn", "peer-cert-allowed-hostname", "client-cert-allowed-hostname"), ""),
}
USUAL = {"feature-gates": "InitialCorruptCheck=true", "listen-metrics-urls": "http://127.0.0.1:2381", "snapshot-count": "10000"}
OF_API_SERVERS = "compact_rev_key"


def members(cluster: Cluster) -> Iterator[Finding]:
    wanted = sorted([f"https://{host.address}:2380"] for host in cluster.masters)
    for state in (host.answer["etcd"] for host in cluster.masters):
        if sorted(one["peers"] for one in state["members"]) != wanted:
            yield Refuse(
                "The peer URLs of etcd are not the addresses of the masters with port 2380", "Remove stale members, or update their URLs"
            )
        for name in (one["name"] for one in state["members"] if one["learner"]):
            yield Refuse(f"The member {show(name)} of etcd is a learner", "Promote it, or remove it")
        for alarm in state["alarms"]:
            yield Refuse(f"etcd has the alarm {show(alarm)}", "Remove its cause, and disarm it")
        if state["authenticates"]:
            yield Refuse("etcd has authentication enabled, and would refuse the certificates of the collection", "Run etcdctl auth disable")
        if keys := [key for key in state["other_keys"] if key != OF_API_SERVERS]:
            yield Refuse(
                f"etcd has data of another client, such as {show(keys[0])}", "Move that client to another store, and delete its keys"
            )
    yield Carry("cluster_events_store", "shared")


def member(cluster: Cluster, host: Host) -> Iterator[Finding]:
    pod, directory = host.answer["pods"][ETCD], host.flag(ETCD, "data-dir").rstrip("/")
    client, peer = f"https://{host.address}:2379", f"https://{host.address}:2380"
    if host.flag(ETCD, "name") != host.name:
        yield Refuse(
            f"Its member of etcd is named {show(host.flag(ETCD, 'name'))}, but the collection finds a member by the name of its host",
            f"Set --name={host.name} in {MANIFESTS}/etcd.yaml",
        )
    if not set(host.flag(API_SERVER, "etcd-servers").split(",")) <= {LOCAL, *(f"https://{one.address}:2379" for one in cluster.masters)}:
        yield Refuse("The API server uses an external etcd", "Only stacked etcd can be adopted")
    if "http://" in host.flag(ETCD, "listen-client-urls") + host.flag(ETCD, "listen-peer-urls"):
        yield Refuse("etcd also listens without TLS", "Remove those URLs")
    yield Carry("etcd_data_directory", directory)
    if quota := int(host.flag(ETCD, "quota-backend-bytes", "0")):
        yield Carry("etcd_quota_bytes", quota)
    if host.flag(ETCD, "tls-min-version") == "TLS1.3":
        # etcd does not start with both.
        yield Carry(FLAGS, {"cipher-suites": None})
    yield from _workloads.extras(ETCD, pod, in_place=[directory, *filter(None, REQUIRED.values())])
    yield from _flags.carried(
        ETCD,
        pod["flags"],
        variable=FLAGS,
        required={**REQUIRED, "advertise-client-urls": client, "initial-advertise-peer-urls": peer},
        usual={**USUAL, "listen-client-urls": f"{LOCAL},{client}", "listen-peer-urls": peer},
        handled=r"name|data-dir|quota-backend-bytes|initial-cluster(-state|-token)?",
    )
