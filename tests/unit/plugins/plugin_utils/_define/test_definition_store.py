from __future__ import annotations

import pytest
from cryptography.fernet import Fernet

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _definition_store
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan

ARGUMENTS = {"components": [{"name": "kubelet"}]}
FACTS = {"host_observation": {"restarts": {}}, "pki_authorities": {"trusted": "first"}}
VARIABLES = {"inventory_hostname": "w1", "flags": {"v": 3}, "ansible_facts": FACTS}


@pytest.fixture(autouse=True)
def saved(tmp_path, monkeypatch):
    monkeypatch.setattr(_ansible, "get_setting", lambda _name: str(tmp_path))
    _definition_store.save("node", ARGUMENTS, variables=VARIABLES, inputs=["flags", "etcd_phase", "ansible_facts"])


@pytest.mark.parametrize(
    ("changed", "expected"),
    [
        pytest.param({}, ARGUMENTS, id="nothing"),
        pytest.param({"workers_plan": {}}, ARGUMENTS, id="a variable that it has not read"),
        pytest.param({"ansible_facts": {**FACTS, "host_observation": {}}}, ARGUMENTS, id="the observation"),
        pytest.param({"flags": {"v": 4}}, None, id="a variable that it has read"),
        pytest.param({"etcd_phase": "new"}, None, id="a variable that was undefined"),
        pytest.param({"ansible_facts": {**FACTS, "pki_authorities": {}}}, None, id="the CAs"),
        pytest.param({"inventory_hostname": "w2"}, None, id="the host"),
    ],
)
def test_definition_holds_until_its_inputs_change(changed, expected):
    assert _definition_store.load("node", VARIABLES | changed) == expected


def test_definition_ends_with_its_survey():
    _run_plan.save(_model.Plan(survey=_model.Survey(number=2)))
    assert _definition_store.load("node", VARIABLES) is None


def test_definition_can_be_forgotten():
    _definition_store.forget(VARIABLES)
    assert _definition_store.load("node", VARIABLES) is None


def test_process_without_the_key_gets_nothing(monkeypatch):
    monkeypatch.setattr(_definition_store, "_KEY", Fernet.generate_key())
    assert _definition_store.load("node", VARIABLES) is None


@pytest.mark.parametrize(
    ("flags", "template", "read"),
    [
        pytest.param({"v": "{{ level }}"}, "{{ etcd_snapshot_keep }}", {"level", "etcd_snapshot_keep"}, id="known"),
        pytest.param({"v": "{{ lookup('vars', name) }}"}, "", None, id="computed name in a variable"),
        pytest.param({"v": "{{ hostvars.m1.level }}"}, "", None, id="another host"),
        pytest.param({}, "{{ ansible_facts.host_observation.restarts }}", None, id="the observation"),
        pytest.param({}, "{% include 'other.j2' %}", None, id="include"),
        pytest.param({}, "#jinja2:variable_start_string:'<'\n< level }}", None, id="other delimiters"),
    ],
)
def test_inputs_of_the_texts_of_a_user_are_known_or_nothing_is_stored(flags, template, read):
    inputs = _definition_store.find_inputs(
        {"workers_kubelet_flags": flags}, own_texts=["{{ workers_kubelet_flags }}"], other_texts=[template]
    )
    assert inputs == (read and {"workers_kubelet_flags", *read})
