"""What the stand-in of alike workers knows. tests/unit/playbooks/test_scale.py compares its verdict with that of the tasks."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _stand_in
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _identical_workers
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from tests.templating import templar_with

TOPOLOGY = {
    "directory": "/state",
    "inventory_directory": "/inventory",
    "domain": "cluster.local",
    "masters": ["m1"],
    "workers": ["w1", "w2"],
    "hosts": {"m1": {"address": "192.0.2.1"}},
}
ENTRY = {"name": "w1", "address": "192.0.2.2", "address_ipv6": "", "labels": {}, "zone": "a"}


def evaluate(expression, **observation):
    """The value for the first of two workers, and the paths of what it has read. Only the second has the variable rack."""
    workers = [
        _identical_workers.Worker("w1", ENTRY, observation, ("node_labels",)),
        _identical_workers.Worker("w2", ENTRY, observation, ("rack",)),
    ]
    action, questions = SimpleNamespace(_templar=templar_with({})), set()
    task_vars = {"cluster_topology": TOPOLOGY, "ansible_check_mode": False}
    stand_in = _identical_workers.build_stand_in(
        action, task_vars, workers, settings={"workers_drain_timeout": "5m"}, questions=questions
    )
    return stand_in.evaluate(expression), {".".join(one.path) for one in questions if one.path[1:]}


@pytest.mark.parametrize(
    ("expression", "value", "read"),
    [
        ("__workers_self.labels.gpu | default('none')", "none", {"entry.labels", "entry.labels.gpu"}),
        ("__workers_self.zone", "a", {"entry.zone"}),
        (
            "cluster_topology.hosts[inventory_hostname].address",
            _identical_workers.PLACEHOLDERS["address"],
            {"entry.address"},
        ),
        ("ansible_facts.host_observation.new is defined", False, {"observation.new"}),
        ("cluster_topology.hosts.m1.address ~ cluster_topology.domain", "192.0.2.1cluster.local", set()),
        ("workers_drain_timeout", "5m", set()),
        ("pki_directory", "/state/pki", set()),
        ("of_no_host | default('none')", "none", set()),
    ],
)
def test_what_is_read_of_the_model_is_noted(expression, value, read):
    assert evaluate(expression) == (value, read)


@pytest.mark.parametrize(
    "expression",
    [
        "rack | default(0)",
        "rack is defined",
        "node_labels.gpu | default('')",
        "ansible_check_mode | default(false)",
        "ansible_facts.distribution | default('')",
        "inventory_hostname in cluster_topology.workers | default([])",
        "cluster_topology.hosts.w2 | default({})",
        "cluster_topology.hosts | length",
    ],
)
def test_default_does_not_hide_what_it_lacks(expression):
    with pytest.raises(_stand_in.UnknownValueError):
        evaluate(expression)


def test_expression_from_a_host_is_not_evaluated():
    with pytest.raises(_expressions.ExpressionError, match="reported an expression"):
        evaluate("ansible_facts.host_observation.path", path="{{ 6 * 7 }}")
