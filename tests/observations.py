"""Parts of observations and of the topology, for tests that have no real host."""

from __future__ import annotations

import datetime
import ipaddress

from cryptography import x509
from cryptography.hazmat.primitives import serialization

from tests import certificates

EXPECTS = {
    "modules": [],
    "programs_directory": "/opt/quorate",
    "data_directories": {},
    "moved_ports": [],
    "moved_metrics": {},
    "own_resolver": False,
    "own_firewall": False,
    "own_programs": False,
    "abilities": {},
}
NETWORK = {
    "store": "kubernetes",
    "plugin": "flannel",
    "is_own": False,
    "addons": [],
    "pki_kinds": ["kube_proxy", "flannel_kubernetes"],
    "node_kinds": [],
    "policy": "auto",
    "pods": ["10.244.0.0/16"],
    "services": ["10.96.0.0/16"],
    "dns": ["10.96.0.10"],
}


def system(*addresses, **changes):
    """The section system of an ordinary host with these addresses."""
    return {
        "addresses": {"127.0.0.1": "lo", **{address: f"eth{number}" for number, address in enumerate(addresses)}},
        "login_address": "",
        "listeners": [{"protocol": "tcp", "address": "0.0.0.0", "port": 22}],  # noqa: S104 - nothing is bound
        "resolver": {"path": "/etc/resolv.conf", "loopback": "", "without_wildcards": ""},
        "cni": None,
        "unloadable_modules": {},
        "firewall": "",
        "widest_routes": [],
        "exposed_addresses": [],
        "has_cloud_setup": False,
        "fapolicyd_rules": [],
        "sysctl_conf_stops_forwarding": False,
        "lacks_apparmor_parser": False,
        "glibc": "2.36",
        "folders": {},
        **changes,
    }


def ordinary(*addresses, **changes):
    """The sections of a host on which no other software interferes, and nothing is missing."""
    return {"system": system(*addresses, **changes), "pod_network": None, "missing_artifacts": []}


def built_as(name, address, *, components=("kubelet",)):
    """The sections of a host whose components run, with a certificate for this name and address."""
    key, subject, now = certificates.make_key(), x509.Name([]), datetime.datetime.now(datetime.timezone.utc)
    names = x509.SubjectAlternativeName([x509.DNSName(name), x509.IPAddress(ipaddress.ip_address(address))])
    issuer = x509.Name.from_rfc4514_string("CN=kubernetes")
    certificate = certificates.build_certificate(
        subject, key.public_key(), issuer=issuer, signing_key=key, validity=(now, now), critical=[names]
    )
    path = "/etc/kubernetes/kubelet/serving.crt" if "kubelet" in components else "/etc/etcd/pki/peer.crt"
    return {
        "certificates": {path: {"pem": certificate.public_bytes(serialization.Encoding.PEM).decode()}},
        "components": {component: {"unit": {"active": "active", "process": True}} for component in components},
    }


def testimony(**said):
    """What the module witness returns on an empty host, but for some fields."""
    lists = {name: [] for name in ("components", "encryption_keys", "endpoints", "nodes")}
    return {**lists, "contents": {}, "digests": {}, "members": None, "masters": None, **said}
