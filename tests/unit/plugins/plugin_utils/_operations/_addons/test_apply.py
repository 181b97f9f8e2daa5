"""The order in which add-ons call the actions for objects and for releases."""

from __future__ import annotations

import collections
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import AddonRecord
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _apply, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import Addon

MOVED = [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "moved"}}]
Call = collections.namedtuple("Call", "module arguments")


def cluster_with(*, check=False, **results):
    """A cluster whose actions have these results, and the list of their calls."""
    calls = []

    def perform(name, arguments, _variables):
        calls.append(Call(name.rpartition(".")[2], arguments))
        return results[calls[-1].module]

    action = mock.Mock(perform_other=perform, _task=mock.Mock(check_mode=check))
    return _apply.AddonInstaller(
        action, {"cluster_topology": {"api": {"port": 6443}}}, mock.MagicMock(), mock.MagicMock()
    ), calls


@pytest.mark.parametrize(
    ("objects_change", "chart_changes", "check", "again"),
    [(True, True, False, 1), (True, False, False, 0), (False, True, False, 0), (True, True, True, 0)],
)
def test_object_that_moves_out_of_a_chart_is_applied_again(objects_change, chart_changes, check, again):
    cluster, calls = cluster_with(
        check=check, manifests={"changed": objects_change}, helm_release={"changed": chart_changes}
    )
    cluster.install(Addon("settings", manifests={"objects": MOVED}), MOVED, is_healthy=True)
    cluster.install(Addon("shop", chart={"chart": "shop"}), [], is_healthy=True)
    assert [one.module for one in calls[:2]] == ["manifests", "helm_release"]
    assert [(one.arguments["record"], one.arguments["objects"]) for one in calls[2:]] == [
        ("addon settings", MOVED)
    ] * again


def test_uninstall_is_checked_before_the_run():
    cluster, calls = cluster_with(helm_release={"failed": True, "msg": "no Helm"})
    plan = _plan.plan_addons({}, {"shop": AddonRecord(releases=("web/shop",))}, applied=[], allowed=["shop"])
    with pytest.raises(_base.Refused, match="Add-on shop: no Helm"):
        cluster.fetch([], plan.removals)
    assert [(one.arguments["state"], one.arguments["stop_after"], one.arguments["chart"]) for one in calls] == [
        ("absent", "checks", {"namespace": "web", "release": "shop"})
    ]
