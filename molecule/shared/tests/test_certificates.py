"""Each certificate has its own key, the right CA, and only the necessary names and usages. OpenSSL verifies them."""

from __future__ import annotations

import ipaddress
import json
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster import openssl
from tests.cluster.hosts import run_parallel, run_script
from tests.cluster.openssl import Certificate

BOTH = frozenset({"server", "client"})
SERVER = frozenset({"server"})
CLIENT = frozenset({"client"})
API_NAMES = {
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local",
    "localhost",
    "10.96.0.1",
    "127.0.0.1",
}


@dataclass(frozen=True)
class ExpectedCertificate:
    """The expected fields of a certificate."""

    ca: str
    subject: str
    usages: frozenset[str]
    names: frozenset[str] = frozenset()
    owner: str = "root"


def ipv6_names(address: str | None) -> set[str]:
    """The IPv6 address of a host, if it has one, as OpenSSL prints it."""
    return (
        {":".join(f"{int(group, 16):X}" for group in ipaddress.IPv6Address(address).exploded.split(":"))}
        if address
        else set()
    )


def etcd_certificates(name: str, address: str) -> dict[str, ExpectedCertificate]:
    own = {name, address}
    return {
        "/etc/etcd/pki/server.crt": ExpectedCertificate(
            "etcd", f"CN={name}", BOTH, frozenset({*own, "localhost", "127.0.0.1"}), "etcd"
        ),
        "/etc/etcd/pki/peer.crt": ExpectedCertificate("etcd", "CN=etcd-peer", BOTH, frozenset(own), "etcd"),
        "/etc/etcd/pki/operator.crt": ExpectedCertificate("etcd", "CN=root", CLIENT),
    }


def master_certificates(own: set[str]) -> dict[str, ExpectedCertificate]:
    local = frozenset({"localhost", "127.0.0.1"})
    certificates = {
        "kube-apiserver/serving": ExpectedCertificate(
            "kubernetes", "CN=kube-apiserver", SERVER, frozenset(own | API_NAMES)
        ),
        "kube-apiserver/etcd-client": ExpectedCertificate("etcd", "CN=kube-apiserver", CLIENT),
        "kube-apiserver/kubelet-client": ExpectedCertificate("kubernetes", "CN=kube-apiserver-kubelet-client", CLIENT),
        "kube-apiserver/front-proxy-client": ExpectedCertificate("front_proxy", "CN=front-proxy-client", CLIENT),
        "kube-controller-manager/client": ExpectedCertificate(
            "kubernetes", "CN=system:kube-controller-manager", CLIENT
        ),
        "kube-controller-manager/serving": ExpectedCertificate(
            "kubernetes", "CN=kube-controller-manager", SERVER, local
        ),
        "kube-scheduler/client": ExpectedCertificate("kubernetes", "CN=system:kube-scheduler", CLIENT),
        "kube-scheduler/serving": ExpectedCertificate("kubernetes", "CN=kube-scheduler", SERVER, local),
    }
    return {
        f"/etc/kubernetes/{path}.crt": ExpectedCertificate(
            certificate.ca, certificate.subject, certificate.usages, certificate.names, path.split("/", maxsplit=1)[0]
        )
        for path, certificate in certificates.items()
    }


# The user of the container has no name on the host.
METRICS_SERVER = {
    "/etc/kubernetes/metrics-server/serving.crt": ExpectedCertificate(
        "kubernetes", "CN=metrics-server", SERVER, frozenset({"metrics-server.kube-system.svc"}), "65532"
    )
}


def metrics_certificates(name: str, address: str) -> dict[str, ExpectedCertificate]:
    certificate = ExpectedCertificate("kubernetes", "CN=metrics-proxy", SERVER, frozenset({name, address}), "haproxy")
    return {"/etc/kubernetes/metrics-proxy/serving.crt": certificate}


def node_certificates(name: str, own: set[str], *, store: str) -> dict[str, ExpectedCertificate]:
    node = f"CN=system:node:{name},O=system:nodes"
    flannel = {
        "kubernetes": (
            "client",
            ExpectedCertificate("kubernetes", f"CN=system:flannel:{name},O=quorate:flannel", CLIENT),
        ),
        "etcd": ("pki/etcd-client", ExpectedCertificate("etcd", f"CN=flannel-{name}", CLIENT)),
    }[store]
    return {
        "/etc/kubernetes/kubelet/client.crt": ExpectedCertificate("kubernetes", node, CLIENT),
        "/etc/kubernetes/kubelet/serving.crt": ExpectedCertificate("kubernetes", node, SERVER, frozenset(own)),
        "/etc/kubernetes/kube-proxy/pki/client.crt": ExpectedCertificate(
            "kubernetes", f"CN=system:kube-proxy:{name},O=quorate:kube-proxies", CLIENT
        ),
        f"/etc/kubernetes/flanneld/{flannel[0]}.crt": flannel[1],
    }


