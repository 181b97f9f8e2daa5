"""Labels, taints and scheduling of nodes, and whether they are ready."""

from __future__ import annotations

import json
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _node_plan

ROLE = "node-role.kubernetes.io/control-plane"


def node(*, applied: dict[str, list[str]] | None = None, **more: Any) -> dict[str, Any]:
    annotations = dict(more.get("annotations") or {})
    if applied is not None:
        annotations["quorate.io/applied"] = json.dumps(applied)
    metadata = {"name": "m1", "labels": more.get("labels") or {}, "annotations": annotations}
    return {"metadata": metadata, "spec": {"taints": more.get("taints") or [], **more.get("spec", {})}}


def taint(key: str, effect: str = "NoSchedule", value: str = "") -> dict[str, str]:
    return {"key": key, "effect": effect, **({"value": value} if value else {})}


@pytest.mark.parametrize(
    ("entry", "problem"),
    [
        pytest.param({"labels": {}}, "has no name", id="no name"),
        pytest.param({"name": "m1", "taints": ["a"]}, "the taint 'a' is not key=value:effect", id="no effect"),
        pytest.param(
            {"name": "m1", "taints": ["a=b:Sometimes"]}, "NoSchedule, PreferNoSchedule, NoExecute", id="unknown effect"
        ),
        pytest.param({"name": "m1", "taints": [{"key": "a"}]}, "is not key=value:effect", id="taint is not a string"),
    ],
)
def test_invalid_entries(entry: dict[str, Any], problem: str) -> None:
    with pytest.raises(_node_plan.NodeError, match=r"(?s).*") as error:
        _node_plan.parse_node(entry)
    assert problem in str(error.value)


def test_values_become_text() -> None:
    want = _node_plan.parse_node(
        {"name": "m1", "labels": {"a": 1, "b": True, "c": None}, "taints": ["k=v:NoExecute", "l:NoSchedule"]}
    )
    assert want.labels == {"a": "1", "b": "true", "c": ""}
    assert want.annotations is None
    assert want.taints == {("k", "NoExecute"): "v", ("l", "NoSchedule"): ""}


@pytest.mark.parametrize(
    ("parameters", "names"),
    [
        pytest.param({"name": "a"}, ["a"], id="name"),
        pytest.param({"name": "a", "nodes": [{"name": "b"}]}, ["a", "b"], id="both"),
        pytest.param({"wait_ready": ["a"], "state": "present"}, [], id="only wait_ready"),
        pytest.param({"wait_ready": ["a"]}, [], id="only a wait, with the default state"),
    ],
)
def test_all_wanted(parameters: dict[str, Any], names: list[str]) -> None:
    assert [want.name for want in _node_plan.parse_nodes(parameters)] == names


@pytest.mark.parametrize(
    ("parameters", "problem"),
    [
        pytest.param({}, "No node is named", id="no node"),
        pytest.param({"wait_ready": ["a"], "state": "drained"}, "No node is named", id="no node to drain"),
        pytest.param({"name": "a", "nodes": [{"name": "a"}]}, "Named more than once: a", id="node listed twice"),
    ],
)
def test_all_wanted_rejects_invalid_parameters(parameters: dict[str, Any], problem: str) -> None:
    with pytest.raises(_node_plan.NodeError, match=problem):
        _node_plan.parse_nodes(parameters)


