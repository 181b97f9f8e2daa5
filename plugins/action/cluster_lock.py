# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module cluster_lock."""

from __future__ import annotations

import contextlib
import secrets
import shutil
import time
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._files import time_stamp, try_lock
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import wait_until
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _base, _host_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _claim, _folder, _holder, _keeper, _run_lock, _ssh_key
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _document, _files, _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan

ARGUMENT_SPEC: dict[str, Any] = {
    "host": {"type": "str", "default": ""},
    "majority": {"type": "bool", "default": True},
    "state": {"type": "str", "choices": ["claimed", "held", "read", "released"], "required": True},
    "update": {"type": "bool", "default": False},
    "wait": {"type": "bool", "default": True},
}

ANSWER_SECONDS = 45
READ_SECONDS = 15
RELEASE_SECONDS = 10


def _lacks_majority(folder: _folder.Folder) -> str:
    """Which hosts the run lacks for a majority; empty if it has one."""
    hosts, missing = folder.hosts(), folder.missing()
    if not hosts or 2 * len(missing) < len(hosts):
        return ""
    causes = "; ".join(f"{host}: {cause.rstrip('.')}" for host, cause in missing.items())
    return f"This run holds the run lock on only {len(hosts) - len(missing)} of {len(hosts)} masters and etcd members ({causes})."


def _note_silence(host: str, answer: _claim.Answer) -> None:
    with _memory.changing() as memory:
        memory.silent[host] = answer.cause


