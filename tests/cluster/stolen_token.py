"""What the holder of the token of a pool can get. The same tests run against a bare API server and against a cluster of the lab."""

from __future__ import annotations

import base64
import dataclasses
import json
import ssl
import tempfile
from collections.abc import Mapping
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model, _request
from tests import certificates

from .api import Api
from .wait import wait_until

MERGE = {"Content-Type": "application/merge-patch+json"}
FLANNEL = "flannel.alpha.coreos.com/"


@dataclasses.dataclass(frozen=True)
class Target:
    """A cluster with the pools web and full. web has room for two more nodes, and full has none.

    Attributes:
        admin: the client of the administrator.
        ca: the CA of the API servers, as PEM.
        tokens: the token of each pool.
        network: the first three numbers of the network of both pools. Its addresses from 100 to 110 are free.
        host: the name and the address of a host of the inventory, which has a Node.
    """

    admin: Api
    ca: str
    tokens: Mapping[str, str]
    network: str
    host: tuple[str, str]


class Machine:
    """Asks for certificates as an agent does, with a key of its own."""

    def __init__(self, target: Target, name: str, number: int = 100, *, pool: str = "web", address: str = "") -> None:
        self.target = target
        self.key = ec.generate_private_key(ec.SECP256R1())
        public = self.key.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
        )
        self.claim = _request.NodeClaim(pool, name, address or f"{target.network}.{number}", public)
        self.token = target.tokens.get(pool, "")
        self.certificate = b""

    def request(
        self, path: str, *, as_node: bool = False, headers: Mapping[str, str] | None = None, **options: Any
    ) -> Any:
        context = ssl.create_default_context(cadata=self.target.ca)
        if as_node:
            with tempfile.NamedTemporaryFile() as file:
                file.write(self.certificate + certificates.key_pem(self.key, serialization.PrivateFormat.PKCS8))
                file.flush()
                context.load_cert_chain(file.name)
        login = {} if as_node else {"Authorization": f"Bearer {self.token}"}
        api = Api(server=f"https://{self.target.admin.host}:{self.target.admin.port}", context=context)
        return api.request(path, headers={**login, **(headers or {})}, **options)

    def signing_request(self, **changes: Any) -> dict[str, Any]:
        claim = dataclasses.replace(self.claim, **changes)
        return _request.build_signing_request(
            claim, self.key.sign(_request.encode_request_info(claim), ec.ECDSA(hashes.SHA256()))
        )

    def send(self, request: Mapping[str, Any], *, as_node: bool = False) -> str:
        """Create a request, and return its path."""
        created = self.request(_request.PATH, method="POST", body=request, as_node=as_node)
        assert created.status == 201, created.text
        return f"{_request.PATH}/{created.data['metadata']['name']}"

    def answer(self, path: str) -> str:
        """Why a request is denied. Empty if it gets a certificate."""

        def status() -> Any:
            found = self.target.admin.get(path)["status"]
            return (
                found.get("certificate") or [one for one in found.get("conditions", []) if one["type"] != "Approved"]
            ) and found

        found = wait_until("the answer to a request", status, within=90, every=0.1)
        if found.get("certificate") and not self.certificate:
            self.certificate = base64.b64decode(found["certificate"])
        return "" if found.get("certificate") else found["conditions"][-1]["message"]

    def ask(self, *, as_node: bool = False, **changes: Any) -> str:
        return self.answer(self.send(self.signing_request(**changes), as_node=as_node))

    def patch(self, change: Mapping[str, Any], *, part: str = "", name: str = "") -> Any:
        return self.request(
            f"/api/v1/nodes/{name or self.claim.name}{part}", method="PATCH", body=change, headers=MERGE, as_node=True
        )


def node_names(target: Target) -> list[str]:
    return sorted(node["metadata"]["name"] for node in target.admin.get("/api/v1/nodes")["items"])


