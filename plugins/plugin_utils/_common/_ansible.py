# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: everything that the collection needs from Ansible beyond its documented interfaces.

It patches nothing, and changes only the task and the connection of an action. C(test_ansible.py) runs each function in
a real playbook, on each supported version of ansible-core. It also finds private names that other files use.
"""

from __future__ import annotations

import contextlib
import dataclasses
import importlib.util
import os
import signal
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible._internal._datatag._tags import Origin
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultHelper, VaultLib, VaultSecret, VaultSecretsContext
from ansible.template import is_trusted_as_template
from ansible.utils.display import Display

_SECRETS_MODULE = "ansible.module_utils.secrets"
_WARNINGS_MODULE = "ansible._internal._display_utils"


def get_raw_variables(hostvars: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    """Return the variables of a host, with their expressions not evaluated. Empty if the inventory has no such host.

    C(hostvars[name]) evaluates all variables of the host, which takes 40 ms, and fails if one of them needs a later
    fact.
    """
    if name not in hostvars:
        return {}
    get_variables = getattr(hostvars, "raw_get", hostvars.get)
    return get_variables(name) or {}


def get_fact(hostvars: Any, host: str, name: str) -> Any:
    """Return a fact that a module has returned, or None.

    Do not change it: it is not a copy. The variables of a host have a copy of all its facts.
    """
    try:
        return (hostvars._variable_manager._fact_cache.get(host) or {}).get(name)
    except (AttributeError, KeyError):
        return None


def get_fact_names(hostvars: Any, name: str) -> frozenset[str]:
    """Return the names of the facts of a host, except those that extra variables override.

    C(ansible_facts) does not tell C(x) from C(ansible_x).
    """
    manager = hostvars._variable_manager
    try:
        return frozenset(manager._fact_cache.get(name) or ()).difference(manager.extra_vars)
    except KeyError:
        return frozenset()


def get_extra_variable_names(hostvars: Any) -> Collection[str]:
    """Return the names of the extra variables (C(-e)). They win over all others."""
    names: Collection[str] = hostvars._variable_manager.extra_vars.keys()
    return names


def get_play_variable_names(action: Any) -> frozenset[str]:
    """Return the names that C(vars) and C(vars_files) define for the task of an action.

    Their values do not tell them from those of the inventory.
    """
    task = action._task
    play = task.get_play()
    names = {*play.get_vars(), *task.get_vars(), *task.get_include_params()}
    for entry in play.get_vars_files():
        # Of a list of files, Ansible reads the first one that exists.
        alternatives = entry if isinstance(entry, list) else [entry]
        for name in alternatives:
            with contextlib.suppress(AnsibleError):
                path = action._loader.path_dwim_relative_stack(
                    play.get_search_path(), "vars", action._templar.template(name)
                )
                content = action._loader.load_from_file(path) or {}
                mappings = content if isinstance(content, list) else [content]
                names.update(*mappings)
                break
    return frozenset(names)


def get_task_variable(task: Any, name: str) -> Any:
    """Return the value that an include has given a variable of a task, not evaluated. None if there is none."""
    return task.get_include_params().get(name)


def get_parsed_sources(hostvars: Any) -> list[str]:
    """Return the inventory files that Ansible has read to their end."""
    return [str(source) for source in hostvars._inventory._inventory.processed_sources if source]


def get_command_line() -> Mapping[str, Any]:
    """Return the options of C(ansible-playbook).

    They include C(args) for the playbooks, C(inventory), C(subset), C(check) and C(start_at_task).
    """
    return dict(context.CLIARGS)


def get_setting(name: str) -> Any:
    """Return a setting of Ansible, by its name in C(ansible-config list). None if this version does not have it."""
    return getattr(constants, name, None)


def is_output_quiet() -> bool:
    """Return whether the callback quiet prints this run. With C(-v) it leaves that to Ansible."""
    return get_setting("DEFAULT_STDOUT_CALLBACK") == "quorate.kubernetes.quiet" and not Display().verbosity


def get_ansible_pid() -> int:
    """Return the process ID of C(ansible-playbook). Each task runs in a direct child of it."""
    return os.getppid()


def fork_task() -> bool:
    """Fork the process of a task, and return True in the copy, which has to end with C(os._exit).

    The copy can go on using the connection of the action after the task has ended.
    """
    return os.fork() == 0


def force_check_mode(action: Any) -> None:
    """Make the task of an action run its modules in check mode."""
    action._task.check_mode = True


def turn_off_diff(action: Any) -> None:
    """Make the task of an action run its modules without diff mode."""
    action._task.diff = False


class NoAnswer(BaseException):
    """A host keeps the connection open, but does not answer.

    It is not an Exception, because connections retry after those.
    """


@contextlib.contextmanager
def limit_time(seconds: int) -> Iterator[None]:
    """Raise L(NoAnswer) in a block that takes longer."""

    def interrupt(*_signal: object) -> None:
        raise NoAnswer

    # The keyword timeout of a task uses this signal too.
    previous_handler = signal.signal(signal.SIGALRM, interrupt)
    previous_seconds = signal.alarm(seconds)
    try:
        yield
    finally:
        signal.alarm(previous_seconds)
        signal.signal(signal.SIGALRM, previous_handler)


def enable_pipelining(action: Any) -> bool:
    """Make an action send its modules through standard input, and not as files. Return whether that is possible."""
    if not action._is_pipelining_enabled("new"):
        with contextlib.suppress(AnsibleError):  # the connection may not have this option
            action._connection.set_option("pipelining", True)
    return bool(action._is_pipelining_enabled("new"))


def get_ssh_option(connection: Any, name: str) -> str:
    """Return an option, or an empty text if the connection or this version of Ansible does not have it."""
    with contextlib.suppress(AnsibleError, KeyError):
        if connection.transport == "ssh":
            return str(connection.get_option(name) or "")
    return ""


def add_ssh_arguments(connection: Any, arguments: str) -> None:
    """Add arguments to the later calls of ssh, if the connection uses it.

    They come last. ssh takes the first value of an option, so the inventory and ansible.cfg win.
    """
    extra_args = get_ssh_option(connection, "ssh_extra_args")
    if connection.transport == "ssh" and arguments not in extra_args:
        connection.set_option("ssh_extra_args", f"{extra_args} {arguments}")


def use_key_file(connection: Any, path: str) -> None:
    """Make an SSH connection log in with this key file, in place of C(ansible_private_key)."""
    if get_ssh_option(connection, "private_key"):
        connection.set_option("private_key", None)
    connection.set_option("private_key_file", path)


def is_own_ssh_agent(socket: str) -> bool:
    """Return whether Ansible has started the SSH agent with this socket, and so stops it at its end."""
    return Path(socket).is_relative_to(get_setting("DEFAULT_LOCAL_TMP"))


def get_remote_path(action: Any, *names: str) -> str:
    """Return the temporary directory of a task on its host, or a path in it. Ansible removes it when the task ends."""
    shell = action._connection._shell
    if not shell.tmpdir:
        action._make_tmp_path()
    return str(shell.join_path(shell.tmpdir, *names))


def send_file(action: Any, path: str, *, to: str) -> None:
    """Copy a file of the control node to a path of L(get_remote_path), where modules can read it."""
    action._transfer_file(path, to)
    action._fixup_perms2((get_remote_path(action), to), execute=False)


def find_template(action: Any, name: str, *, search_path: Sequence[str] = ()) -> str:
    """Return the path at which M(ansible.builtin.template) would find a template, or raise C(AnsibleError).

    C(search_path) replaces that of the task.
    """
    if search_path:
        return str(action._loader.path_dwim_relative_stack(list(search_path), "templates", name))
    return str(action._find_needle("templates", name))


def never_changes(task: Any) -> bool:
    """Return whether a task has C(changed_when: false)."""
    return task.changed_when in (False, [False])


def load_action(action: Any, plugin: str, *, module: str, arguments: Mapping[str, Any]) -> Any:
    """Load another action plugin on the same connection, as if the task named this module and these arguments."""
    task = action._task.copy()
    task.action = module
    task.args = dict(arguments)
    return action._shared_loader_obj.action_loader.get(
        plugin,
        task=task,
        connection=action._connection,
        play_context=action._play_context,
        loader=action._loader,
        templar=action._templar,
        shared_loader_obj=action._shared_loader_obj,
    )


def format_message(callback: Any, result: Any) -> str:
    """Return what a task wants to be printed, as M(ansible.builtin.debug) does. Empty if there is nothing."""
    if not callback._run_is_verbose(result):
        return ""
    message = result.result.get("msg")
    lines = message if isinstance(message, list) else [message]
    if all(isinstance(line, str) for line in lines):
        return "\n".join(lines)
    callback._clean_results(result.result, result.task.action)
    return str(callback._dump_results(result.result, indent=2))


def format_diff(callback: Any, diff: Any) -> str:
    """Return the diff of a result as Ansible prints it."""
    return str(callback._get_diff(diff))


def print_warnings(callback: Any, result: Any) -> None:
    """Print the warnings of the result that a callback is handling. Ansible prints each text only once."""
    callback._handle_warnings(result.result)


def get_uuid(play_or_task: Any) -> str:
    """Return the unique ID of a play or task. Its copies for each host and batch have the same ID."""
    return str(play_or_task._uuid)


def get_playbook_path(playbook: Any) -> str:
    """Return the path of a playbook that a callback gets."""
    return str(playbook._file_name)


def get_play_hosts(play: Any, *, all_batches: bool = False) -> list[str]:
    """Return the hosts of the batch that a play is about to run."""
    inventory = play.get_variable_manager()._inventory
    return [host.name for host in inventory.get_hosts(play.hosts, ignore_restrictions=all_batches)]


def list_group(play: Any, name: str) -> list[str]:
    """Return the hosts that are in a group by now, which tasks may have added."""
    group = play.get_variable_manager()._inventory.groups.get(name)
    return [host.name for host in group.get_hosts()] if group else []


def is_encrypted_value(value: Any) -> bool:
    """Return whether a raw value was written with C(!vault). C(str) decrypts it, or raises C(AnsibleError)."""
    return VaultHelper.get_ciphertext(value, with_tags=False) is not None


def get_source_file(value: Any) -> str:
    """Return the path of the file from which Ansible has read a raw value. Empty if it has another origin."""
    origin = Origin.get_tag(value)
    return str(origin.path or "") if origin else ""


def is_trusted_template(value: Any) -> bool:
    """Return whether a raw value is a text that Ansible would evaluate. It never evaluates one from a host."""
    return isinstance(value, str) and bool(is_trusted_as_template(value))


def has_vault_password() -> bool:
    """Return whether the run was given a password for Ansible Vault."""
    vault = VaultSecretsContext.current(optional=True)
    return bool(vault and vault.secrets)


def masks_secrets() -> bool:
    """Return whether Ansible masks registered secrets, and prints no raw answer of a host. Both came with 2.22."""
    return importlib.util.find_spec(_SECRETS_MODULE) is not None


def register_secrets(texts: Collection[str]) -> None:
    """Make Ansible hide these texts in all of its output, if it can."""
    if masks_secrets():
        importlib.import_module(_SECRETS_MODULE).register_secrets(texts)


def get_warning_text(warning: Any) -> str:
    """Return the text of a warning in a result. Those of modules are objects."""
    return str(warning.event.msg if hasattr(warning, "event") else warning)


def rewrite_pending_warnings(rewrite: Callable[[str], str]) -> None:
    """Change the texts of the warnings that Ansible will add to the result of this task.

    Since ansible-core 2.21, those of a module are among them, and not in what an action gets.
    """
    # The first releases of ansible-core 2.19 lack this file.
    if not importlib.util.find_spec(_WARNINGS_MODULE):
        return
    task_context = importlib.import_module(_WARNINGS_MODULE).DeferredWarningContext.current(optional=True)
    warnings = task_context.get_warnings() if task_context else []
    for position, warning in enumerate(warnings):
        event = dataclasses.replace(warning.event, msg=rewrite(warning.event.msg))
        warnings[position] = dataclasses.replace(warning, event=event)


def omit_from_verbose_output(result: dict[str, Any]) -> None:
    """Keep C(-v) from printing the values of a successful result. Its diff and its warnings are still printed."""
    result["_ansible_verbose_override"] = True


@contextlib.contextmanager
def censor_connection(connection: Any) -> Iterator[None]:
    """Keep C(-vvv) from printing what a host answers in a block. The errors of ssh are then censored too."""
    play_context = connection._play_context
    previous = play_context.no_log
    play_context.no_log = True
    try:
        yield
    finally:
        play_context.no_log = previous


def create_vault(passphrase: str) -> Any:
    """Return an object with the methods C(encrypt) and C(decrypt) for the format of C(ansible-vault).

    A wrong passphrase raises C(AnsibleError).
    """
    return VaultLib([("default", VaultSecret(passphrase.encode()))])