class ActionModule(_host_action.HostAction):
    """Take, check or release the lock."""

    ERRORS = (_local.LocalError,)

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = _arguments.validate(self, ARGUMENT_SPEC)
        take = self._read if self._task.check_mode else self._take
        verb = {"claimed": take, "held": self._check, "read": self._read, "released": self._release}[arguments["state"]]
        return {"changed": False, "enough": True, **verb(_folder.of_this_run(), arguments, task_vars)}

    def _take(self, folder: _folder.Folder, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        cluster, host = _run_plan.load().cluster, arguments["host"]
        claim = folder.claim()
        if not claim:
            chosen = set(task_vars["ansible_play_hosts_all"]).intersection(cluster.inventory)
            run = f"{time_stamp()}-{secrets.token_hex(4)}"
            claim = _claim.Claim(run, _holder.of_this_run(task_vars), sorted(chosen) if chosen <= set(cluster.only_workers) else ())
        # The playbook heal asks again, with other members.
        folder.begin(claim, hosts=cluster.lock)
        if folder.keeper(host).exists():
            return {"enough": bool(claim.workers) and host in _memory.read().with_records}
        self._use_pipelining()
        answer, asked = self._wait_for_claim(claim, host=host)
        folder.answered(host, answer, asked=asked)
        # It is not asked again, because it may have refused a password.
        if answer.cause:
            _note_silence(host, answer)
            return {"enough": False, "warnings": [f"The run lock was not taken on {host}: {answer.cause.rstrip('.')}."]}
        document = _document.verified(answer.records, secrets=_memory.read().secrets)
        records = answer.records if document or not answer.records else None
        _keeper.Keeper(claim, host=host, folder=folder, ask=self._ask, join=_memory.joined, records=records).start(
            process=_run_lock.this_run(), alone=lambda: _ssh_key.own_key(self._connection)
        )
        # An empty host has no records, so a run on workers goes on to the next one.
        return {"enough": bool(claim.workers and document), **self._follow(answer, arguments, task_vars)}

    def _read(self, _lock: _folder.Folder, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """A run stores new records on every host that it reaches, so a majority of hosts with records is enough."""
        hosts, memory, result = _run_plan.load().cluster.lock, _memory.read(), {}
        if not memory.secrets or 2 * len(set(memory.with_records).intersection(hosts)) > len(hosts):
            return {}
        if arguments["host"] not in {*memory.with_records, *memory.silent}:
            self._use_pipelining()
            answer = self._ask(_claim.script(_claim.Claim("", {}), "read"), seconds=READ_SECONDS)
            if answer.cause:
                _note_silence(arguments["host"], answer)
            else:
                result = self._follow(answer, arguments, task_vars)
        return {"enough": False, **result}

    def _follow(self, answer: _claim.Answer, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Bring the records of the control node up to those of a host."""
        host, directory = arguments["host"], _cluster_topology.of(task_vars)["directory"]
        document = _document.verified(answer.records, secrets=_memory.read().secrets)
        update = _files.update(directory, document.records if document else {}, source="the cluster")
        with _memory.changing() as memory:
            memory.silent.pop(host, None)
            memory.is_outdated |= bool(update.changed)
            if document:
                memory.found = _document.merged(memory.found, document)
                memory.with_records.append(host)
            elif answer.records:
                memory.unverified.append(host)
        if update.changed:
            said = f"{host} has a newer {', '.join(update.changed)}. {directory} is up to date now."
            if not arguments["update"]:
                raise _base.Refused(f"{said} Nothing else was changed. Run again.")
            self._display.display(said)
        return {"warnings": update.warnings} if update.warnings else {}

    def _wait_for_claim(self, claim: _claim.Claim, *, host: str) -> tuple[_claim.Answer, float]:
        """The answer of a host, and when it was asked. Another claim is waited out, unless its renewal shows that its run lives."""
        first, end = None, time.monotonic() + _claim.LIFE_SECONDS + _claim.RENEWAL_SECONDS
        while True:
            asked, answer = time.time(), self._ask(_claim.script(claim))
            if not answer.holder:
                return answer, asked
            if not first:
                first = answer
                self._display.display(
                    f"{host} has a lock of {answer.holder}. If that run has died, its lock expires within {_claim.LIFE_SECONDS} s."
                )
            elif answer != first or time.monotonic() > end:
                raise _base.Refused(
                    f"Another run is at work on this cluster: {answer.holder} (as {host} says). Wait for that run or stop it, and then run again. "
                    "Nothing was changed."
                )
            time.sleep(1)

    def _ask(self, script: bytes, *, seconds: int = ANSWER_SECONDS) -> _claim.Answer:
        try:
            with _host_action.limit_time(seconds):
                done = _host_action.run_on_connection(self, lambda: self._low_level_execute_command("sh", in_data=script), variables={})
        except _host_action.NoAnswer:
            return _claim.Answer(cause=f"it has not answered within {seconds} s")
        except (AnsibleError, OSError) as error:
            return _claim.Answer(cause=one_line(str(error)) or "it is unreachable")
        return _claim.answer(done["stdout"], done["stderr"])

    def _check(self, folder: _folder.Folder, arguments: Mapping[str, Any], _task_vars: Mapping[str, Any]) -> dict[str, Any]:
        hosts = folder.hosts()
        # A host that has just rebooted gets its claim with the next renewal.
        can_return = arguments["wait"] and 2 * sum(folder.keeper(host).exists() for host in hosts) > len(hosts)
        if arguments["majority"] and not wait_until(lambda: not _lacks_majority(folder), timeout=_claim.LIFE_SECONDS * can_return):
            raise _base.Refused(
                f"{_lacks_majority(folder)} Another run may be at work on the others, so this one restarts no member and no API server. "
                "Run again when they are reachable. If you are sure that no other run is at work, add -e cluster_lock_majority=false."
            )
        return {}

    def _release(self, folder: _folder.Folder, _arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        if self._task.check_mode or not folder.claim():
            return {}
        self.perform_other("quorate.kubernetes.cluster_records", {}, dict(task_vars))
        folder.finish(absent=sorted({*_run_plan.get_lost_hosts(task_vars), *_run_plan.get_left_out(task_vars)}))
        with contextlib.ExitStack() as files:
            keepers = [files.enter_context(folder.keeper(host).open("r+b")) for host in folder.held()]
            shutil.rmtree(folder.path, ignore_errors=True)
            # A CI job may end all processes as soon as Ansible has ended.
            wait_until(lambda: all(map(try_lock, keepers)), timeout=RELEASE_SECONDS, poll=_keeper.POLL_SECONDS)
        return {}
