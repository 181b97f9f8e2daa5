# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to install, upgrade or uninstall the release of a Helm chart.

The step addons calls it. It runs Helm on the control node, but not for an unchanged release. It rolls a failed upgrade
back, and finishes what an interrupted run has begun. It keeps PersistentVolumeClaims, PersistentVolumes,
CustomResourceDefinitions and Namespaces. Check mode downloads the chart, and does not pin it.
"""

from __future__ import annotations

import dataclasses
import functools
import math
import time
from collections.abc import Mapping, Sequence
from typing import Any, Literal

from ....module_utils import _diff
from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._kubernetes import _pod_security
from ....module_utils._kubernetes._client import KubernetesError
from ....module_utils._kubernetes._model import KubernetesObject
from ....module_utils._problem import to_one_line
from ..._action import _api, _base
from ..._common import _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology, _observation
from ..._common._run_files import _journal
from ..._observe._preflight import _network_policies
from ..._plan._run import _run_plan
from ..._settings._manifests import _object_diff
from ..._settings._variables import _expressions
from ..._state._pki import _authority
from . import _access, _apply, _crds, _helm, _history, _objects, _render, _row, _source, _values
from ._cluster import ReleaseClient
from ._mask import SecretMask
from ._row import ChartError

State = Literal["absent", "present"]
Depth = Literal["comparison", "checks", "change"]

MAX_SHOWN_WARNINGS = 5
ERRORS_WITHOUT_SECRETS = (
    ChartError,
    ArtifactError,
    OSError,
    _authority.AuthorityError,
    _expressions.ExpressionError,
    _local.LocalError,
)
"""Their messages quote no value of a chart, so they need no mask."""
PLACE = _journal.CLUSTER


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        chart: the keys of the row that describe the chart. With C(state=absent), only C(release) and C(namespace).
        after_changes: in check mode, whether the run would first create objects that the chart may need.
        after_removals: whether the run first deletes objects, whose names the chart may need.
        defined: the CustomResourceDefinitions that manifests of the inventory have. Their copies in the directory
            C(crds) are skipped.
        extend_timeout: whether C(wait_timeout) rises to the C(activeDeadlineSeconds) of a hook.
        namespace_managers: the field manager of each Namespace that the run applies.
        namespaces: the namespaces that entries of the inventory name. The release may take them over if its templates
            have them.
        pod_security: the Pod Security levels of the inventory, by namespace.
        reducible: the CustomResourceDefinitions that may lose a version or a field.
        relative_to: the directory of the inventory, where relative paths begin.
        stop_after: C(comparison) compares the release with the inventory, and returns C(kube_versions). C(checks) also
            pins and renders the chart, and refuses early what the change would refuse. C(change) installs, upgrades or
            uninstalls the release.
        wait_timeout: seconds for this wait, and for each hook.
    """

    state: State = "present"
    chart: Mapping[str, Any]
    name: str
    pki_directory: LocalPath
    relative_to: LocalPath
    after_changes: bool = False
    after_removals: bool = False
    defined: Sequence[str] = ()
    extend_timeout: bool = False
    helm: str = "helm"
    namespace_managers: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    namespaces: Sequence[str] = ()
    pki_passphrase: Secret = ""
    pod_security: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    reducible: Sequence[str] = ()
    stop_after: Depth = "change"
    wait: bool = True
    wait_timeout: float = 300


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    directory = arguments.relative_to
    is_absent = arguments.state == "absent"
    if not is_absent:
        problems = _row.check_chart(arguments.name, arguments.chart, directory=directory)
        lines = [f"{problem.what}. {problem.remedy}." for problem in problems]
        if lines:
            return {"failed": True, "diff": [], "msg": "\n".join(lines)}
    with _helm.open_helm(arguments.helm or "helm", directory=directory) as helm:
        release = _HelmRelease(task, arguments, helm)
        try:
            if is_absent:
                release.ensure_absent()
            else:
                release.ensure_present()
        except (_helm.HelmError, KubernetesError) as error:
            failure = release.explain_failure(error)
        except ERRORS_WITHOUT_SECRETS as error:
            failure = str(error)
        else:
            return release.result
    return {**release.result, "failed": True, "msg": f"Release {release.chart.title}: {failure}"}


