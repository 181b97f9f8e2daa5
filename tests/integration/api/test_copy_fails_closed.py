"""What could act outside of a copy is off until it is named: in the snapshot, and in the API server of the copy."""

from __future__ import annotations

import base64
import json

import pytest

from .test_copy import (
    ALLOWED,
    JOB,
    POD,
    POOL_TOKEN,
    SHOP,
    VOLUME,
    build,
    definition,
    prepare_copy,
    save_snapshot,
    webhook,
    workload,
)
from .test_restore import entry_of, make_pki, secret, start

pytestmark = pytest.mark.long

RBAC = "rbac.authorization.k8s.io"
URL = "https://127.0.0.1:1/record"
CLAIM = {**VOLUME, "resources": {"requests": {"storage": "1Gi"}}}
FINALIZED = {"finalizers": ["example.com/delete-the-real-one"]}
KEEPS = [
    "daemonsets/shop/named",
    "storageclasses/named*",
    "validatingwebhookconfigurations/named",
    "cilium.io/bgppeers/shop/named",
    "services/shop/named",
    "persistentvolumes/disk",
]


def container(**fields):
    return [{**POD["containers"][0], **fields}]


RISKY_PODS = {
    "network": {"hostNetwork": True},
    "processes": {"hostPID": True},
    "memory": {"hostIPC": True},
    "nfs": {"volumes": [{"name": "a", "nfs": {"server": "192.0.2.1", "path": "/export"}}]},
    "csi": {"volumes": [{"name": "a", "csi": {"driver": "example.com"}}]},
    "socket": {"volumes": [{"name": "a", "hostPath": {"path": "/run/containerd"}}]},
    "privileged": {"initContainers": container(name="b", securityContext={"privileged": True})},
    "capability": {"containers": container(securityContext={"capabilities": {"add": ["SYS_ADMIN"]}})},
    "probe": {"containers": container(startupProbe={"tcpSocket": {"host": "192.0.2.1", "port": 5432}})},
    "hook": {"containers": container(lifecycle={"preStop": {"httpGet": {"host": "192.0.2.1", "port": 80}}})},
}
ORDINARY_POD = {
    "volumes": [
        {"name": "a", "configMap": {"name": "a"}},
        {"name": "b", "emptyDir": {}},
        {"name": "c", "secret": {"secretName": "a"}},
        {"name": "d", "persistentVolumeClaim": {"claimName": "a"}},
        {"name": "e", "downwardAPI": {}},
        {"name": "f", "projected": {}},
        {"name": "g", "ephemeral": {"volumeClaimTemplate": {"spec": CLAIM}}},
        {"name": "h", "image": {"reference": "a"}},
    ],
    "containers": container(
        securityContext={"privileged": False, "capabilities": {"add": ["NET_ADMIN"]}},
        readinessProbe={"httpGet": {"port": 80}},
    ),
}


def outside_webhook(name, **client):
    configuration = webhook("Validating")
    configuration["metadata"]["name"] = name
    configuration["webhooks"][0] |= {"clientConfig": client, "failurePolicy": "Ignore"}
    configuration["webhooks"][0]["rules"][0]["resources"] = ["unused"]
    return configuration


def storage_class(name, provisioner="nfs.csi.k8s.io"):
    return build("storage.k8s.io/v1", "StorageClass", name, namespace="", provisioner=provisioner)


def grant(account, group):
    rules = [{"apiGroups": [group], "resources": ["*"], "verbs": ["*"]}]
    namespace, name = account.split("/")
    subjects = [{"kind": "ServiceAccount", "name": name, "namespace": namespace}]
    reference = {"apiGroup": RBAC, "kind": "ClusterRole", "name": name}
    return [
        build("v1", "ServiceAccount", name, namespace=namespace),
        build(f"{RBAC}/v1", "ClusterRole", name, namespace="", rules=rules),
        build(f"{RBAC}/v1", "ClusterRoleBinding", name, namespace="", subjects=subjects, roleRef=reference),
    ]


