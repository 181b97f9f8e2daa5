# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks the etcd member of a kubeadm master, which has no etcdctl.

The numbers are fields of etcd's rpc.proto.
"""

from __future__ import annotations

from typing import Any

from .. import _protobuf
from .._etcd import _model
from .._host import _grpc, _http
from ._survey_model import PKI

ENDPOINT = "https://127.0.0.1:2379"
MAX_SHOWN_KEYS = 5


@_grpc.parsing_answers()
def observe(prefix: str) -> dict[str, Any]:
    """Return the version, members, alarms, and some keys outside the prefix of Kubernetes.

    Reading keys fails without a quorum.
    """
    client_pair = f"{PKI}/apiserver-etcd-client"
    context = _http.create_tls_context(
        ca=f"{PKI}/etcd/ca.crt", certificate=f"{client_pair}.crt", key=f"{client_pair}.key"
    )

    def call(method: str, request: bytes = b"") -> bytes:
        return _grpc.call(ENDPOINT, f"etcdserverpb.{method}", request, context=context, timeout=15)

    def list_keys(first: str, end: str) -> list[str]:
        # The fields are key, range_end, limit and keys_only.
        request = _protobuf.encode_message([(1, first.encode()), (2, end.encode()), (3, MAX_SHOWN_KEYS), (8, 1)])
        pairs = _protobuf.read_repeated_field(call("KV/Range", request), 2)
        return [_protobuf.read_field(pair, 1).decode(errors="replace") for pair in pairs]

    version = _protobuf.read_field(call("Maintenance/Status"), 2).decode()
    members = _protobuf.read_repeated_field(call("Cluster/MemberList"), 2)
    alarms = _protobuf.read_repeated_field(call("Maintenance/Alarm"), 2)
    has_authentication = bool(_protobuf.read_integer(call("Auth/AuthStatus"), 2))
    key_prefix = f"/{prefix.strip('/')}/"
    keys_before = list_keys("\0", key_prefix)
    keys_after = list_keys(_model.compute_prefix_end(key_prefix), "\0")
    return {
        "version": version,
        "members": [_parse_member(member) for member in members],
        "alarms": [_model.ALARM_NAMES.get(_protobuf.read_integer(alarm, 2), "UNKNOWN") for alarm in alarms],
        "authenticates": has_authentication,
        "other_keys": keys_before + keys_after,
    }


def _parse_member(message: bytes) -> dict[str, Any]:
    return {
        "name": _protobuf.read_field(message, 2).decode(),
        "peers": [url.decode() for url in _protobuf.read_repeated_field(message, 3)],
        "learner": bool(_protobuf.read_integer(message, 5)),
    }
