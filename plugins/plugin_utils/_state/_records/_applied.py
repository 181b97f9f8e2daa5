# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells whether a checkout lacks what was applied to its cluster last.

A checkout may differ from the applied one in a setting if its own history has had the applied value. Then somebody has
changed that value on purpose. Without such a history, only the values that the last changes have replaced count.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hmac
import json
import os
import re
import zlib
from collections.abc import Mapping, Sequence
from typing import NotRequired, TypedDict

from ....module_utils._pki import _model
from ....module_utils._problem import strip_unprintable
from ..._common import _git
from ..._common._formats import _cipher, _x509
from .._pki import _authority
from . import _setting_digests
from ._setting_files import SettingFiles

OPTION = "cluster_allow_outdated_checkout"
KEPT_COMMITS = 200
KEPT_VALUES = 10
SHOWN_SETTINGS = 5


class Checkout(TypedDict):
    """The inventory of a run.

    Attributes:
        holder: Who has run which playbook, where and when.
        commits: Its commit, and then the earlier ones. Empty without Git.
        is_committed: Whether that commit has all its settings as they are.
        settings: A digest of each setting.
    """

    holder: Mapping[str, str]
    commits: list[str]
    is_committed: bool
    settings: Mapping[str, str]


class Applied(Checkout):
    """The checkout that was applied last, as hosts store it.

    Attributes:
        number: It grows with each other checkout.
        encrypted: Its L(Digests). It is empty if the control node has the key of no CA.
        replaced: Formats up to 8 have one former digest of each changed setting here, and their digests in
            C(settings), both without secrets and files. They need both fields, which are empty now.
    """

    number: int
    replaced: Mapping[str, str]
    encrypted: NotRequired[str]


@dataclasses.dataclass(frozen=True)
class Digests:
    """The digests of the applied C(settings), and those that the last operator has C(replaced).

    An empty digest stands for a setting that is not set.
    """

    settings: Mapping[str, str]
    replaced: Mapping[str, Sequence[str]]


def derive_secrets(store: _authority.AuthorityStore) -> list[str]:
    """Return the secrets that encrypt the digests, the current one first. They come from a CA key, which no host has."""
    for authority in _model.AUTHORITIES:
        with contextlib.suppress(_authority.AuthorityError):
            keys = [store.read_key(f"{authority}/{name}") for name in (_authority.KEY, _authority.FORMER_KEY)]
            if keys[0]:
                return [hmac.new(_x509.dump_private_key(key), b"settings", "sha256").hexdigest() for key in keys if key]
    return []


def read_checkout(files: SettingFiles, *, holder: Mapping[str, str]) -> Checkout:
    settings = _setting_digests.read(files)
    paths = set(map(files.resolve, {_get_file(name) for name in settings}))
    tracked = set(_git.list_paths(files.directory, "ls-files", ":/"))
    # An inventory may lie in a repository without being a part of it.
    if tracked.isdisjoint(paths):
        return Checkout(holder=holder, commits=[], is_committed=False, settings=settings)

    return Checkout(
        holder=holder,
        commits=_git.run(files.directory, "rev-list", f"--max-count={KEPT_COMMITS}", "HEAD").split(),
        is_committed=paths <= tracked and not _has_changes(files),
        settings=settings,
    )


def _has_changes(files: SettingFiles) -> bool:
    """Return whether a file differs from the commit. A deleted file may have been one with settings."""
    prefix = _git.run(files.directory, "rev-parse", "--show-prefix")
    changed = _git.list_paths(files.directory, "diff", "--name-only", "--no-renames", "--no-relative", "HEAD")
    names = [os.path.relpath(path, prefix or ".") for path in changed]
    read = set(map(files.resolve, [*files.with_variables, *files.others]))
    return any(name in read or not os.path.exists(os.path.join(files.directory, name)) for name in names)


def apply(checkout: Checkout, *, over: Applied | None, secrets: Sequence[str]) -> Applied:
    """Return the record for a run from this checkout. It stays as it is if the checkout is the same."""
    new = checkout["settings"]
    if over and _is_recorded(checkout, over, secrets=secrets):
        return over
    replaced: Mapping[str, Sequence[str]] = {}
    if over and (old := _decrypt(over, secrets)):
        replaced = _list_replaced(old, new, continues=_has_same_operator(checkout, over))

    content = json.dumps(dataclasses.asdict(Digests(new, replaced))).encode()
    return Applied(
        holder=checkout["holder"],
        commits=checkout["commits"],
        is_committed=checkout["is_committed"],
        number=over["number"] + 1 if over else 1,
        encrypted=_cipher.encrypt(zlib.compress(content), secrets[0]) if secrets else "",
        settings={},
        replaced={},
    )


def _is_recorded(checkout: Checkout, applied: Applied, *, secrets: Sequence[str]) -> bool:
    """Return whether the record has this checkout, and the current secret encrypts it."""
    if (applied["commits"], applied["is_committed"]) != (checkout["commits"], checkout["is_committed"]):
        return False
    if not secrets:
        return "encrypted" in applied
    digests = _decrypt(applied, secrets[:1])
    return digests is not None and digests.settings == checkout["settings"]


def _decrypt(applied: Applied, secrets: Sequence[str]) -> Digests | None:
    content = _cipher.decrypt(applied.get("encrypted", ""), secrets)
    return Digests(**json.loads(zlib.decompress(content))) if content else None


