# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps what each host has answered in a stage of the check, for the later tasks."""

from __future__ import annotations

import dataclasses
from typing import Any

from ....module_utils._connections._model import HostState, PodAttempt
from ..._common._run_files import _journal, _run_folder
from ._paths import Path

PORTS = "ports"
NETWORK = "network"
STAGES = (PORTS, NETWORK)


@dataclasses.dataclass(frozen=True)
class Failure:
    """A connection that did not work. One through the pod network also has its C(attempt)."""

    path: Path
    outcome: str
    attempt: PodAttempt | None = None


@dataclasses.dataclass(frozen=True)
class Answers:
    """What a host has answered so far.

    Attributes:
        before: its state before the connections. None if it takes no part.
        after: its state after them. A host that is not new is asked only after a failure.
        failures: of the connections that it has tried.
        pod_versions: the IP versions with which it has tried the pod network.
        pod_problem: why it has tried that without a pod.
        error: why it has not answered a step.
    """

    before: HostState | None = None
    after: HostState | None = None
    failures: tuple[Failure, ...] = ()
    pod_versions: tuple[int, ...] = ()
    pod_problem: str = ""
    error: str = ""


def write(stage: str, host: str, answers: Answers) -> None:
    _run_folder.write(_get_file_name(stage, host), dataclasses.asdict(answers))


def read(stage: str, host: str) -> Answers:
    data: dict[str, Any] = _run_folder.read(_get_file_name(stage, host), {})
    failures = [Failure(Path(**one["path"]), one["outcome"], one["attempt"]) for one in data.get("failures", ())]
    return Answers(**{**data, "failures": tuple(failures), "pod_versions": tuple(data.get("pod_versions", ()))})


def _get_file_name(stage: str, host: str) -> str:
    return f"connections/{stage}/{_journal.digest(host)}"
