# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module cluster_records."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import wait_until
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _lock_directory, _renewer
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _document, _files, _memory, _version_record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _model, _run_plan

WAIT_SECONDS = 15


def _has_binaries(plan: _model.Plan) -> bool:
    """Whether the run has passed its checks, and has fetched all that its hosts lack. Only then are its versions those of the cluster."""
    return "programs" in plan.decided or ("unchanged" in plan.decided and not plan.survey.to_compare)


class ActionModule(_base.LocalAction):
    """Hand the records to the renewers of the lock, and wait until they have sent them."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "backup": {"type": "str", "choices": ["none", "snapshot", "whole"], "default": "none"},
        "drill": {"type": "str", "choices": ["none", "begun", "passed"], "default": "none"},
        "drill_snapshot": {"type": "str", "default": ""},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        lock = _lock_directory.get_current()
        if self._task.check_mode or not lock.read_claim() or not _memory.read().secrets:
            return {"records": []}
        topology, plan = _cluster_topology.of(task_vars), _run_plan.load()
        try:
            unwritten = _version_record.record(topology, hosts=set(plan.survey.hosts)) if _has_binaries(plan) else {}
            own = _document.Document(records={**_files.advance(topology["directory"]), **unwritten})
        except (_local.LocalError, _record.RecordError) as error:
            raise _base.Refused(str(error)) from error
        with _memory.changing() as memory:
            new = _document.merged(memory.found, own)
            if memory.checked and memory.stages != new.rotation["stages"]:
                new = dataclasses.replace(new, rotation={"number": new.rotation["number"] + 1, "stages": memory.stages})
            if arguments["backup"] != "none":
                new = dataclasses.replace(new, backup={"time": int(time.time()), "keys": arguments["backup"] == "whole"})
            if arguments["drill"] == "begun":
                new = _document.with_drill_begun(new, now=int(time.time()))
            elif arguments["drill"] == "passed":
                new = _document.with_drill_passed(new, snapshot=arguments["drill_snapshot"], now=int(time.time()))
            memory.found = new
        lock.offer(memory.signed(), replaces_foreign=memory.checked)
        held = lock.find_held_hosts()
        wait_until(lambda: all(map(lock.has_seen_offer, held)), timeout=WAIT_SECONDS, poll=_renewer.POLL_SECONDS)
        return {"records": sorted(new.records)}
