# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the flags of etcd for each minor version. etcd does not start with an unknown flag."""

from __future__ import annotations

import difflib
from collections.abc import Mapping
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import flag_value
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream import _schema

# Experimental flags that became feature gates.
_GATES = {
    "experimental-compact-hash-check-enabled": "CompactHashCheck",
    "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
    "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
    "experimental-initial-corrupt-check": "InitialCorruptCheck",
    "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
    "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
}

LARGEST_QUOTA = 8 << 30

# Flags that cause a loss of data or quorum, and have no use in a running cluster.
_FORBIDDEN = {
    "force-new-cluster": "it throws away all other members at each start; restore a snapshot instead",
    "unsafe-no-fsync": "acknowledged writes are lost when a host loses its power",
}

# Flags that the collection sets from a variable, because it needs the value itself.
_VARIABLES = {"data-dir": "etcd_data_directory", "wal-dir": "etcd_log_directory"}


def list_flags(minor: tuple[int, int]) -> frozenset[str] | None:
    """None if this minor version has no schema."""
    version = f"{minor[0]}.{minor[1]}.0"
    schema = _schema.load("etcd", version)
    return frozenset(schema.flags["etcd"]) if schema.describes(version) else None


def problems(flags: Mapping[str, Any], minor: tuple[int, int]) -> list[str]:
    """Errors in these flags for a minor version of etcd. A flag with the value None is removed, and so not checked."""
    given = {name: value for name, value in flags.items() if value is not None}
    known = list_flags(minor) if given else None
    found = [_unknown(name, known, minor) for name in sorted(given) if known is not None and name not in known]
    found += [f"--{name} is refused: {why}." for name, why in sorted(_FORBIDDEN.items()) if _is_on(given.get(name))]
    if "strict-reconfig-check" in given and not _is_on(given["strict-reconfig-check"]):
        found.append("--strict-reconfig-check stays on: without it etcd accepts member changes that lose quorum.")
    found += [
        f"--{name} is refused: set the variable {variable} instead."
        for name, variable in sorted(_VARIABLES.items())
        if name in given
    ]
    if reason := quota_problem(given.get("quota-backend-bytes", 0)):
        found.append(f"--quota-backend-bytes {reason}.")
    return found


def quota_problem(quota: Any) -> str:
    """Why this size limit of the database is invalid; empty if it is valid."""
    if str(quota).isdigit() and int(quota) <= LARGEST_QUOTA:
        return ""
    return f"is {quota}, but must be a number of bytes up to {LARGEST_QUOTA} (8 GiB); 0 is etcd's default of 2 GiB"


def _unknown(name: str, known: frozenset[str], minor: tuple[int, int]) -> str:
    version = f"etcd {minor[0]}.{minor[1]}"
    if name in _GATES:
        return f"--{name} is not known to {version}: set {_GATES[name]} in feature-gates instead."
    stable = name[len("experimental-") :] if name.startswith("experimental-") else ""
    if stable in known:
        return f"--{name} is not known to {version}: it is called --{stable} now."
    similar = _most_similar(name, known)
    return f"--{name} is not known to {version}{f': did you mean --{similar}?' if similar else '.'}"


def _most_similar(name: str, known: frozenset[str]) -> Optional[str]:
    return next(iter(difflib.get_close_matches(name, sorted(known), n=1)), None)


def _is_on(value: Any) -> bool:
    return flag_value(value) in _go_flags.TRUE