def service(name, *, about=None, **spec):
    return build("v1", "Service", name, about=about, spec={"ports": [{"port": 443}], **spec})


def build_workloads():
    schedule = {
        "schedule": "0 0 1 1 *",
        "jobTemplate": {"spec": JOB | {"template": {"spec": {**JOB["template"]["spec"], "hostPID": True}}}},
    }
    return [
        *(workload("Deployment", name, **fields) for name, fields in RISKY_PODS.items()),
        workload("StatefulSet", "ordinary", **ORDINARY_POD),
        workload("StatefulSet", "stateful", hostNetwork=True),
        workload("DaemonSet", "named", hostNetwork=True),
        workload(
            "DaemonSet",
            "metrics-server",
            namespace="kube-system",
            hostNetwork=True,
            serviceAccountName="metrics-server",
        ),
        workload("DaemonSet", "coredns-cache", namespace="kube-system"),
        build("batch/v1", "CronJob", "nightly", spec=schedule),
        build("v1", "Pod", "bare", spec={**POD, **RISKY_PODS["nfs"]}),
        *grant("shop/operator", "example.com"),
        workload("Deployment", "operator", serviceAccountName="operator"),
        *grant("kube-system/cilium", "cilium.io"),
        workload("DaemonSet", "cilium", namespace="kube-system", hostNetwork=True, serviceAccountName="cilium"),
    ]


def fill_original(cluster):
    converted = definition("example.com", "Converted")
    hook = {"conversionReviewVersions": ["v1"], "clientConfig": {"url": URL}}
    converted["spec"]["conversion"] = {"strategy": "Webhook", "webhook": hook}
    policies = definition("cilium.io", "CiliumNetworkPolicie")
    outside = {"namespace": "shop", "name": "outside"}
    api = {"group": "a.example.com", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1}
    address = {"annotations": {"kube-vip.io/loadBalancerIPs": "192.0.2.80", "prometheus.io/scrape": "true"}}
    source = {"apiGroup": "snapshot.storage.k8s.io", "kind": "VolumeSnapshot", "name": "monday"}
    user_data = base64.b64encode(json.dumps({"cloudInit": "token: abcdef.0123456789abcdef"}).encode()).decode()
    volume = {**VOLUME, "capacity": {"storage": "1Gi"}, "nfs": {"server": "192.0.2.1", "path": "/a"}}
    cluster.create(
        build("v1", "Namespace", "shop", namespace=""),
        build("v1", "ServiceAccount", "default"),
        *build_workloads(),
        definition("example.com", "Database"),
        definition("cilium.io", "BGPPeer"),
        definition("metallb.io", "IPAddressPool"),
        policies,
        converted,
        storage_class("by-name"),
        storage_class("named-disks"),
        storage_class("local", "rancher.io/local-path"),
        build("v1", "PersistentVolume", "disk", namespace="", spec=volume),
        build("v1", "PersistentVolumeClaim", "restored", spec={**CLAIM, "dataSource": source}),
        build("v1", "PersistentVolumeClaim", "selected", spec={**CLAIM, "selector": {"matchLabels": {"a": "b"}}}),
        service("front", about={**address, **FINALIZED}, type="LoadBalancer"),
        service("named", about=address, type="LoadBalancer"),
        service("outside"),
        build("v1", "ConfigMap", "quorate-addon-shop", namespace="kube-system"),
        outside_webhook("by-url", url=URL),
        outside_webhook("by-service", service=outside),
        outside_webhook("named", url=URL),
        secret("bootstrap-token-abcdef", type="bootstrap.kubernetes.io/token", stringData=POOL_TOKEN),
        secret("autoscaler-config", stringData={"data": user_data}),
    )
    cluster.kubectl("wait", "--for=condition=Established", "customresourcedefinitions", "--all")
    cluster.create(
        build("example.com/v1", "Database", "orders", about=FINALIZED),
        build("example.com/v1", "Database", "ending", about=FINALIZED),
        build("cilium.io/v1", "BGPPeer", "router"),
        build("cilium.io/v1", "BGPPeer", "named"),
        build("cilium.io/v1", "CiliumNetworkPolicie", "rules"),
    )
    cluster.kubectl("delete", "--namespace=shop", "--wait=false", "database/ending")
    cluster.create(
        build(
            "apiregistration.k8s.io/v1",
            "APIService",
            "v1.a.example.com",
            namespace="",
            spec={**api, "service": outside},
        )
    )
    entry_of(cluster, "configmaps/kube-root-ca.crt", "ca.crt")


