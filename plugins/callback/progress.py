# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: progress
type: aggregate
short_description: Print the progress of a run, its slow tasks, and the cause of a failure
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - At the start of each play it prints the stage, the hosts and the time since the start. Plays without hosts print nothing. Each step
    and each batch of a play prints a line too.
  - Ansible prints nothing about a task before it ends. Draining a node or adding an etcd member can take minutes. So the callback prints a
    line at each interval, with the name of the task and the hosts on which it still runs.
  - At the end it prints how long the run took. After a failure it prints the cause, the changes until then, and what to do next.
  - The other output of Ansible stays as it is. Each line is written at once, also to a pipe or a file, such as the log of a CI job.
  - It prints nothing beside P(quorate.kubernetes.quiet#callback), which has its own progress.
requirements:
  - Enable it with C(callbacks_enabled = quorate.kubernetes.progress) in C(ansible.cfg).
options:
  interval:
    description:
      - Interval in seconds between two lines about the same task.
    type: float
    default: 20
    env:
      - name: QUORATE_PROGRESS_INTERVAL
    ini:
      - section: callback_progress
        key: interval
"""

from ..plugin_utils._common import _ansible
from ..plugin_utils._report import _progress_output


class CallbackModule(_progress_output.ProgressOutput):
    """Adds its lines to the output of Ansible."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "quorate.kubernetes.progress"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *arguments: object, **options: object) -> None:
        super().__init__(*arguments, **options)
        self.disabled = _ansible.is_output_quiet()
