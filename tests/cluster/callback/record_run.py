# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the output of a playbook run as at -vvv, and the command lines of its processes, including those on lab hosts.

The scenarios enable this callback with ANSIBLE_CALLBACK_PLUGINS, and search the records for secrets.
"""

from __future__ import annotations

import json
import logging
import os
import re
import threading
from collections import deque
from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible.utils import display

VERBOSITY = 3
RECORDS = "QUORATE_RECORDS_PATH"
INTERVAL = 0.1
# Read each new process in this many samples, because it may execute another program soon after its start. Reading all processes each time
# would use a tenth of a core.
SAMPLES = 5


def belongs_to_run(process: Path) -> bool:
    """Whether a process runs in a container, as on lab hosts, or has the environment of a run. Other processes are not recorded."""
    in_container = re.search(r"^NSpid:\s+\d+\s+\d+", (process / "status").read_text(encoding="utf-8"), re.M)
    return in_container is not None or f"{RECORDS}=".encode() in (process / "environ").read_bytes()


def running_processes() -> frozenset[str]:
    return frozenset(filter(str.isdigit, os.listdir("/proc")))


class ProcessList:
    """Samples the processes that start during the run, and appends each new command line to a file."""

    def __init__(self, path: Path) -> None:
        self._file = path.open("ab", buffering=0)
        self._known: set[bytes] = set()
        self._recent = deque([running_processes()], maxlen=SAMPLES)

    def start(self) -> None:
        threading.Thread(target=self._watch, daemon=True).start()

    def sample(self) -> None:
        processes = running_processes()
        for process in processes - self._recent[0]:
            try:
                self._record(Path("/proc", process))
            except OSError:  # the process has ended, or belongs to another user
                continue
        self._recent.append(processes)

    def _record(self, process: Path) -> None:
        command = (process / "cmdline").read_bytes().rstrip(b"\0").replace(b"\0", b" ")
        if command not in self._known and belongs_to_run(process):
            self._known.add(command)
            self._file.write(command + b"\n")

    def _watch(self) -> None:
        clock = threading.Event()
        while not clock.wait(INTERVAL):
            self.sample()


class CallbackModule(CallbackBase):
    """Writes both records to the folder QUORATE_RECORDS_PATH. The output on the screen stays the same."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "record_run"

    def __init__(self, *arguments: object, **options: object) -> None:
        super().__init__(*arguments, **options)
        folder = Path(os.environ[RECORDS])
        folder.mkdir(mode=0o700, exist_ok=True)
        # ANSIBLE_LOG_PATH would also log ansible-inventory, which prints all variables.
        display.logger = logging.getLogger("quorate.output")
        display.logger.setLevel(logging.INFO)
        display.logger.propagate = False
        handler = logging.FileHandler(folder / "output.log", encoding="utf-8")
        # The times show which task is slow, and match the journals of the hosts.
        handler.setFormatter(logging.Formatter("%(asctime)s %(message)s"))
        display.logger.addHandler(handler)
        self._display.log_verbosity = VERBOSITY
        ProcessList(folder / "processes.txt").start()

    def v2_playbook_on_task_start(self, task: Any, *_arguments: object, **_options: object) -> None:
        # It shows which copy of the collection runs.
        self._display.display(f"task path: {task.get_path()}", log_only=True)

    def v2_runner_on_ok(self, result: Any, **_options: object) -> None:
        # Results are printed only by the stdout callback, and only as far as the verbosity of the screen allows.
        self._display.display(f"{result.host.get_name()}: {json.dumps(result.result, default=str)}", log_only=True)

    v2_runner_on_failed = v2_runner_on_skipped = v2_runner_on_unreachable = v2_runner_retry = v2_runner_on_ok
