# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to keep other runs from changing the cluster.

README.md describes the lock. Each host also returns the records of the cluster. The step never reports a change,
because no claim outlasts its run. In check mode it claims nothing.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import secrets
import shutil
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Literal

from ansible.errors import AnsibleError

from ....module_utils._host._files import try_lock
from ....module_utils._host._host import wait_until
from ....module_utils._timestamp import format_timestamp
from ..._action import _base, _contact, _host_action
from ..._common import _ansible
from ..._common._facts import _cluster_topology
from ..._plan._run import _run_plan
from ..._settings._hosts import _maintenance
from ..._settings._variables import _expressions
from .._pki import _key_copy
from .._records import _cluster_records_step, _document, _files, _memory
from . import _claim, _history, _holder, _lock_directory, _renewer, _run_lock, _ssh_key, _waiting
from ._lock_directory import LockDirectory

ANSWER_SECONDS = 45
READ_SECONDS = 15
RELEASE_SECONDS = 10


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(claimed) takes the claim on one host. It fails if another run holds it, but not if the host is
            unreachable. A playbook that may wait gives its claims back in place of failing, and waits for the other
            run. This needs C(update). C(held) fails if the run has asked for the run lock, and does not hold it on a
            majority of the hosts now. C(read) only reads the records of one host. C(released) stores the cluster
            records, records that the run has finished, and gives all claims back.
        host: with C(state=claimed) and C(state=read), the host that the task is delegated to.
        update: whether the run computes its topology again if records were outdated. Otherwise the task fails then.
        wait: whether C(state=held) waits for claims that may return, such as that of a host that has rebooted.
    """

    state: Literal["claimed", "held", "read", "released"]
    host: str = ""
    majority: bool = True
    update: bool = False
    wait: bool = True


def run(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    task.checks_root = True
    state = arguments.state
    lock = _lock_directory.get_current()
    result: dict[str, Any] = {"changed": False, "enough": True}
    if state == "held":
        if arguments.majority:
            _require_majority(lock, wait=arguments.wait)
    elif state == "released":
        _release(task, lock)
    elif state == "read" or task.check_mode:
        result.update(_read_records(task, arguments))
    else:
        result.update(_take(task, lock, arguments))
    return result


def _take(task: _host_action.HostAction, lock: LockDirectory, arguments: Arguments) -> dict[str, Any]:
    """Put the claim on one host, start its renewer, and take in the records of the host."""
    host = arguments.host
    cluster = _run_plan.load().cluster
    claim = lock.read_claim()
    if not claim:
        play_hosts = set(task.variables["ansible_play_hosts_all"]).intersection(cluster.inventory)
        changes_only_workers = play_hosts.issubset(cluster.only_workers) and not cluster.playbook.bans_nodes
        workers = sorted(play_hosts) if changes_only_workers else []
        run_id = f"{format_timestamp()}-{secrets.token_hex(4)}"
        options = _holder.format_options(_expressions.load_declared_variables().specs)
        claim = _claim.Claim(run_id, {**_holder.describe_run(task.variables), "options": options}, workers)
    # The playbook heal asks again, with other members.
    lock.begin(claim, hosts=cluster.lock)
    if lock.get_renewer_file(host).exists():
        return {"enough": bool(claim.workers) and host in _memory.read().with_records}

    task.use_pipelining()
    answer, asked_at = _wait_for_claim(task, claim, host=host)
    if answer.holder:
        other_run = f"Another run is at work on this cluster: {answer.holder} (as {host} says)"
        if not arguments.update or not _waiting.get_seconds_left():
            raise _base.Refused(f"{other_run}. Wait for that run or stop it, and then run again. Nothing was changed.")
        task.display.display(_waiting.describe(other_run))
        _give_way(task, lock, claim)
        return {"enough": True}
    lock.save_answer(host, answer, asked_at=asked_at)
    if answer.error:
        # The host is not asked again, because it may have refused a password.
        _remember_unreachable(host, answer.error, task.variables)
        if host in cluster.in_maintenance:
            return {"enough": False}
        warning = f"The run lock was not taken on {host}: {answer.error.rstrip('.')}."
        return {"enough": False, "warnings": [warning]}

    document = _document.verify(answer.records, secrets=_memory.read().secrets)
    is_foreign = bool(answer.records) and document is None
    # The claim has shown that the user is root.
    task.checks_root = False
    renewer = _renewer.LockRenewer(
        claim,
        host=host,
        directory=lock,
        # What a renewer meets says nothing about the tasks of the run.
        run_script=functools.partial(_run_script, task, remembers=False),
        merge=_memory.merge_signed,
        records=None if is_foreign else answer.records,
    )
    renewer.start(process=_ansible.get_ansible_pid(), release_context=lambda: _ssh_key.provide_key(task.connection))
    result = _update_records(task, answer, arguments)
    # An empty host has no records, so a run on workers goes on to the next one.
    return {"enough": bool(claim.workers and document), **result}


def _read_records(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    """Take in the records of one host without claiming it."""
    host = arguments.host
    lock_hosts = _run_plan.load().cluster.lock
    memory = _memory.read()
    # A run stores new records on every host that it reaches, so a majority of hosts with records is enough.
    already_read = set(memory.with_records).intersection(lock_hosts)
    if 2 * len(already_read) > len(lock_hosts):
        return {"enough": True}
    if host in memory.with_records or host in memory.silent:
        return {"enough": False}

    task.use_pipelining()
    script = _claim.build_script(_claim.Claim(run="", holder={}), "read")
    answer = _run_script(task, script, seconds=READ_SECONDS)
    if answer.error:
        _remember_unreachable(host, answer.error, task.variables)
        return {"enough": False}
    return {"enough": False, **_update_records(task, answer, arguments)}


def _update_records(task: _host_action.HostAction, answer: _claim.Answer, arguments: Arguments) -> dict[str, Any]:
    """Bring the records of the control node up to those of a host. Return the warnings of the task, if any."""
    host = arguments.host
    directory = _cluster_topology.get_topology(task.variables)["directory"]
    document = _document.verify(answer.records, secrets=_memory.read().secrets)
    update = _files.update(directory, document.records if document else {}, source="the cluster")
    with _memory.edit() as memory:
        memory.silent.pop(host, None)
        memory.is_outdated |= bool(update.changed)
        if document:
            memory.document = _document.merge(memory.document, document)
            memory.with_records.append(host)
            memory.unfinished[host] = list(answer.unfinished)
        elif answer.records:
            memory.unverified.append(host)
            memory.key_copies += _key_copy.find_in_document(answer.records)
    if update.changed:
        message = f"{host} has a newer {', '.join(update.changed)} than {directory}."
        if not arguments.update:
            raise _base.Refused(f"{message} Nothing was changed. Run again.")
        task.display.display(f"{message} The run uses it.")
    return {"warnings": update.warnings} if update.warnings else {}


def _wait_for_claim(task: _host_action.HostAction, claim: _claim.Claim, *, host: str) -> tuple[_claim.Answer, float]:
    """Ask a host for the claim. Return its answer, and when it was asked.

    If another run has a claim, wait until that expires. Stop as soon as a renewal shows that the other run lives.
    """
    deadline = time.monotonic() + _claim.LIFE_SECONDS + _claim.RENEWAL_SECONDS
    first_answer = None
    # So the run is in the history before its first change.
    record = _history.RunRecorder().build_record(claim, over=False, now=_run_lock.format_now())
    while True:
        asked_at = time.time()
        answer = _run_script(task, _claim.build_script(claim, record=record))
        if not answer.holder:
            return answer, asked_at
        if first_answer is None:
            first_answer = answer
            task.display.display(
                f"{host} has a lock of {answer.holder}. "
                f"If that run has died, its lock expires within {_claim.LIFE_SECONDS} s."
            )
        elif answer != first_answer or time.monotonic() > deadline:
            return answer, asked_at
        time.sleep(1)


def _give_way(task: _host_action.HostAction, lock: LockDirectory, claim: _claim.Claim) -> None:
    """Give back what this run has of the lock, and wait for the other run. The playbook then begins again."""
    end_claims(lock)
    directory = _cluster_topology.get_topology(task.variables)["directory"]
    _run_lock.release(Path(directory), process=_ansible.get_ansible_pid())
    _waiting.wait_for_host(lambda: _run_script(task, _claim.build_script(claim, "look"), remembers=False))
    _memory.begin_again()


def _run_script(
    task: _host_action.HostAction, script: bytes, *, seconds: int = ANSWER_SECONDS, remembers: bool = True
) -> _claim.Answer:
    try:
        with _ansible.limit_time(seconds):
            result = _host_action.run_on_connection(
                task,
                lambda: task.run_command("sh", data=script),
                variables={},
                remembers=remembers,
            )
    except _ansible.NoAnswer:
        return _claim.Answer(error=f"it has not answered within {seconds} s")
    except (AnsibleError, OSError) as error:
        return _claim.Answer(error=_contact.shorten(str(error)))
    if result.get("failed"):
        return _claim.Answer(error=_contact.shorten(result["msg"]))
    return _claim.parse_answer(result["stdout"], result["stderr"])


def _release(task: _host_action.HostAction, lock: LockDirectory) -> None:
    """Send the last records, and have the renewers release their claims."""
    if task.check_mode or not lock.read_claim():
        return
    has_finished = not _run_plan.has_stopped(task.variables)
    _cluster_records_step.run(task, _cluster_records_step.Arguments(finished=has_finished))
    if has_finished:
        absent = {*_run_plan.get_lost_hosts(task.variables), *_run_plan.get_left_out(task.variables)}
        plan = _run_plan.load()
        left = plan.postponed.hosts if plan.cluster.has_window else ()
        lock.finish(absent=sorted({*absent, *left}), has_window_ended=bool(left))
    end_claims(lock)


def end_claims(lock: LockDirectory) -> None:
    """Have the renewers release their claims."""
    with contextlib.ExitStack() as stack:
        paths = [lock.get_renewer_file(host) for host in lock.find_held_hosts()]
        files = [stack.enter_context(path.open("r+b")) for path in paths]
        shutil.rmtree(lock.path, ignore_errors=True)
        # Wait until the renewers have ended, because a CI job may kill all processes as soon as Ansible has.
        wait_until(lambda: all(map(try_lock, files)), timeout=RELEASE_SECONDS, poll=_renewer.POLL_SECONDS)


def _require_majority(lock: LockDirectory, *, wait: bool) -> None:
    """Fail unless the run can rely on its claims on most hosts."""
    hosts = lock.read_hosts()
    renewed_hosts = [host for host in hosts if lock.get_renewer_file(host).exists()]
    # A host that has just rebooted gets its claim back with the next renewal.
    can_recover = 2 * len(renewed_hosts) > len(hosts)
    timeout = _claim.LIFE_SECONDS if wait and can_recover else 0
    if not wait_until(lambda: not _describe_missing_majority(lock), timeout=timeout):
        raise _base.Refused(
            f"{_describe_missing_majority(lock)} Another run may be at work on the others, "
            "so this one restarts no member and no API server. Run again when they are reachable. "
            "If you are sure that no other run is at work, add -e cluster_lock_majority=false."
        )


def _describe_missing_majority(lock: LockDirectory) -> str:
    """Say which hosts the run lacks for a majority. Return an empty text if it has one."""
    hosts = lock.read_hosts()
    missing = lock.find_missing_claims()
    if not hosts or 2 * len(missing) < len(hosts):
        return ""
    held_count = len(hosts) - len(missing)
    causes = "; ".join(f"{host}: {cause.rstrip('.')}" for host, cause in missing.items())
    return f"This run holds the run lock on only {held_count} of {len(hosts)} masters and etcd members ({causes})."


def _remember_unreachable(host: str, error: str, task_vars: Mapping[str, Any]) -> None:
    out = _cluster_topology.get_maintenance(_cluster_topology.get_topology(task_vars))
    if host in out:
        error = f"{_maintenance.describe(host, out[host])}, and does not answer: {error}"
    with _memory.edit() as memory:
        memory.silent[host] = error
