# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads which runc the files of containerd name. runc has no unit of its own."""

from __future__ import annotations

import re
from collections.abc import Iterable

from .._host import _files
from ._model import UNIT_DIRECTORY

FILES = (f"{UNIT_DIRECTORY}/containerd.service", "/etc/containerd/config.toml")


def observe() -> list[str]:
    """Return the section C(runc_versions) of an observation."""
    return find_in_texts((_files.read_file(path) or b"").decode("utf-8", "replace") for path in FILES)


def find_in_texts(texts: Iterable[str]) -> list[str]:
    return sorted(set(re.findall(r"/runc/([0-9][0-9A-Za-z.+~-]*)", "\n".join(texts))))