def _list_replaced(old: Digests, new: Mapping[str, str], *, continues: bool) -> Mapping[str, Sequence[str]]:
    """Return the former values of each changed setting. A colleague may have missed several runs of one operator."""
    changed = _list_differences(old.settings, new)
    replaced = dict(old.replaced) if continues or not changed else {}
    for name in changed:
        values = dict.fromkeys([*replaced.get(name, ()), old.settings.get(name, "")])
        replaced[name] = [value for value in values if value != new.get(name, "")][-KEPT_VALUES:]
    return replaced


def _list_differences(first: Mapping[str, str], second: Mapping[str, str]) -> list[str]:
    return sorted(name for name in {*first, *second} if first.get(name) != second.get(name))


def describe_lack(checkout: Checkout, applied: Applied, *, files: SettingFiles, secrets: Sequence[str]) -> str:
    """Return the message for a checkout that lacks what was applied, or an empty text."""
    commits = applied["commits"]
    has_commit = bool(commits) and _git.run(files.directory, "merge-base", commits[0], "HEAD") == commits[0]
    if has_commit and applied["is_committed"]:
        return ""
    is_behind = bool(checkout["commits"]) and checkout["commits"][0] in commits[1:]
    is_own_work = _has_same_operator(checkout, applied) and not is_behind
    if is_own_work and not (applied["is_committed"] and checkout["commits"]):
        # They take back an edit of their own, or try something in a copy outside of Git.
        return ""

    digests = _decrypt(applied, secrets)
    if digests is None:
        replaced = {name: [digest] for name, digest in applied["replaced"].items()}
        undone = _History(files, checkout, applied).select_replaced(replaced)
        return _format_refusal(applied, undone=undone) if undone or is_behind else ""

    undone = _History(files, checkout, applied).select_undone(digests)
    if is_own_work:
        # They may have amended the applied commit.
        undone = [name for name in undone if checkout["settings"].get(name, "") in digests.replaced.get(name, ())]
    return _format_refusal(applied, undone=undone) if undone else ""


def _has_same_operator(checkout: Checkout, applied: Applied) -> bool:
    return all(checkout["holder"][field] == applied["holder"][field] for field in ("user", "machine"))


def _get_file(setting: str) -> str:
    return setting.partition(_setting_digests.SEPARATOR)[0]


class _History:
    """What the commits of a checkout say about its differences from the applied one."""

    def __init__(self, files: SettingFiles, checkout: Checkout, applied: Applied) -> None:
        self._files = files
        self._settings = checkout["settings"]
        self._applied_at = applied["holder"]["since"]
        self._common_commit = next((commit for commit in applied["commits"] if commit in checkout["commits"]), "")
        self._read_versions = functools.cache(self._list_versions)

    def select_undone(self, digests: Digests) -> list[str]:
        """Return the settings in which the checkout differs, although nobody has changed the applied value."""
        different = _list_differences(digests.settings, self._settings)
        with_history = set()
        if self._common_commit:
            tracked = set(_git.list_paths(self._files.directory, "ls-files", ":/"))
            read = [*self._files.with_variables, *self._files.others]
            untracked = {file for file in read if self._files.resolve(file) not in tracked}
            with_history = {name for name in different if _get_file(name) not in untracked}

        undone = [name for name in with_history if not self._has_had(name, digests.settings.get(name, ""))]
        replaced = {name: digests.replaced.get(name, ()) for name in different if name not in with_history}
        return sorted([*undone, *self.select_replaced(replaced)])

    def select_replaced(self, replaced: Mapping[str, Sequence[str]]) -> list[str]:
        """Return the settings that have a former value, although no later commit has put that back."""
        former = sorted(name for name, digests in replaced.items() if self._settings.get(name, "") in digests)
        return [name for name in former if not self._has_later_commit(name)]

    def _has_had(self, setting: str, digest: str) -> bool:
        file = _get_file(setting)
        versions = self._read_versions(file, is_whole=file == setting)
        return any(version.get(setting, "") == digest for version in versions)

    def _list_versions(self, file: str, *, is_whole: bool) -> list[dict[str, str]]:
        """Return the digests of a file in the last common commit, and after each change since."""
        directory = self._files.directory
        path = self._files.resolve(file)
        commit_range = f"{self._common_commit}..HEAD"
        later = _git.run(directory, "rev-list", "--full-history", commit_range, "--", f":(literal){path}").split()
        commits = [self._common_commit, *later]
        contents = [_git.read(directory, "cat-file", "--filters", f"{commit}:./{path}") for commit in commits]
        if is_whole and file not in self._files.with_variables:
            return [_setting_digests.hash_file(file, content) for content in contents]
        return [_setting_digests.hash_variables(file, content, personal=self._files.personal) for content in contents]

    def _has_later_commit(self, setting: str) -> bool:
        later_commits = ("log", "--max-count=1", "--format=%H", f"--since={self._applied_at}")
        # A pipeline has the newest commit of its branch, and cannot see what that changes.
        if self._is_shallow:
            return bool(_git.run(self._files.directory, *later_commits))
        file, _separator, keys = setting.partition(_setting_digests.SEPARATOR)
        line = re.escape(keys.rpartition(".")[2]) or "."
        path = self._files.resolve(file)
        return bool(_git.run(self._files.directory, *later_commits, f"-G{line}", "--", f":(literal){path}"))

    @functools.cached_property
    def _is_shallow(self) -> bool:
        return _git.run(self._files.directory, "rev-parse", "--is-shallow-repository") == "true"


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
    lines.append(
        f"Update the checkout, as with git pull. If that is not enough, have {holder['user']} share the change."
    )
    lines.append(f"To apply this checkout as it is, add -e {OPTION}=true")
    return "\n".join(map(strip_unprintable, lines))
