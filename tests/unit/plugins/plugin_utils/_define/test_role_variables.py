"""What the code that reads the variables of the roles relies on."""

from __future__ import annotations

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import (
    _expressions,
    _templates,
    _visible_roles,
)


def test_definition_of_a_node_has_the_roles_that_its_tasks_load():
    tasks = yaml.safe_load((_templates.ROLES / "workers/tasks/definition.yml").read_text("utf-8"))
    loaded = [task["ansible.builtin.import_role"]["name"].rpartition(".")[2] for task in tasks]
    assert ("workers", *loaded) == _visible_roles.NODE


def test_jinja_parses_all_variables_of_the_roles():
    """Ansible accepts some backslashes that Jinja alone refuses."""
    for role in _templates.ROLES.iterdir():
        _jinja.list_variables(_expressions.load_role_variables(role.name))
