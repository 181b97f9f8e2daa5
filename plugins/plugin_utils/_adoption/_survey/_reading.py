# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the module kubeadm_info, and finds its registered results."""

from __future__ import annotations

import json
import secrets
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_mask
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _host_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import _answer
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain

REGISTERED = "__adopt_read"


class ReadingAction(_host_action.HostAction):
    """An action that gets secrets from a host. They exist only in its process."""

    def use(self, raw: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """The result of the task, from the answer of the host."""
        raise NotImplementedError

    def read(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        mask = secrets.token_hex(32)
        result = self._execute_module(
            module_name="quorate.kubernetes.kubeadm_info", module_args={**arguments, "mask": mask}, task_vars=task_vars
        )
        if result.get("failed"):
            raise _base.Refused(one_line(f"{result.get('msg', '')} {str(result.get('module_stderr', ''))[-200:]}"))
        try:
            return self.use(_survey_mask.unmasked(result["masked"], mask), task_vars)
        except _answer.AnswerError as error:
            raise _base.Refused(f"{one_line(str(error))}.") from None
        except _answer.MALFORMED as error:
            # Without the message, which may quote a secret.
            raise _base.Refused(
                f"A manifest or a configuration file of the host has an unexpected form ({type(error).__name__})."
            ) from None


def answer_of(hostvars: Mapping[str, Any], host: str) -> dict[str, Any] | None:
    """The answer of a host, or its error. None if the run has not asked it."""
    result = _ansible.raw_variables(hostvars, host).get(REGISTERED)
    if result is None:
        return None
    return dict(json.loads(json.dumps(plain(result.get("answer") or {"error": result.get("msg", "it was skipped")}))))