@pytest.fixture(scope="module")
def copy(tmp_path_factory):
    """The running copy, and the paragraphs of its preview."""
    directory = tmp_path_factory.mktemp("copy")
    authority, old = make_pki(directory / "original")
    with start(directory / "original", authority, old) as cluster:
        fill_original(cluster)
        save_snapshot(directory, cluster)
    folder, authority, new = prepare_copy(directory, old, copy_starts=["kube-system/cilium"], copy_keeps=KEEPS)
    with start(folder, authority, new) as cluster:
        yield cluster, json.loads((folder / "notes.json").read_text())


def find_note(notes, name):
    [note] = [note for note in notes if note.startswith(("LEFT OUT", "OFF")) and name in note]
    return note


def is_accepted(cluster, manifest, *options):
    try:
        cluster.kubectl("create", "--dry-run=server", "--filename=-", *options, stdin=json.dumps(manifest))
    except AssertionError as error:
        if "give it the label quorate.io/allowed-in-copy=staging" not in str(error):
            raise
        return False
    return True


@pytest.mark.parametrize(
    "name",
    [
        "storageclasses/by-name",
        "persistentvolumes/disk",
        "validatingwebhookconfigurations/by-url",
        "validatingwebhookconfigurations/by-service",
        "apiservices/v1.a.example.com",
        "secrets/kube-system/autoscaler-config",
        "example.com/databases/shop/ending",
        "cilium.io/bgppeers/shop/router",
        "pods/shop/bare",
        "configmaps/kube-system/quorate-addon-shop",
        "daemonsets/kube-system/metrics-server",
        "daemonsets/kube-system/coredns-cache",
    ],
)
def test_object_is_left_out_and_named(copy, name):
    cluster, notes = copy
    resource, *namespace, own_name = name.split("/")[-3:]
    options = [f"--namespace={one}" for one in namespace]
    assert cluster.kubectl("get", resource, own_name, "--ignore-not-found", *options) == ""
    assert find_note(notes, name).startswith("LEFT OUT")


def test_harmless_and_named_objects_are_kept(copy):
    cluster, notes = copy
    classes = {one["metadata"]["name"]: one["reclaimPolicy"] for one in cluster.get("storageclasses")["items"]}
    assert classes == {"local": "Delete", "named-disks": "Retain"}
    cluster.kubectl("get", "--namespace=shop", "bgppeer/named", "ciliumnetworkpolicie/rules")
    cluster.kubectl("annotate", "validatingwebhookconfiguration/named", "a=b")
    assert "192.0.2.80" in json.dumps(cluster.api.get(f"{SHOP}/services/named"))
    [unused] = [note for note in notes if "NO EFFECT" in note]
    assert unused.endswith(": persistentvolumes/disk.")


def test_changed_objects_point_nowhere_and_are_named(copy):
    cluster, notes = copy
    front = cluster.api.get(f"{SHOP}/services/front")["metadata"]
    assert (front["annotations"], front.get("finalizers")) == ({"prometheus.io/scrape": "true"}, None)
    for claim in cluster.api.get(f"{SHOP}/persistentvolumeclaims")["items"]:
        assert claim["spec"].keys().isdisjoint({"dataSource", "dataSourceRef", "selector"})
    assert cluster.get("customresourcedefinition/converteds.example.com")["spec"]["conversion"] == {"strategy": "None"}
    changed = " ".join(note for note in notes if note.startswith("CHANGED"))
    names = ("services/shop/front", "shop/restored", "shop/selected", "converteds.example.com", "databases/shop/orders")
    assert [name for name in names if name not in changed] == []


