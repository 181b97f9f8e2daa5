# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: quiet
type: stdout
short_description: Print only the progress of a run and its answer
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Prints a line for each step and each batch of hosts, and then the summary or the report of the playbook.
  - An error is printed once, at the end, with all hosts that have it.
  - Warnings, diffs and the messages of M(ansible.builtin.debug) are printed too. A task of your own gets a line if it changes something.
  - With C(-v), the output is that of P(ansible.builtin.default#callback).
requirements:
  - Enable it with C(stdout_callback = quorate.kubernetes.quiet) in C(ansible.cfg), or for one run with C(ANSIBLE_STDOUT_CALLBACK).
options:
  interval:
    description:
      - After this number of seconds without a line, the callback says what the run is doing.
    type: float
    default: 30
    env:
      - name: QUORATE_PROGRESS_INTERVAL
    ini:
      - section: callback_progress
        key: interval
extends_documentation_fragment:
  - default_callback
  - result_format_callback
"""

from typing import Any

from ansible.plugins.callback.default import CallbackModule as DefaultOutput
from ansible.utils.display import Display

from ..plugin_utils._common._run_files import _vaulted
from ..plugin_utils._report import _quiet_output

# Ansible loads callbacks after it has read the command line.
Output: Any = DefaultOutput if Display().verbosity else _quiet_output.QuietOutput


class CallbackModule(Output):
    """Either output, without the texts of Ansible Vault."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "quorate.kubernetes.quiet"

    def __init__(self) -> None:
        super().__init__()
        self._display = _vaulted.HidingDisplay()
