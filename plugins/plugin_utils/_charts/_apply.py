# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: installs, upgrades, rolls back and uninstalls a release. The next run can go on after each step."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._client import KubernetesError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _helm, _history, _objects
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._cluster import Cluster
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._history import History, Revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._mask import Mask
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._render import Rendering, Wanted
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import Chart, ChartError

SHOWN_CAUSES = 5
MOST_WAITS = 6
"""Helm's timeout is for each hook, and for the objects. One command gets this many of them."""


def longest(timeout: float) -> float:
    """The seconds after which a command of Helm is ended."""
    return _helm.SECONDS + MOST_WAITS * timeout


@dataclasses.dataclass(frozen=True)
class Operator:
    """Changes one release.

    Attributes:
        chart: its row.
        helm: does most of the work.
        connect: finds an API server, and gives Helm a new certificate.
        mask: hides the secrets in errors and progress.
        wait: whether to wait for the objects. Helm always waits for hooks.
        timeout: seconds for each wait.
        progress: prints a line.
    """

    chart: Chart
    helm: _helm.Helm
    connect: Callable[[], Cluster]
    mask: Mask
    wait: bool
    timeout: float
    progress: Callable[[str], None]

    def deploy(self, wanted: Wanted, rendering: Rendering, *, cluster: Cluster, history: History) -> None:
        cluster.create_namespace(rendering.objects)
        _prepare(cluster, history)
        if not rendering.postponed:
            self._delete_leftovers(rendering, cluster, history)
        words = [*wanted.command(history.action), f"--labels={history.labels(wanted.content.digest, wanted.marks)}"]
        words += (
            ["--replace", *self._apply_flags(None)] if history.action == "install" else self._apply_flags(history.last)
        )
        if failure := self._run(words, cluster, [*rendering.hooks, *rendering.objects], stdin=wanted.stdin):
            raise ChartError(
                f"The {history.action} failed: {failure}. {self._recover(history)} Remove the cause, and run again."
            )

    def uninstall(self, last: Revision, doomed: Sequence[_objects.Thing], *, cluster: Cluster) -> None:
        """Helm deletes what the last revision lists, whatever annotations the objects have by now. So that list is replaced first."""
        cluster.amend(
            last, last.patch(_history.UNINSTALLING, "Removed from the inventory", manifest=_objects.manifest(doomed))
        )
        if failure := self._run(
            ["uninstall", self.chart.release, f"--namespace={self.chart.namespace}"], cluster, doomed
        ):
            raise ChartError(f"The uninstall failed: {failure}. Remove the cause, and run again.")

    def _delete_leftovers(self, rendering: Rendering, cluster: Cluster, history: History) -> None:
        """Helm forgets the objects that only a failed revision had."""
        known = _objects.by_key(
            [*rendering.objects, *(history.deployed.objects if history.deployed else ())], self.chart.namespace
        )
        for thing, live in cluster.owned(one for one in history.in_effect if one is not history.deployed):
            if not _objects.is_kept(live) and known.keys().isdisjoint(_objects.by_key([thing], self.chart.namespace)):
                cluster.delete(live)

    def _recover(self, before: History) -> str:
        """Returns what has become of the release. Helm's own rollback would delete the volumes that the failed revision has added."""
        try:
            cluster = self.connect()
            history = cluster.history()
            if history.number == before.number or not (history.last and history.last.is_own):
                return "Helm has made no revision."
            if not (target := before.deployed):
                return "There is no revision to roll back to, so its objects stay."
            _prepare(cluster, history)
        except (ChartError, KubernetesError) as error:
            return f"It was not rolled back: {self.mask.message(str(error))}."
        self.progress(f"the upgrade failed, roll back to revision {target.number}")
        words = [
            "rollback",
            self.chart.release,
            str(target.number),
            f"--namespace={self.chart.namespace}",
            *self._apply_flags(target),
        ]
        if failure := self._run(words, cluster, target.objects):
            return f"The rollback to revision {target.number} failed too: {failure}."
        return f"It was rolled back to revision {target.number}."

    def _apply_flags(self, model: Revision | None) -> list[str]:
        """The inventory wins over kubectl. A release of Helm 3 stays with client-side apply, which has no conflicts."""
        flags = {
            "--force-conflicts": not model or model.record.get("apply_method") == "ssa",
            "--wait-for-jobs": self.wait,
        }
        return [flag for flag, is_set in flags.items() if is_set]

    def _run(
        self, words: Sequence[str], cluster: Cluster, things: Sequence[_objects.Thing], *, stdin: bytes = b""
    ) -> str:
        """Why the command has failed; empty if it has not."""

        def progress(seconds: float) -> None:
            for cause in cluster.causes(things)[:SHOWN_CAUSES] or [f"helm {words[0]}"]:
                self.progress(f"waiting for {seconds:.0f} s: {self.mask.message(cause)}")

        waits = [f"--wait={'watcher' if self.wait else 'hookOnly'}", f"--timeout={max(self.timeout, 1):.0f}s"]
        try:
            self.helm.run([*words, *waits], stdin=stdin, seconds=longest(self.timeout), progress=progress)
        except _helm.HelmError as error:
            return ". ".join(map(self.mask.message, [str(error), *cluster.causes(things)[:SHOWN_CAUSES]]))
        return ""


def _prepare(cluster: Cluster, history: History) -> None:
    """Before Helm makes a revision."""
    cluster.protect(history)
    if stuck := history.interrupted:
        cluster.amend(stuck, stuck.patch(_history.FAILED, f"Interrupted while {stuck.status}"))