def test_operator_is_listed_and_gets_no_deletion_to_finish(copy):
    cluster, notes = copy
    assert "- deployments/shop/operator: example.com/databases (shop/orders)" in notes
    cluster.kubectl("delete", "--namespace=shop", "--wait=false", "database/orders")
    assert cluster.get("--namespace=shop", "database/orders") is None


@pytest.mark.parametrize("name", RISKY_PODS)
def test_preview_and_api_server_agree_on_a_risky_pod(copy, name):
    cluster, notes = copy
    assert find_note(notes, f"deployments/shop/{name} (").startswith("OFF")
    spec = {**POD, **RISKY_PODS[name]}
    assert not is_accepted(cluster, build("v1", "Pod", f"{name}-abc", spec=spec))
    assert is_accepted(cluster, build("v1", "Pod", "named-abc", spec=spec))


def test_ordinary_pod_needs_no_name(copy):
    cluster, notes = copy
    off = find_note(notes, "statefulsets/shop/stateful (hostNetwork)")
    assert ("cronjobs/shop/nightly (hostPID)" in off, "ordinary" in off, "named" in off) == (True, False, False)
    assert is_accepted(cluster, build("v1", "Pod", "ordinary-0", spec=ORDINARY_POD))


def test_label_of_a_namespace_allows_its_pods(copy):
    cluster, _notes = copy
    cluster.create(
        build("v1", "Namespace", "agents", namespace="", about=ALLOWED),
        build("v1", "ServiceAccount", "default", namespace="agents"),
    )
    assert is_accepted(cluster, build("v1", "Pod", "a", namespace="agents", spec={**POD, "hostNetwork": True}))


def build_volume(name, uid):
    claim = {"namespace": "shop", "name": "data", "uid": uid}
    spec = {**VOLUME, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/a"}, "claimRef": claim}
    return build("v1", "PersistentVolume", name, namespace="", spec=spec)


@pytest.mark.parametrize(
    "manifest",
    [
        build("v1", "Pod", "a", spec={**POD, "hostNetwork": True}),
        {**storage_class("by-name"), "reclaimPolicy": "Retain"},
        outside_webhook("by-url", url=URL),
        build_volume("pvc-1234", ""),
        build("metallb.io/v1", "IPAddressPool", "pool"),
    ],
    ids=lambda manifest: manifest["kind"],
)
def test_what_a_workload_creates_again_needs_the_label(copy, manifest):
    cluster, _notes = copy
    user = ("--as=system:serviceaccount:shop:gitops", "--as-group=system:masters")
    assert not is_accepted(cluster, manifest, *user)
    assert is_accepted(cluster, {**manifest, "metadata": {**manifest["metadata"], **ALLOWED}}, *user)


def test_no_name_lets_the_copy_delete_a_volume_that_could_be_the_originals(copy):
    cluster, _notes = copy
    volume = build_volume("static", "")
    volume["spec"]["persistentVolumeReclaimPolicy"] = "Delete"
    for manifest in (storage_class("by-name"), volume):
        assert not is_accepted(cluster, {**manifest, "metadata": {**manifest["metadata"], **ALLOWED}})


def test_administrator_gets_no_other_addresses_without_the_label(copy):
    cluster, _notes = copy
    assert not is_accepted(cluster, build("metallb.io/v1", "IPAddressPool", "of-production"))
    assert is_accepted(cluster, build("metallb.io/v1", "IPAddressPool", "quorate"))


def test_built_in_addons_need_no_label(copy):
    cluster, _notes = copy
    own = (storage_class("a", "rancher.io/local-path"), build_volume("pvc-1234", "1234"), webhook("Mutating"))
    assert all(is_accepted(cluster, one) for one in own)
    for account, is_own in (("local-path-helper", True), ("other", False)):
        spec = {**POD, **RISKY_PODS["socket"], "serviceAccountName": account}
        assert (
            is_accepted(cluster, build("v1", "Pod", "local-path-create-a", namespace="kube-system", spec=spec))
            == is_own
        )
