"""In the strict sandbox, the API server uses the files and sockets that the flags of a user name."""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest
import yaml
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from testinfra.host import Host

from tests.cluster.hosts import SCRIPTS, run_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.long

DIRECTORY = "/srv/company"
AUDIT_DIRECTORY = "/srv/audit"
SOCKET = "/run/company-kms/socket"
PORT = 9443
URL = f"https://127.0.0.1:{PORT}"
ISSUER_KEY = rsa.generate_private_key(public_exponent=65537, key_size=2048)

SETTINGS = {
    "masters_audit_directory": AUDIT_DIRECTORY,
    "masters_api_server_flags": {
        "audit-log-maxsize": 1,
        "audit-webhook-batch-max-wait": "1s",
        "audit-webhook-config-file": f"{DIRECTORY}/webhook.yaml",
        "encryption-provider-config": f"{DIRECTORY}/encryption.yaml",
        # Kubernetes refuses it beside the flags of OIDC.
        "authentication-config": None,
        "oidc-ca-file": f"{DIRECTORY}/tls.crt",
        "oidc-client-id": "kubernetes",
        "oidc-issuer-url": URL,
    },
}


def to_base64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def build_files(host: Host) -> dict[str, object]:
    encryption = yaml.safe_load(host.file("/etc/kubernetes/kube-apiserver/encryption.yaml").content_string)
    kms = {"apiVersion": "v2", "name": "company", "endpoint": f"unix://{SOCKET}"}
    encryption["resources"].insert(0, {"resources": ["resourcequotas"], "providers": [{"kms": kms}]})
    modulus = ISSUER_KEY.public_key().public_numbers().n.to_bytes(256, "big")
    return {
        "encryption.yaml": encryption,
        "webhook.yaml": {
            "clusters": [{"name": "audit", "cluster": {"server": URL, "certificate-authority": "tls.crt"}}],
            "contexts": [{"name": "audit", "context": {"cluster": "audit"}}],
            "current-context": "audit",
        },
        ".well-known/openid-configuration": {"issuer": URL, "jwks_uri": f"{URL}/keys.json"},
        "keys.json": {"keys": [{"kty": "RSA", "e": "AQAB", "n": to_base64(modulus)}]},
    }


def start_server(host: Host, script: str, argument: str) -> None:
    unit = f"company-{script}"
    options = f"--unit={unit} --collect --uid=kube-apiserver --working-directory={DIRECTORY} -p RuntimeDirectory={unit}"
    source = (SCRIPTS / f"{script}.py").read_text(encoding="utf-8")
    run_command(host, f"printf %%s %s >{DIRECTORY}/{script}.py", source)
    run_command(host, f"systemd-run {options} python3 {script}.py {argument}")


@pytest.fixture(scope="module")
def master(hosts: Mapping[str, Host], inventory: Path) -> Iterator[Host]:
    """The master, while its API server has the settings."""
    host = hosts["m1"]
    run_command(host, f"mkdir --parents {DIRECTORY}/.well-known {AUDIT_DIRECTORY}")
    try:
        for name, content in build_files(host).items():
            run_command(host, f"printf %%s %s >{DIRECTORY}/{name}", json.dumps(content))
        names = "-subj /CN=company -addext subjectAltName=IP:127.0.0.1"
        run_command(host, f"cd {DIRECTORY} && openssl req -x509 -nodes {names} -keyout tls.key -out tls.crt")
        # The log is full, so the first entry rotates it.
        run_command(host, f"truncate --size=1M {AUDIT_DIRECTORY}/audit.log")
        run_command(host, f"chown --recursive kube-apiserver: {DIRECTORY} {AUDIT_DIRECTORY}")
        start_server(host, "kms", SOCKET)
        start_server(host, "web_server", str(PORT))
        assert_ok(run_playbook("site", f"--extra-vars={json.dumps(SETTINGS)}", inventory=inventory))
        assert run_command(host, "systemctl show --value --property=RestrictNamespaces kube-apiserver") == "yes\n"
        yield host
    finally:
        assert_ok(run_playbook("site", inventory=inventory))
        run_command(host, f"systemctl stop 'company-*' && rm --recursive {DIRECTORY} {AUDIT_DIRECTORY}")


@pytest.mark.usefixtures("master")
def test_kms_encrypts_through_its_socket(kubectl: Callable[..., str], etcdctl: Callable[..., str]) -> None:
    kubectl("create", "quota", "quorate-test-kms", "--hard=pods=1000")
    try:
        stored = etcdctl("m1", "get", "/registry/resourcequotas/default/quorate-test-kms")
    finally:
        kubectl("delete", "quota", "quorate-test-kms")
    assert "k8s:enc:kms:v2:company:" in stored


def test_audit_log_rotates_in_another_directory_and_reaches_a_webhook(
    master: Host, kubectl: Callable[..., str]
) -> None:
    kubectl("delete", "secret", "quorate-test-audited", "--ignore-not-found")
    for log in (f"{AUDIT_DIRECTORY}/audit*.log", f"{DIRECTORY}/posted.log"):
        search = f"grep --quiet quorate-test-audited {log}"
        wait_until(f"the request in {log}", lambda search=search: master.run(search).rc == 0, within=60)
    assert run_command(master, f"ls {AUDIT_DIRECTORY}/audit-*.log")


def test_oidc_provider_is_verified_with_its_ca(master: Host) -> None:
    claims = {"iss": URL, "aud": "kubernetes", "sub": "reader", "exp": int(time.time()) + 600}
    signed = ".".join(to_base64(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
    signature = to_base64(ISSUER_KEY.sign(signed.encode(), padding.PKCS1v15(), hashes.SHA256()))
    command = "curl --silent --cacert /etc/kubernetes/pki/ca.crt --header %s https://127.0.0.1:6443/api/v1/nodes"

    def is_authenticated() -> bool:
        # The refusal of RBAC names the user.
        return f"{URL}#reader" in run_command(master, command, f"Authorization: Bearer {signed}.{signature}")

    wait_until("a user of the OIDC provider", is_authenticated, within=60, every=2)