def foreign_request(machine: Machine, subject: str, *extensions: x509.ExtensionType) -> dict[str, Any]:
    """An object with the claim of a machine, but with another request in it."""
    builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name.from_rfc4514_string(subject))
    for extension in extensions:
        builder = builder.add_extension(extension, critical=False)
    pem = builder.sign(machine.key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
    honest = machine.signing_request()
    return {**honest, "spec": {**honest["spec"], "request": base64.b64encode(pem).decode()}}


class StolenTokenTests:
    """A subclass needs the fixture target."""

    @pytest.fixture(scope="class")
    @classmethod
    def thief(cls, target):
        """A machine that has joined."""
        machine = Machine(target, "web-thief", 101)
        assert machine.ask() == ""
        yield machine
        target.admin.request("/api/v1/nodes/web-thief", method="DELETE")

    def test_token_gives_a_node_of_its_pool(self, target, thief):
        assert (
            x509.load_pem_x509_certificate(thief.certificate).subject.rfc4514_string()
            == "CN=system:node:web-thief,O=system:nodes"
        )
        node = target.admin.get("/api/v1/nodes/web-thief")
        assert node["metadata"]["labels"][_model.POOL] == "web"
        assert node["metadata"]["labels"]["tier"] == "front"
        assert thief.ask(as_node=True) == thief.ask(as_node=True, usage="server") == thief.ask() == ""

    def test_token_takes_nothing_of_another_node(self, target, thief):
        before = node_names(target)
        assert "belongs to a host of the inventory" in Machine(target, target.host[0]).ask()
        assert "belongs to a host of the inventory" in Machine(target, "web-new", address=target.host[1]).ask()
        assert "another machine has the Node web-thief" in Machine(target, "web-thief", 101).ask()
        assert "the Node web-thief has the address" in Machine(target, "web-new", 101).ask()
        assert "another machine has the Node" in thief.ask(as_node=True, usage="server", address=target.host[1])
        assert (
            thief.request(
                _request.PATH, method="POST", body=thief.signing_request(name="web-second"), as_node=True
            ).status
            == 403
        )
        assert node_names(target) == before

    def test_token_stays_within_its_pool(self, target):
        before = node_names(target)
        assert "does not match web-*" in Machine(target, "db-1").ask()
        assert "is not in" in Machine(target, "web-new", address="203.0.113.9").ask()
        assert "nor with the token of the pool full" in Machine(target, "full-1").ask(pool="full")
        assert "has its maximum of 0" in Machine(target, "full-1", pool="full").ask()
        assert "comes neither" in Machine(target, "web-new").ask(usage="server")
        assert node_names(target) == before

    @pytest.mark.usefixtures("thief")
    def test_requests_at_the_same_time_do_not_exceed_the_maximum(self, target):
        machines = [Machine(target, f"web-rush-{number}", number) for number in range(102, 108)]
        paths = [machine.send(machine.signing_request()) for machine in machines]
        answers = [machine.answer(path) for machine, path in zip(machines, paths)]
        joined = [name for name in node_names(target) if name.startswith("web-rush-")]
        for name in joined:
            target.admin.request(f"/api/v1/nodes/{name}", method="DELETE")
        assert (len(joined), answers.count(""), sum("its maximum" in answer for answer in answers)) == (1, 1, 5)
        deleted = machines[answers.index("")]
        assert "was deleted" in deleted.ask(as_node=True)
        created = deleted.request(
            "/api/v1/nodes", method="POST", body={"metadata": {"name": deleted.claim.name}}, as_node=True
        )
        assert (created.status, "only the approver creates" in created.text) == (403, True)

    @pytest.mark.parametrize(
        ("subject", "extensions"),
        [
            pytest.param("CN=admin,O=system:masters", [], id="administrator"),
            pytest.param("CN=system:node:m1,O=system:nodes", [], id="another node than it claims"),
            pytest.param("CN=system:node:web-new,O=system:nodes,O=system:masters", [], id="second group"),
            pytest.param(
                "CN=system:node:web-new,O=system:nodes", [x509.BasicConstraints(ca=True, path_length=None)], id="CA"
            ),
            pytest.param(
                "CN=system:node:web-new,O=system:nodes",
                [x509.SubjectAlternativeName([x509.DNSName(f"name-{number}.example.com") for number in range(20000)])],
                id="oversized",
            ),
        ],
    )
    def test_bad_request_is_denied(self, target, subject, extensions):
        machine = Machine(target, "web-new")
        assert (
            machine.answer(machine.send(foreign_request(machine, subject, *extensions)))
            == "it is not a request of an agent"
        )
        assert "web-new" not in node_names(target)

    def test_request_for_another_signer_is_deleted(self, target):
        machine = Machine(target, "web-new")
        request = foreign_request(machine, "CN=admin,O=quorate:admins")
        request["spec"]["signerName"] = "kubernetes.io/kube-apiserver-client"
        path = machine.send(request)
        wait_until("the deletion of the request", lambda: target.admin.request(path).status == 404, within=60)

    @pytest.mark.parametrize(
        "path",
        [
            "/api/v1/nodes",
            "/api/v1/namespaces/kube-system/secrets",
            "/api/v1/namespaces/kube-system/secrets/quorate-pool-full",
            "/api/v1/namespaces/kube-system/configmaps/quorate-pool-approver",
            _request.PATH,
        ],
    )
    def test_token_reads_nothing_else(self, target, path):
        assert Machine(target, "web-new").request(path).status == 403

    def test_token_cannot_approve(self, target):
        machine = Machine(target, "db-1")
        path = machine.send(machine.signing_request())
        approval = {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}
        assert machine.request(f"{path}/approval", method="PATCH", body=approval, headers=MERGE).status == 403

    def test_node_stays_what_was_let_in(self, target, thief):
        own, other = thief.claim.address, target.host[1]

        def annotated(**values):
            return {
                "metadata": {"annotations": {FLANNEL + key.replace("_", "-"): value for key, value in values.items()}}
            }

        def tunnel(address):
            data = json.dumps({"VNI": 1, "VtepMAC": _model.derive_tunnel_mac(address)}, separators=(",", ":"))
            return annotated(backend_type="vxlan", backend_data=data)

        def reported(address):
            return {"status": {"addresses": [{"type": "InternalIP", "address": address}]}}

        refused = {
            "provider ID": thief.patch({"spec": {"providerID": "lab://other"}}),
            "pod subnet": thief.patch({"spec": {"podCIDR": "10.244.0.0/24", "podCIDRs": ["10.244.0.0/24"]}}),
            "address": thief.patch(reported(other), part="/status"),
            "address for flannel": thief.patch(annotated(public_ip=other), part="/status"),
            "override for flannel": thief.patch(annotated(public_ip_overwrite=other)),
            "hardware address": thief.patch(tunnel(other), part="/status"),
            "pool": thief.patch({"metadata": {"labels": {_model.POOL: None}}}),
            "record of its labels": thief.patch(
                {"metadata": {"annotations": {"quorate.io/applied": json.dumps({"labels": [_model.POOL]})}}}
            ),
            "release": thief.patch({"metadata": {"labels": {_model.RELEASE: "1"}}}, part="/status"),
            "another node": thief.patch(annotated(public_ip=own), part="/status", name=target.host[0]),
        }
        # The API itself refuses to change a subnet that is set.
        assert {what: one.status for what, one in refused.items() if one.status not in (403, 422)} == {}
        allowed = [
            thief.patch(change, part="/status") for change in (reported(own), annotated(public_ip=own), tunnel(own))
        ]
        assert [one.text for one in allowed if one.status != 200] == []
