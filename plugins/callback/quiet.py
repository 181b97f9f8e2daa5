# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: quiet
type: stdout
short_description: Show only changes, reports, warnings and failures
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The output of P(ansible.builtin.default#callback), without plays and tasks that change nothing.
  - Use it together with P(quorate.kubernetes.progress#callback), which prints the plays that have hosts.
requirements:
  - Enable it with C(stdout_callback = quorate.kubernetes.quiet) in C(ansible.cfg), or for one run with C(ANSIBLE_STDOUT_CALLBACK).
extends_documentation_fragment:
  - default_callback
  - result_format_callback
"""

import io
import sys
from typing import Any

from ansible.plugins.callback.default import CallbackModule as DefaultCallback

from ..plugin_utils._common import _ansible
from ..plugin_utils._common._run_files import _vaulted


class CallbackModule(DefaultCallback):
    """Drops events before they reach the default output."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "quorate.kubernetes.quiet"

    # The last task whose name the default output has printed.
    _last_task_banner: str | None

    def __init__(self) -> None:
        super().__init__()
        self._display = _vaulted.HidingDisplay()

    def set_options(self, *arguments: Any, **options: Any) -> None:
        super().set_options(*arguments, **options)
        # The default output then prints the name of a task only before its first shown result.
        self.set_option("display_skipped_hosts", False)

    def v2_playbook_on_start(self, playbook: Any) -> None:
        # Warnings go to standard error at once. In a log of both streams, they would come before the name of their task.
        if isinstance(sys.stdout, io.TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)
        super().v2_playbook_on_start(playbook)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        # The default output reads it when it prints a task.
        self._play = play
        if self._last_task_banner:
            self._display.display("")
            self._last_task_banner = None

    def v2_playbook_on_no_hosts_matched(self) -> None:
        pass

    def v2_playbook_on_include(self, included_file: Any) -> None:
        pass

    def v2_runner_on_ok(self, result: Any) -> None:
        if self._is_shown(result):
            super().v2_runner_on_ok(result)

    def v2_runner_item_on_ok(self, result: Any) -> None:
        if self._is_shown(result):
            super().v2_runner_item_on_ok(result)

    def _is_shown(self, result: Any) -> bool:
        return bool(result.result.get("changed")) or _ansible.has_message(self, result)
