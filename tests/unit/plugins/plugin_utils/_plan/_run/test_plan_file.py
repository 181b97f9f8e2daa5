"""The plan file of a pipeline."""

from __future__ import annotations

import dataclasses
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _plan_file

KEY = _plan_file.derive_key("secret")
KUBELET = _journal.Change("w1", "component", "kubelet", "restart", _journal.digest("password"), ["a reason"])
WORDS = '"component kubelet: restart"'


def plan(*changes, **given):
    return _plan_file.build_document(
        changes, **{"key": KEY, "cluster": "one", "playbook": "site", "hooks": {}, **given}
    )


def other(**fields):
    return dataclasses.replace(KUBELET, **fields)


@pytest.mark.parametrize(
    ("current", "expected"),
    [
        pytest.param(
            plan(other(details=["other words"]), order=["1. w1"], not_compared=["w2"]), [], id="text and order"
        ),
        pytest.param(plan(other(content="1")), [f"w1: {WORDS} has other content"], id="content"),
        pytest.param(plan(), [f"w1: {WORDS} is approved, but this run would not do it"], id="fewer"),
        pytest.param(
            plan(KUBELET, other(host="w2"), other(host="w3")),
            [f"w2, w3: {WORDS} is not in the approved plan"],
            id="more",
        ),
        pytest.param(
            plan(KUBELET, hooks={"after_run": "1"}),
            ['cluster: "hook after_run" is not in the approved plan'],
            id="hook",
        ),
    ],
)
def test_differences(current, expected):
    approved = _plan_file.parse(json.dumps(plan(KUBELET)).encode(), key=KEY, playbook="site")
    assert _plan_file.describe_differences(approved, current) == expected


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (None, "does not exist"),
        (b"\xff{", "not valid JSON"),
        ([], "is not a plan"),
        (plan(KUBELET, key=b""), "new cluster"),
        (plan(KUBELET, key=b"other"), "another pki directory"),
        ({**plan(KUBELET), "changes": 1}, "was changed"),
        (plan(KUBELET, playbook="upgrade"), "playbook upgrade"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_unusable_file(content, message):
    with pytest.raises(_plan_file.PlanFileError, match=message):
        _plan_file.parse(
            json.dumps(content).encode() if isinstance(content, (dict, list)) else content, key=KEY, playbook="site"
        )


def test_digests_need_the_key():
    digests = [plan(KUBELET, key=key)["changes"][0]["digests"]["w1"] for key in (KEY, b"other", b"")]
    assert digests[0] != digests[1]
    assert digests[2] == ""
    assert KUBELET.content[:16] not in json.dumps(plan(KUBELET))


def test_token_of_the_run_is_no_content():
    assert _journal.digest({"token": "one-6f1e"}, run="6f1e") == _journal.digest({"token": "one-77aa"}, run="77aa")


@pytest.mark.parametrize(
    ("host", "actions"),
    [
        (HostPlan(etcd="restart"), []),
        (HostPlan(etcd="join", events="bootstrap"), ["join", "bootstrap"]),
        (HostPlan(cordoned=True), ["uncordon"]),
        (HostPlan(replaces_runtime=True), ["drain", "end_pods"]),
        (HostPlan(drain=True, renumbers="stale"), ["end_pods"]),
    ],
)
def test_steps_that_no_component_shows(host, actions):
    assert [change.action for change in _plan_file.list_host_changes("m1", host)] == actions
