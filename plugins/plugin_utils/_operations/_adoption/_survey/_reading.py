# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the module kubeadm_info, and finds its registered results."""

from __future__ import annotations

import json
import secrets
from collections.abc import Mapping
from typing import Any

from .....module_utils import _mask
from .....module_utils._problem import to_one_line
from ...._action import _base, _host_action
from ...._common import _ansible
from ...._common._plain import to_plain
from . import _answer

REGISTERED_VARIABLE = "__adopt_read"


class KubeadmInfoAction(_host_action.HostAction):
    """The base of actions that get secrets from a host. The secrets are unmasked only in the action's process."""

    def handle_answer(self, raw: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Turn the unmasked answer of the host into the result of the task."""
        raise NotImplementedError

    def read_host(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run kubeadm_info with these arguments, and pass its answer to C(handle_answer)."""
        mask = secrets.token_hex(32)
        result = self._execute_module(
            module_name="quorate.kubernetes.kubeadm_info", module_args={**arguments, "mask": mask}, task_vars=task_vars
        )
        if result.get("failed"):
            stderr_tail = str(result.get("module_stderr", ""))[-200:]
            raise _base.Refused(to_one_line(f"{result.get('msg', '')} {stderr_tail}"))
        try:
            raw = _mask.remove_mask(result["masked"], mask)
            return self.handle_answer(raw, task_vars)
        except _answer.AnswerError as error:
            raise _base.Refused(f"{to_one_line(str(error))}.") from None
        except _answer.MALFORMED_DATA_ERRORS as error:
            # The message of the error is left out, because it may quote a secret.
            raise _base.Refused(
                f"A manifest or a configuration file of the host has an unexpected form ({type(error).__name__})."
            ) from None


def get_registered_answer(hostvars: Mapping[str, Any], host: str) -> dict[str, Any] | None:
    """Return the answer of a host or its error, or None if the run has not asked the host."""
    result = _ansible.get_raw_variables(hostvars, host).get(REGISTERED_VARIABLE)
    if result is None:
        return None
    answer = result.get("answer") or {"error": result.get("msg", "it was skipped")}
    return dict(json.loads(json.dumps(to_plain(answer))))
