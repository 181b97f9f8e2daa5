# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders templates in action plugins. The lookup template would copy the variables of all hosts each time."""

from __future__ import annotations

import datetime
import os
import pwd
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _local

PRIVATE_KEY = "PRIVATE KEY-----"

ROLES = Path(__file__).parents[3] / "roles"


def _about(name: str, path: str) -> dict[str, Any]:
    """The variables that M(ansible.builtin.template) documents for every template. Templates of users may have them."""
    status, host = os.stat(path), os.uname().nodename
    modified = datetime.datetime.fromtimestamp(status.st_mtime)
    try:
        owner = pwd.getpwuid(status.st_uid).pw_name
    except KeyError:
        owner = str(status.st_uid)
    managed = str(_ansible.setting("DEFAULT_MANAGED_STR") or "Ansible managed").format(host=host, uid=owner, file=name)
    return {
        "ansible_managed": modified.strftime(managed),
        "template_destpath": None,
        "template_fullpath": path,
        "template_host": host,
        "template_mtime": modified,
        "template_path": name,
        "template_run_date": datetime.datetime.now(),
        "template_uid": owner,
    }


class Templates:
    """Finds and renders the templates that a task names.

    They are searched for as M(ansible.builtin.template) does, and then in all roles of this collection. So a role can apply an object that
    another role defines.
    """

    def __init__(self, action: ActionBase, task_vars: dict[str, Any]) -> None:
        self._action = action
        self._variables = task_vars
        self._templars: dict[str, Any] = {}

    def text(self, name: str) -> str:
        """Render a template with the variables of the task."""
        path = self._path(name)
        templar = self._templar(os.path.dirname(path))
        templar.available_variables = {**_about(name, path), **self._variables}
        content = _local.text(Path(self._action._loader.get_real_file(path)).read_bytes())
        if PRIVATE_KEY in content:
            raise AnsibleActionFail(
                f"{path} contains a private key, so it is not sent to a host as a template. Correct the variable that names it."
            )
        text = _ansible.trusted(content)
        try:
            return str(templar.template(text, escape_backslashes=False))
        except AnsibleError as error:
            raise AnsibleActionFail(f"The template {path} cannot be rendered: {error}") from error

    def has(self, name: str) -> bool:
        """Whether a template with this name or path exists."""
        try:
            return os.path.isfile(self._path(name))
        except AnsibleError:
            return False

    def source(self, name: str) -> str:
        """The text of a template as it is written; empty if it does not exist or cannot be read."""
        try:
            return Path(self._action._loader.get_real_file(self._path(name))).read_text(
                encoding="utf-8", errors="replace"
            )
        except (AnsibleError, OSError):
            return ""

    def is_own(self, name: str) -> bool:
        """Whether this is a template of the collection."""
        return Path(self._path(name)).resolve().is_relative_to(ROLES.resolve())

    def _templar(self, folder: str) -> Any:
        """Each new one would look for its filters again."""
        if folder not in self._templars:
            known = self._variables.get("ansible_search_path") or []
            # A template can also include another one as ROLE/templates/NAME, or by its absolute path.
            folders = [
                folder,
                *(place for one in known for place in (os.path.join(one, "templates"), one)),
                str(ROLES),
                "/",
            ]
            self._templars[folder] = _ansible.templar_with(self._action._templar, searchpath=folders)
        return self._templars[folder]

    def _path(self, name: str) -> str:
        try:
            return str(self._action._find_needle("templates", name))
        except AnsibleError:
            found = list(ROLES.glob(f"*/templates/{name}")) if os.path.basename(name) == name else []
            if len(found) != 1:
                raise
            return str(found[0])
