"""CoreDNS moves to another port and back, while a node sends it queries."""

from __future__ import annotations

import json

import pytest

from tests.cluster.applications import DNS_DEPLOYMENT
from tests.cluster.dns import dns_ports, queries
from tests.cluster.playbook import assert_ok, kill_playbook_when, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

CONFIG_MAP = "/api/v1/namespaces/kube-system/configmaps/coredns"


def assert_restricted(kubectl, spec):
    """The strictest level of Pod Security admits the pod."""
    labels = {"pod-security.kubernetes.io/enforce": "restricted"}
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"generateName": "restricted-", "labels": labels}}
    name = kubectl(
        "create", "--validate=false", "--filename=-", "--output=jsonpath={.metadata.name}", stdin=json.dumps(namespace)
    )
    try:
        kubectl("create", "serviceaccount", f"--namespace={name}", "coredns")
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "coredns", "namespace": name}, "spec": spec}
        kubectl("create", "--validate=false", "--dry-run=server", "--filename=-", stdin=json.dumps(pod))
    finally:
        kubectl("delete", "namespace", name, "--wait=false")


def test_no_query_fails_while_the_port_changes(api, kubectl, addresses, inventory, report):
    built = json.loads((inventory / "pki/scale.json").read_text()).get("dns_port", 1053)
    [other] = {53, 1053} - {built}
    assert dns_ports(api) == {built}
    assert_restricted(kubectl, api.get(DNS_DEPLOYMENT)["spec"]["template"]["spec"])
    generation, corefile = api.get(DNS_DEPLOYMENT)["metadata"]["generation"], api.get(CONFIG_MAP)["data"]
    with queries(api, address=addresses["w1"]) as result:
        try:
            # The Deployment finishes the move without the run.
            kill_playbook_when(
                "site",
                f"--extra-vars=addons_coredns_port={other}",
                "--limit=masters",
                inventory=inventory,
                condition=lambda: api.get(DNS_DEPLOYMENT)["metadata"]["generation"] > generation,
            )
            wait_until(f"only pods on port {other}", lambda: dns_ports(api) == {other}, within=120)
            assert_restricted(kubectl, api.get(DNS_DEPLOYMENT)["spec"]["template"]["spec"])
            assert api.get(CONFIG_MAP)["data"] == corefile, "the former pods would have reloaded it"
        finally:
            assert_ok(run_playbook("site", "--limit=masters", inventory=inventory))
            wait_until(f"only pods on port {built}", lambda: dns_ports(api) == {built}, within=120)
            kubectl("delete", "configmap", "--namespace=kube-system", "--ignore-not-found", f"coredns-{other}")
    counts = {kind: stream["queries"] for kind, stream in result.items()}
    report(f"DNS queries while the port changed: {counts}")
    assert {kind: one["failures"] for kind, one in result.items()} == {"udp": [], "tcp": [], "open_socket": []}
    assert min(one["queries"] for one in result.values()) > 50
