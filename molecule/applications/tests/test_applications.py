"""The guestbook of docs/first-application.md, from empty hosts through a power cut and an upgrade until all is off again.

Each test continues from the state that the previous one left. All that was typed and printed is in terminal.log, in the ephemeral directory.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import re
import ssl
from pathlib import Path

import pytest
import yaml

from lab import helm, paths
from lab import inventory as lab_inventory
from lab.versions import CURRENT
from tests.cluster.guestbook import Guestbook, Writer
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.notebook import Notebook
from tests.cluster.playbook import assert_unchanged, read_objects_confirmation, smoke_test_results
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.wait import wait_until, wait_until_empty
from tests.manual import tools
from tests.manual.reader import VARIABLES, Reader, blocks

HOSTS = (Path(__file__).resolve().parents[1] / "inventory/hosts.yml").read_text(encoding="utf-8")
VOLUMES = "/api/v1/persistentvolumes"
PLAYBOOK = "ansible-playbook quorate.kubernetes."
ADDRESS, GREETING, ENTRY = "192.168.77.240", "Hello 192.168.77.1, ", "Anna was here"
# MetalLB elects the node by this hash. The volume is on the other one, so that the application outlives the power cut.
ANNOUNCER, KEEPER = sorted(["w1", "w2"], key=lambda name: hashlib.sha256(f"{name}#{ADDRESS}".encode()).digest())


@pytest.fixture(scope="session")
def addresses():
    return {
        name: host["ansible_host"] for group in yaml.safe_load(HOSTS).values() for name, host in group["hosts"].items()
    }


@pytest.fixture
def reader(inventory, find_program):
    real = {"192.0.2.": "192.168.77.", "~/.ansible/collections": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
    path = [helm.install(paths.cache()).parent, find_program("kubernetes", "kubectl").parent, os.environ["PATH"]]
    shell = {
        "PATH": os.pathsep.join(map(str, path)),
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    return Reader(inventory.parent, real, shell)


@pytest.fixture
def guestbook(reader):
    return Guestbook(ADDRESS, ssl.create_default_context(cafile=reader.directory / "example.crt"))


@pytest.fixture
def volume(api):
    """The directory of the only volume."""
    [found] = api.get("/api/v1/persistentvolumes")["items"]
    return found["spec"]["local"]["path"]


def add_variables_of_the_page(reader):
    reader.do(blocks("guestbook")[1])
    rows = reader.variables()["addons_extra"]
    image = f"docker.io/library/busybox:{reader.variables()['cluster_versions']['busybox']}"
    # The chart ignores the password, but the search for secrets does not.
    rows["guestbook"]["values"] |= {
        "image": image,
        "nodeSelector": {"kubernetes.io/hostname": KEEPER},
        "password": TEST_SECRET,
    }
    reader.set(addons_extra=rows)


def ready_pods(api, selector):
    """The node of each ready pod, by its name."""
    return {
        pod["metadata"]["name"]: pod["spec"]["nodeName"]
        for pod in api.get("/api/v1/pods", query={"labelSelector": selector})["items"]
        if "deletionTimestamp" not in pod["metadata"]
        and any((one["type"], one["status"]) == ("Ready", "True") for one in pod["status"].get("conditions", []))
    }


def wait_for_traefik(api):
    wait_until(
        "Traefik on both workers",
        lambda: sorted(ready_pods(api, "k8s-app=traefik").values()) == ["w1", "w2"],
        within=180,
        every=1,
    )


def announcers(api):
    return [one["status"]["node"] for one in api.get("/apis/metallb.io/v1beta1/servicel2statuses")["items"]]


@contextlib.contextmanager
def assert_no_write_is_lost(event, guestbook, report):
    with Writer(guestbook) as writer:
        writer.wait_for_writes()
        yield
        writer.wait_for_writes()
    report(f"{event}: {writer.summary()}")
    assert {*writer.acknowledged} - {*guestbook.read()} == set()


def test_preview_of_empty_hosts(reader, inventory, hosts):
    reader.write("inventory/hosts.yml", HOSTS)
    reader.set(**yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8")))
    reader.set(cluster_versions={"runc": tools.OLD_RUNC}, pki_archive_passphrase=TEST_SECRET)
    reader.do(blocks("guestbook")[0])
    add_variables_of_the_page(reader)
    run = reader.type(f"{PLAYBOOK}site --check --diff")
    assert "record add-ons metrics-server, storage, load-balancer, ingress, guestbook" in run.flat_output, (
        run.last_lines
    )
    assert "install release guestbook/guestbook" in run.flat_output, run.last_lines
    assert [name for name, host in hosts.items() if host.file("/opt/quorate").exists] == []
    assert not (inventory / "pki").exists()


def test_one_run_builds_the_cluster_and_the_application(reader, kubectl):
    reader.do(blocks("guestbook")[2])
    assert (
        kubectl("get", "deployment/guestbook", "--namespace=guestbook", "--output=jsonpath={.status.readyReplicas}")
        == "1"
    )


def test_route_has_https_and_the_address_of_the_client(reader, hosts, volume):
    greeting, entry = reader.follow("guestbook-https").output.splitlines()[-2:]
    assert (greeting[: len(GREETING)], entry) == (GREETING, ENTRY)
    assert run_command(hosts[KEEPER], "cat %s", f"{volume}/entries") == f"{ENTRY}\n"
    assert hosts[KEEPER].file(os.path.dirname(volume)).mode == 0o700


def test_ingress_has_http_and_https(reader, api, guestbook):
    reader.follow("guestbook-ingress")
    for context in (guestbook.context, None):
        assert Guestbook(ADDRESS, context, "book.example.com").read()[0].startswith(GREETING)
    status = api.get("/apis/networking.k8s.io/v1/namespaces/guestbook/ingresses/book")["status"]
    assert [one["ip"] for one in status["loadBalancer"]["ingress"]] == [ADDRESS]


def test_load_adds_pods(reader, api):
    assert len(ready_pods(api, "app=guestbook")) == 1
    reader.follow("guestbook-load")
    wait_until("more pods", lambda: len(ready_pods(api, "app=guestbook")) > 1, within=60)


def test_deleted_namespace_returns_with_its_entries(reader, api, inventory, guestbook, volume):
    assert "does not contain the data of 1 PersistentVolume" in reader.type(f"{PLAYBOOK}backup").flat_output
    assert guestbook.request("after the backup").status == 201
    reader.type("kubectl delete namespace guestbook")
    wait_until("Traefik drops the route", lambda: guestbook.request().status == 404, within=30)

    preview = assert_unchanged(reader.follow("objects-preview", fails=True))
    assert api.request("/api/v1/namespaces/guestbook").status == 404
    example = "restore_objects_confirmed=3f9a1c07b2de"
    listed = reader.replacing({example: read_objects_confirmation(preview)}).follow("objects-confirm")
    assert re.search(r"persistentvolumeclaim/guestbook +Bound", listed.output), listed.last_lines

    assert guestbook.read()[1:] == [ENTRY, "after the backup"]
    assert ENTRY in Guestbook(ADDRESS, guestbook.context, "book.example.com").read()
    assert [one["spec"]["local"]["path"] for one in api.get("/api/v1/persistentvolumes")["items"]] == [volume]
    assert [path.name for path in (inventory / ".objects").iterdir()] == [".gitignore"]


def test_single_objects_return(reader, guestbook):
    names = "deployment/guestbook,service/guestbook"
    reader.type(f"kubectl delete --namespace=guestbook {names.replace(',', ' ')}")
    chosen = reader.replacing({"=shop": "=guestbook", "deployment/web,secret/database": names})
    preview = chosen.follow("single-objects", fails=True)
    chosen.replacing({"\n": f" -e {read_objects_confirmation(preview)}\n"}).follow("single-objects")
    assert ENTRY in guestbook.read()


def test_released_volume_is_deleted_with_its_data_on_request(reader, api, hosts, kubectl):
    notebook = Notebook(api, kubectl)
    notebook.deploy()
    notebook.write("a-line")
    [volume] = [one for one in api.get(VOLUMES)["items"] if one["spec"]["claimRef"]["namespace"] == "default"]
    name, path = volume["metadata"]["name"], volume["spec"]["local"]["path"]
    reader.type(f"kubectl delete statefulset/notebook pvc/{volume['spec']['claimRef']['name']}")
    assert any(host.file(path).exists for host in hosts.values())
    reader.replacing({"NAME": name}).follow("delete-volume")
    wait_until("the end of the volume", lambda: api.request(f"{VOLUMES}/{name}").status == 404, within=120)
    assert not any(host.file(path).exists for host in hosts.values())


def test_second_run_changes_nothing(reader):
    assert_unchanged(reader.type(f"{PLAYBOOK}site"))


def test_status_is_healthy(reader, inventory):
    reader.type(f"{PLAYBOOK}status")
    status = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))
    assert status["state"] == "healthy", status["findings"]


def test_smoke_test_covers_the_add_ons_and_leaves_no_volume(reader, api, hosts, volume):
    run = reader.type(f"{PLAYBOOK}smoke_test")
    assert set(smoke_test_results(run)) == {"passed"}, run.last_lines
    assert [title for title in ("Volumes", "LoadBalancer", "Ingress") if title not in run.output] == []
    assert len(api.get("/api/v1/persistentvolumes")["items"]) == 1
    assert [path for host in hosts.values() for path in host.run("ls -d /var/lib/local-path/*").stdout.split()] == [
        volume
    ]


def test_add_ons_lack_no_permission(kubectl):
    for namespace, selector in (
        ("metallb-system", "k8s-app"),
        ("kube-system", "k8s-app in (traefik, local-path-provisioner)"),
    ):
        lines = kubectl("logs", f"--namespace={namespace}", f"--selector={selector}", "--tail=-1").splitlines()
        assert lines
        assert [line for line in lines if "forbidden: User" in line] == []


def test_address_moves_when_its_node_loses_power(reader, api, guestbook, report):
    wait_until("the election", lambda: announcers(api) == [ANNOUNCER], within=60)
    with assert_no_write_is_lost("power cut of the announcing node", guestbook, report):
        run_lab_command("kill", ANNOUNCER)
    assert KEEPER in announcers(api)
    wait_until(
        "Traefik lacks a pod", lambda: [*ready_pods(api, "k8s-app=traefik").values()] == [KEEPER], within=120, every=1
    )
    assert "nodes are NotReady" in assert_unchanged(reader.type(f"{PLAYBOOK}site --limit masters")).flat_output
    with assert_no_write_is_lost("its return", guestbook, report):
        run_lab_command("start", ANNOUNCER)
        wait_until("the address is back", lambda: announcers(api) == [ANNOUNCER], within=180, every=1)
        wait_for_traefik(api)


def test_upgrade_drains_each_node(reader, api, guestbook, report):
    before = ready_pods(api, "k8s-app=traefik") | ready_pods(api, "app=guestbook")
    reader.set(cluster_versions={"runc": CURRENT["runc"]})
    with assert_no_write_is_lost("upgrade", guestbook, report):
        reader.type(f"{PLAYBOOK}upgrade")
        wait_for_traefik(api)
    assert before.keys().isdisjoint(ready_pods(api, ""))


def test_new_flag_replaces_the_pods_of_traefik(reader, guestbook, report):
    reader.follow("ingress-settings")
    with assert_no_write_is_lost("rolling update of Traefik", guestbook, report):
        reader.type(f"{PLAYBOOK}site")
    assert Guestbook(ADDRESS, None, "book.example.com").request().status == 301


def test_remove_refuses_to_abandon_the_volume(reader, guestbook, volume):
    run = assert_unchanged(reader.type(f"{PLAYBOOK}remove -e remove_hosts={KEEPER}", fails=True))
    expected = ("guestbook/guestbook", volume, "remove_abandon_volumes=true")
    assert [words for words in expected if words not in run.flat_output] == [], run.last_lines
    assert ENTRY in guestbook.read()


def test_everything_off_leaves_only_the_data(reader, api, hosts, guestbook, volume):
    entries = guestbook.read()[1:]
    variables, site = blocks("guestbook-off")
    reader.write(VARIABLES, yaml.safe_dump(reader.variables() | yaml.safe_load(variables.text)))
    reader.do(site)

    def other_pods():
        return [
            pod["metadata"]["name"]
            for pod in api.get("/api/v1/pods", query={"labelSelector": "k8s-app!=kube-dns"})["items"]
        ]

    wait_until_empty("only CoreDNS runs", other_pods, within=60)
    assert sorted(one["metadata"]["name"] for one in api.get("/api/v1/services")["items"]) == ["kube-dns", "kubernetes"]
    assert api.get("/api/v1/namespaces/guestbook/persistentvolumeclaims/guestbook")["status"]["phase"] == "Bound"
    assert run_command(hosts[KEEPER], "cat %s", f"{volume}/entries").splitlines() == entries


def test_traefik_does_not_take_the_port_of_a_web_server(reader, hosts):
    add_variables_of_the_page(reader)
    reader.set(addons_load_balancer_addresses=[], addons_metrics_server=False)
    run_command(
        hosts[KEEPER],
        "systemd-run --unit=web --property=RuntimeDirectory=web python3 -m http.server --directory=/run/web 80",
    )
    try:
        wait_until("the web server", lambda: run_command(hosts[KEEPER], "ss -Hltn sport = 80"), within=30)
        run = assert_unchanged(reader.type(f"{PLAYBOOK}site", fails=True))
    finally:
        run_command(hosts[KEEPER], "systemctl stop web")
    assert f"{KEEPER}: Its port 80 is in use" in run.flat_output, run.last_lines


def test_application_returns_with_its_data_on_host_ports(reader, addresses, guestbook):
    reader.type(f"{PLAYBOOK}site")
    for name in (ANNOUNCER, KEEPER):
        greeting, entry, *_others = dataclasses.replace(guestbook, address=addresses[name]).read()
        assert (greeting[: len(GREETING)], entry) == (GREETING, ENTRY)


def test_reset_of_the_node_keeps_the_data(reader, hosts, volume):
    reader.type(
        f"{PLAYBOOK}reset --limit {KEEPER} -e reset_confirmed=true -e reset_abandon_volumes=true -e reset_delete_data=true"
    )
    assert not hosts[KEEPER].file("/var/lib/kubelet").exists
    assert run_command(hosts[KEEPER], "head -n 1 %s", f"{volume}/entries") == f"{ENTRY}\n"
