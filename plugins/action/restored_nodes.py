# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module restored_nodes.

It sends a client certificate with the module, and reports what the module waits for.
"""

from __future__ import annotations

from ..plugin_utils._action import _waiting


class ActionModule(_waiting.WaitingAction):
    """Run the module until each Node follows the API or is NotReady."""

    SECONDS = 150
