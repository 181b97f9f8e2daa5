"""A snapshot of a real cluster becomes a copy. Its API server, controllers and scheduler show what the copy does."""

from __future__ import annotations

import base64
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _tokens
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _encryption
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive, _owner

from . import harness
from .test_restore import entry_of, etcd, make_pki, prepare, secret, start, stored

SHOP = "/api/v1/namespaces/shop"
POD = {"containers": [{"name": "a", "image": "a"}]}
VOLUME = {"accessModes": ["ReadWriteOnce"], "storageClassName": "disks"}
CRONJOB_CONTROLLER = "system:serviceaccount:kube-system:cronjob-controller"
JOB = {"template": {"spec": {**POD, "restartPolicy": "Never"}}}
ALLOWED = {"labels": {"quorate.io/allowed-in-copy": "staging"}}
POOL_TOKEN = {"token-id": "abcdef", "token-secret": "0123456789abcdef"}


def build(api_version, kind, name, *, namespace="shop", about=None, **fields):
    metadata = {"name": name, **({"namespace": namespace} if namespace else {}), **(about or {})}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def workload(kind, name, *, namespace="shop", **pod):
    template = {"metadata": {"labels": {"app": name}}, "spec": {**POD, **pod}}
    spec = {"selector": {"matchLabels": {"app": name}}, "template": template}
    return build("apps/v1", kind, name, namespace=namespace, spec=spec)


def definition(group, kind):
    plural = f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    versions = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
    spec = {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": versions}
    return build("apiextensions.k8s.io/v1", "CustomResourceDefinition", f"{plural}.{group}", namespace="", spec=spec)


def location(bucket, **spec):
    return build("velero.io/v1", "BackupStorageLocation", bucket, spec={"objectStorage": {"bucket": bucket}, **spec})


def webhook(kind):
    """It refuses all LimitRanges and PriorityClasses, because its Service does not exist."""
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE"]}
    hook = {
        "name": "gate.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {"service": {"namespace": "shop", "name": "gate"}},
        "rules": [{**rule, "resources": ["limitranges", "priorityclasses"]}],
    }
    return build(
        "admissionregistration.k8s.io/v1", f"{kind}WebhookConfiguration", "gate", namespace="", webhooks=[hook]
    )


def add_node(cluster, name):
    cluster.create_node(name)
    room = {"pods": "100", "cpu": "4", "memory": "4Gi"}
    cluster.patch(f"/api/v1/nodes/{name}/status", {"status": {"capacity": room, "allocatable": room}})


def list_bound_pods(cluster):
    """Return the node of each pod that has one, by its application."""
    pods = [pod for pod in cluster.api.get("/api/v1/pods")["items"] if pod["spec"].get("nodeName")]
    return {pod["metadata"]["name"].partition("-")[0]: pod["spec"]["nodeName"] for pod in pods}


def read_uids(cluster):
    """Return the UIDs after which volumes, load balancers and the cluster are named elsewhere."""
    paths = (f"{SHOP}/persistentvolumeclaims/data", f"{SHOP}/services/front", "/api/v1/namespaces/kube-system")
    return {cluster.api.get(path)["metadata"]["uid"] for path in paths}


def fill_original(cluster, store):
    add_node(cluster, "old")
    account = {"annotations": {"kubernetes.io/service-account.name": "robot"}}
    ports = [{"port": 80}]
    cluster.create(
        build("v1", "Namespace", "shop", namespace=""),
        definition("velero.io", "BackupStorageLocation"),
        definition("metallb.io", "IPAddressPool"),
        workload("Deployment", "web"),
        workload("Deployment", "pinned", nodeName="new"),
        workload("Deployment", "coredns", namespace="kube-system"),
        workload("DaemonSet", "agent", namespace="kube-system", tolerations=[{"operator": "Exists"}]),
        workload("DaemonSet", "network", namespace="kube-system"),
        workload("StatefulSet", "database"),
        build("batch/v1", "Job", "mail", spec=JOB),
        build("v1", "Pod", "bare", spec={**POD, "nodeName": "old"}),
        build("v1", "Pod", "done", spec={**POD, "nodeName": "old"}),
        build(
            "v1",
            "PersistentVolume",
            "disk",
            namespace="",
            spec={**VOLUME, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"}},
        ),
        build("v1", "PersistentVolumeClaim", "data", spec={**VOLUME, "resources": {"requests": {"storage": "1Gi"}}}),
        build(
            "v1",
            "Service",
            "front",
            about={"annotations": {"metallb.io/loadBalancerIPs": "192.0.2.240", "team": "shop"}},
            spec={
                "type": "LoadBalancer",
                "ports": ports,
                "loadBalancerIP": "192.0.2.240",
                "externalIPs": ["192.0.2.9"],
            },
        ),
        build(
            "v1",
            "Service",
            "cloud",
            about={"finalizers": ["service.kubernetes.io/load-balancer-cleanup"]},
            spec={"type": "LoadBalancer", "ports": ports},
        ),
        build("v1", "ServiceAccount", "robot", namespace="kube-system"),
        build("v1", "Secret", "robot", namespace="kube-system", about=account, type=_tokens.SECRET_TYPE),
        secret("password", stringData={"a": "kept"}),
        secret("trust", stringData={"ca.crt": store.read_trusted("kubernetes")}),
        secret("bootstrap-token-abcdef", type="bootstrap.kubernetes.io/token", stringData=POOL_TOKEN),
        secret("user-data", stringData={"a": "join abcdef.0123456789abcdef"}),
        secret("kubeconfig", stringData={"a": cluster.kubectl("config", "view", "--flatten")}),
    )
    token = base64.b64decode(entry_of(cluster, "secrets/robot", "token")).decode()
    cluster.kubectl("wait", "--for=condition=Established", "customresourcedefinitions", "--all")
    cluster.create(
        secret("copied-token", stringData={"a": token}),
        location("backups"),
        build("metallb.io/v1", "IPAddressPool", "pool", spec={"addresses": ["192.0.2.240-192.0.2.249"]}),
        webhook("Mutating"),
        webhook("Validating"),
    )
    cluster.patch(f"{SHOP}/services/front/status", {"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.240"}]}}})
    cluster.patch(f"{SHOP}/pods/done/status", {"status": {"phase": "Succeeded"}})
    cluster.set_pod_running("bare", "shop")
    etcd("etcdctl", f"--endpoints={cluster.etcd}", "put", "/coreos.com/network/subnets/10.244.1.0-24", "192.0.2.21")
    entry_of(cluster, "configmaps/kube-root-ca.crt", "ca.crt")
    with harness.run_scheduler(cluster):
        harness.wait_for(lambda: len(list_bound_pods(cluster)) == 9, description="the pods of the original")
    cluster.kubectl("wait", "--for=jsonpath={.status.phase}=Bound", "--namespace=shop", "pvc/data")


