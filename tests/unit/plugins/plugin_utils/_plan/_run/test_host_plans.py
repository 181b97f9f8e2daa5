"""The order of the restarts, from the registered plans of all hosts."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._facts import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _host_plans, _steps

TOPOLOGY: dict[str, Any] = {"run": "7", "masters": ["m1"], "etcd": ["m1", "e1"], "versions": {"kubernetes": "1.37.4"}}
NODE = {"actions": {"kubelet": "restart"}}


def host(name: str, **variables: Any) -> dict[str, Any]:
    observation = {
        "run": "7",
        "platform": {"hostname": f"{name}.example.com"},
        "components": {"kubelet": {"unit": {"active": "active"}}},
    }
    return {"ansible_facts": {"host_observation": observation}, **variables}


def steps(
    hosts: dict[str, Any], *, runtime: str = "containerd", drain: bool = False
) -> list[_rollout_plan.RolloutStep]:
    nodes = [name for name in hosts if name != "e1"]
    kinds = {name: {"kinds": ["node", runtime] if name in nodes else ["etcd"]} for name in hosts}
    topology = {**TOPOLOGY, "nodes": nodes, "hosts": kinds}
    registered = (*(step.registers for step in _steps.list_planning_steps()), _host_plans.REBOOT)
    plans = {}
    for name, observation in _observation.get_for_cluster(topology, hosts).items():
        results = {variable: hosts[name].get(variable, {}) for variable in registered}
        plans[name] = _host_plans.build_plan(results, observation, kinds=kinds[name]["kinds"])
    plans = _host_plans.with_drains(topology, hosts, plans, drain=drain)
    return _host_plans.order_steps(topology, hosts, plans, returning=())


@pytest.mark.parametrize("variable", ["upgrade_cluster", "masters_cluster"])
def test_leaders_are_identified_by_their_host_names(variable: str) -> None:
    controllers = {"actions": {"kube-scheduler": "restart", "kube-controller-manager": "restart"}}
    ordered = steps(
        {"m1": host("m1", masters_plan=controllers, **{variable: {"leaders": {"kube-scheduler": "m1.example.com"}}})}
    )
    assert [(step.stage, list(step.actions)) for step in ordered] == [
        ("restart_controllers", ["kube-controller-manager"]),
        ("restart_leading_controllers", ["kube-scheduler"]),
    ]


def test_hosts_that_were_not_observed_are_skipped() -> None:
    other = host("w2", workers_plan=NODE)
    other["ansible_facts"]["host_observation"]["run"] = "6"
    assert [step.host for step in steps({"w1": host("w1", workers_plan=NODE), "w2": other})] == ["w1"]


def test_batch_size_comes_from_the_workers() -> None:
    hosts = {"m1": host("m1", workers_plan=NODE, upgrade_batch=1)}
    hosts |= {name: host(name, workers_plan=NODE, workers_batch=2) for name in ("w1", "w2", "w3")}
    assert _rollout_plan.count_batch_sizes(steps(hosts), "restart_nodes") == [1, 1, 2]


def test_reboots_come_from_the_registered_plans() -> None:
    reasons = {"reasons": ["a new kernel", "reboot_all is set"]}
    hosts = {"m1": host("m1", reboot_plan={"reasons": []}, upgrade_batch=3)}
    hosts |= {name: host(name, reboot_plan=reasons, workers_batch=2) for name in ("w1", "w2", "w3")}
    assert [(step.host, step.reason) for step in steps(hosts)] == [
        (name, "a new kernel; reboot_all is set") for name in ("w1", "w2", "w3")
    ]
    assert _rollout_plan.count_batch_sizes(steps(hosts), "reboot_hosts") == [1, 2]


@pytest.mark.parametrize(
    ("variables", "drain", "drained"),
    [
        pytest.param({}, True, True, id="playbook drains"),
        pytest.param({"upgrade_drain": "no"}, True, False, id="disabled for this host"),
        pytest.param({}, False, False, id="playbook does not drain"),
        pytest.param({"workers_drain": True}, False, True, id="enabled in the inventory"),
    ],
)
def test_drained(variables: dict[str, Any], drain: bool, drained: bool) -> None:
    assert _host_plans.may_drain(variables, drain=drain) is drained


@pytest.mark.parametrize(
    ("runtime", "actions", "replaces"),
    [
        pytest.param("containerd", {"containerd": "restart", "kubelet": "restart"}, False, id="runtime restarts"),
        pytest.param("crio", {"containerd": "stop", "crio": "start"}, True, id="runtime changes"),
        pytest.param(
            "crio",
            {"containerd": "update", "crio": "start", "kubelet": "restart"},
            True,
            id="former runtime had stopped",
        ),
        pytest.param("containerd", {"cri-dockerd": "stop"}, True, id="only a part of the former runtime is left"),
        pytest.param("containerd", {"node-exporter": "stop"}, False, id="other component removed"),
    ],
)
def test_a_new_runtime_drains_the_node(runtime: str, actions: dict[str, str], replaces: bool) -> None:
    [step] = steps(
        {"w1": host("w1", workers_plan={"actions": actions}, upgrade_drain=False)}, runtime=runtime, drain=True
    )
    assert (step.drained, step.replaces_runtime) == (replaces, replaces)


UNFIT = {"shop/web": "no longer matches the labels of its node"}
KILLS = "a restarted kubelet would kill the pod shop/web, which no longer matches the labels of its node"


@pytest.mark.parametrize(
    ("case", "drained", "reason"),
    [
        pytest.param({}, False, "", id="patch"),
        pytest.param({"kubelet": "1.37.9"}, False, "", id="back to an earlier patch"),
        pytest.param({"restarts": ["flanneld"], "rejected": UNFIT}, False, "", id="kubelet keeps running"),
        pytest.param({"kubelet": "1.36.8"}, True, "kubelet gets another minor version", id="minor"),
        pytest.param({"kubelet": ""}, True, "the version of its kubelet is not known", id="unknown version"),
        pytest.param({"restarts": ["containerd", "kubelet"]}, True, "its container runtime changes", id="runtime"),
        pytest.param({"rejected": UNFIT}, True, KILLS, id="pod does not match"),
        pytest.param({"rejected": None}, True, "its pods could not be checked", id="pods unknown"),
        pytest.param({"set": {"upgrade_drain": True}}, True, "", id="upgrade_drain"),
        pytest.param({"set": {"workers_drain": True}}, True, "", id="workers_drain"),
        pytest.param({"set": {"workers_drain": True, "upgrade_drain": False}}, False, "", id="upgrade_drain wins"),
        pytest.param({"set": {"upgrade_drain": False}, "rejected": UNFIT}, False, "", id="no drain at any price"),
        pytest.param({"site": True, "restarts": ["containerd", "kubelet"]}, False, "", id="site"),
        pytest.param({"site": True, "rejected": UNFIT}, True, KILLS, id="site would kill a pod"),
        pytest.param({"site": True, "rejected": None}, False, "", id="site repairs the API"),
        pytest.param({"site": True, "rejected": UNFIT, "set": {"workers_drain": False}}, False, "", id="site must not"),
    ],
)
def test_a_restart_drains_only_if_pods_cannot_stay(case: dict[str, Any], drained: bool, reason: str) -> None:
    variables = host("w1", **case.get("set", {}))
    observation = variables["ansible_facts"]["host_observation"]
    observation["components"]["kubelet"]["unit"]["program"] = f"/opt/kubernetes/{case.get('kubelet', '1.37.3')}/kubelet"
    if (rejected := case.get("rejected", {})) is not None:
        observation["rejected_pods"] = rejected
    plans = {"w1": _rollout_plan.HostPlan(node=dict.fromkeys(case.get("restarts", ["kubelet"]), "restart"))}
    topology: Any = {**TOPOLOGY, "nodes": ["w1"]}
    plan = _host_plans.with_drains(topology, {"w1": variables}, plans, drain=not case.get("site"))["w1"]
    assert (plan.drained_for_restart, plan.drain_reason) == (drained, reason)


def test_only_nodes_are_drained() -> None:
    hosts = {name: host(name, reboot_plan={"reasons": ["a new kernel"]}) for name in ("e1", "w1")}
    assert {step.host: step.drained for step in steps(hosts, drain=True)} == {"e1": False, "w1": True}


def planned_host(name: str, *, outdated: Collection[str], down: Collection[str] = ()) -> dict[str, Any]:
    """Variables of a host whose plans come from the real planning functions. The components in C(outdated) run with other inputs."""
    roles = {"etcd": ["etcd"], "masters": ["kube-apiserver", "kube-scheduler"]} if name.startswith("m") else {}
    variables = host(name)
    observation = variables["ansible_facts"]["host_observation"]
    for role, names in {**roles, "workers": ["kubelet"]}.items():
        components = [_model.parse({"name": one, "unit": f"[Service]\nExecStart=/bin/{one}\n"}) for one in names]
        for component in components:
            inputs = "older" if component.name in outdated else _model.compute_inputs_digest(component, {})
            unit = {"active": "active", "enabled": True, "process": True, "inputs": inputs}
            observation["components"][component.name] = {
                "unit": {"active": "failed"} if component.name in down else unit
            }
        # No file is observed, so each component has steps, even if it is not restarted.
        plans = _plan.plan_all(components, observation)
        actions = _plan.summarize_actions(components, plans)
        sentences = [str(step) for plan in plans for step in plan]
        variables[f"{role}_plan"] = {"action": _plan.choose_host_action(actions), "actions": actions, "plan": sentences}
    return variables


@pytest.mark.parametrize("wording", ["another sentence", "restart stop start reload: it runs with other inputs"])
def test_no_decision_depends_on_the_wording_of_a_plan(monkeypatch: pytest.MonkeyPatch, wording: str) -> None:
    """With all texts of the plans replaced, the hosts still restart in the same order. The second wording is misleading on purpose."""

    def planned_hosts() -> dict[str, Any]:
        everything = ("etcd", "kube-apiserver", "kube-scheduler", "kubelet")
        return {
            "m1": planned_host("m1", outdated=everything),
            "m2": planned_host("m2", outdated=everything, down=["kube-apiserver"]),
            "m3": planned_host("m3", outdated=[]),
            "w1": planned_host("w1", outdated=[], down=["kubelet"]),
            "w2": planned_host("w2", outdated=["kubelet"]),
        }

    before = steps(planned_hosts())
    assert [(step.stage, step.host, step.actions) for step in before] == [
        ("restart_etcd", "m1", {"etcd": "restart"}),
        ("restart_etcd", "m2", {"etcd": "restart"}),
        ("restart_api_servers", "m2", {"kube-apiserver": "start"}),
        ("restart_api_servers", "m1", {"kube-apiserver": "restart"}),
        ("restart_controllers", "m1", {"kube-scheduler": "restart"}),
        ("restart_controllers", "m2", {"kube-scheduler": "restart"}),
        ("restart_nodes", "m1", {"kubelet": "restart"}),
        ("restart_nodes", "m2", {"kubelet": "restart"}),
        ("restart_nodes", "w2", {"kubelet": "restart"}),
    ]

    component_step = _plan.ComponentStep
    monkeypatch.setattr(component_step, "__str__", lambda _step: wording)
    monkeypatch.setattr(_plan, "ComponentStep", lambda verb, target, _reason="": component_step(verb, target, wording))
    monkeypatch.setattr(_rollout_plan, "CONDITIONS", dict.fromkeys(_rollout_plan.CONDITIONS, wording))
    reworded = planned_hosts()
    assert {
        sentence for role in ("etcd", "masters", "workers") for sentence in reworded["m1"][f"{role}_plan"]["plan"]
    } == {wording}
    assert steps(reworded) == before
