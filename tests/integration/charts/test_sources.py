"""Charts from archives, repositories and registries, before a cluster exists."""

from __future__ import annotations

import base64
import hashlib
import re
import shutil
import subprocess

import pytest

from tests import self_signed, web_server
from tests.cluster import registry
from tests.cluster.secrets import TEST_SECRET
from tests.integration.api.harness import wait_for

long = pytest.mark.long
ARCHIVE = "packed/shop-1.0.0.tgz"
LOGIN = {"version": "1.0.0", "username": registry.USER, "password": "{{ vault_word }}"}


@pytest.fixture
def repository(new):
    """The row of a chart in a repository, and a function that publishes the chart."""
    web = web_server.Web(certificate := self_signed.write_certificate(new.folder))
    web.login = "Basic " + base64.b64encode(f"{registry.USER}:{TEST_SECRET}".encode()).decode()

    def publish():
        new.helm("package", "shop", "--destination=packed")
        new.helm("repo", "index", "packed")
        web.files |= {f"/charts/{path.name}": path.read_bytes() for path in new.folder.glob("packed/*")}

    publish()
    yield {"repository": f"{web.url}/charts", "ca_file": certificate[0], **LOGIN}, publish
    web.stop()


@pytest.fixture
def oci(new):
    """The same for a registry."""
    certificate, key = self_signed.write_certificate(new.folder)
    config = (
        registry.CONFIG.replace(registry.HOST, "127.0.0.1:0")
        .replace("registry.crt", certificate)
        .replace("registry.pem", key)
    )
    (new.folder / "registry.yml").write_text(config + registry.LOGIN)
    (new.folder / "users").write_text(f"{registry.USER}:{registry.PASSWORD_HASH}\n")
    log = new.folder / "registry.log"
    with (
        log.open("w") as file,
        subprocess.Popen(
            ["docker-registry", "serve", "registry.yml"], cwd=new.folder, stdout=file, stderr=file
        ) as process,
    ):
        try:
            wait_for(lambda: "listening on" in log.read_text(), description="the registry")
            host = re.findall(r"listening on ([\d.:]+)", log.read_text())[0]
            new.helm(
                "registry",
                "login",
                host,
                f"--ca-file={certificate}",
                f"--username={registry.USER}",
                f"--password={TEST_SECRET}",
            )

            def publish():
                new.helm("package", "shop", "--destination=packed")
                new.helm("push", ARCHIVE, f"oci://{host}/charts", f"--ca-file={certificate}")

            publish()
            yield {"chart": f"oci://{host}/charts/shop", "ca_file": certificate, **LOGIN}, publish
        finally:
            process.kill()


def pin(node):
    return f"{hashlib.sha256((node.folder / ARCHIVE).read_bytes()).hexdigest()}  chart-{node.namespace}.shop/1.0.0/all/shop.tgz\n"


@pytest.mark.parametrize("source", ["repository", pytest.param("oci", marks=long)])
def test_remote_chart_is_pinned_and_cached(new, source, request):
    row, publish = request.getfixturevalue(source)
    assert not new.run(row=row, stop_after="checks")["changed"]
    assert (new.folder / "artifacts.lock.txt").read_text() == pin(new)

    (new.folder / "shop/values.yaml").write_text("greeting: replaced\n")
    publish()
    assert "+  greeting: hello" in new.run(row={**row, "values_files": ["vault.yml"]}, check=True)["output"]
    assert [call[1] for call in new.calls()] == ["version", "template"]
    shutil.rmtree(new.folder / "cache")
    assert "artifacts.lock.txt expects SHA-256" in new.refusal(row=row, stop_after="checks")


@long
@pytest.mark.parametrize("source", ["repository", "oci"])
def test_only_a_real_run_with_a_good_download_pins(new, source, request):
    row, _publish = request.getfixturevalue(source)
    for wrong, cause in [
        ({"password": "{{ vault_word }}2"}, "401"),
        ({"version": "2.0.0"}, "not found"),
        ({"ca_file": ""}, "certificate"),
    ]:
        assert cause in new.refusal(row={**row, **wrong}, stop_after="checks")
    assert new.run(row=row, check=True)["changed"]
    assert not (new.folder / "artifacts.lock.txt").exists()


@long
def test_login_of_the_user_counts(new, oci):
    assert new.run(row={**oci[0], "username": "", "password": ""}, check=True)["changed"]


@long
def test_plain_http_needs_a_pin(new, request):
    web = web_server.Web()
    request.addfinalizer(web.stop)
    new.helm("package", "shop", "--destination=packed")
    new.helm("repo", "index", "packed")
    web.files |= {f"/{path.name}": path.read_bytes() for path in new.folder.glob("packed/*")}
    row = {"repository": web.url, "version": "1.0.0"}
    assert "plain HTTP" in new.refusal(row=row, stop_after="checks")
    (new.folder / "artifacts.lock.txt").write_text(pin(new))
    assert new.run(row=row, check=True)["changed"]


@long
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({"helm": "./nothing"}, "was not found. Install it"),
        ({"values": {"greeting": None}}, "a greeting is needed"),
        ({"values": {"replicas": "*{{ vault_word }}"}}, "unknown anchor"),
        ({"row": {"chart": ARCHIVE, "version": "2.0.0"}}, 'has "1.0.0"'),
        ({"row": {"chart": "hosts"}}, "is not a chart archive"),
        ({"row": {"values_files": ["hosts"]}}, "hosts: it is not a mapping"),
    ],
)
def test_mistake_is_found_before_the_run(new, arguments, expected):
    new.helm("package", "shop", "--destination=packed")
    assert expected in new.refusal(stop_after="checks", **arguments)


@long
def test_chart_that_asks_the_cluster_does_not_stop_its_bootstrap(new):
    (new.folder / "shop/templates/check.yaml").write_text(
        '{{ if not (.Capabilities.APIVersions.Has "a.b/v1") }}{{ fail "no a.b" }}{{ end }}'
    )
    assert "cannot be rendered yet" in new.run(stop_after="checks")["output"]
