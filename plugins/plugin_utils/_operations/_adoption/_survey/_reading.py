# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the module kubeadm_info, and finds its registered results."""

from __future__ import annotations

import contextlib
import json
import secrets
from collections.abc import Iterator, Mapping
from typing import Any

from .....module_utils import _mask
from .....module_utils._problem import to_one_line
from ...._action import _base, _host_action
from ...._common import _ansible
from ...._common._plain import to_plain
from ...._settings._variables import _expressions
from . import _answer

REGISTERED_VARIABLE = "__adopt_read"


def read_host(task: _host_action.HostAction) -> dict[str, Any]:
    """Return the parsed answer of a host, without its secrets."""
    arguments = {"modules": _expressions.load_declared_variables().get_default("node_modules")}
    with read_unmasked(task, arguments) as raw:
        return {"changed": False, "answer": _answer.parse_answer(raw)}


@contextlib.contextmanager
def read_unmasked(task: _host_action.HostAction, arguments: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    """Provide the answer of a host with its secrets. If the block cannot parse it, the error quotes none."""
    mask = secrets.token_hex(32)
    result = task.run_module("kubeadm_info", {**arguments, "mask": mask})
    if result.get("failed"):
        stderr_tail = str(result.get("module_stderr", ""))[-200:]
        raise _base.Refused(to_one_line(f"{result.get('msg', '')} {stderr_tail}"))
    try:
        yield _mask.remove_mask(result["masked"], mask)
    except _answer.AnswerError as error:
        raise _base.Refused(f"{to_one_line(str(error))}.") from None
    except _answer.MALFORMED_DATA_ERRORS as error:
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
