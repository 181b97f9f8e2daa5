"""The order in which add-ons call the actions for objects and for releases."""

from __future__ import annotations

import collections
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import AddonRecord
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _apply, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts import _chart_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import Addon
from tests import tasks

MOVED = [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "moved"}}]
Call = collections.namedtuple("Call", "module arguments")


@pytest.fixture
def cluster_with(monkeypatch):
    def create(*, check=False, **results):
        """A cluster whose modules and steps have these results, and the list of their calls."""
        calls = []

        def perform(name, arguments):
            calls.append(Call(name, arguments))
            return results[name]

        monkeypatch.setattr(_chart_step, "run", lambda _task, arguments: perform("chart", vars(arguments)))
        task = tasks.create_task({"cluster_topology": {"api": {"port": 6443}}}, check_mode=check)
        task.load_other = lambda name, arguments: mock.Mock(perform=lambda: perform(name, arguments))
        return _apply.AddonInstaller(task, task.variables, mock.MagicMock(), mock.MagicMock()), calls

    return create


@pytest.mark.parametrize(
    ("objects_change", "chart_changes", "check", "again"),
    [(True, True, False, 1), (True, False, False, 0), (False, True, False, 0), (True, True, True, 0)],
)
def test_object_that_moves_out_of_a_chart_is_applied_again(cluster_with, objects_change, chart_changes, check, again):
    cluster, calls = cluster_with(check=check, manifests={"changed": objects_change}, chart={"changed": chart_changes})
    cluster.install(Addon("settings", manifests={"objects": MOVED}), MOVED, is_healthy=True)
    cluster.install(Addon("shop", chart={"chart": "shop"}), [], is_healthy=True)
    assert [one.module for one in calls[:2]] == ["manifests", "chart"]
    assert [(one.arguments["record"], one.arguments["objects"]) for one in calls[2:]] == [
        ("addon settings", MOVED)
    ] * again


def test_uninstall_is_checked_before_the_run(cluster_with):
    cluster, calls = cluster_with(chart={"failed": True, "msg": "no Helm"})
    plan = _plan.plan_addons({}, {"shop": AddonRecord(releases=("web/shop",))}, applied=[], allowed=["shop"])
    with pytest.raises(_base.Refused, match="Add-on shop: no Helm"):
        cluster.fetch([], plan.removals)
    assert [(one.arguments["state"], one.arguments["stop_after"], one.arguments["chart"]) for one in calls] == [
        ("absent", "checks", {"namespace": "web", "release": "shop"})
    ]
