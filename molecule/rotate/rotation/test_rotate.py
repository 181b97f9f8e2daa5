"""Rotate CAs and keys while clients use the cluster. Each test continues from the state that the previous one left."""

from __future__ import annotations

import base64
import json
import ssl
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster import openssl
from tests.cluster.api import Api, connect
from tests.cluster.availability import assert_available
from tests.cluster.etcd import encryption_keys_in_use, liveness_checks, operator_context
from tests.cluster.hosts import run_command, run_parallel, run_script
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_at, run_playbook
from tests.cluster.workload import Workload
from tests.manual.reader import Reader, read_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")

CA_NAMES = ("kubernetes", "etcd", "front_proxy")
CLIENT_POD = "default/pod/client"
ENDLESS_TOKEN = {
    "apiVersion": "v1",
    "kind": "Secret",
    "type": "kubernetes.io/service-account-token",
    "metadata": {
        "name": "endless",
        "namespace": "default",
        "annotations": {"kubernetes.io/service-account.name": "default"},
    },
}


@pytest.fixture(scope="module")
def old_cas(inventory: Path) -> Mapping[str, str]:
    """The CA certificates before the rotation."""
    return {name: (inventory / f"pki/{name}/ca.crt").read_text(encoding="ascii") for name in CA_NAMES}


@pytest.fixture(scope="module")
def old_client(inventory: Path) -> Api:
    """A client that trusts only the old CAs, and has a certificate signed by them."""
    return connect(inventory / "admin.kubeconfig")


@pytest.fixture(scope="module")
def available(
    hosts: Mapping[str, Host], addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]]
) -> Callable[[Api], AbstractContextManager[None]]:
    """A function that asserts during a `with` block that the cluster stays available to a client."""

    def assert_available_to(client: Api) -> AbstractContextManager[None]:
        # Read the client certificate now, because the rotation replaces it.
        etcd = liveness_checks(addresses, group_hosts("etcd"), client=operator_context(hosts["m1"]))
        return assert_available(
            client, addresses, through=group_hosts("workers")[0], servers=group_hosts("masters"), etcd=etcd, writes=5
        )

    return assert_available_to


@pytest.fixture(scope="module")
def client_pod(kubectl: Callable[..., str], workload: Workload) -> Iterator[str]:
    """A pod that started before the rotation and may use the API."""
    kubectl("run", "client", f"--image={workload.image}", "--image-pull-policy=Never", "--", "pause")
    kubectl("wait", "--for=condition=Ready", "pod/client", "--timeout=60s")
    yield CLIENT_POD
    kubectl("delete", "pod", "client", "--ignore-not-found", "--grace-period=1")


@pytest.mark.usefixtures("old_cas", "client_pod")
def test_old_clients_work_during_the_first_stages(
    reader: Reader, inventory: Path, old_client: Api, available: Callable[[Api], AbstractContextManager[None]]
) -> None:
    """The run is killed twice in the stage that adds the new CAs, and twice in the one that uses them."""
    with available(old_client):
        for stage in ("add", "use"):
            kill_playbook_at(
                "rotate_ca",
                inventory=inventory,
                task=f"Change the files on the control node: {stage}",
                line="changed",
            )
            kill_playbook_at("rotate_ca", inventory=inventory, task="Restart the API server", line="changed")
        reader.follow("rotate-ca-use")


def test_old_ca_is_kept_while_pods_trust_only_the_old_ca(reader: Reader, old_client: Api, client_pod: str) -> None:
    run = reader.follow("rotate-ca-drop", fails=True)
    assert (
        f"The old CA was not dropped, because pods have started before they were given the new one: {client_pod}"
        in run.flat_output
    ), run.last_lines
    assert "coredns" not in run.flat_output.partition("The old CA was not dropped")[2]
    assert old_client.get("/api/v1/nodes")


def test_old_clients_are_rejected_after_the_last_stage(
    reader: Reader, inventory: Path, old_client: Api, available: Callable[[Api], AbstractContextManager[None]]
) -> None:
    new_client = connect(inventory / "admin.kubeconfig")
    extra_vars = "--extra-vars=rotate_ignore_outdated_clients=true"
    with available(new_client):
        kill_playbook_at(
            "rotate_ca",
            extra_vars,
            inventory=inventory,
            task="Change the files on the control node: drop",
            line="changed",
        )
        reader.with_variables(rotate_ignore_outdated_clients=True).follow("rotate-ca-drop")
    with pytest.raises(ssl.SSLCertVerificationError):
        old_client.get("/api/v1/nodes")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))


def test_nothing_uses_the_old_cas(
    hosts: Mapping[str, Host], old_cas: Mapping[str, str], kubectl: Callable[..., str]
) -> None:
    """No host has a certificate that an old CA signed, and no CA bundle contains an old CA."""
    files = run_parallel(lambda name: run_script(hosts[name], "certificates"), hosts)
    old_subjects = {openssl.read_certificate(pem).subject for pem in old_cas.values()}
    assert len(old_subjects) == len(CA_NAMES)
    found = {
        (name, path)
        for name, host_files in files.items()
        for path, entry in host_files.items()
        # The database of etcd and its snapshots still contain old values.
        if not path.startswith(("/var/lib/etcd/", "/var/lib/quorate/snapshots/"))
        for pem in entry["certificates"]
        if openssl.issuer(pem) in old_subjects or openssl.read_certificate(pem).subject in old_subjects
    }
    assert found == set()
    bundles = json.loads(
        kubectl(
            "get", "configmaps", "--all-namespaces", "--field-selector=metadata.name=kube-root-ca.crt", "--output=json"
        )
    )
    bundle_texts = {entry["data"]["ca.crt"] for entry in bundles["items"]}
    assert [pem for pem in old_cas.values() if any(pem.strip() in text for text in bundle_texts)] == []


