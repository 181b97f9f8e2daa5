"""The step plan_file: what it refuses, and when a check fails."""

from __future__ import annotations

import json
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _plan_file_step, _run_plan
from tests import tasks

HOSTS = ["m1", "w1"]
CHANGE = {"kind": "component", "name": "kubelet", "action": "restart"}


@pytest.fixture
def call(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(state, *, check=True, changes=(), real=(), alive=tuple(HOSTS), limit=tuple(HOSTS), left_out=(), **settings):
        for phase, found in ((_journal.PREVIEW, changes), (_journal.APPLY, real)):
            notes = _journal.Notes(_journal.Task(host="m1", name="Change it", phase=phase))
            for change in found:
                notes.add(**change)
            notes.save()
        cluster = _model.ClusterHosts(hosts=HOSTS, only_workers=["w1"], may_leave_out=1)
        plan = _model.Plan(
            cluster=cluster, preview=_model.Preview(survey=_model.Survey(hosts=HOSTS)), decided=["preview_changes"]
        )
        _run_plan.save(plan)
        pipeline = {"json": "", "markdown": "", "approved": "", "fail_on_drift": False, **settings}
        variables = {
            "cluster_topology": {"name": "one", "hooks": {}, "is_new": True, "pipeline": pipeline},
            "groups": {_run_plan.FAILED: left_out},
            "ansible_check_mode": check,
            "ansible_play_hosts": alive,
            "ansible_play_hosts_all": limit,
        }
        task = mock.MagicMock(
            check_mode=check, async_val=0, args={"state": state, "playbook": "site", "pki_directory": "pki"}
        )
        return tasks.load_step(_plan_file_step, task).run(None, variables)

    return run


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"check": False, "fail_on_drift": True}, "only a run with --check takes cluster_plan_fail_on_drift"),
        ({"json": "a", "approved": "./a"}, "need different files"),
        ({"json": "none/a"}, "Name a regular file"),
        ({"markdown": "."}, "Name a regular file"),
        ({"approved": "a"}, "/a does not exist"),
    ],
    ids=str,
)
def test_wrong_settings_stop_the_run(call, given, message):
    result = call("begun", **given)
    assert result["failed"]
    assert message in result["msg"]


def test_plan_of_an_earlier_check_is_deleted(call, tmp_path):
    (tmp_path / "a").touch()
    call("begun", json="a")
    assert not (tmp_path / "a").exists()


@pytest.mark.parametrize(
    ("given", "result", "fails"),
    [
        pytest.param({}, "no_drift", False, id="no drift"),
        pytest.param({"changes": [CHANGE]}, "drift", True, id="drift"),
        pytest.param({"changes": [CHANGE], "real": [CHANGE]}, "drift", True, id="drift that the real stages show too"),
        pytest.param(
            {"changes": [{**CHANGE, "host": _journal.CONTROL_NODE}]}, "no_drift", False, id="file of the control node"
        ),
        pytest.param({"alive": ["m1"], "limit": ["m1"]}, "incomplete", True, id="limit"),
        pytest.param({"alive": ["m1"]}, "incomplete", False, id="unreachable, which has its own exit code"),
        pytest.param(
            {"alive": ["m1"], "limit": ["m1"], "left_out": ["w1"]}, "incomplete", False, id="left out, likewise"
        ),
    ],
)
def test_result_of_a_check(call, tmp_path, given, result, fails):
    assert call("written", json="a", fail_on_drift=True, **given).get("failed", False) == fails
    assert json.loads((tmp_path / "a").read_text())["result"] == result


def test_no_plan_is_written_if_the_preview_lacks_a_change(call, tmp_path):
    result = call("written", json="a", markdown="b", changes=[CHANGE], real=[CHANGE, {**CHANGE, "name": "etcd"}])
    assert result["failed"]
    assert result["msg"].splitlines()[1:-1] == ['m1: "component etcd: restart", in the task "Change it"']
    assert not list(tmp_path.iterdir())
