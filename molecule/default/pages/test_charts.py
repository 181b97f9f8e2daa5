"""A chart from a repository, and an operator with an object that it has to report as ready."""

from __future__ import annotations

import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from lab import helm, paths
from tests import self_signed, web_server
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.wait import wait_until
from tests.manual.reader import VARIABLES

pytestmark = pytest.mark.usefixtures("healthy_cluster")

FILES = Path(__file__).with_name("files")
DATABASE = "/apis/example.com/v1/namespaces/shop/databases/orders"


@pytest.fixture
def reader_with_helm(editing_reader, kubectl):
    directory = helm.install(paths.cache()).parent
    environment = editing_reader.environment
    environment["PATH"] = f"{directory}{os.pathsep}{environment['PATH']}"
    environment["HELM_CACHE_HOME"] = str(editing_reader.directory / "helm")
    editing_reader.set(artifacts_cache=str(editing_reader.directory / "cache"))
    yield editing_reader
    editing_reader.write(VARIABLES, yaml.safe_dump({**editing_reader.variables(), "addons_extra": {}}))
    editing_reader.follow("call-playbook")
    kubectl("delete", "namespace/shop", "crd/databases.example.com", "--ignore-not-found")


@pytest.fixture
def repository(reader_with_helm, kubectl):
    """The URL of a server with the chart shop. Its pods run the image of CoreDNS, which each node has."""
    reader = reader_with_helm
    image = kubectl("get", "deployment/coredns", "--namespace=kube-system", "--output=jsonpath={..image}")
    shutil.copytree(FILES / "shop", reader.directory / "shop")
    reader.write("shop/values.yaml", f"image: {image}")
    reader.type("helm package shop --destination=packed && helm repo index packed")
    certificate = self_signed.write_certificate(reader.directory)
    reader.environment["SSL_CERT_FILE"] = certificate[0]
    web = web_server.Web(certificate)
    web.files = {f"/{path.name}": path.read_bytes() for path in reader.directory.glob("packed/*")}
    yield web.url
    web.stop()


def install_chart_of_a_repository(reader_with_helm, repository):
    reader = reader_with_helm.replacing({"https://charts.example.com": repository})
    reader.write("values.yml", "{replicas: 1, password: none}")
    assert "coredns" in reader.follow("chart-images").output

    reader.set(vault_shop_password=TEST_SECRET)
    assert TEST_SECRET not in reader.follow("chart-install").output

    output = reader.follow("chart-check").output
    assert ("deployed" in output, output.count(" Running ")) == (True, 2), output
    assert "ScalingReplicaSet" in reader.follow("chart-inspect").output
    assert "/1.4.2/" in (reader.directory / "inventory/artifacts.lock.txt").read_text(encoding="utf-8")


def install_operator_and_report_its_object_as_ready(reader_with_helm, api):
    """The test does the work of the operator, and site has to wait for it."""
    shutil.copytree(FILES / "operator", reader_with_helm.directory / "inventory/charts/operator")
    database = "{apiVersion: example.com/v1, kind: Database, metadata: {name: orders}}"
    reader_with_helm.write("inventory/manifests/database.yml", database)
    with ThreadPoolExecutor() as pool:
        run = pool.submit(lambda: reader_with_helm.follow("own-add-on"))
        wait_until("the database", lambda: run.done() or api.request(DATABASE).status == 200, within=300)
        with pytest.raises(TimeoutError):
            run.result(timeout=20)
        ready = {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}
        merge = {"Content-Type": "application/merge-patch+json"}
        assert api.request(f"{DATABASE}/status", method="PATCH", body=ready, headers=merge).status == 200
        run.result()


def test_chart_is_installed_and_site_waits_for_an_operator(reader_with_helm, repository, api):
    install_chart_of_a_repository(reader_with_helm, repository)
    install_operator_and_report_its_object_as_ready(reader_with_helm, api)
