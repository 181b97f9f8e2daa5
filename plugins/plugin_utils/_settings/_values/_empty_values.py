# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what an empty value of a variable means.

It is what an unset environment variable gives, so it never turns a guard off. Usually it means the default. The lists
here name the exceptions. A test compares them with the descriptions of the variables.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._problem import show

REFUSED = (
    "artifacts_lock_file",
    "cluster_isolation",
    "cluster_network_policy",
    "cluster_plan_approved",
    "cluster_plan_fail_on_drift",
    "cluster_window_end",
    "drill_user",
    "heal_watcher_user",
    "pki_archive_passphrase",
    "pki_backup_user",
    "pki_passphrase",
    "pki_renewal_user",
    "pki_user_role",
    "remove_compromised",
    "remove_drain_emptydir",
    "rotate_only",
    "rotate_until",
    "upgrade_drain",
    "upgrade_only",
    "workers_drain",
    "workers_drain_emptydir",
)
REFUSED_UNLESS_LITERAL = ("cluster_remote", "etcd_snapshot_destination", "etcd_snapshot_schedule", "upgrade_trial")

# An empty text or null turns these off, although they have a default.
EMPTY_IS_OFF = (
    "drill_failure_unit",
    "etcd_snapshot_destination",
    "etcd_snapshot_schedule",
    "pki_admin_kubeconfig",
    "pki_archive_passphrase",
    "pki_backup_failure_unit",
    "status_directory",
    "workers_network_ready_path",
)
NULL_IS_OFF = ("etcd_restore_path", "etcd_snapshot_destination", "node_firewall_networks", "status_directory")

OFF = "none"
TAKES_OFF = (
    "artifacts_lock_file",
    "cluster_plan_approved",
    "cluster_remote",
    "cluster_window_end",
    "etcd_snapshot_destination",
    "etcd_snapshot_schedule",
)

Spec = Mapping[str, Any]


def is_empty(value: Any) -> bool:
    return value is None or (isinstance(value, str) and not value.strip())


def is_off(name: str, value: Any) -> bool:
    """Return whether the value is the word none, and this turns the setting off."""
    return isinstance(value, str) and value == OFF and name in TAKES_OFF


def check_value(name: str, value: Any, *, spec: Spec, is_literal: bool) -> tuple[str, str] | None:
    """Return why a value that is empty, or a word for that, is refused, and the remedy.

    C(is_literal) if it is not from an expression or a text after C(-e).
    """
    choices = spec.get("choices") or ()
    if value is None and OFF in choices and spec.get("default") != OFF:
        return (
            f"{name} is null, which could mean {OFF} or the default. An INI file reads None as null",
            f"Write one of {', '.join(choices)}",
        )
    if is_empty(value):
        if name in REFUSED or (name in REFUSED_UNLESS_LITERAL and not is_literal):
            what = f"{name} is empty, as from an environment variable that is not set. An empty value never disables a safety check"
            return what, _build_remedy(name)
    elif isinstance(value, str) and not choices and not is_off(name, value) and value in _list_null_words(spec):
        return f"{name} is the text {show(value)}, which would be taken literally", _build_remedy(name)
    return None


def _list_null_words(spec: Spec) -> tuple[str, ...]:
    """Return the texts that people write when they mean null. Only YAML knows null, and only an INI file None."""
    type_name = spec.get("type", "str")
    if type_name == "str":
        # A text may really be "none", such as the name of a zone.
        return ("None", "null")
    if type_name in ("path", "list"):
        return ("None", "null", OFF)
    return ()


def _build_remedy(name: str) -> str:
    remedy = f"Give {name} a value, or leave it out for its default"
    if name in TAKES_OFF:
        remedy += f". To turn it off, write {OFF}"
    return remedy