@pytest.mark.parametrize(
    ("live", "want", "patch"),
    [
        pytest.param(node(), {"labels": {}}, {}, id="no labels wanted"),
        pytest.param(node(labels={"other": "1"}), {}, {}, id="labels not specified"),
        pytest.param(
            node(),
            {"labels": {"a": "1"}},
            {"metadata": {"labels": {"a": "1"}, "annotations": {"quorate.io/applied": '{"labels": ["a"]}'}}},
            id="new label",
        ),
        pytest.param(node(labels={"a": "1"}, applied={"labels": ["a"]}), {"labels": {"a": "1"}}, {}, id="label exists"),
        pytest.param(
            node(labels={"a": "2"}, applied={"labels": ["a"]}),
            {"labels": {"a": "1"}},
            {"metadata": {"labels": {"a": "1"}}},
            id="label changed by others",
        ),
        pytest.param(
            node(labels={"a": "1", "b": "1", "other": "1"}, applied={"labels": ["a", "b"]}),
            {"labels": {"a": "1"}},
            {"metadata": {"labels": {"b": None}, "annotations": {"quorate.io/applied": '{"labels": ["a"]}'}}},
            id="label no longer wanted",
        ),
        pytest.param(
            node(labels={"a": "1"}, applied={"labels": ["a"], "taints": ["t:NoSchedule"]}, taints=[taint("t")]),
            {"taints": ["t:NoSchedule"]},
            {},
            id="labels not specified remain recorded",
        ),
        pytest.param(
            node(labels={"a": "1"}, applied={"labels": ["a"]}),
            {"labels": {}},
            {"metadata": {"labels": {"a": None}, "annotations": {"quorate.io/applied": None}}},
            id="last label removed",
        ),
        pytest.param(
            node(taints=[taint("other")]),
            {"taints": [f"{ROLE}:NoSchedule"]},
            {
                "metadata": {"annotations": {"quorate.io/applied": json.dumps({"taints": [f"{ROLE}:NoSchedule"]})}},
                "spec": {"taints": [taint("other"), taint(ROLE)]},
            },
            id="new taint beside one of others",
        ),
        pytest.param(
            node(taints=[taint("t", value="old")], applied={"taints": ["t:NoSchedule"]}),
            {"taints": ["t=new:NoSchedule"]},
            {"spec": {"taints": [taint("t", value="new")]}},
            id="taint with another value",
        ),
        pytest.param(
            node(taints=[taint("t"), taint("other")], applied={"taints": ["t:NoSchedule"]}),
            {"taints": []},
            {"metadata": {"annotations": {"quorate.io/applied": None}}, "spec": {"taints": [taint("other")]}},
            id="taint no longer wanted",
        ),
        pytest.param(
            node(taints=[taint("t")], applied={"taints": ["t:NoSchedule"]}),
            {"taints": []},
            {"metadata": {"annotations": {"quorate.io/applied": None}}, "spec": {"taints": None}},
            id="last taint",
        ),
        pytest.param(
            node(annotations={"quorate.io/applied": "{damaged"}, labels={"a": "1"}),
            {"labels": {"a": "1"}},
            {"metadata": {"annotations": {"quorate.io/applied": '{"labels": ["a"]}'}}},
            id="damaged record",
        ),
    ],
)
def test_metadata_patch(live: dict[str, Any], want: dict[str, Any], patch: dict[str, Any]) -> None:
    wanted = _node_plan.parse_node({"name": "m1", **want})
    assert _node_plan.build_metadata_patch(live, wanted) == patch
    # The patched node needs no further patch.
    assert _node_plan.build_metadata_patch(_node_plan.apply_merge_patch(live, patch), wanted) == {}


CORDONED = {"unschedulable": True}
CORDONED_BY_RUN = {"quorate.io/cordoned-by": "upgrade"}


def cordoned(by: str) -> dict[str, Any]:
    """A cordoned node with the annotation of a run. The API reports `by` as the field manager that cordoned it."""
    live = node(spec=CORDONED, annotations=CORDONED_BY_RUN)
    fields = [
        {"manager": "quorate-node", "fieldsV1": {"f:metadata": {"f:annotations": {"f:quorate.io/cordoned-by": {}}}}},
        {"manager": by, "fieldsV1": {"f:spec": {"f:unschedulable": {}}}},
    ]
    return {**live, "metadata": {**live["metadata"], "managedFields": fields}}


@pytest.mark.parametrize(
    ("live", "patch"),
    [
        pytest.param(
            node(), {"metadata": {"annotations": {"quorate.io/cordoned-by": "me"}}, "spec": CORDONED}, id="schedulable"
        ),
        pytest.param(node(spec=CORDONED), {}, id="cordoned by a user"),
        pytest.param(node(spec=CORDONED, annotations=CORDONED_BY_RUN), {}, id="cordoned by a run"),
        pytest.param(cordoned("quorate-node"), {}, id="cordoned by a run according to the field manager"),
        pytest.param(
            cordoned("kubectl-cordon"),
            {"metadata": {"annotations": {"quorate.io/cordoned-by": None}}},
            id="cordoned again by a user",
        ),
    ],
)
def test_cordon_patch(live: dict[str, Any], patch: dict[str, Any]) -> None:
    assert _node_plan.build_cordon_patch(live, by="me") == patch


UNCORDON: dict[str, Any] = {"spec": {"unschedulable": None}}
REMOVE_ANNOTATION: dict[str, Any] = {"metadata": {"annotations": {"quorate.io/cordoned-by": None}}}


