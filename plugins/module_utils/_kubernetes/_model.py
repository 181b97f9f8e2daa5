# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the type of the objects of the API."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

KubernetesObject = Mapping[str, Any]
"""An object as the API returns or takes it, or a part of one."""
