# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks Helm for the objects that a release would have. It changes nothing."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._kubernetes import _client, _manifests_plan
from ....module_utils._kubernetes._model import KubernetesObject
from . import _objects
from ._cluster import ReleaseClient
from ._content import ChartContent
from ._helm import Helm, HelmError
from ._history import ReleaseHistory
from ._row import Chart

_NOT_OWNED = "exists and cannot be imported"
_FOREIGN_NAMESPACE = re.compile(rf'Namespace "([a-z0-9-]+)" in namespace "[^"]*" {_NOT_OWNED}')
_UNKNOWN_KIND = "no matches for kind"
_OTHER_VERSION = "chart requires kubeVersion"
_TEMPLATE_ERRORS = ("execution error at", "nil pointer", "error calling")


@dataclasses.dataclass(frozen=True)
class WantedRelease:
    """A release as the inventory has it. C(clear_text_label) says which of its values are in clear text there."""

    chart: Chart
    content: ChartContent
    values: Mapping[str, Any] = dataclasses.field(repr=False)
    clear_text_label: str

    def build_command(self, verb: str) -> list[str]:
        """Build the arguments of a Helm command that reads the values from L(stdin)."""
        arguments = [verb, self.chart.release, self.content.path, f"--namespace={self.chart.namespace}", "--values=-"]
        if verb == "upgrade":
            # Without any values, an upgrade would keep the former ones.
            arguments.append("--reset-values")
        return arguments

    @property
    def stdin(self) -> bytes:
        # Helm loses a last line without an end if it just fills the buffer.
        return _client.encode_json(self.values) + b"\n"


@dataclasses.dataclass(frozen=True)
class RenderedRelease:
    """The result of the templates.

    Attributes:
        objects: those of the release.
        hooks: those that Helm would run now.
        postponed: Helm's error, if the templates may only lack what the run is going to create. Nothing else is known
            then.
    """

    objects: Sequence[KubernetesObject] = ()
    hooks: Sequence[KubernetesObject] = ()
    postponed: str = ""


def render(
    wanted: WantedRelease,
    *,
    helm: Helm,
    cluster: ReleaseClient | None,
    history: ReleaseHistory,
    kubernetes: str,
    is_early: bool,
    replaces: bool = False,
    definitions: Sequence[KubernetesObject] = (),
) -> RenderedRelease:
    """Render a release against the cluster, or without it if the cluster cannot take the chart yet.

    C(is_early) says that the run may change the cluster before it comes to this release. C(kubernetes) is its version
    then.

    With C(replaces), the run first deletes objects of others that may have the same names. C(definitions) are
    applied before the release.
    """
    refusal = None
    try:
        if cluster:
            try:
                return _separate_hooks(_render_with_namespaces(wanted, helm, history, cluster=cluster), history)
            except HelmError as error:
                if not _may_be_resolved_by_run(error, replaces=replaces):
                    raise
                refusal = error
        manifest = _render_on_client(wanted, helm, cluster=cluster, kubernetes=kubernetes)
        rendering = _separate_hooks(manifest, history)
    except HelmError as error:
        cluster_is_incomplete = is_early or refusal or not cluster
        is_template_error = any(phrase in str(error) for phrase in _TEMPLATE_ERRORS)
        if cluster_is_incomplete and wanted.content.reads_cluster and is_template_error:
            return RenderedRelease(postponed=str(error))
        raise
    if cluster and refusal and not is_early and not _has_all_kinds(cluster, [*definitions, *rendering.objects]):
        raise refusal
    return rendering