@pytest.mark.parametrize(
    ("live", "force", "patch"),
    [
        pytest.param(
            node(spec=CORDONED, annotations=CORDONED_BY_RUN),
            False,
            {**UNCORDON, **REMOVE_ANNOTATION},
            id="cordoned by a run",
        ),
        pytest.param(
            cordoned("quorate-node"),
            False,
            {**UNCORDON, **REMOVE_ANNOTATION},
            id="cordoned by a run according to the field manager",
        ),
        pytest.param(cordoned("kubectl-cordon"), False, REMOVE_ANNOTATION, id="cordoned again by a user"),
        pytest.param(
            cordoned("kubectl-cordon"), True, {**UNCORDON, **REMOVE_ANNOTATION}, id="cordoned again by a user, forced"
        ),
        pytest.param(node(spec=CORDONED), False, {}, id="cordoned by a user"),
        pytest.param(node(spec=CORDONED), True, UNCORDON, id="cordoned by a user, forced"),
        pytest.param(node(annotations=CORDONED_BY_RUN), False, REMOVE_ANNOTATION, id="uncordoned by a user since"),
        pytest.param(node(), True, {}, id="schedulable"),
    ],
)
def test_uncordon_patch(live: dict[str, Any], force: bool, patch: dict[str, Any]) -> None:
    assert _node_plan.build_uncordon_patch(live, force=force) == patch


@pytest.mark.parametrize(
    ("state", "names", "changed"),
    [
        pytest.param("present", ["m1", "new"], ["new"], id="present, one node not registered yet"),
        pytest.param("cordoned", ["m1"], ["m1"], id="cordoned"),
        pytest.param("drained", ["m1"], ["m1"], id="drained"),
        pytest.param("uncordoned", ["m1"], [], id="uncordoned"),
        pytest.param("absent", ["m1", "gone"], ["m1"], id="absent"),
    ],
)
def test_changes(state: str, names: list[str], changed: list[str]) -> None:
    wants = [_node_plan.WantedNode(name) for name in names]
    assert [
        change.name for change in _node_plan.plan_changes(state, wants, {"m1": node()}, by="me", force=False)
    ] == changed


@pytest.mark.parametrize("state", ["cordoned", "uncordoned", "drained"])
def test_changes_of_unknown_nodes_are_an_error(state: str) -> None:
    with pytest.raises(_node_plan.NodeError, match=r"no node m2\. Its nodes are m1"):
        _node_plan.plan_changes(state, [_node_plan.WantedNode("m2")], {"m1": node()}, by="me", force=False)


def test_patches_contain_the_resource_version_to_detect_conflicts() -> None:
    live = node()
    live["metadata"]["resourceVersion"] = "7"
    change = _node_plan.plan_changes("cordoned", [_node_plan.WantedNode("m1")], {"m1": live}, by="me", force=False)[0]
    assert change.patch["metadata"]["resourceVersion"] == "7"
    assert change.patch["metadata"]["annotations"] == {"quorate.io/cordoned-by": "me"}


def test_report() -> None:
    changes = _node_plan.plan_changes("cordoned", [_node_plan.WantedNode("m1")], {"m1": node()}, by="me", force=False)
    report = _node_plan.build_result(changes, pods=["shop/web"])
    assert (report["changed"], report["nodes"], report["evicted"]) == (True, ["m1"], ["shop/web"])
    assert "unschedulable: false" in report["diff"][0]["before"]
    assert "unschedulable: true" in report["diff"][0]["after"]
    assert report["diff"][1]["before"] == "shop/web\n"
    assert not _node_plan.build_result([])["changed"]


def node_status(ready: str, version: str = "v1.37.1") -> dict[str, Any]:
    conditions = [{"type": "Ready", "status": ready, "reason": "KubeletNotReady", "message": "no network"}]
    return {"metadata": {"name": "x"}, "status": {"conditions": conditions, "nodeInfo": {"kubeletVersion": version}}}


@pytest.mark.parametrize(
    ("live", "version", "line"),
    [
        pytest.param(node_status("True"), "", "", id="ready"),
        pytest.param(node_status("True"), "1.37.1", "", id="wanted version"),
        pytest.param(
            node_status("True", "v1.36.4"),
            "1.37.1",
            "node n: its kubelet reports version v1.36.4, not 1.37.1",
            id="other version",
        ),
        pytest.param(node_status("False"), "", "node n: KubeletNotReady: no network", id="not ready"),
        pytest.param(node_status("Unknown"), "", "node n: KubeletNotReady: no network", id="unknown"),
        pytest.param(None, "", "node n: it has not registered", id="not registered"),
    ],
)
def test_not_ready(live: Any, version: str, line: str) -> None:
    lines = _node_plan.describe_not_ready(["n"], {"n": live} if live else {}, version=version)
    assert bool(lines) is bool(line)
    assert not line or lines[0].startswith(line)


