"""The manual answers which ciphers a port accepts, who fills etcd, and how a colleague gets access."""

from __future__ import annotations

import pytest

from tests.cluster.objects import CONFIG_MAPS
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")


def test_kubelet_refuses_weak_ciphers(reader, addresses):
    reader = reader.replacing({"192.0.2.21": addresses["w1"]})
    assert "handshake failure" in reader.follow("weak-ciphers", fails=True).output
    strong = reader.replacing({"ALL:!AESGCM:!CHACHA20": "ALL"}).follow("weak-ciphers")
    assert "Cipher is ECDHE-" in strong.output


def test_largest_resource_and_its_writer_are_named(reader, api, hosts, addresses):
    master = api.at_server(f"https://{addresses['m1']}:6443")
    names = [f"filler-{number}" for number in range(100)]
    for name in names:
        body = {"metadata": {"name": name}, "data": {"text": "x" * 50_000}}
        assert master.request(CONFIG_MAPS, method="POST", body=body).status == 201
    try:
        wait_until(
            "the next estimate of the API server",
            lambda: 'resource="configmaps"' in reader.follow("largest-resources").output.splitlines()[-1],
            within=180,
        )
        busiest = reader.follow_on(hosts["m1"], "busiest-writers").splitlines()[-1]
        review = master.request("/apis/authentication.k8s.io/v1/selfsubjectreviews", method="POST", body={})
        assert review.data["status"]["userInfo"]["username"] in busiest
    finally:
        for name in names:
            master.request(f"{CONFIG_MAPS}/{name}", method="DELETE")


def test_viewer_reads_all_namespaces_and_no_secret(editing_reader):
    editing_reader.follow("production-access")
    kubectl = "kubectl --kubeconfig=inventory/ben.kubeconfig get --all-namespaces"
    assert "coredns" in editing_reader.type(f"{kubectl} pods").output
    assert "Forbidden" in editing_reader.type(f"{kubectl} secrets", fails=True).output
