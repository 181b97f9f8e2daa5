# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: predicts the binaries and certificates of a host for the stage preview.

The preview installs nothing, but has to show the restarts of the components that watch these files. The predictions are
kept apart from the fact of the host, because the run plans from that fact again.
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any

from ....module_utils._host_observation import Observation
from ..._common._facts import _observation
from ..._common._run_files import _journal, _run_folder


def predict(task: _journal.Task, digests: Mapping[str, str]) -> None:
    """Note files that the host of a task will have. In other phases it does nothing."""
    if digests and task.phase == _journal.PREVIEW:
        _run_folder.append(_get_file_name(task), [dict(digests)])


def apply_predictions(task: _journal.Task, observation: Observation) -> Observation:
    """Return the observation of a host with the predicted files. Outside of the preview, return it as it is."""
    if task.phase != _journal.PREVIEW:
        return observation
    files: dict[str, Any] = {}
    for digests in _run_folder.read_entries(_get_file_name(task)):
        for path, digest in digests.items():
            # A file that does not exist yet gets only what the digest of the inputs needs.
            observed_file: Mapping[str, Any] = observation["files"].get(path) or {}
            files[path] = {**observed_file, "digest": digest, "changed": time.time()}
    return _observation.merge(observation, {"files": files})


def _get_file_name(task: _journal.Task) -> str:
    return f"predictions/{_journal.digest(task.host)}"