@pytest.fixture(scope="module")
def expected(
    inventory: Path,
    group_hosts: Callable[[str], list[str]],
    addresses: Mapping[str, str],
    variables: Mapping[str, Mapping[str, Any]],
    node_names: list[str],
) -> Mapping[str, Mapping[str, ExpectedCertificate]]:
    """All certificates that each host must have."""
    # The kernel of the machine decides it.
    record = inventory / "pki/scale.json"
    can_enforce = record.exists() and json.loads(record.read_text(encoding="utf-8")).get("policies")

    def host_certificates(name: str) -> dict[str, ExpectedCertificate]:
        address = addresses[name]
        own = {name, address, *ipv6_names(variables[name].get("node_address_ipv6"))}
        certificates = etcd_certificates(name, address) if name in group_hosts("etcd") else {}
        certificates |= master_certificates(own) if name in group_hosts("masters") else {}
        certificates |= (
            METRICS_SERVER if name in group_hosts("masters") and variables[name].get("addons_metrics_server") else {}
        )
        certificates |= metrics_certificates(name, address) if variables[name].get("node_metrics") else {}
        if can_enforce and name in node_names and "cluster_network_policy" not in variables[name]:
            subject = f"CN=system:netpol:{name},O=quorate:network-policies"
            certificates["/etc/kubernetes/kube-network-policies/client.crt"] = ExpectedCertificate(
                "kubernetes", subject, CLIENT
            )
        store = variables[name].get("flannel_store", "kubernetes")
        return certificates | (node_certificates(name, own, store=store) if name in node_names else {})

    return {name: host_certificates(name) for name in addresses}


@pytest.fixture(scope="module")
def files_with_keys(hosts: Mapping[str, Host]) -> Mapping[str, Mapping[str, Mapping[str, list[str]]]]:
    """Certificates and public keys by host and file, in all files of each host."""
    return run_parallel(lambda name: run_script(hosts[name], "certificates"), hosts)


@pytest.fixture(scope="module")
def ca_certificates(inventory: Path) -> Mapping[str, str]:
    """The CA certificates on the control node, by name of the CA."""
    return {
        name: (inventory / f"pki/{name}/ca.crt").read_text(encoding="utf-8")
        for name in ("kubernetes", "etcd", "front_proxy")
    }


@pytest.fixture(scope="module")
def leaf_certificates(
    files_with_keys: Mapping[str, Mapping[str, Mapping[str, list[str]]]],
) -> Mapping[str, Mapping[str, Certificate]]:
    """The first certificate of each file, by host and path, without CA certificates."""

    def read_leaf_certificates(files: Mapping[str, Mapping[str, list[str]]]) -> dict[str, Certificate]:
        certificates = {
            path: openssl.read_certificate(entry["certificates"][0])
            for path, entry in files.items()
            if entry["certificates"]
        }
        return {path: certificate for path, certificate in certificates.items() if not certificate.is_ca}

    return {name: read_leaf_certificates(files) for name, files in files_with_keys.items()}


def test_hosts_have_only_the_expected_certificates(
    leaf_certificates: Mapping[str, Mapping[str, Certificate]],
    expected: Mapping[str, Mapping[str, ExpectedCertificate]],
) -> None:
    # Records of the collection contain copies of certificates, but no keys.
    found = {
        name: sorted(path for path in files if not path.startswith("/var/lib/quorate/"))
        for name, files in leaf_certificates.items()
    }
    assert found == {name: sorted(files) for name, files in expected.items()}


def test_certificates_have_expected_subject_names_and_usages(
    leaf_certificates: Mapping[str, Mapping[str, Certificate]],
    expected: Mapping[str, Mapping[str, ExpectedCertificate]],
) -> None:
    wrong = {
        (name, path): (
            leaf_certificates[name][path].subject,
            sorted(leaf_certificates[name][path].names),
            sorted(leaf_certificates[name][path].usages),
        )
        for name, files in expected.items()
        for path, certificate in files.items()
        if (
            leaf_certificates[name][path].subject,
            leaf_certificates[name][path].names,
            leaf_certificates[name][path].usages,
        )
        != (certificate.subject, certificate.names, certificate.usages)
    }
    assert wrong == {}