def prepare_copy(tmp_path, old, **options):
    """Return the directory, the CA and the keys of a copy, whose etcd has the snapshot of save_snapshot."""
    backups = tmp_path / "snapshots"
    archive = _archive.create_archive(_archive.read_directory(old.directory), "of the original")
    (backups / "20260101T000000Z.pki.vault").write_bytes(archive)
    owner = _owner.DirectoryOwner("production", "", {}, _owner.Footprint((), ""))
    (backups / _owner.FILE).write_bytes(_owner.render([owner]))

    folder = tmp_path / "copy"
    authority, new = make_pki(folder)
    prepared = prepare(folder, folder / "none", copy_of="../snapshots", copy_passphrase="of the original", **options)
    etcd("etcdutl", "snapshot", "restore", prepared, f"--data-dir={folder}/etcd")
    return folder, authority, new


def save_snapshot(tmp_path, cluster):
    (tmp_path / "snapshots").mkdir()
    etcd("etcdctl", f"--endpoints={cluster.etcd}", "snapshot", "save", tmp_path / "snapshots/20260101T000000Z.db")


@pytest.mark.long
def test_copy_has_nothing_of_the_original_and_holds_its_workloads_until_they_are_released(tmp_path):
    controllers = ("statefulset", "job", "persistentvolume-binder")
    authority, old = make_pki(tmp_path / "original")
    with start(tmp_path / "original", authority, old, *controllers) as cluster:
        fill_original(cluster, old)
        uids = read_uids(cluster)
        save_snapshot(tmp_path, cluster)
    folder, authority, new = prepare_copy(tmp_path, old, copy_starts=["kube-system/network"])
    with start(folder, authority, new, *controllers) as cluster:
        assert read_uids(cluster).isdisjoint(uids)
        check_separation(cluster, new)
        check_guards(cluster)
        with harness.run_scheduler(cluster):
            check_hold(cluster)


