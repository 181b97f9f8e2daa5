"""What the base class of all actions tells the journal, and what it reports."""

from __future__ import annotations

from unittest import mock

import pytest
from ansible import constants
from ansible.errors import AnsibleActionFail

from ansible_collections.quorate.kubernetes.plugins.action import host_module
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal, _new_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _gate

PHASES = (_journal.PREVIEW, _journal.APPLY, _journal.VERIFY)
OWN = {"kind": "object", "name": "Secret a", "action": "apply", "content": "secret"}
TOPOLOGY = {"cluster_topology": {"run": "7", "hosts": {}, "masters": []}}
IN_ROLE = {"ansible_collection_name": "quorate.kubernetes"}
CHANGED = {"changed": True, "diff": {"prepared": "step\n"}}


@pytest.fixture(autouse=True)
def _own_run(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))


def run(result=None, *, notes=(), variables=(), module="new", **keywords):
    result = CHANGED if result is None else result

    class Action(host_module.ActionModule):
        def perform(self):
            for one in notes:
                self.notes.add(**one)
            if isinstance(result, Exception):
                raise result
            return {**result, "was_check": self._task.check_mode}

    keywords = {"check_mode": False, "diff": False, "run_once": False, "changed_when": [], "args": {}, **keywords}
    task = mock.MagicMock(action=f"quorate.kubernetes.{module}", async_val=0, **keywords)
    task.name = "Do it"
    return Action(task, mock.MagicMock(), mock.MagicMock(), None, None, None).run(
        None, {"inventory_hostname": "m1", **dict(variables)}
    )


@pytest.mark.parametrize(
    ("given", "keys"),
    [
        pytest.param({}, [("m1", "task", "Do it")], id="change that is not described"),
        pytest.param({"run_once": True}, [("", "task", "Do it")], id="on any host"),
        pytest.param({"notes": [OWN]}, [("m1", "object", "Secret a")], id="described"),
        pytest.param({"result": {"changed": False}}, [], id="no change"),
        pytest.param({"changed_when": [False]}, [], id="the task says that it is none"),
        pytest.param(
            {"check_mode": True, "variables": {"ansible_check_mode": True}}, [("m1", "task", "Do it")], id="check"
        ),
        pytest.param({"check_mode": True, "notes": [OWN]}, [], id="question within a real run"),
    ],
)
def test_each_change_is_noted(given, keys):
    run(**given)
    assert [change.key for change in _journal.read_changes(phase=_journal.APPLY)] == keys


@pytest.mark.parametrize("phase", [_journal.PREVIEW, _journal.VERIFY])
def test_comparisons_neither_make_nor_report_a_change(phase):
    assert run(notes=[OWN], variables={"__cluster_phase": phase}) == {"changed": False, "was_check": True}
    assert {one: len(_journal.read_changes(phase=one)) for one in PHASES} == {one: int(one == phase) for one in PHASES}
    assert "secret" not in _journal.ensure_file().read_text()


@pytest.mark.parametrize(
    ("given", "planned", "passes"),
    [
        pytest.param({"notes": [OWN]}, ("m1", "object", "Secret a"), True, id="planned"),
        pytest.param({"notes": [OWN]}, ("m2", "object", "Secret a"), False, id="planned on another host"),
        pytest.param({"notes": [OWN]}, ("m1", "object", "Secret b"), False, id="another one of its kind"),
        pytest.param({}, ("m1", "component", "etcd"), False, id="unknown module"),
        pytest.param({"module": "etcd_member"}, ("m1", "member", "etcd"), True, id="means"),
        pytest.param({"module": "etcd_member"}, ("m1", "component", "kubelet"), False, id="means of something else"),
        pytest.param(
            {"module": "timer", "args": {"name": "a"}}, ("m1", "file", "/etc/systemd/system/a.timer"), True, id="timer"
        ),
        pytest.param({"notes": [{**OWN, "host": _journal.CONTROL_NODE}]}, (), True, id="file of the control node"),
        pytest.param({"variables": {"__cluster_hook": "after_run"}}, (), True, id="hook"),
    ],
)
def test_gate_passes_only_what_is_planned(given, planned, passes):
    run(**given)
    assert (not _gate.describe_unplanned([planned])) == passes


def test_gate_ignores_tasks_before_the_playbook():
    run()
    _gate.begin()
    assert _gate.describe_unplanned([]) == []


@pytest.mark.parametrize(
    ("variables", "second"),
    [
        pytest.param({**TOPOLOGY, **IN_ROLE}, [], id="role of the collection"),
        pytest.param({**TOPOLOGY, **IN_ROLE, "__cluster_hook": "after_run"}, CHANGED["diff"], id="hook"),
        pytest.param(TOPOLOGY, CHANGED["diff"], id="later play of the user"),
        pytest.param({}, CHANGED["diff"], id="on a host outside of the cluster"),
    ],
)
def test_only_diffs_of_the_collection_are_shortened(variables, second):
    _new_hosts.record_observation("m1", is_empty=False)
    assert run(diff=True, variables=variables)["diff"]
    assert run(diff=True, variables=variables)["diff"] == second


def test_task_that_raises_is_noted_as_failed():
    """The history names it."""
    with pytest.raises(AnsibleActionFail):
        run(AnsibleActionFail("The master does not answer."))
    assert [
        task.has_failed
        for _id, task, _changes in _journal.parse(_journal.ensure_file().read_bytes().splitlines(keepends=True))
    ] == [True]


@pytest.mark.parametrize(
    ("earlier", "claim"),
    [
        pytest.param({"result": {}}, "Nothing was changed", id="no change"),
        pytest.param(
            {"check_mode": True, "variables": {"ansible_check_mode": True}}, "Nothing was changed", id="check"
        ),
        pytest.param({"notes": [{**OWN, "host": _journal.CONTROL_NODE}]}, "Nothing was changed", id="record"),
        pytest.param({}, "This step has changed nothing", id="change of a host"),
    ],
)
def test_journal_decides_whether_nothing_was_changed(earlier, claim):
    run(**earlier)
    assert run(_base.Refused("Nothing was changed, because it is late."))["msg"] == f"{claim}, because it is late."
    refusal = {"failed": True, "msg": "w3 cannot be drained, and nothing was changed."}
    assert run(refusal)["msg"] == f"w3 cannot be drained, and {claim.lower()}."


def test_file_that_cannot_be_written_does_not_hide_earlier_changes():
    run()
    with pytest.raises(_local.LocalError) as caught:
        _local.write_private("/proc/admin.kubeconfig", b"")
    result = run(caught.value)
    assert result["failed"]
    assert "/proc/admin.kubeconfig" in result["msg"]
    assert "nothing" not in result["msg"].lower()
