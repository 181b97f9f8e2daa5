"""A played cluster has everything that the next minor version refuses. tests/integration/new_version asks the binaries."""

from __future__ import annotations

import json
import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.bench.played.cluster import MINORS, Cluster

pytestmark = pytest.mark.long

NEW = _component_table.versions(MINORS[1])["kubernetes"]
UPGRADE = f"--extra-vars=cluster_version={NEW}"
API = "storage.k8s.io/v1beta1"
KIND = "VolumeAttributesClass"
RISKS = {
    "unstable_apis": [{"api_version": API, "kind": KIND, "plural": "classes"}],
    "releases": [{"name": "shop/web", "kube_version": f"<{MINORS[1]}", "types": []}],
    "refused_pods": [{"node": "w0001", "pod": "shop/bare", "cause": "it is bare; set force", "may_finish": False}],
}
EVENT = {
    "requestURI": f"/apis/{API}/classes",
    "user": {"username": "{{ 6 * 7 }}"},
    "objectRef": {"apiGroup": "storage.k8s.io", "apiVersion": "v1beta1", "resource": "classes"},
    "stageTimestamp": "2027-01-01T10:00:00.000000Z",
}
SETTINGS = {"setting:concurrent-service-syncs", "setting:HostnameOverride"}
ERRORS = {*SETTINGS, f"api:{API}", "pod:shop/bare"}


def find(severity, run):
    return set(re.findall(rf"{severity} \[(.*?)\]", run.output))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=3)
    found.add_workers(1)
    found.variables["masters_controller_manager_flags"] = {"concurrent-service-syncs": 2}
    found.variables["workers_kubelet_config"] = {"featureGates": {"HostnameOverride": False}}
    found.variables["addons_objects"] = [{"apiVersion": API, "kind": KIND, "metadata": {"name": "fast"}}]
    found.playbook("site").ok()
    found.host("m1").path("/upgrade_info.json").write_text(json.dumps(RISKS))
    log = found.host("m2").path("/var/log/kubernetes/kube-apiserver/audit.log")
    log.parent.mkdir(parents=True, exist_ok=True)
    log.write_text(json.dumps(EVENT, separators=(",", ":")))
    return found


def test_real_run_reports_all_and_changes_no_host(cluster):
    run = cluster.playbook("upgrade", UPGRADE)
    assert find("ERROR", run) == ERRORS, run.output
    assert find("WARNING", run) == {f"api:{API}", "release:shop/web", "client:{{ 6 * 7 }}"}, run.output
    assert (run.code, run.changed) == (2, [])


def test_accepted_errors_and_warnings_do_not_stop_the_preview(cluster):
    run = cluster.playbook("upgrade", "--check", UPGRADE, f"--extra-vars=upgrade_accept={','.join(ERRORS)}").ok()
    assert find("WARNING", run) == {"release:shop/web", "client:{{ 6 * 7 }}"}


def test_trial_is_checked_when_it_begins_and_completes_but_not_on_the_way_back(cluster):
    accept = f"--extra-vars=upgrade_accept={','.join(SETTINGS)},api:{API}"
    run = cluster.playbook("upgrade", f"--extra-vars=upgrade_trial={NEW}", accept).ok()
    assert "pod:shop/bare" in find("WARNING", run)
    assert "accepted: 4" in run.output
    run = cluster.playbook("upgrade", UPGRADE, "--extra-vars=upgrade_trial=complete")
    assert (run.code, find("ERROR", run)) == (2, ERRORS), run.output
    assert not find("WARNING", cluster.playbook("upgrade", "--extra-vars=upgrade_trial=rollback").ok())
