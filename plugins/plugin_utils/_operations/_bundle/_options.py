# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the options that say what a bundle is for. The fragment _bundle documents them."""

from __future__ import annotations

from typing import Any

from ....module_utils._artifacts._plan import ARCHITECTURES

ARGUMENT_SPEC: dict[str, Any] = {
    "architectures": {"type": "list", "elements": "str", "choices": list(ARCHITECTURES), "default": ["amd64"]},
    "control_architecture": {"type": "str", "default": ""},
    "programs": {"type": "list", "elements": "path", "default": []},
    "python": {"type": "str", "default": ""},
    "versions": {"type": "list", "elements": "str", "default": []},
}
