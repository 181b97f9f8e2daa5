"""The objects of the add-ons for volumes, addresses and ingress, in clusters of each shape."""

from __future__ import annotations

import json
import os
import subprocess

import pytest
import yaml

from tests.unit.plugins.plugin_utils._settings._network.test_network_checks import DUAL
from tests.unit.plugins.plugin_utils._settings.test_topology import fact
from tests.unit.roles.test_addons import objects, pod_of

ADDRESSES = {"addons_load_balancer_addresses": ["192.0.2.240-192.0.2.249"]}
MASTERS = ["m1", "m2", "m3"]
SHAPES = {
    "usual": {"groups": {"masters": MASTERS, "workers": ["w1", "w2", "w3"]}},
    "one node": {"groups": {"masters": ["m1"], "workers": ["m1"]}},
    "a tainted worker": {
        "groups": {"masters": MASTERS, "workers": ["w1", "w2"]},
        "hosts": {"w2": {"node_taints": ["gpu:NoSchedule"]}},
    },
    "only pools": {
        "groups": {"masters": MASTERS},
        "cluster_pools": {"web": {"network": "198.51.100.0/24", "maximum": 2}},
    },
    "dual stack": DUAL,
    "cloud": {"cluster_cloud_provider": "external"},
}
TEMPLATES = ("local-path", "metallb", "traefik")


def rendered(name, shape="usual", **settings):
    return objects(f"{name}.yml.j2", cluster_topology=fact(**SHAPES[shape]), **settings)


@pytest.mark.parametrize("name", TEMPLATES)
def test_pods_are_hardened_and_restart_with_a_new_ca(name):
    things = rendered(name, **ADDRESSES)
    for workload in [*things["Deployment"], *things.get("DaemonSet", [])]:
        pod, is_speaker = workload["spec"]["template"], workload["metadata"]["name"] == "metallb-speaker"
        [container] = pod["spec"]["containers"]
        assert pod["metadata"]["annotations"]["quorate.io/ca-bundle"] == "0123"
        assert pod["spec"]["securityContext"].get("runAsNonRoot", False) != is_speaker
        assert container["securityContext"] == {
            "allowPrivilegeEscalation": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"], **({"add": ["NET_RAW"]} if is_speaker else {})},
        }


@pytest.mark.parametrize(
    ("shape", "replicas", "on_masters"),
    [("usual", 2, False), ("one node", 1, False), ("a tainted worker", 1, False), ("only pools", 2, True)],
)
def test_each_pod_of_traefik_has_a_node(shape, replicas, on_masters):
    """A pod that stays Pending would use up the PodDisruptionBudget, and block each drain."""
    things = rendered("traefik", shape, **ADDRESSES)
    assert (things["Deployment"][0]["spec"]["replicas"], "tolerations" in pod_of(things)[0]) == (replicas, on_masters)


@pytest.mark.parametrize(
    ("shape", "settings", "host_ports"),
    [
        ("usual", {}, True),
        ("usual", ADDRESSES, False),
        ("cloud", {}, False),
        ("cloud", {"addons_ingress_host_ports": "yes"}, True),
    ],
)
def test_traefik_takes_host_ports_only_without_a_load_balancer(shape, settings, host_ports):
    things = rendered("traefik", shape, **settings)
    [workload], [service] = things["DaemonSet" if host_ports else "Deployment"], things["Service"]
    ports = [port.get("hostPort") for port in workload["spec"]["template"]["spec"]["containers"][0]["ports"]]
    assert (ports, service["spec"].get("externalTrafficPolicy")) == (
        ([80, 443], None) if host_ports else ([None, None], "Local")
    )


def test_flags_and_annotations_become_text():
    flags = {"accesslog": True, "log.level": None, "a.trustedips": ["192.0.2.1", "192.0.2.2"], "b": 'X: "y"'}
    things = rendered(
        "traefik", **ADDRESSES, addons_ingress_flags=flags, addons_ingress_service_annotations={"a": True, "b": "no"}
    )
    arguments = pod_of(things)[1]["args"]
    assert arguments[:3] == ["--a.trustedips=192.0.2.1,192.0.2.2", "--accesslog=true", '--b=X: "y"']
    assert [one for one in arguments if "log.level" in one] == []
    assert things["Service"][0]["metadata"]["annotations"] == {"a": "true", "b": "no"}


def test_single_address_becomes_a_range():
    [pool] = rendered("metallb", addons_load_balancer_addresses=["192.0.2.7", "2001:db8::/120"])["IPAddressPool"]
    assert pool["spec"]["addresses"] == ["192.0.2.7-192.0.2.7", "2001:db8::/120"]


def test_neither_scheduler_nor_provisioner_puts_volumes_on_pools():
    things = rendered("local-path", "only pools")
    [[term]] = [one["matchLabelExpressions"] for one in things["StorageClass"][0]["allowedTopologies"]]
    paths = json.loads(things["ConfigMap"][0]["data"]["config.json"])["nodePathMap"]
    assert term["values"] == [one["node"] for one in paths] == MASTERS


@pytest.mark.parametrize("setting", ["addons_storage_directory", "addons_storage_helper_image"])
def test_provisioner_restarts_with_its_settings(setting):
    changed = rendered("local-path", **{setting: "/other"})
    assert "/other" in yaml.safe_dump(changed["ConfigMap"])
    assert changed["Deployment"] != rendered("local-path")["Deployment"]


@pytest.mark.parametrize(("neighbour", "mode"), [("lost+found", 0o700), ("pvc-1", 0o700), ("www", 0o755)])
def test_only_a_directory_of_volumes_is_closed(tmp_path, neighbour, mode):
    (tmp_path / neighbour).mkdir()
    tmp_path.chmod(0o755)
    script = rendered("local-path")["ConfigMap"][0]["data"]["setup"]
    subprocess.run(["sh", "-c", script], env={**os.environ, "VOL_DIR": str(tmp_path / "pvc-2")}, check=True)
    assert [path.stat().st_mode & 0o777 for path in (tmp_path, tmp_path / "pvc-2")] == [mode, 0o777]