@pytest.mark.parametrize("purpose", ["server", "client"])
@pytest.mark.parametrize("ca", ["kubernetes", "etcd", "front_proxy"])
def test_certificates_are_signed_by_the_right_ca(
    leaf_certificates: Mapping[str, Mapping[str, Certificate]],
    expected: Mapping[str, Mapping[str, ExpectedCertificate]],
    ca_certificates: Mapping[str, str],
    ca: str,
    purpose: str,
) -> None:
    certificates = [
        leaf_certificates[name][path].pem
        for name, files in expected.items()
        for path, certificate in files.items()
        if certificate.ca == ca and purpose in certificate.usages
    ]
    assert certificates or (ca, purpose) == ("front_proxy", "server")
    if certificates:
        assert openssl.verify(certificates, ca=ca_certificates[ca], purpose=purpose) == ""
        other_cas = [name for name in ca_certificates if name != ca]
        assert [
            name
            for name in other_cas
            if openssl.verify(certificates[:1], ca=ca_certificates[name], purpose=purpose) == ""
        ] == []


def test_each_certificate_has_its_own_key(
    leaf_certificates: Mapping[str, Mapping[str, Certificate]],
    files_with_keys: Mapping[str, Mapping[str, Mapping[str, list[str]]]],
    expected: Mapping[str, Mapping[str, ExpectedCertificate]],
) -> None:
    key_uses = Counter(leaf_certificates[name][path].public_key for name, files in expected.items() for path in files)
    assert [key for key, uses in key_uses.items() if uses > 1] == []
    unmatched = [
        (name, path)
        for name, files in expected.items()
        for path in files
        if files_with_keys[name].get(path.replace(".crt", ".key"), {}).get("keys")
        != [leaf_certificates[name][path].public_key]
    ]
    assert unmatched == []


def test_private_keys_exist_only_in_their_files(
    files_with_keys: Mapping[str, Mapping[str, Mapping[str, list[str]]]],
    expected: Mapping[str, Mapping[str, ExpectedCertificate]],
    group_hosts: Callable[[str], list[str]],
) -> None:
    """There are no copies in kubeconfigs, records, backups or temporary files."""
    service_account_keys = {
        f"/etc/kubernetes/{program}/service-account.key" for program in ("kube-apiserver", "kube-controller-manager")
    }
    for name, files in files_with_keys.items():
        expected_keys = {path.replace(".crt", ".key") for path in expected[name]} | (
            service_account_keys if name in group_hosts("masters") else set()
        )
        assert {path for path, entry in files.items() if entry["keys"]} == expected_keys, name


def public_keys(certificates: Iterable[str]) -> set[str]:
    return {openssl.read_certificate(pem).public_key for pem in certificates}


def test_no_host_has_a_ca_key(
    files_with_keys: Mapping[str, Mapping[str, Mapping[str, list[str]]]], ca_certificates: Mapping[str, str]
) -> None:
    certificates = {
        pem for files in files_with_keys.values() for entry in files.values() for pem in entry["certificates"]
    }
    ca_keys = public_keys(ca_certificates.values()) | {
        certificate.public_key for certificate in map(openssl.read_certificate, certificates) if certificate.is_ca
    }
    assert len(ca_keys) == len(ca_certificates)
    leaks = {
        (name, path)
        for name, files in files_with_keys.items()
        for path, entry in files.items()
        if ca_keys & set(entry["keys"])
    }
    assert leaks == set()


def test_certificate_and_key_files_have_owner_and_mode(
    hosts: Mapping[str, Host], expected: Mapping[str, Mapping[str, ExpectedCertificate]]
) -> None:
    files_on_hosts = run_parallel(lambda name: run_script(hosts[name], "files", "/etc/etcd", "/etc/kubernetes"), hosts)
    wrong = {}
    for name, files in expected.items():
        for path, certificate in files.items():
            for file_path, mode in ((path, "0644"), (path.replace(".crt", ".key"), "0600")):
                entry = files_on_hosts[name][file_path]
                if (entry["mode"], entry["owner"], entry["kind"]) != (mode, certificate.owner, "file"):
                    wrong[(name, file_path)] = entry
    assert wrong == {}


def test_no_host_has_a_certificate_of_system_masters(
    leaf_certificates: Mapping[str, Mapping[str, Certificate]],
) -> None:
    """Permissions of the group system:masters cannot be revoked, so no host may have such a certificate."""
    found = {
        (name, path)
        for name, files in leaf_certificates.items()
        for path, certificate in files.items()
        if "system:masters" in certificate.subject
    }
    assert found == set()