# --- keys --------------------------------------------------------------------------------------------------------------


def status_with_token(old_client: Api, token: str, address: str) -> int:
    """The HTTP status of a request that authenticates with a token."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return (
        Api(server=f"https://{address}:{old_client.port}", context=context)
        .request("/api/v1/nodes", headers={"Authorization": f"Bearer {token}"})
        .status
    )


@pytest.fixture(scope="module")
def kept_secret(kubectl: Callable[..., str]) -> Iterator[Callable[[], Any]]:
    """A Secret from before all changes of keys. The function reads its data."""
    kubectl("create", "secret", "generic", "kept", "--from-literal=a=kept")
    yield lambda: json.loads(kubectl("get", "secret", "kept", "--output=json"))["data"]
    kubectl("delete", "secret", "kept", "endless", "--ignore-not-found")


@pytest.fixture(scope="module")
def old_token(kubectl: Callable[..., str]) -> str:
    """A token from before the rotation of the signing key."""
    return kubectl("create", "token", "default", "--duration=24h").strip()


@pytest.fixture(scope="module")
def old_keys(etcdctl: Callable[..., str], kept_secret: Callable[[], Any]) -> set[str]:
    """The names of the encryption keys before the rotation."""
    assert kept_secret()
    return encryption_keys_in_use(etcdctl, "m1")


@pytest.fixture
def without_earlier_writes(etcdctl: Callable[..., str]) -> None:
    """The probes of the earlier tests have left thousands of ConfigMaps, which a rotation would write again."""
    etcdctl("m1", "del", "--prefix", "/registry/configmaps/default/w1-")


@pytest.mark.usefixtures("without_earlier_writes")
def test_rotation_replaces_the_keys_and_encrypts_a_further_resource(
    reader: Reader,
    inventory: Path,
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
    kubectl: Callable[..., str],
    available: Callable[[Api], AbstractContextManager[None]],
    old_token: str,
    old_keys: set[str],
) -> None:
    """While API servers restart, some of them encrypt the ConfigMaps of the probe and others do not. All of them have to read these."""
    api = connect(inventory / "admin.kubeconfig")
    kubectl("apply", "--filename=-", stdin=json.dumps(ENDLESS_TOKEN))
    variables = {"masters_encrypted_resources": ["secrets", "configmaps"]}
    extra_vars = f"--extra-vars={json.dumps(variables)}"
    with available(api):
        assert_ok(run_playbook("site", extra_vars, inventory=inventory))
        for stage in ("add", "use", "drop"):
            kill_playbook_at(
                *read_playbook("rotate-keys"),
                extra_vars,
                inventory=inventory,
                task=f"Change the files on the control node: {stage}",
                line="changed",
            )
        run = reader.with_variables(**variables).follow("rotate-keys")
    assert "these Secrets have tokens that it signed, which never expire: default/endless." in run.flat_output
    # 403: the token is valid, but the user lacks the permission.
    assert {status_with_token(api, old_token, addresses[name]) for name in ("m1", "m2", "m3")} == {403}
    new_keys = encryption_keys_in_use(etcdctl, "m1")
    assert len(new_keys) == 1
    assert not old_keys & new_keys
    assert encryption_keys_in_use(etcdctl, "m1", "configmaps") == new_keys


@pytest.mark.usefixtures("without_earlier_writes")
def test_next_rotation_refuses_the_old_tokens_and_decrypts_that_resource(
    reader: Reader,
    inventory: Path,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    etcdctl: Callable[..., str],
    kubectl: Callable[..., str],
    available: Callable[[Api], AbstractContextManager[None]],
    kept_secret: Callable[[], Any],
    old_token: str,
    old_keys: set[str],
) -> None:
    """It finishes the rotation of the signing key, and replaces the encryption key once more."""
    api = connect(inventory / "admin.kubeconfig")
    reader.replacing({"deployer": "endless", "shop": "default"}).follow("replace-token")
    with available(api):
        assert_ok(run_playbook("site", inventory=inventory))
        assert_ok(run_playbook("rotate_keys", "--extra-vars=rotate_token_seconds=0", inventory=inventory))
    assert {status_with_token(api, old_token, addresses[name]) for name in ("m1", "m2", "m3")} == {401}
    renewed = base64.b64decode(
        json.loads(kubectl("get", "secret", "endless", "--output=json"))["data"]["token"]
    ).decode()
    assert status_with_token(api, renewed, addresses["m1"]) == 403
    assert len(encryption_keys_in_use(etcdctl, "m1")) == 1
    assert encryption_keys_in_use(etcdctl, "m1", "configmaps") == set()
    assert kept_secret() == {"a": "a2VwdA=="}
    encryption_config = run_command(hosts["m1"], "cat /etc/kubernetes/kube-apiserver/encryption.yaml")
    assert [name for name in old_keys if name in encryption_config] == []
