"""The certificates of the role pki for whole clusters: random inventories, malformed names, and the work on the control node."""

from __future__ import annotations

import random
import string
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from ansible.parsing.dataloader import DataLoader
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from ansible_collections.quorate.kubernetes.plugins.action import certificates as action
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _inventory_checks, _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from tests.templating import templar_with
from tests.unit.plugins.plugin_utils._settings.test_topology import DEFAULTS, HOST_DEFAULTS

ROLE = Path(__file__).resolve().parents[3] / "roles/pki"
LOOPBACK = {"localhost", "127.0.0.1"}
METRICS_SERVER = {"metrics-server.kube-system.svc"}


def load(name: str) -> Any:
    return DataLoader().load_from_file(str(ROLE / name), trusted_as_template=True)


VARIABLES = {**load("defaults/main.yml"), **load("vars/main/certificates.yml")}


def certificates_of(host: str, topology: Mapping[str, Any]) -> list[dict[str, Any]]:
    """The definitions that the task of the role passes to the module for a host."""
    templar = templar_with({**VARIABLES, "cluster_topology": topology, "inventory_hostname": host})
    return list(templar.template(VARIABLES["__pki_definition"]["certificates"]))


def inventory(
    groups: Mapping[str, list[str]],
    *,
    addresses: Mapping[str, str] | None = None,
    variables: Mapping[str, Any] | None = None,
) -> Inventory:
    hosts = dict.fromkeys(host for members in groups.values() for host in members)
    found = addresses or {name: f"192.0.2.{number}" for number, name in enumerate(hosts, 1)}
    return Inventory(
        groups=groups,
        variables={name: dict(variables or {}) for name in hosts},
        connections=found,
        defaults=DEFAULTS,
        host_defaults=HOST_DEFAULTS,
    )


