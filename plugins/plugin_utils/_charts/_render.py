# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks Helm for the objects that a release would have. It changes nothing."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _objects
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._cluster import Cluster
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._content import Content
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._helm import Helm, HelmError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._history import History
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import Chart

_NOT_OWNED = "exists and cannot be imported"
_UNKNOWN_KIND, _OTHER_VERSION = "no matches for kind", "chart requires kubeVersion"
_OF_TEMPLATE = ("execution error at", "nil pointer", "error calling")


@dataclasses.dataclass(frozen=True)
class Wanted:
    """A release as the inventory has it. C(marks) says which of its values are in clear text there."""

    chart: Chart
    content: Content
    values: Mapping[str, Any] = dataclasses.field(repr=False)
    marks: str

    def command(self, verb: str) -> list[str]:
        """Helm reads L(stdin) then. Without any values, an upgrade would keep the former ones."""
        words = [verb, self.chart.release, self.content.path, f"--namespace={self.chart.namespace}", "--values=-"]
        return [*words, "--reset-values"] if verb == "upgrade" else words

    @property
    def stdin(self) -> bytes:
        # Helm loses a last line without an end if it just fills the buffer.
        return _client.encoded(self.values) + b"\n"


@dataclasses.dataclass(frozen=True)
class Rendering:
    """The result of the templates.

    Attributes:
        objects: those of the release.
        hooks: those that Helm would run now.
        postponed: Helm's error, if the templates may only lack what the run is going to create. Nothing else is known then.
    """

    objects: Sequence[_objects.Thing] = ()
    hooks: Sequence[_objects.Thing] = ()
    postponed: str = ""


def render(
    wanted: Wanted,
    *,
    helm: Helm,
    cluster: Cluster | None,
    history: History,
    kubernetes: str,
    is_early: bool,
    replaces: bool = False,
) -> Rendering:
    """C(is_early) says that the run may change the cluster before it comes to this release. C(kubernetes) is its version then.

    With C(replaces), the run first deletes objects of others that may have the same names.
    """
    refusal = None
    try:
        if cluster:
            try:
                return _sorted(_with_cluster(wanted, helm, history), history)
            except HelmError as error:
                if (
                    _UNKNOWN_KIND not in str(error)
                    and _OTHER_VERSION not in str(error)
                    and not (replaces and _NOT_OWNED in str(error))
                ):
                    raise
                refusal = error
        words = [
            *wanted.command("template"),
            f"--kube-version={kubernetes}",
            *(["--include-crds"] if history.action == "install" else []),
        ]
        words += [f"--api-versions={one}" for one in (cluster.api_versions() if cluster else ())]
        found = _sorted(helm.run(words, stdin=wanted.stdin), history)
    except HelmError as error:
        if (
            (is_early or refusal or not cluster)
            and wanted.content.reads_cluster
            and any(one in str(error) for one in _OF_TEMPLATE)
        ):
            return Rendering(postponed=str(error))
        raise
    if cluster and refusal and not is_early:
        defined = _manifests_plan.defined_kinds(found.objects)
        if not all(cluster.serves(thing) or (thing["apiVersion"], thing["kind"]) in defined for thing in found.objects):
            raise refusal
    return found


def _with_cluster(wanted: Wanted, helm: Helm, history: History) -> str:
    if history.action == "upgrade" and not history.interrupted:
        release = json.loads(
            helm.run([*wanted.command("upgrade"), "--dry-run=server", "--output=json"], stdin=wanted.stdin)
        )
        return "\n---\n".join(
            one.get("manifest", "").removesuffix("\n") for one in (release, *(release.get("hooks") or ()))
        )
    words = [*wanted.command("template"), "--dry-run=server"]
    if history.action == "upgrade":
        return helm.run([*words, "--is-upgrade"], stdin=wanted.stdin)
    # With --include-crds, Helm would refuse the definitions that exist already.
    return helm.run(["show", "crds", wanted.content.path]) + "\n---\n" + helm.run(words, stdin=wanted.stdin)


def _sorted(manifest: str, history: History) -> Rendering:
    things = _objects.parse(manifest)
    return Rendering(
        [one for one in things if not _objects.events(one)],
        [one for one in things if history.action in _objects.events(one)],
    )
