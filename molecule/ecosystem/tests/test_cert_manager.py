"""The guestbook gets its certificate from Pebble, which really validates each challenge through Traefik."""

from __future__ import annotations

import base64
import dataclasses
import json
import re
import socket
import ssl
from urllib.request import HTTPSHandler, ProxyHandler, build_opener

import pytest
import yaml

from lab import platform
from lab.archive import Image, docker_archive
from tests.catalog.sources import locate_chart
from tests.cluster.guestbook import Guestbook
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import ROOT
from tests.cluster.openssl import openssl
from tests.cluster.playbook import assert_unchanged
from tests.cluster.servers import run_server
from tests.cluster.ssh import free_port, pipe_file
from tests.cluster.upstream_charts import render_chart
from tests.cluster.wait import wait_until
from tests.cluster.workload import IMAGE_COMMANDS
from tests.manual.reader import blocks

# This machine in the network of the lab, and the node with Traefik.
MACHINE, NODE = "192.168.77.1", "192.168.77.11"
NAME, INGRESS_NAME = "guestbook.example.com", "notes.example.com"
# In seconds. cert-manager renews a certificate after two thirds of this time.
LIFETIME = 150


@dataclasses.dataclass(frozen=True)
class AcmeServer:
    issuer_settings: dict[str, str]
    root_ca: str


@pytest.fixture(scope="module")
def pebble(tmp_path_factory):
    directory = tmp_path_factory.mktemp("pebble")
    certificate, key = directory / "tls.crt", directory / "tls.key"
    request = f"req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:{MACHINE}"
    openssl(*request.split(), "-keyout", str(key), "-out", str(certificate)).check_returncode()
    config = {
        "listenAddress": f"{MACHINE}:{free_port()}",
        "managementListenAddress": f"{MACHINE}:{free_port()}",
        "certificate": str(certificate),
        "privateKey": str(key),
        "httpPort": 80,
        "certificateValidityPeriod": LIFETIME,
    }
    (directory / "pebble.json").write_text(json.dumps({"pebble": config}), encoding="utf-8")
    dns = f"127.0.0.1:{free_port()}"
    only_dns = f"-http01= -https01= -tlsalpn01= -management=127.0.0.1:{free_port()}"
    # Without reused authorizations, a renewal needs a challenge too.
    variables = "PEBBLE_AUTHZREUSE=0 PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0"
    opener = build_opener(ProxyHandler({}), HTTPSHandler(context=ssl.create_default_context(cafile=certificate)))

    def read_root_ca():
        with opener.open(f"https://{config['managementListenAddress']}/roots/0", timeout=20) as response:
            return response.read().decode()

    settings = {
        "server": f"https://{config['listenAddress']}/dir",
        "caBundle": base64.b64encode(certificate.read_bytes()).decode(),
    }
    with (
        run_server(
            f"pebble-challtestsrv -dns01={dns} -defaultIPv4={NODE} -defaultIPv6= {only_dns}", directory=directory
        ),
        run_server(f"env {variables} pebble -config=pebble.json -dnsserver={dns}", directory=directory),
    ):
        yield AcmeServer(settings, wait_until("Pebble answers", read_root_ca, within=60))


def import_image(archive):
    pipe_file(NODE, file=archive, command=IMAGE_COMMANDS["containerd"][1])


def import_cert_manager(objects, program, archive):
    """Give the node the program of the lab under the name of each image of the chart."""
    for name, part in set(re.findall(r"(quay\.io/jetstack/cert-manager-(\w+):[\w.-]+)", json.dumps(objects))):
        image = Image(name, "cert-manager", architecture=platform.architecture(), entrypoint=("/cert-manager", part))
        archive.write_bytes(docker_archive(image, program.read_bytes()))
        import_image(archive)


