"""The CAs of a company, through the life of a cluster. Each test continues from the state that the previous one left.

The keys of the Kubernetes and front proxy CAs are in Vault. The etcd CA is an intermediate with its key in pki.
"""

from __future__ import annotations

import functools
import http.server
import os
import shutil
import ssl
import threading
from pathlib import Path

import pytest
import yaml

from lab import paths, platform
from lab.cloud import Cloud
from lab.inventory import read as read_hosts
from lab.podman import Lab
from tests.cluster import registry, tls
from tests.cluster.api import KubeconfigApi
from tests.cluster.hosts import run_command, run_script, start_times
from tests.cluster.playbook import assert_unchanged
from tests.cluster.pools import Pools
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until
from tests.company_root import CompanyRoot, openssl
from tests.manual.reader import VARIABLES, Reader
from tests.vault import Company

LAB_INVENTORY = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "company")
TEAM = Reader(WORK / "team", {}, {})
PKI = TEAM.directory / "inventory/pki"
IN_VAULT = ("kubernetes", "front_proxy")
MASTER = "192.168.77.11"
MIRROR_PORT = 18443
PODS = "/api/v1/namespaces/default/pods"
NOTES = "/api/v1/namespaces/default/configmaps"
UNKNOWN_CA = "certificate signed by unknown authority"


def run(command, *, fails=False):
    return TEAM.type(f"ansible-playbook quorate.kubernetes.{command}", fails=fails)


def connect():
    return KubeconfigApi(TEAM.directory / "inventory/admin.kubeconfig")


def trust(*roots):
    TEAM.set(node_trusted_cas=[f"{{{{ lookup('ansible.builtin.file', '{root.certificate}') }}}}" for root in roots])


def pull(name, *, node):
    """Start a pod from the registry. Return "running", or why its image cannot be pulled."""
    api = connect()
    container = {"name": "shop", "image": f"{registry.HOST}/shop:1", "imagePullPolicy": "Always"}
    pod = {"metadata": {"name": name}, "spec": {"nodeName": node, "containers": [container]}}
    wait_until("a new pod", lambda: api.request(PODS, method="POST", body=pod).status in (201, 409), within=60)

    def read_outcome():
        state = api.get(f"{PODS}/{name}")["status"]["containerStatuses"][0]["state"]
        return "running" if "running" in state else state["waiting"].get("message")

    return wait_until(f"the image of {name}", read_outcome, within=120)


def read_certificates(host):
    """Return the text of each certificate that a host has a key for."""
    return {path: pair["certificate"] for path, pair in run_script(host, "key_pairs").items()}


def list_issuers(company, *hosts):
    """Verify the certificates of the hosts with the root alone. Return the names of their issuers."""
    issuers = set()
    for host in hosts:
        for chain in read_certificates(host).values():
            company.verify(chain)
            issuers.add(openssl("x509", "-noout", "-issuer", "-nameopt", "RFC2253", text=chain).strip())
    return {issuer.partition("CN=")[2].partition(",")[0] for issuer in issuers}


def assert_no_key_of_vault_is_here():
    assert [path for name in IN_VAULT for path in (PKI / name).iterdir() if "PRIVATE KEY" in path.read_text()] == []


def assert_root_opens_nothing(company):
    """An administrator's certificate from the root is refused, although the hosts trust the root for servers."""
    path = company.root.issue("/O=system:masters/CN=root", name="DNS:root")
    files = {"cert": path, "key": path}
    assert tls.http_status(MASTER, port=6443, path="/api", files=files) == "401"
    assert tls.http_status(MASTER, port=10250, path="/pods", files=files) == "401"
    assert tls.http_status(MASTER, port=2379, path="/version", files=files).startswith("refused")


@pytest.fixture(scope="session")
def addresses():
    """The team's inventory gets the worker later."""
    return {host.name: host.address for host in read_hosts(LAB_INVENTORY / "hosts.yml")}


@pytest.fixture(scope="module")
def company():
    if os.environ.get("QUORATE_TEST_KEPT") != "yes":
        shutil.rmtree(WORK, ignore_errors=True)
    TEAM.directory.mkdir(parents=True, exist_ok=True)
    with Company(TEAM.directory).run_vault() as result:
        yield result


@pytest.fixture(scope="module")
def proxy_ca(company, find_program):
    """Another CA, which has signed the certificate of a running registry, and of a mirror of the binaries."""
    folder = company.folder / "registry"
    folder.mkdir(exist_ok=True)
    root = CompanyRoot(company.folder, "example-proxy")
    server = root.issue("/CN=registry", name=f"IP:{registry.ADDRESS}")
    for name in ("registry.crt", "registry.pem"):
        shutil.copy(server, folder / name)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(server)
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=paths.cache().artifacts)
    with (
        registry.run_registry(folder, login=False) as images,
        http.server.ThreadingHTTPServer((registry.ADDRESS, MIRROR_PORT), handler) as mirror,
    ):
        images.push(find_program("pause", "pause.tar"), "shop:1")
        mirror.socket = context.wrap_socket(mirror.socket, server_side=True)
        threading.Thread(target=mirror.serve_forever, daemon=True).start()
        yield root
        mirror.shutdown()


@pytest.fixture
def pools():
    lab = Lab(cache=paths.cache(), architecture=platform.architecture())
    return Pools(TEAM.directory / "inventory", cloud=Cloud(lab, inventory=LAB_INVENTORY))


