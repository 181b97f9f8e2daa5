# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells whether a checkout lacks what was applied to its cluster last.

Git decides if it can. After a squash or a rebase, in a shallow clone, and without Git, the settings decide.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TypedDict

from ....module_utils._problem import strip_unprintable
from ..._common import _git
from . import _setting_digests

OPTION = "cluster_allow_outdated_checkout"
KEPT_COMMITS = 200
SHOWN_SETTINGS = 5


class Checkout(TypedDict):
    """The inventory of a run.

    Attributes:
        holder: Who has run which playbook, where and when.
        commits: Its commit, and then the earlier ones. Empty without Git.
        is_committed: Whether that commit has all files of the inventory as they are.
        settings: A digest of each setting.
    """

    holder: Mapping[str, str]
    commits: list[str]
    is_committed: bool
    settings: Mapping[str, str]


class Applied(Checkout):
    """The checkout that was applied last.

    Attributes:
        number: It grows with each other checkout.
        replaced: The settings that the last change of settings has replaced, with an empty digest for a new one.
    """

    number: int
    replaced: Mapping[str, str]


def read_checkout(directory: str, *, holder: Mapping[str, str]) -> Checkout:
    patterns = [f":(glob){pattern}" for pattern in _setting_digests.PATTERNS]
    commits = []
    # An inventory may lie in a repository without being a part of it.
    if _git.run(directory, "ls-files", "--", *patterns):
        commits = _git.run(directory, "rev-list", f"--max-count={KEPT_COMMITS}", "HEAD").split()
    return Checkout(
        holder=holder,
        commits=commits,
        is_committed=bool(commits) and not _git.run(directory, "status", "--porcelain", "--", *patterns),
        settings=_setting_digests.read(directory),
    )


def apply(checkout: Checkout, *, over: Applied | None) -> Applied:
    """Return the record for a run from this checkout. It stays as it is if the checkout is the same."""
    if over is None:
        return Applied(**checkout, number=1, replaced={})
    old = over["settings"]
    new = checkout["settings"]
    if (old, over["commits"], over["is_committed"]) == (new, checkout["commits"], checkout["is_committed"]):
        return over
    replaced = {name: old.get(name, "") for name in {*old, *new} if old.get(name) != new.get(name)}
    return Applied(**checkout, number=over["number"] + 1, replaced=replaced or over["replaced"])


def describe_lack(checkout: Checkout, applied: Applied, *, directory: str) -> str:
    """Return the message for a checkout that lacks what was applied, or an empty text."""
    if applied["is_committed"] and _has_commit(directory, applied["commits"][0]):
        return ""
    is_behind = bool(checkout["commits"]) and checkout["commits"][0] in applied["commits"][1:]
    if not is_behind and not applied["is_committed"] and _has_same_operator(checkout, applied):
        # They take back an edit of their own.
        return ""
    former = [name for name, digest in applied["replaced"].items() if checkout["settings"].get(name, "") == digest]
    if not is_behind and not _is_any_unintended(former, directory=directory, since=applied["holder"]["since"]):
        return ""
    return _format_refusal(applied, undone=sorted(former))


def _has_commit(directory: str, commit: str) -> bool:
    return _git.run(directory, "merge-base", commit, "HEAD") == commit


def _has_same_operator(checkout: Checkout, applied: Applied) -> bool:
    return all(checkout["holder"][field] == applied["holder"][field] for field in ("user", "machine"))


def _is_any_unintended(settings: list[str], *, directory: str, since: str) -> bool:
    """Return whether one of these settings has its former value, although no later commit has put that back."""
    later_commits = ("log", "--max-count=1", "--format=%H", f"--since={since}")
    if _git.run(directory, "rev-parse", "--is-shallow-repository") == "true":
        # A pipeline has the newest commit of its branch, and cannot see what that changes.
        return bool(settings) and not _git.run(directory, *later_commits)
    for name in settings:
        file, _separator, keys = name.partition(_setting_digests.SEPARATOR)
        line = re.escape(keys.rpartition(".")[2]) or "."
        if not _git.run(directory, *later_commits, f"-G{line}", "--", f":(literal){file}"):
            return True
    return False


def _format_refusal(applied: Applied, *, undone: list[str]) -> str:
    holder = applied["holder"]
    what = f"commit {applied['commits'][0][:12]}" if applied["commits"] else "settings"
    if applied["commits"] and not applied["is_committed"]:
        what += " with uncommitted changes"
    lines = [
        "Nothing was changed, because this checkout lacks what was applied last.",
        f"{holder['user']} on {holder['machine']} has applied {what} with {holder['playbook']}, at {holder['since']}.",
    ]
    if undone:
        lines.append("This run would undo:")
        lines.extend(f"  {name}" for name in undone[:SHOWN_SETTINGS])
    if len(undone) > SHOWN_SETTINGS:
        lines.append(f"  and {len(undone) - SHOWN_SETTINGS} more")
    lines.append(f"Update the checkout, as with git pull. To apply it as it is, add -e {OPTION}=true")
    return "\n".join(map(strip_unprintable, lines))
