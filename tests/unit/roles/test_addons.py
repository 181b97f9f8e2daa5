"""The objects of the optional add-ons."""

from __future__ import annotations

import base64
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from tests.observations import NETWORK
from tests.templating import templar_with

ROLES = Path(__file__).resolve().parents[3] / "roles"
CA = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
ISSUERS = {
    "jwt": [
        {"issuer": {"url": "https://login.example.com", "audiences": ["kubernetes", "other"]}},
        {"issuer": {"url": "https://sso.example.com", "audiences": ["dashboard"], "certificateAuthority": CA}},
    ]
}
PUBLISHED = {"addons_headlamp_host": "dashboard.example.com", "masters_authentication_config": ISSUERS}


def load(path: str) -> Any:
    return DataLoader().load_from_file(str(ROLES / path), trusted_as_template=True)


def templar(*, masters: int = 3, **settings: Any) -> Templar:
    """Ansible's templating with the variables of the role."""
    variables = {
        **load("addons/defaults/main.yml"),
        **load("addons/vars/main.yml"),
        "cluster_topology": {
            "name": "shop",
            "has_cloud_provider": False,
            "network": NETWORK,
            "by_size": {"addons_coredns_replicas": 2},
            "pools": {},
            "workers": ["w1"],
            "masters": [f"m{number}" for number in range(masters)],
            "images": {
                name: image.references(_version.DEFAULT.packages[name]) for name, image in _version.IMAGES.items()
            },
        },
        "ansible_facts": {"pki_authorities": {"kubernetes": {"trusted": CA, "chain_digest": "0123"}}},
        **settings,
    }
    return templar_with(variables)


def objects(template: str, **settings: Any) -> dict[str, list[dict[str, Any]]]:
    """The rendered objects of an add-on, by kind."""
    text = (ROLES / "addons/templates" / template).read_text(encoding="utf-8")
    text = text.replace(
        "{% include addons_corefile_template %}", (ROLES / "addons/templates/Corefile.j2").read_text(encoding="utf-8")
    )
    found: dict[str, list[dict[str, Any]]] = {}
    for thing in yaml.safe_load_all(str(templar(**settings).template(trust_as_template(text)))):
        found.setdefault(thing["kind"], []).append(thing)
    return found


def pod_of(things: Mapping[str, list[dict[str, Any]]]) -> tuple[dict[str, Any], dict[str, Any]]:
    """The pod of the Deployment, and its container."""
    [deployment] = things["Deployment"]
    pod = deployment["spec"]["template"]["spec"]
    [container] = pod["containers"]
    return pod, container


@pytest.mark.parametrize(
    ("masters", "settings", "replicas"),
    [
        pytest.param(1, {}, 1, id="one master"),
        pytest.param(2, {}, 2, id="two masters"),
        pytest.param(5, {}, 2, id="five masters"),
        pytest.param(5, {"addons_metrics_server_replicas": 3}, 3, id="chosen number"),
    ],
)
def test_replicas_of_metrics_server(masters: int, settings: dict[str, Any], replicas: int) -> None:
    [deployment] = objects("metrics-server.yml.j2", masters=masters, **settings)["Deployment"]
    assert deployment["spec"]["replicas"] == replicas


def test_api_servers_verify_the_certificate_of_metrics_server() -> None:
    [certificate] = load("pki/vars/main/certificates.yml")["__pki_certificates"]["metrics_server"]
    things = objects("metrics-server.yml.j2")
    [api_service], [service] = things["APIService"], things["Service"]
    assert base64.b64decode(api_service["spec"]["caBundle"]).decode() == CA
    assert "insecureSkipTLSVerify" not in api_service["spec"]
    assert api_service["spec"]["service"] == {
        "name": service["metadata"]["name"],
        "namespace": service["metadata"]["namespace"],
        "port": 443,
    }
    assert certificate["dns"] == [f"{service['metadata']['name']}.{service['metadata']['namespace']}.svc"]
    assert certificate["authority"] == "kubernetes"


def test_metrics_server_reads_the_certificate_of_its_host() -> None:
    [certificate] = load("pki/vars/main/certificates.yml")["__pki_certificates"]["metrics_server"]
    pod, container = pod_of(objects("metrics-server.yml.j2"))
    [volume], [mount] = pod["volumes"], container["volumeMounts"]
    flags = dict(argument.removeprefix("--").partition("=")[::2] for argument in container["args"])
    path = flags["tls-cert-file"].replace(mount["mountPath"], volume["hostPath"]["path"])
    assert path == certificate["path"]
    assert flags["tls-private-key-file"] == flags["tls-cert-file"].replace(".crt", ".key")
    assert str(pod["securityContext"]["runAsUser"]) == certificate["owner"]
    assert [name for name in flags if "insecure" in name] == []


def coredns(*, built: int, port: int, nodes: int = 5) -> dict[str, list[dict[str, Any]]]:
    topology = templar().available_variables["cluster_topology"]
    more = {
        "dns_port": port,
        "scale": {"dns_port": built},
        "nodes": [*range(nodes)],
        "domain": "a",
        "services": {"dns": "10.96.0.10"},
    }
    return objects("coredns.yml.j2", cluster_topology={**topology, **more})


