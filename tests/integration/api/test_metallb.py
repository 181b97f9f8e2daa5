"""MetalLB without its webhook, and on the masters of kubeadm, with a real API server."""

from __future__ import annotations

import time

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _addons, _reader, _webhooks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _metallb, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._addon_table import BUILT_IN
from lab import definitions
from tests.unit.roles.test_application_addons import ADDRESSES, rendered

from . import harness

OLD_PEER = "/apis/metallb.io/v1beta1/namespaces/default/bgppeers/router"
NEW_PEER = OLD_PEER.replace("v1beta1", "v1beta2")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with harness.start_cluster(tmp_path_factory.mktemp("metallb")) as running:
        yield running


def build_definition():
    """BGPPeer in short, with the webhook of a release."""
    versions = []
    for name, fields in {"v1beta1": ["peerAddress"], "v1beta2": ["peerAddress", "vrf"]}.items():
        spec = {"type": "object", "properties": {field: {"type": "string"} for field in fields}}
        schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}
        versions.append({"name": name, "served": True, "storage": name == "v1beta2", "schema": schema})
    names = {"kind": "BGPPeer", "plural": "bgppeers"}
    generated = {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "bgppeers.metallb.io"},
        "spec": {"group": "metallb.io", "scope": "Namespaced", "names": names, "versions": versions},
    }
    return yaml.safe_load(definitions.as_released(yaml.safe_dump(generated), version="0.16.1"))


def run_probe(cluster, probe):
    reader = _reader.ApiReader({"m1": cluster.server}, context=_client.build_module_context(cluster.access()))
    return list(probe(_reader.ProbeContext(reader, time.time(), "", cluster.api.get("/api/v1/nodes")["items"])))


@pytest.mark.long
def test_running_cluster_loses_the_webhook_and_no_field(cluster):
    definition = build_definition()
    peer = {
        "apiVersion": "metallb.io/v1beta2",
        "kind": "BGPPeer",
        "metadata": {"name": "router"},
        "spec": {"vrf": "red"},
    }
    assert cluster.run_module("manifests", objects=[definition, peer])["changed"]
    assert [symptom.is_serious for symptom in run_probe(cluster, _webhooks.probe_webhooks)] == [True]

    _metallb.drop_conversion_webhook([definition], [])
    for changes in (True, False):
        result = cluster.run_module("manifests", objects=[definition], shared=["bgppeers.metallb.io"])
        assert not result.get("failed"), result
        assert result["changed"] is changes
    assert run_probe(cluster, _webhooks.probe_webhooks) == []

    harness.wait_for(lambda: cluster.api.request(OLD_PEER).status == 200, description="the deprecated version")
    cluster.patch(OLD_PEER, {"spec": {"peerAddress": "192.0.2.1"}})
    assert cluster.api.get(NEW_PEER)["spec"] == {"peerAddress": "192.0.2.1", "vrf": "red"}


def test_template_with_the_service_keeps_the_webhook():
    definition = build_definition()
    _metallb.drop_conversion_webhook(
        [definition], [{"kind": "Service", "metadata": {"name": "metallb-webhook-service"}}]
    )
    assert definition == build_definition()


@pytest.mark.long
def test_status_finds_that_all_nodes_are_excluded(cluster):
    objects = rendered("metallb", **ADDRESSES)
    cluster.create(*objects["Namespace"], *objects["DaemonSet"])
    record = _plan.build_record(
        BUILT_IN["load-balancer"], map(_manifests_plan.identify, objects["DaemonSet"]), origin=""
    )
    cluster.run_module("addon_records", records={"load-balancer": _model.serialize_record(record)})

    def list_reported_nodes():
        return [symptom.name for symptom in run_probe(cluster, _addons.probe_addons) if symptom.kind == "node"]

    cluster.create_node("m1")
    cluster.kubectl("label", "node", "m1", "node.kubernetes.io/exclude-from-external-load-balancers=")
    assert list_reported_nodes() == ["m1"]
    cluster.create_node("w1")
    assert list_reported_nodes() == []
