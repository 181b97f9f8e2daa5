# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of all action plugins that run a module on a host."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase

from .._common import _ansible
from .._common._facts import _observation
from .._common._run_files import _executions, _journal, _vaulted
from . import _base, _contact, _contact_causes, _printed_result

INTERPRETER = "ansible_python_interpreter"

FAIL_ON_LOST_CONNECTION = "__fail_on_lost_connection"
"""A variable that turns a lost connection into a failed task.

A block sets it if its rescue section has to run then, which Ansible would skip.
"""

KEEPALIVES = "-o ServerAliveInterval=10 -o ServerAliveCountMax=3"
"""Without them, a task on a host that loses its power hangs for hours.

Its run would hold the lock that the playbook heal needs.
"""

RAW_VERBOSITY = 3


class HostAction(_base.Action):
    """Runs modules without writing secrets to the disk of the host, and drops facts that the host may not set.

    Attributes:
        FACTS: names of the facts that the module may return. Other facts could override variables of the inventory.
        checks_root: whether the action refuses a user who is not root. The first contacts of a playbook do.
    """

    FACTS: ClassVar[frozenset[str]] = frozenset()

    checks_root = False
    is_local = False
    place: str | None = None

    @property
    def connection(self) -> Any:
        return self._connection

    @property
    def contacted_host(self) -> str:
        """The host that the task is delegated to, or else its own."""
        return str(self._task.delegate_to or self.variables.get("inventory_hostname", ""))

    def run_module(self, name: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Run a module of the collection on the host."""
        module = f"quorate.kubernetes.{name}"
        return self._execute_module(module, module_args=dict(arguments), task_vars=self.variables)

    def try_module(self, name: str, arguments: Mapping[str, Any], *, seconds: int) -> dict[str, Any]:
        """Run a module on a host that may be down or hang. Both give a failed result, and no exception."""
        try:
            with _ansible.limit_time(seconds):
                return self.run_module(name, arguments)
        except _ansible.NoAnswer:
            return {"failed": True, "msg": f"it has not answered within {seconds} s"}
        except (AnsibleError, OSError) as error:
            return {"failed": True, "msg": str(error)}

    def run_command(self, command: str, *, data: bytes | None = None, as_root: bool = True) -> dict[str, Any]:
        """Run a shell command on the host, and return C(rc), C(stdout) and C(stderr)."""
        return self._low_level_execute_command(command, in_data=data, sudoable=as_root)

    def remote_path(self, *names: str) -> str:
        """Return the temporary directory of this task on the host, or a path in it.

        Ansible removes the directory when the task ends.
        """
        return _ansible.get_remote_path(self, *names)

    def send(self, path: str, *, to: str) -> None:
        """Copy a file of the control node to a L(remote_path), where modules can read it."""
        _ansible.send_file(self, path, to=to)

    def _execute_module(self, *args: Any, **kwargs: Any) -> dict[str, Any]:
        """Run a module on the host. All remote executions of the collection's action plugins use this method."""
        self.use_pipelining()
        variables = with_silent_discovery(kwargs.get("task_vars") or {}, delegate=self._task.delegate_to)
        kwargs["task_vars"] = variables
        module = kwargs.get("module_name")
        if not module:
            module = args[0] if args else self._task.action
        count_execution(self, kind=_executions.MODULE, name=module)
        execute = super()._execute_module
        with _journal.note_waiting(self.notes.task):
            result = run_on_connection(self, lambda: execute(*args, **kwargs), variables=variables)
        result = with_allowed_facts(result, facts=self.FACTS, shared=bool(self._task.run_once))
        if result.get("changed") and not self._task.check_mode:
            # At once, because the run may be interrupted before the task ends.
            self.notes.save(has_changed=True)
        if problem := _observation.find_problem(result):
            message = f"This host returned invalid data ({problem}). The data is ignored. The host may be compromised."
            return {"failed": True, "msg": message}
        return _printed_result.hide_in_diff(result)

    def _low_level_execute_command(self, *args: Any, **kwargs: Any) -> Any:
        count_execution(self, kind=_executions.COMMAND, name=self._task.action)
        return super()._low_level_execute_command(*args, **kwargs)

    def use_pipelining(self) -> None:
        """Turn on pipelining. Without it, Ansible writes the module and its arguments to a file on the host."""
        if _ansible.enable_pipelining(self):
            return
        connection = self._connection.transport
        if self._connection.become:
            connection = f"{connection} with {self._connection.become.name}"
        raise AnsibleActionFail(
            f"Nothing was sent to this host: the arguments of {self.name} hold secrets, and Ansible would "
            "write them to a file there. Unset ANSIBLE_KEEP_REMOTE_FILES, and use a connection and a become method "
            f"that can pipeline, such as ssh with sudo (now: {connection})."
        )


def run_on_connection(
    action: ActionBase, work: Callable[[], dict[str, Any]], *, variables: Mapping[str, Any], remembers: bool = True
) -> dict[str, Any]:
    """Call a function that uses the connection of an action, so that it ends within half a minute if the host dies.

    Known errors of SSH, sudo and Python are replaced by their cause and remedy. With C(remembers), the last lines of
    the run repeat them.
    """
    _ansible.add_ssh_arguments(action._connection, KEEPALIVES)
    try:
        return _run_with_remedy(action, work, remembers=remembers)
    except AnsibleConnectionFailure as error:
        if not variables.get(FAIL_ON_LOST_CONNECTION):
            raise
        return {"failed": True, "msg": f"The connection to this host was lost: {error}"}


def _run_with_remedy(action: ActionBase, work: Callable[[], dict[str, Any]], *, remembers: bool) -> dict[str, Any]:
    host = _get_contacted_host(action)
    problem = None
    try:
        if _lacks_root(action):
            problem = _contact_causes.NOT_ROOT
        else:
            result = _run_without_raw_output(action, work)
            problem = _contact.explain_result(result, action._connection, host=host)
    except AnsibleError as error:
        if _contact.LOST_ERROR.search(str(error)):
            problem = _explain_by_second_login(action, host=host)
        else:
            problem = _contact.explain_error(str(error), action._connection, host=host)
        if not problem:
            raise
        # The type decides whether the host is unreachable.
        raise type(error)(str(problem)) from None
    finally:
        if remembers:
            _contact.remember(host, problem)
    return {"failed": True, "msg": str(problem)} if problem else result


def _run_without_raw_output(action: ActionBase, work: Callable[[], dict[str, Any]]) -> dict[str, Any]:
    """With -vvv, the connection may print the answer of a host before vaulted texts can be hidden in it."""
    if not _vaulted.is_vault_used() or _ansible.masks_secrets():
        return work()
    if max(action._display.verbosity, action._display.log_verbosity) < RAW_VERBOSITY:
        return work()
    with _ansible.censor_connection(action._connection):
        return work()


def _explain_by_second_login(action: ActionBase, *, host: str) -> _contact_causes.ContactFailure | None:
    """Log in again without sending anything, so that Ansible keeps the error of ssh."""
    try:
        result = action._low_level_execute_command("true", sudoable=False)
    except AnsibleError as error:
        return _contact.explain_error(str(error), action._connection, host=host)
    return _contact.explain_result(result, action._connection, host=host)


def _lacks_root(action: ActionBase) -> bool:
    """Ask the host only if the inventory leaves it open. Without root, a host would look emptier than it is."""
    connection = action._connection
    if not (isinstance(action, HostAction) and action.checks_root and connection.transport == "ssh"):
        return False
    if connection.become or connection.get_option("remote_user") == "root":
        return False
    # A login shell may print other lines.
    return bool(re.search(r"^uid=[1-9]", action._low_level_execute_command("id")["stdout"], re.MULTILINE))


def _get_contacted_host(action: ActionBase) -> str:
    return str(action._task.delegate_to or action._templar.available_variables["inventory_hostname"])


def count_execution(action: ActionBase, *, kind: str, name: str) -> None:
    """Record a remote execution for the callback count_executions."""
    if action._connection.transport != "local":
        _executions.record(host=_get_contacted_host(action), kind=kind, name=str(name))


def with_silent_discovery(variables: dict[str, Any], *, delegate: str | None = None) -> dict[str, Any]:
    """Return the variables of a task, set so that Ansible finds Python without a warning.

    The modules need only the standard library, so any Python will do.

    An interpreter that the inventory or ansible.cfg names is kept.
    """
    delegated = variables.get("ansible_delegated_vars") or {}
    if delegate and delegate in delegated:
        delegate_variables = with_silent_discovery(delegated[delegate])
        return {**variables, "ansible_delegated_vars": {**delegated, delegate: delegate_variables}}
    if INTERPRETER in variables or _ansible.get_setting("INTERPRETER_PYTHON") != "auto":
        return variables
    return {**variables, INTERPRETER: "auto_silent"}


def with_allowed_facts(result: dict[str, Any], *, facts: frozenset[str], shared: bool = False) -> dict[str, Any]:
    """Return the result of a module without the facts that the host may not set.

    Args:
        result: what the module returned. Ansible itself adds the interpreter that it has discovered.
        facts: names of the facts to keep.
        shared: whether all hosts of the play get the facts, as with C(run_once). One host must not choose the
            interpreter of the others.
    """
    filtered = dict(result)
    returned_facts = filtered.pop("ansible_facts", None)
    if not isinstance(returned_facts, Mapping):
        return filtered
    allowed_names = facts if shared else facts | {"discovered_interpreter_python"}
    allowed_facts = {name: value for name, value in returned_facts.items() if name in allowed_names}
    if allowed_facts:
        filtered["ansible_facts"] = allowed_facts
    return filtered
