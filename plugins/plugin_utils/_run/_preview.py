# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: collects what the tasks of the stage preview would change.

Each task runs in a process of its own. Registered results would cost every other run memory, so the notes are files in the private
temporary folder that Ansible deletes at the end of the run.
"""

from __future__ import annotations

import dataclasses
import json
import time
import uuid
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _plan_file

VARIABLE = "__cluster_previews"
"""playbooks/stages/preview.yml sets it."""


class Notes:
    """The notes of one task."""

    def __init__(self, task_vars: Mapping[str, Any]) -> None:
        self._host = str(task_vars["inventory_hostname"])
        self._run = _observation.run_of(task_vars)

    def add(self, *, kind: str, name: str, action: str, content: Any, details: Iterable[str] = (), host: str | None = None) -> None:
        """Note a change of the host of the task, or of another one. C(content) is all that decides the result of the change."""
        digest = _plan_file.digest(plain(content), run=self._run)
        change = _plan_file.Change(self._host if host is None else host, kind, name, action, digest, [str(line) for line in details])
        _write(_folder() / "changes", dataclasses.asdict(change))

    def predict(self, digests: Mapping[str, str]) -> None:
        """Note files of the host that components may watch. The fact has to stay as it is, because the run plans from it again."""
        if digests:
            _write(self._predictions(), dict(digests))

    def predicted(self, observation: Mapping[str, Any]) -> dict[str, Any]:
        """The observation of the host after its programs and certificates are installed."""
        files = {
            path: {**(observation["files"].get(path) or {}), "digest": digest, "changed": time.time()}
            for digests in _read(self._predictions())
            for path, digest in digests.items()
        }
        return _observation.merged(observation, {"files": files})

    def _predictions(self) -> Path:
        return _folder() / _plan_file.digest(self._host)


def notes(task_vars: Mapping[str, Any]) -> Notes | None:
    """None outside of the stage preview."""
    return Notes(task_vars) if task_vars.get(VARIABLE) else None


def unreported(result: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The result of a task. In the preview it is no change, or a run that refuses its plan would report changes that it has not made."""
    return {**result, "changed": False} if task_vars.get(VARIABLE) else result


def changes() -> list[_plan_file.Change]:
    return [_plan_file.Change(**one) for one in _read(_folder() / "changes")]


def _folder() -> Path:
    return Path(_ansible.setting("DEFAULT_LOCAL_TMP"), "quorate-preview")


def _write(folder: Path, value: Mapping[str, Any]) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / uuid.uuid4().hex).write_text(json.dumps(value), "utf-8")


def _read(folder: Path) -> list[Any]:
    return [json.loads(path.read_text("utf-8")) for path in folder.glob("*")]
