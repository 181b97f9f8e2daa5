"""Whoever edits a task file has to know that Ansible is not its only reader."""

from __future__ import annotations

import inspect
import re

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _one_pass, _stand_in
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _steps
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates


def find_files_that_name(reader: str) -> set[str]:
    comment = re.compile(rf"^#.*{re.escape(reader)}", re.MULTILINE)
    paths = [path for path in _templates.ROLES.glob("*/tasks/*.yml") if comment.search(path.read_text("utf-8"))]
    return {str(path.relative_to(_templates.ROLES)) for path in paths}


def test_files_that_the_one_pass_reads_say_so(monkeypatch):
    read_files = set()
    read_tasks = _expressions.load_tasks

    def record(path):
        read_files.add(path)
        return read_tasks(path)

    monkeypatch.setattr(_expressions, "load_tasks", record)
    for step in _steps.list_planning_steps():
        tasks = record(f"{step.role}/tasks/{step.tasks}.yml")
        assert list(_one_pass._list_calls(step.role, tasks, {}, roles=[]))
    assert find_files_that_name("_one_pass.py") == read_files


def test_files_that_the_stand_in_reads_say_so():
    read_files = set(re.findall(r"\w+/tasks/\w+\.yml", inspect.getsource(_stand_in)))
    assert read_files
    assert find_files_that_name("_stand_in.py") == read_files


def test_the_stand_in_knows_each_variable_that_is_the_entry_of_the_host():
    host_entry = _jinja.parse("{{ cluster_topology.hosts[inventory_hostname] }}")
    names = set()
    for role in _templates.ROLES.iterdir():
        for name, value in _expressions.load_role_variables(role.name).items():
            if isinstance(value, str) and _jinja.parse(value) == host_entry:
                names.add(name)
    assert names == {f"__{role}_self" for role in _stand_in.ROLES_WITH_HOST_ENTRY}


def test_jinja_parses_all_variables_of_the_roles():
    """Ansible accepts some backslashes that Jinja alone refuses."""
    for role in _templates.ROLES.iterdir():
        _jinja.list_variables(_expressions.load_role_variables(role.name))
