"""A worker with a local volume is removed only on request, and keeps the data. A finalizer of its Node is named."""

from __future__ import annotations

import json
import re
import shlex

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.workload import is_ready

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SIZE = {"storage": "1Mi"}
ON_W2 = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["w2"]}]}
VOLUME = {
    "capacity": SIZE,
    "local": {"path": "/srv/orders"},
    "nodeAffinity": {"required": {"nodeSelectorTerms": [ON_W2]}},
}
CLAIM = {"resources": {"requests": SIZE}, "volumeName": "orders"}


@pytest.fixture
def volume(kubectl, hosts):
    run_command(hosts["w2"], "mkdir /srv/orders && echo paid >/srv/orders/1")
    for kind, spec in (("PersistentVolume", VOLUME), ("PersistentVolumeClaim", CLAIM)):
        manifest = {"apiVersion": "v1", "kind": kind, "metadata": {"name": "orders"}}
        manifest["spec"] = {"accessModes": ["ReadWriteOnce"], **spec}
        kubectl("create", "--filename=-", stdin=json.dumps(manifest))
    kubectl("wait", "--for=jsonpath={.status.phase}=Bound", "pvc/orders")
    yield
    kubectl("delete", "pvc/orders", "pv/orders")
    run_command(hosts["w2"], "rm -r /srv/orders")


@pytest.mark.usefixtures("volume")
def test_worker_leaves_without_its_volume_and_finds_it_again(reader, api, hosts, kubectl):
    assert "default/orders" in reader.follow("remove-worker", fails=True).flat_output

    kubectl("patch", "node", "w2", "--type=merge", '--patch={"metadata": {"finalizers": ["example.com/agent"]}}')
    held = reader.follow("abandon-volumes", fails=True)
    assert held.code == 2
    assert "nothing has removed the finalizers example.com/agent" in held.flat_output, held.last_lines
    command = held.flat_output.replace('\\"', '"').partition("remove them: kubectl ")[2].partition("}'")[0] + "}'"
    kubectl(*shlex.split(command))
    reader.follow("abandon-volumes")
    assert api.request("/api/v1/nodes/w2").status == 404

    preview = reader.replacing({"--limit w3": "--limit w2 --check --diff -v", "node w3": "nodes"}).follow("add-worker")
    assert "+kind: KubeletConfiguration" in preview.output, preview.last_lines
    assert re.search(r"^\+.*topology.kubernetes.io/zone", preview.output, re.M), preview.last_lines
    reader.replacing({"w3": "w2"}).follow("add-worker")
    assert is_ready(api.get("/api/v1/nodes/w2"))
    assert run_command(hosts["w2"], "cat /srv/orders/1") == "paid\n"
