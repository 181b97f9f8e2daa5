# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks Git, and keeps the files that runs write out of it.

Code that writes a secret first adds a rule to the .gitignore beside it. So the rule holds wherever the user has put the
file, and also in a repository that is created later.
"""

from __future__ import annotations

import fnmatch
import os
import re
import subprocess
from collections.abc import Iterable

from ansible.utils.display import Display

from . import _local

IGNORE_FILE = ".gitignore"
HEADER = "# Added by quorate.kubernetes: secrets, and the state of this control node."


def run(directory: str, *arguments: str) -> str:
    """Return the output of Git as text. It is empty if Git fails."""
    return read(directory, *arguments).decode("utf-8", "replace").strip()


def list_paths(directory: str, command: str, *arguments: str) -> list[str]:
    """Return the paths that a command of Git prints."""
    return [os.fsdecode(path) for path in read(directory, command, "-z", *arguments).split(b"\0") if path]


def read(directory: str, *arguments: str) -> bytes:
    """Return the output of Git, or nothing if it fails."""
    try:
        result = subprocess.run(
            ["git", "--no-optional-locks", *arguments],
            cwd=directory,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=10,
            check=True,
        )
    except (OSError, subprocess.SubprocessError):
        return b""
    return result.stdout


def is_tracked(directory: str, name: str) -> bool:
    """Return whether Git has a file, or any file of a directory."""
    return bool(run(directory, "ls-files", "--", f":(literal){name}"))


def ignore(directory: str | os.PathLike[str], *patterns: str) -> None:
    """Make Git ignore the entries of a directory that match these patterns. The user's own lines stay as they are."""
    path = os.path.join(directory, IGNORE_FILE)
    # A directory that is missing or read-only gets no secret either.
    if not os.access(directory, os.W_OK):
        return
    try:
        missing = _select_missing(patterns, _read_rules(path))
        if not missing:
            return
        path, prefix = _find_rules_file(os.fspath(directory))
        text = _read_rules(path)
        if missing := _select_missing([prefix + pattern for pattern in missing], text):
            _append_rules(path, [f"/{pattern}" for pattern in missing], old_text=text)
    except OSError as error:
        Display().warning(
            f"Writing {path} failed: {error.strerror}. Git may not ignore {', '.join(patterns)} in this directory. "
            "Make it a file that you can write, and run again."
        )


def ignore_file(path: str) -> None:
    """Make Git ignore a file, and the temporary file that a killed run may leave beside it."""
    directory, name = os.path.split(os.path.abspath(path))
    ignore(directory, _escape(name), _local.TEMPORARY_FILES)


def ignore_unless_tracked(path: str, *, files: Iterable[str]) -> None:
    """Make Git ignore a directory, unless the user has added one of these files of it on purpose.

    Then the rule is removed, because it would keep new files out of the next commit without a word.
    """
    parent, name = os.path.split(os.path.realpath(path))
    if run(path, "ls-files", "--cached", "--", *files):
        for rules_file, prefix in {(os.path.join(parent, IGNORE_FILE), ""), _find_rules_file(parent)}:
            _remove_rule(rules_file, f"/{prefix}{_escape(name)}")
    else:
        ignore(parent, _escape(name))


def _find_rules_file(directory: str) -> tuple[str, str]:
    """Return the file that takes the rules for a directory, and what their patterns begin with.

    A changed .gitignore of the repository could make git pull fail. So its rules go to info/exclude of the clone.
    """
    path = os.path.join(directory, IGNORE_FILE)
    if not os.path.exists(path) or not is_tracked(directory, IGNORE_FILE):
        return path, ""
    exclude_file = os.path.join(directory, run(directory, "rev-parse", "--git-path", "info/exclude"))
    return exclude_file, _escape(run(directory, "rev-parse", "--show-prefix"))


def _select_missing(patterns: Iterable[str], rules: str) -> list[str]:
    return [pattern for pattern in patterns if not _is_ignored(pattern, rules.splitlines())]


def _escape(name: str) -> str:
    """Return the pattern for a name. Git has no way to write a line break, so any character stands for it."""
    return re.sub(r"[\r\n]", "?", re.sub(r"([\\*?\[ ])", r"\\\1", name))


def _is_ignored(pattern: str, lines: list[str]) -> bool:
    """Return whether a line already covers a pattern, so that a file in version control is not changed in vain."""
    for line in reversed(lines):  # As in Git, the last line that matches decides.
        rule = line.removeprefix("!").removeprefix("/")
        if line.startswith("!") and fnmatch.fnmatchcase(pattern, rule.rstrip("/ ")):
            return False
        if not line.startswith("#") and (rule == pattern or fnmatch.fnmatchcase(pattern, rule)):
            return True
    return False


def _read_rules(path: str) -> str:
    try:
        with open(path, encoding="utf-8", errors="surrogateescape", newline="", opener=_open_without_link) as file:
            return file.read()
    except FileNotFoundError:
        return ""


def _append_rules(path: str, rules: list[str], *, old_text: str) -> None:
    lines = []
    if old_text and not old_text.endswith("\n"):
        lines.append("")
    if HEADER not in old_text:
        lines.append(HEADER)
    if not old_text and os.path.basename(path) == IGNORE_FILE:
        # Each control node writes its own file. In version control, these would conflict.
        lines.append(f"/{IGNORE_FILE}")
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "a", encoding="utf-8", errors="surrogateescape", opener=_open_without_link) as file:
        file.write("".join(f"{line}\n" for line in [*lines, *rules]))


def _remove_rule(path: str, rule: str) -> None:
    """Remove a rule that a run has added."""
    try:
        own_text, header, added = _read_rules(path).partition(HEADER)
        lines = added.splitlines(keepends=True)
        kept = [line for line in lines if line.rstrip("\r\n") != rule]
        if kept != lines:
            mode = _local.get_mode(path)
            _local.write_private(path, "".join([own_text, header, *kept]).encode("utf-8", "surrogateescape"))
            _local.set_mode(path, mode)
    except (OSError, _local.LocalError):
        Display().warning(
            f"{path} cannot be updated. If it has the line {rule}, delete that. "
            "Otherwise Git leaves new files out of your commits."
        )


def _open_without_link(path: str, flags: int) -> int:
    """Git does not follow a link either. In a shared directory, it could lead to any file of the user."""
    return os.open(path, flags | os.O_NOFOLLOW, 0o644)
