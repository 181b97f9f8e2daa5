"""The tasks of the manual, done with the blocks of its pages. The hosts and the API show whether each one did its job.

Each test continues from the state that the previous one left. To repeat one on the cluster that a failure has left:
    PYTEST_ADDOPTS="-k runc" make molecule SCENARIO=manual FILE=test_manual.py KEPT=yes
All that was typed and printed is in terminal.log, in the ephemeral directory of Molecule.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import getpass
import ipaddress
import json
import os
import re
import shutil
import socket
import tarfile
from pathlib import Path

import pytest
import yaml
from cryptography import x509

from lab import inventory as lab_inventory
from lab.versions import PREVIOUS
from tests.cluster.api import connect
from tests.cluster.availability import run_probes
from tests.cluster.etcd import all_voters, client_urls, cluster_id, configured_endpoints, endpoint_status, member_roles
from tests.cluster.hosts import run_command, run_parallel, run_script, start_times
from tests.cluster.objects import CONFIG_MAPS
from tests.cluster.playbook import assert_no_warning, smoke_test_results
from tests.cluster.probe import ProbeProcess, is_leader_change
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until, wait_until_empty
from tests.manual import issuer, tools
from tests.manual.reader import VARIABLES, Reader, blocks
from tests.self_signed import write_certificate

SCENARIO = Path(__file__).resolve().parents[1]
MASTERS, NEW_MASTERS, WORKERS = ["m1", "m2", "m3"], ["m4", "m5", "m6"], ["w1", "w2"]
NODES = MASTERS + WORKERS
OLD_KUBERNETES = PREVIOUS["kubernetes"]
# The provider runs on this machine, which has the first address in the network of the lab.
ISSUER = {"address": "192.168.77.1", "port": 4593}
PLAYBOOK = "ansible-playbook quorate.kubernetes."
SUMMARY = "The run has made|Check mode has"
REPORT = "HEALTHY|WARNING|BROKEN"
REFUSAL = r"\[ERROR\]"
ETCD_QUOTA = 32 << 20


@pytest.fixture
def reader(inventory, addresses, find_program):
    real = {
        "192.0.2.": "192.168.77.",
        "api.example.com": addresses["api"],
        "https://login.example.com": issuer.url(**ISSUER),
        "/home/anna/cluster": str(inventory.parent),
        "anna on laptop": f"{getpass.getuser()} on {socket.gethostname()}",
    }
    path = [tools.directory(), find_program("kubernetes", "kubectl").parent, os.environ["PATH"]]
    # The first page tells readers to export KUBECONFIG.
    shell = {
        "PATH": os.pathsep.join(map(str, path)),
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    reader = Reader(inventory.parent, real, shell)
    if not reader.variables():
        reader.set(**yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8")))
    yield reader
    if reader.problems:
        pytest.fail("\n\n".join([*reader.problems, "If the product is right, run make manual-output."]), pytrace=False)


@pytest.fixture
def api(inventory):
    """For each test anew, because the address of the API changes."""
    return connect(inventory / "admin.kubeconfig")


@contextlib.contextmanager
def assert_no_restart(hosts):
    def observe():
        # Timers start their services at any time.
        started = run_parallel(lambda name: start_times(hosts[name]), NODES)
        return {
            name: {unit: at for unit, at in units.items() if not unit.startswith("kubernetes-")}
            for name, units in started.items()
        }

    before = observe()
    yield
    assert observe() == before


@contextlib.contextmanager
def assert_served(task, api, addresses, report):
    """No request fails and no write is lost, neither through the address in the kubeconfig nor through the load balancer of a worker."""
    with run_probes(api, addresses, ["w1"]) as probes, ProbeProcess(api=api, name="outside") as outside:
        yield
    results = {"the load balancer of w1": probes["w1"].result, "HAProxy": outside.result}
    for way, result in results.items():
        counts = f"{result.reads} reads, {len(result.acknowledged_writes)} writes, {len(result.failed)} failed, {len(result.lost)} lost"
        report(
            f"{task}, through {way}: {counts}, {len(result.retried)} retried, longest gap {result.longest_gap:.2f} s"
        )
    for way, result in results.items():
        assert min(result.reads, len(result.acknowledged_writes)) > 0, way
        assert (result.failed, result.lost) == ([], []), way
        assert all(map(is_leader_change, result.retried)), (way, result.retried)


def ready_nodes(api):
    """The version of each node that is Ready and not cordoned."""
    return {
        node["metadata"]["name"]: node["status"]["nodeInfo"]["kubeletVersion"].removeprefix("v")
        for node in api.get("/api/v1/nodes")["items"]
        if not node["spec"].get("unschedulable")
        and any(
            (condition["type"], condition["status"]) == ("Ready", "True") for condition in node["status"]["conditions"]
        )
    }


def status_of(inventory):
    return json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))


def variable_of(block, name):
    return yaml.safe_load(block.text)[name]


def test_preview_of_a_new_cluster_changes_nothing(reader, inventory, hosts):
    reader.do(*(block for block in blocks("build") if block.path))
    reader.sees("preview", assert_no_warning(reader.follow("preview")), first=SUMMARY)
    assert run_parallel(lambda name: hosts[name].file("/opt/quorate").exists, NODES) == dict.fromkeys(NODES, False)
    assert not (inventory / "pki").exists()


def test_network_of_a_host_in_the_pod_network_is_refused(reader, inventory, hosts):
    reader.do(*(block for block in blocks("build") if block.path))
    storage = ipaddress.ip_network(reader.variables()["cluster_pod_network"])[2]
    run_command(
        hosts["w1"], "ip link add eth1 type veth peer name switch && ip link set switch up && ip link set eth1 up"
    )
    try:
        run_command(hosts["w1"], f"ip address add {storage}/24 dev eth1")
        run = reader.type(f"{PLAYBOOK}site", fails=True)
    finally:
        run_command(hosts["w1"], "ip link delete eth1")
    assert re.search(r"w1: cluster_pod_network \S+ overlaps .* eth1", run.flat_output), run.last_lines
    assert not hosts["w1"].file("/opt/quorate").exists
    assert not (inventory / "pki").exists()


def test_build(reader, inventory):
    """With older versions than the page has, so that other pages can upgrade them. A later test fills the small database."""
    reader.do(*(block for block in blocks("build") if block.path))
    reader.set(cluster_version=OLD_KUBERNETES, cluster_versions={"runc": tools.OLD_RUNC}, etcd_quota_bytes=ETCD_QUOTA)
    run = reader.do(*(block for block in blocks("build") if not block.path))
    reader.sees("build", assert_no_warning(run), first=SUMMARY)
    assert ready_nodes(connect(inventory / "admin.kubeconfig")) == dict.fromkeys(NODES, OLD_KUBERNETES)


def test_upgrade_and_its_preview(reader, api, hosts):
    with assert_no_restart(hosts):
        reader.sees("upgrade-preview", reader.follow("upgrade-preview"), first=SUMMARY)
    assert ready_nodes(api) == dict.fromkeys(NODES, OLD_KUBERNETES)
    reader.follow("upgrade")
    version = reader.variables()["cluster_version"]
    assert (api.get("/version")["gitVersion"], ready_nodes(api)) == (f"v{version}", dict.fromkeys(NODES, version))


def test_kubectl_lists_the_nodes(reader):
    run = reader.follow("nodes")
    reader.sees("nodes", run, first="NAME")
    assert [line.split()[:2] for line in run.output.splitlines()[1:]] == [[name, "Ready"] for name in NODES]


def test_preview_of_a_flag(reader, hosts):
    before = reader.variables()
    try:
        with assert_no_restart(hosts):
            run = reader.follow("flag")
        [flag] = reader.variables()["masters_api_server_flags"]
    finally:
        reader.write(VARIABLES, yaml.safe_dump(before))
    reader.sees("flag", run, first=SUMMARY)
    assert f"m1, m2, m3: restart kube-apiserver (changed: flag --{flag})" in run.output


def test_backup_saves_a_snapshot_and_the_keys(reader, inventory):
    passphrase = variable_of(blocks("backup")[0], "pki_archive_passphrase")
    reader.real = {**reader.real, passphrase: TEST_SECRET}
    before = set(inventory.glob("snapshots/*"))
    reader.sees("backup", assert_no_warning(reader.follow("backup")), first=SUMMARY)
    saved = {path.suffix: path for path in set(inventory.glob("snapshots/*")) - before}
    assert b"/registry/minions/w1" in saved[".db"].read_bytes()
    reader.write("passphrase", TEST_SECRET)
    reader.type(f"ansible-vault decrypt --vault-password-file=passphrase --output=keys.tar.gz {saved['.vault']}")
    with tarfile.open(reader.directory / "keys.tar.gz") as archive:
        [key] = [archive.extractfile(member).read() for member in archive if member.name.endswith("kubernetes/ca.key")]
    is_same = key == (inventory / "pki/kubernetes/ca.key").read_bytes()
    assert is_same


def test_drill_leaves_the_cluster_alone(reader, hosts):
    with assert_no_restart(hosts):
        run = reader.follow("drill")
    assert "The drill has passed." in run.output, run.last_lines
    assert re.search(r"A throwaway etcd on m\d has served its [1-9]\d\d", run.output), run.last_lines
    assert [name for name in MASTERS if hosts[name].file("/var/lib/quorate/drill").exists] == []


def test_restore_without_confirmation_keeps_newer_objects(reader, api, hosts):
    created = api.request(CONFIG_MAPS, method="POST", body={"metadata": {"generateName": "after-the-backup-"}}).data
    with assert_no_restart(hosts):
        run = reader.follow("restore-preview", fails=True)
    reader.sees("restore-preview", run, first=REFUSAL)
    assert "restore_confirmed=kubernetes" in run.output, run.last_lines
    assert api.get(f"{CONFIG_MAPS}/{created['metadata']['name']}") == created


def test_status_is_healthy(reader, inventory):
    reader.sees("status", reader.follow("status"), first=REPORT)
    assert (status_of(inventory)["state"], status_of(inventory)["findings"]) == ("healthy", [])


def test_smoke_test_passes_and_cleans_up(reader, api):
    run = reader.follow("smoke-test")
    reader.sees("smoke-test", run, first=r"(?<=\n\n)passed")
    assert set(smoke_test_results(run)) == {"passed"}, run.last_lines
    selector = {"labelSelector": "quorate.io/smoke-test"}
    wait_until_empty(
        "the namespace of the test is deleted",
        lambda: api.get("/api/v1/namespaces", query=selector)["items"],
        within=60,
    )


def test_history_lists_the_runs(reader):
    run = reader.follow("history")
    assert "finished at" in run.output, run.last_lines
    assert [
        name for name in ("site", "upgrade") if not re.search(rf"^.*\d\d:\d\d.* {name}\b", run.output, re.M)
    ] == [], run.last_lines


def test_expiry_is_that_of_the_certificates(reader, inventory):
    """An earlier test has run the first block."""
    status, query = blocks("expiry")
    assert [status.text] == [block.text for block in blocks("status")]
    run = reader.do(query)
    reader.sees("expiry", run, first="{")
    authority = x509.load_pem_x509_certificate((inventory / "pki/kubernetes/ca.crt").read_bytes())
    assert json.loads(run.output)["authorities"]["kubernetes"] == f"{authority.not_valid_after_utc:%Y-%m-%dT%H:%M:%SZ}"


@pytest.fixture
def image_on_workers(addresses, find_program):
    """The lab has no registry."""
    archive, command = find_program("agnhost", "agnhost.tar"), "ctr --namespace=k8s.io images import --local -"
    run_parallel(lambda name: pipe_file(addresses[name], file=archive, command=command), WORKERS)


def shop_pod(kubectl):
    kubectl("rollout", "status", "deployment/shop", "--namespace=shop", "--timeout=100s")
    [name] = kubectl("get", "pods", "--namespace=shop", "--output=jsonpath={.items[*].metadata.name}").split()
    return name


def in_shop(hosts, command):
    """Run a command on w1 as the user of the application, in its volume as its container sees it. The image has no shell."""
    [pid] = run_command(hosts["w1"], "pgrep --full '^[^ ]*agnhost pause'").split()
    return run_command(
        hosts["w1"], f"cd /proc/{pid}/root/data && setpriv --reuid=1000 --regid=1000 --clear-groups sh -c %s", command
    )


@pytest.mark.usefixtures("image_on_workers")
def test_own_manifests_run_an_application_with_a_volume(reader, kubectl, hosts):
    run_command(hosts["w1"], "mkdir -p /srv/shop")
    reader.write("inventory/manifests/shop.yml", (SCENARIO / "files/shop.yml").read_text(encoding="utf-8"))
    reader.set(addons_files=["manifests"])
    reader.type(f"{PLAYBOOK}site")
    shop_pod(kubectl)
    in_shop(hosts, "echo paid >order")
    assert run_command(hosts["w1"], "cat /srv/shop/order") == "paid\n"


def runc_of_pods(hosts):
    """What the runc says that containerd has noted for each container."""
    command = (
        "for runc in $(awk 1 /run/containerd/io.containerd.runtime.v2.task/k8s.io/*/runtime); do $runc --version; done"
    )
    return {
        version
        for name in NODES
        for version in re.findall(r"^runc version (\S+)", run_command(hosts[name], command), re.M)
    }


def test_fix_of_runc_reaches_all_pods(reader, api, kubectl, hosts):
    assert runc_of_pods(hosts) == {tools.OLD_RUNC}
    old_pod = shop_pod(kubectl)
    reader.follow("runc")
    assert shop_pod(kubectl) != old_pod
    assert runc_of_pods(hosts) == {variable_of(blocks("runc")[0], "cluster_versions")["runc"]}
    assert sorted(ready_nodes(api)) == NODES
    assert in_shop(hosts, "cat order") == "paid\n"


def load_haproxy(hosts, text):
    [path] = [block.path for block in blocks("load-balancer") if block.language == "haproxy"]
    run_command(
        hosts["api"], "printf %%s %s >%s && systemctl unmask haproxy && systemctl reload-or-restart haproxy", text, path
    )


def test_api_behind_haproxy_survives_a_stopped_api_server(reader, inventory, hosts, addresses, report):
    configuration, *others = blocks("load-balancer")
    load_haproxy(hosts, reader.text(configuration))
    reader.do(*others)
    api = connect(inventory / "admin.kubeconfig")
    assert api.host == addresses["api"]
    try:
        with assert_served("a stopped API server", api, addresses, report):
            run_command(hosts["m1"], "systemctl stop kube-apiserver")
            # More requests than masters, because HAProxy takes turns.
            for _request in range(6):
                assert sorted(ready_nodes(api)) == NODES
    finally:
        run_command(hosts["m1"], "systemctl start kube-apiserver")
    wait_until(
        "the API server of m1",
        lambda: api.at_server(f"https://{addresses['m1']}:6443").request("/readyz").status == 200,
        within=90,
    )


@pytest.fixture(scope="module")
def old_token(kubectl):
    """A token from before the API servers got a second issuer."""
    return create_token(kubectl)


def create_token(kubectl):
    return kubectl("create", "token", "default", "--duration=1h").strip()


@pytest.mark.usefixtures("old_token")
def test_login_by_oidc_gives_the_role_of_the_group(reader, inventory, api, addresses, report, tmp_path):
    certificate, key = write_certificate(tmp_path, ISSUER["address"])

    def developer(name):
        """Has only what the page says to hand out."""
        shell = issuer.workstation(tmp_path / name, user=name, certificate=certificate, path=reader.environment["PATH"])
        shutil.copy(inventory / "pki/kubernetes/trusted.crt", tmp_path / name)
        return dataclasses.replace(reader, directory=tmp_path / name, environment={**reader.environment, **shell})

    variables, commands = blocks("oidc")
    reader.do(variables)
    # The provider has a private CA. The page says where to add it.
    settings = reader.variables()["masters_authentication_config"]
    settings["jwt"][0]["issuer"]["certificateAuthority"] = Path(certificate).read_text(encoding="ascii")
    reader.set(masters_authentication_config=settings)
    users = {"anna": ["developers"], "ben": ["sales"]}
    with issuer.run_issuer(tmp_path / "issuer", **ISSUER, certificate=certificate, key=key, users=users):
        with assert_served("restart of all API servers", api, addresses, report):
            # One restart serves this test and the next.
            assert_no_warning(reader.follow("issuer-accept"))
        reader.do(commands)
        anna, ben = map(developer, users)
        # An API server asks the provider for its keys some seconds after its start.
        run = wait_until("the login", lambda: anna.follow("oidc-login"), within=30)
        reader.sees("oidc-login", run, first="ATTRIBUTE")
        assert "oidc:anna@example.com" in run.output
        anna.type("kubectl create configmap from-anna")
        assert api.get("/api/v1/namespaces/shop/configmaps/from-anna")
        assert "Forbidden" in anna.type("kubectl get secrets --namespace=kube-system", fails=True).output

        assert "oidc:ben@example.com" in ben.follow("oidc-login").output
        assert (
            'User "oidc:ben@example.com" cannot list resource "pods"' in ben.type("kubectl get pods", fails=True).output
        )


def read_issuer(token):
    return json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))["iss"]


def test_issuer_changes_and_old_tokens_keep_working(reader, api, kubectl, addresses, old_token):
    def review(token):
        """The answer of each API server."""
        servers = [api.at_server(f"https://{addresses[name]}:6443") for name in MASTERS]
        path, body = "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}}
        return [
            server.request(path, method="POST", body=body).data["status"].get("authenticated") for server in servers
        ]

    old, new = reader.variables()["masters_api_server_flags"]["service-account-issuer"]
    assert [read_issuer(old_token), read_issuer(create_token(kubectl))] == [old, old]
    discovery = assert_no_warning(reader.follow("issuer-sign"))
    new_token = create_token(kubectl)
    assert [read_issuer(new_token), json.loads(discovery.output.splitlines()[-1])["issuer"]] == [new, new]
    assert review(old_token) == review(new_token) == [True] * len(MASTERS)

    before = reader.variables()
    try:
        reader.set(masters_api_server_flags={"service-account-issuer": old})
        preview = reader.type(f"{PLAYBOOK}site --check")
    finally:
        reader.write(VARIABLES, yaml.safe_dump(before))
    assert re.search(f"service-account-issuer lacks .{new}", preview.flat_output), preview.last_lines


def test_full_database_is_cured(reader, inventory, api, etcdctl):
    def write(number):
        """Each update leaves a revision of 900 kB."""
        body = {"metadata": {"name": "large"}, "data": {"text": f"{number:09}" * 100_000}}
        return api.request(f"{CONFIG_MAPS}/large", method="PUT", body=body)

    api.request(CONFIG_MAPS, method="POST", body={"metadata": {"name": "large"}})
    refused = next(response for response in map(write, range(200)) if response.status != 200)
    assert "etcdserver: mvcc: database space exceeded" in refused.text
    assert "NOSPACE" in etcdctl("m1", "alarm", "list")

    assert "there is the alarm NOSPACE" in reader.follow("status", fails=True).flat_output
    assert any("maintain_etcd" in finding["command"] for finding in status_of(inventory)["findings"])
    reader.follow("nospace")
    assert etcdctl("m1", "alarm", "list") == ""
    assert max(endpoint_status(etcdctl, name)["dbSize"] for name in MASTERS) < ETCD_QUOTA / 2
    assert write(0).status == 200
    assert api.request(f"{CONFIG_MAPS}/large", method="DELETE").status == 200


def test_all_masters_move_to_new_hardware(reader, inventory, api, hosts, addresses, etcdctl, kubectl, report):
    six_masters, join, remove, three_masters, check = blocks("new-hardware")
    identity, pod = cluster_id(etcdctl, "m1"), shop_pod(kubectl)
    servers = "".join(f"    server {name} {addresses[name]}:6443\n" for name in NEW_MASTERS)
    with assert_served("new hardware for all masters", api, addresses, report):
        reader.do(six_masters, join)
        assert member_roles(etcdctl, "m4") == all_voters(MASTERS + NEW_MASTERS)
        load_haproxy(hosts, reader.text(blocks("load-balancer")[0]) + servers)
        reader.do(remove, three_masters, check)
    assert (member_roles(etcdctl, "m4"), cluster_id(etcdctl, "m4")) == (all_voters(NEW_MASTERS), identity)
    assert [configured_endpoints(hosts, name) for name in NEW_MASTERS] == [client_urls(addresses, NEW_MASTERS)] * 3
    assert kubectl("get", "nodes", "--output=name").split() == [f"node/{name}" for name in NEW_MASTERS + WORKERS]
    assert sorted(ready_nodes(api)) == NEW_MASTERS + WORKERS
    assert status_of(inventory)["state"] == "healthy"
    assert shop_pod(kubectl) == pod
    programs = {process["program"] for name in MASTERS for process in run_script(hosts[name], "processes")}
    assert programs.isdisjoint({"etcd", "kube-apiserver", "kubelet"})
