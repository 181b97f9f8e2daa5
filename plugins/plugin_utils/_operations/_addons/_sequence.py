# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: takes the steps of a plan in order. A failure stops only what depends on it."""

from __future__ import annotations

import contextlib
import dataclasses
from collections.abc import Collection, Iterator, Sequence

from ....module_utils._kubernetes._manifests_plan import ObjectIdentity
from ....module_utils._problem import show_name
from ..._action import _base
from ..._settings._addon_table import Addon
from . import _apply, _plan, _wanted


@dataclasses.dataclass(frozen=True)
class Decision:
    """What a run does. C(addons) are those that this playbook applies, and C(applied) all objects of the inventory."""

    plan: _plan.AddonPlan
    addons: Sequence[Addon]
    applied: Sequence[ObjectIdentity]


class AddonSequence:
    """Carries out one decision."""

    def __init__(self, installer: _apply.AddonInstaller, wanted: _wanted.WantedAddons, decision: Decision) -> None:
        self._installer = installer
        self._wanted = wanted
        self._decision = decision
        self._failures: dict[str, str] = {}

    def run(self, *, unhealthy: Collection[str], wait: bool) -> None:
        """Apply all that can be applied. Then raise L(_base.Refused) with all failures."""
        plan = self._decision.plan
        self._installer.write_records(plan.records)
        for removal in plan.removals:
            if removal.is_early:
                self._remove(removal)
        self._apply_definitions()
        self._apply_namespaces()
        for addon in self._decision.addons:
            is_healthy = addon.name not in unhealthy and addon.name not in plan.records
            self._install(dataclasses.replace(addon, wait=wait and addon.wait), is_healthy=is_healthy)
        if _wanted.OTHERS not in self._failures:
            with self._noting_failure(_wanted.OTHERS):
                self._installer.apply_others()
        # Any add-on that has failed may have the successors of these objects. Their records keep them for the next run.
        is_complete = not self._failures
        for removal in plan.removals:
            if is_complete and not removal.is_early:
                self._remove(removal)
        if self._failures:
            raise _base.Refused("\n".join(self._failures.values()))

    @contextlib.contextmanager
    def _noting_failure(self, name: str) -> Iterator[None]:
        try:
            yield
        except _base.Refused as error:
            self._failures.setdefault(name, str(error))

    def _apply_definitions(self) -> None:
        """Apply all with one call. Only if that fails, find out whose they are."""
        try:
            self._installer.apply_definitions()
        except _base.Refused:
            for name in [*(addon.name for addon in self._decision.addons), _wanted.OTHERS]:
                with self._noting_failure(name):
                    self._installer.apply_definitions(name)

    def _apply_namespaces(self) -> None:
        addons = [addon for addon in self._decision.addons if addon.namespace]
        if not addons:
            return
        try:
            self._installer.apply_namespaces()
        except _base.Refused:
            for addon in addons:
                with self._noting_failure(addon.name):
                    self._installer.apply_namespaces(addon)

    def _install(self, addon: Addon, *, is_healthy: bool) -> None:
        if addon.name in self._failures:
            return
        missing = [name for name in addon.needs if name in self._failures]
        if missing:
            self._failures[addon.name] = f"Add-on {addon.name} was skipped, because it needs {', '.join(missing)}."
            return
        with self._noting_failure(addon.name):
            self._installer.install(addon, self._wanted.objects[addon.name], is_healthy=is_healthy)

    def _remove(self, removal: _plan.AddonRemoval) -> None:
        """Remove what an add-on no longer has, unless its earlier removal has failed, or something left needs it."""
        if removal.name in self._failures:
            return
        for other in self._decision.plan.removals:
            if other.name in self._failures and removal.name in other.needs:
                self._failures[removal.name] = (
                    f"Add-on {show_name(removal.name)} keeps its objects, because {show_name(other.name)} needs it."
                )
                return
        with self._noting_failure(removal.name):
            self._installer.remove(removal, applied=self._decision.applied)