def read_crd_directories(
    wanted: WantedRelease, *, helm: Helm, cluster: ReleaseClient | None, kubernetes: str
) -> list[KubernetesObject]:
    """Return the objects in the directories crds of the chart, and of the dependencies that its values enable."""
    files = {} if wanted.chart.skip_crds else wanted.content.list_crd_files()
    if any(name.startswith("charts/") for name in files):
        # Only this command knows which dependencies are enabled. It prints their files as they are.
        output = _render_with_crds(wanted, helm, cluster=cluster, kubernetes=kubernetes)
        files = {name: text for name, text in files.items() if output is None or text.strip() in output}
    # Of two copies, that of the chart itself counts.
    names = sorted(files, key=lambda name: name.startswith("crds/"))
    objects = [item for name in names for item in _objects.parse_manifest(files[name])]
    return list(_objects.index_by_key(objects, wanted.chart.namespace).values())


def _render_with_crds(
    wanted: WantedRelease, helm: Helm, *, cluster: ReleaseClient | None, kubernetes: str
) -> str | None:
    """Return None if the templates fail. L(render) reports why."""
    with contextlib.suppress(HelmError):
        return _render_on_client(wanted, helm, "--include-crds", cluster=cluster, kubernetes=kubernetes)
    if cluster:
        flags = ["--include-crds", "--dry-run=server", "--take-ownership"]
        with contextlib.suppress(HelmError):
            return helm.run([*wanted.build_command("template"), *flags], stdin=wanted.stdin)
    return None


def _may_be_resolved_by_run(error: HelmError, *, replaces: bool) -> bool:
    """Return whether a refusal may end once the run has added kinds, upgraded Kubernetes or deleted objects."""
    message = str(error)
    if _UNKNOWN_KIND in message or _OTHER_VERSION in message:
        return True
    return replaces and _NOT_OWNED in message


def _has_all_kinds(cluster: ReleaseClient, objects: Sequence[KubernetesObject]) -> bool:
    """Return whether the kind of each object is served, or defined by the chart itself."""
    defined = _manifests_plan.find_defined_kinds(objects)
    return all(cluster.is_served(item) or (item["apiVersion"], item["kind"]) in defined for item in objects)


def _render_on_client(
    wanted: WantedRelease, helm: Helm, *flags: str, cluster: ReleaseClient | None, kubernetes: str
) -> str:
    arguments = [*wanted.build_command("template"), f"--kube-version={kubernetes}", *flags]
    if cluster:
        arguments += [f"--api-versions={version}" for version in cluster.list_api_versions()]
    return helm.run(arguments, stdin=wanted.stdin)


def _render_with_namespaces(
    wanted: WantedRelease, helm: Helm, history: ReleaseHistory, *, cluster: ReleaseClient
) -> str:
    """Render on the server, also if the templates have a Namespace that the run is going to hand to the release."""
    try:
        return _render_on_server(wanted, helm, history)
    except HelmError as error:
        namespace = _FOREIGN_NAMESPACE.search(str(error))
        if not namespace or not cluster.is_namespace_free(namespace[1]):
            raise
    return _render_on_server(wanted, helm, history, "--take-ownership")


def _render_on_server(wanted: WantedRelease, helm: Helm, history: ReleaseHistory, *flags: str) -> str:
    if history.action == "upgrade" and not history.interrupted:
        arguments = [*wanted.build_command("upgrade"), "--dry-run=server", "--output=json", *flags]
        release = json.loads(helm.run(arguments, stdin=wanted.stdin))
        hooks = release.get("hooks") or []
        manifests = [part.get("manifest", "").removesuffix("\n") for part in (release, *hooks)]
        return "\n---\n".join(manifests)
    arguments = [*wanted.build_command("template"), "--dry-run=server", *flags]
    if history.action == "upgrade":
        arguments.append("--is-upgrade")
    return helm.run(arguments, stdin=wanted.stdin)


def _separate_hooks(manifest: str, history: ReleaseHistory) -> RenderedRelease:
    objects = _objects.parse_manifest(manifest)
    return RenderedRelease(
        objects=[item for item in objects if not _objects.list_hook_events(item)],
        hooks=[item for item in objects if history.action in _objects.list_hook_events(item)],
    )
