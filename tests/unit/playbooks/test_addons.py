"""Add-ons that come and go, in the real playbooks with played hosts."""

from __future__ import annotations

import json

import pytest

from tests.bench.played.cluster import Cluster
from tests.bench.played.machine import CHECK

pytestmark = pytest.mark.long


def shop(*names):
    return {
        "shop": {
            "objects": [
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": "shop"}}
                for name in names
            ]
        }
    }


def objects(cluster):
    return cluster.host("m1").config_maps("shop")


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("built"), masters=1)
    cluster.groups["workers"]["m1"] = {}
    cluster.variables |= {"addons_extra": shop("a", "b"), "addons_headlamp": "yes"}
    assert "apply them again" not in " ".join(cluster.playbook("site").ok().output.split())
    return cluster


@pytest.fixture
def colleague(built, tmp_path):
    return built.copy(tmp_path)


def test_unchanged_add_ons_cost_no_call(colleague):
    run = colleague.playbook("site").ok()
    assert (run.changed, {"manifests", "addon_records"} & {module for _host, module, _given in run.calls}) == (
        [],
        set(),
    )


def test_outdated_checkout_stops_before_any_change_and_deletes_when_told(colleague):
    colleague.variables |= {"addons_extra": shop("a"), "workers_kubelet_flags": {"v": 3}}
    run = colleague.playbook("site")
    assert (run.code, run.changed, objects(colleague)) == (2, [], ["a", "b"])
    assert "ConfigMap shop/b" in run.output
    del colleague.variables["workers_kubelet_flags"]
    colleague.playbook("site", "--extra-vars=addons_remove=shop").ok()
    assert objects(colleague) == ["a"]

    del colleague.variables["addons_extra"]
    assert "remove add-on shop" in colleague.playbook("site").ok().output
    assert objects(colleague) == []


def test_approved_plan_deletes_from_another_checkout(built, tmp_path):
    planner, plan = built.copy(tmp_path / "plan"), tmp_path / "plan.json"
    planner.variables["addons_extra"] = shop("a", "c")
    planner.playbook("site", "--check", f"--extra-vars=cluster_plan_json={plan}").ok()
    assert "ConfigMap shop/b" in plan.read_text()
    assert objects(planner) == ["a", "b"]
    applier = planner.copy(tmp_path / "apply")
    applier.playbook("site", f"--extra-vars=cluster_plan_approved={plan}").ok()
    assert objects(applier) == ["a", "c"]


def test_add_on_without_a_record_is_reported_and_dns_is_never_deleted(colleague):
    def deleted(run):
        return {
            one["name"]
            for _host, module, given in run.calls
            if module == "addon_records"
            for one in given.get("delete", ())
        }

    colleague.host("m1").addon_records({"records": {"headlamp": ""}})
    colleague.variables |= {"addons_headlamp": False, "addons_metrics_server": True, "addons_coredns": False}
    run = colleague.playbook("site").ok()
    assert ("addons_remove=headlamp" in run.output, run.changed, deleted(run)) == (True, [], set())
    viewer = {"headlamp-viewer", "quorate:headlamp-viewer", "quorate:viewer", "quorate:aggregate-to-viewer"}
    run = colleague.playbook("site", "--extra-vars=addons_remove=headlamp,coredns").ok()
    assert deleted(run) == {"headlamp", *viewer}
    assert "addons_remove" not in colleague.playbook("site").ok().output


def test_definitions_come_first_and_the_other_objects_last(colleague):
    def thing(kind, name):
        return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}}

    colleague.variables["addons_objects"] = [thing("Service", "last"), thing("Namespace", "first")]
    colleague.variables["addons_extra"] |= {
        "x": {"objects": [thing("Service", "x")], "needs": ["y"]},
        "y": {"objects": [thing("Service", "y")]},
    }
    calls = [
        given
        for _host, module, given in colleague.playbook("site").ok().calls
        if module == "manifests" and not given.get(CHECK)
    ]
    assert [one["metadata"]["name"] for given in calls for one in json.loads(given["documents"])] == [
        "first",
        "y",
        "x",
        "last",
    ]


def test_headlamp_stays_while_another_master_has_it(tmp_path):
    cluster = Cluster(tmp_path, masters=3)
    cluster.groups["workers"]["m1"] = {}
    cluster.variables["addons_headlamp"] = True
    cluster.playbook("site").ok()
    cluster.variables["addons_headlamp"] = "{{ inventory_hostname == 'm3' }}"
    run = cluster.playbook("site").ok()
    assert (
        run.changed,
        [given for _host, module, given in run.calls if module == "addon_records" and given.get("delete")],
    ) == ([], [])
