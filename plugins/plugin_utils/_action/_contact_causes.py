# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the cause and the remedy in an error of SSH, sudo or Python.

A host can write anything into these errors. So a failure quotes only what a narrow pattern has matched.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Callable, Sequence

from . import _ssh_login
from ._ssh_login import Login

ASK_FOR_PASSWORD = "--ask-become-pass"
INTRODUCTION = "Cannot use this host, because "
INSTALL_PYTHON = "apt-get update && apt-get install --yes python3"


@dataclasses.dataclass(frozen=True)
class ContactFailure:
    """Why a run cannot work on a host.

    Attributes:
        cause: a phrase without a full stop that is the same for all hosts with this failure.
        remedy: what to do, without the last full stop.
        command: a command line for the control node that does it. Empty if there is none.
        option: an option of ansible-playbook that does it. Empty if there is none.
        is_host_up: whether the host has answered, so that it is not lost.
    """

    cause: str
    remedy: str
    command: str = ""
    option: str = ""
    is_host_up: bool = True

    def __str__(self) -> str:
        end = f": {self.command}" if self.command else "."
        return f"{INTRODUCTION}{self.cause}. {self.remedy}{end}"


Match = re.Match[str]
Explanation = Callable[[Match, Login], ContactFailure]


def _explain_changed_host_key(match: Match, login: Login) -> ContactFailure:
    removal = login.format_key_removal(match["name"])
    if not removal:
        return ContactFailure(
            "an SSH host key on the way to it has changed (Host key verification failed)",
            "Somebody may be intercepting the connection. This shows which key it is",
            login.format_command(),
        )
    return ContactFailure(
        "its SSH host key has changed (Host key verification failed)",
        "Somebody may be intercepting the connection. If you have reinstalled the host, replace the old key",
        f"{removal} && {_format_first_login(login)}",
    )


def _explain_unknown_host_key(_match: Match, login: Login) -> ContactFailure:
    return ContactFailure(
        "its SSH host key is not known (Host key verification failed)",
        "Log in once to each such host, and accept the key if its fingerprint is right",
        _format_first_login(login),
    )


def _format_first_login(login: Login) -> str:
    # With StrictHostKeyChecking=yes in its configuration, ssh would not ask.
    return login.format_command(options=["-o", "StrictHostKeyChecking=ask"])


def _explain_open_key_file(_match: Match, login: Login) -> ContactFailure:
    return ContactFailure(
        "ssh ignores a private key that other users can read (UNPROTECTED PRIVATE KEY FILE)",
        "Make the file private",
        login.format_key_protection(),
    )


def _explain_missing_key_file(_match: Match, _login: Login) -> ContactFailure:
    return ContactFailure(
        "the file of the SSH key does not exist (no such identity)",
        "Correct ansible_ssh_private_key_file, --private-key, or IdentityFile in ~/.ssh/config",
    )


def _explain_too_many_keys(_match: Match, login: Login) -> ContactFailure:
    return _find_locked_key(login) or ContactFailure(
        "ssh has offered it too many wrong keys (Too many authentication failures)",
        "Check ansible_user. Name the right key in ansible_ssh_private_key_file, "
        "and add -o IdentitiesOnly=yes to ansible_ssh_common_args",
    )


def _explain_denied_login(_match: Match, login: Login) -> ContactFailure:
    user = f"as {login.user}" if login.user else "without ansible_user"
    return _find_locked_key(login) or ContactFailure(
        f"it has refused the SSH login {user} (Permission denied)",
        "Set ansible_user to a user who has your public key, and ansible_become: true unless that is root. "
        "This shows the user and the keys that ssh tries",
        login.format_command(options=["-v"]),
    )


def _find_locked_key(login: Login) -> ContactFailure | None:
    """Without a terminal, ssh skips such a key and does not say so."""
    key = login.find_locked_key()
    if not key:
        return None
    return ContactFailure(
        "it has refused the SSH login, and your key has a passphrase that Ansible cannot ask for",
        "Add the key to ssh-agent",
        _ssh_login.format_key_loading(key),
    )


def _explain_other_user(match: Match, _login: Login) -> ContactFailure:
    return ContactFailure(
        f"it allows no login as root, and names the user {match['user']}",
        f"Set ansible_user: {match['user']} and ansible_become: true",
    )


def _explain_expired_password(_match: Match, login: Login) -> ContactFailure:
    return ContactFailure("the password of the user has expired", "Log in, and change it", login.format_command(""))


def _explain_unknown_name(_match: Match, _login: Login) -> ContactFailure:
    return ContactFailure(
        "ssh cannot find its address (Could not resolve hostname)",
        "Set ansible_host to its address, or correct the name",
        is_host_up=False,
    )


def _explain_no_connection(match: Match, login: Login) -> ContactFailure:
    return ContactFailure(
        f"SSH does not answer ({match['error']})",
        "Check that the host and its sshd run, and check ansible_host, ansible_port and the firewalls. Test it with",
        login.format_command(),
        is_host_up=False,
    )


def _explain_missing_sudo_password(_match: Match, _login: Login) -> ContactFailure:
    return ContactFailure(
        "sudo asks for a password (Missing sudo password)",
        f"Add {ASK_FOR_PASSWORD} to the command, or set ansible_become_password",
        option=ASK_FOR_PASSWORD,
    )


