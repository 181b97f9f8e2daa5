"""What the lookup steps returns for a host, from the plan and the journal of a run."""

from __future__ import annotations

import pytest
from ansible import constants

from ansible_collections.quorate.kubernetes.plugins.lookup import steps
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _host_plans, _model, _run_plan

CLEAN = {_host_plans.COMPARISON: {"differing": [], "survey": 1, "phase": _journal.VERIFY}}


@pytest.fixture(autouse=True)
def _plan(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    survey = _model.Survey(number=1, hosts=["w1"], certificates_to_compare=["w1"], nodes_to_compare=["w1"])
    _run_plan.save(
        _model.Plan(survey=survey, changes=_model.Changes(hosts={"w1": HostPlan(certificates=True)}, verify=["w1"]))
    )


def found(stage, *, host="w1", want="own", **variables):
    lookup = steps.LookupModule()
    lookup.set_options, lookup.get_option = lambda **_given: None, lambda _name: want
    (items,) = lookup.run([stage], {"inventory_hostname": host, **variables})
    return items if want == "hosts" else [item["tasks"] for item in items]


def test_clean_comparison_spares_only_the_last_check_its_comparisons():
    assert (found("verify_steps"), found("verify_steps", **CLEAN)) == (["certificates"], [])
    assert (found("prepare", **CLEAN), found("compare", **CLEAN)) == (["certificates"], ["plan"])


def test_last_check_finds_the_steps_with_changes_without_reading_the_journal():
    for host, step, phase in (
        ("w1", "Prepare the operating system", _journal.APPLY),
        ("m1", "Label the nodes", _journal.APPLY),
        ("m2", "Label the nodes", _journal.PREVIEW),
    ):
        notes = _journal.Notes(_journal.Task(host=host, step=step, phase=phase))
        notes.add(kind="file", name="a", action="write")
        notes.save()
    _journal.Notes(_journal.Task(host="m3", step="Label the nodes")).save(has_failed=True)
    _journal.ensure_file().unlink()
    assert found("verify_steps", want="hosts") == ["w1", "m1"]
    assert (found("verify_steps", **CLEAN), found("verify_steps", host="m1")) == (["system"], ["nodes"])
    assert found("verify_steps", host="m1", ansible_check_mode=True) == []


def test_last_check_asks_about_the_data_of_a_restarted_member_even_if_its_files_match():
    changes = _model.Changes(hosts={"w1": HostPlan(certificates=True, etcd="restart")}, verify=["w1"])
    _run_plan.save(_model.Plan(survey=_model.Survey(number=1, hosts=["w1"]), changes=changes))
    assert found("verify_steps", **CLEAN) == ["plan"]
