# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders templates in action plugins.

The lookup template would copy the variables of all hosts each time.
"""

from __future__ import annotations

import datetime
import os
import pwd
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ..._common import _ansible, _local

PRIVATE_KEY = "PRIVATE KEY-----"

ROLES = Path(__file__).parents[4] / "roles"


def _build_template_variables(name: str, path: str) -> dict[str, Any]:
    """Return the variables that M(ansible.builtin.template) documents for every template.

    Templates of users may have them.
    """
    status = os.stat(path)
    host = os.uname().nodename
    modified = datetime.datetime.fromtimestamp(status.st_mtime)
    try:
        owner = pwd.getpwuid(status.st_uid).pw_name
    except KeyError:
        owner = str(status.st_uid)
    managed = str(_ansible.get_setting("DEFAULT_MANAGED_STR") or "Ansible managed").format(
        host=host, uid=owner, file=name
    )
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


def _is_own(path: str) -> bool:
    return Path(path).resolve().is_relative_to(ROLES.resolve())


class Templates:
    """Finds and renders the templates that a task names.

    They are searched for as M(ansible.builtin.template) does, and then in all roles of this collection. So a role can
    apply an object that another role defines. C(search_path) replaces that of the task.
    """

    def __init__(
        self,
        action: ActionBase,
        task_vars: dict[str, Any],
        *,
        search_path: Sequence[str] = (),
    ) -> None:
        self._action = action
        self._variables = task_vars
        self._search_path = search_path
        self.own_sources: list[str] = []
        """The texts of the collection's templates that were rendered."""
        self.other_sources: list[str] = []

    def text(self, name: str) -> str:
        """Render a template with the variables of the task."""
        path = self.find_path(name)
        content = _local.decode_text(_local.read_limited(self._action._loader.get_real_file(path)))
        if PRIVATE_KEY in content:
            raise AnsibleActionFail(
                f"{path} contains a private key, so it is not sent to a host as a template. Correct the variable that names it."
            )
        sources = self.own_sources if _is_own(path) else self.other_sources
        sources.append(content)
        templar = self._create_templar(os.path.dirname(path))
        try:
            return self._render(templar, content, {**_build_template_variables(name, path), **self._variables})
        except AnsibleError as error:
            raise AnsibleActionFail(f"The template {path} cannot be rendered: {error}") from error

    def has(self, name: str) -> bool:
        """Return whether a template with this name or path exists."""
        try:
            return os.path.isfile(self.find_path(name))
        except AnsibleError:
            return False

    def source(self, name: str) -> str:
        """Return the text of a template as it is written; empty if it does not exist or cannot be read."""
        try:
            path = self._action._loader.get_real_file(self.find_path(name))
            return _local.decode_text(_local.read_limited(path))
        except (AnsibleError, _local.LocalError, OSError):
            return ""

    def is_own(self, name: str) -> bool:
        """Return whether this is a template of the collection."""
        return _is_own(self.find_path(name))

    def _render(self, templar: Any, text: str, variables: dict[str, Any]) -> str:
        templar.available_variables = variables
        result = templar.template(trust_as_template(text), escape_backslashes=False)
        return "" if result is None else str(result)

    def _create_templar(self, directory: str) -> Any:
        search_path = [directory]
        for parent in [*(self._variables.get("ansible_search_path") or []), directory]:
            search_path += [os.path.join(parent, "templates"), parent]
        # A template can also include another one as ROLE/templates/NAME, or by its absolute path.
        search_path += [str(ROLES), "/"]
        return self._action._templar.copy_with_new_env(searchpath=search_path)

    def find_path(self, name: str) -> str:
        try:
            return _ansible.find_template(self._action, name, search_path=self._search_path)
        except AnsibleError:
            matches = list(ROLES.glob(f"*/templates/{name}")) if os.path.basename(name) == name else []
            if len(matches) != 1:
                raise
            return str(matches[0])
