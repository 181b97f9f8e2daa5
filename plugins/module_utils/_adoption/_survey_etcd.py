# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks the etcd member of a kubeadm master, which has no etcdctl. The numbers are fields of etcd's rpc.proto."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._survey_model import PKI
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _grpc, _http

ENDPOINT = "https://127.0.0.1:2379"
SHOWN_KEYS = 5


def observe(prefix: str) -> dict[str, Any]:
    """Version, members, alarms, and some keys outside the prefix of Kubernetes. Reading those fails without a quorum."""
    client = f"{PKI}/apiserver-etcd-client"
    context = _http.tls_context(ca=f"{PKI}/etcd/ca.crt", certificate=f"{client}.crt", key=f"{client}.key")

    def ask(method: str, request: bytes = b"") -> bytes:
        return _grpc.call(ENDPOINT, f"etcdserverpb.{method}", request, context=context, timeout=15)

    def keys(first: str, end: str) -> list[str]:
        answer = ask("KV/Range", _grpc.encode((1, first.encode()), (2, end.encode()), (3, SHOWN_KEYS), (8, 1)))
        return [_grpc.data(pair, 1).decode(errors="replace") for pair in _grpc.values(answer, 2)]

    folder = f"/{prefix.strip('/')}/"
    return {
        "version": _grpc.data(ask("Maintenance/Status"), 2).decode(),
        "members": [_member(member) for member in _grpc.values(ask("Cluster/MemberList"), 2)],
        "alarms": [
            _model.ALARMS.get(_grpc.integer(alarm, 2), "UNKNOWN") for alarm in _grpc.values(ask("Maintenance/Alarm"), 2)
        ],
        "authenticates": bool(_grpc.integer(ask("Auth/AuthStatus"), 2)),
        "other_keys": [*keys("\0", folder), *keys(_model.prefix_end(folder), "\0")],
    }


def _member(message: bytes) -> dict[str, Any]:
    return {
        "name": _grpc.data(message, 2).decode(),
        "peers": [url.decode() for url in _grpc.values(message, 3)],
        "learner": bool(_grpc.integer(message, 5)),
    }
