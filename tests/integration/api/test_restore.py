"""A snapshot of a real cluster is restored after its keys and its CA were replaced, and the modules that wait afterwards."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import subprocess
import time
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _tokens
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _encryption_config
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _encryption,
    _restore_plan,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _objects
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _pool_secrets,
)
from tests.integration.smoke.test_coredns import unpack

from . import harness

SYSTEM = "/api/v1/namespaces/kube-system"
LARGE = base64.b64encode(os.urandom(300_000)).decode()


def make_pki(folder):
    authority, store = harness.Authority(folder / "pki"), _authority.AuthorityStore(str(folder / "pki"))
    _authority_apply.AuthorityMaker(
        store, _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256"), pools=True
    ).carry_out()
    return authority, store


def start(folder, authority, store, *controllers):
    """A cluster with the keys of a folder pki, configured as by the role masters."""
    providers = [{"secretbox": {"keys": store.read_encryption_keys()}}, {"identity": {}}]
    resources = _encryption_config.list_resources(["secrets"], providers=providers)
    config = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": resources}
    (folder / "encryption.json").write_text(json.dumps(config))
    api_flags = [f"--encryption-provider-config={folder}/encryption.json", "--enable-bootstrap-token-auth"]
    api_flags.append("--allow-privileged")
    controller_flags = [
        "--controllers=serviceaccount-token-controller,root-ca-certificate-publisher-controller",
        *(f"--controllers={name}-controller" for name in controllers),
        f"--service-account-private-key-file={store.path(_authority.SIGNING_KEY)}",
        f"--root-ca-file={authority.path}",
    ]
    return harness.start_cluster(folder, authority=authority, api_flags=api_flags, controller_flags=controller_flags)


def etcd(program, *arguments):
    done = subprocess.run([harness.program("etcd", program), *arguments], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def stored(cluster):
    entries = json.loads(etcd("etcdctl", f"--endpoints={cluster.etcd}", "get", "/", "--prefix", "--write-out=json"))[
        "kvs"
    ]
    return {base64.b64decode(entry["key"]).decode(): base64.b64decode(entry.get("value", "")) for entry in entries}


def secret(name, **fields):
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "namespace": "kube-system"}, **fields}


def entry_of(cluster, path, name):
    """An entry of the data of an object, as soon as a controller has written it."""

    def read():
        return json.loads(cluster.api.request(f"{SYSTEM}/{path}").text).get("data", {}).get(name)

    harness.wait_for(lambda: bool(read()), description=f"{name} in {path}")
    return read()


def prepare(folder, snapshot, **options):
    """Run the step restore_source, and keep the file that it returns."""
    network = {"pods": ["10.244.0.0/16"], "services": ["10.96.0.0/16"]}
    topology = {"directory": str(folder), "remote": {}, "network": network, "pools": {"web": {"token_version": 2}}}
    topology |= {"versions": {"kubernetes": "1.37.1"}, "hosts": {}, "api": {"virtual_address": ""}, "addons": []}
    topology |= {"name": "staging", "isolation": {"mode": "auto"}}
    places = dict.fromkeys(("snapshot_directory", "archive_directory"), str(snapshot.parent))
    arguments = {
        "snapshot": "latest",
        "state": "prepared",
        "pki_directory": f"{folder}/pki",
        "archive_passphrase": "passphrase",
        **places,
        **options,
    }
    tasks = [
        {
            "quorate.kubernetes.step": {
                "run": "_operations/_backup/_restore_source_step.py",
                **arguments,
                "state": "checked",
                "confirmed": True,
            }
        },
        {
            "quorate.kubernetes.step": {"run": "_operations/_backup/_restore_source_step.py", **arguments},
            "register": "source",
        },
        {"command": f"cp {{{{ source.path }}}} {folder}/prepared.db"},
        {"copy": {"content": "{{ source.notes | to_json }}", "dest": f"{folder}/notes.json"}},
    ]
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"cluster_topology": topology}, "tasks": tasks}
    (folder / "play.yml").write_text(json.dumps([play]))
    environment = {**os.environ, "ANSIBLE_CONFIG": str(harness.ROOT / "ansible.cfg")}
    done = subprocess.run(
        ["ansible-playbook", folder / "play.yml"], env=environment, capture_output=True, text=True, check=False
    )
    (folder / "play.log").write_text(done.stdout + done.stderr)
    assert done.returncode == 0, done.stdout + done.stderr
    return folder / "prepared.db"


def test_snapshot_comes_back_with_the_current_keys_and_without_former_trust(tmp_path):
    (backups := tmp_path / "snapshots").mkdir()
    snapshot, before, after = backups / "20260101T000000Z.db", tmp_path / "before", tmp_path / "after"
    old_authority, old = make_pki(before)
    with start(before, old_authority, old) as cluster:
        pools = [
            one
            for name in ("web", "ended")
            for one in _objects.build_pool_objects(
                name, token=_pool_secrets.derive_token(old, name, 1), definition={}, agent=b""
            )
        ]
        token = secret("robot", type=_tokens.SECRET_TYPE)
        token["metadata"]["annotations"] = {"kubernetes.io/service-account.name": "robot"}
        account = {
            "apiVersion": "v1",
            "kind": "ServiceAccount",
            "metadata": {"name": "robot", "namespace": "kube-system"},
        }
        cluster.create(secret("large", data={"a": LARGE}), secret("changed"), secret("deleted"), account, token, *pools)
        cluster.create(
            {
                "apiVersion": "v1",
                "kind": "Node",
                "metadata": {"name": "w1"},
                "spec": {"podCIDRs": ["10.244.1.0/24", "fd00::/64"]},
            }
        )
        cluster.patch("/api/v1/nodes/w1/status", {"status": {"nodeInfo": {"kubeletVersion": "v1.37.1"}}})
        cluster.patch(f"{SYSTEM}/secrets/changed", {"stringData": {"a": "second"}})
        cluster.kubectl("delete", "secret", "deleted", "--namespace=kube-system")
        old_token = entry_of(cluster, "secrets/robot", "token")
        assert entry_of(cluster, "configmaps/kube-root-ca.crt", "ca.crt") == old.read_trusted("kubernetes")
        assert entry_of(cluster, "configmaps/extension-apiserver-authentication", "client-ca-file") == old.read_trusted(
            "kubernetes"
        )
        etcd("etcdctl", f"--endpoints={cluster.etcd}", "snapshot", "save", snapshot)
        in_etcd = {path: content for path, content in stored(cluster).items() if path.startswith("/registry/secrets/")}
    assert {
        value.path: value.content for value in _snapshot.read_values(snapshot) if value.resource == "secrets"
    } == in_etcd
    plan = _restore_plan.RestorePlan(_restore_plan.CurrentCredentials(None, [], frozenset(), None, {}), None)
    for value in _snapshot.read_values(snapshot):
        plan.transform(value)
    assert list(map(str, [*plan.service_networks, *plan.node_subnets])) == [
        "10.96.0.0/16",
        "10.244.1.0/24",
        "fd00::/64",
    ]
    assert str(plan.kubelet_versions["w1"]) == "1.37.1"
    (backups / "20260101T000001Z.pki.vault").write_bytes(
        _archive.create_archive(_archive.read_directory(old.directory), "passphrase")
    )

    authority, new = make_pki(after)
    member = {
        "name": "default",
        "initial_cluster": "default=http://127.0.0.1:1",
        "token": "test",
        "peer_urls": "http://127.0.0.1:1",
    }
    prepared, revision = prepare(after, snapshot), _snapshot_plan.compute_minimum_revision(time.time())
    # It checks the structure of the file too.
    etcd("etcdutl", "snapshot", "status", prepared)
    etcd(
        "etcdutl",
        *_snapshot_plan.build_restore_arguments(member, path=str(prepared), target=str(after / "etcd"), bump=revision),
    )
    with start(after, authority, new) as cluster:
        listed = cluster.api.get(f"{SYSTEM}/secrets")
        secrets = {one["metadata"]["name"]: one.get("data") for one in listed["items"]}
        assert sorted(secrets) == ["changed", "large", "quorate-pool-web", "robot"]
        assert (secrets["large"], secrets["changed"]) == ({"a": LARGE}, {"a": base64.b64encode(b"second").decode()})
        assert int(listed["metadata"]["resourceVersion"]) > revision
        new_token = entry_of(cluster, "secrets/robot", "token")
        signers = [_tokens.read_key_id(base64.b64decode(one).decode()) for one in (old_token, new_token)]
        assert signers == [
            *_tokens.compute_key_ids(old.read_service_account_public_keys()),
            *_tokens.compute_key_ids(new.read_service_account_public_keys()),
        ]
        assert entry_of(cluster, "configmaps/kube-root-ca.crt", "ca.crt") == new.read_trusted("kubernetes")
        assert entry_of(cluster, "configmaps/extension-apiserver-authentication", "client-ca-file") == new.read_trusted(
            "kubernetes"
        )
        keys = set(filter(None, map(_encryption.parse_prefix, stored(cluster).values())))
        assert keys == {("secretbox", new.read_encryption_keys()[0]["name"])}
        # etcd splits and joins the pages of the copy.
        etcd("etcdctl", f"--endpoints={cluster.etcd}", "del", "/registry/", "--prefix")
        last = json.loads(etcd("etcdctl", f"--endpoints={cluster.etcd}", "put", "/last", "1", "--write-out=json"))[
            "header"
        ]["revision"]
        etcd("etcdctl", f"--endpoints={cluster.etcd}", "compact", "--physical", str(last))
        etcd("etcdctl", f"--endpoints={cluster.etcd}", "snapshot", "save", after / "again.db")
    etcd("etcdutl", "snapshot", "status", after / "again.db")
    assert [value.content for value in _snapshot.read_values(after / "again.db") if value.path == "/last"] == [b"1"]


@pytest.mark.long
def test_advice_for_a_damaged_secret_works(tmp_path):
    snapshot, before, after = tmp_path / "20260101T000000Z.db", tmp_path / "before", tmp_path / "after"
    path = "/registry/secrets/kube-system/broken"
    authority, old = make_pki(before)
    with start(before, authority, old) as cluster:
        cluster.create(secret("intact", data={"a": LARGE}), secret("broken"))
        endpoint = f"--endpoints={cluster.etcd}"
        put = [harness.program("etcd", "etcdctl"), endpoint, "put", path]
        subprocess.run(put, input=stored(cluster)[path][:-1], capture_output=True, check=True)
        etcd("etcdctl", endpoint, "snapshot", "save", snapshot)

        with pytest.raises(AssertionError, match="Error from server"):
            cluster.kubectl("delete", "secret", "broken", "--namespace=kube-system")
        etcd("etcdctl", endpoint, "del", path)
        cluster.create(secret("broken"))
        assert len(cluster.kubectl("get", "secrets", "--namespace=kube-system", "--output=name").split()) == 2
    archive = _archive.create_archive(_archive.read_directory(old.directory), "passphrase")
    snapshot.with_suffix(".pki.vault").write_bytes(archive)

    authority, new = make_pki(after)
    prepared = prepare(after, snapshot, skip_damaged=True)
    etcd("etcdutl", "snapshot", "restore", prepared, f"--data-dir={after}/etcd")
    with start(after, authority, new) as cluster:
        [restored] = cluster.api.get(f"{SYSTEM}/secrets")["items"]
        assert (restored["metadata"]["name"], restored["data"]) == ("intact", {"a": LARGE})


def pod(name, *, node, labels=None, owner="ReplicaSet"):
    # No controller adopts or deletes a pod whose owner is none of its own.
    owners = [{"apiVersion": "apps/v1", "kind": owner, "name": "other", "uid": "1", "controller": True}]
    about = {"name": name, "namespace": "kube-system", "labels": labels or {}, "ownerReferences": owners}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": about,
        "spec": {"nodeName": node, "containers": [{"name": "a", "image": "a"}]},
    }


def is_deleted(cluster, name):
    found = cluster.get("pod", name, "--namespace=kube-system")
    return not found or "deletionTimestamp" in found["metadata"]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Not the shared one, because these modules work on all Nodes and on CoreDNS."""
    with harness.start_cluster(tmp_path_factory.mktemp("restored")) as running:
        yield running


