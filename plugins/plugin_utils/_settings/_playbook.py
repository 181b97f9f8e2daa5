# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a playbook says about itself, and the options that it refuses."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection

from ...module_utils._problem import Effect, Problem
from .._common import _ansible
from ._model import Inventory


@dataclasses.dataclass(frozen=True)
class Playbook:
    """The content of C(__cluster_playbook)."""

    name: str = ""  # in its plan files; empty if it has none
    drains: bool = False  # whether upgrade_drain decides about drains, and not workers_drain
    fits_window: bool = False  # whether it begins no host after cluster_window_end
    leaves_out: bool = False  # whether it goes on without a few workers that fail
    renews_pods: bool = False  # whether it replaces outdated pods, on the nodes that it may drain
    manages_addons: bool = False  # whether it applies addons_extra, and deletes add-ons
    upgrades: bool = False  # whether packages that the inventory does not name get newer defaults
    tests_canaries: bool = False  # whether it tests a canary that an earlier run has left, before other workers change
    keeps_etcd: bool = False  # whether the members of etcd stay as they are
    replaces_etcd: bool = False  # whether it replaces their data
    empties_hosts: bool = False  # whether it deletes the cluster records from its hosts
    bans_nodes: bool = False  # whether it changes the masters also if the limit has only workers
    changes_passphrases: bool = False  # whether rotate_former_passphrases also open keys and archives
    lacks_pki: bool = False  # whether the cluster runs although its pki is missing or cannot be opened
    ignores_maintenance: bool = False  # whether it treats a host that is out for maintenance like any other
    needs_all_hosts: bool = False  # whether it is refused while a host is out for maintenance
    needs_all_members: bool = False  # likewise, while a member of etcd is
    takes_out: str = ""  # the host that it takes out for maintenance
    brings_back: str = ""  # the host whose maintenance it ends
    waits_for_lock: bool = False  # whether it waits for another run, for cluster_lock_timeout


def check_limit() -> list[Problem]:
    limit = _ansible.get_command_line().get("subset")
    if limit is None or limit.strip(", "):
        return []
    what = "it is empty, as from an environment variable that is not set. Ansible would take all hosts"
    return [Problem(what, "Name the hosts, or leave the option out", place="--limit")]


def check_window(playbook: Playbook, inventory: Inventory, *, extra: Collection[str]) -> list[Problem]:
    """A window in the inventory is meant for other playbooks. One on the command line is meant for this run."""
    if playbook.fits_window or "cluster_window_end" not in extra or not inventory.get_setting("cluster_window_end"):
        return []
    what = "cluster_window_end has no effect on this playbook"
    remedy = "Leave it out. Only upgrade and reboot end with a window"
    return [Problem(what, remedy, place="the command line", effect=Effect.INEFFECTIVE)]
