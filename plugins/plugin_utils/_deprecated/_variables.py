# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: deprecated variables of roles. They take effect in the defaults of their role."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _warning

INSTEAD = {
    "artifacts_refusals": "Use a task with ansible.builtin.assert before the role",
    "etcd_snapshot_spread": "Rename it to etcd_snapshot_randomized_delay",
    "heal_pause": "Rename it to heal_cooldown",
}


def warn(given: Iterable[Collection[str]]) -> None:
    """Warn about each deprecated variable among the names that the hosts set."""
    used_names: set[str] = set()
    for host_names in given:
        used_names.update(name for name in INSTEAD if name in host_names)
    for name in sorted(used_names):
        _warning.warn_deprecated(f"The variable {name}", instead=INSTEAD[name])
