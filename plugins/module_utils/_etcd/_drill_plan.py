# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: configures the throwaway etcd into which the playbook drill restores a snapshot.

It runs on the host of a real member, so it must leave that member its disk space, its ports and its data.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from . import _snapshot_plan

DIRECTORY = "/var/lib/quorate/drill"
# Names in that directory.
SNAPSHOT_FILE = "snapshot.db"
DATA_DIRECTORY = "data"
LOG_FILE = "etcd.log"


# Unix sockets in the working directory. etcd demands a port, which becomes a part of the file name.
CLIENT_URL = "unixs://client:0"
PEER_URL = "unix://peer:0"

MEMBER_NAME = "drill"

RESERVE_BYTES = 1 << 30
"""The minimum disk space that stays free for the real member. With less, the playbook status warns."""


def find_space_problem(directory: str, *, size: int, free: int) -> str:
    """Explain why the drill of a snapshot of this size does not fit on a disk. Return an empty string if it fits."""
    needed = 2 * size + _snapshot_plan.SPARE_BYTES
    # The member writes a second copy of its database when it is defragmented, or saves a snapshot.
    reserve = max(RESERVE_BYTES, size)
    if free >= needed + reserve:
        return ""
    return (
        f"{directory} has {free >> 20} MiB left. The drill needs {needed >> 20} MiB, "
        f"and leaves {reserve >> 20} MiB to the cluster. Make room, or choose another member with --limit."
    )


def build_restore_arguments(*, token: str) -> Sequence[str]:
    """Build the etcdutl arguments of a real restore, for a cluster whose only member is the throwaway etcd."""
    member = _snapshot_plan.RestoredMember(
        name=MEMBER_NAME, initial_cluster=f"{MEMBER_NAME}={PEER_URL}", peer_urls=PEER_URL, token=token
    )
    return _snapshot_plan.build_restore_arguments(member, path=SNAPSHOT_FILE, target=DATA_DIRECTORY)


def build_server_arguments(*, ca: str, certificate: str, key: str) -> Sequence[str]:
    """Build the arguments of etcd. It needs TLS, because a snapshot with users knows root only by a certificate."""
    flags = {
        "name": MEMBER_NAME,
        "data-dir": DATA_DIRECTORY,
        "listen-client-urls": CLIENT_URL,
        "advertise-client-urls": CLIENT_URL,
        "listen-peer-urls": PEER_URL,
        "initial-advertise-peer-urls": PEER_URL,
        "initial-cluster": f"{MEMBER_NAME}={PEER_URL}",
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


def build_replay_arguments() -> Sequence[str]:
    """Build the arguments of an etcd that only applies the log of a copied member.

    It has no certificate, so the peers of that member refuse it.
    """
    flags = {
        "data-dir": DATA_DIRECTORY,
        "force-new-cluster": "true",
        "listen-client-urls": "unix://client:0",
        "advertise-client-urls": "unix://client:0",
        "listen-peer-urls": PEER_URL,
        "enable-grpc-gateway": "false",
        # It waits this long before it elects itself.
        "election-timeout": "100",
        "heartbeat-interval": "10",
        "quota-backend-bytes": "-1",
        "unsafe-no-fsync": "true",
        "log-level": "error",
    }
    return [f"--{flag}={value}" for flag, value in flags.items()]


def build_environment(inherited: Mapping[str, str]) -> dict[str, str]:
    """Build the environment of the etcd binaries.

    A variable of a login shell, such as ETCD_WAL_DIR, would lead them to the real member.
    """
    variables = {name: value for name, value in inherited.items() if not name.startswith("ETCD")}
    variables["GOMAXPROCS"] = "1"
    return variables
