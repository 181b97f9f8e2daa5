# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the settings of kubeadm's stacked etcd."""

from __future__ import annotations

from collections.abc import Iterator

from .....module_utils import _go_flags
from .....module_utils._adoption._survey_model import API_SERVER, ETCD, MANIFESTS, PKI
from .....module_utils._problem import Problem, show
from ...._settings._upstream._flags import FEATURE_GATES
from . import _flags, _workloads
from ._model import Flags, ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult

FLAGS_VARIABLE = "etcd_flags"
LOCAL_URL = "https://127.0.0.1:2379"
REQUIRED_FLAGS = {
    "cert-file": f"{PKI}/etcd/server.crt",
    "key-file": f"{PKI}/etcd/server.key",
    "peer-cert-file": f"{PKI}/etcd/peer.crt",
    "peer-key-file": f"{PKI}/etcd/peer.key",
    "trusted-ca-file": f"{PKI}/etcd/ca.crt",
    "peer-trusted-ca-file": f"{PKI}/etcd/ca.crt",
    "client-cert-auth": "true",
    "peer-client-cert-auth": "true",
    # These must not be set.
    "force-new-cluster": "",
    "peer-cert-allowed-cn": "",
    "peer-cert-allowed-hostname": "",
    "client-cert-allowed-hostname": "",
}
DEFAULT_FLAGS = {
    "listen-metrics-urls": "http://127.0.0.1:2381",
    "snapshot-count": "10000",
}
DEFAULT_GATES = {"InitialCorruptCheck": True, "CompactHashCheck": True}
COMPACTION_KEY = "compact_rev_key"
"""API servers write this key outside their prefix."""


def survey_cluster(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    """Check that etcd is healthy, runs on exactly the masters, and serves only Kubernetes."""
    expected_peers = sorted([_get_peer_url(host)] for host in cluster.masters)
    for host in cluster.masters:
        state = host.answer["etcd"]
        peers = sorted(member["peers"] for member in state["members"])
        if peers != expected_peers:
            yield Problem(
                "The peer URLs of etcd are not the addresses of the masters with port 2380",
                "Remove stale members, or update their URLs",
            )
        for member in state["members"]:
            if member["learner"]:
                yield Problem(f"The member {show(member['name'])} of etcd is a learner", "Promote it, or remove it")
        for alarm in state["alarms"]:
            yield Problem(f"etcd has the alarm {show(alarm)}", "Remove its cause, and disarm it")
        if state["authenticates"]:
            yield Problem(
                "etcd has authentication enabled, and would refuse the certificates of the collection",
                "Run etcdctl auth disable",
            )
        foreign_keys = [key for key in state["other_keys"] if key != COMPACTION_KEY]
        if foreign_keys:
            yield Problem(
                f"etcd has data of another client, such as {show(foreign_keys[0])}",
                "Move that client to another store, and delete its keys",
            )
    yield ImportedSetting("cluster_events_store", "shared")


def survey_member(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    pod = host.answer["pods"][ETCD]
    data_directory = host.get_flag(ETCD, "data-dir").rstrip("/")
    yield from _check_name_and_urls(cluster, host)

    yield ImportedSetting("etcd_data_directory", data_directory)
    quota = int(host.get_flag(ETCD, "quota-backend-bytes", "0"))
    if quota:
        yield ImportedSetting("etcd_quota_bytes", quota)
    if host.get_flag(ETCD, "tls-min-version") == "TLS1.3":
        # etcd does not start with both TLS 1.3 and a list of ciphers.
        yield ImportedSetting(FLAGS_VARIABLE, {"cipher-suites": None})

    host_paths = [data_directory, *filter(None, REQUIRED_FLAGS.values())]
    yield from _workloads.check_pod(ETCD, pod, host_paths=host_paths)
    yield from _import_feature_gates(pod["flags"])
    client_url = _get_client_url(host)
    peer_url = _get_peer_url(host)
    yield from _flags.import_flags(
        ETCD,
        _rename_experimental_flags(pod["flags"]),
        variable=FLAGS_VARIABLE,
        required={**REQUIRED_FLAGS, "advertise-client-urls": client_url, "initial-advertise-peer-urls": peer_url},
        defaults={**DEFAULT_FLAGS, "listen-client-urls": f"{LOCAL_URL},{client_url}", "listen-peer-urls": peer_url},
        handled=r"name|data-dir|feature-gates|quota-backend-bytes|initial-cluster(-state|-token)?",
    )


def _import_feature_gates(flags: Flags) -> Iterator[ImportedSetting]:
    """Import the gates, and the flags that have become gates. etcd does not start with both forms of a setting."""
    texts = {gate: flags[flag][-1] for flag, gate in FEATURE_GATES.items() if flag in flags}
    for entry in filter(None, ",".join(flags.get("feature-gates", ())).split(",")):
        gate, _equals, text = entry.partition("=")
        texts[gate.strip()] = text.strip()
    gates = {gate: text in _go_flags.TRUE for gate, text in texts.items()}
    overrides = {gate: is_on for gate, is_on in gates.items() if is_on != DEFAULT_GATES.get(gate)}
    if overrides:
        yield ImportedSetting(FLAGS_VARIABLE, {"feature-gates": overrides})


def _rename_experimental_flags(flags: Flags) -> Flags:
    """Use the stable names, which etcd 3.6 knows too. etcd 3.7 has dropped the others.

    Of a flag that a patch has added again, etcd takes the last value.
    """
    return {
        name.removeprefix("experimental-"): values[-1:] for name, values in flags.items() if name not in FEATURE_GATES
    }


def _check_name_and_urls(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[Problem]:
    name = host.get_flag(ETCD, "name")
    if name != host.name:
        yield Problem(
            f"Its etcd member is named {show(name)}, but the collection finds a member by the name of its host",
            f"Set --name={host.name} in {MANIFESTS}/etcd.yaml",
        )
    used_urls = set(host.get_flag(API_SERVER, "etcd-servers").split(","))
    member_urls = {_get_client_url(master) for master in cluster.masters}
    if used_urls - member_urls - {LOCAL_URL}:
        yield Problem("The API server uses an external etcd", "Only stacked etcd can be adopted")
    listen_urls = host.get_flag(ETCD, "listen-client-urls") + host.get_flag(ETCD, "listen-peer-urls")
    if "http://" in listen_urls:
        yield Problem("etcd also listens without TLS", "Remove those URLs")


def _get_client_url(host: KubeadmHost) -> str:
    return f"https://{host.address}:2379"


def _get_peer_url(host: KubeadmHost) -> str:
    return f"https://{host.address}:2380"
