# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module helm_release. It runs Helm on the control node, and no module on a host."""

from __future__ import annotations

import functools
import math
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._client import KubernetesError
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api, _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import (
    _access,
    _apply,
    _helm,
    _history,
    _objects,
    _render,
    _row,
    _source,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._cluster import Cluster
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._mask import Mask
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import ChartError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

ARGUMENT_SPEC: dict[str, Any] = {
    "after_changes": {"type": "bool", "default": False},
    "after_removals": {"type": "bool", "default": False},
    "chart": {"type": "dict", "required": True},
    "helm": {"type": "str", "default": "helm"},
    "name": {"type": "str", "required": True},
    "pki_directory": {"type": "path", "required": True},
    "pki_passphrase": {"type": "str", "default": "", "no_log": True},
    "relative_to": {"type": "path"},
    "state": {"type": "str", "choices": ["absent", "fetched", "present", "removable"], "default": "present"},
    "wait": {"type": "bool", "default": True},
    "wait_timeout": {"type": "float", "default": 300},
}
OWN_ERRORS = (
    ChartError,
    ArtifactError,
    OSError,
    _authority.AuthorityError,
    _expressions.ExpressionError,
    _local.LocalError,
)
"""Their messages quote no value."""


class ActionModule(_base.LocalAction):
    """Compare a release with its row. Call Helm only if they differ."""

    ARGUMENT_SPEC = ARGUMENT_SPEC
    PLACE = _journal.CLUSTER

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = str(arguments["relative_to"] or task_vars.get("playbook_dir") or ".")
        is_absent = arguments["state"] in ("absent", "removable")
        if not is_absent and (problems := [*_row.problems(arguments["name"], arguments["chart"], directory=directory)]):
            return {"failed": True, "diff": [], "msg": "\n".join(f"{one.what}. {one.remedy}." for one in problems)}
        with _helm.opened(arguments["helm"] or "helm", directory=directory) as helm:
            release = _Release(self, {**arguments, "relative_to": directory}, task_vars, helm)
            try:
                (release.absent if is_absent else release.present)()
            except (_helm.HelmError, KubernetesError) as error:
                failure = f"{release.mask().message(str(error))}. Remove the cause, and run again."
            except OWN_ERRORS as error:
                failure = str(error)
            else:
                return release.result
        return {**release.result, "failed": True, "msg": f"Release {release.chart.title}: {failure}"}


class _Release:
    """One call of the action."""

    def __init__(
        self, action: ActionModule, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], helm: _helm.Helm
    ) -> None:
        self._action, self._arguments, self._variables, self._helm = action, arguments, task_vars, helm
        self._topology = _cluster_topology.of(task_vars)
        self._store = _authority.AuthorityStore(arguments["pki_directory"], arguments["pki_passphrase"] or "")
        self._applies = not action._task.check_mode and arguments["state"] in ("absent", "present")
        self._history = _history.History()
        self._values: Mapping[str, Any] = {}
        self._chart_text = ""
        self.chart = _row.Chart.of(arguments["name"], arguments["chart"])
        self.result: dict[str, Any] = {"changed": False, "plan": [], "diff": []}

    def present(self) -> None:
        directory = self._arguments["relative_to"]
        self._values = _values.read(self.chart, directory=directory, loader=self._action._loader)
        setting = _expressions.Evaluator(self._action._templar, self._variables).for_roles
        source = _source.Source(self.chart, directory, self._helm, setting, self._progress)
        if not self._action._task.check_mode:
            source.pin(source.digest)
        cluster = self._observe()
        before = self._history.deployed.objects if self._history.deployed else []
        missing = cluster.missing(before) if cluster else []
        if not (
            reason := self._history.reason(source.digest, self._values) or ("objects are missing" if missing else "")
        ):
            return
        wanted = _render.Wanted(self.chart, source.content, self._values, _values.marks(self._values, self._clear_text))
        rendering = self._rendering(wanted, cluster)
        if self._arguments["state"] == "fetched":
            return
        self._note_deployment(
            wanted, rendering, before=[thing for thing in before if thing not in missing], reason=reason
        )
        if cluster and self._applies:
            self._operator().deploy(wanted, rendering, cluster=cluster, history=self._history)

    def absent(self) -> None:
        cluster = self._observe()
        if not (cluster and (last := self._history.last)):
            return
        self._helm.require()
        self._refuse_data_loss([hook for hook in last.hooks if "delete" in _objects.events(hook)], cluster)
        if self._arguments["state"] == "removable":
            return
        owned = [*cluster.owned(self._history.in_effect)]
        changes = _objects.changes(
            [live for _thing, live in owned], [], namespace=self.chart.namespace, mask=self.mask()
        )
        self._note("uninstall", f"chart {last.chart}", changes, content=None)
        if self._applies:
            self._operator().uninstall(
                last, [thing for thing, live in owned if not _objects.is_kept(live)], cluster=cluster
            )

    def mask(self) -> Mask:
        """It also hides the secrets of former revisions."""
        former, names = self._history.in_effect, {self.chart.release, self.chart.namespace}
        secret, public = _values.split(self._values, self._clear_text)
        for one in former:
            hidden, shown = _values.split(one.record["config"], self._clear_text | self._history.clear_values(one))
            secret, public = secret | hidden, public | shown
        return Mask(
            secret - names, "\n".join([*names, *public, self._chart_text, *(one.chart_text for one in former[:1])])
        )

    @functools.cached_property
    def _clear_text(self) -> set[_values.Leaf]:
        inventories = [str(self._variables.get("inventory_file") or "")]
        return _values.in_clear_text(self.chart, directory=self._arguments["relative_to"], inventories=inventories)

    def _observe(self) -> Cluster | None:
        """Read the history. Returns None before a run that has to build or repair the cluster first."""
        masters = _observation.of_hosts(
            self._topology["masters"], self._variables["hostvars"], run=_observation.run_of(self._variables)
        ).values()
        is_down = any(masters) and all(one.get("node") is None and one.get("objects") is None for one in masters)
        is_new = not self._store.exists(_access.AUTHORITY) or (
            is_down and not any(one.get("components") for one in masters)
        )
        if is_new and not self._applies:
            return None
        try:
            cluster = self._connect()
        except (_access.Unreachable, _authority.AuthorityError):
            if self._applies or not is_down:
                raise
            return None
        self._history = cluster.history()
        if self._history.is_busy(now=time.time()):
            raise ChartError(
                f"Somebody else's Helm has begun revision {self._history.number}, and may still work on it. Wait for it. "
                f"A run takes the release over when this revision is {_history.FOREIGN_MINUTES} minutes old."
            )
        return cluster

    def _connect(self) -> Cluster:
        minutes = (
            _api.IDENTITY_MINUTES + math.ceil(_apply.longest(self._arguments["wait_timeout"]) / 60) * self._applies
        )
        return Cluster(
            _access.connect(_access.servers(self._topology), store=self._store, helm=self._helm, minutes=minutes),
            self.chart,
        )

    def _rendering(self, wanted: _render.Wanted, cluster: Cluster | None) -> _render.Rendering:
        self._chart_text = wanted.content.text
        is_early = self._arguments["state"] == "fetched" or (self._arguments["after_changes"] and not self._applies)
        kubernetes = self._topology["versions"]["kubernetes"]
        try:
            rendering = _render.render(
                wanted,
                helm=self._helm,
                cluster=cluster,
                history=self._history,
                kubernetes=kubernetes,
                is_early=is_early,
                replaces=self._arguments["after_removals"] and not self._applies,
            )
        except _helm.HelmError as error:
            raise ChartError(
                f"Helm refuses the chart: {self.mask().message(str(error))}. Correct the chart or its values."
            ) from None
        if rendering.postponed:
            reason = self.mask().message(rendering.postponed)
            self._action._display.warning(
                f"Release {self.chart.title} cannot be rendered yet, and fails unless the run creates what it lacks: {reason}."
            )
        if cluster:
            self._refuse_data_loss(rendering.hooks, cluster)
        return rendering

    def _refuse_data_loss(self, hooks: Sequence[_objects.Thing], cluster: Cluster) -> None:
        if endangered := [
            _objects.title(hook) for hook in hooks if _objects.is_replaced_with_data(hook) and cluster.live(hook)
        ]:
            raise ChartError(
                f"Helm would delete {self.mask().message(', '.join(endangered))} with its data, because the chart has it as a hook. "
                "Turn this hook off. Or save the data, and delete the object yourself."
            )

    def _note_deployment(
        self, wanted: _render.Wanted, rendering: _render.Rendering, *, before: Sequence[_objects.Thing], reason: str
    ) -> None:
        mask, deployed = self.mask(), self._history.deployed
        charts = [
            *([deployed.chart] if deployed else []),
            f"{wanted.content.about('name')} {wanted.content.about('version')}",
        ]
        changes = _objects.changes(before, rendering.objects, namespace=self.chart.namespace, mask=mask)
        changes += [(f"run the hook {one_line(mask.name(_objects.title(hook)))}", []) for hook in rendering.hooks]
        head = f"chart {' -> '.join(dict.fromkeys(charts))}" + (f" ({reason})" if self._history.last else "")
        # The inputs, because templates may generate random values. A plan file has only a keyed digest of them.
        content = [wanted.content.digest, wanted.values]
        self._note(
            self._history.action,
            head,
            [("its objects are not known yet", [])] if rendering.postponed else changes,
            content=content,
        )

    def _note(self, action: str, head: str, changes: Sequence[tuple[str, Sequence[str]]], *, content: Any) -> None:
        notes, head = self._action.notes, one_line(head)
        details = [head, *(what for what, _lines in changes)][: _base.MAX_DETAILS]
        notes.add(
            kind="release",
            name=self.chart.title,
            action=action,
            content=[content, self._history.number],
            details=details,
            host=_journal.CLUSTER,
        )
        lines = [line for what, own in changes for line in (what, *own)]
        self.result = {
            "changed": True,
            "plan": details,
            "diff": [_diff.of_plan([f"{action} release {self.chart.title}: {head}", *lines])],
        }
        if self._applies:
            # The history shows it even if the run is killed.
            notes.save(has_changed=True)
            self._progress(f"{action}, {head}")

    def _operator(self) -> _apply.Operator:
        wait, timeout = self._arguments["wait"], self._arguments["wait_timeout"]
        return _apply.Operator(
            self.chart, self._helm, self._connect, self.mask(), wait=wait, timeout=timeout, progress=self._progress
        )

    def _progress(self, text: str) -> None:
        self._action._display.display(f"release {self.chart.title}: {text}")
