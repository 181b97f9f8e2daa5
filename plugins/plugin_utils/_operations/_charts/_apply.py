# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: installs, upgrades, rolls back and uninstalls a release.

The next run can go on after each step.
"""

from __future__ import annotations

import contextlib
import dataclasses
from collections.abc import Callable, Sequence

from ....module_utils._kubernetes._client import KubernetesError
from ....module_utils._kubernetes._model import KubernetesObject
from . import _crd_rollback, _crds, _helm, _history, _objects
from ._cluster import ReleaseClient
from ._history import ReleaseHistory, Revision
from ._mask import SecretMask
from ._render import RenderedRelease, WantedRelease
from ._row import Chart, ChartError

MAX_SHOWN_CAUSES = 5
MAX_HOOK_SECONDS = 3600
MAX_WAITS = 6
"""Helm's timeout is for each hook, and for the objects. One command gets this many of them."""


def compute_command_timeout(timeout: float) -> float:
    """Return the seconds after which a command of Helm is ended."""
    return _helm.COMMAND_SECONDS + MAX_WAITS * timeout


def find_longest_deadline(hooks: Sequence[KubernetesObject]) -> int:
    """Return the seconds that the slowest hook allows itself; 0 if none says so."""
    deadlines = [hook["spec"].get("activeDeadlineSeconds") for hook in hooks if isinstance(hook.get("spec"), dict)]
    longest = max((seconds for seconds in deadlines if isinstance(seconds, int)), default=0)
    return min(longest, MAX_HOOK_SECONDS)