def test_run_waits_until_each_other_node_has_followed_or_is_not_ready(cluster):
    for name, labels in (("m1", {}), ("restored-pool", {_model.POOL: "web"}), ("restored-gone", {})):
        cluster.create_node(name)
        cluster.patch(f"/api/v1/nodes/{name}", {"metadata": {"labels": labels}})
    pods = {
        "stranded": ("restored-gone", "ReplicaSet"),
        "stateful": ("restored-gone", "StatefulSet"),
        "served": ("restored-pool", "ReplicaSet"),
    }
    cluster.create(*(pod(name, node=node, owner=owner) for name, (node, owner) in pods.items()))
    since = int(time.time()) + 3600

    def run(**options):
        return cluster.run_module(
            "restored_nodes",
            **{"restarted": ["m1"], "since": since, "wait_part": {"seconds": 0, "last": False}, **options},
        )

    assert run(check_mode=True)["changed"]
    assert _model.get_label(cluster.get("node", "restored-pool"), _model.RESTORED_AT) == ""
    assert "restored-gone, restored-pool" in run()["waiting"][0]
    told = _model.get_label(cluster.get("node", "restored-pool"), _model.RESTORED_AT)
    cluster.patch("/api/v1/nodes/restored-pool", {"metadata": {"annotations": {_model.REFRESHED: told}}})
    assert run()["waiting"][0].startswith("restored-gone:")
    assert run(since=1)["waiting"] == [], "by then it has read the new state by itself"
    cluster.set_node_status("restored-gone", ready=False)
    done = cluster.run_playbook("restored_nodes", restarted=["m1"], since=since)
    assert (done["waiting"], "NotReady: restored-gone" in done["output"]) == ([], True)
    assert [name for name in pods if is_deleted(cluster, name)] == ["stranded"]


