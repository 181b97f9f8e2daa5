"""Upgrades that give a CustomResourceDefinition a new storage version."""

from __future__ import annotations

import base64
import http.server
import json
import ssl
import threading

import pytest
import yaml

from tests.integration.api import harness

from . import shop

pytestmark = pytest.mark.long

PLACES = ["templates", "crds"]


class Converter(http.server.BaseHTTPRequestHandler):
    """The conversion webhook of an operator. No kubelet runs its pod, so the test says which versions it knows."""

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        wanted = request["desiredAPIVersion"]
        versions = {name.rpartition("/")[2] for name in (wanted, *(one["apiVersion"] for one in request["objects"]))}
        review["response"] = {
            "uid": request["uid"],
            "result": {"status": "Success" if versions <= self.server.versions else "Failure"},
            "convertedObjects": [one | {"apiVersion": wanted} for one in request["objects"]],
        }
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(review).encode())

    def log_message(self, *_arguments):
        pass


@pytest.fixture
def webhook(tmp_path):
    authority = harness.Authority(tmp_path / "webhook")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.issue("webhook", common_name="webhook", address="127.0.0.1"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Converter) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.versions = {"v1"}
        client = {
            "url": f"https://127.0.0.1:{server.server_port}",
            "caBundle": base64.b64encode(authority.path.read_bytes()).decode(),
        }
        server.conversion = {
            "strategy": "Webhook",
            "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": client},
        }
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


class Operator:
    """A release with one definition, and one object of it."""

    def __init__(self, node, place):
        self.node, self.place = node, place
        self.group = f"{node.namespace}.example.com"

    def deploy(self, versions, *, conversion=None, hook_fails=False, **options):
        """`versions` has the fields of each. The last one is the storage version."""
        definition = shop.definition(self.group)
        definition["spec"]["versions"] = []
        for name, fields in versions.items():
            spec = {"type": "object", "properties": {field: {"type": "string"} for field in fields}}
            schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}
            version = {"name": name, "served": True, "storage": name == list(versions)[-1], "schema": schema}
            definition["spec"]["versions"].append(version)
        if conversion:
            definition["spec"]["conversion"] = conversion
        (self.node.folder / "shop" / self.place).mkdir(exist_ok=True)
        (self.node.folder / "shop" / self.place / "carts.yaml").write_text(yaml.safe_dump(definition))
        if hook_fails:
            # The API server refuses a ConfigMap with this name at once.
            hook = shop.thing("ConfigMap", "Not_A_Name", hook="post-upgrade")
            return self.node.run({"objects": [hook]}, fails=True)
        return self.node.run(**options)

    def get_path(self, version="v1"):
        return f"/apis/{self.group}/{version}/namespaces/{self.node.namespace}/carts"

    def create(self, **spec):
        cart = shop.thing("Cart", "one", apiVersion=f"{self.group}/v1", spec=spec)
        assert self.node.cluster.api.request(self.get_path(), method="POST", body=cart).status == 201

    def write(self, **spec):
        """Change the object as soon as that is possible, and return its spec."""
        api, path = self.node.cluster.api, f"{self.get_path()}/one"
        headers = {"Content-Type": "application/merge-patch+json"}
        harness.wait_for(
            lambda: api.request(path, method="PATCH", body={"spec": spec}, headers=headers).status == 200,
            description="a write",
        )
        return api.get(path)["spec"]

    def list_served(self):
        versions = self.node.cluster.get("crd", f"carts.{self.group}")["spec"]["versions"]
        return {version["name"] for version in versions if version["served"]}


@pytest.mark.parametrize("place", PLACES)
def test_storage_version_that_lacks_a_field_is_refused(node, place):
    operator = Operator(node, place)
    operator.deploy({"v1": ["size", "colour"]})
    operator.create(size="s", colour="red")
    refusal = operator.deploy({"v1": ["size", "colour"], "v2": ["size"]}, fails=True)["msg"]
    assert f"addons_remove=carts.{operator.group}" in refusal
    assert operator.write(size="m") == {"size": "m", "colour": "red"}


@pytest.mark.parametrize(("place", "had_webhook"), [("templates", True), ("templates", False), ("crds", True)])
def test_rollback_withdraws_a_version_that_the_webhook_cannot_convert(node, webhook, place, had_webhook):
    operator = Operator(node, place)
    operator.deploy({"v1": ["size"]}, conversion=webhook.conversion if had_webhook else None)
    operator.create(size="s")
    newer = {"v1": ["size", "colour"], "v2": ["size", "colour"]}
    assert "It was rolled back" in operator.deploy(newer, conversion=webhook.conversion, hook_fails=True)["msg"]
    assert operator.write(colour="red") == {"size": "s", "colour": "red"}
    assert operator.list_served() == {"v1"}

    webhook.versions.add("v2")
    operator.deploy(newer, conversion=webhook.conversion)
    assert operator.write(size="m") == {"size": "m", "colour": "red"}
    assert operator.list_served() == {"v1", "v2"}


@pytest.mark.parametrize("place", PLACES)
def test_release_stays_if_objects_may_be_stored_in_the_new_version(node, webhook, place):
    operator = Operator(node, place)
    operator.deploy({"v1": ["size"]}, conversion=webhook.conversion)
    operator.create(size="s")
    webhook.versions.add("v2")
    for size in ("m", "l"):
        result = operator.deploy({"v1": ["size"], "v2": ["size"]}, conversion=webhook.conversion, hook_fails=True)
        assert "It was not rolled back: objects of" in result["msg"]
        assert operator.write(size=size) == {"size": size}
    assert node.statuses() == ["deployed", "failed", "failed"]


@pytest.mark.parametrize("place", PLACES)
def test_rollback_serves_a_dropped_version_again(node, place):
    operator = Operator(node, place)
    operator.deploy({"v1beta1": ["size"], "v1": ["size"]})
    result = operator.deploy({"v1": ["size"], "v2": ["size"]}, hook_fails=True)
    assert ("It was rolled back" in result["msg"], "v1beta1" in result["output"]) == (True, True), result["msg"]
    assert operator.list_served() == {"v1beta1", "v1", "v2"}
