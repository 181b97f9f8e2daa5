# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module kubeadm_info. It parses the answer of the host, and takes the secrets out."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..plugin_utils._operations._adoption._survey import _answer, _reading
from ..plugin_utils._settings._variables import _expressions

_expressions.preload_roles()


class ActionModule(_reading.KubeadmInfoAction):
    """Read a host of a kubeadm cluster."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.read_host(
            {"modules": _expressions.load_declared_variables().get_default("node_modules")}, task_vars
        )

    def handle_answer(self, raw: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002
        return {"changed": False, "answer": _answer.parse_answer(raw)}
