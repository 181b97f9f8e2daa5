# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the flags and the configuration that kubelet runs with."""

from __future__ import annotations

import glob
import re
from collections.abc import Sequence

from .._host import _files, _units
from . import _settings_file


def read_arguments() -> list[str]:
    """Return the command line of kubelet; empty if it does not run."""
    pid = _units.read_unit_states(["kubelet.service"])["kubelet.service"].pid
    command_line = _files.read_text(f"/proc/{pid}/cmdline")
    return command_line.split("\0") if "--config" in command_line else []


def read(arguments: Sequence[str]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the flags in these arguments, and the settings of the files that they name."""
    flags = dict(re.findall(r"(?m)^--([\w-]+)[=\n](?!--)(.*)", "\n".join(arguments)))
    paths = [flags.get("config", "")]
    if flags.get("config-dir"):
        paths += sorted(glob.glob(f"{glob.escape(flags['config-dir'])}/**/*.conf", recursive=True))
    settings: dict[str, str] = {}
    for path in paths:
        settings.update(_settings_file.parse_yaml(_files.read_text(path)))
    return flags, settings
