"""The module etcd_encryption_info with real etcd."""

from __future__ import annotations

from .harness import Cluster


def test_values_of_all_pages_and_ranges_are_counted(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    for number in range(22):
        cluster.etcdctl("put", f"/registry/secrets/shop/{number}", f"k8s:enc:secretbox:v1:key-{number % 2}:data")
    for name in ("/registry/configmaps/shop/a", "/registry/pods/shop/a", "/registry/storageclasses/a", "/values/other"):
        cluster.etcdctl("put", name, "plain")
    result = cluster.module("etcd_encryption_info")
    assert (result["keys"], result["unencrypted"], result["paths"]) == ({"key-0": 11, "key-1": 11}, 3, ["secrets"])
