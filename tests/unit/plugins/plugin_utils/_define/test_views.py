"""Mappings that note what they are asked."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _views

MODEL = {"labels": {"rack": "1"}, "kinds": ["node"], "etcd": None}


@pytest.mark.parametrize(
    ("read", "change", "is_alike"),
    [
        (lambda host: host["labels"].get("gpu"), {"labels": {"rack": "2"}}, True),
        (lambda host: host["labels"].get("gpu"), {"labels": {"gpu": "a100"}}, False),
        (lambda host: host["labels"].get("gpu"), {"labels": {"gpu": None}}, False),
        (lambda host: "rack" in host["labels"], {"labels": {}}, False),
        (lambda host: bool(host["labels"]), {"labels": {}}, False),
        (lambda host: list(host["labels"]), {"labels": {"rack": "2"}}, True),
        (lambda host: list(host["labels"]), {"labels": {"rack": "1", "gpu": "a100"}}, False),
        (lambda host: str(host["labels"]), {"labels": {"rack": "2"}}, False),
        (lambda host: host["labels"] == {}, {"labels": {}}, False),
        (lambda host: host["labels"]["rack"], {"labels": {"rack": 1}}, False),
        (lambda host: host["labels"]["rack"], {"labels": None}, False),
        (lambda host: host["kinds"], {"kinds": ["node", "master"]}, False),
        (lambda host: host["etcd"], {"etcd": {}}, False),
        (lambda host: host["etcd"], {"kinds": []}, True),
    ],
)
def test_hosts_are_alike_if_they_agree_in_what_was_read(read, change, is_alike):
    questions = set()
    assert read(_views.RecordingMapping(MODEL, questions)) == read(MODEL)
    assert all(one.answer(MODEL) == one.answer({**MODEL, **change}) for one in questions) == is_alike


@pytest.mark.parametrize(
    ("read", "lacking"),
    [
        (lambda facts: facts["kernel"] and facts["kernel"]["modules"], []),
        (lambda facts: facts["components"].get("etcd"), []),
        (lambda facts: facts["kernel"].get("memory"), ["facts.kernel.memory"]),
        (lambda facts: "space" in facts, ["facts.space"]),
        (lambda facts: len(facts["kernel"]), ["facts.kernel.*"]),
    ],
)
def test_partial_mapping_names_what_it_lacks(read, lacking):
    facts = _views.PartialMapping({"kernel": _views.PartialMapping({"modules": True}), "components": {}})
    read(facts)
    assert list(_views.find_missing_keys(facts, name="facts")) == lacking


@pytest.mark.parametrize(
    "text", ["{{ 1 }}", "{% raw %}", "#jinja2:variable_start_string:'<',variable_end_string:'>'\n< 1 >"]
)
def test_expression_that_a_host_reports_is_not_handed_to_ansible(text):
    with pytest.raises(AnsibleError, match="reported an expression"):
        _views.RecordingMapping({"resolver": {"path": text}}, set())["resolver"]["path"]