def test_cluster_is_built_below_the_root(company):
    company.set_up(IN_VAULT)
    (PKI / "etcd").mkdir()
    openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", PKI / "etcd/ca.key")
    company.root.certify(PKI / "etcd")
    masters = yaml.safe_load((LAB_INVENTORY / "hosts.yml").read_text())["masters"]
    TEAM.write("inventory/hosts.yml", yaml.safe_dump({"masters": masters, "workers": {"hosts": {"m1": None}}}))
    TEAM.write(VARIABLES, (LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
    TEAM.set(pki_archive_passphrase=TEST_SECRET, pki_archive_external_keys=list(IN_VAULT))
    trust(company.root)
    run("site")


def test_certificates_lead_to_the_root_which_opens_nothing(company, hosts):
    assert list_issuers(company, hosts["m1"]) == {"kubernetes-ca-1", "front_proxy-ca-1", "etcd"}
    assert_no_key_of_vault_is_here()
    assert_root_opens_nothing(company)


def test_new_ca_reaches_the_running_master_and_a_new_worker(company, proxy_ca, hosts):
    assert UNKNOWN_CA in pull("before", node="m1")
    before = start_times(hosts["m1"])
    groups = yaml.safe_load((LAB_INVENTORY / "hosts.yml").read_text())
    groups["workers"]["hosts"]["m1"] = None
    TEAM.write("inventory/hosts.yml", yaml.safe_dump(groups))
    trust(company.root, proxy_ca)
    run("site")
    restarted = {unit for unit, time in start_times(hosts["m1"]).items() if before[unit] != time}
    assert restarted == {"containerd"}
    assert [pull(f"shop-{node}", node=node) for node in hosts] == ["running", "running"]
    assert list_issuers(company, hosts["w1"]) == {"kubernetes-ca-1"}


@pytest.mark.usefixtures("company")
def test_renewal_replaces_each_certificate(hosts):
    before = {name: read_certificates(host) for name, host in hosts.items()}
    run("renew_certificates -e pki_renew=all")
    for name, host in hosts.items():
        assert before[name].items() & read_certificates(host).items() == set()


def test_rotation_waits_for_the_root(company):
    company.provide_next_ca()
    waiting = run("rotate_ca -e rotate_only=kubernetes,etcd", fails=True)
    assert "etcd: have CN=example-root sign" in waiting.flat_output
    (PKI / "etcd/next.crt").write_text(company.root.sign((PKI / "etcd/next.csr").read_text()))
    stopped = run("rotate_ca -e rotate_only=kubernetes,etcd", fails=True)
    assert "rotate_ignore_outdated_clients=true" in stopped.flat_output


def test_rotation_stays_below_the_root(company, hosts):
    assert connect().request(NOTES, method="POST", body={"metadata": {"name": "note"}}).status in (201, 409)
    old_admin = KubeconfigApi(Path(shutil.copy(TEAM.directory / "inventory/admin.kubeconfig", WORK)))
    run("rotate_ca -e rotate_only=kubernetes,etcd -e rotate_ignore_outdated_clients=true")
    etcd, *others = sorted(list_issuers(company, *hosts.values()))
    assert (etcd.startswith("etcd-ca-"), others) == (True, ["front_proxy-ca-1", "kubernetes-ca-2"])
    assert old_admin.request(NOTES).status == 401
    run("status -e status_wait=60")
    assert_no_key_of_vault_is_here()
    assert_root_opens_nothing(company)


@pytest.mark.usefixtures("company")
def test_backup_of_the_rotation_is_restored_without_pki():
    assert connect().request(f"{NOTES}/note", method="DELETE").status in (200, 404)
    snapshots = TEAM.directory / "inventory/snapshots"
    snapshot, archive = max(snapshots.glob("*.db")), max(snapshots.glob("*.pki.vault"))
    shutil.rmtree(PKI)
    TEAM.write("passphrase", TEST_SECRET)
    TEAM.type(
        f"umask 077; ansible-vault decrypt --vault-password-file=passphrase --output - {archive} | tar -xz -C inventory"
    )
    run(f"restore -e restore_snapshot={snapshot} -e restore_confirmed=kubernetes")
    assert connect().request(f"{NOTES}/note").status == 200
    assert connect().request("/api/v1/nodes/w1/proxy/healthz").status == 200
    assert_no_key_of_vault_is_here()


@pytest.mark.usefixtures("proxy_ca")
def test_pool_machine_trusts_the_mirror_at_its_first_download(pools):
    pool = {"network": "192.168.77.0/24", "maximum": 1, "architectures": [platform.architecture()]}
    TEAM.set(artifacts_mirror=f"https://{registry.ADDRESS}:{MIRROR_PORT}/", cluster_pools={"web": pool})
    run("site")
    run("user_data")
    machine = pools.cloud.ensure("web-1")
    pipe_file(machine["address"], file=pools.user_data_file(kind="script"), command="sh")
    pools.wait_for("web-1")
    assert "CERTIFICATE_VERIFY_FAILED" not in pools.journal("web-1")
    assert pull("shop-web-1", node="web-1") == "running"


@pytest.mark.usefixtures("proxy_ca")
def test_removed_cas_are_refused_while_pods_keep_running(pools, hosts):
    machines = {**hosts, "web-1": pools.host("web-1")}

    def read_containers():
        statuses = [connect().get(f"{PODS}/shop-{node}")["status"]["containerStatuses"][0] for node in machines]
        return [(status["containerID"], status["ready"]) for status in statuses]

    before = read_containers()
    trust()
    run("site")
    for node, machine in machines.items():
        assert UNKNOWN_CA in pull(f"after-{node}", node=node)
        assert run_command(machine, "find /etc/ssl/certs /usr/local/share/ca-certificates -name '*quorate*'") == ""
    assert read_containers() == before
    assert_unchanged(run("site"))
