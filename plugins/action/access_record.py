# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module access_record."""

from __future__ import annotations

import dataclasses
import datetime
from collections.abc import Mapping
from typing import Any, ClassVar

from ..module_utils import _diff
from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._define import _bans
from ..plugin_utils._settings import _record
from ..plugin_utils._settings._hosts import _expulsion
from ..plugin_utils._state._lock import _lock_directory
from ..plugin_utils._state._pki import _authority
from ..plugin_utils._state._records import _access, _inventory_records, _memory

NOT_STORED = (
    "No master has recorded this kubeconfig, so the playbook history will not list it. You can still revoke it."
)


class ActionModule(_base.LocalAction):
    """Store in the cluster that a user has got a kubeconfig or has lost all, or list the users."""

    ERRORS = (_record.RecordError, _authority.AuthorityError)
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "groups": {"type": "list", "elements": "str", "default": []},
        "last_day": {"type": "str", "default": ""},
        "pki_directory": {"type": "path", "default": ""},
        "state": {"type": "str", "choices": ["issued", "listed", "revoked"], "required": True},
        "user": {"type": "str", "default": ""},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if arguments["state"] == "issued":
            return self._record_issue(arguments, task_vars)
        if arguments["state"] == "revoked":
            return self._revoke(arguments, task_vars)
        today = datetime.datetime.now(datetime.timezone.utc).date().isoformat()
        return {"lines": _access.format_valid(_memory.read().document.access, today=today)}

    def _record_issue(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        user = arguments["user"]
        if not self._task.check_mode:
            with _memory.edit() as memory:
                access = _access.add(
                    memory.document.access, user, groups=arguments["groups"], until=arguments["last_day"]
                )
                memory.document = dataclasses.replace(memory.document, access=access)
            self.perform_other("quorate.kubernetes.cluster_records", {}, task_vars)
        is_stored = self._task.check_mode or _lock_directory.get_current().is_offer_safe()
        return {**_report(f"record the kubeconfig of {user}"), "warnings": [] if is_stored else [NOT_STORED]}

    def _revoke(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        user = arguments["user"]
        directory = _cluster_topology.get_topology(task_vars)["directory"]
        lines = _bans.plan_lines(
            [_expulsion.USER_PREFIX + user],
            verb=_expulsion.REVOKED,
            nodes=(),
            directory=directory,
            store=_authority.AuthorityStore(arguments["pki_directory"]),
        )
        if not self._task.check_mode:
            _inventory_records.add_expulsions(_expulsion.parse("\n".join(lines)), directory=directory)
            with _memory.edit() as memory:
                memory.document = dataclasses.replace(memory.document, access=_access.end(memory.document.access, user))
        self.perform_other("quorate.kubernetes.cluster_records", {"required": True}, task_vars)
        return {**_report(f"revoke all kubeconfigs of {user}"), "lines": lines}


def _report(step: str) -> dict[str, Any]:
    return {"changed": True, "plan": [step], "diff": _diff.format_plan([step])}
