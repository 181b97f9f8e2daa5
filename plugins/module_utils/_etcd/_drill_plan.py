# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the throwaway etcd of a drill needs of its host, and how it is kept apart from the cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan

DIRECTORY = "/var/lib/quorate/drill"
SNAPSHOT, DATA, LOG = "snapshot.db", "data", "etcd.log"
"""Names in the directory."""

# Unix sockets in the working directory. etcd demands a port, which becomes a part of the file name.
CLIENT_URL, PEER_URL = "unixs://client:0", "unix://peer:0"
NAME = "drill"

RESERVE_BYTES = 1 << 30
"""What stays free for the member of the host, at least. With less, the playbook status warns."""


def room_problem(directory: str, *, size: int, free: int) -> str:
    """Why a drill of a snapshot of this size does not fit on a disk; empty if it does."""
    needed = 2 * size + _snapshot_plan.SPARE_BYTES
    # The member writes a second copy of its database when it is defragmented, or saves a snapshot.
    reserve = max(RESERVE_BYTES, size)
    if free >= needed + reserve:
        return ""
    return (
        f"{directory} has {free >> 20} MiB left. The drill needs {needed >> 20} MiB, and leaves {reserve >> 20} MiB to the cluster. "
        "Make room, or choose another member with --limit."
    )


def restore_arguments(*, token: str) -> Sequence[str]:
    """Arguments of etcdutl. They are those of a real restore, for a cluster whose only member is the throwaway etcd."""
    member = {"name": NAME, "initial_cluster": f"{NAME}={PEER_URL}", "peer_urls": PEER_URL, "token": token}
    return _snapshot_plan.restore_arguments(member, path=SNAPSHOT, target=DATA)


def server_arguments(*, ca: str, certificate: str, key: str) -> Sequence[str]:
    """Arguments of etcd. It needs TLS, because a snapshot with users knows root only by a client certificate."""
    flags = {
        "name": NAME,
        "data-dir": DATA,
        "listen-client-urls": CLIENT_URL,
        "advertise-client-urls": CLIENT_URL,
        "listen-peer-urls": PEER_URL,
        "initial-advertise-peer-urls": PEER_URL,
        "initial-cluster": f"{NAME}={PEER_URL}",
        "client-cert-auth": "true",
        "trusted-ca-file": ca,
        "cert-file": certificate,
        "key-file": key,
        "enable-grpc-gateway": "false",
        # No quota, because the cluster may have a higher one than the default.
        "quota-backend-bytes": "-1",
        # Its data is worthless, and each sync would delay those of the member on the same disk.
        "unsafe-no-fsync": "true",
        "log-level": "error",
    }
    return [f"--{flag}={value}" for flag, value in flags.items()]


def environment(inherited: Mapping[str, str]) -> dict[str, str]:
    """The environment of the programs. A variable such as ETCD_WAL_DIR of a login shell would lead them to the member of the host."""
    return {**{name: value for name, value in inherited.items() if not name.startswith("ETCD")}, "GOMAXPROCS": "1"}
