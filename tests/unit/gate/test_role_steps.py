"""The steps that a role shows follow from the playbooks, steps.yml and the task files."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _steps
from tests.gate import role_steps
from tests.gate.role_steps import ROLES, ROOT

SITE = ROOT / "playbooks/site.yml"


def list_paces(role):
    return {role_steps.name_file(step, ROLES / role): step.pace for step in role_steps.list_steps(ROLES / role, SITE)}


def test_order_and_pace_follow_the_table_of_steps(monkeypatch):
    join = _steps.Step("Join", "etcd/join", each="order.join_etcd.hosts")
    start = _steps.Step("Start", "etcd/start", hosts="changes.start_etcd")
    monkeypatch.setattr(_steps, "load_table", lambda: {"etcd": [join, start]})
    assert list(list_paces("etcd").items())[-2:] == [("join.yml", "one at a time"), ("start.yml", "together")]

    join = dataclasses.replace(join, each="", once="order.join_etcd.hosts")
    monkeypatch.setattr(_steps, "load_table", lambda: {"etcd": [start, join]})
    assert list(list_paces("etcd").items())[-2:] == [("start.yml", "together"), ("join.yml", "once")]


def test_each_row_of_the_table_is_in_a_playbook():
    """Otherwise a stage is included in a way that the pages miss."""
    shown = {step.name for path in ROOT.glob("playbooks/*.yml") for step in role_steps.read_playbook(path)}
    rows = [row for rows in _steps.load_table().values() for row in rows if row.instance != "events"]
    assert [row.name for row in rows if row.name not in shown] == []


def test_role_that_only_defines_components_shows_the_steps_that_apply_them():
    paces = list_paces("flannel")
    assert (paces["workers/tasks/start.yml"], paces["network.yml"]) == ("in batches", "once")
    assert "workers/tasks/drain_node.yml" not in paces


def test_modules_are_those_of_the_usual_way(tmp_path):
    (tmp_path / "inner.yml").write_text("""
        - quorate.kubernetes.from_definition: {part: etcd, module: components}
        - ansible.builtin.include_tasks: {file: inner.yml}
    """)
    (tmp_path / "outer.yml").write_text("""
        - block:
            - quorate.kubernetes.etcd_quorum: {}
            - ansible.builtin.include_role: {name: quorate.kubernetes.cluster, tasks_from: run_hook}
            - ansible.builtin.import_tasks: inner.yml
            - ansible.builtin.assert: {}
            - quorate.kubernetes.etcd_quorum: {}
          rescue:
            - quorate.kubernetes.node: {}
          always:
            - quorate.kubernetes.builtin: {module: file}
    """)
    assert role_steps.list_modules(tmp_path / "outer.yml") == ["etcd_quorum", "components", "file"]


@pytest.mark.parametrize("role", sorted(set(ROLES.iterdir()) - {ROLES / "cluster"}), ids=lambda role: role.name)
def test_role_that_cannot_run_alone_shows_steps_with_modules(role):
    steps = role_steps.list_steps(role, role_steps.find_playbook(role))
    assert steps
    assert [step.name for step in steps if not role_steps.list_modules(step.file)] == []
