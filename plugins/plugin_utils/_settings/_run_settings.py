# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the steps of the inventory check share, and what they have found."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, Literal

from ansible.plugins.action import ActionBase

from ...module_utils._problem import Effect, Problem, format_warnings
from .._common import _ansible
from ._model import Inventory
from ._playbook import Playbook
from ._variables._reader import ParsedInventory
from ._variables._templates import Templates
from ._versions import _trial


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the step topology.

    Attributes:
        abilities: what the kernels of all nodes can do, such as C(nftables) and C(policies). It decides the defaults of
            a new cluster. C(policies) also makes a running cluster enforce NetworkPolicies by default.
        addresses: addresses that this run has found, by host. They are added to C(node_addresses.txt) next to the
            inventory, if the step takes the run lock.
        expelled: hosts that will be expelled in this run, in addition to those in C(expelled_hosts.txt) next to the
            inventory.
        installs: whether this run installs binaries. The step then checks that their source directory exists.
        lock: whether to take the run lock that prevents two runs on the same inventory. It is never taken in check
            mode.
        manifests: whether to read and check the manifests that the inventory names. A playbook that applies none must
            not depend on them.
        needs_addresses: whether to fail if the address of a master or of an etcd member is not known yet.
        playbook: what the playbook says about itself. The step begins the plan of the run with it.
        provisional: whether the run reads the cluster records next. It then computes the topology again if
            C(needs_addresses) is not met.
        refuses: the mildest kind of problem that stops the run. Milder ones give a warning. C(ineffective) is for a run
            that applies settings, and C(no_start) for one that has another purpose but writes the files of components.
        replaced: etcd members that will be replaced in this run, each with its spare. They are added to those in
            C(etcd_replaced.txt) next to the inventory.
        run_id: ID of the run, if it already has one. Facts that were collected with this ID stay valid.
        saves_keys: whether this run saves an archive of the keys. The step then refuses an empty
            C(pki_archive_passphrase).
    """

    abilities: Sequence[str] = ()
    addresses: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    expelled: Sequence[str] = ()
    installs: bool = False
    lock: bool = True
    manifests: bool = True
    needs_addresses: bool = False
    playbook: Playbook = dataclasses.field(default_factory=Playbook)
    provisional: bool = False
    refuses: Literal["ineffective", "no_start", "unusable"] = "ineffective"
    replaced: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    run_id: str = ""
    saves_keys: bool = False


@dataclasses.dataclass
class RunSettings:
    """The inventory, as one task of the step topology has read it.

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
    arguments: Arguments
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
        mildest = Effect[self.arguments.refuses.upper()] if self.is_first_check else Effect.UNUSABLE
        tolerated: list[Problem] = []
        for problem in problems:
            (self.problems if problem.effect >= mildest else tolerated).append(problem)
        self.warnings += [*format_warnings(tolerated, all_hosts=self.inventory.hosts), *warnings]

    @property
    def is_first_check(self) -> bool:
        """A run checks the inventory again when it learns addresses or records. It then passes its ID."""
        return not self.arguments.run_id

    @property
    def checks_manifests(self) -> bool:
        return self.is_first_check and self.arguments.manifests

    @property
    def playbook(self) -> Playbook:
        playbook = self.arguments.playbook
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
