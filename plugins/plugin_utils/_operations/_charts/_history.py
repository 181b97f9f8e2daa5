# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the revisions of a release, as Helm stores them in Secrets, and what they mean for a
run.
"""

from __future__ import annotations

import base64
import dataclasses
import datetime
import functools
import gzip
import json
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._kubernetes import _helm_record
from ....module_utils._kubernetes._model import KubernetesObject
from . import _objects, _values
from ._row import ChartError

DEPLOYED = "deployed"
FAILED = "failed"
SUPERSEDED = "superseded"
UNINSTALLING = "uninstalling"
UNINSTALLED = "uninstalled"
CHART_LABEL = "quorate-chart"
REVISION_LABEL = "quorate-revision"
CLEAR_LABEL = "quorate-clear-values"
CRDS_LABEL = "quorate-crds"
"""It is C(applied) once a run has compared the directory crds of the revision with the cluster."""
APPLIED = "applied"
MAX_LABEL_LENGTH = 63
FOREIGN_HELM_MINUTES = 15
"""For so long, a Helm that no run has started is taken to be still working."""


@dataclasses.dataclass(frozen=True)
class Revision:
    """One revision of a release, which Helm stores in a Secret."""

    secret: Mapping[str, Any] = dataclasses.field(repr=False)

    def get_label(self, name: str) -> str:
        return str(self.secret["metadata"]["labels"].get(name, ""))

    @property
    def number(self) -> int:
        if not self.get_label("version").isdecimal():
            raise self._build_damage_error()
        return int(self.get_label("version"))

    @property
    def status(self) -> str:
        return self.get_label("status")

    @property
    def is_own(self) -> bool:
        """Whether a run has made it. Helm copies labels to later revisions, so the label has the number."""
        return self.get_label(REVISION_LABEL) == str(self.number)

    @functools.cached_property
    def record(self) -> dict[str, Any]:
        """The release as Helm has stored it: gzipped JSON in base64, inside the base64 of the Secret."""
        try:
            release = _helm_record.decode(base64.b64decode(self.secret["data"]["release"]))
            mappings = {key: dict(release.get(key) or {}) for key in ("chart", "config", "info")}
            return {**release, **mappings, "manifest": str(release.get("manifest") or "")}
        except _helm_record.ERRORS:
            raise self._build_damage_error() from None

    @property
    def description(self) -> str:
        return str(self.record["info"].get("description", ""))

    @functools.cached_property
    def objects(self) -> list[KubernetesObject]:
        return _objects.parse_manifest(self.record["manifest"])

    @property
    def delete_hooks(self) -> list[KubernetesObject]:
        objects = []
        for hook in self.record.get("hooks") or ():
            objects += _objects.parse_manifest(hook.get("manifest", ""))
        return [hook for hook in objects if "delete" in _objects.list_hook_events(hook)]

    @property
    def chart(self) -> str:
        """The name and version of its chart."""
        metadata = self.record["chart"].get("metadata") or {}
        return f"{metadata.get('name')} {metadata.get('version')}"

    @property
    def chart_text(self) -> str:
        """The templates and defaults of its chart. Helm does not store the templates of dependencies."""
        chart = self.record["chart"]
        templates = [
            base64.b64decode(template.get("data") or "").decode("utf-8", "replace")
            for template in chart.get("templates") or ()
        ]
        return "\n".join([*templates, json.dumps([chart.get("metadata"), chart.get("values")])])

    def build_patch(self, status: str, description: str, **fields: Any) -> dict[str, Any]:
        """Return the patch of the Secret for another status. It fails if a Helm has changed the Secret meanwhile."""
        record = {**self.record, **fields}
        record["info"] = {**record["info"], "status": status, "description": description}
        packed = gzip.compress(json.dumps(record).encode())
        encoded = base64.b64encode(base64.b64encode(packed)).decode()
        return {
            "metadata": {"resourceVersion": self.secret["metadata"]["resourceVersion"], "labels": {"status": status}},
            "data": {"release": encoded},
        }

    def _build_damage_error(self) -> ChartError:
        return ChartError(
            f"The Secret {self.secret['metadata']['name']} is not a valid record of a Helm release. Restore or delete it."
        )


@dataclasses.dataclass(frozen=True)
class ReleaseHistory:
    """The revisions of one release, the oldest first. It has none if the release does not exist."""

    revisions: Sequence[Revision] = ()

    @property
    def last(self) -> Revision | None:
        return self.revisions[-1] if self.revisions else None

    @property
    def number(self) -> int:
        return self.last.number if self.last else 0

    @property
    def deployed(self) -> Revision | None:
        """What a failed upgrade returns to."""
        return next((revision for revision in reversed(self.revisions) if revision.status == DEPLOYED), None)

    @property
    def interrupted(self) -> Revision | None:
        """The last revision, if Helm would not go on from it."""
        return self.last if self.last and self.last.status not in (DEPLOYED, FAILED) else None

    @property
    def in_effect(self) -> list[Revision]:
        """The revisions whose objects may exist."""
        return [revision for revision in self.revisions if not self.deployed or revision.number >= self.deployed.number]

    @property
    def action(self) -> str:
        """The command of Helm for the next revision.

        A release that never ran is installed again, so that the hooks of an installation run.
        """
        statuses = [revision.status for revision in self.revisions]
        has_run = DEPLOYED in statuses or (SUPERSEDED in statuses and statuses[-1] not in (UNINSTALLING, UNINSTALLED))
        return "upgrade" if has_run else "install"

    def format_labels(self, digest: str, clear_text_label: str) -> str:
        """Return the labels of the next revision."""
        return f"{CHART_LABEL}={digest[:MAX_LABEL_LENGTH]},{REVISION_LABEL}={self.number + 1},{CLEAR_LABEL}={clear_text_label}"

    def find_clear_values(self, revision: Revision) -> set[_values.Leaf]:
        """Return the values that the inventory had in clear text when a run made this revision."""
        origin = self._find_origin(revision)
        if not origin:
            return set()
        return _values.decode_clear_text_label(origin.record["config"], origin.get_label(CLEAR_LABEL))

    def explain_difference(self, digest: str, values: Mapping[str, Any]) -> str:
        """Return why the release is not that of the inventory; empty if it is.

        The values are compared themselves, so no digest of them is stored.
        """
        last = self.last
        if not last:
            return "it is new"
        if last.status != DEPLOYED:
            return f"revision {last.number} is {last.status}"
        origin = self._find_origin(last)
        if not origin:
            return f"revision {last.number} is not from the inventory"
        differences = []
        if origin.get_label(CHART_LABEL) != digest[:MAX_LABEL_LENGTH]:
            differences.append("another chart")
        if not _values.are_equal(last.record["config"], values):
            differences.append("other values")
        return " and ".join(differences)

    def is_busy(self, *, now: float) -> bool:
        """Return whether somebody else's Helm may be at work. The lock of the cluster keeps other runs away."""
        last = self.last
        if not last or not last.status.startswith("pending") or last.is_own:
            return False
        if last.status == "pending-rollback" and len(self.revisions) > 1:
            previous = self.revisions[-2]
            if previous.is_own and previous.status == FAILED:
                # A run was interrupted while it rolled its own upgrade back.
                return False
        created = datetime.datetime.fromisoformat(last.secret["metadata"]["creationTimestamp"])
        return now - created.timestamp() < FOREIGN_HELM_MINUTES * 60

    def _find_origin(self, revision: Revision) -> Revision | None:
        """Return the revision of a run that this one is, or that it repeats as a rollback."""
        for candidate in self.revisions:
            if not candidate.is_own or candidate.get_label(REVISION_LABEL) != revision.get_label(REVISION_LABEL):
                continue
            if all(candidate.record[key] == revision.record[key] for key in ("chart", "config", "manifest")):
                return candidate
        return None