@dataclasses.dataclass(frozen=True)
class ReleaseOperator:
    """Changes one release.

    Attributes:
        chart: its settings in the inventory.
        helm: does most of the work.
        connect: finds an API server, and gives Helm a new certificate.
        mask: hides the secrets in errors and progress.
        wait: whether to wait for the objects. Helm always waits for hooks.
        timeout: seconds for each wait.
        progress: prints a line.
    """

    chart: Chart
    helm: _helm.Helm
    connect: Callable[[], ReleaseClient]
    mask: SecretMask
    wait: bool
    timeout: float
    progress: Callable[[str], None]

    def deploy(
        self,
        wanted: WantedRelease,
        rendering: RenderedRelease,
        *,
        definitions: _crds.DefinitionPlan,
        cluster: ReleaseClient,
        history: ReleaseHistory,
    ) -> None:
        """Install or upgrade the release. A failed upgrade is rolled back, unless its entry forbids that."""
        cluster.prepare_namespaces(rendering.objects)
        _prepare_revision(cluster, history)
        cluster.apply_definitions(manifest for _verb, manifest in definitions.to_apply)
        self._delete_leftovers(rendering, cluster, history)
        labels = history.format_labels(wanted.content.digest, wanted.clear_text_label)
        labels += f",{_history.CRDS_LABEL}={'skipped' if self.chart.skip_crds else _history.APPLIED}"
        arguments = [*wanted.build_command(history.action), f"--labels={labels}"]
        if history.action == "install":
            arguments += ["--replace", "--skip-crds", *self._build_apply_flags(None)]
        else:
            arguments += self._build_apply_flags(history.last)
        failure = self._run_helm(arguments, cluster, [*rendering.hooks, *rendering.objects], stdin=wanted.stdin)
        if failure:
            outcome = self._roll_back(history, definitions)
            remedy = "Remove the cause, and run again."
            if "deadline exceeded" in failure:
                remedy += f" If it only needs more than {self.timeout:g} s, raise timeout in its entry."
            raise ChartError(f"The {history.action} failed: {failure}. {outcome} {remedy}")

    def uninstall(self, last: Revision, to_delete: Sequence[KubernetesObject], *, cluster: ReleaseClient) -> None:
        """Uninstall the release, and delete only the given objects.

        Helm deletes what the last revision lists, whatever annotations the objects have by now. So that list is
        replaced first.
        """
        patch = last.build_patch(
            _history.UNINSTALLING, "Removed from the inventory", manifest=_objects.format_manifest(to_delete)
        )
        cluster.patch_revision(last, patch)
        arguments = ["uninstall", self.chart.release, f"--namespace={self.chart.namespace}"]
        failure = self._run_helm(arguments, cluster, [*last.delete_hooks, *to_delete])
        if not failure:
            return
        if not self._cancel_uninstall(last, to_delete):
            raise ChartError(f"The uninstall failed: {failure}. Remove the cause, and run again.")
        raise ChartError(
            f"The uninstall failed before Helm deleted anything: {failure}. The release stays installed. "
            "If a hook has refused, do what the log of its pod asks for, and run again. "
            "Or put the entry back, to keep the release or to change its values. "
            "To manage it with Helm yourself, run once with prune: false in the entry."
        )

    def _cancel_uninstall(self, before: Revision, to_delete: Sequence[KubernetesObject]) -> bool:
        """Restore the last revision if Helm has deleted nothing, and return whether that was done."""
        if before.status == _history.UNINSTALLING:
            return False
        with contextlib.suppress(ChartError, KubernetesError):
            cluster = self.connect()
            last = cluster.read_history().last
            live_objects = map(cluster.read, to_delete)
            is_whole = all(live and not live["metadata"].get("deletionTimestamp") for live in live_objects)
            if last and last.number == before.number and is_whole:
                cluster.patch_revision(last, last.build_patch(before.status, before.description, **before.record))
                return True
        return False

    def _delete_leftovers(self, rendering: RenderedRelease, cluster: ReleaseClient, history: ReleaseHistory) -> None:
        """Delete the objects that only a failed revision had, because Helm forgets them."""
        deployed_objects = history.deployed.objects if history.deployed else []
        known = _objects.index_by_key([*rendering.objects, *deployed_objects], self.chart.namespace)
        failed_revisions = [revision for revision in history.in_effect if revision is not history.deployed]
        for manifest, live in cluster.find_owned(failed_revisions):
            if not _objects.is_kept(live) and _objects.build_key(manifest, self.chart.namespace) not in known:
                cluster.delete(live)

    def _roll_back(self, before: ReleaseHistory, definitions: _crds.DefinitionPlan) -> str:
        """Roll a failed upgrade back, and return a sentence about the outcome.

        Helm's own rollback would delete the volumes that the failed revision has added.
        """
        try:
            cluster = self.connect()
            history = cluster.read_history()
            if history.number == before.number or not (history.last and history.last.is_own):
                return "Helm has created no revision."
            target = before.deployed
            if not target:
                return "There is no revision to roll back to, so its objects stay."
            if not self.chart.rollback:
                return "It was not rolled back, because its entry has rollback: false."
            _prepare_revision(cluster, history)
            directory = _crd_rollback.plan_directory(
                definitions.replaced, cluster=cluster, has_failed_before=before.number != target.number
            )
            _keep_definitions(cluster, history, target=target.number)
            cluster.apply_definitions(directory)
        except (ChartError, KubernetesError) as error:
            return f"It was not rolled back: {self.mask.redact_error(str(error))}."
        self.progress(f"the upgrade failed, roll back to revision {target.number}")
        arguments = [
            "rollback",
            self.chart.release,
            str(target.number),
            f"--namespace={self.chart.namespace}",
            *self._build_apply_flags(target),
        ]
        failure = self._run_helm(arguments, cluster, target.objects)
        if failure:
            return f"The rollback to revision {target.number} failed too: {failure}."
        return f"It was rolled back to revision {target.number}, which rollback: false in its entry would prevent."

    def _build_apply_flags(self, revision: Revision | None) -> list[str]:
        """Return the flags for a revision that is applied in the same way as C(revision).

        The inventory wins over kubectl. A release of Helm 3 stays with client-side apply, which has no conflicts.
        """
        flags = []
        if not revision or revision.record.get("apply_method") == "ssa":
            flags.append("--force-conflicts")
        if self.wait:
            flags.append("--wait-for-jobs")
        return flags

    def _run_helm(
        self,
        arguments: Sequence[str],
        cluster: ReleaseClient,
        objects: Sequence[KubernetesObject],
        *,
        stdin: bytes = b"",
    ) -> str:
        """Run Helm, and return why it has failed; empty if it has not. C(objects) are those that it waits for."""

        def show_progress(seconds: float) -> None:
            causes = cluster.explain_pending(objects)[:MAX_SHOWN_CAUSES]
            if not causes:
                causes = [f"helm {arguments[0]}"]
            for cause in causes:
                self.progress(f"waiting for {seconds:.0f} s: {self.mask.redact_error(cause)}")

        strategy = "watcher" if self.wait else "hookOnly"
        wait_flags = [f"--wait={strategy}", f"--timeout={max(self.timeout, 1):.0f}s"]
        try:
            self.helm.run(
                [*arguments, *wait_flags],
                stdin=stdin,
                seconds=compute_command_timeout(self.timeout),
                progress=show_progress,
            )
        except _helm.HelmError as error:
            reasons = [str(error), *cluster.explain_pending(objects)[:MAX_SHOWN_CAUSES]]
            return ". ".join(self.mask.redact_error(reason) for reason in reasons)
        return ""


def _keep_definitions(cluster: ReleaseClient, history: ReleaseHistory, *, target: int) -> None:
    """Write the newer CustomResourceDefinitions into the revision that Helm is going to roll back to."""
    for revision in history.revisions:
        if revision.number != target:
            continue
        objects = _crd_rollback.plan_templates(revision.objects, history.revisions[-1].objects, cluster=cluster)
        if objects != revision.objects:
            patch = revision.build_patch(
                revision.status, revision.description, manifest=_objects.format_manifest(objects)
            )
            cluster.patch_revision(revision, patch)


def _prepare_revision(cluster: ReleaseClient, history: ReleaseHistory) -> None:
    """Protect the objects with data, and mark an interrupted revision as failed, so that Helm can make a new one."""
    cluster.protect_data(history)
    stuck = history.interrupted
    if stuck:
        cluster.patch_revision(stuck, stuck.build_patch(_history.FAILED, f"Interrupted while {stuck.status}"))
