# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the flags of etcd for each minor version.

etcd does not start with an unknown flag.
"""

from __future__ import annotations

import difflib
from collections.abc import Mapping
from typing import Any

from ....module_utils import _go_flags
from ..._common._formats._unit_arguments import format_flag_value
from . import _schema

# Experimental flags that became feature gates.
FEATURE_GATES = {
    "experimental-compact-hash-check-enabled": "CompactHashCheck",
    "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
    "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
    "experimental-initial-corrupt-check": "InitialCorruptCheck",
    "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
    "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
}

MAX_QUOTA_BYTES = 8 << 30

# Flags that cause a loss of data or quorum, and have no use in a running cluster.
_FORBIDDEN = {
    "force-new-cluster": "it throws away all other members at each start; run the playbook restore with -e restore_from=members instead",
    "unsafe-no-fsync": "acknowledged writes are lost when a host loses its power",
}

# Flags that the collection sets from a variable, because it needs the value itself.
_VARIABLES = {"data-dir": "etcd_data_directory", "wal-dir": "etcd_log_directory"}


def list_flags(minor: tuple[int, int]) -> frozenset[str] | None:
    """List the flags of a minor version of etcd. Return None if it has no schema."""
    version = f"{minor[0]}.{minor[1]}.0"
    schema = _schema.load("etcd", version)
    return frozenset(schema.flags["etcd"]) if schema.describes(version) else None


def find_problems(flags: Mapping[str, Any], minor: tuple[int, int]) -> list[str]:
    """List the errors in these flags for a minor version of etcd. The value None removes a flag, and is not checked."""
    active_flags = {name: value for name, value in flags.items() if value is not None}
    if not active_flags:
        return []

    errors = []
    known = list_flags(minor)
    if known is not None:
        errors = [_explain_unknown_flag(name, known, minor) for name in sorted(active_flags) if name not in known]
    for name, reason in sorted(_FORBIDDEN.items()):
        if _is_on(active_flags.get(name)):
            errors.append(f"--{name} is refused: {reason}.")
    if active_flags.get("listen-client-http-urls"):
        errors.append(
            "--listen-client-http-urls is refused: port 2379 would serve only gRPC, "
            "so the quorum guard and the watcher would take the member for dead."
        )
    if "strict-reconfig-check" in active_flags and not _is_on(active_flags["strict-reconfig-check"]):
        errors.append("--strict-reconfig-check stays on: without it etcd accepts member changes that lose quorum.")
    for name, variable in sorted(_VARIABLES.items()):
        if name in active_flags:
            errors.append(f"--{name} is refused: set the variable {variable} instead.")
    quota_error = find_quota_problem(active_flags.get("quota-backend-bytes", 0))
    if quota_error:
        errors.append(f"--quota-backend-bytes {quota_error}.")
    return errors


def find_quota_problem(quota: Any) -> str:
    """Explain why this size limit of the database is invalid. Return an empty string if it is valid."""
    if str(quota).isdigit() and int(quota) <= MAX_QUOTA_BYTES:
        return ""
    return f"is {quota}, but must be a number of bytes up to {MAX_QUOTA_BYTES} (8 GiB); 0 is etcd's default of 2 GiB"


def _explain_unknown_flag(name: str, known: frozenset[str], minor: tuple[int, int]) -> str:
    version = f"etcd {minor[0]}.{minor[1]}"
    if name in FEATURE_GATES:
        return f"--{name} is not known to {version}: set {FEATURE_GATES[name]} in feature-gates instead."
    stable_name = name.removeprefix("experimental-")
    if stable_name in known:
        return f"--{name} is not known to {version}: it is called --{stable_name} now."
    similar = difflib.get_close_matches(name, sorted(known), n=1)
    if similar:
        return f"--{name} is not known to {version}: did you mean --{similar[0]}?"
    return f"--{name} is not known to {version}."


def _is_on(value: Any) -> bool:
    return format_flag_value(value) in _go_flags.TRUE