class ControlNode:
    """Signs certificates with the action of the module. Every host asks with the same request."""

    def __init__(self, pki: Path, *, asked_names: list[str]) -> None:
        self._pki = pki
        settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
        _authority_apply.AuthorityMaker(_authority.AuthorityStore(str(pki)), settings).carry_out()
        subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name) for name in asked_names[:1]])
        builder = x509.CertificateSigningRequestBuilder(subject)
        builder = builder.add_extension(
            x509.SubjectAlternativeName([x509.DNSName(name) for name in asked_names]), critical=False
        )
        request = builder.sign(_x509.make_key("ecdsa-p256"), hashes.SHA256())
        self._answer = {"pem": request.public_bytes(serialization.Encoding.PEM).decode(), "new_key": True}
        self._sent: list[dict[str, Any]] = []

    def signed(self, host: str, certificates: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """The definitions that the host gets, with the signed certificates as C(content)."""
        task = mock.MagicMock(check_mode=False, async_val=0, diff=False)
        task.args = {"certificates": certificates, "trust": [], "pki_directory": str(self._pki)}
        plugin = action.ActionModule(task, mock.MagicMock(), mock.MagicMock(), None, None, None)
        plugin._execute_module = self._execute  # type: ignore[method-assign]
        observation = {"run": "1", "certificates": {}, "files": {}}
        result = plugin.run(
            None, {"inventory_hostname": host, "cluster_topology": {"run": "1"}, "host_observation": observation}
        )
        assert not result.get("failed"), result
        return self._sent

    def _execute(self, _module: str, module_args: dict[str, Any], task_vars: Any) -> dict[str, Any]:
        assert task_vars
        self._sent = module_args["certificates"]
        if module_args["state"] == "requested":
            return {"requests": {entry["path"]: self._answer for entry in self._sent}}
        return {"observation": {"certificates": {}, "files": {}}}


# --- names -------------------------------------------------------------------------------------------------------------


def randomness(seed: int | str) -> random.Random:
    """The same values in each run."""
    return random.Random(seed)  # noqa: S311 - no secrets


def random_name(source: random.Random) -> str:
    """A valid host name. Few letters, so that names are often a part of each other."""
    labels = ["".join(source.choices("ab1", k=source.randint(1, 3))) for _number in range(source.randint(1, 3))]
    return source.choice(["-", "."]).join(["m", *labels])


def random_inventory(source: random.Random) -> Inventory:
    names = sorted({random_name(source) for _number in range(12)})
    source.shuffle(names)
    masters, others = names[: source.choice([1, 3])], names[3:]
    groups = {"masters": masters, "workers": source.sample(others, 2), "etcd": source.choice([masters, others[-3:]])}
    addresses = {
        name: f"10.{source.randrange(256)}.{number}.{source.randrange(1, 255)}" for number, name in enumerate(names)
    }
    return inventory(
        groups,
        addresses=addresses,
        variables={
            "cluster_api_names": ["api.example.com", "203.0.113.7"],
            "flannel_store": source.choice(["kubernetes", "etcd"]),
            "node_metrics": True,
            "addons_metrics_server": True,
        },
    )


@pytest.mark.parametrize("seed", range(12))
def test_host_gets_only_certificates_with_its_own_names(seed: int, tmp_path: Path) -> None:
    """Each host asks for the names of all hosts."""
    cluster = random_inventory(randomness(seed))
    assert list(_inventory_checks.find_problems(cluster)) == []
    topology = _topology.build_topology(cluster)
    control_node = ControlNode(tmp_path, asked_names=[*topology["hosts"]])
    api = {*topology["api"]["names"], *topology["api"]["addresses"]}
    for host, entry in topology["hosts"].items():
        own = {entry["name"], entry["address"]}
        signed = control_node.signed(host, certificates_of(host, topology))
        assert signed
        for certificate in signed:
            content = _x509.read_content(certificate["content"], ())
            assert content
            shared = {"kube-apiserver serving": api, "metrics-server": METRICS_SERVER}.get(
                certificate["name"], LOOPBACK
            )
            assert {*content.dns, *content.addresses} <= own | shared
            # The user is that of a component, or ends with the name of the host.
            user = content.common_name.removeprefix("flannel-").rpartition(":")[2]
            assert user == entry["name"] or user not in topology["hosts"]


MALFORMATIONS: Mapping[str, Callable[[random.Random, str], str]] = {
    "character": lambda source, name: _inserted(source, name, source.choice("_ *\n\t\x00/:@%$'\"\\äß")),
    "upper case": lambda source, name: _inserted(source, name, source.choice("ABC")),
    "empty label": lambda source, name: _inserted(source, name, ".."),
    "dash at an end": lambda source, name: source.choice([f"-{name}", f"{name}-", f"{name}.-a", f"a-.{name}"]),
    "dot at an end": lambda source, name: source.choice([f".{name}", f"{name}."]),
    "too long": lambda source, name: name + "a" * source.randint(50, 300),
    "address": lambda source, _name: ".".join(str(source.randrange(256)) for _number in range(4)),
    "wildcard": lambda _source, name: f"*.{name}",
}


def _inserted(source: random.Random, name: str, text: str) -> str:
    position = source.randrange(1, len(name) + 1)
    return name[:position] + text + name[position:]


@pytest.mark.parametrize("malformation", MALFORMATIONS)
def test_malformed_host_name_is_converted_or_one_error(malformation: str) -> None:
    """The run is refused before a certificate is made, unless the name has a form that a certificate accepts."""
    source = randomness(malformation)
    for _number in range(50):
        name = MALFORMATIONS[malformation](source, random_name(source))
        cluster = inventory({"masters": ["first"], "workers": [name]})
        problems = list(_inventory_checks.find_problems(cluster))
        if (
            name[0].isalnum()
            and ".." not in name
            and set(name) <= set(string.ascii_letters + string.digits + "._-")
            and len(name) <= 253
        ):
            node = _topology.build_topology(cluster)["hosts"][name]["name"]
            entry = {
                "path": "/etc/x.crt",
                "authority": "etcd",
                "common_name": f"system:flannel:{node}",
                "usages": ["server"],
                "dns": [node],
            }
            assert problems == []
            assert _model.parse([entry], [])
        else:
            [problem] = problems
            assert problem.hosts == (name,)
            assert "certificates" in problem.what


@pytest.mark.parametrize("malformation", [name for name in MALFORMATIONS if name not in ("upper case", "address")])
def test_malformed_name_in_a_certificate_is_an_error(malformation: str) -> None:
    """Also a name that did not come from the inventory. Upper case is converted, and an address is one."""
    source = randomness(malformation)
    for _number in range(50):
        name = MALFORMATIONS[malformation](source, random_name(source) + "x" * 10)
        entry = {
            "path": "/etc/x.crt",
            "authority": "etcd",
            "common_name": "x",
            "usages": ["server"],
            "dns": ["m1", name],
        }
        with pytest.raises(_model.CertificateError) as error:
            _model.parse([entry], [])
        assert str(error.value) == f"Certificate /etc/x.crt: dns cannot be {name.lower()!r}."


# --- work on the control node ------------------------------------------------------------------------------------------


def test_control_node_makes_no_key_for_a_host(tmp_path: Path) -> None:
    """Hosts make their keys themselves, and the control node only signs. With RSA keys of its own it would need many seconds."""
    topology = _topology.build_topology(inventory({"masters": ["m1", "m2", "m3"], "workers": ["w1", "w2"]}))
    definitions = {host: certificates_of(host, topology) for host in topology["hosts"]}
    control_node = ControlNode(tmp_path, asked_names=["x"])
    with mock.patch.object(_x509, "make_key", side_effect=AssertionError("the control node made a key")):
        signed = [
            certificate
            for host, certificates in definitions.items()
            for certificate in control_node.signed(host, certificates)
        ]
    assert len(signed) > 50
