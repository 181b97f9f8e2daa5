# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the stage preview expects of the files of a host, once its programs and certificates are installed.

Components may watch these files. The fact has to stay as it is, because the run plans from it again.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation


def predict(task: _journal.Task, digests: Mapping[str, str]) -> None:
    """Note files that the host of a task will have. In other phases it does nothing."""
    if digests and task.phase == _journal.PREVIEW:
        _run_folder.append(_file(task), [dict(digests)])


def predicted(task: _journal.Task, observation: Observation) -> Observation:
    """The observation of the host with these files. In other phases it is the observation itself."""
    if task.phase != _journal.PREVIEW:
        return observation
    # A file that does not exist yet gets only what the digest of the inputs needs.
    files: dict[str, Any] = {
        path: {**(observation["files"].get(path) or {}), "digest": digest, "changed": time.time()}
        for digests in _run_folder.read_entries(_file(task))
        for path, digest in digests.items()
    }
    return _observation.merged(observation, {"files": files})


def _file(task: _journal.Task) -> str:
    return f"predictions/{_journal.digest(task.host)}"
