# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: history_report
short_description: Internal. List the runs that have changed the cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Merges the records of several hosts. Invalid records are left out.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The records that M(quorate.kubernetes.history_info) has returned on all hosts.
    type: list
    elements: raw
    required: true
  most:
    description:
      - How many of the newest runs to list.
    type: int
    required: true
"""

from collections.abc import Callable, Sequence
from typing import Any

from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._state._lock import _history


def history_report(_input: Sequence[Any], *, most: int) -> list[str]:
    return _history.format_report(_history.merge_records(to_plain(_input), limit=int(most)))


class FilterModule:
    """The filter history_report."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"history_report": history_report}
