# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the commands that a run suggests, so that they can be pasted into its shell."""

from __future__ import annotations

import dataclasses
import os
import shlex
from collections.abc import Iterator, Sequence
from pathlib import Path

import yaml

from . import _ansible

COLLECTION = "quorate.kubernetes"
SITE_FILE = "site.yml"

LOGIN_OPTIONS = (
    ("--user", "remote_user", "DEFAULT_REMOTE_USER"),
    ("--private-key", "private_key_file", "DEFAULT_PRIVATE_KEY_FILE"),
    ("--ask-pass", "ask_pass", "DEFAULT_ASK_PASS"),
    ("--become", "become", "DEFAULT_BECOME"),
    ("--ask-become-pass", "become_ask_pass", "DEFAULT_BECOME_ASK_PASS"),
    ("--become-password-file", "become_password_file", "BECOME_PASSWORD_FILE"),
    ("--ask-vault-pass", "ask_vault_pass", "DEFAULT_ASK_VAULT_PASS"),
    ("--vault-password-file", "vault_password_files", "DEFAULT_VAULT_PASSWORD_FILE"),
    ("--vault-id", "vault_ids", "DEFAULT_VAULT_IDENTITY_LIST"),
)
"""What another command needs to get as far as this one: each option, its name in the parsed command, and its setting."""


@dataclasses.dataclass(frozen=True)
class Commands:
    """Formats commands for the cluster of a run. Their arguments are already quoted for a shell.

    Attributes:
        options: those that name the inventory and the files of variables, and that log in.
        has_site_file: whether site.yml of the current directory is the playbook site.
    """

    options: Sequence[str] = ()
    has_site_file: bool = False

    def format_playbook(self, name: str, *arguments: str) -> str:
        playbook = SITE_FILE if name == "site" and self.has_site_file else f"{COLLECTION}.{name}"
        return " ".join([shlex.join(["ansible-playbook", *self.options, playbook]), *arguments])

    def format_arguments(self, arguments: str) -> str:
        """Return the command with these arguments of ansible-playbook, which name the playbook too."""
        return f"{shlex.join(['ansible-playbook', *self.options])} {arguments}"

    def format_on_host(self, host: str, script: str) -> str:
        """Return the command that runs a script on a host. Unlike ssh, it has the keys, bastion and sudo of the run."""
        return shlex.join(["ansible", *self.options, host, "-m", "shell", "-a", script])


def read() -> Commands:
    """Return the commands that take over what this run has got beyond ansible.cfg."""
    command_line = _ansible.get_command_line()
    options = list_inventory_options(command_line.get("inventory") or ())
    options.extend(_list_login_options())
    # Of the extra variables, only files are sure to be no secrets.
    for text in command_line.get("extra_vars") or ():
        if text.startswith("@"):
            options += ["-e", text]
    return Commands(tuple(options), has_site_file=_has_site_file())


def format_playbook(name: str, *arguments: str) -> str:
    """Return the command that runs a playbook of the collection. The arguments are already quoted for a shell."""
    return read().format_playbook(name, *arguments)


def list_inventory_options(sources: Sequence[str]) -> list[str]:
    """Return the options that name an inventory. That of ansible.cfg needs none."""
    configured = _ansible.get_setting("DEFAULT_HOST_LIST")
    if list(map(os.path.abspath, sources)) == list(map(os.path.abspath, configured)):
        return []
    options = []
    for source in sources:
        options += ["-i", shorten_path(str(source))]
    return options


def shorten_path(path: str) -> str:
    """Return the path from the current directory, if it exists and that is shorter."""
    return min(path, os.path.relpath(path), key=len) if os.path.exists(path) else path


def _list_login_options() -> Iterator[str]:
    command_line = _ansible.get_command_line()
    for option, name, setting in LOGIN_OPTIONS:
        value = command_line.get(name)
        if not value or value == _ansible.get_setting(setting):
            continue
        if value is True:
            yield option
        else:
            values = [value] if isinstance(value, str) else value
            yield from (f"{option}={shorten_path(text)}" for text in values)


def _has_site_file() -> bool:
    """A file with further plays does not count, because the command would run them too."""
    try:
        [play] = yaml.safe_load(Path(SITE_FILE).read_bytes())
        return f"{COLLECTION}.site" in (play.get("import_playbook"), play.get("ansible.builtin.import_playbook"))
    except (AttributeError, OSError, TypeError, ValueError, yaml.YAMLError):
        return False
