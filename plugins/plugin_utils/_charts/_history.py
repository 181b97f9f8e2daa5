# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the revisions of a release, as Helm stores them in Secrets, and what they mean for a run."""

from __future__ import annotations

import base64
import dataclasses
import datetime
import functools
import gzip
import json
import zlib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _content, _objects, _values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import ChartError

DEPLOYED, FAILED, SUPERSEDED, UNINSTALLING, UNINSTALLED = (
    "deployed",
    "failed",
    "superseded",
    "uninstalling",
    "uninstalled",
)
CHART_LABEL, REVISION_LABEL, CLEAR_LABEL = "quorate-chart", "quorate-revision", "quorate-clear-values"
LONGEST_LABEL = 63
FOREIGN_MINUTES = 15
"""For so long, a Helm that no run has started is taken to be still working."""


@dataclasses.dataclass(frozen=True)
class Revision:
    """One Secret of Helm."""

    secret: Mapping[str, Any] = dataclasses.field(repr=False)

    def label(self, name: str) -> str:
        return str(self.secret["metadata"]["labels"].get(name, ""))

    @property
    def number(self) -> int:
        if not self.label("version").isdecimal():
            raise self._damaged()
        return int(self.label("version"))

    @property
    def status(self) -> str:
        return self.label("status")

    @property
    def is_own(self) -> bool:
        """Whether a run has made it. Helm copies labels to later revisions, so the label has the number."""
        return self.label(REVISION_LABEL) == str(self.number)

    @functools.cached_property
    def record(self) -> dict[str, Any]:
        try:
            packed = base64.b64decode(base64.b64decode(self.secret["data"]["release"]))
            found = json.loads(zlib.decompressobj(zlib.MAX_WBITS | 16).decompress(packed, _content.LARGEST))
            mappings = {key: dict(found.get(key) or {}) for key in ("chart", "config", "info")}
            return {**found, **mappings, "manifest": str(found.get("manifest") or "")}
        except (AttributeError, KeyError, TypeError, ValueError, zlib.error):
            raise self._damaged() from None

    @functools.cached_property
    def objects(self) -> list[_objects.Thing]:
        return _objects.parse(self.record["manifest"])

    @property
    def hooks(self) -> list[_objects.Thing]:
        return [thing for hook in self.record.get("hooks") or () for thing in _objects.parse(hook.get("manifest", ""))]

    @property
    def chart(self) -> str:
        """Name and version."""
        about = self.record["chart"].get("metadata") or {}
        return f"{about.get('name')} {about.get('version')}"

    @property
    def chart_text(self) -> str:
        """The templates and defaults of its chart. Helm does not store the templates of dependencies."""
        chart = self.record["chart"]
        templates = [
            base64.b64decode(one.get("data") or "").decode("utf-8", "replace") for one in chart.get("templates") or ()
        ]
        return "\n".join([*templates, json.dumps([chart.get("metadata"), chart.get("values")])])

    def patch(self, status: str, description: str, **fields: Any) -> dict[str, Any]:
        """The patch of the Secret for another status. It fails if a Helm has changed the Secret meanwhile."""
        record = {
            **self.record,
            **fields,
            "info": {**self.record["info"], "status": status, "description": description},
        }
        return {
            "metadata": {"resourceVersion": self.secret["metadata"]["resourceVersion"], "labels": {"status": status}},
            "data": {
                "release": base64.b64encode(base64.b64encode(gzip.compress(json.dumps(record).encode()))).decode()
            },
        }

    def _damaged(self) -> ChartError:
        return ChartError(
            f"The Secret {self.secret['metadata']['name']} is no valid record of Helm. Restore or delete it."
        )


@dataclasses.dataclass(frozen=True)
class History:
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
        return next((one for one in reversed(self.revisions) if one.status == DEPLOYED), None)

    @property
    def interrupted(self) -> Revision | None:
        """The last revision, if Helm would not go on from it."""
        return self.last if self.last and self.last.status not in (DEPLOYED, FAILED) else None

    @property
    def in_effect(self) -> list[Revision]:
        """The revisions whose objects may exist."""
        return [one for one in self.revisions if not self.deployed or one.number >= self.deployed.number]

    @property
    def action(self) -> str:
        """A release that never ran is installed again, so that the hooks of an installation run."""
        statuses = [one.status for one in self.revisions]
        has_run = DEPLOYED in statuses or (SUPERSEDED in statuses and statuses[-1] not in (UNINSTALLING, UNINSTALLED))
        return "upgrade" if has_run else "install"

    def labels(self, digest: str, marks: str) -> str:
        """The labels of the next revision."""
        return f"{CHART_LABEL}={digest[:LONGEST_LABEL]},{REVISION_LABEL}={self.number + 1},{CLEAR_LABEL}={marks}"

    def clear_values(self, revision: Revision) -> set[_values.Leaf]:
        """Those that the inventory had in clear text when a run made this revision."""
        return (
            _values.marked(origin.record["config"], origin.label(CLEAR_LABEL))
            if (origin := self._origin(revision))
            else set()
        )

    def reason(self, digest: str, values: Mapping[str, Any]) -> str:
        """Why the release is not that of the inventory; empty if it is. The values are compared themselves, so no digest of them is stored."""
        if not (last := self.last):
            return "it is new"
        if last.status != DEPLOYED:
            return f"revision {last.number} is {last.status}"
        if not (origin := self._origin(last)):
            return f"revision {last.number} is not from the inventory"
        same = {
            "another chart": origin.label(CHART_LABEL) == digest[:LONGEST_LABEL],
            "other values": _values.are_equal(last.record["config"], values),
        }
        return " and ".join(words for words, is_same in same.items() if not is_same)

    def is_busy(self, *, now: float) -> bool:
        """Whether somebody else's Helm may be at work. The lock of the cluster keeps other runs away."""
        if not (last := self.last) or not last.status.startswith("pending") or last.is_own:
            return False
        if last.status == "pending-rollback" and any(
            one.is_own and one.status == FAILED for one in self.revisions[-2:-1]
        ):
            return False
        return (
            now - datetime.datetime.fromisoformat(last.secret["metadata"]["creationTimestamp"]).timestamp()
            < FOREIGN_MINUTES * 60
        )

    def _origin(self, revision: Revision) -> Revision | None:
        """The revision of a run that this one is, or that it repeats as a rollback."""
        own = (
            one for one in self.revisions if one.is_own and one.label(REVISION_LABEL) == revision.label(REVISION_LABEL)
        )
        return next(
            (
                one
                for one in own
                if all(one.record[key] == revision.record[key] for key in ("chart", "config", "manifest"))
            ),
            None,
        )
