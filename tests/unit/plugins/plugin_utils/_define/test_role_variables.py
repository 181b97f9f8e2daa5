"""What the code that reads the variables of the roles relies on."""

from __future__ import annotations

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _stand_in
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import (
    _expressions,
    _templates,
    _visible_roles,
)


def test_the_stand_in_knows_each_variable_that_is_the_entry_of_the_host():
    host_entry = _jinja.parse("{{ cluster_topology.hosts[inventory_hostname] }}")
    names = set()
    for role in _templates.ROLES.iterdir():
        for name, value in _expressions.load_role_variables(role.name).items():
            if isinstance(value, str) and _jinja.parse(value) == host_entry:
                names.add(name)
    assert names == {f"__{role}_self" for role in _stand_in.ROLES_WITH_HOST_ENTRY}


def test_definition_of_a_node_has_the_roles_that_its_tasks_load():
    tasks = yaml.safe_load((_templates.ROLES / "workers/tasks/definition.yml").read_text("utf-8"))
    loaded = [task["ansible.builtin.import_role"]["name"].rpartition(".")[2] for task in tasks]
    assert ("workers", *loaded) == _visible_roles.NODE


def test_jinja_parses_all_variables_of_the_roles():
    """Ansible accepts some backslashes that Jinja alone refuses."""
    for role in _templates.ROLES.iterdir():
        _jinja.list_variables(_expressions.load_role_variables(role.name))