class _HelmRelease:
    """Brings one Helm release into the state of the task. C(result) has what has changed so far."""

    def __init__(self, task: _base.Action, arguments: Arguments, helm: _helm.Helm) -> None:
        self._task = task
        self._arguments = arguments
        self._helm = helm
        self._topology = _cluster_topology.get_topology(task.variables)
        self._store = _authority.AuthorityStore(arguments.pki_directory, arguments.pki_passphrase or "")
        self._stop_after: str = arguments.stop_after
        self._changes_cluster = not task.check_mode and self._stop_after == "change"
        self._history = _history.ReleaseHistory()
        self._values: Mapping[str, Any] = {}
        self._chart_text = ""
        self._timeout: float = arguments.wait_timeout
        self.chart = _row.Chart.from_settings(arguments.name, arguments.chart)
        self.result: dict[str, Any] = {"changed": False, "plan": [], "diff": []}

    def ensure_present(self) -> None:
        """Install or upgrade the release if it differs, or go only as far as C(stop_after) says."""
        directory = self._arguments.relative_to
        self._values = _values.read_values(self.chart, directory=directory, loader=self._task.loader)
        setting = _expressions.Evaluator(self._task.templar, self._task.variables).evaluate_for_roles
        source = _source.ChartSource(self.chart, directory, self._helm, setting, self._show_progress)
        if not self._task.check_mode and self._stop_after != "comparison":
            source.pin(source.digest)
        cluster = self._observe()
        before = self._history.deployed.objects if self._history.deployed else []
        missing = cluster.find_missing(before) if cluster else []
        reason = self._history.explain_difference(source.digest, self._values)
        if not reason and missing:
            reason = "objects are missing"
        if self._stop_after == "comparison":
            if reason:
                self.result["kube_versions"] = {self.chart.title: source.content.kube_version}
        elif self._stop_after == "checks":
            if reason:
                self._check_early(self._build_wanted(source), cluster, before=before)
        elif reason:
            existing = [manifest for manifest in before if manifest not in missing]
            self._deploy(self._build_wanted(source), cluster, before=existing, reason=reason)
        elif cluster and not self.chart.skip_crds:
            self._catch_up_definitions(source, cluster)

    def _build_wanted(self, source: _source.ChartSource) -> _render.WantedRelease:
        clear_text_label = _values.encode_clear_text_label(self._values, self._clear_text)
        return _render.WantedRelease(self.chart, source.content, self._values, clear_text_label)

    def _check_early(
        self,
        wanted: _render.WantedRelease,
        cluster: ReleaseClient | None,
        *,
        before: Sequence[KubernetesObject],
    ) -> None:
        """Render the chart, and warn of what would fail the release after the hosts have changed."""
        rendering = self._render_chart(wanted, cluster)
        self._refuse_unenforced_policies(rendering)
        if cluster and self._task.check_mode:
            return
        try:
            self._check_pod_security(rendering, cluster, before=before)
            if cluster and before:
                directory = self._read_crd_directories(wanted, cluster)
                self._warn([self._plan_definitions(directory, rendering, cluster).explain_refusal()])
        except ChartError as refusal:
            self._warn([str(refusal).removesuffix(".")])

    def _refuse_unenforced_policies(self, rendering: _render.RenderedRelease) -> None:
        playbook = _run_plan.load_data()["cluster"]["playbook"]["name"]
        if refusal := _network_policies.explain_refusal(self._topology, rendering.objects, playbook=playbook):
            raise ChartError(refusal)

    def _read_crd_directories(
        self, wanted: _render.WantedRelease, cluster: ReleaseClient | None
    ) -> list[KubernetesObject]:
        kubernetes = self._topology["versions"]["kubernetes"]
        return _render.read_crd_directories(wanted, helm=self._helm, cluster=cluster, kubernetes=kubernetes)

    def _plan_definitions(
        self,
        directory: Sequence[KubernetesObject],
        rendering: _render.RenderedRelease,
        cluster: ReleaseClient | None,
    ) -> _crds.DefinitionPlan:
        return _crds.plan_definitions(
            directory,
            [*rendering.hooks, *rendering.objects],
            cluster=cluster,
            defined=self._arguments.defined,
            reducible=self._arguments.reducible,
        )

    def _catch_up_definitions(self, source: _source.ChartSource, cluster: ReleaseClient) -> None:
        """Apply the directory crds of an unchanged release if no run has done so, or if a loss is confirmed now."""
        last = self._history.revisions[-1]
        # Only the names of definitions have dots.
        confirmed = [name for name in self._arguments.reducible if "." in name]
        if last.get_label(_history.CRDS_LABEL) == _history.APPLIED and not confirmed:
            return
        try:
            directory = self._read_crd_directories(self._build_wanted(source), cluster)
        except (ChartError, ArtifactError) as error:
            # An unchanged release needs neither Helm nor its repository.
            self._warn([f"Its CustomResourceDefinitions may be outdated: {str(error).removesuffix('.')}"])
            return
        definitions = self._plan_definitions(directory, _render.RenderedRelease(), cluster)
        definitions.keep_only_outdated(cluster, reducible=confirmed)
        definitions.drop_unchanged(cluster)
        self._warn([definitions.explain_refusal(), *definitions.warnings])
        if definitions.to_apply:
            headline = f"chart {last.chart} (only its directory crds)"
            self._report_change("upgrade", headline, [], content=source.digest, definitions=definitions.describe())
        if self._changes_cluster:
            cluster.apply_definitions(manifest for _verb, manifest in definitions.to_apply)
            if not definitions.refused:
                cluster.patch_revision(last, {"metadata": {"labels": {_history.CRDS_LABEL: _history.APPLIED}}})

    def _render_and_check(
        self,
        wanted: _render.WantedRelease,
        cluster: ReleaseClient | None,
        *,
        before: Sequence[KubernetesObject],
    ) -> tuple[_render.RenderedRelease, _crds.DefinitionPlan]:
        """Refuse pods that cannot start, and definitions that lose something."""
        directory = self._read_crd_directories(wanted, cluster)
        rendering = self._render_chart(wanted, cluster, definitions=directory)
        self._refuse_unenforced_policies(rendering)
        self._check_pod_security(rendering, cluster, before=before)
        definitions = self._plan_definitions(directory, rendering, cluster)
        if definitions.refused:
            raise ChartError(definitions.explain_refusal())
        if cluster:
            definitions.drop_unchanged(cluster)
        self._warn(definitions.warnings)
        return rendering, definitions

    def _deploy(
        self,
        wanted: _render.WantedRelease,
        cluster: ReleaseClient | None,
        *,
        before: Sequence[KubernetesObject],
        reason: str,
    ) -> None:
        rendering, definitions = self._render_and_check(wanted, cluster, before=before)
        self._report_deployment(wanted, rendering, definitions, before=before, reason=reason)
        if not cluster or not self._changes_cluster:
            return
        if rendering.postponed:
            # The API server can render the templates once it has the kinds of the directory crds.
            cluster.apply_definitions(manifest for _verb, manifest in definitions.to_apply)
            rendering, definitions = self._render_and_check(wanted, cluster, before=before)
        if rendering.postponed:
            reason = self._build_mask().redact_error(rendering.postponed)
            raise ChartError(
                f"Helm refuses the chart: {reason}. Check its values, and that the cluster has all its kinds."
            )
        cluster = self._extend_timeout(rendering.hooks, cluster)
        try:
            self._build_operator().deploy(
                wanted, rendering, definitions=definitions, cluster=cluster, history=self._history
            )
        finally:
            self._warn(self._helm.warnings)
        self._warn(cluster.explain_refused_pods(rendering.objects))

    def ensure_absent(self) -> None:
        """Uninstall the release if it exists, or only check that this is possible."""
        cluster = self._observe()
        last = self._history.last
        if not cluster or not last:
            return
        self._helm.require()
        self._refuse_data_loss(last.delete_hooks, cluster)
        if self._stop_after != "change":
            return

        owned = list(cluster.find_owned(self._history.in_effect))
        live_objects = [live for _manifest, live in owned]
        changes = _objects.describe_changes(live_objects, [], namespace=self.chart.namespace, mask=self._build_mask())
        self._report_change("uninstall", f"chart {last.chart}", changes, content=None)
        if self._changes_cluster:
            to_delete = [manifest for manifest, live in owned if not _objects.is_kept(live)]
            cluster = self._extend_timeout(last.delete_hooks, cluster)
            self._build_operator().uninstall(last, to_delete, cluster=cluster)

    def explain_failure(self, error: Exception) -> str:
        """Return the message for an error of Helm or of the API, without the secrets that it may quote."""
        try:
            mask = self._build_mask()
        except ChartError as damaged_revision:
            # The secrets of that revision are unknown, so the first error cannot be shown.
            raise _base.Refused(str(damaged_revision)) from None
        return f"{mask.redact_error(str(error))}. Remove the cause, and run again."

    def _build_mask(self) -> SecretMask:
        """Build the mask that hides the secret values of the inventory, and those of former revisions."""
        revisions = self._history.in_effect
        names = {self.chart.release, self.chart.namespace}
        secret, public = _values.split_by_secrecy(self._values, self._clear_text)
        for revision in revisions:
            values = revision.record["config"]
            clear_text = self._clear_text | self._history.find_clear_values(revision)
            former_secret, former_public = _values.split_by_secrecy(values, clear_text)
            secret |= former_secret
            public |= former_public
        public_texts = [*names, *public, self._chart_text]
        if revisions:
            public_texts.append(revisions[0].chart_text)
        return SecretMask(secret - names, "\n".join(public_texts))

    @functools.cached_property
    def _clear_text(self) -> set[_values.Leaf]:
        inventories = [str(self._task.variables.get("inventory_file") or "")]
        return _values.find_clear_text(self.chart, directory=self._arguments.relative_to, inventories=inventories)

    def _observe(self) -> ReleaseClient | None:
        """Read the history. Returns None before a run that has to build or repair the cluster first."""
        run = _observation.get_run_id(self._task.variables)
        masters = _observation.get_for_hosts(
            self._topology["masters"], self._task.variables["hostvars"], run=run
        ).values()
        no_api_answered = all(master.get("node") is None and master.get("objects") is None for master in masters)
        is_down = any(masters) and no_api_answered
        has_components = any(master.get("components") for master in masters)
        has_no_api_yet = not self._store.exists(_access.CA_NAME) or (is_down and not has_components)
        if has_no_api_yet and not self._changes_cluster:
            return None
        try:
            cluster = self._connect()
        except (_access.ApiUnreachableError, _authority.AuthorityError):
            if self._changes_cluster or not is_down:
                raise
            return None
        self._history = cluster.read_history()
        if self._history.is_busy(now=time.time()):
            raise ChartError(
                f"Another Helm client has started revision {self._history.number}, "
                "and may still work on it. Wait for it. "
                f"A run takes the release over when this revision is {_history.FOREIGN_HELM_MINUTES} minutes old."
            )
        return cluster

    def _connect(self) -> ReleaseClient:
        """Connect with a new certificate that outlasts the longest command of Helm."""
        minutes = _api.IDENTITY_MINUTES
        if self._changes_cluster:
            minutes += math.ceil(_apply.compute_command_timeout(self._timeout) / 60)
        servers = _access.list_server_urls(self._topology)
        client = _access.connect(servers, store=self._store, helm=self._helm, minutes=minutes)
        return ReleaseClient(client, self.chart, namespaces=self._arguments.namespaces)

    def _extend_timeout(self, hooks: Sequence[KubernetesObject], cluster: ReleaseClient) -> ReleaseClient:
        """Give the hooks the time that they ask for. Return a connection whose certificate lasts that long."""
        deadline = _apply.find_longest_deadline(hooks)
        if not self._arguments.extend_timeout or deadline <= self._timeout:
            return cluster
        self._timeout = deadline
        return self._connect()

    def _check_pod_security(
        self,
        rendering: _render.RenderedRelease,
        cluster: ReleaseClient | None,
        *,
        before: Sequence[KubernetesObject],
    ) -> None:
        """Refuse new or changed workloads whose pods the API server refuses. Without a server, only warn."""
        objects = [*rendering.objects, *rendering.hooks]
        levels = _pod_security.read_levels(objects) | dict(self._arguments.pod_security)
        client = cluster.client if cluster else None
        check = _pod_security.PodSecurityCheck(
            client, levels=levels, managers=self._arguments.namespace_managers, namespace=self.chart.namespace
        )
        refusals = check.explain_refusals(manifest for manifest in objects if manifest not in before)
        if refusals and cluster:
            raise ChartError(f"{self._build_mask().redact_error(refusals)}.")
        if not before:
            self._warn([refusals or check.explain_operator(objects)])

    def _warn(self, texts: Sequence[str]) -> None:
        warnings = [text for text in dict.fromkeys(texts) if text]
        if not warnings:
            return
        if len(warnings) > MAX_SHOWN_WARNINGS and not self._task.is_verbose:
            warnings[MAX_SHOWN_WARNINGS:] = [f"Add -v to see {len(warnings) - MAX_SHOWN_WARNINGS} more warnings"]
        mask = self._build_mask()
        for text in warnings:
            self._task.display.warning(f"Release {self.chart.title}: {mask.redact_error(text)}.")

    def _render_chart(
        self,
        wanted: _render.WantedRelease,
        cluster: ReleaseClient | None,
        *,
        definitions: Sequence[KubernetesObject] = (),
    ) -> _render.RenderedRelease:
        self._chart_text = wanted.content.text
        is_early = self._stop_after == "checks" or (self._arguments.after_changes and not self._changes_cluster)
        kubernetes = self._topology["versions"]["kubernetes"]
        try:
            rendering = _render.render(
                wanted,
                helm=self._helm,
                cluster=cluster,
                history=self._history,
                kubernetes=kubernetes,
                is_early=is_early,
                definitions=definitions,
                replaces=self._arguments.after_removals and not self._changes_cluster,
            )
        except _helm.HelmError as error:
            reason = self._build_mask().redact_error(str(error))
            raise ChartError(f"Helm refuses the chart: {reason}. Correct the chart or its values.") from None
        if rendering.postponed:
            reason = self._build_mask().redact_error(rendering.postponed)
            self._task.display.warning(
                f"Release {self.chart.title} cannot be rendered yet, "
                f"and fails unless the run creates what it lacks: {reason}."
            )
        if cluster:
            self._refuse_data_loss(rendering.hooks, cluster)
        return rendering

    def _refuse_data_loss(self, hooks: Sequence[KubernetesObject], cluster: ReleaseClient) -> None:
        endangered = [
            _objects.describe(hook) for hook in hooks if _objects.is_replaced_with_data(hook) and cluster.read(hook)
        ]
        if endangered:
            names = self._build_mask().redact_error(", ".join(endangered))
            raise ChartError(
                f"Helm would delete {names} with its data, because the chart has it as a hook. "
                "Turn this hook off. Or save the data, and delete the object yourself."
            )

    def _report_deployment(
        self,
        wanted: _render.WantedRelease,
        rendering: _render.RenderedRelease,
        definitions: _crds.DefinitionPlan,
        *,
        before: Sequence[KubernetesObject],
        reason: str,
    ) -> None:
        mask = self._build_mask()
        deployed = self._history.deployed
        new_chart = f"{wanted.content.read_metadata('name')} {wanted.content.read_metadata('version')}"
        headline = f"chart {new_chart}"
        if deployed and deployed.chart != new_chart:
            headline = f"chart {deployed.chart} -> {new_chart}"
        if self._history.last:
            headline += f" ({reason})"

        changes = _objects.describe_changes(before, rendering.objects, namespace=self.chart.namespace, mask=mask)
        for hook in rendering.hooks:
            hook_name = to_one_line(mask.redact(_objects.describe(hook)))
            changes.append((f"run the hook {hook_name}", []))
        if rendering.postponed:
            changes = [("its objects are not known yet", [])]
        # The inputs, because templates may generate random values. A plan file has only a keyed digest of them.
        content = [wanted.content.digest, wanted.values]
        self._report_change(
            self._history.action, headline, changes, content=content, definitions=definitions.describe()
        )

    def _report_change(
        self,
        action: str,
        headline: str,
        changes: Sequence[tuple[str, Sequence[str]]],
        *,
        content: Any,
        definitions: Sequence[str] = (),
    ) -> None:
        """Add a change of the release to the journal, and to the result of the task."""
        notes = self._task.notes
        headline = to_one_line(headline)
        # First, so that the plan of a large chart still names them.
        changes = [*((line, []) for line in definitions), *changes]
        descriptions = [what for what, _diff_lines in changes]
        details = [headline, *descriptions][: _base.MAX_DETAILS]
        notes.add(
            kind="release",
            name=self.chart.title,
            action=action,
            content=[content, self._history.number, *definitions],
            details=details,
            host=_journal.CLUSTER,
        )
        lines = _object_diff.format_changes(changes, is_verbose=self._task.is_verbose)
        self.result = {
            "changed": True,
            "plan": details,
            "diff": [_diff.format_plan([f"{action} release {self.chart.title}: {headline}", *lines])],
        }
        if self._changes_cluster:
            # The history shows it even if the run is killed.
            notes.save(has_changed=True)
            self._show_progress(f"{action}, {headline}")

    def _build_operator(self) -> _apply.ReleaseOperator:
        wait = self._arguments.wait
        return _apply.ReleaseOperator(
            self.chart,
            self._helm,
            self._connect,
            self._build_mask(),
            wait=wait,
            timeout=self._timeout,
            progress=self._show_progress,
        )

    def _show_progress(self, text: str) -> None:
        self._task.display.display(f"release {self.chart.title}: {text}")