@pytest.mark.parametrize("built", [53, 1053])
def test_pods_of_coredns_keep_their_corefile_while_the_port_changes(built: int) -> None:
    names = {}
    for port in (53, 1053):
        things = coredns(built=built, port=port)
        (pod, container), [config], [service] = pod_of(things), things["ConfigMap"], things["Service"]
        names[port] = config["metadata"]["name"]
        ports = {one["name"]: one["containerPort"] for one in container["ports"]}
        assert [ports[one["targetPort"]] for one in service["spec"]["ports"] if one["port"] == 53] == [port, port]
        assert config["data"]["Corefile"].startswith(f".:{port} {{")
        assert [volume["configMap"]["name"] for volume in pod["volumes"]] == [names[port]]
        assert pod["securityContext"]["runAsNonRoot"] is True
        # Another spec would restart the pods of clusters that keep their port.
        assert ("sysctls" in pod["securityContext"]) == (port == 53)
    assert (names[built], len({*names.values()})) == ("coredns", 2)


@pytest.mark.parametrize(("nodes", "unavailable"), [(1, 0), (2, 1)])
def test_last_pod_of_coredns_stays_until_the_next_is_ready(nodes: int, unavailable: int) -> None:
    [deployment] = coredns(built=53, port=53, nodes=nodes)["Deployment"]
    assert deployment["spec"]["strategy"]["rollingUpdate"]["maxUnavailable"] == unavailable


def read_headlamp_flags(**settings: Any) -> dict[str, str]:
    _pod, container = pod_of(objects("headlamp.yml.j2", **settings))
    return dict(argument.removeprefix("-").partition("=")[::2] for argument in container["args"])


def test_headlamp_has_no_permissions() -> None:
    things = objects("headlamp.yml.j2", **PUBLISHED)
    pod, _container = pod_of(things)
    [binding] = things["ClusterRoleBinding"]
    assert "RoleBinding" not in things
    assert pod["serviceAccountName"] not in [subject["name"] for subject in binding["subjects"]]
    assert [name for name in read_headlamp_flags(**PUBLISHED) if "token" in name] == [], "people use their own token"


def test_headlamp_is_routed_only_with_a_host_name_and_only_by_https() -> None:
    assert "HTTPRoute" not in objects("headlamp.yml.j2", addons_ingress=True)
    routes = [route["spec"] for route in objects("headlamp.yml.j2", **PUBLISHED)["HTTPRoute"]]
    [route] = [route for route in routes if any("backendRefs" in rule for rule in route["rules"])]
    assert [parent["sectionName"] for parent in route["parentRefs"]] == ["https"]


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        pytest.param({}, ("https://login.example.com", "kubernetes", False), id="first audience"),
        pytest.param(
            {"addons_headlamp_oidc_client_id": "dashboard"},
            ("https://sso.example.com", "dashboard", True),
            id="client of another issuer",
        ),
        pytest.param({"addons_headlamp_oidc_client_id": ""}, (None, None, False), id="turned off"),
        pytest.param({"addons_headlamp_host": ""}, (None, None, False), id="no host name"),
        pytest.param({"masters_authentication_config": {}}, (None, None, False), id="no provider"),
        pytest.param({"masters_authentication_config": {"jwt": None}}, (None, None, False), id="removed provider"),
    ],
)
def test_headlamp_uses_the_provider_of_the_cluster(settings: dict[str, Any], expected: tuple[object, ...]) -> None:
    flags = read_headlamp_flags(**PUBLISHED | settings)
    assert (flags.get("oidc-idp-issuer-url"), flags.get("oidc-client-id"), "oidc-ca-file" in flags) == expected


def test_new_client_secret_restarts_headlamp_and_is_only_in_a_secret() -> None:
    old, new = (
        objects("headlamp.yml.j2", **PUBLISHED, addons_headlamp_oidc_client_secret=secret)
        for secret in ("hush-1", "hush-2")
    )
    [secret] = new.pop("Secret")
    assert base64.b64decode(secret["data"]["client-secret"]) == b"hush-2"
    assert "hush" not in str(new)
    assert old["Deployment"][0]["spec"]["template"] != new["Deployment"][0]["spec"]["template"]


@pytest.mark.parametrize("template", ["metrics-server.yml.j2", "headlamp.yml.j2"])
def test_add_ons_run_without_privileges(template: str) -> None:
    pod, container = pod_of(objects(template))
    assert pod["securityContext"]["runAsNonRoot"] is True
    assert pod["securityContext"]["seccompProfile"] == {"type": "RuntimeDefault"}
    assert container["securityContext"] == {
        "allowPrivilegeEscalation": False,
        "readOnlyRootFilesystem": True,
        "capabilities": {"drop": ["ALL"]},
    }
    assert "@sha256:" in container["image"]