@pytest.fixture(scope="module")
def first_application(reader, hosts, kubectl, find_program):
    """Add the guestbook to the inventory. Host ports and a static volume replace two add-ons."""
    import_image(find_program("busybox", "busybox.tar"))
    run_command(hosts["m1"], "install -d -o 1000 /srv/guestbook")
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "10Mi"}, "hostPath": {"path": "/srv/guestbook"}}
    volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "guestbook"}, "spec": spec}
    kubectl("apply", "--filename=-", stdin=json.dumps(volume))
    variables = yaml.safe_load(blocks("guestbook")[1].text)
    entry = variables["addons_extra"]["guestbook"]
    entry["chart"] = str(ROOT / "docs/examples/guestbook")
    entry["values"]["image"] = f"docker.io/library/busybox:{reader.variables()['cluster_versions']['busybox']}"
    reader.set(**{name: variables[name] for name in ("addons_ingress", "addons_ingress_certificate", "addons_extra")})


@pytest.fixture(scope="module")
def guestbook(reader, inventory, pebble, first_application, find_program, tmp_path_factory):  # noqa: ARG001
    """A client that trusts only Pebble, after the run that installs everything."""
    manifest, variables, site = blocks("acme")
    issuer, certificate = yaml.safe_load_all(manifest.text)
    issuer["spec"]["acme"] |= pebble.issuer_settings
    reader.write(manifest.path, yaml.safe_dump_all([issuer, certificate]))
    reader.do(variables)
    entry = locate_chart(reader.variables()["addons_extra"]["cert-manager"])
    # In place of DNS records, for the self check.
    entry["values"]["hostAliases"] = [{"ip": NODE, "hostnames": [NAME, INGRESS_NAME]}]
    reader.set(addons_extra={"cert-manager": entry})
    objects = render_chart("cert-manager", entry, inventory=inventory)
    archive = tmp_path_factory.mktemp("images") / "image.tar"
    import_cert_manager(objects, find_program("cert_manager", "cert-manager"), archive)
    reader.do(site)
    yield Guestbook(NODE, ssl.create_default_context(cadata=pebble.root_ca))
    # The certificate expires once Pebble has stopped, so later runs must not wait for it.
    reader.set(addons_extra={"certificates": reader.variables()["addons_extra"]["certificates"] | {"health": []}})


def read_served_expiry(guestbook):
    with (
        socket.create_connection((NODE, 443), timeout=10) as plain,
        guestbook.context.wrap_socket(plain, server_hostname=NAME) as connection,
    ):
        return ssl.cert_time_to_seconds(connection.getpeercert()["notAfter"])


@pytest.fixture(scope="module")
def first_expiry(guestbook):
    return wait_until("Traefik serves the certificate", lambda: read_served_expiry(guestbook), within=30)


@pytest.mark.usefixtures("first_expiry")
def test_one_run_gives_the_guestbook_a_certificate(reader, pebble):
    reader.write("pebble.crt", pebble.root_ca)
    visitor = reader.replacing({"curl ": f"curl --cacert pebble.crt --resolve {NAME}:443:{NODE} "})
    output = visitor.follow("acme-check").output
    assert f"Hello {MACHINE}, " in output
    assert re.fullmatch(r"[\d-]+T[\d:]+Z", output.splitlines()[-1])
    assert re.search(r"/acme +True", reader.follow("acme-reason").output)


def test_annotated_ingress_gets_its_own_certificate(reader, guestbook):
    reader.follow("acme-ingress")
    assert dataclasses.replace(guestbook, host=INGRESS_NAME).read()[0].startswith(f"Hello {MACHINE}, ")


@pytest.mark.usefixtures("guestbook")
def test_second_run_changes_nothing(reader):
    assert_unchanged(reader.do(blocks("acme")[2]))


def test_certificate_is_renewed_without_a_run(guestbook, first_expiry):
    wait_until(
        "a later certificate", lambda: read_served_expiry(guestbook) > first_expiry, within=2 * LIFETIME, every=2
    )
    assert guestbook.read()[0].startswith(f"Hello {MACHINE}, ")
