# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module kubeadm_info."""

from __future__ import annotations

from ..plugin_utils._action import _host_action
from ..plugin_utils._operations._adoption._survey import _reading
from ..plugin_utils._settings._variables import _expressions

_expressions.preload_roles()


class ActionModule(_host_action.HostAction):
    perform = _reading.read_host
