# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the records of runs on a master or a member of etcd.

The name of a file begins with the time of its run.
"""

from __future__ import annotations

import contextlib
import glob
import json
from typing import Any

from . import _files

DIRECTORY = _files.STATE_DIRECTORY + "/history"


def read_newest(number: int) -> list[Any]:
    """Return the newest records. A file that was cut off by a loss of power is left out."""
    records = []
    for path in sorted(glob.glob(f"{DIRECTORY}/*.json"))[-number:]:
        with contextlib.suppress(ValueError):
            records.append(json.loads(_files.read_file(path) or b""))
    return records