def check_separation(cluster, store):
    kinds = "nodes,persistentvolumes,ipaddresspools,backupstoragelocations"
    assert cluster.kubectl("get", kinds, "--all-namespaces", "--output=name") == ""
    values = stored(cluster)
    assert [path for path in values if not path.startswith("/registry/")] == []
    keys = set(filter(None, map(_encryption.parse_prefix, values.values())))
    assert keys == {("secretbox", store.read_encryption_keys()[0]["name"])}

    secrets = {one["metadata"]["name"]: one for one in cluster.api.get("/api/v1/secrets")["items"]}
    assert sorted(secrets) == ["password", "robot", "trust"]
    assert base64.b64decode(secrets["password"]["data"]["a"]) == b"kept"
    token = base64.b64decode(entry_of(cluster, "secrets/robot", "token")).decode()
    assert [_tokens.read_key_id(token)] == _tokens.compute_key_ids(store.read_service_account_public_keys())
    assert entry_of(cluster, "configmaps/kube-root-ca.crt", "ca.crt") == store.read_trusted("kubernetes")

    [front] = cluster.api.get(f"{SHOP}/services")["items"]
    assert (front["metadata"]["annotations"], front["spec"]["type"]) == ({"team": "shop"}, "LoadBalancer")
    assert "192.0.2." not in json.dumps(front)

    claim = cluster.api.get(f"{SHOP}/persistentvolumeclaims/data")
    assert (claim["spec"].get("volumeName"), claim["status"]["phase"]) == (None, "Pending")
    spec = {**VOLUME, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/other"}}
    cluster.create(build("v1", "PersistentVolume", "own", namespace="", about=ALLOWED, spec=spec))
    cluster.kubectl("wait", "--for=jsonpath={.spec.volumeName}=own", "--namespace=shop", "pvc/data")


def check_guards(cluster):
    with pytest.raises(AssertionError, match="has the backups of the cluster production"):
        cluster.create(location("backups"))
    cluster.create(location("backups", accessMode="ReadOnly"), location("other"))

    cluster.create(
        build("v1", "LimitRange", "a", namespace="kube-system"),
        build("v1", "Namespace", "metallb-system", namespace=""),
        build("v1", "LimitRange", "a", namespace="metallb-system"),
        build("scheduling.k8s.io/v1", "PriorityClass", "a", namespace="", value=1),
    )
    with pytest.raises(AssertionError, match=r"gate\.example\.com"):
        cluster.create(build("v1", "LimitRange", "a"))

    job = json.dumps(build("batch/v1", "Job", "nightly", spec=JOB))
    with pytest.raises(AssertionError, match="holds its workloads"):
        cluster.kubectl("create", "--filename=-", f"--as={CRONJOB_CONTROLLER}", "--as-group=system:masters", stdin=job)


def check_hold(cluster):
    def list_refused():
        events = cluster.api.get("/api/v1/events")["items"]
        refusals = [event for event in events if "holds its workloads" in event["message"]]
        return {event["involvedObject"]["name"].partition("-")[0] for event in refusals}

    add_node(cluster, "new")
    held = {"agent", "bare", "database", "mail", "pinned", "web"}
    harness.wait_for(lambda: list_refused() == held, description="a refusal for each workload")
    harness.wait_for(lambda: len(list_bound_pods(cluster)) >= 2, description="the pods that may start")
    assert list_bound_pods(cluster) == {"coredns": "new", "network": "new"}

    cluster.kubectl("delete", "validatingadmissionpolicybinding", "quorate-copy-hold")
    wanted = dict.fromkeys([*held, "coredns", "network"], "new")
    harness.wait_for(lambda: list_bound_pods(cluster) == wanted, description="the released pods")
