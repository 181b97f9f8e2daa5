# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the steps of the inventory check share, and what they have found."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ...module_utils._problem import Effect, Problem, format_warnings
from .._common import _ansible
from ._model import Inventory
from ._playbook import Playbook
from ._variables._reader import ParsedInventory
from ._variables._templates import Templates
from ._versions import _trial


@dataclasses.dataclass
class RunSettings:
    """The inventory, as one task of the action topology has read it.

    Attributes:
        arguments: those of the task.
        variables: the variables of each host of the cluster, not evaluated.
        host_directories: the directories of the files that name these hosts.
        parsed: the variables of the collection, evaluated and converted.
        inventory: the inventory. The records of earlier runs are added to it.
        inventory_directory: the directory that relative paths start from.
        state_directory: the directory of the CAs, the lock and the records.
    """

    action: ActionBase
    arguments: Mapping[str, Any]
    task_vars: dict[str, Any]
    variables: Mapping[str, Mapping[str, Any]]
    host_directories: Collection[str]
    parsed: ParsedInventory
    inventory: Inventory
    inventory_directory: str
    state_directory: str
    problems: list[Problem] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)

    def report(self, problems: Iterable[Problem], warnings: Iterable[str] = ()) -> None:
        """Add the result of a check. Problems of settings that the run does not apply only give a warning."""
        # A later check of the same run must not refuse what the first one has accepted.
        mildest = Effect[self.arguments["refuses"].upper()] if self.is_first_check else Effect.UNUSABLE
        tolerated: list[Problem] = []
        for problem in problems:
            (self.problems if problem.effect >= mildest else tolerated).append(problem)
        self.warnings += [*format_warnings(tolerated, all_hosts=self.inventory.hosts), *warnings]

    @property
    def is_first_check(self) -> bool:
        """A run checks the inventory again when it learns addresses or records. It then passes its ID."""
        return not self.arguments["run"]

    @property
    def checks_manifests(self) -> bool:
        return self.is_first_check and self.arguments["manifests"]

    @property
    def playbook(self) -> Playbook:
        playbook = Playbook(**self.arguments["playbook"])
        if self.inventory.trial.keeps_nodes:
            playbook = dataclasses.replace(playbook, drains=False, renews_pods=False, tests_canaries=False)
        if self.inventory.trial.request == _trial.ROLLBACK:
            # A chart may render other pods for the former version, and a broken add-on must not stop the run.
            playbook = dataclasses.replace(playbook, manages_addons=False)
        return playbook

    @property
    def makes_copy(self) -> bool:
        if not self.inventory.masters or not self.playbook.replaces_etcd:
            return False
        return bool(self.inventory.get_variable(self.inventory.masters[0], "restore_copy_of", ""))

    @property
    def sources(self) -> list[str]:
        return self.task_vars.get("ansible_inventory_sources") or []

    @property
    def play_hosts(self) -> set[str]:
        return set(self.task_vars.get("ansible_play_hosts_all") or ())

    @property
    def extra_names(self) -> Collection[str]:
        return _ansible.get_extra_variable_names(self.task_vars["hostvars"])

    @property
    def templates(self) -> Templates:
        return Templates(self.action, self.task_vars)
