"""What the agent of a running machine does after a restore of etcd, and with outdated pods."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe, _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _agent, _machine, _model, _release_plan


@pytest.mark.parametrize(
    ("restored", "refreshed", "restarts"), [("", "", False), ("5", "", True), ("5", "5", False), ("7", "5", True)]
)
def test_components_that_watch_the_api_restart_once_after_each_restore(monkeypatch, restored, refreshed, restarts):
    state = {"name": "web-1", "uid": "1", "revision": "a", "definition": {}}
    monkeypatch.setattr(_files, "read_json", lambda _path: dict(state))
    monkeypatch.setattr(
        _observe, "read_records", lambda: dict.fromkeys(["containerd", "flanneld", "kube-proxy", "kubelet"])
    )
    monkeypatch.setattr(_units, "systemctl", systemctl := mock.Mock())
    annotations = {_model.REVISION: "a", _model.REFRESHED: refreshed}
    node, client = (
        {"metadata": {"uid": "1", "labels": {_model.RESTORED_AT: restored}, "annotations": annotations}},
        mock.Mock(),
    )
    client.merge.side_effect = lambda _path, patch, **_options: annotations.update(patch["metadata"]["annotations"])
    with mock.patch.multiple(
        _agent.PoolAgent,
        _find_own_node=lambda _self: (client, node),
        _renew_certificates=mock.DEFAULT,
        _wait_for_change=mock.DEFAULT,
    ):
        _agent.PoolAgent().step()
        _agent.PoolAgent().step()
    units = [sorted(word for word in call.args if word.endswith(".service")) for call in systemctl.call_args_list]
    assert units == [["flanneld.service", "kube-proxy.service", "kubelet.service"]] * restarts
    assert annotations[_model.REFRESHED] == restored


def test_outdated_pods_are_reported_until_they_are_gone(monkeypatch):
    files = [{"path": "/opt/quorate/runc/1.2/runc"}, {"path": "/opt/quorate/kubernetes/1.37.1/kubelet"}]
    versions = _machine.get_versions({"programs": {name: {"files": files} for name in ("amd64", "arm64")}})
    state, running = (
        {"name": "web-1", "uid": "1", "revision": "a", "definition": {}, "versions": versions},
        ["1.1", "1.1"],
    )
    monkeypatch.setattr(_files, "read_json", lambda _path: dict(state))
    monkeypatch.setattr(
        _outdated_pods,
        "find_runtime_reasons",
        lambda wanted: [(f"use {one} instead of {wanted['runc']}", "") for one in running],
    )
    node, client = {"metadata": {"uid": "1", "labels": {}, "annotations": {}}}, mock.Mock()

    def merge(_path, patch, **_options):
        node["metadata"]["annotations"] = {
            key: value for key, value in patch["metadata"]["annotations"].items() if value is not None
        }

    client.merge.side_effect = merge
    with mock.patch.multiple(
        _agent.PoolAgent,
        _find_own_node=lambda _self: (client, node),
        _renew_certificates=mock.DEFAULT,
        _wait_for_change=mock.DEFAULT,
    ):
        _agent.PoolAgent().step()
        [warning] = _release_plan.describe_outdated_pods({"web-1": node})
        assert warning.startswith("Pods on web-1 still use 1.1 instead of 1.2.")
        reported = _model.parse_versions(_model.get_annotation(node, _model.VERSIONS))
        assert reported == {"kubernetes": "1.37.1", "runc": "1.2"}
        running.clear()
        _agent.PoolAgent().step()
    assert _release_plan.describe_outdated_pods({"web-1": node}) == []