@contextlib.contextmanager
def coredns(program: Path, address: str, plugin: str):
    (path := program.with_name(address)).write_text(f"cluster.local:1053 {{\nbind {address}\n{plugin}\ncache 30\n}}\n")
    with subprocess.Popen([program, "-conf", path], stdout=subprocess.PIPE, text=True) as process:
        try:
            assert any("CoreDNS-" in line for line in process.stdout)
            yield
        finally:
            process.kill()


def test_dns_server_that_does_not_know_a_new_service_is_restarted(cluster, tmp_path):
    program, labels = unpack(tmp_path), {"k8s-app": "kube-dns"}
    servers = {"dns-follows": "127.78.0.1", "dns-lags": "127.78.0.2", "dns-silent": "127.78.0.3"}

    def serve(*names):
        about = {"name": "restored", "namespace": "kube-system", "labels": {"kubernetes.io/service-name": "kube-dns"}}
        endpoints = [{"addresses": [servers[name]], "targetRef": {"kind": "Pod", "name": name}} for name in names]
        # The API refuses loopback addresses of the type IPv4.
        fields = {"addressType": "FQDN", "ports": [{"port": 1053, "protocol": "UDP"}], "endpoints": endpoints}
        cluster.kubectl(
            "apply",
            "--filename=-",
            stdin=json.dumps(
                {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": about, **fields}
            ),
        )

    def run(seconds=0, **options):
        given = {
            "domain": "cluster.local",
            "since": int(time.time()) + 60,
            "wait_part": {"seconds": seconds, "last": True},
        }
        return cluster.run_module("restored_dns", **{**given, **options})

    assert "no ready endpoint" in run()["msg"]
    assert run(managed=False)["waiting"] == []
    selector = {"app": "restored"}
    template = {"metadata": {"labels": selector}, "spec": {"containers": [{"name": "a", "image": "a"}]}}
    spec = {"replicas": 2, "paused": True, "selector": {"matchLabels": selector}, "template": template}
    about = {"name": "coredns", "namespace": "kube-system"}
    cluster.create({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": about, "spec": spec})
    for name in ("dns-follows", "dns-lags"):
        cluster.create(pod(name, node="restored", labels=labels))
        cluster.set_pod_running(name, "kube-system")
    following, lagging = f"kubernetes {{\nkubeconfig {cluster.kubeconfig}\n}}", "template ANY ANY {\nrcode NXDOMAIN\n}"
    with coredns(program, servers["dns-follows"], following), coredns(program, servers["dns-lags"], lagging):
        serve("dns-follows")
        assert run(60)["waiting"] == []
        serve("dns-lags")
        assert ("NXDOMAIN" in run(managed=False, since=1)["msg"], is_deleted(cluster, "dns-lags")) == (True, False)
        assert run()["changed"]
        assert [name for name in ("dns-follows", "dns-lags") if is_deleted(cluster, name)] == ["dns-lags"]
        serve("dns-follows")
        assert "a new CoreDNS pod is not ready" in run()["msg"]
        cluster.create(pod("dns-silent", node="restored", labels=labels))
        cluster.set_pod_running("dns-silent", "kube-system")
        serve("dns-silent")
        assert run(since=1)["failed"]
        assert "dns-silent" in str(run(since=1, own_network=True)["warnings"])
    assert [
        one
        for one in cluster.api.get(f"{SYSTEM}/services")["items"]
        if one["metadata"]["name"].startswith("quorate-restore")
    ] == []
