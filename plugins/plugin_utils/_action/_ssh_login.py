# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: how Ansible logs in to a host, as commands for the user."""

from __future__ import annotations

import dataclasses
import getopt
import os
import re
import shlex
import stat
import subprocess
from collections.abc import Iterator, Sequence
from typing import Any

SSH_FLAGS = "1246AaCfGgKkMNnqsTtVvXxYyB:b:c:D:E:e:F:I:i:J:L:l:m:O:o:P:p:Q:R:S:W:w:"

# What decides where ssh connects, and with which keys. Other options would only make a printed command long.
SHOWN_FLAGS = ("-F", "-i", "-J", "-l", "-p")
SHOWN_OPTIONS = (
    "certificatefile",
    "hostkeyalias",
    "hostname",
    "identitiesonly",
    "identityagent",
    "identityfile",
    "port",
    "proxyjump",
    "user",
    "userknownhostsfile",
)
PROXY_COMMAND = "proxycommand"
HIDDEN_PROXY_COMMAND = "ProxyCommand=..."
"""The real one may have a password."""

TOOL_SECONDS = 10


@dataclasses.dataclass(frozen=True)
class Login:
    """The destination and the options with which Ansible starts ssh."""

    address: str
    user: str = ""
    options: Sequence[str] = ()

    def format_command(self, remote: str = "true", *, options: Sequence[str] = ()) -> str:
        """Return the command line that runs a command on the host, or a login shell for an empty one."""
        words = ["ssh", *options, *self._list_arguments()]
        return shlex.join([*words, remote] if remote else words)

    def format_key_removal(self, name: str) -> str:
        """Return the command that deletes the known key of this name. Empty if ssh knows this host by another name.

        The name comes from the output of ssh, to which a host can add lines.
        """
        settings = self._read_settings()
        own_name = settings.get("hostname", [self.address])[0]
        port = settings.get("port", ["22"])[0]
        if port != "22":
            own_name = f"[{own_name}]:{port}"
        if name != settings.get("hostkeyalias", [own_name])[0]:
            return ""
        for path in settings.get("userknownhostsfile", [""])[0].split():
            known_hosts = os.path.expanduser(path)
            if _run_tool("ssh-keygen", "-F", name, "-f", known_hosts).returncode == 0:
                return shlex.join(["ssh-keygen", "-f", known_hosts, "-R", name])
        return ""

    def format_key_protection(self) -> str:
        """Return the command that takes the keys for this host away from other users. Empty if none is open."""
        open_keys = [key for key in self._list_keys() if os.stat(key).st_mode & (stat.S_IRWXG | stat.S_IRWXO)]
        return shlex.join(["chmod", "600", *open_keys]) if open_keys else ""

    def find_locked_key(self) -> str:
        """Return the first key for this host that has a passphrase and is not in the agent. Empty if there is none."""
        in_agent = _run_tool("ssh-add", "-l").stdout.split()
        for key in self._list_keys():
            if "incorrect passphrase" not in _run_tool("ssh-keygen", "-y", "-P", "", "-f", key).stderr:
                continue
            fingerprint = re.search(r"SHA256:\S+", _run_tool("ssh-keygen", "-l", "-f", key).stdout)
            if not fingerprint or fingerprint[0] not in in_agent:
                return key
        return ""

    def _list_keys(self) -> list[str]:
        paths = map(os.path.expanduser, self._read_settings().get("identityfile", []))
        return [path for path in paths if os.path.isfile(path)]

    def _list_arguments(self) -> list[str]:
        destination = f"{self.user}@{self.address}" if self.user else self.address
        end_of_options = ["--"] if destination.startswith("-") else []
        return [*self.options, *end_of_options, destination]

    def _read_settings(self) -> dict[str, list[str]]:
        """Return the values that ssh would use, including those of its configuration files. This does not connect."""
        settings: dict[str, list[str]] = {}
        for line in _run_tool("ssh", "-G", *self._list_arguments()).stdout.splitlines():
            name, _space, value = line.partition(" ")
            settings.setdefault(name, []).append(value)
        return settings


def read_login(connection: Any) -> Login:
    """Return the login of a connection of the plugin ssh. The options are in Ansible's order, as the first one wins."""
    options = list(_select_options(connection.get_option("ssh_args")))
    if port := connection.get_option("port"):
        options += ["-p", str(port)]
    if key := connection.get_option("private_key_file"):
        options += ["-i", os.path.expanduser(key)]
    options += _select_options(connection.get_option("ssh_common_args"))
    options += _select_options(connection.get_option("ssh_extra_args"))
    return Login(str(connection.get_option("host")), str(connection.get_option("remote_user") or ""), options)


def format_key_loading(key: str) -> str:
    """Return the command that adds a key to the agent, and starts one if none runs."""
    command = shlex.join(["ssh-add", key])
    has_agent = _run_tool("ssh-add", "-l").returncode in (0, 1)
    return command if has_agent else f"eval $(ssh-agent) && {command}"


def _select_options(arguments: str | None) -> Iterator[str]:
    try:
        flags, _rest = getopt.gnu_getopt(shlex.split(arguments or ""), SSH_FLAGS)
    except (getopt.GetoptError, ValueError):
        return
    for flag, value in flags:
        name = re.split(r"[=\s]", value, maxsplit=1)[0].lower()
        if flag in SHOWN_FLAGS or (flag == "-o" and name in SHOWN_OPTIONS):
            yield from (flag, value)
        elif flag == "-o" and name == PROXY_COMMAND:
            yield from (flag, HIDDEN_PROXY_COMMAND)


def _run_tool(*command: str) -> subprocess.CompletedProcess[str]:
    """Run a program of OpenSSH on the control node. One that is missing or hangs has failed without output."""
    try:
        return subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=TOOL_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired):
        return subprocess.CompletedProcess(command, returncode=255, stdout="", stderr="")
