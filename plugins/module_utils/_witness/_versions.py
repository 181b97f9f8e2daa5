# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the versions of packages from the files of components."""

from __future__ import annotations

import re


def find_versions(text: str, *, directory: str) -> list[str]:
    """Return PACKAGE/VERSION of each directory of binaries that a unit or a configuration names.

    Former versions stay on the disk, but not in these files.
    """
    pattern = rf"{re.escape(directory)}/(\w+/[0-9][0-9A-Za-z.+~-]*)"
    return sorted(set(re.findall(pattern, text)))