def _explain_wrong_sudo_password(_match: Match, _login: Login) -> ContactFailure:
    return ContactFailure(
        "sudo has refused the password (Incorrect sudo password)",
        f"Type the password of ansible_user for {ASK_FOR_PASSWORD}, or correct ansible_become_password, which wins",
        option=ASK_FOR_PASSWORD,
    )


def _explain_denied_sudo(_match: Match, login: Login) -> ContactFailure:
    return ContactFailure(
        "sudo does not let the user run all commands as root",
        "As root, add the user to the group sudo or wheel. Or set another ansible_user. This shows what sudo allows",
        login.format_command("sudo -l", options=["-t"]),
    )


def _explain_missing_sudo(_match: Match, _login: Login) -> ContactFailure:
    return ContactFailure(
        "sudo is not installed", "Install it as root, or set ansible_user: root and remove ansible_become"
    )


def _explain_required_terminal(_match: Match, login: Login) -> ContactFailure:
    return ContactFailure(
        "sudo requires a terminal",
        "Remove requiretty from the configuration of sudo",
        login.format_command("sudo visudo", options=["-t"]),
    )


def _explain_missing_python(_match: Match, login: Login) -> ContactFailure:
    if login.user == "root":
        command = login.format_command(INSTALL_PYTHON)
    else:
        command = login.format_command(INSTALL_PYTHON.replace("apt-get", "sudo apt-get"), options=["-t"])
    return ContactFailure(
        "Python was not found",
        "If ansible_python_interpreter is set, correct it. Otherwise install python3, with dnf or like this",
        command,
    )


def _explain_old_python(match: Match, login: Login) -> ContactFailure:
    needed = match["version"] or "3.9"
    return ContactFailure(
        "its Python is too old",
        f"Install Python {needed} or later, such as python3.12 with dnf on RHEL 9, and name it in ansible_python_interpreter. "
        "This lists the installed versions",
        login.format_command("ls /usr/bin/python3*"),
    )


EXPLANATIONS: Sequence[tuple[str, Explanation]] = (
    (r"[Hh]ost key for (?P<name>\S+) has changed", _explain_changed_host_key),
    (r"Host key verification failed|because Host Key checking is enabled", _explain_unknown_host_key),
    (r"UNPROTECTED PRIVATE KEY FILE[\s\S]*Permission denied \(", _explain_open_key_file),
    (r"no such identity: [\s\S]*Permission denied \(", _explain_missing_key_file),
    (r"Too many authentication failures", _explain_too_many_keys),
    (r"Permission denied \([a-z]", _explain_denied_login),
    (r'Please login as the user "(?P<user>[a-z_][a-z0-9_-]{0,31})" rather', _explain_other_user),
    (r"Password change required but no TTY available", _explain_expired_password),
    (r"ssh: Could not resolve hostname", _explain_unknown_name),
    (
        r"(ssh: connect to host \S+ port \d+: |open failed: connect failed: )"
        r"(?P<error>Connection refused|(Connection|Operation) timed out|No route to host|Network is unreachable)",
        _explain_no_connection,
    ),
    (r"(?P<error>Connection timed out during banner exchange)", _explain_no_connection),
    (
        r"Missing sudo password|sudo(-rs)?: (a password|interactive authentication) is required",
        _explain_missing_sudo_password,
    ),
    (r"Incorrect sudo password", _explain_wrong_sudo_password),
    (
        r"is not in the sudoers file|is not allowed to (execute|run sudo)|I'm afraid I can't do that",
        _explain_denied_sudo,
    ),
    (r"\bsudo: (command )?not found", _explain_missing_sudo),
    (r"sudo: sorry, you must have a tty", _explain_required_terminal),
    (r"\bpython[\d.]*: ((command )?not found|No such file or directory)", _explain_missing_python),
    (
        r"(Ansible|ansible-core) requires (a minimum of )?Python(?: version)?(?: (?P<version>3\.\d{1,2}))?|future feature annotations is not defined",
        _explain_old_python,
    ),
)
"""The first pattern that matches decides. ssh ends with the general error, so the special ones come first."""

NOT_ROOT = ContactFailure(
    "the user is not root",
    "Set ansible_become: true in the inventory, or add --become to the command",
    option="--become",
)
UNKNOWN_SUDO_PROMPT = ContactFailure(
    "Ansible has not recognized the password prompt of sudo",
    "With sudo-rs, as on Ubuntu 26.04, set ansible_become_exe: sudo.ws for this host, or update ansible-core",
)
SUDO_TIMEOUT = ContactFailure(
    "sudo has not answered in time",
    "The host may hang, or sudo may wait for DNS or LDAP. To wait longer, add --timeout=60 to the command",
    option="--timeout=60",
    is_host_up=False,
)
PROMPT_TIMEOUT = re.compile(r"waiting for (privilege escalation|become success)")


def explain(error: str, *, read_login: Callable[[], Login], misses_prompt: bool = False) -> ContactFailure | None:
    """Return the failure that the text of an error shows, or None if it is of another kind.

    Args:
        error: the message of Ansible, or the output of a command that has failed.
        read_login: returns how Ansible logs in to the host.
        misses_prompt: whether Ansible has a password for sudo, but would not know the prompt of sudo-rs.
    """
    for pattern, explain_match in EXPLANATIONS:
        if match := re.search(pattern, error):
            return explain_match(match, read_login())
    if PROMPT_TIMEOUT.search(error):
        return UNKNOWN_SUDO_PROMPT if misses_prompt else SUDO_TIMEOUT
    return None
