# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module revocation_record."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _bans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _expulsion, _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _inventory_records


class ActionModule(_base.LocalAction):
    """Add the revocation to the record, and store that in the cluster."""

    ERRORS = (_local.LocalError, _record.RecordError, _authority.AuthorityError)
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "pki_directory": {"type": "path", "required": True},
        "user": {"type": "str", "required": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = _cluster_topology.get_topology(task_vars)["directory"]
        lines = _bans.plan_lines(
            [_expulsion.USER_PREFIX + arguments["user"]],
            verb=_expulsion.REVOKED,
            nodes=(),
            directory=directory,
            store=_authority.AuthorityStore(arguments["pki_directory"]),
        )
        if not self._task.check_mode:
            _inventory_records.add_expulsions(_expulsion.parse("\n".join(lines)), directory=directory)
        self.perform_other("quorate.kubernetes.cluster_records", {"required": True}, task_vars)
        plan = [f"revoke all kubeconfigs of {arguments['user']}"]
        return {"changed": True, "plan": plan, "diff": _diff.format_plan(plan), "lines": lines}