@pytest.mark.parametrize(
    ("since", "reported"),
    [
        pytest.param(0, True, id="any heartbeat"),
        pytest.param(1_800_000_000.9, True, id="heartbeat in the second of the restart, because the API rounds down"),
        pytest.param(1_800_000_001.0, False, id="heartbeat before the restart"),
    ],
)
def test_node_must_report_its_status_after_the_restart_of_its_kubelet(since: float, reported: bool) -> None:
    live = node_status("True")
    live["status"]["conditions"][0]["lastHeartbeatTime"] = "2027-01-15T08:00:00Z"
    lines = _node_plan.describe_not_ready(["n"], {"n": live}, since=since)
    assert lines == (
        [] if reported else ["node n: its kubelet was restarted, and has not reported since. Look at its journal"]
    )


def test_summary() -> None:
    summary = _node_plan.summarize_node(
        {**node_status("False"), "spec": {"unschedulable": True, "taints": [taint("t")]}}
    )
    assert (summary["ready"], summary["reason"], summary["version"], summary["cordoned"]) == (
        False,
        "KubeletNotReady: no network",
        "v1.37.1",
        True,
    )
    assert summary["taints"] == [taint("t")]


def test_summary_says_since_when_a_node_is_not_ready() -> None:
    live = node_status("False")
    assert _node_plan.summarize_node(live)["since"] == ""
    live["status"]["conditions"][0]["lastTransitionTime"] = "2026-11-21T12:00:00Z"
    assert _node_plan.summarize_node(live)["since"] == "2026-11-21T12:00:00Z"


@pytest.mark.parametrize(
    ("name", "text"),
    [
        pytest.param("drained", "The nodes could not be drained within 5 s: pod a/b: budget.", id="drained"),
        pytest.param("present", "The nodes are not ready within 5 s: pod a/b: budget.", id="ready"),
    ],
)
def test_error_after_the_timeout(name: str, text: str) -> None:
    assert _node_plan.format_wait_failure(name, ["pod a/b: budget"], seconds=5).startswith(text)


@pytest.mark.parametrize("cordoned_by_user", [False, True])
def test_canary_stays_cordoned_until_it_has_passed(cordoned_by_user: bool) -> None:
    live: Any = node(spec={"unschedulable": cordoned_by_user})
    seen = []
    for state in ("canary", "uncordoned", "canary_passed"):
        for change in _node_plan.plan_changes(state, [_node_plan.WantedNode("w1")], {"w1": live}, by="me", force=False):
            live = change.after
        seen.append((_node_plan.is_canary(live), bool(live["spec"].get("unschedulable"))))
    assert seen == [(True, True), (True, True), (False, cordoned_by_user)]


def apply_state(state, live, **wanted):
    changes = _node_plan.plan_changes(
        state, [_node_plan.parse_node({"name": "m1", **wanted})], {"m1": live}, by="", force=False
    )
    return changes[0].after if changes else live


@pytest.mark.parametrize(
    ("wanted", "labels", "taints"),
    [
        pytest.param({"labels": {"new": "1"}}, {"new": "1"}, ["a"], id="one label comes, and one goes"),
        pytest.param({"labels": {"old": "2", "new": "1"}}, {"new": "1"}, ["a"], id="another value of a label"),
        pytest.param({"taints": ["b:NoSchedule"]}, {}, [], id="one taint goes, and one comes"),
        pytest.param({"taints": ["a=2:NoSchedule"]}, {}, ["a"], id="another value of a taint"),
        pytest.param({"taints": ["a:NoExecute"]}, {}, ["a"], id="stricter effect"),
        pytest.param({"taints": ["a:PreferNoSchedule"]}, {}, [], id="milder effect"),
    ],
)
def test_room_is_made_first_and_the_rest_follows_as_without_it(wanted, labels, taints):
    applied = {"labels": ["old"], "taints": ["a:NoSchedule"]}
    live = node(applied=applied, labels={"old": "1", "foreign": "1"}, taints=[taint("foreign"), taint("a")])
    with_room = apply_state("room", live, **wanted)
    assert with_room["metadata"]["labels"] == {"old": "1", "foreign": "1", **labels}
    assert with_room["spec"]["taints"] == [taint(key) for key in ("foreign", *taints)]
    assert apply_state("room", with_room, **wanted) == with_room
    assert apply_state("present", with_room, **wanted) == apply_state("present", live, **wanted)
