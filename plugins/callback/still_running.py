# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: still_running
type: aggregate
short_description: Deprecated. Print the tasks that take long
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: Another callback prints the same lines, and more.
  alternative: Use P(quorate.kubernetes.progress#callback).
description:
  - Prints a line at each interval, with the name of the task and the hosts on which it still runs.
requirements:
  - Enable it with C(callbacks_enabled = quorate.kubernetes.still_running).
options:
  interval:
    description:
      - Interval in seconds between two lines about the same task.
    type: float
    default: 20
    env:
      - name: QUORATE_STILL_RUNNING_INTERVAL
    ini:
      - section: callback_still_running
        key: interval
"""

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.callback import progress


class CallbackModule(progress.CallbackModule):
    """The callback progress without its stages and its summary."""

    CALLBACK_NAME = "quorate.kubernetes.still_running"

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Print nothing."""

    def v2_playbook_on_stats(self, stats: Any) -> None:  # noqa: ARG002 - the signature of Ansible
        self._finished.set()

    def _with_stage(self, line: str) -> str:
        return line
