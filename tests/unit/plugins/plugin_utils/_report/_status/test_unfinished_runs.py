"""What status says about runs that have ended early."""

from __future__ import annotations

import dataclasses
import json
import shlex

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings, _unfinished_runs

from .examples import facts

HOLDER = {"user": "anna", "machine": "laptop", "since": "noon", "playbook": "reboot", "limit": "w2", "options": ""}
REBOOT = json.dumps({**HOLDER, "command": "quorate.kubernetes.reboot", "options": "-e reboot_all=true"})


@pytest.mark.parametrize(
    ("by_run", "command"),
    [
        (True, "ansible-playbook quorate.kubernetes.reboot --limit w2 -e reboot_all=true"),
        (False, "kubectl uncordon w2"),
    ],
)
def test_node_that_a_run_has_cordoned_gets_the_command_of_that_run(by_run, command):
    cluster = facts(nodes={"w2": {"cordoned": True, "cordoned_by_run": by_run}})
    cluster = dataclasses.replace(cluster, unfinished=_unfinished_runs.parse({"m1": [REBOOT], "m2": [REBOOT]}))
    assert [finding.remedy for finding in _findings.run_checks(cluster)] == [command]
    assert ["anna on laptop" in note["what"] for note in _unfinished_runs.build_notes(cluster)] == [True]


def test_hosts_are_not_trusted():
    assert _unfinished_runs.parse({"m1": [REBOOT], "m2": []}) == ()
    assert _unfinished_runs.parse({"m1": ["[", "{}", "1"]}) == ()
    [run] = _unfinished_runs.parse({"m1": [json.dumps({**HOLDER, "command": "site; reboot"})]})
    assert run.arguments == shlex.join(["site;", "reboot", "--limit", "w2"])
